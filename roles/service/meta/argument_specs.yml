---
argument_specs:
  main:
    short_description: Web applications and workers as sandboxed services of systemd or supervisord
    description:
      - Runs all services of a host. Each has its own Unix user and runs as instances of a systemd template unit
        (C(users@1), C(users@2), …) in a sandbox, with limits, a log of limited size, and its secrets as systemd
        credentials. With C(manager) supervisord, the instances run in a separate supervisord for the service, which is also such a unit.
      - An entry with a schedule is a timer instead (C(digest.timer) and C(digest.service)); with C(run_on=one_host) the hosts
        take a lease in the service's database (docs/how-to/timers.md). Another entry with C(run_on=one_host) has an instance on each host,
        of which only the one with the lease runs the process (docs/how-to/single-process.md). A part of a service runs the service's release.
      - A release is installed beside the running one. Migrations run once, before any instance of it starts. This
        entry point starts missing instances and returns in C(service_found.restarts) the outdated ones; the entry
        point C(restart) drains and restarts them, one at a time.
    options:
      service_list: &list
        description:
          - The services of this host in the order in which to start, as C(platform.views[HOST].services) of
            M(tandem.platform.derive) has them.
        type: list
        elements: dict
        default: []
      service_others: &others
        description:
          - The other services of this host, if the role deploys only some of them. They are not changed, but needed
            for the start order.
        type: list
        elements: dict
        default: []
      service_replaces:
        description: Before new instances start, remove the unlisted services of the host that have one of their ports or Unix users.
        type: bool
        default: false
      service_deployed_revisions: &deployed
        description: The deployed revisions of C(service_others), from M(tandem.platform.service_status).
        type: dict
        default: {}
      service_releases: &releases
        description: Per service its release, C(releases) of the result of M(tandem.platform.build_releases).
        type: dict
        default: {}
      service_deployment: &deployment
        description:
          - Who deploys what, C(deployment) of the result of M(tandem.platform.build_releases). It is recorded on the host for each service with
            another release than before.
        type: dict
        default: {}
      service_migrate: &migrate
        description:
          - Names of the services whose databases this host migrates; one host per service. Only this host receives the password
            of the database's owner.
        type: list
        elements: str
        default: "{{ service_list | map(attribute='name') | list }}"
      service_alone: &alone
        description:
          - Names of the services that run only on this host. Their last instance is restarted without failing the health checks of its
            callers first, because there is no other host.
        type: list
        elements: str
        default: []
      service_timeouts: &timeouts
        description: The timeout profile's values for HAProxy, which determine how long callers need to detect a drained service.
        type: dict
        default:
          check_interval_ms: 1000
          check_timeout_ms: 1000
          fall: 2
          rise: 2
      service_start_seconds: &start
        description: Timeout in seconds until the health check of a started instance succeeds.
        type: int
        default: 120
      service_drain_seconds: &drain
        description: Timeout in seconds for running requests, after which a drained instance is stopped.
        type: int
        default: 30
      service_keep_releases: &keep
        description: Number of old releases of each service that are kept on the host.
        type: int
        default: 3
      service_secrets_directory: &secrets
        description: The secret store; the variable C(platform_secrets_dir) when empty.
        type: str
        default: ""
      service_lease_seconds: &lease
        description:
          - Seconds until the lease of a timer's run or of a process for one host expires without renewal, at least 20. If a host dies,
            another one takes over after this time; it must be longer than a failover of the database.
        type: int
        default: 60
      service_grace_seconds: &grace
        description: Seconds after the scheduled time in which the run of a timer may start, unless the catalog contains C(missed=run).
        type: int
        default: 300
  build:
    short_description: Build dependencies without a wheel, and run the build commands of releases
    description:
      - Before C(main), and before the static files are deployed. One host builds for all.
    options:
      service_releases: *releases
      service_builds:
        description: Names of the services that this host builds.
        type: list
        elements: str
        required: true
  rollback:
    short_description: Deploy releases that are on the host, without migrations
    description:
      - Like C(main) and C(restart) together, but installs no releases. Set C(service_migrate) to an empty list.
    options:
      service_list: *list
      service_others: *others
      service_deployed_revisions: *deployed
      service_releases: *releases
      service_deployment: *deployment
      service_migrate: *migrate
      service_alone: *alone
      service_timeouts: *timeouts
      service_start_seconds: *start
      service_drain_seconds: *drain
      service_secrets_directory: *secrets
      service_lease_seconds: *lease
      service_grace_seconds: *grace
  restart:
    short_description: Restart outdated instances
    description:
      - Run it after C(main) has run on all hosts, for the hosts where C(service_found.restarts) is not empty.
    options:
      service_restart_step:
        description:
          - C(all) restarts all instances, in a play with C(serial).
          - C(together) is for all hosts at once. It returns in C(service_restarted.restarts) the instances during whose restart other hosts
            would have to take the requests. C(rest) then restarts these, in a play with C(serial).
        type: str
        choices: [all, together, rest]
        default: all
      service_alone: *alone
      service_timeouts: *timeouts
      service_start_seconds: *start
      service_drain_seconds: *drain
  canary:
    short_description: Start a new release on one instance, and count the requests of all instances
    description:
      - Run it between C(main) and C(restart), on all hosts of the services at the same time. It returns C(service_canary) and
        C(service_traffic) for the filter C(tandem.platform.canary_results).
    options:
      service_canaries:
        description: By service, C(seconds) to count, and C(failures) after which the instance gets no more requests.
        type: dict
        required: true
      service_canaries_here:
        description: The services whose first instance is on this host.
        type: list
        elements: str
        required: true
      service_alone: *alone
      service_timeouts: *timeouts
      service_start_seconds: *start
      service_drain_seconds: *drain
  canary_return:
    short_description: Return the first instance of a rejected release to its earlier revision
    description:
      - For the host of this instance.
    options:
      service_rejected:
        description: The entry of the result of the filter C(tandem.platform.canary_results).
        type: dict
        required: true
      service_alone: *alone
      service_timeouts: *timeouts
      service_start_seconds: *start
      service_drain_seconds: *drain
  drain:
    short_description: Drain all services of the host before its reboot, or end that
    description:
      - Edges and other hosts send the requests of all services to other hosts. After the reboot, it waits until all started instances
        are healthy.
    options:
      service_drained:
        description: Whether the services are drained.
        type: bool
        required: true
      service_alone: *alone
      service_timeouts: *timeouts
      service_start_seconds: *start
      service_drain_seconds: *drain
  require_tokens:
    short_description: Require tokens for internal calls
    description:
      - Run it after all hosts run the present releases; calls from releases without tokens are rejected from then on.
    options: {}
  cleanup:
    short_description: Remove services that are no longer in the catalog, old releases and unused revisions
    description:
      - For all hosts that run or have run services. Lists the remaining data of removed services, and the commands that remove it.
    options:
      service_list: *list
      service_timeouts: *timeouts
      service_drain_seconds: *drain
      service_keep_releases: *keep
      service_other_hosts:
        description: What M(tandem.platform.release_history) has returned on the other hosts. Rollbacks need releases that all have.
        type: list
        elements: dict
        default: []
