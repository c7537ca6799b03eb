"""A service with one instance is released without a failed request. Removes the services of the other files."""

import json

from tests.support.services import converge, under_load


def deploy(name, *, broken="", rc=0, **keys):
    """Deploy only this service, which answers with this name."""
    keys["environment"] = {"SERVICE_NAME": name, "HELLO_BROKEN": broken}
    entries = "{{ [molecule_service | combine(molecule_single, single_keys)] }}"
    variables = {"service_list": entries, "single_keys": keys, "service_alone": ["single"]}
    return converge("-e", json.dumps(variables), rc=rc)


def answered(host):
    answer = host.check_output("curl -sf -H 'X-Tandem-Service: single' localhost:7443/hello/")
    return json.loads(answer)["service"]


def test_no_request_fails_with_either_manager(host):
    deploy("one")
    with under_load(host, "single") as result:
        deploy("two")
        assert answered(host) == "two"
        output = deploy("three", broken="start", rc=2)
        assert "this release is broken on purpose" in output and "It got no request" in output
        assert answered(host) == "two"
        deploy("four", manager="supervisord")
        deploy("five", manager="supervisord")
        assert answered(host) == "five"
        deploy("six")
    assert result["single"]["sent"] > 200
    assert (result["single"]["failed"], result["single"]["downs"]) == ([], 0)
    assert host.run("curl -s localhost:5141").rc != 0
    assert "changed=0" in deploy("six")


def test_a_program_with_a_fixed_port_is_stopped_first(host):
    keys = {"wsgi": None, "command": ["gunicorn", "--bind", "127.0.0.1:5140", "hello.wsgi:app"]}
    # The earlier revision can run twice, so the new one counts as broken.
    assert "write update_order: stop-first" in deploy("seven", rc=2, **keys)
    host.check_output("systemctl stop single@1")
    deploy("seven", **keys)
    assert "is stopped before it starts again" in deploy("eight", **keys)
    assert answered(host) == "eight"
