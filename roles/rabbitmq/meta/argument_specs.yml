---
argument_specs:
  main:
    short_description: RabbitMQ cluster on three sites that loses no message when one site is lost
    description:
      - A cluster with its metadata in Khepri and quorum queues only. If any one host, site or link between sites is
        lost, no confirmed message is lost. See docs/reference/event-messages.md for the requirements for clients.
      - Every connection uses TLS 1.3. Nodes verify each other's certificates and listen on their own address only; clients log in with
        passwords, of which RabbitMQ has only the hashes. There is no user C(guest) and no port without TLS, also at the first boot,
        because Debian's own unit is masked.
      - C(main) deploys one host. A playbook runs C(prepare) on all hosts in parallel, C(join) on one after
        the other where C(rabbitmq_started.member) is false, then C(restart) likewise where C(rabbitmq_found.changed), C(objects)
        on one of them, and at the end, when
        the services run with the present catalog, C(cleanup) on one of them, as playbooks/plays/rabbitmq.yml and
        rabbitmq_cleanup.yml do.
    options: &options
      rabbitmq_nodes:
        description: The nodes, an odd number, one per site.
        type: list
        elements: dict
        required: true
        options:
          host:
            description: Inventory name.
            type: str
            required: true
          name:
            description: Name of the node, C(rabbit@) and the host's full name, which is in its certificate.
            type: str
            required: true
          address:
            description: IPv4 address on which it listens.
            type: str
            required: true
          site:
            description: Its site.
            type: str
      rabbitmq_host:
        description: Which of the nodes' hosts this is.
        type: str
        default: "{{ inventory_hostname }}"
      rabbitmq_management:
        description: Whether this node has the management API, on this host's loopback address. At least one node needs it.
        type: bool
        default: true
      rabbitmq_absent:
        description: Names of nodes that are excluded from this run.
        type: list
        elements: str
        default: []
      rabbitmq_timeouts:
        description: The timeout profile.
        type: dict
        required: true
        options:
          net_tick_time_s:
            description: Seconds without a sign of life after which a node is considered down (25 % more or less).
            type: int
            required: true
          heartbeat_s:
            description: Interval of heartbeats in seconds that RabbitMQ proposes to its clients.
            type: int
            required: true
          tcp_user_timeout_ms:
            description: For clients; not used here.
            type: int
          connect_timeout_s:
            description: For clients; not used here.
            type: int
      rabbitmq_vhost:
        description: The virtual host.
        type: str
        default: tandem
      rabbitmq_own_vhosts:
        description: Further virtual hosts, in each of which one user may declare everything; with quorum queues by default.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Its name.
            type: str
            required: true
          user:
            description: The user, one of O(rabbitmq_users).
            type: str
            required: true
          policy:
            description: Definition of a policy for all its queues that have no other one, with RabbitMQ's keys.
            type: dict
            default: {}
      rabbitmq_exchanges:
        description: Exchanges to create; durable.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Its name.
            type: str
            required: true
          type:
            description: Its type.
            type: str
            choices: [direct, fanout, topic, headers]
            required: true
          former_type:
            description: A type that it had in a former release. An exchange of this type is replaced.
            type: str
      rabbitmq_queues:
        description: Quorum queues to create. All settings except the type are in a policy, so they can be changed.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Its name.
            type: str
            required: true
          policy:
            description: Definition of the policy of this queue, with RabbitMQ's keys.
            type: dict
            default: {}
      rabbitmq_bindings:
        description: Bindings of queues to exchanges.
        type: list
        elements: dict
        default: []
        options:
          exchange:
            description: Name of the exchange.
            type: str
            required: true
          queue:
            description: Name of the queue.
            type: str
            required: true
          routing_key:
            description: Routing key.
            type: str
            default: ""
      rabbitmq_users:
        description: Users to create, without tags.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Its name.
            type: str
            required: true
          secret:
            description: Name of its password in the secret store.
            type: str
            required: true
          configure:
            description: Regular expression of the objects that it may declare and delete.
            type: str
            required: true
          write:
            description: Regular expression of the exchanges to which it may publish.
            type: str
            required: true
          read:
            description: Regular expression of the queues from which it may consume.
            type: str
            required: true
          routing_keys:
            description: Regular expressions of the routing keys with which it may publish, by topic exchange.
            type: dict
            default: {}
      rabbitmq_memory_high_watermark:
        description: Memory of a node above which publishers are blocked.
        type: str
        default: 512MiB
      rabbitmq_disk_free_limit:
        description: Free disk space below which publishers are blocked. Not less than the memory above.
        type: str
        default: 1GiB
      rabbitmq_schedulers:
        description: Number of Erlang schedulers; 0 for one per processor.
        type: int
        default: 0
      rabbitmq_parameters:
        description: Further parameters for rabbitmq.conf, by name. They replace the role's own.
        type: dict
        default: {}
      rabbitmq_wait:
        description: Timeout in seconds for the start of a node, and for each wait of a restart.
        type: int
        default: 180
      rabbitmq_restart:
        description: Restart the node although it is up to date (entry point C(restart)).
        type: bool
        default: false
      rabbitmq_restart_step:
        description: For a reboot of the host, C(drain) before it and C(ready) after it (entry point C(restart)).
        type: str
        choices: [restart, drain, ready]
        default: restart
      rabbitmq_rebalance:
        description: Rebalance the leaders of the queues after the restart of this node; for the last one (entry point C(restart)).
        type: bool
        default: false
  prepare:
    short_description: Install, configure, and start existing members; on all hosts in parallel
    options: *options
