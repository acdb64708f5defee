// Defines which alerts mute which. A rule can only compare labels that both alerts carry, so besides the cluster and
// the severity, these are the ones that matter:
//
// - Alerts from a program's own metrics, such as WatchStalled, have `namespace`, `job`, `program` and `program_id`.
//   Those about one controller, such as ControllerStopped, also have `controller`.
// - The sidecar's cache alerts, such as CacheStalled and CacheLagging, have `target` and `program_id`.
// - The sidecar's ControllerNotAnswering has `program` and `program_id`.
// - WriteLoop has `program_id`, and has `controller` only if a library reported the loop.
// - LeaderMissing has the Lease's `namespace` and `owner_name`, and `program_id`. TargetDown has only `target`.
//
// The sidecar doesn't know the name that a program exports, so most rules compare `program_id`.
import { type Matcher, alertNamed, hasSeverity } from "./matchers.ts";

/** An inhibition rule of Alertmanager: while a `source` alert fires, it mutes the `target` alerts that it explains. */
export interface Inhibition {
  readonly source: readonly Matcher[];
  readonly target: readonly Matcher[];
  /**
   * Labels that both alerts must share, besides the cluster. A source has no owner labels, so it inhibits every team's
   * alerts.
   */
  readonly equal?: readonly string[];
}

/** An alert that the user has lowered to `info` notifies nobody, so it must not hide another. */
const NOTIFIES: Matcher = ["severity", "!~", "info"];
/** Required on the source, because Alertmanager treats a label that is missing from both alerts as equal. */
const HAS_PROGRAM: Matcher = ["program_id", "=~", ".+"];
const WARNING: Matcher = hasSeverity("warning");
const PAGES: Matcher = hasSeverity("critical");

/** The symptoms of a controller that isn't working: its queue fills up, and its workers may be stuck. */
const OF_IDLE_CONTROLLER = "WorkerHung|QueueNotDraining";
const OF_STALE_CACHE = "CacheLagging|WatchLagging|WatchFailing|StaleSkips";

/**
 * Keeps a fault that has already paged from also sending warnings about its symptoms.
 *
 * If a program's watch stalls, on-call gets a page. Its reconciles are skipped too, and that warning would go to the
 * team's receiver, where grouping can't merge it with the page. Each rule applies within one program, and none hides a
 * page. Only list a symptom that ends together with its cause, or it will notify after the fix. That rules out
 * ReconcileErrors, StaleReads, EventsLost and JobsBlocked.
 */
export const inhibitions: readonly Inhibition[] = [
  {
    source: [alertNamed("(WatchStalled|CacheStalled|CacheNeverSynced|ControllerDown)"), HAS_PROGRAM, PAGES],
    target: [alertNamed(`(ControllerNotAnswering|${OF_STALE_CACHE}|${OF_IDLE_CONTROLLER})`), WARNING],
    equal: ["program_id"],
  },
  {
    source: [alertNamed("ControllerNotAnswering"), HAS_PROGRAM, PAGES],
    target: [alertNamed(`(${OF_STALE_CACHE}|${OF_IDLE_CONTROLLER})`), WARNING],
    equal: ["program_id"],
  },
  // These know that the program should be running, so a warning that it may have been removed on purpose would mislead.
  {
    source: [alertNamed("(ControllerDown|ControllerNotAnswering)"), HAS_PROGRAM, NOTIFIES],
    target: [alertNamed("ControllerGone"), WARNING],
    equal: ["program_id"],
  },
  // A page about one controller only explains that controller's queue and workers. Others may have their own faults.
  {
    source: [alertNamed("ControllerStopped"), HAS_PROGRAM, PAGES],
    target: [alertNamed(`(${OF_IDLE_CONTROLLER})`), WARNING],
    equal: ["program_id", "controller"],
  },
  // When a warning escalates to critical, mute the warning, so that it isn't announced as resolved. This compares
  // `program`, because there's one such alert per `program`. Several of the sidecar's names can share a `program_id`,
  // and a page about one mustn't mute a warning about another.
  {
    source: [alertNamed("ControllerNotAnswering"), PAGES],
    target: [alertNamed("ControllerNotAnswering"), WARNING],
    equal: ["program"],
  },
  // The sidecar's warnings have no namespace, so the routes may send them to another team than the program's own.
  {
    source: [alertNamed("CacheLagging"), HAS_PROGRAM, NOTIFIES],
    target: [alertNamed("(WatchLagging|StaleSkips)"), WARNING],
    equal: ["program_id"],
  },
  // A library that skips reconciles because of a late cache always raises both alerts, a minute apart.
  {
    source: [alertNamed("StaleSkips"), HAS_PROGRAM, NOTIFIES],
    target: [alertNamed("WatchLagging"), WARNING],
    equal: ["program_id"],
  },
  // If a library and the sidecar both see a loop, the library's alert names the controller.
  {
    source: [alertNamed("WriteLoop"), HAS_PROGRAM, NOTIFIES, ["controller", "=~", ".+"]],
    target: [alertNamed("WriteLoop"), WARNING, ["controller", "!~", ".+"]],
    equal: ["program_id"],
  },
  // A crashed process loses both its lease and its metrics. Only for these names do we know that a lease and a target
  // are the same program.
  ...["kube-controller-manager", "kube-scheduler"].map((name): Inhibition => ({
    source: [alertNamed("LeaderMissing"), NOTIFIES, ["owner_name", "=", name]],
    target: [alertNamed("TargetDown"), WARNING, ["target", "=", name]],
  })),
];

const FOREIGN: Matcher = ["alertname", "!~", "Stalewatch.+"];
const INFO_INHIBITOR: Matcher = ["alertname", "=", "InfoInhibitor"];

/** Replaces kube-prometheus-stack's defaults, which would mistake alerts about two Jobs or programs of a namespace for one problem. */
export const stackInhibitions: readonly Inhibition[] = [
  {
    source: [hasSeverity("critical")],
    target: [["severity", "=~", "warning|info"], FOREIGN],
    equal: ["namespace", "alertname"],
  },
  { source: [hasSeverity("warning")], target: [hasSeverity("info"), FOREIGN], equal: ["namespace", "alertname"] },
  { source: [INFO_INHIBITOR], target: [hasSeverity("info"), FOREIGN], equal: ["namespace"] },
  { source: [], target: [INFO_INHIBITOR] },
];
