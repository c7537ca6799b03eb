---
# Each promise of the README and of the guarantees, by the beginning of its sentence or row, with the tests that show it.
# `measured` is a command that only prints the figure. `untested` says what no test shows. `remarks` promise nothing.
# Before you add a test on the lab, look here for one that shows it already.
- page: README.md
  section: What to expect
  promises:
    "one |":
      tests:
        - tests/users/test_growth.py::test_one_host_keeps_its_writes_in_a_power_loss
        - tests/replace/test_from_s3.py::test_everything_is_restored_from_old_versions
    two in one datacenter:
      tests: [tests/users/test_servers.py::test_two_hosts_lose_no_write_with_either_one]
    three in one datacenter:
      tests: [tests/users/test_growth.py::test_three_hosts_serve_and_lose_no_write_without_the_primary]
    one in each of two datacenters:
      tests:
        - tests/e2e/test_platform.py::test_no_write_is_lost_with_the_host_of_the_primary
        - tests/faults/test_postgres.py::test_writes_continue
        - tests/services/test_applications.py::test_no_acknowledged_write_is_lost_with_a_host_which_then_serves_again
    A failover pauses writes:
      tests:
        - tests/faults/test_default_profile.py::test_writes_continue_within_25_s
        - tests/faults/test_postgres.py::test_writes_continue
    Releases and rollbacks fail no request:
      tests:
        - tests/e2e/test_platform.py::test_a_release_and_its_rollback_fail_no_request
        - tests/users/test_tutorial.py::test_no_request_fails_in_a_release_and_a_rollback_of_one_instance
        - tests/services/test_images.py::test_no_request_fails_in_a_release_and_a_rollback
    One host needs 1 GiB:
      tests: [tests/vm/test_platform.py::test_the_platform_has_enough_memory]
    It can [grow]:
      tests: [tests/users/test_tutorial.py::test_no_write_fails_while_it_grows_to_two_datacenters]
    Services can also have:
      tests:
        - tests/faults/test_shop.py::test_each_order_is_processed_once
        - tests/faults/test_timers.py::test_another_host_repeats_the_run_of_a_killed_one
        - tests/redis/test_faults.py::test_a_switchover_loses_nothing

- page: &guarantees docs/explanation/guarantees.md
  section: What a platform survives
  promises:
    With two datacenters and a witness site:
      tests: [tests/faults/test_postgres.py::test_writes_continue, tests/faults/test_rare.py::test_writes_continue]
  remarks: [Two simultaneous faults]

- page: *guarantees
  section: Postgres
  promises:
    After any single fault:
      tests:
        - tests/faults/test_postgres.py::test_writes_continue
        - tests/faults/test_default_profile.py::test_writes_continue_within_25_s
    The exception is a full disk:
      tests: [tests/faults/test_disk_space.py::test_writes_continue, tests/faults/test_shop.py::test_orders_continue]
    They also check:
      tests: [tests/faults/test_shop.py::test_orders_continue]
    A planned switchover: &common
      tests: [tests/faults/test_postgres.py::test_writes_continue]
    planned switchover: *common
    power loss of the primary's host: *common
    the primary's site is disconnected: *common
    only the link between datacenters: *common
    the primary hangs: *common
    the standby's host is lost: *common
    the third site is lost: *common
    the primary is disconnected from the third site: &rare
      tests: [tests/faults/test_rare.py::test_writes_continue]
    Postgres is killed: *rare
    If a host is lost while the other boots: *rare
    an app host is killed:
      tests: [tests/entry/test_eleven_hosts.py::test_writes_continue_without_a_host]
    While the standby is down:
      tests: [tests/faults/test_rare.py::test_a_human_promotes_the_standby_that_lacks_writes]
    If the standby is lost as its lag:
      tests: [tests/faults/test_removed_wal.py::test_a_host_returns_after_its_wal_was_removed]
    Each COMMIT waits:
      tests: [tests/faults/test_rare.py::test_the_primary_dies_during_an_import]
  remarks:
    [Tests check this, The longest interval, If it is lost then, A COMMIT that ends, Services must handle, With a large,
     Add the duration, Over a slow link]

- page: *guarantees
  section: Requests
  promises:
    an instance is restarted after a drain:
      tests:
        - molecule/service/tests/test_service.py::test_new_revision_under_load_fails_no_request
        - molecule/haproxy/tests/test_haproxy.py::test_a_reload_keeps_connections
    an instance crashes:
      tests:
        - molecule/haproxy/tests/test_haproxy.py::test_a_dead_instance_costs_no_request_of_any_method
        - tests/unit/edge/test_connections.py::test_a_crashed_instance_fails_no_request
        - tests/unit/edge/test_connections.py::test_a_write_is_sent_once
    all instances of a service on a host crash:
      tests: [molecule/haproxy/tests/test_haproxy.py::test_other_sites_serve_only_while_no_local_host_can]
      untested: the one to two seconds
    an app host loses power:
      tests: [tests/entry/test_eleven_hosts.py::test_writes_continue_without_a_host]
      untested: what requests in progress get
    NGINX is reloaded:
      tests: [tests/services/test_edges.py::test_reloads_interrupt_no_websocket_and_no_stream_with_a_pause]
    no host can serve the service:
      tests:
        - molecule/haproxy/tests/test_haproxy.py::test_a_service_without_instances_is_unavailable_for_a_moment
        - molecule/nginx/tests/test_nginx.py::test_kept_answers_survive_the_router

- page: *guarantees
  section: Name servers
  promises:
    one of several edges:
      untested: a site with several edges and without a virtual IP
    a site:
      tests: &names [tests/entry/test_names.py::test_new_users_during_a_fault]
      untested: an open browser
    an edge with a virtual IP:
      tests: [tests/entry/test_eleven_hosts.py::test_another_edge_takes_over_within_2_s]
    a name server: {tests: *names}
    the link between the sites: {tests: *names}

- page: *guarantees
  section: RabbitMQ
  promises:
    A confirmed message is on at least two sites:
      tests:
        - molecule/rabbitmq/tests/test_rabbitmq.py::test_queues_have_a_member_on_every_node_and_their_policy
        - molecule/rabbitmq/tests/test_rabbitmq.py::test_a_rolling_restart_repairs_other_nodes_first_and_loses_nothing
    If two sites are lost:
      untested: the loss of two sites
    So [events]:
      tests: [tests/faults/test_shop.py::test_each_order_is_processed_once]
    the host that leads most queues: &broker {measured: make bench-broker}
    a site is disconnected: *broker
    the link between the datacenters: *broker
    a link to the third site: *broker
    all nodes restart: *broker
  remarks: [Exception, A service that publishes, After a cut, A step that needs both]

- page: *guarantees
  section: Redis
  promises:
    On one host:
      tests: [tests/users/test_growth.py::test_one_host_keeps_its_writes_in_a_power_loss]
    With two:
      tests:
        - &lost tests/redis/test_faults.py::test_a_lost_host_loses_only_writes_in_transit_and_the_workers_of_queues_continue
        - tests/redis/test_faults.py::test_a_site_that_is_cut_off_loses_only_its_last_writes
    A replica that is more than:
      tests: [tests/redis/test_faults.py::test_a_replica_that_is_behind_does_not_take_over_and_a_power_loss_loses_nothing]
    If the replica's host fails:
      tests: [tests/redis/test_faults.py::test_a_replica_that_fails_first_and_returns_first_lacks_only_the_last_seconds]
    Switchovers, updates and deployments:
      tests:
        - tests/redis/test_faults.py::test_a_switchover_loses_nothing
        - tests/replace/test_hosts.py::test_updates_reboot_all_hosts
        - tests/redis/test_operation.py::test_full_memory_rejects_writes_until_a_deployment_adds_more_and_nothing_is_lost
    After the loss of a host: {tests: [*lost]}
  remarks: [That limit needs]

- page: *guarantees
  section: Processes on one host
  promises:
    a deployment, a rollback:
      tests:
        - tests/services/test_one_host.py::test_a_command_moves_it_at_once
        - tests/services/test_one_host.py::test_it_moves_at_once_when_its_host_reboots
        - tests/services/test_one_host.py::test_it_is_started_again_at_once_when_it_has_ended
    its host dies or is cut off: &leases
      tests:
        - tests/services/test_one_host.py::test_it_moves_when_its_host_dies_and_continues_during_a_failover
        - tests/services/test_one_host.py::test_it_moves_when_its_host_is_cut_off_and_stops_without_the_database
    a failover of the database: *leases

- page: *guarantees
  section: Alerts
  promises:
    An alert fires within two minutes:
      tests:
        - &troubles tests/observability/test_alerts.py::test_a_lost_host_a_full_disk_and_expiring_certificates
        - &isolated tests/observability/test_isolation.py::test_a_disconnected_site_sends_only_that_it_is_isolated
        - tests/observability/test_shop.py::test_a_lost_broker_and_a_lost_worker_are_notified_once
    Alerts with the same name: {tests: [*troubles]}
    While the Alertmanagers are disconnected: {tests: [*isolated]}
    A disconnected site sends only: {tests: [*isolated]}
    Delivery to a person:
      tests: [molecule/alertmanager/tests/test_alertmanager.py::test_the_dead_mans_switch_is_fed]
