"""The command `tandem`: runs the playbooks of the collection `tandem.platform` and shows their progress."""
