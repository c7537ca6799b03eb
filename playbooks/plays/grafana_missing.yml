---
# Last, so that everything else is deployed: plays/base.yml has found packages that Grafana's repository does not give.
- name: Check that Grafana's packages were available
  hosts: platform:!unreachable
  gather_facts: false
  tasks:
    - name: Fail for the packages that were left out
      ansible.builtin.fail:
        msg: >-
          {{ missing }}The rest of the platform is not affected. Next: set platform_grafana.url to a mirror, or choose another
          version (docs/how-to/dashboards.md#if-the-repository-refuses-a-host).
      vars:
        missing: |-
          {% for host in ansible_play_hosts %}
          {% for name, cause in (hostvars[host].grafana_offer.unavailable | default({})).items() %}
          {{ name }} is not installed on {{ host }}: {{ cause }}.
          {% endfor %}
          {% endfor %}
      run_once: true
      when: missing | default('', true) | length > 0
