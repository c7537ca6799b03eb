---
# Lists the secrets of services, or stores one that you provide, here and on the hosts. Prints no value.
#   ansible-playbook tandem.platform.secrets
#   ansible-playbook tandem.platform.secrets -e step=set -e service=weather -e secret=api_key -e file=PATH
# The value is the file's content, byte for byte.
# step=get writes the secret into the file, step=show any secret of the store (-e secret=NAME), and step=recovery_key the recovery key.
# step=rotation lists what `rotate.yml` can change. Both lists accept -e output_format=json (docs/reference/status.md).
# step=join reads the recovery key from the file and fetches the secrets of the platform. Only set and join connect to the hosts.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: "{{ {'set': 'lock', 'join': 'operate'}.get(step | default('list'), 'local') }}"
    lock_what: storing a secret
    recovery_key_file: "{{ file if step == 'join' else '' }}"
    hosts_required: "{{ step == 'join' }}"  # before the first deployment, there may be no hosts yet

- name: Read or write the secret store
  hosts: platform
  gather_facts: false
  vars:
    deployed: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('secret_copy.seen.record.platform', 'defined') | length > 0 }}"
  tasks:
    - name: Read or write the secret store
      tandem.platform.service_secret:
        services: "{{ platform.services | combine(platform.provided_secrets) }}"
        step: "{{ step | default('list') }}"
        service: "{{ service | default('') }}"
        name: "{{ secret | default(omit) }}"
        file: "{{ file | default(omit) }}"
        local_only: "{{ not deployed }}"
      register: secrets_found
      run_once: true
      when: step | default('list') not in ['join', 'rotation']

    - name: List what can be rotated
      tandem.platform.secret_rotation:
        secrets: "{{ platform.secrets }}"
      register: secrets_rotation
      run_once: true
      when: step | default('list') == 'rotation'

    - name: List the secrets
      ansible.builtin.debug:
        msg: "{{ found.document if output_format | default('text') == 'json' else found.lines | default(found.secrets) }}"
      vars:
        found: "{{ secrets_rotation if step | default('list') == 'rotation' else secrets_found }}"
      when: step | default('list') in ['list', 'rotation']
      run_once: true

- name: Save the secret on the hosts
  import_playbook: plays/secrets.yml
  when: step | default('list') == 'set' and secret_copy.seen.record.platform is defined
