// Exports the failing objects, and the alerts that they raise.
//
// An operator may have 10,000 failing objects, so their own series are limited. The alerts don't depend on those: each
// type, namespace and team has its own series, and the rule only selects it and waits.
import type { LabelValues, SetGauge } from "../../library/base/index.ts";
import { causeLabel, messageLabel } from "../../cluster/findings/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import { needsRepair } from "../report.ts";
import type { LastSuccess } from "./judge-schedules.ts";
import {
  failingAlertInfo,
  failingAlertSince,
  failingSince,
  lastSuccess,
  omittedFailingObjects,
  withOwnerLabels,
} from "./metrics.ts";
import type { ListedFailure } from "./views.ts";

/** How many objects an alert names. */
const NAMED = 3;

export interface FailingSeriesOptions {
  readonly maxSeries: number;
  /** The keys of `--owner-labels`. */
  readonly ownerLabels?: readonly string[];
  /** Returns where this sidecar runs, for an alert's next step. */
  readonly location?: () => string;
}

/** `objects` has the most urgent ones first. */
export function publishFailing(set: SetGauge, objects: readonly ListedFailure[], options: FailingSeriesOptions): void {
  const { maxSeries, ownerLabels = [], location } = options;
  const ownSince = withOwnerLabels(failingSince, ownerLabels);
  const alertSince = withOwnerLabels(failingAlertSince, ownerLabels);
  const dated = objects.filter(({ sinceMs, silencedUntil }) => sinceMs !== undefined && silencedUntil === undefined);
  for (const one of dated.slice(0, maxSeries)) {
    const { metadata, reason, state, controller, teams, sinceMs = 0 } = one;
    const own = { name: causeLabel(metadata.name), reason, state, controller: causeLabel(controller) };
    set(ownSince, { ...scopeOf(one), ...teams, ...own }, sinceMs / 1_000);
  }
  set(omittedFailingObjects, {}, Math.max(0, dated.length - maxSeries));
  const alerting = dated.filter((one) => needsRepair(one) && !one.isOperatorProblem);
  const sidecar = location?.() ?? "";
  for (const group of Map.groupBy(alerting, (one) => JSON.stringify([scopeOf(one), one.teams])).values()) {
    const first = group[0] as ListedFailure;
    // The alert's text is looked up by labels whose names don't depend on the user's settings.
    const identity = { ...scopeOf(first), owners: Object.values(first.teams).filter(Boolean).join(",") };
    const newest = group.toSorted((a, b) => newsMsOf(b) - newsMsOf(a));
    set(
      alertSince,
      { ...identity, ...first.teams, severity: first.state, sidecar },
      newsMsOf(newest[0] ?? first) / 1_000,
    );
    set(failingAlertInfo, { ...identity, objects: describe(newest) }, 1);
  }
}

export function publishSuccesses(set: SetGauge, successes: readonly LastSuccess[]): void {
  for (const { type, namespace, name, atMs } of successes)
    set(
      lastSuccess,
      { resource: pluralOf(type), object_kind: type.kind, namespace, name: causeLabel(name) },
      atMs / 1_000,
    );
}

/** A schedule counts from its last failed run. That's news even if the first one failed before Stalewatch was installed. */
function newsMsOf({ schedule, sinceMs = 0 }: ListedFailure): number {
  return schedule?.endMs ?? sinceMs;
}

function scopeOf({ resource, kind, metadata }: ListedFailure): LabelValues<string> {
  return { resource, object_kind: kind, namespace: metadata.namespace ?? "" };
}

/** Names the objects that began to fail last, with their reasons. Their messages stay out of metrics. */
function describe(newest: readonly ListedFailure[]): string {
  const named = newest.slice(0, NAMED).map(({ metadata, reason }) => `${metadata.name} (${reason})`);
  const more = newest.length > NAMED ? ` and ${newest.length - NAMED} more` : "";
  return messageLabel(named.join(", ") + more);
}
