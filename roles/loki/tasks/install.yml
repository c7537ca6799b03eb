---
# Some packages of Loki install and start a unit that accepts all clients, and unmask it before.
- name: Keep a unit of the package from starting
  tandem.platform.files:
    directories:
      - path: /etc/systemd/system/loki.service.d
    files:
      - path: /etc/systemd/system/loki.service.d/tandem.conf
        template: package_unit.conf.j2

# It has the same port.
- name: Stop it if it runs already
  tandem.platform.units:
    units:
      - name: loki.service
        state: stopped

# With its version, because Debian has another program with this name.
- name: Install Loki
  tandem.platform.packages:
    names: ["loki={{ loki_version }}"]
