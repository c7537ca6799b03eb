// A dashboard with its time range and variables.
import { follow, get } from "./data.js";
import { address, h, notices, prose, show } from "./dom.js";
import { panelGrid } from "./panels.js";
import { change, isLive, rangeOf, rangePicker } from "./range.js";

const ALL = "$__all";

function control({ name, label, options, selected, multi, all }, choose) {
  if (!options) {
    return h("label", label, h("input", { name, value: selected[0], onchange: ({ target }) => choose([target.value]) }));
  }
  const text = (value) => (value === ALL ? "All" : value);
  const box = (value) =>
    h("label", h("input", { type: multi ? "checkbox" : "radio", name, value, checked: selected.includes(value) }), text(value));
  const boxes = [...new Set([...(all ? [ALL] : []), ...options, ...selected])].map(box);
  // "All" and single values exclude each other.
  const exclude = ({ target }) => {
    for (const { firstChild: other } of boxes) other.checked &&= (other.value === ALL) === (target.value === ALL);
  };
  const apply = (event) => {
    event.preventDefault();
    choose(new FormData(event.target).getAll(name));
  };
  const form = h("form", { onchange: exclude, onsubmit: apply }, h("div.options", boxes), h("button", "Show"));
  return h("details.menu", h("summary", h("span.muted", label), selected.map(text).join(", ")), h("div", form));
}

export function boardPage({ platform, name, query, signal }) {
  if (!platform.has_metrics) {
    return h("p.notice", prose("Dashboards need metrics, and `platform_observability` is false: docs/how-to/dashboards.md"));
  }
  const uid = name || platform.boards[0].uid;
  const path = `boards/${uid}`;
  const tab = (board) =>
    h("a", { href: address(`boards/${board.uid}`, rangeOf(query)), "aria-current": board.uid === uid && "page" }, board.title);
  const [bar, about] = [h("div.bar"), h("div")];
  const grid = panelGrid(query, signal, ({ from, to }) => change(path, query, { from: [from], to: [to] }));
  follow(grid.element, signal, () => (isLive(query) ? 30 : 0), async () => {
    const board = await get(path, query);
    const controls = board.variables.map((one) => control(one, (values) => change(path, query, { [`var-${one.name}`]: values })));
    if (!bar.querySelector("details[open]")) show(bar, h("h1", board.title), controls, rangePicker(path, query, board.from));
    show(about, h("p.muted", board.description), notices(board.notices));
    grid.draw(board);
  });
  return [h("nav.tabs", { "aria-label": "Dashboards" }, platform.boards.map(tab)), bar, about, grid.element];
}
