---
argument_specs:
  main:
    short_description: The platform CA on the controller, and a certificate for each component of a host
    description:
      - Creates the CA once, in the secret store on the controller, where its key stays. Issues a
        certificate per host and item, and renews it O(certificates_renew_days) before it expires, or when its names, usages
        or key or the CA have changed. The lookup P(tandem.platform.secret#lookup) generates the private keys, encrypted
        if a vault password is configured. Needs the Python library cryptography on the
        controller only.
      - A host gets C(/etc/tandem/tls/ca.pem), and per item C(/etc/tandem/tls/<name>/certificate.pem), C(key.pem) and
        C(bundle.pem) (certificate and key in one file). Only root and the item's group can read the keys.
      - Run the role before the packages are installed that create these groups. It creates missing ones as system groups, which the
        packages of HAProxy and Postgres then use.
      - If no certificate is due, the role only reads files on the controller. Check mode issues nothing; it shows
        "to be issued" instead of new certificates.
    options:
      certificates_items:
        description: The host's certificates.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the component that uses it; also the folder on the host.
            type: str
            required: true
          common_name:
            description: Common name; for an internal certificate the name of its host.
            type: str
            required: true
          component:
            description: >-
              Component that uses the certificate, stored as its organizational unit. Listeners check it together with
              the host. Null for certificates that are not used by clients.
            type: str
          subject_alt_names:
            description: Names and addresses, as V(DNS:name) or V(IP:address).
            type: list
            elements: str
            required: true
          usages:
            description: Usages of the certificate.
            type: list
            elements: str
            choices: [server, client]
            required: true
          owner:
            description: User that the component runs as. The files belong to root.
            type: str
          group:
            description: Group that may read the key.
            type: str
            required: true
          replaced_on_host:
            description: Whether a program on the host replaces the certificate. It is deployed only if there is none yet.
            type: bool
            default: false
          provided:
            description: Your own certificate; null issues one.
            type: dict
            options:
              certificate:
                description: Path on the controller; the certificate first, then intermediates.
                type: path
                required: true
              key:
                description: Path on the controller; may be encrypted with ansible-vault.
                type: path
                required: true
      certificates_directory:
        description:
          - The secret store on the controller, with C(ca/) and C(certificates/).
        type: path
        default: "{{ platform_secrets_dir }}"
      certificates_ca_name:
        description: Common name of the CA, used when it is created.
        type: str
        default: Tandem internal authority
      certificates_ca_valid_days:
        description:
          - Validity of the CA in days. It is renewed with the same key before it would expire earlier than a
            certificate that it signs.
        type: int
        default: 3650
      certificates_valid_days:
        description: Validity of certificates in days.
        type: int
        default: 825
      certificates_renew_days:
        description: Days before the expiry at which a certificate is renewed.
        type: int
        default: 30
      certificates_reload_units:
        description: >-
          Units that use an item, by its name. Running units are reloaded when it changes. If a reload fails, each later run
          reloads all of them, until that succeeds. To correct a unit's configuration first, deploy with the tag of its component.
        type: dict
        default: {}
