// The time range of a page, which is in its address as `from` and `to`.
import { address, h } from "./dom.js";
import { time } from "./format.js";

const LAST = { "15m": "15 minutes", "1h": "hour", "3h": "3 hours", "6h": "6 hours", "24h": "24 hours", "7d": "7 days", "30d": "30 days" };

export const rangeOf = (query) => [...query].filter(([key]) => key === "from" || key === "to");

export const isLive = (query) => (query.get("to") ?? "now") === "now";

/** Open a page with some parameters replaced. Each has a list of values; an empty one removes it. */
export function change(path, query, changes) {
  const kept = [...query].filter(([key]) => !(key in changes));
  location.hash = address(path, [...kept, ...Object.entries(changes).flatMap(([key, all]) => all.map((one) => [key, one]))]);
}

function exact(path, query) {
  const input = (key, fallback) => {
    const value = time(Number(query.get(key)) || fallback).replace(" ", "T");
    return h("input", { type: "datetime-local", step: 1, value, required: true });
  };
  const [from, to] = [input("from", Date.now() - 3600e3), input("to", Date.now())];
  const apply = (event) => {
    event.preventDefault();
    change(path, query, { from: [from.valueAsNumber], to: [to.valueAsNumber] });
  };
  return h("form", { onsubmit: apply }, h("label", "From (UTC)", from), h("label", "To", to), h("button", "Show"));
}

/** Return the menu of ranges. `start` is the default of `from`. */
export function rangePicker(path, query, start) {
  const from = query.get("from") ?? start;
  const last = (key) => `Last ${LAST[key] ?? key}`;
  const moment = (text) => (/^\d{1,13}$/.test(text) ? time(Number(text)) : text);
  const title = isLive(query) && from.startsWith("now-") ? last(from.slice(4)) : `${moment(from)} to ${moment(query.get("to") ?? "now")}`;
  const choose = (key) => h("button", { onclick: () => change(path, query, { from: [`now-${key}`], to: [] }) }, last(key));
  return h("details.menu.range", h("summary", title), h("div", Object.keys(LAST).map(choose), exact(path, query)));
}
