"""Sites, hosts and groups of generated inventories."""

from __future__ import annotations

CLASSES = ("edge", "app", "data", "obs")


class Topology:
    """One datacenter, or two or three and a witness site; on each host one or several groups, or none.

    Groups can be missing, or empty, or at one site only. `large`: so many hosts that lists of them need several lines.
    `near`: the number of hosts in one datacenter; 0 for several datacenters.
    """

    def __init__(self, chance, large=False, near=0):
        self.random, self.large = chance, large
        self.datacenters = ["msk", "1-b", "9"][: 1 if near else chance.choice([2, 2, 2, 3])]
        self.sites, self.hosts = {}, {}
        self.groups = {"platform": [], "witness": []}
        self.ingress = chance.random() < 0.7
        for number, site in enumerate([*self.datacenters, *([] if near else ["wit"])], start=1):
            self.sites[site] = {"networks": [f"10.{number}.0.0/16", f"fd0{number}::/64"]}
        self.sites[self.datacenters[-1]]["witness"] = False
        if near:
            self._place_near(near)
        else:
            self.sites["wit"]["witness"] = True
            self._place_apart()
        # A group of some hosts that run services.
        if len(self.groups.get("app", [])) > 1:
            self.groups["workers"] = self.groups["app"][1:]

    def _place_apart(self):
        """Place the groups on hosts of all sites."""
        chance = self.random
        left_out = chance.choice([()] * 8 + [("obs",), ("edge",), ("app",), ("edge", "app", "obs")])
        if chance.random() < 0.5:
            self.groups |= {name: [] for name in left_out}
        for site in self.datacenters:
            here = chance.choice([()] * 8 + [("obs",), ("edge",), ("app",), ("edge", "app", "obs")])
            self._place(site, [name for name in CLASSES if name not in left_out + here or name == "data"])
        self._add("wit", chance.choice([["witness"], ["witness"], ["witness", "obs"]]))
        if chance.random() < 0.1:
            self._add(chance.choice(self.datacenters), [])

    def _place_near(self, count):
        """Place all groups on one to three hosts of one datacenter. The third one only votes."""
        left_out = self.random.choice([()] * 4 + [("obs",), ("app",)])
        for number in range(1, count + 1):
            self._add(
                "msk", ["witness"] if number == 3 else [name for name in CLASSES if name not in left_out]
            )

    def _place(self, site, classes):
        """Place each group on one or two hosts of a site; the database has one in each of two datacenters."""
        wanted = [name for name in classes if name != "data" or site in self.datacenters[:2]]
        if self.random.random() < 0.6:
            self._add(site, wanted)
            return
        wanted += [name for name in wanted if name != "data" and self.random.random() < 0.3]
        wanted += ["app"] * 20 * (self.large and "app" in classes)
        while wanted:
            some = list(dict.fromkeys(wanted[: self.random.randint(1, 3)]))
            for name in some:
                wanted.remove(name)
            self._add(site, some)

    def _add(self, site, classes):
        number = list(self.sites).index(site) + 1
        last = sum(host["platform_site"] == site for host in self.hosts.values()) + 1
        name = f"{site}{last}"
        # Ansible may connect by another way than the other hosts.
        key = self.random.choice(["ansible_host"] * 4 + ["platform_address"])
        self.hosts[name] = {key: f"10.{number}.0.{last}", "platform_site": site}
        if self.random.random() < 0.3:
            self.hosts[name]["platform_address6"] = f"fd0{number}::{last}"
        if self.random.random() < 0.3:
            nat = self.random.random() < 0.5
            self.hosts[name] |= {"platform_public_address": f"203.0.{number}.{last}", "platform_nat": nat}
        if "edge" in classes and self.ingress:
            self.hosts[name]["platform_ingress_haproxy_address"] = f"10.{number}.1.{last}"
        for group in ("platform", *classes):
            self.groups.setdefault(group, []).append(name)
