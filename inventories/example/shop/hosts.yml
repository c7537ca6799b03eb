---
# The whole system: one host in each of two datacenters, and a small one on a third site (docs/tutorial/whole-system.md).
# Edit the lines that say CHANGE, here and in group_vars/all. These addresses are those of examples/vagrant.
all:
  vars:
    ansible_user: root  # CHANGE if you log in as a user with sudo
  children:
    platform:
      hosts:
        node1: {ansible_host: 192.168.56.11, platform_site: dc1}  # CHANGE the address; 4 GiB of memory
        node2: {ansible_host: 192.168.56.12, platform_site: dc2}  # CHANGE the address; 4 GiB of memory
        node3: {ansible_host: 192.168.56.13, platform_site: witness}  # CHANGE the address; 1 GiB of memory
      children:
        edge:
          hosts: &datacenters {node1: {}, node2: {}}
        app:
          hosts: *datacenters
        data:
          hosts: *datacenters
        obs:
          hosts: *datacenters
        witness:
          hosts: {node3: {}}
