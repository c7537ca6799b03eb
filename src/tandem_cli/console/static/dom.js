// Elements. Texts become text nodes, so nothing that a host sends is read as HTML.

/** Return an element. `tag` can have classes, as in "p.muted". Properties that start with "on" are listeners. */
export function h(tag, ...children) {
  const [name, ...classes] = tag.split(".");
  const element = document.createElement(name);
  element.classList.add(...classes.filter(Boolean));
  if (children[0]?.constructor === Object) {
    for (const [key, value] of Object.entries(children.shift())) {
      if (key.startsWith("on")) element[key] = value;
      else if (value !== false && value != null) element.setAttribute(key, value);
    }
  }
  element.append(...present(children));
  return element;
}

const present = (children) => children.flat(Infinity).filter((child) => child || child === 0);

/** Replace the content of an element, unless it is the same: selected text and the focus then stay. */
export function show(element, ...children) {
  const next = present(children).map((child) => (child instanceof Node ? child : new Text(child)));
  if (next.length !== element.childNodes.length) return element.replaceChildren(...next);
  [...element.childNodes].forEach((old, index) => old.isEqualNode(next[index]) || old.replaceWith(next[index]));
}

export const link = (path, text, query = {}) => h("a", { href: address(path, query) }, text);

export function address(path, query) {
  const text = String(new URLSearchParams(query));
  return `#/${path}${text && `?${text}`}`;
}

export const chip = (state, ...children) => h(`span.chip.${state}`, children);

export const card = (title, ...children) => h("section.card", h("h2", title), children);

export const notices = (texts) => texts.map((text) => h("p.notice", prose(text)));

export function table(headings, rows, empty = "None") {
  if (!rows.length) return h("p.muted", empty);
  const body = rows.map((cells) => h("tr", cells.map((cell) => h("td", [cell]))));
  return h("div.scroll", h("table", h("thead", h("tr", headings.map((text) => h("th", text)))), h("tbody", body)));
}

/** Return a message of Tandem, with links to the manual, and its commands as code. */
export function prose(text) {
  return text.split(/(docs\/[\w/-]+\.md|`[^`]+`|(?<=Next: )(?:tandem|journalctl) [^,;]*?(?=$|[,;]| on ))/).map((part, index) => {
    if (index % 2 === 0) return part;
    return part.startsWith("docs/") ? link(part, part) : h("code", part.replaceAll("`", ""));
  });
}

let inventory = "";

/** Set the options that all commands need. */
export const useInventory = (options) => (inventory = options);

/** Return a command for the user's terminal, with a button that copies it. */
export function command(words) {
  const text = ["tandem", words, inventory].filter(Boolean).join(" ");
  const copy = async ({ target }) => {
    await navigator.clipboard.writeText(text);
    target.textContent = "Copied";
  };
  return h("span.command", h("code", text), h("button", { onclick: copy, "aria-label": `Copy ${text}` }, "Copy"));
}

/** Return a card with commands, by what they do. */
export const commands = (actions) =>
  card("Commands", h("dl", Object.entries(actions).map(([what, words]) => [h("dt", what), h("dd", command(words))])));
