import { age, clockText, type Content, html, type Html, icon, type Tone } from "./html.ts";
import type { PageState } from "./state.ts";

/** The user's selection. It is part of the address, so that a link shows the same to everyone. */
export interface View {
  /** The only list to show. */
  readonly show: string;
  /** Text to filter by. */
  readonly q: string;
  /** Id of the open problem. */
  readonly finding: string;
}

/** The input of every render function, on the server and in the browser. */
export interface Page<S extends PageState = PageState> {
  readonly state: S;
  readonly view: View;
  /** The server's wall time in milliseconds. */
  readonly now: number;
  /** The state is old, because the browser has lost its connection. */
  readonly isOld?: boolean;
  /** Ids of the problems that the last update has added. */
  readonly added?: ReadonlySet<string>;
}

/** Reads a query or a fragment. */
export function parseView(text: string): View {
  const values = new URLSearchParams(text.replace(/^#/, ""));
  return { show: values.get("show") ?? "", q: values.get("q") ?? "", finding: values.get("finding") ?? "" };
}

export function linkTo(view: View, change: Partial<View> = {}): string {
  const values = Object.entries({ ...view, ...change }).filter(([, value]) => value);
  return `#${new URLSearchParams(values).toString().replaceAll("%2F", "/")}`;
}

export function matches({ view }: Page, ...texts: readonly (string | null | undefined)[]): boolean {
  return texts.join(" ").toLowerCase().includes(view.q.trim().toLowerCase());
}

interface Heading {
  readonly id: string;
  readonly title: string;
  readonly note: string;
  /** Replaces missing content. */
  readonly empty: string;
  /** A filter makes it the main list. */
  readonly showsMatches?: boolean;
}

/** A list with its heading. A filter hides sections without a match, except for the one that the page is about. */
export function section({ view }: Page, { id, title, note, empty, showsMatches }: Heading, content: Content): Content {
  const isMain = view.show === id || (view.q !== "" && showsMatches);
  if (view.q && !content && !isMain) return false;
  const heading: Html = isMain ? html`<h1 id="${id}" tabindex="-1">${title}</h1>` : html`<h2 id="${id}">${title}</h2>`;
  return html`<section id="${id}-section" aria-labelledby="${id}"><div class="head">${heading}<span class="soft">${note}</span></div>
    ${content || html`<p class="empty">${view.q ? `No match for "${view.q}" here.` : empty}</p>`}</section>`;
}

const TONES: Readonly<Record<Tone, string>> = {
  critical: "Critical",
  warning: "Warning",
  calm: "Info",
  ok: "All clear",
};

export function stateLine({ state, now, isOld }: Page, tone: Tone, since?: string | null): Html {
  const times = since && html`for ${age(since, now)}, since ${clockText(since, now)} UTC`;
  return html`<p class="state-line"><span class="state-line ${tone}">${icon(tone)} ${TONES[tone]}</span>
    <span class="soft">${isOld ? `last seen at ${clockText(state.at, now)} UTC` : times}</span></p>`;
}
