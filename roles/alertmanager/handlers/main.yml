---
- name: Restart Alertmanager
  tandem.platform.units:
    units:
      - name: "{{ __alertmanager_unit }}.service"
        state: restarted
  register: __alertmanager_restarted

# After a restart it is not needed, and SIGHUP would end the process before it has installed its signal handler.
- name: Reload Alertmanager
  tandem.platform.units:
    units:
      - name: "{{ __alertmanager_unit }}.service"
        state: reloaded
  when: __alertmanager_restarted is not defined
