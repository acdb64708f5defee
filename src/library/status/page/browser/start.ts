/// <reference lib="dom" />
// The script of the status page: keys, buttons and the address. Without it, the page is still readable.
import type { Layout } from "../layout.ts";
import { linkTo, parseView, type View } from "../view.ts";
import { announce, part, Screen } from "./screen.ts";

let screen: Screen;
const filter = part("q") as HTMLInputElement;
const help = part("help") as HTMLDialogElement;

/** Whether the current history entry was created by typing in the filter. Further keys then replace it. */
let isTyping = false;

/** Draws immediately, so that the next key finds the new page. */
function go(address: string): void {
  history.pushState(null, "", address);
  followAddress({ isTraversal: false });
}

function followAddress(how: { isTraversal: boolean }): void {
  isTyping = false;
  screen.navigate(how);
  filter.value = screen.view.q;
}

function followFilter(): void {
  history[isTyping ? "replaceState" : "pushState"](null, "", linkTo(screen.view, { q: filter.value, finding: "" }));
  isTyping = true;
  screen.navigate({ isTraversal: false });
}

/** Follows a link within the page, unless the user wants it in another tab. */
function followLink(event: MouseEvent): void {
  const address = (event.target as Element).closest('a[href^="#"]')?.getAttribute("href");
  if (!address || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  go(address);
}

function step(by: 1 | -1): void {
  const link = document.querySelector<HTMLAnchorElement>(by > 0 ? "#go-j" : "#go-k");
  if (link) return go(link.hash);
  const links = [...document.querySelectorAll<HTMLElement>("a.open:not(details:not([open]) a)")];
  const current = currentRow()?.querySelector("a.open");
  links[Math.max(0, links.findIndex((other) => other === current) + by)]?.focus();
}

function currentRow(): Element | null | undefined {
  return document.activeElement?.closest(".row, .notes > li, .steps > li, .more");
}

function goBack(): void {
  const { finding, q, namespace, show } = screen.view;
  const change: Partial<View> = finding ? { finding: "" } : { q: "", namespace: "", show: "" };
  if (finding || q || namespace || show) go(linkTo(screen.view, change));
  else filter.blur();
}

async function copy(source: HTMLElement | null | undefined): Promise<void> {
  const text = source?.dataset["copy"];
  if (!source || !text) return;
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // The clipboard needs HTTPS or a loopback address, and a permission.
    if (!copyBySelection(text)) return void prompt("Copy the command:", text);
  }
  announce("Command copied");
  if (source instanceof HTMLButtonElement) showCopied(source, true);
  setTimeout(() => {
    if (source.dataset["copied"] !== undefined) showCopied(source, false);
    if (part("announcement").textContent === "Command copied") announce("");
  }, 1_600);
}

function showCopied(button: HTMLElement, isCopied: boolean): void {
  button.toggleAttribute("data-copied", isCopied);
  button.querySelector("use")?.setAttribute("href", isCopied ? "#i-ok" : "#i-copy");
  button.querySelector("span")?.replaceChildren(isCopied ? "Copied" : "Copy");
}

function copyBySelection(text: string): boolean {
  const focused = document.activeElement as HTMLElement | null;
  const area = Object.assign(document.createElement("textarea"), { value: text, className: "vh" });
  document.body.append(area);
  area.select();
  const isCopied = document.execCommand("copy");
  area.remove();
  focused?.focus();
  return isCopied;
}

const BUTTONS: Readonly<Record<string, () => void>> = {
  pause: () => screen.togglePause(),
  retry: () => screen.connection.retry(),
  "help-open": () => help.showModal(),
  "help-close": () => help.close(),
  new() {
    screen.update({ force: true });
    document.querySelector("h1")?.focus();
    document.querySelector<HTMLElement>(".row:has(.new) a.open")?.focus();
  },
};

const KEYS: Readonly<Record<string, () => void>> = {
  j: () => step(1),
  k: () => step(-1),
  p: () => screen.togglePause(),
  "?": () => help.showModal(),
  "/": () => filter.select(),
  c() {
    const row = document.activeElement?.closest<HTMLElement>(".row, [data-copy]") ?? part("app");
    void copy(row.querySelector<HTMLElement>("[data-copy]") ?? row);
  },
};

/** Call it once. */
export function startPage(layout: Layout): void {
  const rendered = parseView(location.search);
  // Alerts link with a query, because a login page would drop a fragment.
  if (location.search)
    history.replaceState(null, "", location.pathname + linkTo(parseView(location.hash || location.search)));
  screen = new Screen(layout, rendered);
  addEventListener("popstate", () => followAddress({ isTraversal: true }));
  addEventListener("click", followLink);
  addEventListener("change", ({ target }) => {
    if (target instanceof HTMLSelectElement) go(linkTo(screen.view, { namespace: target.value, finding: "" }));
  });
  addEventListener("click", ({ target }) => {
    const button = (target as Element).closest("button");
    BUTTONS[button?.id ?? ""]?.();
    void copy(button);
  });
  addEventListener("keydown", (event) => {
    const { key, target } = event;
    if (event.ctrlKey || event.metaKey || event.altKey || help.open) return;
    const whileTyping: typeof KEYS = { Enter: () => step(1) };
    const shortcuts = (part("keys") as HTMLInputElement).checked ? KEYS : {};
    // In the list of namespaces, letters jump to a name.
    if (target instanceof HTMLSelectElement) return;
    const action = key === "Escape" ? goBack : (target === filter ? whileTyping : shortcuts)[key];
    if (!action) return;
    event.preventDefault();
    action();
  });
  filter.addEventListener("input", followFilter);
  filter.addEventListener("blur", () => (isTyping = false));
  filter.value = screen.view.q;
  document.documentElement.classList.add("js");
  setInterval(() => screen.tick(), 1_000);
}
