"""The upgrade asks nothing, and the hosts know from then on what was deployed."""

import json
import re


def test_deployed_hosts_are_not_taken_for_servers_of_somebody_else(present, upgrade):
    assert not re.search(r"has its own (Postgres|.+, which would be replaced)", upgrade.run.output)
    assert "To stop such runs" not in upgrade.run.output


def test_a_service_does_not_start_without_its_database(present):
    other = {"services_override": {"products": {"database": {"name": "articles"}}}}
    run = present.attempt("site", "-e", json.dumps(other))
    assert run.rc and "products would start without the data in the database products" in run.output
    assert run.hosts_changed == {}, run.changed_tasks()
