---
# For the tests. The collection itself needs no other.
collections:
  - name: ansible.posix
    version: ">=2.1.0,<3"
  - name: community.crypto
    version: ">=3.0.0,<4"
  - name: community.postgresql
    version: ">=4.2.0,<5"
