// Time series, drawn by Plotly when they become visible.
import { h, show } from "./dom.js";
import { number, stateOf } from "./format.js";

const COLORS = ["#3b82f6", "#f59e0b", "#14b8a6", "#a855f7", "#ec4899", "#84a316", "#06b6d4", "#b4693c", "#6366f1", "#8b93a1"];
const dark = matchMedia("(prefers-color-scheme: dark)");
let loading;

export function loadCharts() {
  loading ??= new Promise((onload) => document.head.append(h("script", { src: "plotly.js", onload })));
  return loading;
}

// Plotly reads some HTML in its texts.
const escaped = (text) => text.replace(/[&<>%]/g, (sign) => `&#${sign.charCodeAt(0)};`);
const themed = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);
const moment = (seconds) => new Date(seconds * 1000).toISOString();
const colorOf = (index) => COLORS[index % COLORS.length];

function trace(panel, x, { name, values }, index) {
  const isolated = values.map((value, place) => value != null && values[place - 1] == null && values[place + 1] == null);
  return {
    x,
    y: values,
    mode: isolated.includes(true) ? "lines+markers" : "lines",
    marker: { size: 4 },
    line: { color: colorOf(index), width: panel.stacked ? 0 : 1.5 },
    stackgroup: panel.stacked ? "all" : undefined,
    hovertext: values.map((value) => escaped(`${name}: ${number(value, panel.unit)}`)),
    hovertemplate: "%{hovertext}<extra></extra>",
  };
}

/** Return the axis of the values. It has round ticks in the panel's unit, and includes 0. */
function valueAxis(panel, series) {
  const sum = (place) => series.reduce((total, one) => total + (one.values[place] ?? 0), 0);
  const values = panel.stacked ? panel.series[0].values.map((_, place) => sum(place)) : series.flatMap((one) => one.values);
  const [low, high] = [Math.min(0, ...values), Math.max(panel.most ?? 0, ...values) || 1];
  const scale = ["bytes", "binBps"].includes(panel.unit) ? 1024 ** Math.floor(Math.log2(Math.max(high, 1)) / 10) : 1;
  const power = scale * 10 ** Math.floor(Math.log10((high - low) / scale / 4));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((size) => (high - low) / size <= 5);
  const first = Math.floor(low / step);
  const tickvals = Array.from({ length: Math.ceil(high / step) - first + 1 }, (_, count) => (first + count) * step);
  const ticktext = tickvals.map((value) => escaped(number(value, panel.unit)));
  const range = [tickvals[0] - step / 20, tickvals.at(-1) + step / 20];
  return { tickvals, ticktext, range, fixedrange: true, ticklabelstandoff: 4, zeroline: false, gridcolor: themed("line") };
}

function layout(panel, series, span, marks) {
  const dashed = (color, place) => ({ type: "line", line: { color, width: 1, dash: "dash" }, ...place });
  const limits = panel.lines ? panel.steps.filter((step) => step.value != null) : [];
  const releases = marks.filter((one) => Date.parse(one.time) >= span.start * 1000 && Date.parse(one.time) <= span.end * 1000);
  const yaxis = valueAxis(panel, series);
  return {
    margin: { l: 14 + 6.5 * Math.max(...yaxis.ticktext.map((text) => text.replace(/&#\d+;/g, "..").length)), r: 14, t: 14, b: 32 },
    font: { color: themed("muted"), size: 11, family: "system-ui, sans-serif" },
    paper_bgcolor: "transparent",
    plot_bgcolor: "transparent",
    showlegend: false,
    hovermode: series.length > 12 ? "closest" : "x unified",
    hoverlabel: { bgcolor: themed("card"), bordercolor: themed("line"), font: { color: themed("text") } },
    xaxis: { type: "date", range: [moment(span.start), moment(span.end)], gridcolor: themed("line"), nticks: 5, tickangle: 0 },
    yaxis,
    shapes: [
      ...limits.map((step) => dashed(themed(stateOf(step.color) || "muted"), { xref: "paper", x0: 0, x1: 1, y0: step.value, y1: step.value })),
      ...releases.map((one) => dashed(themed("accent"), { yref: "paper", y0: 0, y1: 1, x0: one.time, x1: one.time })),
    ],
    annotations: releases.map((one) => ({ x: one.time, y: 1, yref: "paper", xanchor: "right", yanchor: "bottom", showarrow: false, text: escaped(one.release.slice(0, 7)) })),
  };
}

/** Return a function that draws a panel, and returns its element. A click on a color in the legend shows only that series. */
export function chart(signal, zoom) {
  const [plot, legend] = [h("div.plot"), h("div.legend")];
  const element = h("div.chart", plot, legend);
  let [drawn, only, visible, isDue] = [null, null, false, false];

  async function paint() {
    await loadCharts();
    if (!visible || !isDue || signal.aborted) return;
    isDue = false;
    const { panel, span, marks } = drawn;
    const x = panel.series[0].values.map((_, place) => moment(span.start + place * span.step));
    const shown = (one) => one.name === only || !panel.series.some((other) => other.name === only);
    const traces = panel.series.flatMap((one, index) => (shown(one) ? [trace(panel, x, one, index)] : []));
    const isNew = !plot.on;
    await Plotly.react(plot, traces, layout(panel, panel.series.filter(shown), span, marks), { displayModeBar: false, responsive: true, doubleClick: false, showTips: false });
    if (!isNew) return;
    plot.on("plotly_relayout", (event) => {
      const [from, to] = [0, 1].map((end) => Date.parse(`${event[`xaxis.range[${end}]`]}Z`.replace(" ", "T")));
      if (from && to) zoom({ from, to });
    });
  }

  const again = () => ((isDue = true), paint());
  const observer = new IntersectionObserver((changes) => ((visible = changes.at(-1).isIntersecting), paint()));
  observer.observe(plot);
  dark.addEventListener("change", again, { signal });
  signal.addEventListener("abort", () => (observer.disconnect(), window.Plotly?.purge(plot)));

  return (panel, span, marks, named) => {
    drawn = { panel, span, marks };
    const item = (one, index) => {
      const onclick = () => ((only = only === one.name ? null : one.name), again());
      return h("span", h("button", { style: `background: ${colorOf(index)}`, onclick, "aria-label": `Show only ${one.name}` }), named(one));
    };
    show(legend, panel.series.map(item));
    again();
    return element;
  };
}
