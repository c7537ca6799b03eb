---
argument_specs:
  main:
    short_description: Tests S3 buckets from the hosts of the services that use them
    description:
      - Lists, writes, reads and deletes one small object in each bucket. The role fails with the cause if that is not possible, and a timer
        repeats the test every 15 minutes for an alert.
      - Without buckets, it removes its files and units. See docs/how-to/buckets.md.
    options:
      buckets_host:
        description: Name of this host, and of the object that it writes.
        type: str
        default: "{{ inventory_hostname }}"
      buckets_list:
        description: The buckets of the host's services.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the bucket in the inventory.
            type: str
            required: true
          endpoint:
            description: Address of the store, such as C(https://s3.example.org).
            type: str
            required: true
          bucket:
            description: Name of the bucket in the store.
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
