---
argument_specs:
  main:
    short_description: Name servers on the edges, which send users to the nearest site that can serve them
    description:
      - Runs gdnsd, authoritative for the public names of the platform. It checks all edges every two seconds, and answers with those
        of the site nearest to the user's network. Changes are reloaded without a lost query.
      - Without O(dns_site), gdnsd is stopped and its configuration removed. See docs/how-to/dns.md.
    options:
      dns_site:
        description: What M(tandem.platform.derive) returns in C(views[HOST].dns); null removes the name server.
        type: dict
        options:
          address:
            description: IPv4 address of the host, on which gdnsd listens.
            type: str
            required: true
          address6:
            description: IPv6 address of the host, or null.
            type: str
          public_address:
            description: A second IPv4 address of the host, at which resolvers reach it, or null.
            type: str
          control_port:
            description: TCP port for ACME challenges, without authentication. A firewall must protect it. Null opens none.
            type: int
          ttl:
            description: Seconds for which resolvers keep an answer.
            type: int
            default: 5
          sites:
            description: Sites with edges, that of the host first. The last one can be V(other_sites), all but that of the host.
            type: list
            elements: str
            required: true
          networks:
            description: By network of users, the sites in the order of their distance.
            type: dict
            default: {}
          checks:
            description: Names whose check C(/.well-known/tandem/site/NAME) is requested from each edge.
            type: list
            elements: str
            required: true
          names:
            description:
              - The public names. C(check) is one of O(dns_site.checks), C(answer) is V(nearest) or V(all), and C(sites) has the
                C(ipv4) and C(ipv6) addresses of each site's edges. Those of V(other_sites) are not checked.
            type: list
            elements: dict
            required: true
          zones:
            description: The zones, with C(name), C(servers) (the name servers with C(name), C(address), C(address6)) and C(names).
            type: list
            elements: dict
            required: true
