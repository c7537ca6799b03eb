---
# Before the configuration: its validation opens the status socket.
- name: Deploy the error pages, the directory of the status socket, and the requests of certificates
  tandem.platform.files:
    directories:
      - path: "{{ __nginx_errors_directory }}"
      - path: "{{ __nginx_own_pages_directory }}"
        purge: true
      - path: "{{ nginx_status_socket | dirname }}"
        group: "{{ nginx_status_group }}"
        mode: "0750"
        when: "{{ nginx_status_group | length > 0 }}"
      - path: "{{ __nginx_acme_directory }}"
        mode: "0700"
        when: "{{ nginx_acme is not none }}"
      - path: "{{ __nginx_acme_program | dirname }}"
        when: "{{ nginx_acme is not none }}"
    files: "{{ __nginx_error_files + __nginx_status_files + (__nginx_acme_files if nginx_acme else []) }}"
    absent: "{{ [__nginx_acme_former] if nginx_acme else __nginx_acme_absent }}"

- name: Deploy the configuration
  tandem.platform.files:
    directories:
      - path: /etc/nginx
      - path: /etc/systemd/system/nginx.service.d
      - path: /etc/systemd/system/logrotate.timer.d
    files:
      - template: nginx.conf.j2
        path: "{{ __nginx_configuration }}"
        validate: nginx -t -q -c %s
        notify: [Reload NGINX]
      - template: unit.conf.j2
        path: /etc/systemd/system/nginx.service.d/tandem.conf
      - template: error_log.service.j2
        path: "/etc/systemd/system/{{ __nginx_error_log_unit }}"
        when: "{{ nginx_journal }}"
        notify: [Restart the copy of the error log]
      # Debian's are for one rotation a day, in which a busy edge can fill a disk.
      - source: logrotate.conf
        path: /etc/logrotate.d/nginx
      - source: logrotate.timer.conf
        path: /etc/systemd/system/logrotate.timer.d/tandem.conf
        notify: [Restart the timer of logrotate]
    absent:
      - /etc/nginx/sites-enabled/default
