import { type Matcher, alertNamed, hasSeverity } from "./matchers.ts";

/** An inhibition rule of Alertmanager: while a `source` alert fires, it mutes the `target` alerts that it explains. */
export interface Inhibition {
  readonly source: readonly Matcher[];
  readonly target: readonly Matcher[];
  /** Labels that both alerts must share, besides the cluster. A source has no owner, so it inhibits the alerts of all teams. */
  readonly equal?: readonly string[];
}

const FROM_SIDECAR =
  "Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|LeaderMissing|OldFindings|TargetDown|SeriesDropped";
const FROM_CACHES =
  "Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors";

/** An alert that the user has lowered to `info` notifies nobody, so it must not hide another. */
const NOTIFIES: Matcher = ["severity", "!~", "info"];

/** The alerts that explain all others of a cluster. */
const ofClusters: readonly Inhibition[] = [
  // Without the sidecar, these alerts end although their problems may not.
  { source: [alertNamed("Down")], target: [alertNamed(`(${FROM_SIDECAR}|ApiServerUnreachable)`)] },
  // A loop that a library reports names its controller, and doesn't depend on the sidecar.
  {
    source: [alertNamed("(Down|ApiServerUnreachable)")],
    target: [alertNamed("WriteLoop"), ["controller", "!~", ".+"]],
  },
  // Without the API server, the sidecar sees nothing and every controller fails.
  { source: [alertNamed("ApiServerUnreachable")], target: [alertNamed(`(${FROM_SIDECAR})`)] },
  { source: [alertNamed("ApiServerUnreachable"), NOTIFIES], target: [alertNamed(`(${FROM_CACHES})`)] },
  // A stale API server makes every cache stale, including those in which the sidecar reads leases and answers.
  { source: [alertNamed("ApiServerStale"), NOTIFIES], target: [alertNamed(`(${FROM_CACHES})`)] },
  {
    source: [alertNamed("ApiServerStale"), NOTIFIES],
    target: [alertNamed("JobsBlocked"), ["cause", "=~", ".+ controller|scheduler .+"]],
  },
];

/** One step from a cause to its symptoms in the same program. Both are patterns for `alertNamed`. */
interface CauseStep {
  readonly cause: string;
  readonly symptoms: string;
  /** The cause is critical by default, or if its finding is. */
  readonly canPage?: true;
  /** `same`: only the symptoms of the cause's controller. `none`: only if the cause names no controller. */
  readonly controller?: "same" | "none";
}

const OF_CONTROLLER = "ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining";
const OF_PROCESS: string = `${OF_CONTROLLER}|StaleReads|WatchLagging|WatchFailing`;
const OF_STALLED_CACHE: string = `ControllerNotAnswering|JobsBlocked|CacheLagging|ControllerDown|${OF_PROCESS}|EventsLost`;

/**
 * From causes to symptoms. No alert may explain one that comes earlier, because two alerts that inhibit each other are both silent. Each
 * cause has a longer `keep_firing_for` than its symptoms, so that none of them notifies after the repair.
 */
const EXPLANATIONS: readonly CauseStep[] = [
  { cause: "WatchStalled", symptoms: `CacheStalled|CacheNeverSynced|${OF_STALLED_CACHE}`, canPage: true },
  { cause: "CacheStalled|CacheNeverSynced", symptoms: OF_STALLED_CACHE, canPage: true },
  { cause: "LeaderMissing|ControllerNotAnswering", symptoms: "ControllerDown", canPage: true },
  {
    cause: "ControllerNotAnswering",
    symptoms: `JobsBlocked|CacheLagging|${OF_PROCESS}`,
    canPage: true,
    controller: "none",
  },
  { cause: "ControllerNotAnswering", symptoms: OF_CONTROLLER, canPage: true, controller: "same" },
  { cause: "JobsBlocked", symptoms: "ControllerStopped|WorkerHung|QueueNotDraining", canPage: true },
  { cause: "CacheLagging", symptoms: OF_PROCESS },
  {
    cause: "ControllerDown",
    symptoms: "ControllerStopped|WorkerHung|ReconcileErrors|QueueNotDraining|WatchFailing",
    canPage: true,
  },
  { cause: "ControllerStopped", symptoms: "WorkerHung|QueueNotDraining", canPage: true, controller: "same" },
  { cause: "StaleSkips|StaleReads", symptoms: "WatchLagging|QueueNotDraining" },
  { cause: "WatchLagging", symptoms: "QueueNotDraining" },
  { cause: "WorkerHung|ReconcileErrors|WriteLoop", symptoms: "QueueNotDraining", controller: "same" },
];

function anyOf(pattern: string): Matcher {
  return alertNamed(pattern.includes("|") ? `(${pattern})` : pattern);
}

/** A warning hides only warnings. `program_id` contains the namespace, so no alert about another installation is hidden. */
function inhibitionsOf({ cause, symptoms, canPage, controller }: CauseStep): readonly Inhibition[] {
  const source: Matcher[] = [anyOf(cause), ["program_id", "=~", ".+"]];
  if (controller === "none") source.push(["controller", "!~", ".+"]);
  const equal = controller === "same" ? ["program_id", "controller"] : ["program_id"];
  const ofWarnings = { source: [...source, NOTIFIES], target: [anyOf(symptoms), hasSeverity("warning")], equal };
  const ofPages = { source: [...source, hasSeverity("critical")], target: [anyOf(symptoms)], equal };
  return canPage ? [ofPages, ofWarnings] : [ofWarnings];
}

export const inhibitions: readonly Inhibition[] = [
  ...ofClusters,
  ...EXPLANATIONS.flatMap(inhibitionsOf),
  // A warning that has become critical must not be sent as resolved.
  {
    source: [alertNamed("ControllerNotAnswering"), hasSeverity("critical")],
    target: [alertNamed("ControllerNotAnswering"), hasSeverity("warning")],
    equal: ["program"],
  },
  // If a library and the sidecar both see a loop, the library's alert names the controller. The two alerts share an id if they
  // know the program by different names, but only the name if it runs in several namespaces.
  ...["program_id", "program"].map((label): Inhibition => ({
    source: [alertNamed("WriteLoop"), ["controller", "=~", ".+"], NOTIFIES],
    target: [alertNamed("WriteLoop"), ["controller", "!~", ".+"]],
    equal: [label],
  })),
  // A process that has crashed has neither a leader nor metrics. Only these names show that a lease and a target are the same program.
  ...["kube-controller-manager", "kube-scheduler"].map((name): Inhibition => ({
    source: [alertNamed("LeaderMissing"), ["owner_name", "=", name]],
    target: [alertNamed("TargetDown"), ["target", "=", name]],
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
