"""`tandem new --compose`: write catalog entries for the services of a Compose file (docs/how-to/compose.md).

1. `reading` collects each key of the files as a sign, in the forms of `syntax`, with the values of `coolify`.
2. `containers` tells what each service is, and `links` how the others reached it.
3. `routes` finds how users reached it, with `traefik` and `proxies`.
4. `services` groups the containers, and `placing` gives them ports, host names and routes.
5. `entries` writes their other keys, with `processes`, `mounts`, `variables`, `addresses` and `secrets`.
6. `checks` looks at the finished entries, and `leftovers` names each sign that no step has used.

`writing` runs these steps for the command, and writes the script of `moving`.
"""
