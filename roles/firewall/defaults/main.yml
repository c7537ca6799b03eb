---
# false removes the rules, so that the host accepts all connections. Those for isolated services stay.
firewall_enabled: true
# What services may connect to; without it, everything.
firewall_isolation: {}
# true: they may also connect to what the present rules allow them, until they run their new release.
firewall_former: false
