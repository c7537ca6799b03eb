---
argument_specs:
  main:
    short_description: A copy of all backups in an S3 store, checked every day
    description:
      - Runs on the hosts that keep backups. Every five minutes, each of them copies its repositories of pgBackRest and restic, and the
        encrypted secret store, into a folder of its own in the bucket. Nothing else waits for the store.
      - The copies are encrypted with the secret C(pgbackrest/cipher_pass).
      - A host does not copy into a folder that has the id of another platform.
      - Removes its units from other hosts. See docs/how-to/backups.md.
    options: &options
      backup_copy_host:
        description: Name of this host.
        type: str
        default: "{{ inventory_hostname }}"
      backup_copy_store:
        description: The S3 store. Without it, this host copies nothing.
        type: dict
        options:
          endpoint:
            description: Address, such as C(https://s3.example.org).
            type: str
            required: true
          bucket:
            description: Name of the bucket.
            type: str
            required: true
          folder:
            description: Folder in the bucket. Each host has a folder below it.
            type: str
            required: true
          region:
            description: Region of the bucket.
            type: str
            required: true
          access_key_id:
            description: Name of the access key.
            type: str
            required: true
          secret:
            description: Name of the secret with the secret part of the access key.
            type: str
            required: true
          ca:
            description: File on the controller with the CA of the store's certificate; empty if Debian knows it.
            type: str
            default: ""
          max_upload:
            description: Maximum upload in Mbit/s; 0 for no maximum.
            type: int
            default: 0
          hosts:
            description: Names of the hosts that keep backups. An empty host gets the copy of another one if it has none.
            type: list
            elements: str
            required: true
  fetch:
    short_description: Get the backups back that this host has lost
    description:
      - On hosts whose role M(tandem.platform.pgbackrest) was deployed. Hosts that have backups are not changed.
    options:
      <<: *options
      backup_copy_at:
        description: Get the state of this moment, such as C(2026-12-31 23:59:59) in UTC, from the versions that the bucket keeps.
        type: str
        default: ""
      backup_copy_replace:
        description: Also replace present backups. They stay beside the new ones, in C(/var/lib/pgbackrest/.replaced).
        type: bool
        default: false
