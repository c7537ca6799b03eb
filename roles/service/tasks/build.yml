---
- name: Build what the releases need from a host
  tandem.platform.host_builds:
    releases: "{{ service_releases }}"
    services: "{{ service_builds }}"
