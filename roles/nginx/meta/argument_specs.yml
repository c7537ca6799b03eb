---
argument_specs:
  main:
    short_description: NGINX as the entry for users on an edge
    description:
      - Terminates the users' TLS on the host's own addresses, assigns a request id, writes a JSON access log and forwards
        the request to the router of the local HAProxy. HTTP is redirected to HTTPS.
      - Headers of users that only the platform may set (request id, forwarded headers) are replaced.
      - Caches public responses of the cached paths in O(nginx_site) for all users, for the time in their headers, and
        serves them stale while their services fail.
      - Serves the static files of releases below C(/static/), from C(/var/lib/tandem/static), and static sites from
        C(/var/lib/tandem/sites).
      - Its own errors are pages for browsers, in English or Russian, and C(application/problem+json) for
        all other clients.
      - Changes are reloaded, never restarted, after C(nginx -t) has validated them.
    options:
      nginx_site:
        description: Addresses, names and locations of this edge.
        type: dict
        default:
          address: null
          address6: null
          public_names: []
          http_port: 80
          https_port: 443
          upstream: "127.0.0.1:8080"
          locations: [{match: /, cached: null}]
        options:
          address:
            description: The host's IPv4 address.
            type: str
          address6:
            description: The host's IPv6 address, or null.
            type: str
          public_address:
            description: A second IPv4 address of the host, at which users reach it, or null.
            type: str
          virtual_addresses:
            description: Further addresses, which the host has only sometimes. The host must allow to listen on them.
            type: list
            elements: str
            default: []
          site_checks:
            description: Whether C(/.well-known/tandem/site/NAME) on port 80 shows if the edge can serve a name.
            type: bool
            default: false
          certificate_delay_s:
            description:
              - Seconds from a deployment to the first request of O(nginx_acme). Edges with one account need different delays,
                because Let's Encrypt returns the same order to all that request the same names at once.
            type: int
            default: 15
          public_names:
            description: Names that are served; others get 421.
            type: list
            elements: str
            required: true
          http_port:
            description: Port that redirects to HTTPS.
            type: int
            default: 80
          https_port:
            description: Port of HTTPS.
            type: int
            default: 443
          upstream:
            description: Address and port of the local HAProxy's router.
            type: str
            required: true
          certificate:
            description: Name of the certificate in the certificates role; the paths are in O(nginx_tls).
            type: str
          longest_silence_s:
            description: The longest time that HAProxy waits for data of a service.
            type: int
            default: 3600
          cdn:
            description: Only a content delivery network sends requests to this edge. Null if users do.
            type: dict
            options:
              networks:
                description: Networks of the CDN.
                type: list
                elements: str
                required: true
              client_header:
                description: Header in which the CDN sends the address of the user. Ignored in requests from other networks.
                type: str
                required: true
              allow:
                description: Further networks and addresses that may send requests.
                type: list
                elements: str
                required: true
          directives:
            description: Further directives by context, C(http) or C(server), which is the HTTPS site.
            type: dict
          locations:
            description: Locations that requests are matched with; one of them is C(/).
            type: list
            elements: dict
            default: [{match: /, cached: null}]
            options: &locations
              match:
                description: As NGINX writes it, C(/path/) or C(= /path).
                type: str
                required: true
              cached:
                description: Name of the service whose public responses may be cached; null disables the cache.
                type: str
              max_bytes:
                description: The largest request. Null for O(nginx_max_body).
                type: int
              redirect:
                description: Address to which all requests are redirected, as NGINX writes it.
                type: str
              missing:
                description: Whether there is nothing, so that the response is 404.
                type: bool
              site:
                description: The static site whose files are served. M(tandem.platform.static_files) installs them.
                type: dict
                options:
                  name:
                    description: Its name in the catalog.
                    type: str
                    required: true
                  has_static:
                    description: Whether a folder C(/static/) belongs to it, beside the static files of services.
                    type: bool
                    required: true
          files: &files
            description: Paths at which files are served.
            type: list
            elements: dict
            default: []
            options:
              path:
                description: With a slash at both ends.
                type: str
                required: true
              service:
                description: Whose static files they are. M(tandem.platform.static_files) installs them.
                type: str
              folder:
                description: Instead of a service, the folder with uploads.
                type: str
              volume:
                description: The volume that has this folder. Below it, links are not followed.
                type: str
          routes: &routes
            description: The routes of services, for their maintenance. The last one that matches counts.
            type: list
            elements: dict
            default: []
            options:
              pattern:
                description: Regular expression of the paths.
                type: str
                required: true
              maintenance:
                description: Name of the service in C(nginx_maintenance_services).
                type: str
                required: true
          error_pages:
            description:
              - HTML files on the controller that replace the role's pages, by status, C(default) for all other errors, and C(maintenance).
                They are served as they are.
            type: dict
            default: {}
          hidden_static: &hidden_static
            description: Services whose files below C(/static/) are not served at these names.
            type: list
            elements: str
            default: []
          uploads:
            description: The folders with uploads, for M(tandem.platform.upload_folders).
            type: list
            elements: dict
            default: []
          sites:
            description: Static sites by name, each with a hash of its settings.
            type: dict
            default: {}
          virtual_hosts:
            description: Further names that are served, each with locations of its own.
            type: list
            elements: dict
            default: []
            options:
              name:
                description: The host name.
                type: str
                required: true
              files: *files
              routes: *routes
              hidden_static: *hidden_static
              allow_from:
                description: The networks of users that reach this name. Default is everyone.
                type: list
                elements: str
              certificate:
                description: The wildcard whose certificate from a public CA it uses. Default is its own.
                type: str
              locations:
                description: What requests for this name are told apart by; one of them is C(/).
                type: list
                elements: dict
                required: true
                options: *locations
      nginx_tls:
        description: Files of the certificates role.
        type: dict
        default:
          certificate: /etc/tandem/tls/edge/certificate.pem
          key: /etc/tandem/tls/edge/key.pem
        options:
          certificate:
            description: Certificate of the public names, with intermediates.
            type: path
            required: true
          key:
            description: Its key.
            type: path
            required: true
      nginx_max_body:
        description: Largest request body, in NGINX's notation.
        type: str
        default: 1m
      nginx_hsts_max_age_s:
        description: Value of Strict-Transport-Security in seconds; 0 omits the header.
        type: int
        default: 86400
      nginx_worker_connections:
        description: Connections of each worker process, to users and to HAProxy together. A WebSocket needs two.
        type: int
        default: 4096
      nginx_upstream_timeout_s:
        description:
          - Timeout for the response of HAProxy; longer than HAProxy's timeouts for services. It is at least a minute longer than
            C(longest_silence_s) in O(nginx_site).
        type: int
        default: 60
      nginx_reload_timeout_s:
        description: How long the old processes keep their requests and WebSockets after a reload.
        type: int
        default: 3600
      nginx_cache_size:
        description: Maximum disk space of the cache, in NGINX's notation. The least recently used responses are removed first.
        type: str
        default: 256m
      nginx_cache_wait_s:
        description:
          - Timeout for a service on a cached path before a stale response is served instead. If there is
            none, the request is sent again without this timeout.
        type: int
        default: 3
      nginx_cache_retry_s:
        description: After a failure on a cached path, one request per this time checks whether the service is available again.
        type: int
        default: 5
      nginx_maintenance_retry_s:
        description: Value of C(Retry-After) in maintenance mode.
        type: int
        default: 120
      nginx_journal:
        description:
          - Also send the access log and the error log to the journal. Queries are removed from the error log on the way, because
            they may contain secrets.
        type: bool
        default: false
      nginx_status_group:
        description: Group whose members may read NGINX's counters at O(nginx_status_socket); empty for none.
        type: str
        default: ""
      nginx_status_socket:
        description: Unix socket of the counters, in a separate folder.
        type: path
        default: /run/tandem-nginx/status.sock
      nginx_acme:
        description:
          - Request the certificate in O(nginx_tls) from an ACME server, and renew it after two thirds of its lifetime. Null for a certificate
            that is only deployed.
          - The folder must contain a first certificate, as the role certificates deploys it with C(replaced_on_host), until the requested one is there.
        type: dict
        options:
          directory_url:
            description: Address of the ACME server's directory.
            type: str
            required: true
          email:
            description: Contact of the account, or null.
            type: str
          challenge:
            description: How the server checks that the names belong to the edges.
            type: str
            choices: [http-01, dns-01]
            default: http-01
          name_servers:
            description: Control addresses of the name servers (gdnsd) that publish the responses to C(dns-01) challenges.
            type: list
            elements: str
            default: []
          zones:
            description: Zones of the name servers. Responses for names in no zone are published below the first one, to which a CNAME record must lead.
            type: list
            elements: str
            default: []
          names:
            description: Names of the certificate in O(nginx_tls).
            type: list
            elements: str
            required: true
          certificates:
            description:
              - Further certificates, which are selected by the name in TLS.
              - A name that the server refuses is left out of a new certificate, and keeps the previous one.
            type: list
            elements: dict
            default: []
            options:
              name:
                description: Name of the certificate, a part of file names.
                type: str
                required: true
              names:
                description: Names in the certificate.
                type: list
                elements: str
                required: true
              challenge:
                description: Another challenge than that in O(nginx_acme).
                type: str
                choices: [http-01, dns-01]
          most_orders:
            description: Certificates that this edge may request in three hours. Let's Encrypt accepts 300 of all edges.
            type: int
            default: 100
          account_secret:
            description: Name of the secret with the account's key. All edges use the same one, and respond to each other's challenges.
            type: str
            required: true
      nginx_acme_reload:
        description: Units that use the certificate.
        type: list
        elements: str
        default: [nginx.service]
  static:
    short_description: Deploy static files
    description:
      - Installs the static files of releases on the host, and removes those of services that are not listed. Needs
        neither NGINX nor network access.
    options:
      nginx_static_releases:
        description: All services' releases by service, each with C(id) and C(static), from M(tandem.platform.build_releases).
        type: dict
        required: true
      nginx_static_keep:
        description: Number of older releases whose files are kept, for pages that are still open in browsers.
        type: int
        default: 3
  purge:
    short_description: Purge cached responses
    description:
      - Removes responses from the cache. Their number is in C(nginx_purged.purged).
    options:
      nginx_purge_paths:
        description: Paths as in the catalog; C(/products/) includes all paths below it.
        type: list
        elements: str
        required: true
  maintenance:
    short_description: Turn maintenance mode on or off
    description:
      - In maintenance mode, NGINX forwards no requests. It serves cached responses and static files, and responds to all other requests
        with 503 and C(Retry-After). The mode stays on until it is turned off. NGINX is not reloaded.
    options:
      nginx_maintenance:
        description: Whether maintenance mode is on.
        type: bool
        required: true
  service_maintenance:
    short_description: Turn maintenance of single services on or off
    description:
      - Like maintenance mode, but only for the C(routes) of these services, also of static sites. Maintenance mode of the whole edge
        is not changed. NGINX is not reloaded.
    options:
      nginx_maintenance:
        description: Whether maintenance is on.
        type: bool
        required: true
      nginx_maintenance_services:
        description: Names of the services, as in C(routes) of C(nginx_site). An empty list turns it off for all.
        type: list
        elements: str
        required: true
  drain:
    short_description: Drain the edge, or end that
    description:
      - While an edge is drained, C(/.well-known/tandem/edge) responds with 503, so that DNS servers and load balancers with health checks
        send users to other edges. All other requests are processed as before. A reboot ends it.
    options:
      nginx_drained:
        description: Whether the edge is drained.
        type: bool
        required: true
      nginx_drain_seconds:
        description: Seconds to wait until DNS servers and load balancers send users to other edges.
        type: int
        default: 15
