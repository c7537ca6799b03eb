---
# Now, and not at the end of the play: if a later task fails, the next run would see nothing left to reload.
- name: Reload changed services
  ansible.builtin.meta: flush_handlers

# A reload returns at once, and a valid configuration can still be refused (an address that the host lacks). HAProxy then
# continues with the previous one, and reports "Reload failed!" until a reload succeeds.
- name: Start HAProxy and check that it loaded the configuration
  tandem.platform.units:
    units:
      - name: haproxy.service
        state: started
        enabled: true
        status_text: Ready.
      - name: tandem-serving.service
        enabled: true
