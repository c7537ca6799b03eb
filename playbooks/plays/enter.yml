---
# The way into the hosts: each playbook that connects to them imports this after validate.yml, with its class in `tandem_access`.
# Each class also does what those above it do. All work while some hosts are down.
#   local    connects to no host
#   read     checks whose hosts they are; needs no recovery key
#   operate  refuses an older Tandem, and fetches the newest secrets
#   lock     locks the platform; `lock_what` tells others what this run does
#   change   compares the checkout with what is deployed: for all that deploys configuration or deletes data (plays/review.yml)
- name: Exclude hosts that do not answer
  import_playbook: reach.yml

- name: Check whose hosts they are
  import_playbook: owner.yml

- name: Compare the hosts with the secret store
  import_playbook: compare.yml

- name: Lock the platform for other deployments
  import_playbook: lock.yml

- name: Read the previews
  import_playbook: previews.yml

- name: Check that no other component needs a change
  import_playbook: selected_services.yml

- name: Review the changes
  import_playbook: review.yml
