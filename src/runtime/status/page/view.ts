import { type Content, html, type Html } from "./html.ts";
import type { PageState, Problem } from "./state.ts";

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
export interface Page {
  readonly state: PageState;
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

export function ownerIdOf({ object, owner, check }: Problem["finding"]): string {
  return `${object.namespace}/${owner.kind}/${owner.name}/${check}`;
}

/** Finds the open problem by its own id, or by that of one of its owners. */
export function openProblem({ state, view: { finding: id } }: Pick<Page, "state" | "view">): Problem | undefined {
  const problems = id === "" ? [] : (state.findings?.problems ?? []);
  return (
    problems.find((problem) => problem.id === id) ??
    problems.find(({ finding, members }) => ownerIdOf(finding) === id || members.some((member) => member.id === id))
  );
}

export function matches({ view }: Page, ...texts: readonly (string | null | undefined)[]): boolean {
  return texts.join(" ").toLowerCase().includes(view.q.trim().toLowerCase());
}

interface Section {
  readonly id: string;
  readonly title: string;
  readonly note: string;
  /** Replaces missing content. */
  readonly empty: string;
}

/** A list with its heading. A filter hides sections without a match, except for the one that the page is about. */
export function section({ view }: Page, { id, title, note, empty }: Section, content: Content): Content {
  const isMain = view.show === id || (view.q !== "" && id === "stuck");
  if (view.q && !content && !isMain) return false;
  const heading: Html = isMain ? html`<h1 id="${id}" tabindex="-1">${title}</h1>` : html`<h2 id="${id}">${title}</h2>`;
  return html`<section id="${id}-section" aria-labelledby="${id}"><div class="head">${heading}<span class="soft">${note}</span></div>
    ${content || html`<p class="empty">${view.q ? `No match for "${view.q}" here.` : empty}</p>`}</section>`;
}
