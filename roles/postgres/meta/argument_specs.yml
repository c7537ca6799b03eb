---
argument_specs:
  main:
    short_description: Postgres 17 in two datacenters with automatic failover
    description:
      - Two data nodes, synchronous, each in its own datacenter; the pg_auto_failover monitor and the stall guard on a third
        site. If any one host, site or link between sites is lost, no acknowledged write is lost; docs/explanation/guarantees.md has the
        guarantees of each timeout profile.
      - All connections use TLS with full verification. Hosts of the cluster identify each other by their certificates (there are no passwords for
        replication, monitor and stall guard); services log in with SCRAM passwords, from their own hosts' addresses only.
      - C(main) deploys one host. A playbook runs C(prepare) on all hosts in parallel, C(run) on the monitor and then on each node in
        turn, then C(settle) on the nodes, C(restart) where C(postgres_settled.pending_restart) is not empty, C(databases) on the
        nodes and C(guard) on the monitor's host, as playbooks/plays/postgres.yml does.
        C(switchover) and C(promote) are for their playbooks.
    options: &options
      postgres_role:
        description: The function of this host.
        type: str
        choices: [monitor, node]
        required: true
      postgres_name:
        description: Name of this host in O(postgres_nodes).
        type: str
        default: "{{ inventory_hostname }}"
      postgres_address:
        description: IPv4 address on which it listens for the other hosts.
        type: str
        required: true
      postgres_monitor:
        description: The monitor.
        type: dict
        required: true
        options: &server
          host:
            description: Inventory name, which is also the common name of the host's certificate.
            type: str
            required: true
          name:
            description: Name at the monitor.
            type: str
            required: true
          address:
            description: IPv4 address.
            type: str
            required: true
          site:
            description: Its site.
            type: str
          port:
            description: Its port.
            type: int
            required: true
      postgres_nodes:
        description: The data nodes, one per site. The first one creates the database of a new cluster.
        type: list
        elements: dict
        required: true
        options: *server
      postgres_balancers:
        description: Load balancers that may log in, without any rights, to find out which node is the primary.
        type: list
        elements: dict
        default: []
        options: &client
          component:
            description: Organizational unit of the certificate.
            type: str
            required: true
          host:
            description: Common name of the certificate.
            type: str
            required: true
          address:
            description: IPv4 address of the host.
            type: str
            required: true
      postgres_observers:
        description: Clients that may read the metrics of outboxes and leases, identified by their certificates.
        type: list
        elements: dict
        default: []
        options: *client
      postgres_databases:
        description: A database per service. Databases that are no longer listed are kept and reported.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the database.
            type: str
            required: true
          owner:
            description: Role that owns it and runs the migrations; its password is the secret C(postgres/<role>).
            type: str
            required: true
          runtime:
            description: Role that may read and write rows of the owner's tables; its password is the secret C(postgres/<role>).
            type: str
            required: true
          as_owner:
            description: Whether the runtime role acts as the owner.
            type: bool
          behind_proxy:
            description:
              - Whether a proxy makes the TLS connection for the clients. They then send their password inside of it, because libpq refuses
                SCRAM from a server that offers channel binding on a connection without TLS.
            type: bool
          clients:
            description: Addresses (/32) from which both may connect.
            type: list
            elements: str
            required: true
          connection_limit:
            description: Maximum number of connections of the runtime role; null for no limit.
            type: int
          agents:
            description: Who logs in as the owner by certificate, each with C(component), C(host) and C(address).
            type: list
            elements: dict
            default: []
          members:
            description: Further roles that may connect, with their connection limits. Each reaches only the lease of its entry.
            type: dict
            default: {}
          extensions:
            description: Extensions of Postgres that the database has.
            type: list
            elements: dict
            default: []
            options:
              name:
                description: Name of the extension.
                type: str
                required: true
              package:
                description: Debian package that contains it; empty if that of Postgres does.
                type: str
                required: true
          init:
            description: SQL scripts or dumps on the controller that run once per database, as the owner.
            type: list
            elements: str
            default: []
      postgres_timeouts:
        description: The timeout profile.
        type: dict
        required: true
        options:
          health_check_period_ms: &milliseconds
            description: See docs/explanation/failover.md.
            type: int
            required: true
          health_check_timeout_ms: *milliseconds
          health_check_max_retries: *milliseconds
          health_check_retry_delay_ms: *milliseconds
          node_considered_unhealthy_timeout_ms: *milliseconds
          primary_demote_timeout_ms: *milliseconds
          network_partition_timeout_s: *milliseconds
          wal_sender_timeout_ms: *milliseconds
          wal_receiver_timeout_ms: *milliseconds
          wal_retrieve_retry_interval_ms: &optional
            description: See docs/explanation/failover.md.
            type: int
          checkpoint_timeout_s: *optional
          tcp_syn_retries: *optional
          stall_guard_wait_s: *milliseconds
      postgres_parameters:
        description: Parameters of the nodes for postgresql.conf, by name. They replace the role's own.
        type: dict
        default: {}
      postgres_connections:
        description:
          - Number of connections that all services need together. C(max_connections) is at least this, if C(postgres_parameters) does not
            set it; the present value stays while it is enough.
        type: int
        default: 0
      postgres_pools:
        description: The largest pools, for the message if the host has too little memory for all.
        type: list
        elements: str
        default: []
      postgres_absent:
        description: Names of nodes that are excluded from this run.
        type: list
        elements: str
        default: []
      postgres_exporter_user:
        description:
          - User of the host that may read the server's statistics, over the socket, as the role C(tandem_exporter); empty for
            none.
        type: str
        default: ""
      postgres_settle_timeout:
        description: Seconds to wait until the cluster is stable.
        type: int
        default: 120
      postgres_free_min:
        description:
          - Free disk space that the primary needs, besides 5 % of the disk. With less than one of them, it moves to the other node, if
            that has twice as much.
        type: str
        default: 1GB
      postgres_complete:
        description: Also wait while the stall guard has disabled the standby, or the monitor is not available (entry point C(settle)).
        type: bool
        default: false
      postgres_recreate:
        description: The standby whose data is deleted and copied again from the primary.
        type: str
        default: ""
      postgres_replace_monitor:
        description:
          - Create a new monitor although the nodes run, because the data of the previous one is lost. Then run the entry point C(rejoin).
        type: bool
        default: false
      postgres_leave:
        description: The standby whose host is going to be rebooted (entry point C(leave)).
        type: str
        default: ""
      postgres_guard_resume:
        description: Seconds for which a standby must be streaming before commits wait for it again.
        type: int
        default: 3
      postgres_guard_hung:
        description: Seconds without a response after which a hung primary fails over, although its keeper reports; 0 for never.
        type: int
        default: "{{ [5, (postgres_timeouts.node_considered_unhealthy_timeout_ms / 1000) | int] | max }}"
      postgres_switchover_to:
        description: The new primary (entry point C(switchover)); empty for the present standby.
        type: str
        default: ""
      postgres_promote_confirm:
        description: The standby to promote although it lacks writes (entry point C(promote)); empty only shows what would be lost.
        type: str
        default: ""
  prepare:
    short_description: Install and configure, without starting the instance; on all hosts in parallel
    options: *options
