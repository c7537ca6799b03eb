---
# Grafana's package starts a unit with its own configuration. A mask would not do: the package replaces it with its file.
- name: Keep the package's unit from starting
  tandem.platform.files:
    directories:
      - path: /etc/systemd/system/promtail.service.d
    files:
      - path: /etc/systemd/system/promtail.service.d/tandem.conf
        template: package_unit.conf.j2

# It has the port of the first instance.
- name: Stop it if it runs already
  tandem.platform.units:
    units:
      - name: promtail.service
        state: stopped

# The group depends on the version of the package; all versions use an existing user.
- name: Create the user
  ansible.builtin.user:
    name: promtail
    group: promtail
    system: true
    create_home: false
    home: /nonexistent
    shell: /usr/sbin/nologin
  register: __promtail_account
  # Check mode has not created the group, which the user of an installed package may lack.
  failed_when: __promtail_account is failed and not ansible_check_mode

# Somebody may have built it from the source of a later Loki, and apt refuses to install an earlier version.
- name: Check whether a newer build is installed
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - test -x /usr/bin/promtail && dpkg --compare-versions "$(dpkg-query --show promtail | cut -f2)" gt "$1"
      - sh
      - "{{ promtail_version | replace('*', '0') }}"
  register: __promtail_newer
  check_mode: false
  changed_when: false
  failed_when: __promtail_newer.rc > 1

- name: Install Promtail
  tandem.platform.packages:
    names: ["promtail={{ promtail_version }}"]
  when: __promtail_newer.rc != 0

# Only builds without the journal contain this message. They accept the configuration, and send the log files.
- name: Check whether this build can read the journal
  ansible.builtin.command:
    argv: [grep, --quiet, --fixed-strings, systemd journal is not compiled into this build, /usr/bin/promtail]
  register: __promtail_without_journal
  changed_when: false
  failed_when: __promtail_without_journal.rc > 1
  when: not ansible_check_mode

- name: Report that it can't
  ansible.builtin.debug:
    msg: >-
      WARNING: this build of Promtail cannot read the journal, so the logs of the system and of most services do not reach Loki.
      Next: set platform_logs.store to victorialogs.
  when: __promtail_without_journal.rc | default(1) == 0
