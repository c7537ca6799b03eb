---
argument_specs:
  main:
    short_description: Load the rules of a host's firewall
    description:
      - Incoming connections that no rule allows are dropped. ICMP, DHCP answers, loopback and open connections are always accepted.
      - Services connect only to what M(tandem.platform.derive) allows them, or other connections are counted.
      - Rules are tried first. When no new SSH connection is possible, the previous rules come back after 30 seconds.
    options:
      firewall_rules:
        type: list
        elements: dict
        required: true
        description: What is accepted, as M(tandem.platform.derive) returns it in C(views[HOST].firewall).
        options:
          ports:
            type: str
            required: true
            description: A port, or a range as C(35672-35682).
          protocol:
            type: str
            choices: [tcp, udp, vrrp]
            default: tcp
            description: The protocol. C(vrrp) has no ports.
          ipv4:
            type: list
            elements: str
            default: []
            description: Source networks. C(0.0.0.0/0) is everyone, an empty list is nobody.
          ipv6:
            type: list
            elements: str
            default: []
            description: Source networks. C(::/0) is everyone, an empty list is nobody.
          only_root:
            type: bool
            default: false
            description: Whether other users of this host are refused when they connect to the port, here and on other hosts.
          tracked:
            type: bool
            default: true
            description: Whether the kernel remembers the connections. Not needed for queries with one response, which could fill its table.
          comment:
            type: str
            required: true
            description: What listens there.
      firewall_enabled:
        type: bool
        default: true
        description: C(false) removes the rules, so that the host accepts all connections. Those for isolated services stay.
      firewall_isolation:
        type: dict
        default: {}
        description: >-
          What services may connect to, as M(tandem.platform.derive) returns it in C(views[HOST].isolation). Without it, everything.
      firewall_former:
        type: bool
        default: false
        description: Whether services may also connect to what the present rules allow them, until they run their new release.
