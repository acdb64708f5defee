import { type Conclusion, conclusionOf } from "../../base/index.ts";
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
  /** A last line, such as a link to the details. */
  readonly more?: (view: View) => Content;
}

/** Something that needs attention. The total counts these, and the worst one is the page's summary. */
export interface Problem extends Summary {
  /** Stays the same while the problem lasts. */
  readonly id: string;
  /** Whether it passes the filter and belongs to the selected namespace. */
  matches(page: Pick<Page, "view">): boolean;
  /** Describes only its objects that pass the filter. */
  filtered?(page: Pick<Page, "view">): Summary;
  /** The list with its details, which its row links to. */
  readonly list: string;
  /** Replaces the usual row. Problems with the same key share a row, so it must name them all. */
  readonly row?: { readonly key: string; render(page: Page): Content };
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
  problems?(state: S): readonly Problem[];
  /** What it should know but doesn't, which rules out an all-clear. */
  unknowns?(state: S): readonly Summary[];
  counters?(state: S): readonly Counter[];
  /** Reasons why it is incomplete. */
  notes?(state: S): readonly string[];
}

/** What a page with findings adds: a user can open them, link to them and select their namespace. */
export interface FindingList<S extends PageState> {
  /** The entry that the view has opened. Unless `isExact`, the linked one is gone, and this is another of the same workload. */
  opened(page: Pick<Page<S>, "state" | "view">): { readonly id: string; readonly isExact: boolean } | undefined;
  /** Replaces the page while an entry is open. */
  detail(page: Page<S>): Content;
  /** The namespaces that a user can select. */
  namespaces(state: S): readonly string[];
  /** How many problems the server has left out, and how many of those match its view. */
  omitted(state: S): { readonly all: number; readonly matching: number };
  /** Restores the entries that the server packed in the fields of an event. */
  unpack(fields: Partial<S>): Partial<S>;
}

/** The page of one kind of process. */
export interface Layout<S extends PageState = PageState> {
  /** How a sentence about the process begins. */
  readonly name: string;
  /** Critical problems come first. Apart from that, problems keep the order of the first section that has them. */
  readonly sections: readonly Section<S>[];
  readonly findings?: FindingList<S>;
  /** Restores a lost connection. */
  readonly reconnect?: string;
  /** Returns why this process may not show the cluster as it is now. */
  ownProblem(state: S): string | undefined;
  allClear(state: S): Pick<Summary, "headline" | "why">;
}

/** What the page says about the cluster. Its headline, its title and its total all come from here. */
export interface Assessment {
  readonly conclusion: Conclusion;
  /** Worst first. */
  readonly problems: readonly Problem[];
  /** Includes the problems that don't fit on the page. */
  readonly total: number;
  readonly summary: Summary;
  /** Whether the summary describes something that isn't known, instead of a problem or an all-clear. */
  readonly isUnknown: boolean;
}

export function assess(layout: Layout, state: PageState): Assessment {
  const all = layout.sections.flatMap((section) => section.problems?.(state) ?? []);
  const problems = Array.from(Map.groupBy(all, ({ id }) => id).values(), ([first]) => first as Problem).toSorted(
    (a, b) => Number(b.tone === "critical") - Number(a.tone === "critical"),
  );
  const total = problems.length + (layout.findings?.omitted(state).all ?? 0);
  const outage = state.outage ? [outageSummary(state.outage)] : [];
  const unknowns = [
    ...outage,
    ...(layout.ownProblem(state) === undefined ? [] : [OUT_OF_DATE]),
    ...layout.sections.flatMap((section) => section.unknowns?.(state) ?? []),
  ];
  const conclusion = conclusionOf({ hasProblem: total > 0, unknowns: unknowns.map(({ headline }) => headline) });
  const [summary = { tone: "ok", ...layout.allClear(state) }] = [...outage, ...problems, ...unknowns];
  return { conclusion, problems, total, summary, isUnknown: conclusion === "unknown" && outage.length === 0 };
}

const OUT_OF_DATE: Summary = {
  tone: "warning",
  headline: "The state of the cluster is unknown",
  why: "This process is not aware of any problems, but its data is out of date.",
  next: { text: "Check the connection and the permissions.", command: "stalewatch doctor" },
};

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
