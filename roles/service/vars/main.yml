---
# Releases on this host, by service. A part runs the release of its service.
__service_released: >-
  {{ service_list | map(attribute='release_of', default='') | zip(service_list | map(attribute='name'))
     | map('select') | map('first') | unique }}

# Leases and the record of migrations must not depend on the release's own driver: many releases have none.
# The output of images goes through mawk.
__service_own_packages: >-
  {{ (['python3-psycopg2'] if service_list | map(attribute='lease', default='') | select | list
     or service_list | selectattr('database') | list else [])
     + (['mawk'] if service_list | selectattr('image', 'defined') | list else []) }}

__service_release_packages: "{{ __service_released | map('extract', service_releases) | map(attribute='packages', default=[]) | flatten }}"

# Services accept internal calls without a token until this file exists.
__service_token_marker: /etc/tandem/internal_tokens_required

__service_autoscaled: "{{ service_list | map(attribute='autoscale', default='') | select | list | length > 0 }}"
__service_autoscale_seconds: 12

# After this time, the checks of all callers have failed (or succeeded) often enough. Checks are spread, so a second is added.
__service_notice_seconds: >-
  {{ (service_timeouts.fall * service_timeouts.check_interval_ms + service_timeouts.check_timeout_ms) / 1000 + 1 }}
__service_back_seconds: "{{ service_timeouts.rise * service_timeouts.check_interval_ms / 1000 + 1 }}"
