// Groups findings into the problems of the status page.
//
// If 30 CronJobs can't pull the same image, that's one problem. Otherwise a workload has one per check, as it has one
// alert per check, and a symptom joins its root cause.
import { alertedCheckOf, checks, isAboutRun } from "../checks/index.ts";
import {
  alertedCause,
  byStatus,
  byTrouble,
  causeLabel,
  changesExitCode,
  type Finding,
  raisesAlert,
  rfc3339,
  suspectedCause,
  workloadKeyOf,
} from "../cluster/findings/index.ts";
import {
  isUrgent,
  type ObjectName,
  type PageFindings,
  type PageProblem,
  type ProblemList,
} from "../cluster/findings/page/index.ts";
import { type AlertsByWorkload, problemKey } from "./alerts/open-alerts.ts";
import type { WorkloadAlert } from "./alerts/workload-alert.ts";

/** Returns all problems, in the order of `stalewatch jobs`. `listed` must be sorted worst first, then oldest first. */
export function pageFindings(listed: readonly Finding[], alerts: readonly WorkloadAlert[] = []): PageFindings {
  const byWorkload = Map.groupBy(alerts, ({ workload }) => workload);
  const findings = listed.toSorted((a, b) => byStatus(a, b) || byTrouble(a, b));
  const lone = withLoneCause(findings);
  const names = new Set(findings.map(({ causedBy }) => causedBy?.name));
  const byObject = new Map(
    findings.filter(({ object }) => names.has(object.name)).map((one) => [objectKey(one.object), one]),
  );
  const rootOf = (finding: Finding): Finding => {
    const cause = finding.causedBy && byObject.get(objectKey(finding.causedBy));
    return cause ? rootOf(cause) : finding;
  };
  const sharedCauseOf = (finding: Finding): string | undefined => (lone.has(finding) ? undefined : finding.cause);
  const keyOf = (root: Finding): string =>
    inList(root, causeId(sharedCauseOf(root)) ?? problemKey(workloadKeyOf(root), alertedCheckOf(root), byWorkload));
  const problems = Array.from(Map.groupBy(findings, (finding) => keyOf(rootOf(finding))).values(), (members) => {
    const worst = members[0] as Finding;
    return { members, worst, root: rootOf(worst) };
  })
    .sort((a, b) => byStatus(a.worst, b.worst) || byTrouble(a.root, b.root))
    .map(({ members, root }) => buildProblem(root, sharedCauseOf(root), members, byWorkload));
  const totals = { stuck: 0, failed: 0, queued: 0, muted: 0, critical: 0 };
  for (const { list, finding } of problems) {
    totals[list] += 1;
    if (list === "stuck" && finding.severity === "critical") totals.critical += 1;
  }
  const usedIds = new Set(problems.map(({ finding }) => finding.check));
  const used = checks.filter(({ id }) => usedIds.has(id));
  return {
    problems,
    omitted: 0,
    omittedMatches: 0,
    totals,
    inNamespace: (namespace) =>
      pageFindings(
        listed.filter(({ object }) => object.namespace === namespace),
        alerts,
      ).problems,
    checks: Object.fromEntries(used.map(({ id, explanation, healthyCase }) => [id, { explanation, healthyCase }])),
  };
}

/** A cause such as an image belongs in its workload's row, unless it affects other workloads too, or has an alert of its own. */
function withLoneCause(findings: readonly Finding[]): ReadonlySet<Finding> {
  const byCause = Map.groupBy(
    findings.filter((one) => one.cause !== undefined && alertedCause(one) === ""),
    ({ cause }) => cause,
  );
  return new Set([...byCause.values()].filter((all) => new Set(all.map(workloadKeyOf)).size === 1).flat());
}

/**
 * Picks the same run that the workload's alert describes, and dates it from when the trouble began instead of from the
 * latest Job.
 */
function describeLikeAlert(worst: Finding, members: readonly Finding[], alerts: readonly WorkloadAlert[]): Finding {
  const alert = alerts.findLast(({ finding, coveredBy }) => coveredBy === "" && (!finding || isAboutRun(finding)));
  if (!alert || !isAboutRun(worst) || worst.severity === "critical") return worst;
  const described =
    members.find(({ object, causedBy }) => object.uid === alert.finding?.object.uid && !causedBy) ?? worst;
  const root =
    alert.retriedBy === undefined ? described : { ...described, headline: `Job ${alert.retriedBy} ${alert.state}` };
  if (!(alert.sinceMs < Date.parse(root.since ?? ""))) return root;
  return { ...root, since: rfc3339(alert.sinceMs), sinceSource: "the first sign of this workload's problem" };
}

function buildProblem(
  worst: Finding,
  cause: string | undefined,
  all: readonly Finding[],
  alerts: AlertsByWorkload,
): PageProblem {
  const list = pickList(worst);
  const ownAlerts = list === "muted" ? [] : alertsOf(worst, alerts);
  const root = cause === undefined ? describeLikeAlert(worst, all, ownAlerts) : worst;
  const id = inList(worst, causeId(cause) ?? `${workloadKeyOf(root)}/${root.check}`);
  // Leave out the age, which would change the state on every update, and the UIDs, which don't compress.
  const { ageSeconds: _, cause: __, ...others } = root;
  // The page names only a cause that several findings share.
  const finding = all.length > 1 && cause !== undefined ? { ...others, cause } : others;
  const members = (all.length > 1 ? all : []).map((member) => {
    const isOther = member.check !== root.check && !member.causedBy && cause === undefined;
    return {
      ...objectName(member),
      owner: member.owner.name,
      since: member.since,
      ...(isOther && { problem: member.message }),
    };
  });
  // A missing leader has its own alert rule, so it isn't among the workload alerts.
  const hasAlert = root.reason === "LeaseNotRenewed" ? raisesAlert(root) : ownAlerts.length > 0 && list !== "queued";
  return {
    id,
    aliases: [...new Set(all.flatMap((member) => idsOf(member, alerts)))].filter((alias) => alias !== id),
    list: isUrgent({ list }) && isUrgent({ list: pickList(root) }) ? pickList(root) : list,
    finding: { ...finding, object: objectName(root) },
    size: all.length,
    raisesAlert: hasAlert,
    members,
  };
}

/** Returns the alerts about the same problem as the finding. */
function alertsOf(finding: Finding, alerts: AlertsByWorkload): readonly WorkloadAlert[] {
  const workload = workloadKeyOf(finding);
  const key = problemKey(workload, alertedCheckOf(finding), alerts);
  return (alerts.get(workload) ?? []).filter(
    ({ cause, check }) => cause === alertedCause(finding) && problemKey(workload, check, alerts) === key,
  );
}

/** Returns the ids with which an alert, a dashboard or a URL that someone copied earlier may refer to a finding. */
function idsOf(finding: Finding, alerts: AlertsByWorkload): readonly string[] {
  const { object, owner, check } = finding;
  const workload = workloadKeyOf(finding);
  const names = [workload, workload.split("/", 3).join("/"), `${object.namespace}/${owner.kind}/${owner.name}`];
  const cause = causeId(finding.cause ?? suspectedCause(finding));
  return [
    ...names.map((name) => `${name}/${check}`),
    ...alertsOf(finding, alerts).map((alert) => `${workload}/${alert.check}`),
    ...(cause === undefined ? [] : [cause]),
  ];
}

/** A finding is a problem if it makes `stalewatch jobs --exit-code` fail, or if it raises an alert. */
function pickList(finding: Finding): ProblemList {
  if (finding.state === "queued") return "queued";
  if (!changesExitCode(finding) && !raisesAlert(finding)) return "muted";
  return finding.state === "failed" ? "failed" : "stuck";
}

function causeId(cause: string | undefined): string | undefined {
  return cause === undefined ? undefined : `cause/${causeLabel(cause)}`;
}

/** Muted and queued findings are kept apart from the others, because they appear in other lists. */
function inList(finding: Finding, id: string): string {
  const list = pickList(finding);
  return isUrgent({ list }) ? id : `${id}/${list}`;
}

function objectName({ object: { kind, namespace, name } }: Finding): ObjectName {
  return { kind, namespace, name };
}

function objectKey({ kind, namespace, name }: ObjectName): string {
  return `${kind} ${namespace}/${name}`;
}
