---
argument_specs:
  main:
    short_description: A virtual IP that moves between the edges of a site
    description:
      - Runs keepalived. One edge of a site has the address; another one takes it over within two seconds if the edge or its NGINX fails.
      - The edges talk VRRP to each other by unicast; the firewall must accept it.
      - Without O(vip_site), keepalived is stopped and its configuration removed. See docs/how-to/dns.md.
    options:
      vip_site:
        description: What M(tandem.platform.derive) returns in C(views[HOST].vip); null removes the virtual IP.
        type: dict
        options:
          address:
            description: The IPv4 address that moves.
            type: str
            required: true
          address6:
            description: An IPv6 address that moves together with it, or null.
            type: str
          router_id:
            description: VRRP's virtual router id, unique in the network, from 1 to 255.
            type: int
            required: true
          own_address:
            description: The host's own IPv4 address.
            type: str
            required: true
          peers:
            description: Own addresses of the site's other edges.
            type: list
            elements: str
            required: true
      vip_interface:
        description: The network interface of the address. By default, the one with O(vip_site.own_address).
        type: str
        default: ""
