import { pluralize, spacedDuration } from "../../../base/index.ts";
import { badge, type Content, html, type Html, type Tone } from "../html.ts";
import { type Problem, runbook, type Section } from "../layout.ts";
import type { PageCache, PageState } from "../state.ts";
import { foldedUnlessFiltered, matches, type Page, section } from "../view.ts";

export const cachesSection: Section = {
  place: "wide",
  render: renderCaches,
  lists: (page) => ({ caches: () => renderCaches(page) }),
  // A stale cache of this process is no fault of the cluster. It makes the state of the cluster unknown.
  problems: ({ caches }) => staleCaches(caches.filter(({ isServer, own }) => !isServer && !own)).map(cacheProblem),
  counters(state) {
    const caches = withOneServer(state.caches);
    const stale = staleCaches(caches);
    const unknown = caches.filter((cache) => !isHealthyCache(cache)).length - stale.length;
    const note = `of ${whoseCaches(caches)}${unknown > 0 ? `, ${unknown} unknown` : ""}`;
    return [["caches", "Stale caches", stale.length, stale[0]?.tone ?? "ok", note]];
  },
};

/** Counts caches, and says whose they are. Those of this process say nothing about any controller. */
function whoseCaches(caches: readonly PageCache[]): string {
  const own = caches.filter(({ target, isServer }) => target === "self" && !isServer).length;
  if (own === caches.length) return `Stalewatch's own ${own}`;
  return own === 0 ? `${caches.length}` : `${caches.length}, ${own} of them Stalewatch's own`;
}

export function isHealthyCache({ state }: Pick<PageCache, "state">): boolean {
  return state === "fresh" || state === "following";
}

/** A late API server makes everything else look late, so its summary comes before those of other sections. */
export const apiServerSection: Section = {
  problems({ caches }) {
    const server = serverCache(caches);
    if (!server || server.state === "fresh") return [];
    const { tone, why, alert } = LAGGING_SERVER;
    const isLagging = server.state === "lagging";
    const headline = `The API server's watch cache ${isLagging ? LAGGING_SERVER.verb : "is behind etcd"}`;
    return [
      {
        id: "api-server",
        list: "caches",
        matches: (page) => matchesCache(page, server, headline),
        tone: isLagging ? tone : "warning",
        headline,
        why: `Its lag for ${server.resource} is ${lagText(server)}. ${why}`,
        next: runbook(alert),
      },
    ];
  },
};

/** Returns the worst watch cache of the API server, which represents all that are behind. */
function serverCache(caches: readonly PageCache[]): PageCache | undefined {
  const [worst, ...others] = caches
    .filter(({ isServer }) => isServer)
    .toSorted((a, b) => Number(a.state === "fresh") - Number(b.state === "fresh") || (b.lower ?? 0) - (a.lower ?? 0));
  if (!worst || others.length === 0) return worst;
  return { ...worst, resource: `${worst.resource} and ${pluralize(others.length, "other type")}` };
}

function withOneServer(caches: readonly PageCache[]): readonly PageCache[] {
  const server = serverCache(caches);
  return server ? [server, ...caches.filter(({ isServer }) => !isServer)] : caches;
}

/** Returns why the caches of this process are not up to date. One that it can do without only counts while it is in use. */
export function ownCacheProblem(state: PageState, isNeeded: (resource: string) => boolean): string | undefined {
  const used = state.caches.filter(
    (cache) => cache.own && (isNeeded(cache.resource) || (cache.own.synced && cache.state !== "stopped")),
  );
  const unsynced = unsyncedCacheProblem(used);
  if (unsynced !== undefined) return unsynced;
  const budget = state.process.lagBudgetSeconds ?? 0;
  const cache = staleCaches(used)[0] ?? used.find(({ lower }) => (lower ?? 0) > budget);
  if (!cache) return undefined;
  const isServerBehind = state.caches.some((other) => other.isServer && other.resource === cache.resource);
  const cause = isServerBehind ? " The API server's watch cache is behind etcd." : "";
  return `The lag of its cache of ${cache.resource} is ${lagText(cache)}.${cause}`;
}

/** Returns why one of these caches of this process has not synced, or receives no updates. */
export function unsyncedCacheProblem(caches: readonly PageCache[]): string | undefined {
  if (caches.length === 0) return "Its caches have not started yet.";
  for (const { resource, own } of caches) {
    if (own?.lastError) return `It cannot update its cache of ${resource}: ${own.lastError}`;
    if (!own?.synced) return `Its cache of ${resource} has not synced yet.`;
  }
  return undefined;
}

function cacheProblem(cache: StaleCache): Problem {
  const { tone, target, resource, why, message, alert } = cache;
  return {
    id: `cache/${target}/${resource}`,
    list: "caches",
    matches: (page) => matchesCache(page, cache),
    tone,
    headline: headlineOf(cache),
    why: `${why} ${sentence(message ?? `the lag is ${lagText(cache)}`)}`,
    next: runbook(alert),
  };
}

function headlineOf(cache: StaleCache): string {
  return `The cache of ${cache.resource} in ${processOf(cache)} ${cache.verb}`;
}

export function matchesCache(page: Pick<Page, "view">, cache: PageCache, ...more: readonly string[]): boolean {
  const { target, resource, state, message, reason, remedy, own } = cache;
  const ifStale = staleCaches([cache]).flatMap((stale) => [headlineOf(stale), stale.why, stale.tone]);
  const status = own?.synced ? "synced" : undefined;
  return matches(
    page,
    target,
    processOf(cache),
    resource,
    state,
    status,
    message,
    reason,
    remedy,
    own?.lastError,
    ...ifStale,
    ...more,
  );
}

/** A name or an address at the start keeps its case. The text may already end with a period. */
export function sentence(text: string): string {
  return `${text.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase()).replace(/\.$/, "")}.`;
}

interface StaleState {
  readonly tone: Tone;
  /** Completes "The cache of pods in billing …". */
  readonly verb: string;
  readonly why: string;
  /** The alert whose runbook has the fix. */
  readonly alert: string;
}

/** Worst first. */
const STALE_STATES: Readonly<Record<string, StaleState>> = {
  stalled: {
    tone: "critical",
    verb: "has stalled",
    why: "It isn't receiving changes, so its watch is dead. Restart the process to fix it.",
    alert: "StalewatchCacheStalled",
  },
  never_synced: {
    tone: "critical",
    verb: "has never synced",
    why: "Controllers that need it do nothing.",
    alert: "StalewatchCacheNeverSynced",
  },
  rewind: {
    tone: "warning",
    verb: "is ahead of the API server",
    why: "It contains changes that an etcd restore removed. Restart the process.",
    alert: "StalewatchCacheStalled",
  },
  lagging: {
    tone: "warning",
    verb: "is stale",
    why: "Changes arrive late, so its controllers act on stale objects.",
    alert: "StalewatchCacheLagging",
  },
};

const LAGGING_SERVER: StaleState = {
  tone: "critical",
  verb: "is stale",
  why: "All controllers receive changes late, and restarting them does not help.",
  alert: "StalewatchApiServerStale",
};

export type StaleCache = PageCache & StaleState;

/** Worst first. A cache of this process that has never synced usually lacks an optional permission, which the notes name. */
export function staleCaches(caches: readonly PageCache[]): readonly StaleCache[] {
  return Object.entries(STALE_STATES).flatMap(([state, meaning]) =>
    caches
      .filter((cache) => cache.state === state && cache.own?.synced !== false)
      .map((cache) => ({ ...cache, ...(cache.isServer ? { ...LAGGING_SERVER, message: null } : meaning) }))
      .toSorted((a, b) => Number(b.isServer ?? false) - Number(a.isServer ?? false) || (b.lower ?? 0) - (a.lower ?? 0)),
  );
}

function processOf({ target, isServer }: PageCache): string {
  if (isServer) return "the API server";
  return target === "self" ? "this process" : target;
}

/** Both bounds, unless the lower one says nothing: a stalled cache with selectors may be missing no change. */
function lagText({ state, lower, upper }: PageCache): string {
  if (lower === null || (lower === 0 && upper === null)) return "unknown";
  if (state === "stalled" && lower === 0 && upper !== null) return `up to ${spacedDuration(upper)}`;
  if (upper === null) return `at least ${spacedDuration(lower)}`;
  return [...new Set([spacedDuration(lower), spacedDuration(upper)])].join(" to ");
}

function renderCaches(page: Page): Content {
  const { state } = page;
  const caches = withOneServer(state.caches.filter((cache) => matchesCache(page, cache)));
  const stale = staleCaches(caches);
  const fresh = caches.filter((cache) => cache.state === "fresh");
  const following = caches.filter((cache) => cache.state === "following");
  const others = caches.filter((cache) => !isHealthyCache(cache) && staleCaches([cache]).length === 0);
  const worst = spacedDuration(Math.max(0, ...fresh.map(({ upper }) => upper ?? 0)));
  const content = [
    stale.length > 0 && staleTable(stale, state.process.lagBudgetSeconds ?? 0),
    fresh.length > 0 &&
      foldedUnlessFiltered(
        page,
        "fresh-caches",
        `${pluralize(fresh.length, "fresh cache")}, with a lag of at most ${worst}`,
        cacheList(fresh),
      ),
    following.length > 0 &&
      foldedUnlessFiltered(
        page,
        "following-caches",
        `${pluralize(following.length, "following cache")}, with no known lag`,
        followingList(following),
      ),
    others.length > 0 &&
      foldedUnlessFiltered(
        page,
        "other-caches",
        `${pluralize(others.length, "cache")} with an unknown lag`,
        cacheList(others),
      ),
  ];
  const note = "How long each cache has been missing a change";
  return section(
    page,
    { id: "caches", title: "Caches", note, empty: "No cache has started yet." },
    caches.length > 0 && content,
  );
}

function cacheList(caches: readonly PageCache[]): Html {
  const items = caches.map((cache) => {
    return html`<li><span>${cache.resource} <span class="soft">in ${processOf(cache)}</span></span> <span class="soft">${cache.message ?? lagText(cache)}</span></li>`;
  });
  return html`<ul class="fresh">${items}</ul>`;
}

/** Their message is the same, and no fault of a cache. */
function followingList(caches: readonly PageCache[]): Html {
  const why = caches.find(({ message }) => message)?.message ?? "idle types are probed less often";
  return html`<p class="soft">${sentence(why)}</p>${cacheList(caches.map((cache) => ({ ...cache, message: cache.upper === null ? "no upper bound" : null })))}`;
}

/** One logarithmic scale up to an hour, so that rows can be compared. Returns percent. */
function onScale(seconds: number): number {
  return Math.min(100, Math.round((100 * Math.log1p(seconds / 2)) / Math.log1p(1_800)));
}

function staleTable(caches: readonly StaleCache[], budget: number): Html {
  const rows = caches.map(
    (cache) => html`<tr><td><b>${cache.resource}</b><span class="under">in ${processOf(cache)}</span></td>
      <td>${badge(cache.tone, cache.state.replace("_", " "))}</td><td class="num" data-label="Lag"><b>${lagText(cache)}</b></td>
      <td class="scale">${range(cache, budget)}</td><td>${trend(cache, budget)}</td></tr>
      <tr class="tell"><td colspan="5" class="wide">${cache.why} ${cache.message && sentence(cache.message)}</td></tr>`,
  );
  return html`<table class="table"><thead><tr><th scope="col">Cache</th><th scope="col">State</th><th scope="col" class="num">Lag</th>
    <th scope="col" class="scale"><span class="vh">Lag on a scale</span><svg class="range" aria-hidden="true">
      <text x="${onScale(budget)}%" y="15" text-anchor="middle">${spacedDuration(budget)} budget</text><text x="100%" y="15" text-anchor="end">1 h</text></svg></th>
    <th scope="col">Last 30 min</th></tr></thead><tbody>${rows}</tbody></table>`;
}

function range({ tone, lower, upper }: StaleCache, budget: number): Content {
  if (lower === null) return false;
  return html`<svg class="range ${tone}" aria-hidden="true"><line class="track" x2="100%" y1="10" y2="10"/>
    <line class="budget" x1="${onScale(budget)}%" x2="${onScale(budget)}%" y1="1" y2="19"/>
    <rect class="span" x="${onScale(lower)}%" width="${Math.max(2.5, onScale(upper ?? Infinity) - onScale(lower))}%" y="5" height="10" rx="3"/></svg>`;
}

/** The band between both bounds. The right edge is now, and a sample is one unit wide. */
function trend({ tone, history, lower, upper }: StaleCache, budget: number): Content {
  const points = [...history, { lowerBoundSeconds: lower, upperBoundSeconds: upper }].flatMap(
    ({ lowerBoundSeconds: low, upperBoundSeconds: high }, index) => {
      return low === null ? [] : { x: 60 - history.length + index, low, high: high ?? low };
    },
  );
  if (points.length === 0) return false;
  const top = Math.max(2 * budget, ...points.map(({ high }) => high));
  const y = (seconds: number): string => (31 - (30 * seconds) / top).toFixed(1);
  const highs = points.map(({ x, high }) => `${x} ${y(high)}`).join("L");
  const lows = points
    .map(({ x, low }) => `${x} ${y(low)}`)
    .toReversed()
    .join("L");
  return html`<svg class="trend ${tone}" viewBox="0 0 60 32" preserveAspectRatio="none" aria-hidden="true">
    <path class="band" d="M${highs}L${lows}Z"/><path class="edge" d="M${highs}"/><line class="budget" x2="60" y1="${y(budget)}" y2="${y(budget)}"/></svg>`;
}
