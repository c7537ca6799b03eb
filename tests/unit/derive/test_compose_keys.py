"""A service of a Compose file: each key that does not exist here is refused with what to write instead."""

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.compose_keys import FIXES
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service import Service


def test_each_key_of_a_compose_file_has_its_fix(case):
    case.services["web"] = {
        "build": ".",
        "ports": ["80:8000"],
        "environment": ["API_KEY=hunter2"],
        "healthcheck": {"test": "curl localhost"},
        "deploy": {"replicas": 2},
    }
    problems = {problem.where: problem.fix for problem in case.derive().problems}
    assert problems["services.web.build"].startswith("write app")
    assert problems["services.web.ports"].startswith("write port")
    assert problems["services.web.healthcheck"].startswith("write health")
    assert problems["services.web.deploy"].startswith("write instances")
    assert problems["services.web.environment"].startswith("write a mapping")
    assert "hunter2" not in str(case.derive().problems)


def test_other_forms_of_values_are_refused_with_the_form_here(case):
    case.services["order-mail"] |= {
        "command": "order-mail --name 'a b' $PORT",
        "env_file": [{"path": "common.env", "required": False}],
    }
    problems = {problem.where: problem.fix for problem in case.derive().problems}
    assert problems == {
        "services.order-mail.command": 'write a list, as in ["order-mail", "--name", "a b", "${PORT}"]',
        "services.order-mail.env_file[0]": 'write the path alone, as in "common.env"',
    }


def test_only_keys_that_are_unknown_here_are_listed():
    assert not FIXES.keys() & Service.model_fields.keys()
