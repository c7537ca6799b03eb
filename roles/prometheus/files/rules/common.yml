# Rules for several alerts and panels. The labels `site` and `host` of a target are those of the monitored host.
groups:
  - name: common
    rules:
      # 1 while anything on a host answers. A probe is answered by the prober, so it says nothing of its target here.
      # Units are scraped once a minute: alerts about the host's components would fire before that job notices the loss.
      - record: host:up:max
        expr: max by (site, host) (up{probe="", job!="node-units"})
      - record: site:up:max
        expr: max by (site) (host:up:max)
      # Which site a host is in, also while it is down: for metrics that name another host.
      - record: host:site:info
        expr: group by (site, host) (up{probe=""})
