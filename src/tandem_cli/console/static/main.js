// Chooses the page by the address, and keeps the state of the platform in the header of all pages.
import { backupsPage } from "./backups.js";
import { boardPage } from "./board.js";
import { loadCharts } from "./charts.js";
import { follow, get } from "./data.js";
import { h, useInventory } from "./dom.js";
import { logsPage } from "./logs.js";
import { overviewPage, servicesPage } from "./overview.js";
import { servicePage } from "./service.js";

const [main, verdict] = ["main", "#verdict"].map((selector) => document.querySelector(selector));
const platform = await get("platform");
let status, showStatus, leave;

/** A page of the manual. Its HTML is made from the files of this installation, never from data of the hosts. */
function manualPage({ name, signal }) {
  const article = h("article.card");
  follow(article, signal, () => 0, async () => {
    article.innerHTML = (await get(`docs/${name}`)).html;
    for (const anchor of article.querySelectorAll("a")) {
      const target = new URL(anchor.getAttribute("href"), `file:///docs/${name}`);
      if (target.protocol === "file:") anchor.href = `#${target.pathname}`;
    }
  });
  return article;
}

const PAGES = new Map([
  ["services", (page) => (page.name ? servicePage : servicesPage)(page)],
  ["boards", boardPage],
  ["logs", logsPage],
  ["backups", backupsPage],
  ["docs", manualPage],
]);

function open() {
  const url = new URL(location.hash.slice(1) || "/overview", location.origin);
  const [, section, ...rest] = url.pathname.split("/");
  leave?.abort();
  [leave, showStatus] = [new AbortController(), null];
  const onStatus = (listener) => (showStatus = listener);
  const page = { platform, name: rest.join("/"), query: url.searchParams, signal: leave.signal, onStatus };
  main.replaceChildren(h("div.page", (PAGES.get(section) ?? overviewPage)(page)));
  if (status) showStatus?.(status);
  for (const anchor of document.querySelectorAll("header nav a")) {
    anchor.ariaCurrent = anchor.hash === `#/${section}` ? "page" : null;
  }
}

function setVerdict(state, text) {
  verdict.className = `chip ${state}`;
  verdict.textContent = text;
  document.title = `${text} · ${platform.name}`;
}

async function readStatus() {
  try {
    status = await get("status", {}, 5);
  } catch (error) {
    setVerdict("unknown", "Not known");
    throw error;
  }
  const count = status.problems.length;
  if (status.pending.length) setVerdict("unknown", "Connecting");
  else setVerdict(count ? "bad" : "ok", count ? `${count} problem${count > 1 ? "s" : ""}` : "No problems");
  showStatus?.(status);
  if (platform.has_metrics && !status.pending.length) loadCharts();
}

document.querySelector("#name").textContent = platform.name;
useInventory(platform.inventory);
addEventListener("hashchange", open);
// A hidden tab asks nothing, so its title must not promise anything.
document.addEventListener("visibilitychange", () => document.hidden && setVerdict("unknown", "Paused"));
open();
follow(main, new AbortController().signal, () => (status?.pending.length ? 0.2 : 2), readStatus);
