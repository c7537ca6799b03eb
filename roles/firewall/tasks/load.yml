---
# The rules contain their numbers.
- name: Create the services' users
  tandem.platform.accounts:
    users: "{{ firewall_isolation.services | map(attribute='user') }}"
  when: __firewall_has_rules and firewall_isolation.services | default([]) | length > 0

- name: Load the rules
  tandem.platform.firewall:
    rules: "{{ lookup('ansible.builtin.template', 'firewall.nft.j2') if __firewall_has_rules else omit }}"
    former: "{{ firewall_former }}"
    state: "{{ 'loaded' if __firewall_has_rules else 'absent' }}"
  register: firewall_load

- name: Confirm the rules over a new connection
  ansible.builtin.include_tasks: confirm.yml
  when: firewall_load.unconfirmed

- name: Load the rules at boot
  tandem.platform.units:
    units:
      - name: tandem-firewall.service
        enabled: "{{ __firewall_has_rules }}"
        state: "{{ 'started' if __firewall_has_rules else 'stopped' }}"
