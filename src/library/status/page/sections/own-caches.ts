import { pluralize, spacedDuration } from "../../../base/index.ts";
import { badge, type Content, html, type Html } from "../html.ts";
import { type Problem, runbook, type Section } from "../layout.ts";
import type { ManagerState, PageCache } from "../state.ts";
import { foldedUnlessFiltered, type Page, section } from "../view.ts";
import { matchesCache, sentence, type StaleCache, staleCaches } from "./caches.ts";

/** A controller has a cache per type and namespace. More healthy ones would push the other sections off the screen. */
const SHOWN_HEALTHY = 8;

/** The caches of a Manager. Its only evidence is its own watches and writes. */
export const ownCachesSection: Section<ManagerState> = {
  place: "wide",
  render: renderCaches,
  lists: (page) => ({ caches: () => renderCaches(page) }),
  problems: (state) => staleCaches(state.caches).map((cache) => problemOf(cache, state)),
  counters({ caches }) {
    const stale = staleCaches(caches);
    return [["caches", "Stale caches", stale.length, stale[0]?.tone ?? "ok", `of ${caches.length}`]];
  },
};

function problemOf(cache: StaleCache, state: ManagerState): Problem {
  const { tone, resource, verb, message, lower, reason = "late", remedy } = cache;
  // Any other reason names the cause, which says more than a wait.
  const wait = reason === "late" || reason === "silent" ? longWaitText(resource, lower ?? 0, state) : undefined;
  const evidence = wait ?? message;
  const why = wait
    ? "The controller skips reconciling an object until the cache contains its last write for that object."
    : `Controllers of this process ${reason === "late" ? "see changes late" : "miss changes"}.`;
  return {
    id: `cache/${resource}`,
    list: "caches",
    matches: (page) => matchesCache(page, cache),
    tone,
    headline: `The cache of ${resource} ${verb}${evidence ? `: ${evidence}` : ""}`,
    why: remedy ? `${why} ${sentence(remedy)}` : why,
    // The runbooks about caches need a sidecar.
    next: runbook(reason === "late" ? "StalewatchStaleSkips" : "StalewatchWatchStalled"),
  };
}

/**
 * The state outlasts the wait that has proved it, so a wait within the budget would understate the lag. A wait beyond the lower bound would
 * overstate it: when it can't tell, a key waits for the next bookmark.
 */
function longWaitText(
  resource: string,
  lowerSeconds: number,
  { ownControllers, process }: ManagerState,
): string | undefined {
  const [longest] = ownControllers
    .flatMap(({ name, skips }) => skips.map((skip) => ({ name, ...skip })))
    .filter((skip) => skip.resource === resource && skip.waitSeconds > (process.lagBudgetSeconds ?? 0))
    .filter((skip) => Math.floor(skip.waitSeconds) <= lowerSeconds)
    .toSorted((a, b) => b.waitSeconds - a.waitSeconds);
  return longest && `controller ${longest.name} has waited ${spacedDuration(longest.waitSeconds)} for it`;
}

function renderCaches(page: Page): Content {
  const caches = page.state.caches.filter((cache) => matchesCache(page, cache));
  const stale = staleCaches(caches);
  const others = caches.filter((cache) => staleCaches([cache]).length === 0);
  const failing = others.filter(({ own }) => own?.lastError || !own?.synced);
  const healthy = others.filter((cache) => !failing.includes(cache));
  const isFolded = healthy.length > SHOWN_HEALTHY;
  const rows = [
    ...stale.map((cache) => row(cache, badge(cache.tone, cache.state), cache.message)),
    ...failing.map((cache) => row(cache, badge("warning", cache.own?.synced ? "failing" : "not synced"))),
  ];
  const healthyRows = healthy.map((cache) => row(cache, html`<span class="soft">synced</span>`));
  const shown = isFolded ? rows : [...rows, ...healthyRows];
  return section(
    page,
    {
      id: "caches",
      title: "Caches",
      note: "The version that each cache has reached",
      empty: "No cache has started yet.",
    },
    caches.length > 0 && [
      shown.length > 0 && table(shown),
      isFolded &&
        foldedUnlessFiltered(page, "synced-caches", pluralize(healthy.length, "synced cache"), table(healthyRows)),
    ],
  );
}

function row({ resource, own, reason }: PageCache, status: Html, explanation?: string | null): Html {
  const lines = [reason && `Reason: ${reason}.`, explanation && sentence(explanation), own?.lastError].filter(Boolean);
  return html`<tr><td><b>${resource}</b></td><td data-label="State">${status}</td>
    <td class="num" data-label="Objects">${own?.objects}</td><td class="num" data-label="resourceVersion">${own?.version || "none"}</td></tr>
    ${lines.length > 0 && html`<tr class="tell"><td colspan="4" class="wide">${lines.join(" ")}</td></tr>`}`;
}

function table(rows: readonly Html[]): Html {
  return html`<table class="table"><thead><tr><th scope="col">Cache</th><th scope="col">State</th><th scope="col" class="num">Objects</th>
    <th scope="col" class="num">resourceVersion</th></tr></thead><tbody>${rows}</tbody></table>`;
}
