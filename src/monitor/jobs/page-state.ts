import { getOrCreate } from "../../runtime/base/index.ts";
import { checks, isAboutRun } from "../checks/index.ts";
import { byAge, causeLabel, type Finding, raisesAlert, rfc3339 } from "../findings/index.ts";
import {
  type ObjectName,
  ownerIdOf,
  type PageFindings,
  type PageProblem,
  type ProblemList,
} from "../findings/page/index.ts";
import type { WorkloadAlert } from "./alerts/decide.ts";
import { workloadKeyOf } from "./evaluation/workloads.ts";

const MAX_PROBLEMS: Readonly<Record<ProblemList, number>> = { stuck: 500, failed: 100, queued: 50, muted: 50 };
const MAX_MEMBERS = 50;

/** Groups findings by root cause into the rows (problems) of the status page. Expects the worst first, then the oldest. */
export function pageFindings(findings: readonly Finding[], alerts: readonly WorkloadAlert[] = []): PageFindings {
  const byWorkload = Map.groupBy(alerts, ({ workload }) => workload);
  const names = new Set(findings.map(({ causedBy }) => causedBy?.name));
  const byObject = new Map(
    findings.filter(({ object }) => names.has(object.name)).map((one) => [objectKey(one.object), one]),
  );
  const rootOf = (finding: Finding): Finding => {
    const cause = finding.causedBy && byObject.get(objectKey(finding.causedBy));
    return cause ? rootOf(cause) : finding;
  };
  const groups = Array.from(
    Map.groupBy(findings, (finding) => groupId(rootOf(finding))),
    ([id, members]) => {
      const root = rootOf(members[0] as Finding);
      const own = alertsAbout(root, byWorkload.get(workloadKeyOf(root)) ?? []);
      // A missing leader has a rule of its own.
      const hasAlert = root.reason === "LeaseNotRenewed" ? raisesAlert(root) : own.length > 0;
      return { id, members, root: withStartOf(own, root), raisesAlert: hasAlert };
    },
  );
  groups.sort(worstAndNewestFirst);
  const totals = { stuck: 0, failed: 0, queued: 0, muted: 0, critical: 0 };
  const room = { ...MAX_PROBLEMS };
  const problems: PageProblem[] = [];
  for (const group of groups) {
    const { root } = group;
    const list = listFor(root);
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

function alertsAbout(root: Finding, ofWorkload: readonly WorkloadAlert[]): readonly WorkloadAlert[] {
  if (listFor(root) === "muted") return [];
  return ofWorkload.filter(({ finding }) =>
    finding && isAboutRun(root) ? isAboutRun(finding) : finding?.check === root.check,
  );
}

/** Dates a row like its alert, from the start of the workload's trouble instead of that of its latest Job. */
function withStartOf(alerts: readonly WorkloadAlert[], root: Finding): Finding {
  const sinceMs = Math.min(...alerts.flatMap(({ finding, sinceMs: ms }) => (finding && isAboutRun(finding) ? ms : [])));
  if (!(sinceMs < Date.parse(root.since ?? ""))) return root;
  return { ...root, since: rfc3339(sinceMs), sinceSource: "the first sign of this workload's problem" };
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
  // Ages would change the state all the time, and UIDs cannot be compressed.
  const { ageSeconds: _, cause, ...others } = root;
  // The page names only a cause that several findings share.
  const finding = all.length > 1 && cause !== undefined ? { ...others, cause } : others;
  const members = (all.length > 1 ? all : []).slice(0, MAX_MEMBERS).map((member) => {
    return { ...objectName(member), id: ownerIdOf(member), since: member.since };
  });
  return {
    id,
    list: listFor(root),
    finding: { ...finding, object: objectName(root) },
    size: all.length,
    raisesAlert: group.raisesAlert,
    members,
  };
}

function listFor({ state, severity, silencedUntil }: Finding): ProblemList {
  if (state === "queued") return state;
  if (severity === "info" || silencedUntil !== undefined) return "muted";
  return state === "failed" ? state : "stuck";
}

/** Caches the group of each finding. Most findings are the same objects in the next update. */
const ids: WeakMap<Finding, string> = new WeakMap();

function groupId(finding: Finding): string {
  return getOrCreate(ids, finding, () => {
    const list = listFor(finding);
    const name = finding.cause === undefined ? ownerIdOf(finding) : `cause/${causeLabel(finding.cause)}`;
    return list === "muted" || list === "queued" ? `${name}/${list}` : name;
  });
}

function objectName({ object: { kind, namespace, name } }: Finding): ObjectName {
  return { kind, namespace, name };
}

function objectKey({ kind, namespace, name }: ObjectName): string {
  return `${kind} ${namespace}/${name}`;
}
