import { age, clockText, commandBlock, type Content, folded, html, type Html, icon, type Tone } from "./html.ts";
import type { PageState } from "./state.ts";

/** The user's selection. It is part of the address, so that a link shows the same to everyone. */
export interface View {
  /** The only list to show. */
  readonly show: string;
  /** Words to filter by. */
  readonly q: string;
  /** The only namespace to show. */
  readonly namespace: string;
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
  const get = (name: keyof View): string => values.get(name) ?? "";
  return { show: get("show"), q: get("q"), namespace: get("namespace"), finding: get("finding") };
}

export function queryOf(view: Partial<View>): string {
  const values = Object.entries(view).filter(([, value]) => value);
  return new URLSearchParams(values).toString().replaceAll("%2F", "/");
}

export function linkTo(view: View, change: Partial<View> = {}): string {
  return `#${queryOf({ ...view, ...change })}`;
}

/** Returns the part of a view that decides which entries the server must include when it can't send them all. */
export function searchOf({ q, namespace, finding }: View): string {
  return queryOf({ q, namespace, finding });
}

/** Whether the state was cut for another view, so that it may lack what this one is looking for. */
export function isSearching({ state: { cutFor }, view }: Pick<Page, "state" | "view">): boolean {
  return cutFor !== null && searchOf(view) !== "" && searchOf(view) !== cutFor;
}

export function isFiltered({ q, namespace }: View): boolean {
  return q.trim() !== "" || namespace !== "";
}

/** Whether each word of the filter occurs in one of the texts. */
export function matches({ view }: Pick<Page, "view">, ...texts: readonly (string | null | undefined)[]): boolean {
  if (view.q === "") return true;
  const text = texts.join(" ").toLowerCase();
  const words = view.q.toLowerCase().split(/\s+/);
  return words.every((word) => text.includes(word));
}

/** What belongs to no namespace, such as a stale cache, may affect any of them, so it's always included. */
export function isInNamespace({ view }: Pick<Page, "view">, namespace: string): boolean {
  return view.namespace === "" || namespace === "" || namespace === view.namespace;
}

/** Shortens a list to its first entries and, wherever they are, the first ones that the user is looking for. */
export function firstAndWanted<T>(all: readonly T[], limit: number, isWanted: (one: T) => boolean): readonly T[] {
  if (all.length <= limit) return all;
  let room = limit;
  return all.filter((one, index) => (room > 0 && isWanted(one) && room-- > 0) || index < limit);
}

/** Returns a command as the user has to type it, such as with `npx stalewatch`. */
export function typed({ state }: Page, text: string): string {
  return text.replace(/^stalewatch(?= )/, (name) => state.process.program ?? name);
}

/** A command, or a `line` of configuration, with a button that copies it. */
export function command(page: Page, text: string | null | undefined, kind: "line" | "" = ""): Content {
  return text && commandBlock(typed(page, text), kind);
}

/** Like `folded`, but a filter unfolds it, because what matches must be visible. */
export function foldedUnlessFiltered({ view }: Page, id: string, summary: string, content: Content): Html {
  return isFiltered(view) ? html`<p class="unfolded">${summary}</p>${content}` : folded(id, summary, content);
}

interface Heading {
  readonly id: string;
  readonly title: string;
  readonly note: string;
  /** Replaces missing content. */
  readonly empty: string;
}

/** A list with its heading. A filter hides sections without a match, except for the one that the page is about. */
export function section({ view }: Page, { id, title, note, empty }: Heading, content: Content): Content {
  const isMain = view.show === id;
  if (isFiltered(view) && !content && !isMain) return false;
  const heading: Html = isMain ? html`<h1 id="${id}" tabindex="-1">${title}</h1>` : html`<h2 id="${id}">${title}</h2>`;
  return html`<section id="${id}-section" aria-labelledby="${id}"><div class="head">${heading}<span class="soft">${note}</span></div>
    ${content || html`<p class="empty">${isFiltered(view) ? `Nothing in this list matches ${filterText(view)}.` : empty}</p>`}</section>`;
}

/** Such as `"export" in namespace shop`. */
export function filterText({ q, namespace }: View): string {
  return [q.trim() && `"${q}"`, namespace && `namespace ${namespace}`].filter(Boolean).join(" in ");
}

const TONES: Readonly<Record<Tone, string>> = {
  critical: "Critical",
  warning: "Warning",
  calm: "Info",
  ok: "All clear",
};

export function stateLine(
  { state, now, isOld }: Page,
  tone: Tone,
  since?: string | null,
  label: string = TONES[tone],
): Html {
  const times = since && html`for ${age(since, now)}, since ${clockText(since, now)} UTC`;
  return html`<p class="state-line"><span class="state-line ${tone}">${icon(tone)} ${label}</span>
    <span class="soft">${isOld ? `last seen at ${clockText(state.at, now)} UTC` : times}</span></p>`;
}
