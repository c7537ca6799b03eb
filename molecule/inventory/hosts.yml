---
# Hosts of the role tests: one group per scenario, so that scenarios never see each other's leftovers.
all:
  children:
    molecule:
      children:
        base:
          hosts:
            m-base: {ansible_host: 10.61.0.101, platform_address6: "fd61::101", platform_site: msk}
        certificates:
          hosts:
            m-certs: {ansible_host: 10.61.0.102, platform_address6: "fd61::102", platform_site: msk}
        haproxy:
          hosts:
            m-haproxy: {ansible_host: 10.61.0.103, platform_address6: "fd61::103", platform_site: msk}
        nginx:
          hosts:
            m-nginx: {ansible_host: 10.61.0.104, platform_address6: "fd61::104", platform_site: msk}
        service:
          hosts:
            m-service: {ansible_host: 10.61.0.105, platform_address6: "fd61::105", platform_site: msk}
        postgres:
          hosts:
            m-pg-msk: {ansible_host: 10.61.0.106, platform_address6: "fd61::106", platform_site: msk}
            m-pg-spb: {ansible_host: 10.62.0.106, platform_address6: "fd62::106", platform_site: spb}
            m-pg-wit: {ansible_host: 10.63.0.106, platform_address6: "fd63::106", platform_site: wit}
        rabbitmq:
          hosts:
            m-mq-msk: {ansible_host: 10.61.0.107, platform_address6: "fd61::107", platform_site: msk}
            m-mq-spb: {ansible_host: 10.62.0.107, platform_address6: "fd62::107", platform_site: spb}
            m-mq-wit: {ansible_host: 10.63.0.107, platform_address6: "fd63::107", platform_site: wit}
        valkey:
          hosts:
            m-valkey: {ansible_host: 10.61.0.108, platform_address6: "fd61::108", platform_site: msk}
        redis:
          hosts:
            m-redis: {ansible_host: 10.61.0.160, platform_address6: "fd61::160", platform_site: msk}
        platform_exporter:
          hosts:
            m-exporter: {ansible_host: 10.61.0.120, platform_address6: "fd61::120", platform_site: msk}
        alertmanager:
          hosts:
            m-am-msk: {ansible_host: 10.61.0.119, platform_address6: "fd61::119", platform_site: msk}
            m-am-spb: {ansible_host: 10.62.0.119, platform_address6: "fd62::119", platform_site: spb}
        # One gets a package, the other has none.
        grafana:
          hosts:
            m-grafana: {ansible_host: 10.61.0.130, platform_address6: "fd61::130", platform_site: msk}
            m-grafana-no: {ansible_host: 10.61.0.131, platform_address6: "fd61::131", platform_site: msk}
        loki:
          hosts:
            m-loki: {ansible_host: 10.61.0.136, platform_address6: "fd61::136", platform_site: msk}
        promtail:
          hosts:
            m-promtail: {ansible_host: 10.61.0.137, platform_address6: "fd61::137", platform_site: msk}
        journal_upload:
          hosts:
            m-upload-msk: {ansible_host: 10.61.0.115, platform_address6: "fd61::115", platform_site: msk}
            m-upload-spb: {ansible_host: 10.62.0.115, platform_address6: "fd62::115", platform_site: spb}
        exporters:
          hosts:
            m-exporters: {ansible_host: 10.61.0.111, platform_address6: "fd61::111", platform_site: msk}
        prometheus:
          hosts:
            m-prometheus: {ansible_host: 10.61.0.112, platform_address6: "fd61::112", platform_site: msk}
        # The second one has no package repository.
        victorialogs:
          hosts:
            m-vlogs: {ansible_host: 10.61.0.116, platform_address6: "fd61::116", platform_site: msk}
            m-vlogs-bare: {ansible_host: 10.61.0.117, platform_address6: "fd61::117", platform_site: msk}
        dns:
          hosts:
            m-dns: {ansible_host: 10.61.0.140, platform_address6: "fd61::140", platform_site: msk}
        vip:
          hosts:
            m-vip-1: {ansible_host: 10.61.0.141, platform_address6: "fd61::141", platform_site: msk}
            m-vip-2: {ansible_host: 10.61.0.142, platform_address6: "fd61::142", platform_site: msk}
        firewall:
          hosts:
            m-firewall: {ansible_host: 10.61.0.122, platform_address6: "fd61::122", platform_site: msk}
        pgbackrest:
          hosts:
            m-bk-msk: {ansible_host: 10.61.0.132, platform_address6: "fd61::132", platform_site: msk}
            m-bk-spb: {ansible_host: 10.62.0.132, platform_address6: "fd62::132", platform_site: spb}
            m-bk-wit: {ansible_host: 10.63.0.132, platform_address6: "fd63::132", platform_site: wit}
        restic:
          hosts:
            m-restic: {ansible_host: 10.61.0.133, platform_address6: "fd61::133", platform_site: msk}
        buckets:
          hosts:
            m-buckets: {ansible_host: 10.61.0.135, platform_address6: "fd61::135", platform_site: msk}
        backup_copy:
          hosts:
            m-copy: {ansible_host: 10.61.0.134, platform_address6: "fd61::134", platform_site: msk}
    # Their new disks have the platform's Debian packages. A role still installs its own: on a host that is not listed
    # here, or after prepare.yml has removed them. Only pgbackrest leaves that to the first deployment of a bare lab.
    with_packages:
      hosts:
        m-bk-msk:
        m-bk-spb:
        m-bk-wit:
        m-exporters:
        m-mq-msk:
        m-mq-spb:
        m-pg-msk:
        m-pg-wit:
        m-prometheus:
        m-redis:
        m-service:
    # A small platform, for scenarios that run the platform's own playbooks.
    platform:
      children:
        data:
          hosts:
            m-bk-msk:
            m-bk-spb:
        witness:
          hosts:
            m-bk-wit:
