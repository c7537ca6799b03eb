---
# Debian has no package of VictoriaLogs. One of another repository comes first.
- name: Install the program of upstream's release where there is no package
  tandem.platform.upstream_program:
    package: "victoria-logs={{ victorialogs_version }}"
    corrected: "{{ __victorialogs_corrected[victorialogs_version] | default('') }}"
    configured: "{{ victorialogs_repository }}"
    archives: "{{ __victorialogs_archives }}"
    member: victoria-logs-prod
    path: "{{ __victorialogs_programs.archive }}"
    checksums: "{{ victorialogs_checksums }}"
  register: victorialogs_program
  notify: Restart VictoriaLogs

- name: Report a package that lacks a correction
  ansible.builtin.debug:
    msg: "{{ __victorialogs_uncorrected }}"
  when: victorialogs_program.package != __victorialogs_corrected[victorialogs_version] | default(victorialogs_program.package)

- name: Report what is missing, and new checksums
  ansible.builtin.debug:
    msg: "{{ __victorialogs_missing if victorialogs_program.reason else __victorialogs_recorded }}"
  when: victorialogs_program.reason != '' or victorialogs_program.recorded
