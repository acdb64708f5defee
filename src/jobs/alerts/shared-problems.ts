// Gives many subjects with the same problem one alert.
//
// A scanner has a Job for each image, and a memory limit that's too low. Each new alert would send another notification.
// So the first subject keeps its alert, and those that fail in the same way while it lasts share a second one. The choice
// is made once for each alert, because moving it later would look like a repair.
import type { Finding } from "../../cluster/findings/index.ts";
import type { WorkloadAlert } from "./workload-alert.ts";

/** Reasons that only say that a Job has failed, and not why. */
const UNEXPLAINED: ReadonlySet<string> = new Set(["Error", "BackoffLimitExceeded", "Failed", "PodFailed"]);

export function markSharedProblems(alerts: readonly WorkloadAlert[], installedMs: number): readonly WorkloadAlert[] {
  const seen = new Set<string>();
  const marked = new Map<WorkloadAlert, WorkloadAlert>();
  for (const alert of alerts.filter(({ phase }) => phase).toSorted((a, b) => a.sinceMs - b.sinceMs)) {
    const { workload, check, finding, sinceMs } = alert;
    const isComparable = finding !== undefined && !UNEXPLAINED.has(finding.reason) && sinceMs >= installedMs;
    const problem = `${ownerKeyOf(workload)} ${check} ${finding && describeProblem(finding)}`;
    marked.set(alert, { ...alert, isShared: alert.isShared ?? (isComparable && seen.has(problem)) });
    if (isComparable) seen.add(problem);
  }
  return alerts.map((alert) => marked.get(alert) ?? alert);
}

/** Returns the key whose parts are the alert's labels. */
export function alertedKeyOf({ workload, isShared }: WorkloadAlert): string {
  return isShared ? ownerKeyOf(workload) : workload;
}

/** Of the subjects that share an alert, returns only the newest, whose message then counts the others. */
export function withOneTextEach(alerts: readonly WorkloadAlert[]): readonly WorkloadAlert[] {
  const groups = Map.groupBy(alerts, (alert) => (alert.isShared ? `${alertedKeyOf(alert)} ${alert.check}` : alert));
  return Array.from(groups.values(), (group) => {
    const newest = group.reduce((a, b) => (b.sinceMs > a.sinceMs ? b : a));
    if (group.length === 1) return newest;
    const message = `${newest.message.replace(/\.$/, "")}. Other Jobs with the same problem: ${group.length - 1}`;
    return { ...newest, message };
  });
}

/** A failure's message names its container, which may differ for each subject. */
function describeProblem({ state, reason, sharedText, message }: Finding): string {
  return state === "failed" ? reason : (sharedText ?? message);
}

function ownerKeyOf(workload: string): string {
  return workload.split("/", 3).join("/");
}
