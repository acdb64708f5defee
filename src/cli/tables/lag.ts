import { compareText, formatDuration } from "../../runtime/base/index.ts";
import type { CachesAnswer, CacheView, DelayView } from "../../runtime/status/index.ts";
import { pluralOf } from "../../monitor/evaluation/index.ts";
import { colored, renderTable } from "../output.ts";
import type { Style, Terminal } from "../terminal.ts";

/** The most urgent state first. */
const STATES: readonly CacheView["state"][] = [
  "stalled",
  "lagging",
  "rewind",
  "never_synced",
  "unknown",
  "stopped",
  "fresh",
];

const COLORS: Readonly<Record<string, Style>> = {
  stalled: "red",
  lagging: "red",
  rewind: "yellow",
  never_synced: "yellow",
  unknown: "yellow",
};

const DELAYS: Readonly<Record<DelayView["delay"], string>> = {
  cronjob_schedule: "CronJob due -> Job created",
  job_start: "Job created -> started",
  job_completion: "last pod finished -> Job complete",
  observed_generation: "spec changed -> observed",
};

const UNKNOWN = "<unknown>";

/** Renders the lag of each cache, the most urgent one first, and the delays of controllers. */
export function renderLag(
  { caches, delays }: Pick<CachesAnswer, "caches" | "delays">,
  terminal: Pick<Terminal, "color">,
): string {
  const table = caches.length > 0 ? renderCaches(caches, terminal) : "No caches found.\n";
  return delays.length > 0 ? `${table}\n${renderDelays(delays)}` : table;
}

function renderCaches(caches: readonly CacheView[], terminal: Pick<Terminal, "color">): string {
  const rows = caches.toSorted(byUrgency).map((cache) => {
    const { target, name, state, lagLowerBoundSeconds: min, lagUpperBoundSeconds: max, eventsBehind, message } = cache;
    return [target, name, pluralOf(cache), state, rangeOf(min, max), String(eventsBehind ?? UNKNOWN), message ?? ""];
  });
  return renderTable(
    ["TARGET", "NAME", "RESOURCE", "STATE", "LAG", "MISSED", "WHY"],
    rows,
    colored(terminal, "STATE", COLORS),
  );
}

function byUrgency(a: CacheView, b: CacheView): number {
  return (
    STATES.indexOf(a.state) - STATES.indexOf(b.state) ||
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
