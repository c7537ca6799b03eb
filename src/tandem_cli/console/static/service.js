// A service with its parts: requests, instances, timers, releases and live logs.
import { follow, get } from "./data.js";
import { address, card, chip, command, commands, h, link, notices, show, table } from "./dom.js";
import { number, time } from "./format.js";
import { entryList } from "./logs.js";
import { panelGrid } from "./panels.js";
import { isLive, rangeOf, rangePicker } from "./range.js";

const LINES = 200;
// After a longer pause, the last lines are read again instead of all that are new.
const RESUME_SECONDS = 30;

function stateChip({ state, running, timer, note }) {
  const outcome = timer && note.match(/last \S+ (\w+)/)?.[1];
  if (outcome && outcome !== "succeeded") return chip("warn", `last run: ${outcome}`);
  return chip(state === "active" && (running || timer) ? "ok" : state === "failed" ? "bad" : "warn", state);
}

function tables(name, { instances, releases, unreachable }) {
  const none = unreachable.length ? "Not known" : "None";
  const instance = (one) => [
    `${one.service}@${one.instance}`,
    one.host,
    stateChip(one),
    one.release,
    time(one.started),
    number(one.memory_bytes, "bytes"),
    one.note,
  ];
  const timer = (one) => [one.service, one.host, stateChip(one), one.note];
  const release = (one) => [
    one.release,
    time(one.time),
    one.by,
    one.commit,
    one.state && chip({ deployed: "ok", failed: "bad" }[one.state] ?? "", one.state.replace("_", " ")),
    ["available", "rolled_back"].includes(one.state) && command(`rollback ${name} ${one.release}`),
  ];
  const timers = instances.filter((one) => one.timer);
  const headings = ["Instance", "Host", "State", "Release", "Started (UTC)", "Memory", "Note"];
  return [
    card("Instances", table(headings, instances.filter((one) => !one.timer).map(instance), none)),
    timers.length > 0 && card("Timers", table(["Timer", "Host", "State", "Runs"], timers.map(timer))),
    card("Releases", table(["Release", "Deployed (UTC)", "By", "Commit", "State", ""], releases.map(release), none)),
  ];
}

function liveLogs(name, signal) {
  const [told, list] = [h("div"), h("div")];
  const paused = h("input", { type: "checkbox" });
  let [entries, after, last] = [[], {}, 0];
  follow(list, signal, () => 2, async () => {
    if (paused.checked) return;
    if (Date.now() - last > RESUME_SECONDS * 1000) [entries, after] = [[], {}];
    const found = await get(`services/${name}/logs`, Object.entries(after).map(([host, at]) => [`after-${host}`, at]));
    [after, last] = [found.after, Date.now()];
    entries = [...found.entries, ...entries].sort((a, b) => b.time - a.time).slice(0, LINES);
    show(told, notices(found.notices));
    if (found.entries.length || !list.firstChild) show(list, entryList(entries));
  });
  return card(["Live logs", h("label", paused, "Pause"), link("logs", "Search", { service: name })], told, list);
}

export function servicePage({ platform, name, query, signal }) {
  const entry = platform.services.find((one) => one.name === name);
  if (entry?.kind === "static site") {
    return [h("h1", name), h("p", "A static site has no instances."), commands({ "Deploy it": `deploy ${name}` })];
  }
  const [state, told] = [h("div.page"), h("div")];
  const grid = panelGrid(query, signal, (range) => (location.hash = address(`services/${name}`, range)));
  follow(state, signal, () => 5, async () => {
    const found = await get(`services/${name}`);
    show(state, h("div", notices(found.notices)), tables(name, found));
    grid.mark(found.releases.filter((one) => one.time && one.state !== "failed"));
  });
  const hasRequests = platform.has_metrics && entry?.kind === "web";
  if (hasRequests) {
    follow(grid.element, signal, () => (isLive(query) ? 15 : 0), async () => {
      const found = await get(`services/${name}/requests`, rangeOf(query));
      show(told, notices(found.notices));
      grid.draw(found);
    });
  }
  const actions = {
    "Deploy a new release": `deploy ${name}`,
    "Return to the release before": `rollback ${name}`,
    "Restart the instances": `restart ${name}`,
    "Follow the logs": `logs ${name} -f`,
  };
  return [
    h("div.bar", h("h1", name), hasRequests && rangePicker(`services/${name}`, query, "now-1h")),
    hasRequests && [told, grid.element],
    state,
    liveLogs(name, signal),
    commands(actions),
  ];
}
