// The backups: which moments can be restored, and the results of their checks.
import { card, chip, command, commands, h, link, notices, show, table } from "./dom.js";
import { number, time } from "./format.js";

const size = (bytes) => number(bytes, "decbytes");

function check(result) {
  if (!result) return chip("unknown", "not checked yet");
  return [chip(result.ok ? "ok" : "bad", result.ok ? "passed" : "failed"), ` ${time(result.time)} ${result.problem ?? ""}`];
}

function repository({ host, database, restorable_from, volumes, secret_store: secrets, copy, errors }) {
  const newest = database?.backups[0];
  const databases = restorable_from ? `any moment from ${time(restorable_from)}` : chip(database ? "bad" : "unknown", database ? "none" : "not known");
  const kinds = [
    ["Databases", databases, time(newest?.time), size(database?.backups.reduce((sum, one) => sum + one.stored_bytes, 0)), database && check(database.verification)],
    ...(volumes ?? []).map((one) => [`Volumes of ${one.host}`, one.count ? `${one.count} backups` : chip("bad", "none"), time(one.time), size(one.stored_bytes), check(one.verification)]),
    ["Secret store", secrets ? chip(secrets.current ? "ok" : "bad", secrets.current ? "current" : "outdated") : chip("unknown", "not found"), time(secrets?.time), size(secrets?.stored_bytes), ""],
    ...(copy ? [[`Copy in ${copy.bucket}`, copy.time ? "" : chip("bad", "none"), time(copy.time), size(copy.stored_bytes), check(copy.verification)]] : []),
  ];
  const backup = (one) => [
    time(one.time),
    one.type,
    size(one.database_bytes),
    size(one.stored_bytes),
    one.damaged ? chip("bad", "damaged") : command(`restore --to '${time(Date.parse(one.time) + 1000)}'`),
  ];
  return card(
    `Backups on ${host}`,
    notices([...errors, ...(database?.running ? ["A backup is running."] : [])]),
    table(["What", "Can be restored", "Newest (UTC)", "Stored", "Last check"], kinds),
    database && [h("h3", "Backups of the databases"), table(["Ended (UTC)", "Type", "Databases", "Stored", ""], database.backups.map(backup))],
  );
}

export function backupsPage({ onStatus }) {
  const all = h("div.page");
  onStatus((status) => {
    const keepers = status.hosts.filter((one) => status.repositories.includes(one.name));
    const missing = keepers.filter((one) => one.state !== "ok").map((one) => `The backups on ${one.name} are not known: ${one.reason || "connecting"}`);
    const problems = status.problems.filter((text) => /^(backups:|alert \w*(Backup|Archiv|Wal))/.test(text));
    show(all, h("div", notices([...missing, ...problems])), status.backups.map(repository));
  });
  const moment = `'${time(Date.now() - 600e3)}'`;
  const actions = {
    "Check that a moment can be restored": `restore --to ${moment} --check`,
    "Copy a database of then beside the present one": `restore --database NAME --to ${moment}`,
    "Restore a volume": "restore --volume SERVICE:PATH",
  };
  const limits = ["Moments after a backup need the archived WAL, which the plan of a restore checks. ", link("docs/how-to/restore.md", "How to restore")];
  return [h("h1", "Backups"), h("p.muted", limits), all, commands(actions)];
}
