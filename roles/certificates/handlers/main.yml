---
- name: Reload services that use the certificates
  tandem.platform.units:
    units: "{{ certificates_reload_units | tandem.platform.certificate_units_to_reload(__certificates_changed) }}"
  # A host that reloads everything is busy. The others keep answering.
  throttle: 1
  vars:
    # After a run that did not finish its reloads, all units are reloaded, as for a new CA.
    __certificates_changed: >-
      {{ ['/etc/tandem/tls/ca.pem'] if __certificates_reload_marker in __certificates_placed.changed_paths
         else __certificates_placed.changed_paths }}

- name: Record that no reload is pending
  tandem.platform.files:
    absent: ["{{ __certificates_reload_marker }}"]
  listen: Reload services that use the certificates
