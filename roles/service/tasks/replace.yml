---
# Other former services are removed at the end of a deployment, when nobody calls them any more.
- name: Remove former services whose port or user another one has
  tandem.platform.service_cleanup:
    replaced_by: "{{ (service_list + service_others) | map('dict2items') | map('selectattr', 'key', 'in', wanted) | map('items2dict') }}"
    drain_seconds: "{{ service_drain_seconds }}"
    notice_seconds: "{{ __service_notice_seconds }}"
  vars:
    wanted: [name, user, port, instances]
  register: __service_replaced

- name: List the data of replaced services
  ansible.builtin.debug:
    msg: "{{ (['Replaced: ' ~ (__service_replaced.removed | join(', ')) ~ '. Kept data:'] + __service_replaced.kept) | join('\n') }}"
  when: __service_replaced.removed | length > 0
