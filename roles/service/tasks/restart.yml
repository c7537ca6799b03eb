---
# After tasks/main.yml has run on all hosts.
- name: Restart outdated instances
  tandem.platform.instances:
    state: current
    step: "{{ service_restart_step }}"
    services: "{{ __service_placed.revisions }}"
    alone: "{{ service_alone }}"
    start_seconds: "{{ service_start_seconds }}"
    drain_seconds: "{{ service_drain_seconds }}"
    notice_seconds: "{{ __service_notice_seconds }}"
    back_seconds: "{{ __service_back_seconds }}"
  register: service_restarted
