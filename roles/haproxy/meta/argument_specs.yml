---
argument_specs:
  main:
    short_description: HAProxy as the edge's router, the app hosts' load balancer and the call listeners of services
    description:
      - One HAProxy per host with any combination of four parts. The router receives requests from the local NGINX
        and forwards each to a host that runs its service. The load balancer is the only entry to the services of an app host. It requires mutual TLS
        from edges and other app hosts and distributes requests to the local instances. The call listeners are the addresses at which local
        services call other services.
        The metrics endpoint serves HAProxy's metrics and those of the instances.
      - Every connection between hosts uses mutual TLS 1.3 with certificates of the platform CA. Hosts of
        the own site come first; other sites are used while no local host is available.
      - Changes are reloaded, never restarted, after C(haproxy -c) has validated them.
    options:
      haproxy_router:
        description: The edge's router; null on hosts that are not edges.
        type: dict
        options:
          address:
            description: Loopback address to which the local NGINX sends its requests.
            type: str
            required: true
          port:
            description: Port of the router.
            type: int
            required: true
          ingress_address:
            description:
              - Address at which HAProxy itself terminates the users' TLS (port 443; 80 redirects), for the services whose
                O(haproxy_router.services[].ingress) is V(haproxy).
            type: str
          public_names:
            description:
              - Host names of services without O(haproxy_router.services[].hostnames). At O(haproxy_router.ingress_address), requests for
                names of no service get 421. Without it, these services receive them.
            type: list
            elements: str
            default: []
          site_checks:
            description:
              - What must work for C(/.well-known/tandem/site/NAME) to return 200. Without it, the path is not served.
            type: dict
            options:
              names:
                description:
                  - The public names, each with its C(ingress), the C(services) that need a usable host, and the service that
                    C(writes), or null.
                type: list
                elements: dict
                required: true
              writers:
                description: Services whose path C(/health/writable) is checked, with C(health_host) and their C(servers).
                type: list
                elements: dict
                required: true
              uplinks:
                description: Addresses with ports outside the platform. One of them must be reachable.
                type: list
                elements: str
                required: true
              edge:
                description: Address and port of the host's NGINX.
                type: str
                required: true
          services:
            description: The services that have routes.
            type: list
            elements: dict
            required: true
            options:
              name:
                description: Name in the catalog.
                type: str
                required: true
              routes:
                description:
                  - Path prefixes. V(/users/) is a prefix; V(/cart) is that path, and all paths below it.
                    The longest matching route wins.
                type: list
                elements: str
                required: true
              hostnames:
                description: Host names with paths of their own; without them, the service's routes are served under all other names.
                type: list
                elements: str
                default: []
              redirect_from:
                description: Host names from which requests are redirected to O(haproxy_router.services[].redirect_to).
                type: list
                elements: str
                default: []
              redirect_to:
                description: The service's main host name.
                type: str
              strip_prefix:
                description: Whether the service gets paths without its route; the route is in C(X-Forwarded-Prefix).
                type: bool
                default: false
              ingress:
                description: The ingress at which users reach it.
                type: str
                choices: [nginx, haproxy]
                default: nginx
              health:
                description: Path of the health check on the load balancer; not used by the router, which checks the load balancers.
                type: str
              max_bytes:
                description: The largest request, if its headers contain the size. Null for no limit.
                type: int
              idle_timeout_s:
                description: How long the service can send nothing; default is O(haproxy_server_timeout_s).
                type: int
              servers:
                description: The load balancers of the hosts that run it.
                type: list
                elements: dict
                required: true
                options: &servers
                  name:
                    description: The host's name, which its certificate must contain.
                    type: str
                    required: true
                  address:
                    description: The load balancer's address.
                    type: str
                    required: true
                  port:
                    description: The load balancer's port.
                    type: int
                    required: true
                  local:
                    description: Whether it is in this host's site; others are used while no local one is available.
                    type: bool
                    required: true
                  own:
                    description: Whether it is this host's own one, which is reached through a Unix socket if O(haproxy_balancer.name) is set.
                    type: bool
                    default: false
          gateway:
            description: Checks before a service is selected; null, or without its parts, there are none.
            type: dict
            options:
              tokens:
                description:
                  - Accepted access tokens (JWTs, ES256, whose C(kid) is the RFC 7638 thumbprint of their key).
                    Requests with any other C(Authorization) of scheme Bearer get 401. Null checks none.
                type: dict
                options:
                  issuer:
                    description: Claim C(iss) of a token.
                    type: str
                    required: true
                  audience:
                    description: Claim C(aud) of a token.
                    type: str
                    required: true
                  secrets:
                    description: >-
                      Secrets of the keys that sign, private keys in the secret store; the host gets only their public
                      keys.
                    type: list
                    elements: str
                    required: true
              limits:
                description: Limits for all callers.
                type: dict
                options:
                  address:
                    description: Per client address (a whole /64 of IPv6), for requests without an API client's key.
                    type: dict
                    options: &rate
                      requests:
                        description: Requests in a period.
                        type: int
                        required: true
                      per:
                        description: Seconds of a period.
                        type: int
                        required: true
                  subject:
                    description: Per subject of a verified token.
                    type: dict
                    options: *rate
              clients:
                description: API clients, which send C(X-API-Key), and their quotas instead of the limit per address.
                type: list
                elements: dict
                default: []
                options:
                  name:
                    description: The client's name; services see it as C(X-Tandem-Client).
                    type: str
                    required: true
                  secret:
                    description: Secret of its key in the secret store; the host gets only its hash.
                    type: str
                    required: true
                  <<: *rate
      haproxy_balancer:
        description: The host's load balancer; null on hosts that run no services.
        type: dict
        options:
          name:
            description: The host's name, as which its own router and call listeners call services. Without it, they use TLS.
            type: str
          address:
            description: The host's address, reached by edges and other app hosts.
            type: str
            required: true
          port:
            description: Port of the load balancer.
            type: int
            required: true
          edges:
            description: Names of the edges. Only they may set the headers with the caller's identity.
            type: list
            elements: str
            default: []
          services:
            description: The services that this host runs.
            type: list
            elements: dict
            required: true
            options:
              name:
                description: Name in the catalog.
                type: str
                required: true
              port:
                description: Port of the first instance on 127.0.0.1; instance i listens on C(port + i - 1).
                type: int
                required: true
              instances:
                description: Number of instances.
                type: int
                required: true
              always:
                description: >-
                  How many of them always run; default is all of them. The others start in maintenance; the autoscaling controller
                  enables them when it starts them.
                type: int
              spare_port:
                description: Port of the spare instance, which a deployment enables while the only other one restarts.
                type: int
              threads:
                description: >-
                  Concurrent requests of an instance. Further requests wait in HAProxy, so that they can still go to
                  another instance. Streams count, too. Default is O(haproxy_instance_connections), without streams.
                type: int
              concurrency:
                description: Concurrent requests of an instance without O(haproxy_balancer.services[].threads).
                type: int
              idle_timeout_s:
                description: How long the service can send nothing; default is O(haproxy_server_timeout_s).
                type: int
              health:
                description: >-
                  Path of the health check; 200 means that the instance can process requests. With V(tcp), it only has to accept connections.
                type: str
                required: true
              health_host:
                description: The header C(Host) of the health check; default is the service's name.
                type: str
              callers:
                description: Names of the hosts that may call it, as in the common names of their certificates.
                type: list
                elements: str
                required: true
      haproxy_listeners:
        description: Call listeners, one loopback port for each service that local services call.
        type: list
        elements: dict
        default: []
        options:
          service:
            description: Name in the catalog.
            type: str
            required: true
          address:
            description: Loopback address to listen on.
            type: str
            required: true
          port:
            description: Port to listen on.
            type: int
            required: true
          servers:
            description: The load balancers of the hosts that run it.
            type: list
            elements: dict
            required: true
            options: *servers
          idle_timeout_s:
            description: How long the service can send nothing; default is O(haproxy_server_timeout_s).
            type: int
      haproxy_postgres:
        description:
          - Loopback ports that lead to the primary database and to the standby, for clients that accept only one host; null disables them.
            HAProxy logs in with its certificate to find out which node is the primary. It does not read the sessions of clients.
        type: dict
        options:
          address:
            description: Loopback address to listen on.
            type: str
            required: true
          port:
            description: Port that leads to the primary.
            type: int
            required: true
          plain_address:
            description: Another loopback address, for clients without TLS, whose connections HAProxy encrypts. The primary has the port of the nodes there.
            type: str
          read_port:
            description: Port that leads to the standby, or to the primary while there is none.
            type: int
            required: true
          nodes:
            description: The Postgres nodes.
            type: list
            elements: dict
            required: true
            options:
              name:
                description: Name of the node.
                type: str
                required: true
              address:
                description: Address of the node.
                type: str
                required: true
              port:
                description: Port of Postgres.
                type: int
                required: true
              certificate_name:
                description: Name that the node's certificate must contain.
                type: str
                required: true
          startup:
            description: The message with which HAProxy starts a session, in hexadecimal notation.
            type: str
            required: true
      haproxy_postgres_wait_s:
        description: How long a new connection waits if there is no primary, or if both nodes seem to be one; then it is closed.
        type: int
        default: 3
      haproxy_redis:
        description: Loopback ports that lead to the primaries of Redis, with TLS between the hosts; null disables them.
        type: dict
        options:
          address:
            description: Loopback address to listen on.
            type: str
            required: true
          secret:
            description: Name of the password of the health checks in the secret store.
            type: str
            required: true
          instances:
            description: Each has C(name), and its C(port), here and on the nodes.
            type: list
            elements: dict
            required: true
          nodes:
            description: The hosts with copies. Each has C(name), C(address), and the C(certificate_name) that it must present.
            type: list
            elements: dict
            required: true
      haproxy_metrics:
        description: Where Prometheus reads metrics; null disables it.
        type: dict
        options:
          address:
            description: The host's address.
            type: str
            required: true
          port:
            description: Port to listen on.
            type: int
            required: true
          scrapers:
            description: Clients that may read, as COMPONENT.HOST of their certificates.
            type: list
            elements: str
            required: true
          instances:
            description: The services' instances on this host.
            type: list
            elements: dict
            required: true
            options:
              name:
                description: Name of the server in HAProxy.
                type: str
                required: true
              path:
                description: Path under which its metrics are.
                type: str
                required: true
              instance_port:
                description: Its port on 127.0.0.1; null without one.
                type: int
              socket:
                description: Its Unix socket below C(/run/tandem-metrics), for those without a port.
                type: str
      haproxy_timeouts:
        description: The timeout profile's values for HAProxy.
        type: dict
        default: {check_interval_ms: 1000, check_timeout_ms: 1000, fall: 2, rise: 2, connect_timeout_ms: 1000}
        options:
          check_interval_ms:
            description: Interval between two health checks of a load balancer or an instance.
            type: int
            required: true
          check_timeout_ms:
            description: Timeout for the response of a load balancer to a health check.
            type: int
            required: true
          fall:
            description: Failed checks until a load balancer is no longer used.
            type: int
            required: true
          rise:
            description: Successful checks until it is used again.
            type: int
            required: true
          connect_timeout_ms:
            description: Timeout for a connection, including the TLS handshake.
            type: int
            required: true
      haproxy_tls:
        description: Files of the certificates role.
        type: dict
        default:
          ca: /etc/tandem/tls/ca.pem
          bundle: /etc/tandem/tls/haproxy/bundle.pem
          ingress: /etc/tandem/tls/edge/bundle.pem
        options:
          ca:
            description: Certificate of the platform CA.
            type: path
            required: true
          bundle:
            description: This host's certificate and key; the common name is the host's name.
            type: path
            required: true
          ingress:
            description: Certificate and key of the public names; needed for HAProxy's own ingress only.
            type: path
      haproxy_max_connections:
        description: Maximum number of concurrent connections; more wait in the kernel.
        type: int
        default: 4096
      haproxy_max_streams:
        description: Further connections, for WebSockets and event streams.
        type: int
        default: 4096
      haproxy_server_timeout_s:
        description: Timeout for the response of a service; longer than all timeouts inside the services.
        type: int
        default: 30
      haproxy_stream_timeout_s:
        description: How long a WebSocket or an event stream can be silent.
        type: int
        default: 3600
      haproxy_reload_timeout_s:
        description: How long the old process keeps its requests and streams after a reload.
        type: int
        default: 3600
      haproxy_old_processes:
        description: Maximum number of old processes, which limits their memory. One more reload ends the oldest.
        type: int
        default: 3
      haproxy_queue_timeout_s:
        description: How long a request waits for a free instance before it gets 503.
        type: int
        default: 5
      haproxy_dead_peer_ms:
        description: Time without any acknowledgement after which a connection to a dead host is closed.
        type: int
        default: 3000
      haproxy_instance_check_timeout_s:
        description: >-
          Timeout for the health check of an instance. Longer than a service waits for its database, so that busy
          instances are not treated as dead.
        type: int
        default: 10
      haproxy_instance_connections:
        description: Concurrent requests of an instance if its number of threads isn't given.
        type: int
        default: 16
      haproxy_instance_streams:
        description: Open WebSockets and event streams of an instance, if its number of threads isn't given.
        type: int
        default: 1000
      haproxy_hsts_max_age_s:
        description: Value of Strict-Transport-Security at HAProxy's own ingress; 0 omits the header.
        type: int
        default: 86400
      haproxy_limit_entries:
        description: >-
          Number of callers that each limit, per address and per subject, can track. Above that, the count of the least recent
          callers starts again.
        type: int
        default: 100000
      haproxy_secrets_directory:
        description: The secret store; the variable C(platform_secrets_dir) when empty.
        type: str
        default: ""
      haproxy_metrics_timeout_s:
        description: Timeout for the metrics of an instance; less than the timeout of Prometheus.
        type: int
        default: 8
      haproxy_statistics_port:
        description: Loopback port of the statistics page (C(/)) and of Prometheus metrics (C(/metrics)).
        type: int
        default: 8405
      haproxy_parameters:
        description: Further lines by section, C(global) or C(defaults). HAProxy takes the last line of a keyword.
        type: dict
        default: {}
      haproxy_acme_account_secret:
        description:
          - Name of the secret with the key of an ACME account. The ingress responds to its HTTP challenges, and uses the certificates that role
            nginx requests. Empty for none.
        type: str
        default: ""
