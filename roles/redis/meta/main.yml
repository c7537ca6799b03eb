---
galaxy_info:
  author: The Tandem authors
  description: A persistent Valkey for each service, with a replica and failover
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
