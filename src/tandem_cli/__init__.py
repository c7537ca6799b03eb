"""The command `tandem`: runs the playbooks of the collection `tandem.platform` and shows their progress."""

__version__ = "0.3.0"  # that of the collection, in galaxy.yml
