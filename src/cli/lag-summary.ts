import { type Evidence, oneLine, pluralize, type Conclusion, conclusionOf } from "../library/base/index.ts";
import { NEVER_READS_SECRETS } from "../library/kube/index.ts";
import { type CachesReport, type CacheView, isUnmeasurable, isWatchCache } from "../library/status/index.ts";
import { isMeasured, type TargetView } from "../lag/targets/index.ts";

// Sums up the result of `stalewatch lag`. The summary line and the exit code share one conclusion, so they can't disagree.
//
// One stale cache is a problem. An all-clear takes more: if a target is down, for example, the conclusion is
// `unknown` even though every cache that we did measure is fresh.

export interface Measurement {
  readonly report: CachesReport;
  /** Undefined if the sidecar did not list them. */
  readonly targets: readonly TargetView[] | undefined;
  /** Whether a Manager has responded instead of a sidecar, so that the target "self" is the user's controller. */
  readonly isManager?: boolean;
}

/** The most urgent state first. */
export const STATES: readonly CacheView["state"][] = [
  "stalled",
  "lagging",
  "rewind",
  "never_synced",
  "unknown",
  "stopped",
  "fresh",
  "following",
];

/** The longest list of processes. Beyond that, the last entry counts the rest. */
const MAX_NAMES = 5;

export function isHealthy({ state }: CacheView): boolean {
  return state === "fresh" || state === "following";
}

/**
 * If one of our own caches has never synced, that only means that we lack a permission, so it doesn't count as stale.
 */
function isStale({ target, state }: CacheView): boolean {
  return state === "lagging" || state === "stalled" || (state === "never_synced" && target !== "self");
}

/** Whether we can't tell if the cache is stale. That includes states that only a newer sidecar knows. */
export function isUnknown(cache: CacheView): boolean {
  return !isHealthy(cache) && !isStale(cache) && !isUnmeasurable(cache) && cache.state !== "stopped";
}

export function lagEvidence({ report: { caches, outage }, targets }: Measurement): Evidence {
  // Our own unknown caches say nothing about a target, so they block an all-clear only if no cache is healthy.
  const unknown = caches.filter((cache) => isUnknown(cache) && (cache.target !== "self" || !caches.some(isHealthy)));
  const measurable = caches.filter((cache) => !isUnmeasurable(cache));
  const unmeasured = targets?.filter((target) => !isMeasured(target, targets, measurable));
  return {
    hasProblem: caches.some(isStale),
    unknowns: [
      ...(outage ? [outage.message] : []),
      ...(unknown.length > 0 ? [`the state of ${pluralize(unknown.length, "cache")} is unknown`] : []),
      ...(unmeasured?.map(({ name }) => oneLine(`target ${name} is not measured`)) ?? [
        "the sidecar did not list its targets",
      ]),
    ],
  };
}

/** Returns each limit of the measurement that does not change the conclusion, once. */
export function notesAbout({ report: { caches }, isManager }: Measurement): readonly string[] {
  const unmeasurable = caches.filter(isUnmeasurable);
  const reasons = caches.flatMap(({ state, message }) => (state === "following" && message) || []);
  return [
    ...(unmeasurable.length > 0
      ? [`the lag of secrets in ${processesOf(unmeasurable, isManager)} is not measured: ${NEVER_READS_SECRETS}`]
      : []),
    ...new Set(reasons),
  ];
}

/** One line: what is stale, what is not known, and what was measured. */
export function summaryOf(measurement: Measurement): string {
  const { report, targets, isManager } = measurement;
  const caches = report.caches.filter((cache) => !isUnmeasurable(cache));
  const counts = [...Map.groupBy(caches, ({ state }) => state)]
    .toSorted(([a], [b]) => STATES.indexOf(a) - STATES.indexOf(b))
    .map(([state, group]) => {
      const isProblem = group.some((cache) => isStale(cache) || isUnknown(cache));
      return `${group.length} ${state}${isProblem ? ` in ${processesOf(group, isManager)}` : ""}`;
    });
  const missing = targets
    ?.filter(({ name, up }) => !up || caches.every(({ target }) => target !== name))
    .map(({ name }) => name) ?? ["the sidecar's targets"];
  const covered = caches.filter(({ target }) => !missing.includes(target));
  const sentences = [
    `${chooseHeadline(conclusionOf(lagEvidence(measurement)), caches)}${counts.length > 0 ? `: ${counts.join(", ")}` : ""}.`,
    ...(covered.length > 0 && !report.outage ? [`Covers ${coverageOf(covered, isManager)}.`] : []),
    ...(missing.length > 0 ? [`Not measured: ${listOf(missing)}.`] : []),
  ];
  return `${oneLine(sentences.join(" "))}\n`;
}

function chooseHeadline(conclusion: Conclusion, caches: readonly CacheView[]): string {
  if (conclusion === "unknown") return "Cannot determine whether caches are stale";
  if (conclusion === "fine") return caches.length > 0 ? "No stale caches found" : "No caches found";
  const { length: stale } = caches.filter(isStale);
  return `${stale} of ${pluralize(caches.length, "cache")} ${stale === 1 ? "is" : "are"} stale`;
}

function coverageOf(caches: readonly CacheView[], isManager: boolean | undefined): string {
  return `${caches.every(({ target }) => target === "self") ? "only " : ""}${processesOf(caches, isManager)}`;
}

/** Targets come first, because they are what the user asks about. */
function processesOf(caches: readonly CacheView[], isManager: boolean | undefined): string {
  if (isManager) return "the controller";
  const sorted = caches.toSorted((a, b) => Number(a.target === "self") - Number(b.target === "self"));
  return listOf([...new Set(sorted.map(processOf))]);
}

function processOf(cache: CacheView): string {
  if (isWatchCache(cache)) return "the API server";
  return cache.target === "self" ? "Stalewatch itself" : cache.target;
}

/** `a, b and c`. */
function listOf(names: readonly string[]): string {
  const shown =
    names.length > MAX_NAMES ? [...names.slice(0, MAX_NAMES - 1), `${names.length - MAX_NAMES + 1} more`] : names;
  return [shown.slice(0, -1).join(", "), shown.at(-1)].filter(Boolean).join(" and ");
}
