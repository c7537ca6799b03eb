---
argument_specs:
  main:
    short_description: Backups of Postgres with pgBackRest in two repositories, checked every night
    description:
      - Runs on the database nodes and on the hosts with a repository. The primary archives its write-ahead log to all
        repositories. Each host with a repository takes its own backups, from the standby, and restores and checks each.
      - All connections are TLS with client certificates. Repositories are encrypted with the secret
        C(pgbackrest/cipher_pass).
      - Postgres must archive with C(pgbackrest --stanza=tandem archive-push %p). See docs/how-to/backups.md.
      - C(plan), C(restore), C(rewind) and C(finish) are for the playbook restore.yml.
    options:
      pgbackrest_address:
        description: IPv4 address on which the server of this host listens.
        type: str
        required: true
      pgbackrest_nodes:
        description: Names of the database nodes.
        type: list
        elements: str
        required: true
      pgbackrest_repositories:
        description: Names of the hosts with a repository. The order must not change.
        type: list
        elements: str
        required: true
      pgbackrest_clients:
        description: Common names of the client certificates that the server accepts.
        type: list
        elements: str
        required: true
      pgbackrest_host:
        description: Name of this host.
        type: str
        default: "{{ inventory_hostname }}"
      pgbackrest_time:
        description: Time of the daily backup, in the time zone of the hosts. Once a week it is a full one, else a differential one.
        type: str
        default: "02:00"
      pgbackrest_keep_full:
        description: Number of sound and verified full backups to keep, each with its differential ones and the write-ahead log since.
        type: int
        default: 2
  plan:
    short_description: Show what a restore would do; on the primary
    options:
      pgbackrest_repositories:
        description: Names of the hosts with a repository.
        type: list
        elements: str
        required: true
      pgbackrest_to: &to
        description: The moment to restore, such as C(2026-12-31 23:59:59). Without an offset it is UTC.
        type: str
        required: true
      pgbackrest_seconds:
        description: How long the last verification of a backup took. The duration of the restore is estimated from it.
        type: float
        default: 0
  restore:
    short_description: Restore the planned moment; on the primary, whose unit is stopped
    options:
      pgbackrest_to: *to
  rewind:
    short_description: Follow the restored primary; on the other node, whose unit is stopped
    options:
      pgbackrest_primary:
        description: Address of the restored node.
        type: str
        required: true
  tables_plan:
    short_description: Show what a restore of tables beside the present ones would do; on the primary
    options: &tables
      pgbackrest_repositories:
        description: Names of the hosts with a repository.
        type: list
        elements: str
        required: true
      pgbackrest_database:
        description: Name of the database.
        type: str
        required: true
      pgbackrest_owner:
        description: Role that owns the database. It owns the copies as well.
        type: str
        required: true
      pgbackrest_tables:
        description: Tables to restore, as C(TABLE) in the schema C(public) or as C(SCHEMA.TABLE). Without any, all are restored.
        type: list
        elements: str
        default: []
      pgbackrest_to:
        description: The moment to restore, such as C(2026-12-31 23:59:59). Without an offset it is UTC. If it is empty, the present state is restored.
        type: str
        required: true
      pgbackrest_seconds:
        description: How long the last verification of a backup took. The duration of the restore is estimated from it.
        type: float
        default: 0
  tables:
    short_description: Restore tables beside the present ones; on the primary, which continues to run
    options: *tables
  secrets:
    short_description: Save an encrypted copy of the controller's secret store on all hosts
    description:
      - The copy is encrypted with the recovery key of the platform, which no host has. Former copies are removed.
    options:
      pgbackrest_secrets:
        description: Secrets that are created before, each with C(name) and C(kind).
        type: list
        elements: dict
        default: []
      pgbackrest_secret_copies:
        description: By host what M(tandem.platform.secret_copy) has read. Without it, the copy is saved only if secrets have changed.
        type: dict
        default: {}
  finish:
    short_description: Remove the plan, and start a backup of the restored databases
    options:
      pgbackrest_repositories:
        description: Names of the hosts with a repository.
        type: list
        elements: str
        required: true
