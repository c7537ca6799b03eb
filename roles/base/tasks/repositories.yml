---
- name: Find package sources that Tandem does not manage
  tandem.platform.find_paths:
    patterns: [/etc/apt/*.list, /etc/apt/*.sources, /etc/apt/sources.list.d/*.list, /etc/apt/sources.list.d/*.sources]
    contains: "://({{ __base_repository_hosts | map('regex_escape') | join('|') }})[:/ ]"
  register: __base_repositories_beside
  when: __base_repository_hosts | length > 0

# A pin by host name would also apply to Debian's own packages.
- name: Check for duplicate package sources
  ansible.builtin.assert:
    that: others | length == 0
    fail_msg: >-
      {{ others | join(', ') }} uses the same host as
      an additional repository ({{ __base_repository_hosts | join(', ') }}). Next: set `origin` of that repository in
      platform_apt_repositories to the field Origin of its Release file.
    quiet: true
  vars:
    others: "{{ __base_repositories_beside.paths | default([]) | reject('search', '/' ~ __base_repository_prefix) }}"

# The order counts: a source must not be there before its pin is, nor longer.
- name: Deploy package sources with their keys and pins
  tandem.platform.files:
    directories:
      - path: /etc/apt/sources.list.d
        purge: "{{ __base_repository_prefix }}*"
      - path: /etc/apt/preferences.d
        purge: "{{ __base_repository_prefix }}*"
      - path: "{{ __base_keyrings }}"
        purge: "{{ __base_repository_prefix }}*"
    files: "{{ __base_repository_guards + __base_repository_sources }}"
  notify: Refresh the package lists

# Now, because roles that come later install from them.
- name: Refresh the package lists when their sources have changed
  ansible.builtin.meta: flush_handlers
