---
# Debian's units are masked: the package would start a node without the platform's settings, and a port mapper that
# listens on every address.
- name: Keep Debian's units from starting
  tandem.platform.units:
    units:
      - name: rabbitmq-server.service
        masked: true
      - name: epmd.service
        masked: true
      - name: epmd.socket
        masked: true

- name: Install RabbitMQ
  tandem.platform.packages:
    names: [rabbitmq-server]

- name: Deploy the programs that check the configuration and repair the node
  tandem.platform.files:
    directories:
      - path: "{{ __rabbitmq_library }}"
    files:
      - path: "{{ __rabbitmq_library }}/check_config"
        source: check_config
        mode: "0755"
      - path: "{{ __rabbitmq_library }}/change_cookie"
        source: change_cookie
        mode: "0755"
      - path: "{{ __rabbitmq_library }}/revision"
        source: revision
        mode: "0755"
      - path: "{{ __rabbitmq_library }}/repair.erl"
        source: repair.erl
      - path: "{{ __rabbitmq_library }}/elections.erl"
        source: elections.erl
      - path: "{{ __rabbitmq_library }}/rejoin"
        source: rejoin
        mode: "0755"
