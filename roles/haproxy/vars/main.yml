---
__haproxy_chroot: /var/lib/haproxy
# Through which the host's own router and call listeners reach its load balancer, seen from the chroot.
__haproxy_socket: /balancer.sock

# What Postgres reports when a session starts: "in_hot_standby", a null byte, "on" or "off", and a null byte.
__haproxy_in_hot_standby:
  "on": 696e5f686f745f7374616e646279006f6e00
  "off": 696e5f686f745f7374616e646279006f666600

# Services with instances that run only on demand, and the file with the state of their servers over a reload.
__haproxy_on_demand: >-
  {%- set found = [] -%}
  {%- for service in (haproxy_balancer or {}).services | default([]) -%}
  {%- if service.always | default(service.instances, true) < service.instances -%}
  {%- set _ = found.append(service.name) -%}
  {%- endif -%}
  {%- endfor -%}
  {{ found }}
# Services whose streams are not limited like requests. With gunicorn, each stream needs a thread.
__haproxy_with_streams: >-
  {{ (haproxy_balancer or {}).services | default([]) | rejectattr('threads', 'defined') | map(attribute='name') | list
     + (haproxy_balancer or {}).services | default([]) | selectattr('threads', 'defined') | rejectattr('threads') | map(attribute='name') | list }}
__haproxy_serving_seconds: 45
__haproxy_script_files:
  - source: wait_for_services.py
    path: /opt/tandem/lib/wait_for_services.py
  - source: keep_servers.py
    path: /opt/tandem/lib/keep_servers.py
    when: "{{ __haproxy_on_demand | length > 0 }}"
__haproxy_servers_file: /run/tandem-haproxy/servers

# Requests for a service come through NGINX and the router, or through HAProxy's own ingress.
__haproxy_ingress_services: >-
  {{ (haproxy_router or {}).services | default([]) | selectattr('ingress', 'defined')
     | selectattr('ingress', 'equalto', 'haproxy') }}
__haproxy_router_services: "{{ (haproxy_router or {}).services | default([]) | difference(__haproxy_ingress_services) }}"
__haproxy_routed: "{{ (haproxy_router or {}).services | default([]) | map(attribute='name') }}"
__haproxy_hostnames: >-
  {{ (haproxy_router or {}).services | default([]) | selectattr('hostnames', 'defined') | map(attribute='hostnames')
     | flatten | unique }}

# The router's checks before it selects a service, and the files that HAProxy reads for them: public keys under their
# ids, and hashes of the API clients' keys.
__haproxy_gateway: >-
  {{ {'tokens': none, 'limits': {}, 'clients': []} | combine((haproxy_router or {}).gateway | default({}, true)) }}
__haproxy_limited: >-
  {{ (__haproxy_gateway.clients + (__haproxy_gateway.limits.values() | select | list)) | length > 0 }}
__haproxy_gateway_directory: /etc/haproxy/gateway
__haproxy_client_map: "{{ __haproxy_gateway_directory }}/clients.map"
__haproxy_token_keys: >-
  {%- set keys = [] -%}
  {%- for path in (__haproxy_gateway.tokens or {}).secrets | default([]) -%}
  {%- for public in lookup('tandem.platform.secret', path, kind='ec-p256', public=true,
                           directory=haproxy_secrets_directory) | tandem.platform.public_keys -%}
  {%- set id = public | tandem.platform.key_id -%}
  {%- set _ = keys.append({'id': id, 'path': __haproxy_gateway_directory ~ '/' ~ id ~ '.pem', 'public': public}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ keys }}
__haproxy_gateway_files: >-
  {{ __haproxy_token_keys | tandem.platform.for_each({'content': '{[public]}', 'path': '{[path]}', 'notify': ['Reload HAProxy']})
     + ([__haproxy_client_map_file] if __haproxy_gateway.clients else []) }}
__haproxy_client_map_file:
  path: "{{ __haproxy_client_map }}"
  template: clients.map.j2
  mode: "0600"
  secret: true
  notify: [Reload HAProxy]
__haproxy_redis_map: /etc/haproxy/redis.map
__haproxy_redis_file:
  path: "{{ __haproxy_redis_map }}"
  template: redis.map.j2
  mode: "0600"
  secret: true
  notify: [Reload HAProxy]
  when: "{{ haproxy_redis is not none }}"
# Which certificate to use for each name: role nginx requests them, and then replaces this file.
__haproxy_requests_certificates: "{{ haproxy_acme_account_secret | length > 0 and __haproxy_ingress_services | length > 0 }}"
__haproxy_acme_list: /var/lib/tandem-acme/haproxy.list
__haproxy_acme_files:
  - path: "{{ __haproxy_acme_list }}"
    content: "{{ haproxy_tls.ingress }}\n"
    mode: "0640"
    keep: true
    when: "{{ __haproxy_requests_certificates }}"
# Every HTTP challenge has the same response: its token, and this.
__haproxy_acme_thumbprint: >-
  {{ lookup('tandem.platform.secret', haproxy_acme_account_secret, kind='ec-p256', public=true,
            directory=haproxy_secrets_directory) | tandem.platform.key_id }}
