// Log entries, and the page that searches them.
import { follow, get } from "./data.js";
import { h, link, notices, show } from "./dom.js";
import { time } from "./format.js";
import { change, rangePicker } from "./range.js";

const LINES = 200;
const LEVELS = { warning: "warn", error: "bad", critical: "bad", alert: "bad", emerg: "bad" };
const PROGRAMS = ["nginx", "haproxy", "systemd", "tandem"];

/** Return entries, which are sorted already. A request id leads to all entries within an hour of it. */
export function entryList(entries) {
  const line = ({ time: moment, host, service, level, message, request_id }) => {
    const around = { from: Math.round(moment - 3600) * 1000, to: Math.round(moment + 3600) * 1000 };
    return h(
      `li.${Object.hasOwn(LEVELS, level) ? LEVELS[level] : ""}`,
      h("span.about", h("time", time(moment * 1000)), ` ${host} `, h("b", service), ` ${level} `, request_id && link("logs", "request", { request_id, ...around })),
      h("span.message", message),
    );
  };
  return entries.length ? h("ol.entries", { tabindex: 0 }, entries.map(line)) : h("p.muted", "No entries");
}

export function logsPage({ platform, query, signal }) {
  const input = (name, more) => h("input", { name, value: query.get(name), maxlength: 1000, ...more });
  const select = (name, values) =>
    h("select", { name }, ["", ...values].map((value) => h("option", { value, selected: value === query.get(name) }, value || "any")));
  const result = h("div.card.found", h("p.muted", "Searching"));
  const search = () =>
    follow(result, signal, () => 0, async () => {
      const found = await get("logs", query);
      const count = found.entries.length < LINES ? `${found.entries.length} entries` : `The newest ${LINES} entries`;
      show(result, notices(found.notices), h("p.muted", `${count}, in UTC. `, found.query && ["Query: ", h("code", found.query)]), entryList(found.entries));
    });
  const submit = (event) => {
    event.preventDefault();
    const fields = [...new FormData(event.target)].map(([name, value]) => [name, value ? [value] : []]);
    const before = location.hash;
    change("logs", query, Object.fromEntries(fields));
    if (location.hash === before) dispatchEvent(new Event("hashchange"));
  };
  const form = h(
    "form.bar",
    { onsubmit: submit },
    h("label", "Service", input("service", { list: "services" })),
    h("datalist", { id: "services" }, [...platform.services.map((one) => one.name), ...PROGRAMS].map((value) => h("option", { value }))),
    h("label", "Host", select("host", platform.hosts)),
    h("label", "Lowest level", select("level", ["info", "warning", "error", "critical"])),
    h("label", "Text", input("text")),
    h("label", "Request id", input("request_id")),
    h("button", "Search"),
  );
  search();
  return [h("div.bar", h("h1", "Logs"), rangePicker("logs", query, "now-1h")), form, result];
}
