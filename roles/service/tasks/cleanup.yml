---
# For all hosts that run or have run services.
- name: Remove unused services and releases
  tandem.platform.service_cleanup:
    services: "{{ service_list | map(attribute='name') }}"
    keep: "{{ service_keep_releases }}"
    other_hosts: "{{ service_other_hosts }}"
    drain_seconds: "{{ service_drain_seconds }}"
    notice_seconds: "{{ __service_notice_seconds }}"
  register: __service_cleaned

- name: List the data of removed services
  ansible.builtin.debug:
    msg: "{{ (['Removed: ' ~ (__service_cleaned.removed | join(', ')) ~ '. Kept data:'] + __service_cleaned.kept) | join('\n') }}"
  when: __service_cleaned.removed | length > 0
