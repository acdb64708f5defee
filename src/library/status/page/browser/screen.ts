import morphdom from "morphdom";
import { pluralize } from "../../../base/index.ts";
import { ageText, clockText, html, type Html, icon } from "../html.ts";
import { chooseSummary, type FindingList, type Layout } from "../layout.ts";
import { renderBanner, renderMain, renderTitle } from "../render.ts";
import type { PageState } from "../state.ts";
import { type Page, parseView, type View } from "../view.ts";
import { Connection } from "./connection.ts";

type Entry = ReturnType<FindingList<PageState>["entries"]>[number];

/** Returns an element that document.ts always renders. */
export function part(id: string): HTMLElement {
  return document.getElementById(id) as HTMLElement;
}

export function announce(text: string): void {
  part("announcement").textContent = text;
}

/**
 * Draws the page, and keeps it from shifting while someone reads it.
 *
 * If a new finding arrives while the pointer is over the list, the old rows stay, and a "1 new finding" button appears.
 * They stay until the user clicks it, or until an update arrives after they have moved away. The exception is a page
 * that says all is well: it shows a new problem at once.
 */
export class Screen {
  readonly connection: Connection;
  view: View = parseView(location.hash);
  #shown: PageState | undefined;
  #added: ReadonlySet<string> = new Set();
  #isPaused = false;
  #isOld = false;
  readonly #layout: Layout;

  constructor(layout: Layout) {
    this.#layout = layout;
    this.connection = new Connection(layout, () => this.update({ force: false }));
  }

  update({ force }: { force: boolean }): void {
    const { state } = this.connection;
    if (!state || (this.#isPaused && this.#shown && !force)) return;
    const before = this.#shown;
    const { added, moves, held } = changesBetween(this.#layout, before ?? state, state);
    const waits = moves && !force && canWait(this.#layout, held, state);
    if (moves && !waits) this.#added = new Set(added.map(({ id }) => id));
    this.#shown = waits ? held : state;
    showUpdateButton(waits, added);
    this.#draw();
    if (!before && this.view.finding) focusHeading();
  }

  /** Shows the view that the URL selects. After a finding is closed, the focus returns to its row. */
  navigate(): void {
    const state = this.#shown;
    const closed = state && this.#layout.findings?.opened({ state, view: this.view });
    this.view = parseView(location.hash);
    this.#draw();
    if (this.view.finding) return focusHeading();
    const link = closed ? document.getElementById(`open-${encodeURIComponent(closed.toWellFormed())}`) : undefined;
    link?.closest("details")?.setAttribute("open", "");
    if (document.activeElement !== part("q")) link?.focus();
  }

  togglePause(): void {
    this.#isPaused = !this.#isPaused;
    part("pause").textContent = this.#isPaused ? "Resume" : "Pause";
    if (this.#isPaused) this.#draw();
    else this.update({ force: true });
  }

  /** Updates the ages and checks the connection. Call it every second. */
  tick(): void {
    const { connection } = this;
    connection.check();
    if (!this.#shown || this.#isPaused) return;
    if (connection.isOld !== this.#isOld) this.#draw();
    for (const time of part(this.#isOld ? "banner" : "app").querySelectorAll("time")) {
      const text = ageText(time.dateTime, connection.now);
      if (time.textContent !== text) time.textContent = text;
    }
  }

  #draw(): void {
    const state = this.#shown;
    if (!state) return;
    const isOld = (this.#isOld = this.connection.isOld);
    const now = isOld || this.#isPaused ? Date.parse(state.at) : this.connection.now;
    const page: Page = { state, view: this.view, now, isOld, added: this.#added };
    const focused = document.activeElement;
    replace("app", renderMain(this.#layout, page));
    replace("banner", renderBanner(this.#layout, { ...page, now: this.connection.now }));
    const problem = isOld ? "Offline" : state.outage && "Not live";
    const live = problem ? html`${icon("warning", "warning")} ${problem}` : html`${icon("live", "ok")} Live`;
    replace(
      "live",
      html`<span id="live" class="status">${this.#isPaused ? html`${icon("pause", "calm")} Paused at ${clockText(state.at, now)}` : live}</span>`,
    );
    document.title = renderTitle(this.#layout, page);
    if (focused !== document.activeElement) restoreFocus(focused);
  }
}

interface Changes {
  readonly added: readonly Entry[];
  readonly moves: boolean;
  /** The new state with the old entries. */
  readonly held: PageState;
}

function changesBetween({ findings }: Layout, before: PageState, after: PageState): Changes {
  if (!findings) return { added: [], moves: false, held: after };
  const [old, current] = [findings.entries(before), findings.entries(after)];
  const ids = new Set(old.map(({ id }) => id));
  const moves = old.length !== current.length || old.some(({ id }, index) => id !== current[index]?.id);
  return { added: current.filter(({ id }) => !ids.has(id)), moves, held: findings.held(after, before) };
}

function canWait(layout: Layout, held: PageState, current: PageState): boolean {
  const hidesProblem = chooseSummary(layout, held).tone === "ok" && chooseSummary(layout, current).tone !== "ok";
  return !hidesProblem && isReading();
}

function isReading(): boolean {
  const lists = ":is(.rows, .notes, .answer):has(.open)";
  const isSelecting =
    getSelection()?.isCollapsed === false && getSelection()?.anchorNode?.parentElement?.closest(lists);
  return Boolean(isSelecting || document.querySelector(`.detail, ${lists}:is(:hover, :has(:is(a, button):focus))`));
}

function showUpdateButton(waits: boolean, added: readonly Entry[]): void {
  const [first] = added;
  const text = first ? pluralize(added.length, "new finding") : "Findings changed";
  if (first && part("new").textContent !== text) announce(`New finding: ${first.headline}`);
  part("new").textContent = waits ? text : "";
  part("new").hidden = !waits;
}

/** Changes only what differs, which keeps selections, scroll positions and open lists. */
function replace(id: string, markup: Html): void {
  // Its declarations describe the CommonJS module, but the bundle has the ES module.
  (morphdom as unknown as typeof morphdom.default)(part(id), markup.text, {
    onBeforeElUpdated(from, to) {
      if (from instanceof HTMLDetailsElement) to.toggleAttribute("open", from.open);
      const showsCopied = from.dataset["copied"] !== undefined && from.dataset["copy"] === to.dataset["copy"];
      return !showsCopied && !from.isEqualNode(to);
    },
  });
}

/** Restores the focus, which an element loses when a redraw moves or removes it. */
function restoreFocus(element: Element | null): void {
  const same = element?.isConnected ? (element as HTMLElement) : document.getElementById(element?.id || "answer");
  (same ?? document.querySelector("h1"))?.focus({ preventScroll: true });
}

function focusHeading(): void {
  document.querySelector('.list [aria-current="true"]')?.scrollIntoView({ block: "nearest" });
  scrollTo(0, 0);
  document.querySelector("h1")?.focus({ preventScroll: true });
}
