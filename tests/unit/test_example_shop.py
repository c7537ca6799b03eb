"""inventories/example/shop has the catalog of the lab without its addresses, and fits the Vagrantfile."""

import re

import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.model.merge import merged

from tests.support.playbook import ROOT

EXAMPLE = ROOT / "inventories/example/shop"


def read(name):
    return yaml.safe_load((EXAMPLE / name).read_text())


def test_its_catalog_is_that_of_the_lab_and_nothing_of_the_lab_remains():
    catalog = EXAMPLE / "group_vars/all/services.yml"
    assert catalog.samefile(ROOT / "inventories/lab/group_vars/all/services.yml")
    override = read("group_vars/all/services_override.yml")["services_override"]
    assert re.findall(r"10\.6\d\.\S+|\S*tandem\.test", str(merged(read(catalog)["services"], override))) == []


def test_the_machines_of_vagrant_fit_it():
    text = (ROOT / "examples/vagrant/Vagrantfile").read_text()
    first, network = int(re.search(r"with_index\((\d+)\)", text)[1]), re.search(r'ip: "([\d.]+)#', text)[1]
    machines = enumerate(re.findall(r'"(node\d)" => (\d+)', text), first)
    rows = re.findall(r"(node\d): \{ansible_host: ([\d.]+).* (\d) GiB", (EXAMPLE / "hosts.yml").read_text())
    assert rows == [(name, f"{network}{number}", str(int(mib) // 1024)) for number, (name, mib) in machines]
    assert len(rows) == 3 and read("hosts.yml")["all"]["vars"]["ansible_user"] == "root"
