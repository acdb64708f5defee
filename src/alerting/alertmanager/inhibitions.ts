import { type Matcher, alertNamed, hasSeverity } from "./matchers.ts";

/** An inhibition rule of Alertmanager: while a `source` alert fires, it mutes the `target` alerts that it explains. */
export interface Inhibition {
  readonly source: readonly Matcher[];
  readonly target: readonly Matcher[];
  /** Labels that both alerts must share, besides the cluster. A source has no owner, so it inhibits the alerts of all teams. */
  readonly equal?: readonly string[];
}

/** An alert that the user has lowered to `info` notifies nobody, so it must not hide another. */
const NOTIFIES: Matcher = ["severity", "!~", "info"];
/** Alertmanager treats a label that both alerts lack as equal. */
const HAS_PROGRAM: Matcher = ["program_id", "=~", ".+"];
const WARNING: Matcher = hasSeverity("warning");
const PAGES: Matcher = hasSeverity("critical");

/** A controller that does no work has a full queue, and its workers may be what is stuck. */
const OF_IDLE_CONTROLLER = "WorkerHung|QueueNotDraining";
const OF_STALE_CACHE = "CacheLagging|WatchLagging|WatchFailing|StaleSkips";

/**
 * The routes group a program's pages, and its warnings, but send the two to different receivers. These rules spare the second receiver a
 * notification about a fault that has already paged. Each applies within one program, and none hides a page. A symptom is only listed if
 * it ends together with its cause, because it would otherwise notify after the repair.
 */
export const inhibitions: readonly Inhibition[] = [
  {
    source: [alertNamed("(WatchStalled|CacheStalled|CacheNeverSynced|ControllerDown)"), HAS_PROGRAM, PAGES],
    target: [alertNamed(`(ControllerNotAnswering|${OF_STALE_CACHE}|${OF_IDLE_CONTROLLER})`), WARNING],
    equal: ["program_id"],
  },
  // The sidecar's alert names a controller only if it knows the program by no other name.
  {
    source: [alertNamed("ControllerNotAnswering"), HAS_PROGRAM, PAGES, ["controller", "!~", ".+"]],
    target: [alertNamed(`(${OF_STALE_CACHE}|${OF_IDLE_CONTROLLER})`), WARNING],
    equal: ["program_id"],
  },
  {
    source: [alertNamed("(ControllerStopped|ControllerNotAnswering)"), HAS_PROGRAM, PAGES],
    target: [alertNamed(`(${OF_IDLE_CONTROLLER})`), WARNING],
    equal: ["program_id", "controller"],
  },
  // A warning that has become critical must not be sent as resolved.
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
  // A library that skips for a late cache always raises both, a minute apart.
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
  // A process that has crashed has neither a leader nor metrics. Only these names show that a lease and a target are the same program.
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
