"""`tandem new --compose`: write catalog entries for the services of a Compose file (docs/how-to/compose.md)."""
