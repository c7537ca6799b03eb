// Numbers with Grafana's units, and times. All times are in UTC, as in the commands.

const plain = (value) =>
  Math.abs(value) >= 100 ? String(Math.round(value)) : String(Number(value.toPrecision(3)));

function scaled(value, base, suffixes) {
  let power = 0;
  while (Math.abs(value) >= base ** (power + 1) && power < suffixes.length - 1) power++;
  return plain(value / base ** power) + suffixes[power];
}

const short = (value) => scaled(value, 1000, ["", " k", " M", " G", " T"]);
const binary = (value) => scaled(value, 1024, [" B", " KiB", " MiB", " GiB", " TiB"]);
const decimal = (value) => scaled(value, 1000, [" B", " kB", " MB", " GB", " TB"]);
const DURATIONS = [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"], [1e-3, "ms"], [1e-6, "µs"]];

function seconds(value) {
  const [size, name] = DURATIONS.find(([size]) => Math.abs(value) >= size) ?? [1, "s"];
  return `${plain(value / size)} ${name}`;
}

// 99.96% must not look like 100%.
const percent = (value) => `${value > 99 && value < 100 ? Math.floor(value * 1000) / 1000 : plain(value)}%`;
const per = (suffix) => (value) => short(value) + suffix;
const UNITS = {
  none: plain,
  short,
  percent,
  percentunit: (value) => percent(value * 100),
  s: seconds,
  ms: (value) => seconds(value / 1000),
  bytes: binary,
  decbytes: decimal,
  binBps: (value) => `${binary(value)}/s`,
  Bps: (value) => `${decimal(value)}/s`,
  reqps: per(" req/s"),
  ops: per(" ops/s"),
  mps: per(" msg/s"),
  cps: per("/s"),
  cpm: per("/min"),
};

export function number(value, unit = "none") {
  if (value == null) return "–";
  return Object.hasOwn(UNITS, unit) ? UNITS[unit](value) : `${short(value)} ${unit.replace(/^currency|^suffix:/, "")}`;
}

/** Return a time, in milliseconds since 1970 or as text, as 2026-12-31 23:59:59. */
export const time = (moment) => (moment == null ? "–" : new Date(moment).toISOString().slice(0, 19).replace("T", " "));

const STATES = { green: "ok", yellow: "warn", orange: "warn", red: "bad" };

/** Return the state of one of Grafana's colors, such as dark-red. */
export const stateOf = (color) => STATES[String(color).split("-").at(-1)] ?? "";

/** Return the text and the state of a panel's value. */
export function judged(value, panel) {
  if (value == null) return { text: "No data", state: "unknown" };
  const word = panel.words[value];
  const step = panel.steps.findLast((step) => step.value == null || value >= step.value);
  return { text: word?.text ?? number(value, panel.unit), state: stateOf(word?.color ?? step?.color) };
}
