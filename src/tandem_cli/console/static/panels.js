// The panels of a dashboard, in a grid of 24 columns.
import { chart } from "./charts.js";
import { address, h, prose, show, table } from "./dom.js";
import { judged, time } from "./format.js";
import { entryList } from "./logs.js";
import { rangeOf } from "./range.js";

function stat(panel, named) {
  const tile = (series) => {
    const { text, state } = judged(series.values[0], panel);
    return h(`div.tile.${state}`, h("strong", text), series.name && named(series));
  };
  return h("div.tiles", panel.series.map(tile));
}

function rows(panel, named) {
  const labels = [...new Set(panel.series.flatMap((series) => Object.keys(series.labels)))];
  const columns = [...labels, "Value"].filter((name) => !panel.hidden.includes(name));
  const cell = (series, name) => (name === "Value" ? judged(series.values[0], panel).text : series.labels[name]);
  const row = (series) => [...columns.map((name) => cell(series, name)), series.links.length > 0 && named({ ...series, name: "Open" })];
  return table([...columns, ""], panel.series.map(row));
}

function states(panel, named, span) {
  const line = (series) => {
    const runs = [];
    series.values.forEach((value, place) => {
      const { text, state } = judged(value, panel);
      if (runs.at(-1)?.text === text) runs.at(-1).length++;
      else runs.push({ text, state, length: 1, from: (span.start + place * span.step) * 1000 });
    });
    const bar = ({ text, state, length, from }) =>
      h(`span.${state}`, { style: `flex: ${length}`, title: `${text}, from ${time(from)}` }, text);
    return [named(series), h("div.runs", runs.map(bar))];
  };
  const ends = [span.start, span.end].map((moment) => h("span", time(moment * 1000)));
  return h("div.states", panel.series.map(line), h("span"), h("div.ends.muted", ends));
}

const hasData = (panel) =>
  panel.entries?.length > 0 || panel.series?.some((series) => series.values.some((value) => value != null));

/** Return `element`, `draw(board)` and `mark(releases)`. `zoom` gets the range that a user selects in a chart. */
export function panelGrid(query, signal, zoom) {
  const element = h("div.grid");
  let [board, marks, frames] = [null, [], []];
  const to = (target, text) =>
    h("a", { href: address(`boards/${target.board}`, [...rangeOf(query), ...new URLSearchParams(target.query)]), title: target.title }, text);
  const named = (series) => (series.links.length ? to(series.links[0], series.name) : h("span", series.name));

  function content(panel, frame) {
    if (panel.error) return h("p.missing.bad", prose(`No data: ${panel.error}`));
    if (panel.kind === "text") return h("pre", panel.text);
    if (!hasData(panel)) return h("p.missing.unknown", `No data${panel.empty && `; possibly ${panel.empty}`}`);
    if (panel.kind === "logs") return entryList(panel.entries);
    if (panel.kind !== "series") return { stat, table: rows, states }[panel.kind](panel, named, board.span);
    frame.chart ??= chart(signal, zoom);
    return frame.chart(panel, board.span, marks, named);
  }

  function drawPanel(panel, index) {
    const frame = (frames[index] ??= { box: h("section"), title: h("h2"), body: h("div.body") });
    frame.box.className = panel.kind === "row" ? "row" : `card panel ${panel.kind.replace(/\W/g, "")}`;
    frame.box.style.setProperty("--width", panel.width);
    frame.box.style.setProperty("--height", panel.height);
    show(frame.title, h("span", { title: panel.description }, panel.title), panel.links.map((one) => to(one, one.title)));
    const more = panel.left_out > 0 && h("p.notice", `${panel.left_out} more series are not shown.`);
    if (panel.kind !== "row") show(frame.body, content(panel, frame), more);
    if (!frame.box.firstChild) frame.box.append(frame.title, frame.body);
    return frame.box;
  }

  function draw(next) {
    const titles = (one) => String(one?.panels.map((panel) => panel.title));
    const same = titles(board) === titles(next);
    [board, frames] = [next, same ? frames : []];
    const boxes = board.panels.map(drawPanel);
    if (!same) element.replaceChildren(...boxes);
  }

  function mark(releases) {
    const changed = JSON.stringify(releases) !== JSON.stringify(marks);
    marks = releases;
    if (changed && board) draw(board);
  }

  return { element, draw, mark };
}
