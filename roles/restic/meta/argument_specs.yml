---
argument_specs:
  main:
    short_description: Backups of volumes with restic on two hosts, checked every night
    description:
      - Runs on hosts with volumes that are backed up, and on the hosts that keep the backups. Each host with volumes has a
        repository of its own on each of them, encrypted with the secret C(restic/HOST). It can add backups there, but neither
        change nor delete them.
      - The hosts that keep the backups read all data after each new backup, and remove old ones if all are sound.
      - Removes its units from hosts that have neither volumes nor backups. Existing backups stay. See docs/how-to/backups.md.
    options:
      restic_repositories:
        description: Names of the hosts that keep the backups.
        type: list
        elements: str
        required: true
      restic_host:
        description: Name of this host.
        type: str
        default: "{{ inventory_hostname }}"
      restic_folders:
        description: Folders of this host that are backed up.
        type: list
        elements: str
        default: []
      restic_clients:
        description: Names of the hosts whose backups this host keeps.
        type: list
        elements: str
        default: []
      restic_address:
        description: IPv4 address on which the server listens, on hosts that keep backups.
        type: str
        default: ""
      restic_time:
        description: Time of the daily backup, in the time zone of the host.
        type: str
        default: "02:00"
      restic_keep_days:
        description: Number of days for which each backup is kept.
        type: int
        default: 14
      restic_disk_max:
        description: >-
          Maximum size of all backups of volumes on a host. Above it, new ones are refused. Above 80 %, hosts that use more than an equal
          share keep theirs for half of the time.
        type: str
        default: 10GB
  plan:
    short_description: Show what a restore of a folder would do; on the host that has it
    options: &restore
      restic_folder:
        description: A folder of C(restic_folders).
        type: str
        required: true
      restic_to:
        description: The newest backup until this moment is restored, such as C(2026-12-31 23:59:59). Without an offset it is UTC.
        type: str
        default: ""
  restore:
    short_description: Restore a folder as planned; on the host that has it, while no service uses it
    options: *restore
