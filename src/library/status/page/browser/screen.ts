import morphdom from "morphdom";
import { pluralize } from "../../../base/index.ts";
import { ageText, clockText, html, type Html, icon } from "../html.ts";
import { assess, type Layout } from "../layout.ts";
import { banner, renderBanner, renderMain, renderScope, renderTitle } from "../render.ts";
import type { PageState } from "../state.ts";
import { isSearching, type Page, parseView, queryOf, searchOf, type View } from "../view.ts";
import { Connection } from "./connection.ts";
import { HeldRows } from "./held-rows.ts";

/** Returns an element that document.ts always renders. */
export function part(id: string): HTMLElement {
  return document.getElementById(id) as HTMLElement;
}

export function announce(text: string): void {
  part("announcement").textContent = text;
}

/**
 * Draws the page whenever the state or the view changes.
 *
 * Until the first state arrives, which behind some proxies is never, it asks the server to render each view instead.
 */
export class Screen {
  readonly connection: Connection;
  view: View = parseView(location.hash);
  #shown: PageState | undefined;
  #problemIds: ReadonlySet<string> = new Set();
  #added: ReadonlySet<string> = new Set();
  #isPaused = false;
  #isOld = false;
  /** The query of the view that the server has rendered, or is rendering. */
  #rendered: string;
  readonly #held: HeldRows = new HeldRows();
  readonly #layout: Layout;

  /** `rendered` is the view in the document. */
  constructor(layout: Layout, rendered: View) {
    this.#layout = layout;
    this.#rendered = queryOf(rendered);
    this.connection = new Connection(layout, searchOf(this.view), () => this.update({ force: false }));
  }

  update({ force }: { force: boolean }): void {
    const { state } = this.connection;
    const before = this.#shown;
    if (!state) return;
    // Even a paused page needs one new state to answer a search.
    const { view } = this;
    const isAnswer = before && isSearching({ state: before, view }) && !isSearching({ state, view });
    if (this.#isPaused && before && !force && !isAnswer) return;
    this.#shown = state;
    this.#noteAdded(state, before);
    this.#draw({ mayHold: !force });
    if (!before && this.view.finding) focusHeading();
  }

  /**
   * Shows the view that the URL selects. After a finding is closed, the focus returns to its row. On the way back or
   * forward through the history, the browser restores the scroll position.
   */
  navigate({ isTraversal }: { isTraversal: boolean }): void {
    const state = this.#shown;
    const closed = state && this.#layout.findings?.opened({ state, view: this.view })?.id;
    this.view = parseView(location.hash);
    this.connection.search(searchOf(this.view));
    if (!state) return void this.#drawOnServer();
    this.#draw({ mayHold: false });
    if (this.view.finding) focusHeading();
    if (!isTraversal) scrollTo(0, 0);
    if (this.view.finding) return;
    const link = closed ? document.getElementById(`open-${encodeURIComponent(closed.toWellFormed())}`) : undefined;
    link?.closest("details")?.setAttribute("open", "");
    if (document.activeElement !== part("q")) link?.focus({ preventScroll: isTraversal });
  }

  togglePause(): void {
    this.#isPaused = !this.#isPaused;
    part("pause").textContent = this.#isPaused ? "Resume" : "Pause";
    if (this.#isPaused) this.#draw({ mayHold: false });
    else this.update({ force: true });
  }

  /** Updates the ages, releases held rows and checks the connection. Call it every second. */
  tick(): void {
    const { connection } = this;
    connection.check();
    if (!this.#shown) return this.#waitForState();
    if (this.#isPaused) return;
    if (connection.isOld !== this.#isOld || this.#held.missing !== undefined) this.#draw({ mayHold: true });
    for (const time of part(this.#isOld ? "banner" : "app").querySelectorAll("time")) {
      const text = ageText(time.dateTime, connection.now);
      if (time.textContent !== text) time.textContent = text;
    }
  }

  #noteAdded(state: PageState, before: PageState | undefined): void {
    const { problems } = assess(this.#layout, state);
    const known = this.#problemIds;
    this.#problemIds = new Set(problems.map(({ id }) => id));
    // Another search brings other problems, which aren't new.
    if (before?.cutFor !== state.cutFor) return;
    const added = problems.filter(({ id }) => !known.has(id));
    if (added[0]) announce(`New finding: ${added[0].headline}`);
    if (added[0] || known.size !== problems.length) this.#added = new Set(added.map(({ id }) => id));
  }

  #draw({ mayHold }: { mayHold: boolean }): void {
    const state = this.#shown;
    if (!state) return;
    const isOld = (this.#isOld = this.connection.isOld);
    const now = isOld || this.#isPaused ? Date.parse(state.at) : this.connection.now;
    const page: Page = { state, view: this.view, now, isOld, added: this.#added };
    const focused = document.activeElement;
    this.#held.during(() => replace("app", renderMain(this.#layout, page).text, mayHold ? this.#held : undefined));
    showUpdateButton(this.#held.missing);
    replace("banner", renderBanner(this.#layout, { ...page, now: this.connection.now }).text);
    replace("scope", renderScope(this.#layout, page).text);
    if (this.#isPaused) showStatus(html`${icon("pause", "calm")} Paused at ${clockText(state.at, now)}`);
    else if (isOld) showStatus(html`${icon("warning", "warning")} Offline`);
    else showStatus(state.outage ? NOT_LIVE : html`${icon("live", "ok")} Live`);
    document.title = renderTitle(this.#layout, page);
    if (focused !== document.activeElement) restoreFocus(focused);
  }

  #waitForState(): void {
    void this.#drawOnServer();
    if (!this.connection.isOld || document.getElementById("retry")) return;
    const why = html`<p>No updates are arriving, so reload the page to see changes. A proxy may be blocking api/v1/events.</p>`;
    part("banner").insertAdjacentHTML("afterbegin", banner(["This page is not live", why], true).text);
    showStatus(NOT_LIVE);
  }

  async #drawOnServer(): Promise<void> {
    const query = queryOf(this.view);
    if (query === this.#rendered) return;
    this.#rendered = query;
    const response = await fetch(`./?${query}`).catch(() => undefined);
    const text = response?.ok ? await response.text() : undefined;
    if (this.#shown || query !== this.#rendered || text === undefined) return;
    const rendered = new DOMParser().parseFromString(text, "text/html");
    for (const id of ["app", "banner", "scope"]) replace(id, rendered.getElementById(id) ?? part(id));
    document.title = rendered.title;
    this.#waitForState();
  }
}

const NOT_LIVE = html`${icon("warning", "warning")} Not live`;

function showStatus(status: Html): void {
  replace("live", html`<span id="live" class="status">${status}</span>`.text);
}

function showUpdateButton(missing: number | undefined): void {
  const text = missing ? pluralize(missing, "new finding") : "Update list";
  part("new").textContent = missing === undefined ? "" : text;
  part("new").hidden = missing === undefined;
}

/** Changes only what differs, which keeps selections, scroll positions and open lists. */
function replace(id: string, markup: string | Element, held?: HeldRows): void {
  // Its declarations describe the CommonJS module, but the bundle has the ES module.
  (morphdom as unknown as typeof morphdom.default)(part(id), markup, {
    onBeforeElUpdated(from, to) {
      if (from instanceof HTMLDetailsElement) to.toggleAttribute("open", from.open);
      const showsCopied = from.dataset["copied"] !== undefined && from.dataset["copy"] === to.dataset["copy"];
      return !showsCopied && !from.isEqualNode(to) && !held?.holds(from, to);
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
  document.querySelector("h1")?.focus({ preventScroll: true });
}
