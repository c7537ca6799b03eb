---
- name: Converge
  hosts: certificates
  gather_facts: false
  become: true
  vars:
    own: "{{ platform_secrets_dir }}/molecule-own"
  pre_tasks:
    - name: Create a certificate as users provide it
      delegate_to: localhost
      check_mode: false
      vars:
        ansible_become: false
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      block:
        - name: Create its folder
          ansible.builtin.file:
            path: "{{ own }}"
            state: directory
            mode: "0700"

        - name: Generate its key
          community.crypto.openssl_privatekey:
            path: "{{ own }}/key.pem"
            type: ECC
            curve: secp256r1

        - name: Request a certificate for the name of the site
          community.crypto.openssl_csr:
            path: "{{ own }}/request.pem"
            privatekey_path: "{{ own }}/key.pem"
            subject_alt_name: [DNS:shop.tandem.test]
            mode: "0644"

        - name: Sign the certificate
          community.crypto.x509_certificate:
            provider: selfsigned
            csr_path: "{{ own }}/request.pem"
            path: "{{ own }}/certificate.pem"
            privatekey_path: "{{ own }}/key.pem"
            mode: "0644"
  roles:
    - role: tandem.platform.certificates
      certificates_items:
        - name: haproxy
          common_name: m-certs
          component: haproxy
          subject_alt_names: [DNS:m-certs.tandem.test, DNS:m-certs, IP:10.61.0.102, "IP:fd61::102"]
          usages: [server, client]
          owner: haproxy
          group: haproxy
        - name: edge
          common_name: shop.tandem.test
          subject_alt_names: [DNS:shop.tandem.test]
          usages: [server]
          owner: root
          group: root
          provided:
            certificate: "{{ own }}/certificate.pem"
            key: "{{ own }}/key.pem"
      certificates_reload_units:
        haproxy: [no-such-proxy.service]
