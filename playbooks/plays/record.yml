---
# Saves what plays/review.yml has accepted. So a run that was interrupted continues without a second question.
- name: Record the deployment
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: End on hosts that have the record
      ansible.builtin.meta: end_host
      when: reviewed.record.number == 0 or reviewed.record == secret_copy.deployed

    - name: Record the deployment
      tandem.platform.deployment_record:
        record: "{{ reviewed.record }}"
