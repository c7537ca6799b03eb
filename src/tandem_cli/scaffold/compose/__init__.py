"""`tandem new --compose`: write catalog entries for the services of a Compose file (docs/how-to/compose.md).

1. `reading` collects each key of the files as a sign, in the forms of `syntax`.
2. `containers` tells what each service is, and `routes` how users reached it.
3. `services` groups the containers, `placing` gives them addresses, and `entries` writes their keys.
4. `leftovers` names each sign that no step has used.
"""
