---
- name: Converge
  hosts: alertmanager
  gather_facts: true
  vars:
    receiver: "{{ hostvars['m-am-msk'].ansible_host }}"
    molecule_names: ["DNS:{{ inventory_hostname }}.{{ platform_domain }}", "DNS:{{ inventory_hostname }}", "IP:{{ ansible_host }}"]
    certificates_items:
      - name: alertmanager
        common_name: "{{ inventory_hostname }}"
        subject_alt_names: "{{ molecule_names + ['DNS:alertmanager.' ~ inventory_hostname] }}"
        usages: [server, client]
        group: alertmanager
      - name: metrics
        common_name: "{{ inventory_hostname }}"
        subject_alt_names: "{{ molecule_names + ['DNS:metrics.' ~ inventory_hostname] }}"
        usages: [server, client]
        group: root
      - name: promtail
        common_name: "{{ inventory_hostname }}"
        subject_alt_names: "{{ molecule_names + ['DNS:promtail.' ~ inventory_hostname] }}"
        usages: [server, client]
        group: root
    alertmanager_address: "{{ ansible_host }}"
    alertmanager_url: "https://{{ inventory_hostname }}:9093/"
    alertmanager_peers: "{{ groups['alertmanager'] | difference([inventory_hostname]) | map('extract', hostvars, 'ansible_host') | list }}"
    alertmanager_callers: "{{ alertmanager_cluster_callers + groups['alertmanager'] | map('regex_replace', '^', 'metrics.') | list }}"
    alertmanager_cluster_callers: "{{ groups['alertmanager'] | map('regex_replace', '^', 'alertmanager.') | list }}"
    alertmanager_email:
      to: [operators@example.org, chief@example.org]
      sender: alerts@example.org
      smarthost: "{{ receiver }}:2525"
      require_tls: false
    alertmanager_webhook: {url: "http://{{ receiver }}:8080/alerts", token_file: "{{ playbook_dir }}/files/token"}
    alertmanager_dead_man: {url: "http://{{ receiver }}:8080/alive", token_file: "{{ dead_man_token_file | default(none) }}"}
  pre_tasks:
    - name: Create the test receivers
      tandem.platform.files:
        files:
          - path: /usr/local/bin/receiver
            source: "{{ playbook_dir }}/files/receiver"
            mode: "0755"
          - path: /etc/systemd/system/receiver.service
            content: |
              [Service]
              ExecStart=/usr/local/bin/receiver {{ receiver }} /var/lib/received
              [Install]
              WantedBy=multi-user.target
      when: inventory_hostname == 'm-am-msk'

    - name: Start them
      tandem.platform.units:
        units:
          - name: receiver.service
            state: started
            enabled: true
      when: inventory_hostname == 'm-am-msk'
  roles:
    - role: tandem.platform.base
    - role: tandem.platform.certificates
    - role: tandem.platform.alertmanager
      tags: [alertmanager]
