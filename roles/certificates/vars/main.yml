---
# Exists from a change of the certificates until all units have been reloaded.
__certificates_reload_marker: /etc/tandem/tls-reload-pending
