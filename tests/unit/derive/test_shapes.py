"""One host, one datacenter, two datacenters and a witness: which hosts run what, and what is refused."""

import pytest

SECRETS = "/inventory/secrets"


def shrink(case, *hosts, witness=()):
    """Leave these hosts, all in the datacenter msk, each with all functions but those that only vote."""
    case.platform["platform_sites"] = {"msk": {"networks": ["10.1.0.0/24"]}}
    case.hosts = {
        name: {"ansible_host": f"10.1.0.{number}", "platform_site": "msk"}
        for number, name in enumerate((*hosts, *witness), start=31)
    }
    case.groups = {"all": [*case.hosts], "platform": [*case.hosts], "witness": list(witness)}
    case.groups |= {key: list(hosts) for key in ("edge", "app", "data", "obs")}
    return case


def broker(case):
    return [node["host"] for node in case.platform_views["rabbitmq"]["nodes"]]


def test_one_host_runs_everything(shop):
    platform = shrink(shop, "one").platform_views
    assert platform["postgres"]["monitor"]["host"] == "one"
    assert [node["name"] for node in platform["postgres"]["nodes"]] == ["one"]
    assert platform["backups"]["repositories"] == ["one"]
    assert broker(shop) == ["one"]
    assert platform["guarantee"].startswith("One host: while it is down, so is the platform.")


@pytest.mark.parametrize(
    ("witness", "nodes", "guarantee"),
    [
        ((), ["a"], "While a is down, so is the database."),
        (("c",), ["a", "b", "c"], "survives the loss of any host"),
    ],
)
def test_one_datacenter(shop, witness, nodes, guarantee):
    platform = shrink(shop, "a", "b", witness=witness).platform_views
    assert broker(shop) == nodes
    assert platform["postgres"]["monitor"]["host"] == (witness or "a")[0]
    assert guarantee in platform["guarantee"]


def test_two_datacenters_need_a_witness(case):
    del case.platform["platform_sites"]["wit"]["witness"]
    assert "mark exactly one" in str(case.problems)
    case.groups["witness"] = []
    assert "name one host" in str(case.problems)


def test_all_backups_on_the_only_host(case):
    shrink(case, "one")
    assert "All backups are on the disk that they protect" in str(case.derive().warnings)
    case.platform["platform_backups"] = {
        "s3": {"endpoint": "https://s3.example.org", "bucket": "shop", "access_key_id": "id"}
    }
    assert "All backups" not in str(case.derive().warnings)


def test_the_backups_of_the_first_host_stay(case):
    case.platform["platform_backups"] = {"data_host": "msk-data1"}
    assert case.platform_views["backups"]["repositories"] == ["wit1", "msk-data1"]
    case.platform["platform_backups"] = {"data_host": "msk-app1"}
    assert "platform_backups.data_host" in str(case.problems)


def test_a_platform_does_not_shrink(case):
    shrink(case, "msk-data1")
    for host in ("msk-data1", "spb-data1", "wit1"):
        case.files[f"{SECRETS}/certificates/{host}"] = None
        case.files[f"{SECRETS}/certificates/{host}/postgres.key"] = ""
    (problem,) = case.problems
    assert "spb-data1" in problem.what
    assert "wit1" in problem.what


@pytest.mark.parametrize(
    ("component", "created", "view"),
    [("rabbitmq", "rabbitmq/erlang_cookie", "nodes"), ("valkey", "valkey/tandem", "instances")],
)
def test_a_component_runs_if_it_is_used_or_was(case, component, created, view):
    assert case.platform_views[component][view] == []
    assert not any(item["name"].startswith(f"{component}/") for item in case.platform_views["secrets"])
    assert case.platform_views["unused"] == {}
    case.files[f"{SECRETS}/{created}"] = None
    assert case.platform_views[component][view]
    assert list(case.platform_views["unused"]) == [component]
    assert f"tandem remove-component {component}" in str(case.derive().warnings)


def test_a_used_component_is_not_reported(shop):
    shop.files[f"{SECRETS}/rabbitmq/erlang_cookie"] = ""
    assert len(broker(shop)) == 3
    assert shop.platform_views["unused"] == {}


def test_hosts_get_only_the_packages_of_their_components(shop):
    views = shop.platform_views["views"]
    packages = {name: set(view["packages"]) for name, view in views.items()}
    edge = next(name for name in shop.groups["edge"])
    witness = next(name for name in shop.groups["witness"])
    assert "nginx" in packages[edge]
    assert "rabbitmq-server" in packages[witness]
    assert "nginx" not in packages[witness]
    assert not [name for some in packages.values() for name in some if name.startswith("postgresql")]
