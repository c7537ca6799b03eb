---
argument_specs:
  main:
    short_description: Upload of the journal to the log store of each datacenter
    description:
      - Runs one uploader for each log store, as C(journal-upload-SITE.service). It sends the system's journal and the namespaces of
        the services in turn.
      - For each journal, it saves the position up to which the store has accepted entries. While the store can't be reached, the uploader
        restarts again and again, and then continues from that position. No entry is lost that the journal still has.
      - At the first start the uploader sends all entries that the journal has.
    options:
      journal_upload_targets:
        description: The log stores.
        type: list
        elements: dict
        required: true
        options:
          host:
            description: Host of the store.
            type: str
          site:
            description: Site of the store; a name for the uploader's unit.
            type: str
            required: true
          url:
            description: Address of the store, such as C(https://msk-obs1:9428).
            type: str
            required: true
      journal_upload_namespaces:
        description: Journal namespaces of the host, beside the system's journal.
        type: list
        elements: str
        default: []
      journal_upload_rewind_s:
        description:
          - After a restart, the uploader sends the entries of this many seconds before the saved position again. A store whose host
            has lost power may have lost entries that it had accepted just before.
          - These entries are then in the store twice. docs/how-to/logs.md shows how to remove duplicates from a search result.
        type: int
        default: 10
