// Groups findings into the rows of the status page, which calls them problems.
//
// If 30 CronJobs can't pull the same image, they share one row. Otherwise each workload gets its own, and a symptom
// joins the row of its root cause. The page must agree with the alerts, so a workload whose alert is still firing keeps
// a row even while a replacement Job runs and there is no finding.
import { getOrCreate } from "../library/base/index.ts";
import { checks, isAboutRun } from "../checks/index.ts";
import {
  alertedCause,
  byAge,
  causeLabel,
  type Finding,
  kubectl,
  parseWorkloadKey,
  raisesAlert,
  rfc3339,
  workloadKeyOf,
} from "../cluster/findings/index.ts";
import {
  type ObjectName,
  ownerIdOf,
  type PageFindings,
  type PageProblem,
  type ProblemList,
} from "../cluster/findings/page/index.ts";
import type { WorkloadAlert } from "./alerts/workload-alert.ts";

const MAX_PROBLEMS: Readonly<Record<ProblemList, number>> = { stuck: 500, failed: 100, queued: 50, muted: 50 };
const MAX_MEMBERS = 50;

/** Returns the page's rows, up to `MAX_PROBLEMS` per list. `listed` must be sorted worst first, then oldest first. */
export function pageFindings(listed: readonly Finding[], alerts: readonly WorkloadAlert[] = []): PageFindings {
  const byWorkload = Map.groupBy(alerts, ({ workload }) => workload);
  const findings = withoutLoneCauses([...listed, ...createStandIns(byWorkload, listed)]);
  const names = new Set(findings.map(({ causedBy }) => causedBy?.name));
  const byObject = new Map(
    findings.filter(({ object }) => names.has(object.name)).map((one) => [objectKey(one.object), one]),
  );
  const rootOf = (finding: Finding): Finding => {
    const cause = finding.causedBy && byObject.get(objectKey(finding.causedBy));
    return cause ? rootOf(cause) : finding;
  };
  const groups = Array.from(
    Map.groupBy(findings, (finding) => groupKey(rootOf(finding))).values(),
    (members): ProblemGroup => {
      const worst = rootOf(members[0] as Finding);
      const siblings = pickList(worst) === "muted" ? [] : (byWorkload.get(workloadKeyOf(worst)) ?? []);
      const own = siblings.filter(({ cause }) => cause === alertedCause(worst));
      const root = describeLikeAlert(worst, members, own);
      // A missing leader has its own alert rule, so it isn't among the workload alerts.
      const hasAlert =
        root.reason === "LeaseNotRenewed" ? raisesAlert(root) : own.length > 0 && root.state !== "queued";
      return { id: rowId(root), members, root, raisesAlert: hasAlert };
    },
  );
  groups.sort(worstAndNewestFirst);
  const totals = { stuck: 0, failed: 0, queued: 0, muted: 0, critical: 0 };
  const room = { ...MAX_PROBLEMS };
  const problems: PageProblem[] = [];
  for (const group of groups) {
    const { root } = group;
    const list = pickList(root);
    totals[list] += 1;
    if (list === "stuck" && root.severity === "critical") totals.critical += 1;
    if (room[list]-- > 0) problems.push(buildProblem(group));
  }
  const used = checks.filter(({ id }) => problems.some(({ finding }) => finding.check === id));
  return {
    problems,
    omitted: groups.length - problems.length,
    totals,
    checks: Object.fromEntries(used.map(({ id, explanation, healthyCase }) => [id, { explanation, healthyCase }])),
  };
}

interface ProblemGroup extends Pick<PageProblem, "id" | "raisesAlert"> {
  readonly root: Finding;
  readonly members: readonly Finding[];
}

/** A cause such as an image belongs in its workload's row, unless it affects other workloads too, or has an alert of its own. */
function withoutLoneCauses(findings: readonly Finding[]): readonly Finding[] {
  const byCause = Map.groupBy(
    findings.filter((one) => one.cause !== undefined && alertedCause(one) === ""),
    ({ cause }) => cause,
  );
  const lone = new Set([...byCause.values()].filter((all) => new Set(all.map(workloadKeyOf)).size === 1).flat());
  return findings.map((finding) => {
    if (!lone.has(finding)) return finding;
    const { cause: _, ...own } = finding;
    return own;
  });
}

/**
 * Returns a stand-in finding for each workload that is still alerting but has no finding to show, because a new Job has
 * replaced the one that was in trouble.
 */
function createStandIns(
  alerts: ReadonlyMap<string, readonly WorkloadAlert[]>,
  listed: readonly Finding[],
): readonly Finding[] {
  const shown = new Set(listed.filter((one) => pickList(one) !== "muted" && one.state !== "queued").map(workloadKeyOf));
  return [...alerts].flatMap(([key, [alert]]) => {
    if (!alert || shown.has(key)) return [];
    return alert.finding ? { ...alert.finding, state: "stuck" } : retryFinding(alert);
  });
}

function retryFinding({ workload, check, message, sinceMs, retriedBy = "" }: WorkloadAlert): Finding {
  const { namespace, kind, name } = parseWorkloadKey(workload);
  const object = { apiVersion: "batch/v1", kind: "Job", namespace, name: retriedBy, uid: "" };
  return {
    check,
    reason: "Failed",
    severity: "warning",
    state: "failed",
    headline: "",
    object,
    owner: { kind, name },
    workloadKey: workload,
    since: rfc3339(sinceMs),
    sinceSource: "an earlier Job that this one replaces",
    ageSeconds: null,
    timeline: [],
    message,
    evidence: [],
    next: [
      {
        text: "Follow the new Job's log.",
        command: kubectl({ metadata: object })`logs job/${retriedBy} --all-containers --tail=50`,
      },
    ],
  };
}

/**
 * Picks the same run that the workload's alert describes, and dates it from when the trouble began instead of from the
 * latest Job.
 */
function describeLikeAlert(worst: Finding, members: readonly Finding[], alerts: readonly WorkloadAlert[]): Finding {
  const alert = alerts.findLast(({ finding, coveredBy }) => coveredBy === "" && (!finding || isAboutRun(finding)));
  if (!alert || !isAboutRun(worst) || worst.severity === "critical" || worst.cause !== undefined) return worst;
  const described =
    members.find(({ object, causedBy }) => object.uid === alert.finding?.object.uid && !causedBy) ?? worst;
  const root =
    alert.retriedBy === undefined ? described : { ...described, headline: `Job ${alert.retriedBy} ${alert.state}` };
  if (!(alert.sinceMs < Date.parse(root.since ?? ""))) return root;
  return { ...root, since: rfc3339(alert.sinceMs), sinceSource: "the first sign of this workload's problem" };
}

function worstAndNewestFirst(a: ProblemGroup, b: ProblemGroup): number {
  const sharing = ({ root, members }: ProblemGroup): number => (root.cause === undefined ? 1 : members.length);
  return (
    Number(b.root.severity === "critical") - Number(a.root.severity === "critical") ||
    Number(b.raisesAlert) - Number(a.raisesAlert) ||
    sharing(b) - sharing(a) ||
    byAge(b.root, a.root)
  );
}

function buildProblem(group: ProblemGroup): PageProblem {
  const { id, root, members: all } = group;
  // Leave out the age, which would change the state on every update, and the UIDs, which don't compress.
  const { ageSeconds: _, cause, ...others } = root;
  // The page names only a cause that several findings share.
  const finding = all.length > 1 && cause !== undefined ? { ...others, cause } : others;
  const members = (all.length > 1 ? all : []).slice(0, MAX_MEMBERS).map((member) => {
    const isOther = member.check !== root.check && !member.causedBy && member.cause === undefined;
    return {
      ...objectName(member),
      id: ownerIdOf(member),
      since: member.since,
      ...(isOther && { problem: member.message }),
    };
  });
  return {
    id,
    list: pickList(root),
    finding: { ...finding, object: objectName(root) },
    size: all.length,
    raisesAlert: group.raisesAlert,
    members,
  };
}

function pickList({ state, severity, silencedUntil, laterSuccess }: Finding): ProblemList {
  if (state === "queued") return state;
  if (severity === "info" || silencedUntil !== undefined || laterSuccess !== undefined) return "muted";
  return state === "failed" ? state : "stuck";
}

/** Caches each finding's group, because most findings survive an update unchanged. An entry ends with its finding. */
const keys: WeakMap<Finding, string> = new WeakMap();

function groupKey(finding: Finding): string {
  return getOrCreate(keys, finding, () => nameRow(finding, workloadKeyOf(finding)));
}

function rowId(root: Finding): string {
  return nameRow(root, `${workloadKeyOf(root)}/${root.check}`);
}

/** Muted and queued findings get separate rows, because they appear in other lists. */
function nameRow(finding: Finding, ownName: string): string {
  const list = pickList(finding);
  const name = finding.cause === undefined ? ownName : `cause/${causeLabel(finding.cause)}`;
  return list === "muted" || list === "queued" ? `${name}/${list}` : name;
}

function objectName({ object: { kind, namespace, name } }: Finding): ObjectName {
  return { kind, namespace, name };
}

function objectKey({ kind, namespace, name }: ObjectName): string {
  return `${kind} ${namespace}/${name}`;
}
