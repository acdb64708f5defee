import type { Content, Tone } from "./html.ts";
import type { PageState } from "./state.ts";
import type { Page, View } from "./view.ts";

// A layout and its sections run on the server and in the browser, so they import only types from other code.

/** The top of the page: the worst problem, why it happens, and what to type. */
export interface Summary {
  readonly tone: Tone;
  readonly headline: string;
  readonly why: string;
  /** Follows `why`, such as lines of a log. */
  readonly quote?: Content;
  readonly next?: { readonly text: string; readonly command?: string | null | undefined } | undefined;
  readonly since?: string | null;
  /** Lets a section leave out what is at the top already. */
  readonly id?: string;
  /** A last line, such as a link to the details. */
  readonly more?: (view: View) => Content;
}

/** `id` names the list that it leads to. */
type Counter = readonly [id: string, name: string, count: number, tone: Tone, note: string];

/** One topic of the page. `S` has the fields of the state that it reads. */
export interface Section<S extends PageState = PageState> {
  /** `top` is below the summary, the others are two columns below that. A section with a problem moves to the top of the wide one. */
  readonly place?: "top" | "wide" | "narrow";
  render?(page: Page<S>, summary?: Summary): Content;
  /** Its lists that `?show=` shows alone, by their ids. */
  lists?(page: Page<S>): Readonly<Record<string, () => Content>>;
  /** Its problems, worst first. */
  summaries?(state: S): readonly Summary[];
  counters?(state: S): readonly Counter[];
  /** Reasons why it is incomplete. */
  notes?(state: S): readonly string[];
}

/** The list of findings that a user can open, filter and link to. */
export interface FindingList<S extends PageState> {
  entries(state: S): readonly { readonly id: string; readonly headline: string }[];
  /** The id of the entry that the view has opened. */
  opened(page: Pick<Page<S>, "state" | "view">): string | undefined;
  /** Replaces the page while an entry is open. */
  detail(page: Page<S>): Content;
  /** Replaces the summary while there is a filter. */
  matches(page: Page<S>): Content;
  /** Why the entry of a link is missing. */
  notListed(state: S): string;
  title(state: S): string | undefined;
  /** The new state with the old entries, while a user reads them. */
  held(state: S, before: S): S;
  /** The state as the server sends it, with entries that compress better. */
  pack(state: S): S;
  /** Restores the entries in the fields of an event. */
  unpack(fields: Partial<S>): Partial<S>;
}

/** The page of one kind of process. */
export interface Layout<S extends PageState = PageState> {
  /** How a sentence about the process begins. */
  readonly name: string;
  /** Of two problems with the same tone, that of the earlier section is the summary. */
  readonly sections: readonly Section<S>[];
  readonly findings?: FindingList<S>;
  /** Restores a lost connection. */
  readonly reconnect?: string;
  /** Returns why this process may not show the cluster as it is now. */
  ownProblem(state: S): string | undefined;
  allClear(state: S): Pick<Summary, "headline" | "why">;
}

/** Never returns "all clear" while this process cannot see the cluster. */
export function chooseSummary(layout: Layout, state: PageState): Summary {
  if (state.outage) return outageSummary(state.outage);
  const candidates = layout.sections.flatMap((section) => section.summaries?.(state) ?? []);
  const worst = candidates.find(({ tone }) => tone === "critical") ?? candidates[0];
  if (worst) return worst;
  if (layout.ownProblem(state) === undefined) return { tone: "ok", ...layout.allClear(state) };
  return {
    tone: "warning",
    headline: "The state of the cluster is unknown",
    why: "This process is not aware of any problems, but its data is out of date.",
    next: { text: "Check the connection and the permissions.", command: "stalewatch doctor" },
  };
}

export const MAY_BE_OUTDATED = "New problems may be missing here, and fixed ones may still be listed.";

/** Comes before all other problems, because a user needs the API server to confirm and fix them. */
export function outageSummary({ server, since, until, error }: NonNullable<PageState["outage"]>): Summary {
  if (until !== null) {
    const why = `${server} is responding again, and the caches are catching up. ${MAY_BE_OUTDATED}`;
    return { tone: "warning", headline: "The API server was unavailable", why };
  }
  return {
    tone: "critical",
    headline: "The API server is unavailable",
    why: `Requests to ${server} fail: ${error}. ${MAY_BE_OUTDATED}`,
    since,
    next: { text: "Check the API server, etcd and the network.", command: "kubectl get --raw '/readyz?verbose'" },
  };
}

export function runbook(alert: string): Summary["next"] {
  return { text: "Read how to confirm and fix it.", command: `stalewatch explain ${alert}` };
}
