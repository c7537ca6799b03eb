---
# What all scenarios share. A scenario is named after its role and after the group of its hosts in the inventory.
prerun: false                       # it would install a copy of the collection and test that
dependency:
  name: galaxy
  enabled: false
driver:
  name: default
ansible:
  executor:
    backend: ansible-playbook
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/molecule/inventory
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
  playbooks:
    create: ${MOLECULE_PROJECT_DIRECTORY}/molecule/default/create.yml
    destroy: ${MOLECULE_PROJECT_DIRECTORY}/molecule/default/destroy.yml
    side_effect: ${MOLECULE_PROJECT_DIRECTORY}/molecule/default/check_converged.yml
verifier:
  name: testinfra
  directory: tests
  options:
    connection: ansible
    hosts: ansible://${MOLECULE_SCENARIO_NAME}
    ansible-inventory: ${MOLECULE_EPHEMERAL_DIRECTORY}/testinfra.yml
    durations: "0"
    durations-min: "1"
scenario:
  test_sequence:
    - create                        # fresh disks
    - prepare                       # if the scenario has a prepare.yml: what the role needs from others
    - check                         # predicts on fresh hosts
    - converge
    - idempotence
    - side_effect                   # predicts nothing on converged hosts
    - verify
    - destroy
