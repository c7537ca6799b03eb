---
# Deploys the releases of some services, with their parts, and nothing else:
#   ansible-playbook tandem.platform.deploy -e service=orders,products
# It uses the same plays as site.yml. A service that is new, or whose changes concern other components, needs site.yml.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    review_step: deploy
    review_services: "{{ service | default('') }}"
    deploy_selected: true

- name: Save new secrets on the hosts
  import_playbook: plays/secrets.yml
  vars:
    secrets_compared: true

- name: Record the deployment
  import_playbook: plays/record.yml

- name: Read the state of the hosts
  import_playbook: plays/state.yml

- name: Build the releases
  import_playbook: plays/build.yml

- name: Deploy the services
  import_playbook: plays/services.yml

- name: Check the platform from the users' side
  import_playbook: plays/smoke.yml
