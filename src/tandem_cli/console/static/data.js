// Requests to the console's server, repeated while the page is visible.
import { h } from "./dom.js";

const TIMEOUT_SECONDS = 60;

/** Return the JSON of a route. Throws an error whose message is for users. */
export async function get(path, query = {}, seconds = TIMEOUT_SECONDS) {
  let response;
  try {
    response = await fetch(`api/${path}?${new URLSearchParams(query)}`, { signal: AbortSignal.timeout(seconds * 1000) });
  } catch {
    throw new Error("The console does not answer. Next: look at the terminal with `tandem console`");
  }
  const body = await response.json();
  if (!response.ok) throw new Error(body.error);
  return body;
}

const pause = (seconds) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));

/**
 * Call `update` until `signal` aborts, `seconds()` after its last end; once if that is 0.
 * The element is marked as stale while `update` fails, and from the moment that the tab is hidden.
 */
export async function follow(element, signal, seconds, update) {
  const problem = h("p.notice.bad", { role: "alert" });
  while (!signal.aborted) {
    try {
      await update();
      problem.remove();
      element.classList.remove("stale");
    } catch (error) {
      problem.textContent = error.message;
      element.before(problem);
      element.classList.add("stale");
    }
    if (!seconds()) return;
    await pause(seconds());
    if (document.hidden) {
      element.classList.add("stale");
      await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
    }
  }
}
