"""The command `tandem`: runs the playbooks of the collection `tandem.platform` and shows their progress."""

__version__ = "0.2.1"  # that of the collection, in galaxy.yml
