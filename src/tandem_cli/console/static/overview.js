// The sites with their hosts, the problems, and the services.
import { card, chip, commands, h, link, prose, show, table } from "./dom.js";

function host(one) {
  const told = { ok: `read ${Math.max(one.age, 0)} s ago`, bad: "does not answer", unknown: "connecting" }[one.state];
  const parts = one.components.map(({ title, state, note }) =>
    chip(note.startsWith("primary") ? `${state}.primary` : state, title, note && h("b", note)),
  );
  return h(
    `div.host.${one.state}.${one.components.some((part) => part.state === "bad") ? "warn" : ""}`,
    { "data-host": one.name },
    h("h3", one.name, h("span.muted", one.address), h("span.told", told)),
    one.reason && h("p", prose(one.reason)),
    h("div.chips", parts),
  );
}

function sites(status) {
  const site = ({ name, witness }) =>
    h(
      "section.site",
      h("h2", name, h("span.muted", witness ? "witness site" : "datacenter")),
      status.hosts.filter((one) => one.site === name).map(host),
    );
  return status.sites.map(site);
}

function problems(status) {
  if (status.pending.length) return h("p.muted", `Not known yet: waiting for ${status.pending.join(", ")}.`);
  const listed = status.problems.filter((text) => !text.startsWith("alert "));
  return listed.length ? h("ul.problems", listed.map((text) => h("li", prose(text)))) : h("p", "None");
}

function alerts({ alerts, pending }) {
  if (!alerts) return h("p.muted", "This platform has no alerts.");
  if (!alerts.available) return chip("unknown", pending.length ? "Not known yet" : "No Alertmanager answers");
  const row = ({ name, severity, summary, runbook }) =>
    h("li", chip(severity === "warning" ? "warn" : "bad", name), ` ${summary} `, runbook && link(runbook, "Runbook"));
  return alerts.firing.length ? h("ul.alerts", alerts.firing.map(row)) : h("p", "None fire");
}

function instances(entry, name, status) {
  if (!entry.hosts.includes(name)) return "";
  if (status.hosts.find((one) => one.name === name).state !== "ok") return chip("unknown", "not known");
  if (entry.kind === "timer") return "";
  const found = status.services.find((one) => one.name === entry.name)?.hosts.find((one) => one.host === name);
  if (!found) return chip("unknown", "not found");
  const state = found.running < found.wanted ? "bad" : found.drained || found.outdated ? "warn" : "ok";
  return chip(state, `${found.running} of ${found.wanted}`);
}

function services(platform, status, entries) {
  const hosts = platform.hosts.filter((name) => entries.some((entry) => entry.hosts.includes(name)));
  const row = (entry) => [
    link(`services/${entry.owner}`, entry.name),
    entry.kind,
    ...hosts.map((name) => instances(entry, name, status)),
  ];
  return table(["Service", "Kind", ...hosts], entries.map(row), "The catalog has no services.");
}

export function overviewPage({ platform, onStatus }) {
  const [picture, wrong, firing, running] = ["div.sites", "div", "div", "div"].map((tag) => h(tag));
  const guarantee = h("p.muted");
  onStatus((status) => {
    show(picture, sites(status));
    show(guarantee, status.guarantee);
    show(wrong, problems(status));
    show(firing, alerts(status));
    show(running, services(platform, status, platform.services.filter((entry) => entry.owner === entry.name)));
  });
  const actions = {
    "Show this in a terminal": "status",
    "Deploy, and repair drift": "deploy",
    "Move the primary": "db switchover",
    "Install security updates": "updates",
    "Log in to a host": `ssh ${platform.hosts[0]}`,
  };
  return [
    picture,
    guarantee,
    h("div.columns", card("Problems", wrong), card("Alerts", firing), card("Services", running), commands(actions)),
  ];
}

export function servicesPage({ platform, onStatus }) {
  const all = h("div");
  onStatus((status) => show(all, services(platform, status, platform.services)));
  return card("Services and their parts", all);
}
