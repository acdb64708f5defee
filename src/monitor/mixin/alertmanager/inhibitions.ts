import { type Matcher, alertNamed, hasSeverity } from "./matchers.ts";

/** An inhibition rule of Alertmanager: while a `source` alert fires, it mutes the `target` alerts that it explains. */
export interface Inhibition {
  readonly source: readonly Matcher[];
  readonly target: readonly Matcher[];
  /** Labels that both alerts must share, besides the cluster. A source has no owner, so it inhibits the alerts of all teams. */
  readonly equal?: readonly string[];
}

const FROM_SIDECAR =
  "Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|WriteLoop|LeaderMissing|OldFindings|TargetDown|SeriesDropped";
const FROM_CACHES =
  "Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors";

export const inhibitions: readonly Inhibition[] = [
  // Without the sidecar, these alerts end although their problems may not.
  { source: [alertNamed("Down")], target: [alertNamed(`(${FROM_SIDECAR}|ApiServerUnreachable)`)] },
  // Without the API server, the sidecar sees nothing and every controller fails.
  { source: [alertNamed("ApiServerUnreachable")], target: [alertNamed(`(${FROM_SIDECAR})`)] },
  { source: [alertNamed("ApiServerUnreachable")], target: [alertNamed(`(${FROM_CACHES})`)] },
  // A stale API server makes every cache stale, including those in which the sidecar reads leases and answers.
  { source: [alertNamed("ApiServerStale")], target: [alertNamed(`(${FROM_CACHES})`)] },
  {
    source: [alertNamed("ApiServerStale")],
    target: [alertNamed("JobsBlocked"), ["cause", "=~", ".+ controller|scheduler .+"]],
  },
  { source: [alertNamed("CacheStalled")], target: [alertNamed("CacheLagging")], equal: ["target"] },
  // A warning that has become critical must not be sent as resolved.
  {
    source: [alertNamed("ControllerNotAnswering"), hasSeverity("critical")],
    target: [alertNamed("ControllerNotAnswering"), hasSeverity("warning")],
    equal: ["program"],
  },
  // The watch also fails or was late, or the list that repairs the cache finds what it has missed.
  {
    source: [alertNamed("WatchStalled")],
    target: [alertNamed("(WatchFailing|WatchLagging|EventsLost)")],
    equal: ["namespace", "job", "program"],
  },
  // A process that has crashed has neither a leader nor metrics. Only these names show that a lease and a target are the same program.
  ...["kube-controller-manager", "kube-scheduler"].map((name): Inhibition => ({
    source: [alertNamed("LeaderMissing"), ["owner_name", "=", name]],
    target: [alertNamed("TargetDown"), ["target", "=", name]],
  })),
  {
    source: [alertNamed("ControllerStopped")],
    target: [alertNamed("QueueNotDraining")],
    equal: ["namespace", "job", "program", "controller"],
  },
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
