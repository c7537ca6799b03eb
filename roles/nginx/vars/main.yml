---
__nginx_error_log_unit: tandem-nginx-error-log.service
__nginx_configuration: /etc/nginx/nginx.conf
__nginx_cache_directory: /var/cache/nginx
__nginx_maintenance_file: /etc/nginx/tandem/maintenance
# It has a file for each service in maintenance.
__nginx_maintenance_directory: /etc/nginx/tandem/maintenance.d
__nginx_maintenance_paths: "{{ nginx_maintenance_services | unique | map('regex_replace', '^', __nginx_maintenance_directory ~ '/') }}"
__nginx_maintenance_text: "While this file exists, this service is in maintenance (playbook maintenance.yml).\n"
# Servers by their names: the public names share one, except if each can have another certificate.
__nginx_servers: >-
  {%- set servers = [] -%}
  {%- for names in nginx_site.public_names | batch(1 if nginx_acme else nginx_site.public_names | length) -%}
  {%- set _ = servers.append({'names': names, 'locations': nginx_site.locations, 'files': nginx_site.files | default([]),
                              'hidden_static': nginx_site.hidden_static | default([]), 'routes': nginx_site.routes | default([])}) -%}
  {%- endfor -%}
  {%- for host in nginx_site.virtual_hosts | default([]) -%}
  {%- set _ = servers.append({'names': [host.name], 'locations': host.locations, 'files': host.files | default([]),
                              'hidden_static': host.hidden_static | default([]), 'allow_from': host.allow_from | default(none),
                              'certificate': host.certificate | default(host.name), 'routes': host.routes | default([])}) -%}
  {%- endfor -%}
  {{ servers }}
# In /run: an edge that was drained for a reboot is in use again after it.
__nginx_drain_file: /run/tandem-edge-drained
__nginx_sites_path: /.well-known/tandem/sites/
__nginx_sites_directory: /var/lib/tandem/sites
__nginx_files_directory: /var/lib/tandem/files
# Uploads of other types are downloads.
__nginx_upload_types:
  application/pdf: pdf
  audio/mpeg: mp3
  audio/ogg: oga ogg opus
  audio/wav: wav
  audio/x-m4a: m4a
  image/avif: avif
  image/gif: gif
  image/jpeg: jpeg jpg
  image/png: png
  image/svg+xml: svg
  image/webp: webp
  image/x-icon: ico
  text/plain: txt
  text/vtt: vtt
  video/mp4: m4v mp4
  video/quicktime: mov
  video/webm: webm
__nginx_errors_path: /.well-known/tandem/errors/
__nginx_errors_directory: /etc/nginx/tandem/errors
__nginx_own_pages: "{{ nginx_site.error_pages | default({}) }}"
__nginx_own_pages_directory: /etc/nginx/tandem/pages
# Compressed types in addition to text/html, which NGINX always compresses.
__nginx_compressible: [application/json, application/problem+json, application/xml, image/svg+xml, text/css, text/javascript, text/plain]

# Errors of the edge: for programs (RFC 9457), and for people in English and Russian. `router` marks those
# that HAProxy also returns; NGINX replaces them by its pages. Errors without `detail` come only from HAProxy, which has its own documents.
__nginx_errors:
  - name: "400"
    status: 400
    router: true
    title: Bad Request
    detail: The request is not valid HTTP.
    en: {title: This request is not valid, text: "Please go back and try again."}
    ru: {title: Неверный запрос, text: "Вернитесь назад и попробуйте ещё раз."}
  - name: "401"
    status: 401
    router: true
    en: {title: Please log in, text: "You are not logged in, or not any more. Log in and try again."}
    ru: {title: Войдите, text: "Вы не вошли, или срок входа истёк. Войдите и попробуйте ещё раз."}
  - name: "403"
    status: 403
    router: true
    en: {title: Not allowed, text: "This request is not allowed."}
    ru: {title: Доступ запрещён, text: "Этот запрос не разрешён."}
  - name: "404"
    status: 404
    router: true
    title: Not Found
    detail: There is no file of this name.
    en: {title: Not found, text: "There is nothing at this address."}
    ru: {title: Не найдено, text: "По этому адресу ничего нет."}
  - name: "405"
    status: 405
    title: Method Not Allowed
    detail: Files can only be read.
    en: {title: Not possible, text: "Files can only be read."}
    ru: {title: Невозможно, text: "Файлы можно только читать."}
  - name: "413"
    status: 413
    title: Content Too Large
    detail: The request is too large.
    en: {title: Too large, text: "What you sent is too large."}
    ru: {title: Слишком большой запрос, text: "Вы отправили слишком много данных."}
  - name: "414"
    status: 414
    title: URI Too Long
    detail: The address is too long.
    en: {title: The address is too long, text: "Please use a shorter address."}
    ru: {title: Слишком длинный адрес, text: "Используйте адрес покороче."}
  - name: "421"
    status: 421
    title: Misdirected Request
    detail: This name is not served here.
    en: {title: Not served here, text: "There is no site of this name here."}
    ru: {title: Здесь такого сайта нет, text: "Сайта с таким именем здесь нет."}
  - name: "429"
    status: 429
    router: true
    en: {title: Too many requests, text: "Please wait a moment and try again."}
    ru: {title: Слишком много запросов, text: "Подождите немного и попробуйте ещё раз."}
  - name: "431"
    status: 431
    title: Request Header Fields Too Large
    detail: The request's headers are too large.
    en: {title: The request is too large, text: "Deleting this site's cookies may help."}
    ru: {title: Слишком большой запрос, text: "Попробуйте удалить файлы cookie этого сайта."}
  - name: "500"
    status: 500
    router: true
    title: Internal Server Error
    detail: The request could not be handled.
    en: {title: Something went wrong, text: "The fault is ours. Please try again later."}
    ru: {title: Что-то пошло не так, text: "Это наша ошибка. Попробуйте позже."}
  - name: "502"
    status: 502
    router: true
    title: Bad Gateway
    detail: The service ended the connection without an answer. Whether the request took effect is not known.
    en: {title: No answer, text: "We do not know whether your request took effect. Please look before you send it again."}
    ru: {title: Нет ответа, text: "Неизвестно, выполнен ли ваш запрос. Проверьте, прежде чем отправлять его снова."}
  - name: "503"
    status: 503
    router: true
    title: Service Unavailable
    detail: The services can not be reached at the moment. The request was not processed.
    en: {title: Not available right now, text: "Your request was not processed. Please try again in a moment."}
    ru: {title: Временно недоступно, text: "Ваш запрос не обработан. Попробуйте ещё раз через минуту."}
  - name: "504"
    status: 504
    router: true
    en: {title: No answer in time, text: "We do not know whether your request took effect. Please look before you send it again."}
    ru: {title: Нет ответа вовремя, text: "Неизвестно, выполнен ли ваш запрос. Проверьте, прежде чем отправлять его снова."}
  - name: maintenance
    status: 503
    title: Service Unavailable
    detail: Maintenance is under way. The request was not processed.
    en: {title: We are working on it, text: "This site will be back soon. Your request was not processed."}
    ru: {title: Ведутся технические работы, text: "Сайт скоро снова заработает. Ваш запрос не обработан."}

__nginx_https_url: "https://$host{{ '' if nginx_site.https_port == 443 else ':' ~ nginx_site.https_port }}$request_uri"
__nginx_acme_thumbprint: >-
  {{ lookup('tandem.platform.secret', nginx_acme.account_secret, kind='ec-p256', public=true) | tandem.platform.key_id }}
__nginx_acme_program: /usr/lib/tandem/renew_certificates.py
__nginx_acme_library: /usr/lib/tandem/edge_certificates.py
__nginx_acme_hook: /usr/lib/tandem/publish_challenge.sh
__nginx_acme_directory: /etc/tandem/acme
__nginx_acme_state: /var/lib/tandem-acme
# The first one is that of all names that have no other.
__nginx_acme_certificates: >-
  {%- set certificates = [] -%}
  {%- for one in [{'name': 'platform_public_names', 'names': nginx_acme.names}] + nginx_acme.certificates | default([]) -%}
  {%- set challenge = one.challenge | default(none) or nginx_acme.challenge | default('http-01') -%}
  {%- set _ = certificates.append({'name': one.name, 'names': one.names, 'challenge': challenge}) -%}
  {%- endfor -%}
  {{ certificates }}
__nginx_acme_files:
  - path: "{{ __nginx_acme_program }}"
    source: renew_certificates.py
  - path: "{{ __nginx_acme_library }}"
    source: edge_certificates.py
  # dehydrated runs it.
  - path: "{{ __nginx_acme_hook }}"
    source: publish_challenge.sh
    mode: "0755"
  - path: "{{ __nginx_acme_directory }}/config"
    template: acme.conf.j2
    notify: [Request the certificate]
  - path: "{{ __nginx_acme_directory }}/certificates.json"
    template: certificates.json.j2
    notify: [Request the certificate]
  - path: "{{ __nginx_acme_directory }}/account.pem"
    content: "{{ lookup('tandem.platform.secret', nginx_acme.account_secret, kind='ec-p256') }}"
    mode: "0600"
    secret: true
    notify: [Request the certificate]
  - path: /etc/systemd/system/tandem-acme.service
    template: acme.service.j2
  - path: /etc/systemd/system/tandem-acme.timer
    template: acme.timer.j2
    notify: [Request the certificate]
# Of a former version.
__nginx_acme_former: /usr/lib/tandem/renew_certificate.sh
__nginx_acme_absent:
  - "{{ __nginx_acme_library }}"
  - "{{ __nginx_acme_former }}"
  - "{{ __nginx_acme_state }}"
  - "{{ __nginx_acme_program }}"
  - "{{ __nginx_acme_hook }}"
  - "{{ __nginx_acme_directory }}"
  - /etc/systemd/system/tandem-acme.service
  - /etc/systemd/system/tandem-acme.timer
  - /etc/systemd/system/timers.target.wants/tandem-acme.timer

# /run is empty after a boot.
__nginx_status_files:
  - path: /etc/tmpfiles.d/tandem-nginx.conf
    content: "d {{ nginx_status_socket | dirname }} 0750 root {{ nginx_status_group }} -\n"
    when: "{{ nginx_status_group | length > 0 }}"
__nginx_error_files: >-
  {{ __nginx_errors | selectattr('detail', 'defined')
     | tandem.platform.for_each({'path': __nginx_errors_directory ~ '/{[name]}.json', 'template': 'error.json.j2'}, ['error'])
     + __nginx_errors | product(['en', 'ru'])
     | tandem.platform.for_each({'path': __nginx_errors_directory ~ '/{0[name]}.{1}.html', 'template': 'error.html.j2'}, ['error', 'language'])
     + __nginx_own_pages.items() | list
     | tandem.platform.for_each({'path': __nginx_own_pages_directory ~ '/{0}.html', 'source': '{1}'}) }}
