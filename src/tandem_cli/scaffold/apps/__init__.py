"""`tandem new --app`: write the catalog entry of a project (docs/how-to/your-app.md).

1. `project` collects its signs, with `platforms`, `reads`, and what `tables` knows.
2. `reading` chooses its kind: `python` and `django`, `node`, `sites`, `images` or `programs`.
3. That module sets the keys of an `application`; `processes`, `stores` and `variables` do so for all kinds.
4. `deciding` adds the last keys, and names each sign that no step has used.
5. `writing` gives the entry a name, a port and a route.
"""
