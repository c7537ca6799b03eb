---
# For all hosts that run or have run services.
- name: Read the releases
  tandem.platform.release_history:
  register: __service_history

- name: Remove unused services and releases
  tandem.platform.service_cleanup:
    services: "{{ service_list | map(attribute='name') }}"
    keep: "{{ service_keep_releases }}"
    other_hosts: >-
      {{ ansible_play_hosts | reject('eq', inventory_hostname) | map('extract', hostvars)
         | selectattr('__service_history.releases', 'defined') | map(attribute='__service_history.releases') | list }}
    drain_seconds: "{{ service_drain_seconds }}"
    notice_seconds: "{{ __service_notice_seconds }}"
  register: __service_cleaned

- name: List the data of removed services
  ansible.builtin.debug:
    msg: "{{ (['Removed: ' ~ (__service_cleaned.removed | join(', ')) ~ '. Kept data:'] + __service_cleaned.kept) | join('\n') }}"
  when: __service_cleaned.removed | length > 0
