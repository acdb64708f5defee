// Prints the cache and delay tables of `stalewatch lag`.
//
// Lag is only known as a range, so a cell may read "2-5s", ">=30s" or "<unknown>". By default, healthy caches are left
// out, and caches with a common cause share a row: a failed scrape shows as one row for "12 types". --all lists each
// one.
import { compareText, formatDuration } from "../../library/base/index.ts";
import {
  type CachesReport,
  type CacheView,
  type DelayView,
  isUnmeasurable,
  isWatchCache,
} from "../../library/status/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import { isHealthy, isUnknown, type Measurement, STATES } from "../lag-summary.ts";
import { colored, renderTable } from "../output.ts";
import type { Style, Terminal } from "../terminal.ts";

const COLORS: Readonly<Record<string, Style>> = {
  stalled: "red",
  lagging: "red",
  rewind: "yellow",
  never_synced: "yellow",
  unknown: "yellow",
};

/** For a cache without a message of its own. */
const WHY: Readonly<Record<CacheView["state"], string>> = {
  stalled: "it is not receiving changes, so its watch is dead",
  lagging: "the lag exceeds --lag-budget",
  rewind: "it may contain changes that an etcd restore removed",
  never_synced: "it has not completed its first list",
  unknown: "its lag has not been measured yet",
  stopped: "its informer has stopped, or its process is a standby",
  following: "no recent read proves that it is fresh",
  fresh: "",
};

const DELAYS: Readonly<Record<DelayView["delay"], string>> = {
  cronjob_schedule: "CronJob due -> Job created",
  job_start: "Job created -> started",
  job_completion: "last pod finished -> Job complete",
  observed_generation: "spec changed -> observed",
};

const UNKNOWN = "<unknown>";

/** The library's name for its caches. Further caches of a type add their scope. */
const LIBRARY_NAME = /^stalewatch(?=$|[:?#])/;

/** Names a cache of the library after the controllers that read its type, because "stalewatch" would look like Stalewatch itself. */
export function withControllerNames({ report, targets = [], isManager }: Measurement): CachesReport {
  const caches = report.caches.map((cache) => {
    if (isManager) return { ...cache, name: cache.name.replace(LIBRARY_NAME, "controller") };
    const target = targets.find(({ name }) => name === cache.target);
    if (!target || !LIBRARY_NAME.test(cache.name)) return cache;
    const isOfType = ({ group, resource }: Pick<CacheView, "group" | "resource">): boolean =>
      group === cache.group && resource === cache.resource;
    const controllers = target.staleSyncSkips.filter(isOfType).map(({ controller }) => controller);
    const { length: sameType } = report.caches.filter((other) => other.target === cache.target && isOfType(other));
    // The metrics do not say which controller reads which of several caches.
    const isClear = controllers.length === 1 || (controllers.length > 1 && sameType === 1);
    const name = isClear ? controllers.toSorted(compareText).join(",") : cache.target;
    return { ...cache, name: cache.name.replace(LIBRARY_NAME, () => name) };
  });
  return { ...report, caches };
}

/** Renders the lag of each cache, the most urgent one first, and the delays of controllers. */
export function renderLag(
  { caches, delays }: Pick<CachesReport, "caches" | "delays">,
  terminal: Pick<Terminal, "color">,
): string {
  const groups = caches.toSorted(byUrgency).map((cache): Group => [cache]);
  return renderTables(groups, delays, terminal);
}

/** Like `renderLag`, without the caches that the summary, a note or the warning about an outage covers. May be empty. */
export function renderLagBriefly({ caches, delays, outage }: CachesReport, terminal: Pick<Terminal, "color">): string {
  const shown = caches.filter((cache) => !isHealthy(cache) && !isUnmeasurable(cache) && !(outage && isUnknown(cache)));
  return renderTables(groupByCause(shown.toSorted(byUrgency)), delays, terminal);
}

function renderTables(
  groups: readonly Group[],
  delays: readonly DelayView[],
  terminal: Pick<Terminal, "color">,
): string {
  return [
    ...(groups.length > 0 ? [renderCaches(groups, terminal)] : []),
    ...(delays.length > 0 ? [renderDelays(delays)] : []),
  ].join("\n");
}

function renderCaches(groups: readonly Group[], terminal: Pick<Terminal, "color">): string {
  const caches = groups.flat();
  const table = renderTable(
    ["TARGET", "NAME", "RESOURCE", "STATE", "LAG", "MISSED", "WHY"],
    groups.map(rowOf),
    colored(terminal, "STATE", COLORS),
  );
  const lines = [
    ...(groups.length < caches.length ? ["Use --all to list each resource type."] : []),
    ...(caches.some((cache) => isWatchCache(cache) && cache.state === "lagging")
      ? [
          "The API server is behind etcd, so restarting controllers does not help. Next: stalewatch explain StalewatchApiServerStale",
        ]
      : []),
  ];
  return lines.length > 0 ? `${table}\n${lines.join("\n")}\n` : table;
}

type Group = readonly [CacheView, ...CacheView[]];

/** If more caches than this have the same explanation, they share a row. */
const MAX_SEPARATE_ROWS = 3;

/** A late API server, a failed scrape or a standby affects many caches in the same way. Their rows would bury that one cause. */
function groupByCause(caches: readonly CacheView[]): readonly Group[] {
  const groups = Map.groupBy(caches, (cache) => {
    const { target, name, state, message } = cache;
    return isWatchCache(cache) || state === "unknown" || state === "stopped"
      ? JSON.stringify([target, name, state, message])
      : cache;
  });
  return [...groups.values()].flatMap((group): readonly Group[] =>
    group.length > MAX_SEPARATE_ROWS ? [group as [CacheView]] : group.map((cache) => [cache]),
  );
}

/** The range of a group contains the ranges of all its caches. */
function rowOf(group: Group): readonly string[] {
  const [first] = group;
  const { target, name, state, message } = first;
  const min = combined(group, "lagLowerBoundSeconds", (all) => Math.min(...all));
  const max = combined(group, "lagUpperBoundSeconds", (all) => Math.max(...all));
  const missed = combined(group, "eventsBehind", (all) => all.reduce((sum, one) => sum + one));
  // A stalled cache with selectors may be missing no change.
  const lag =
    state === "stalled" && min === 0 && max !== null ? `<=${seconds(rounded(max, Math.ceil))}` : rangeOf(min, max);
  const resource = group.length > 1 ? `${group.length} types` : pluralOf(first);
  // A newer sidecar may know more states.
  const why = (isHealthy(first) ? null : message) ?? (Object.hasOwn(WHY, state) ? WHY[state] : "");
  return [target, name, resource, state, lag, String(missed ?? UNKNOWN), why];
}

/** Unknown if any of the values is. */
function combined(
  group: Group,
  field: "lagLowerBoundSeconds" | "lagUpperBoundSeconds" | "eventsBehind",
  combine: (all: readonly number[]) => number,
): number | null {
  const values = group.map((cache) => cache[field]);
  return values.every((value) => value !== null) ? combine(values) : null;
}

function byUrgency(a: CacheView, b: CacheView): number {
  return (
    STATES.indexOf(a.state) - STATES.indexOf(b.state) ||
    Number(isWatchCache(b)) - Number(isWatchCache(a)) ||
    (b.lagLowerBoundSeconds ?? 0) - (a.lagLowerBoundSeconds ?? 0) ||
    compareText(a.target, b.target) ||
    compareText(a.resource, b.resource)
  );
}

function renderDelays(delays: readonly DelayView[]): string {
  const rows = delays.map((view) => {
    const { p50, p90, p99 } = view.percentiles;
    const ranges = [p50, p90, p99].map((range) => rangeOf(range.lowerBoundSeconds, range.upperBoundSeconds));
    return [DELAYS[view.delay] ?? view.delay, pluralOf(view), String(view.count), ...ranges];
  });
  return renderTable(["DELAY", "RESOURCE", "COUNT", "P50", "P90", "P99"], rows);
}

/** Rounds outwards, so that the range still contains the true value. */
function rangeOf(min: number | null, max: number | null): string {
  if (min === null || (max === null && min === 0)) return UNKNOWN;
  const lower = rounded(min, Math.floor);
  if (max === null) return `>=${seconds(lower)}`;
  const upper = rounded(max, Math.ceil);
  if (lower === upper) return seconds(lower);
  return upper < 60 ? `${lower}-${upper}s` : `${seconds(lower)}-${seconds(upper)}`;
}

function rounded(value: number, round: (value: number) => number): number {
  return value < 10 ? round(value * 10) / 10 : round(value);
}

function seconds(value: number): string {
  return value < 60 ? `${value}s` : formatDuration(value * 1_000);
}
