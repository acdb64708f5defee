import { causeLabel } from "../../../monitor/evaluation/index.ts";
import { checks } from "../../../monitor/checks/index.ts";
import type { CronJobStatus } from "../../../monitor/cronjobs/index.ts";
import type { Finding } from "../../../monitor/findings/index.ts";
import type { Recommendation } from "../../tuning/index.ts";
import type { CacheView, CronJobsAnswer, JobsAnswer, LateRequeuesView, QueueView, TargetView } from "../answers.ts";
import { ownerIdOf } from "./view.ts";

/** Everything that the page shows. Its size is limited, whatever the size of the cluster. Only the page may rely on its fields. */
export interface PageState {
  readonly at: string;
  readonly process: ProcessInfo;
  /** Null for a `Manager`. */
  readonly findings: PageFindings | null;
  /** `isStarting`: some objects still wait for their first evaluation. */
  readonly jobs: (Pick<JobsAnswer, "objects" | "notes" | "unread"> & { readonly isStarting: boolean }) | null;
  readonly cronJobs: { readonly total: number; readonly listed: readonly CronJobStatus[] } | null;
  readonly targets: readonly PageTarget[] | null;
  readonly caches: readonly PageCache[];
  readonly queues: readonly PageQueue[];
  readonly lateRequeues: readonly LateRequeuesView[];
  readonly syncPeriods: readonly Recommendation[];
}

export interface ProcessInfo {
  /** Such as "All namespaces". */
  readonly scope: string;
  /** Undefined if the process measures no lag. */
  readonly lagBudgetSeconds?: number;
  /** False if nothing has read the metrics for some minutes. */
  readonly isScraped: boolean;
  /** Whether a Prometheus selects the ServiceMonitor. Empty while the process is scraped. */
  readonly scrapeNotes: readonly string[];
}

/** The list that a problem belongs to. `muted`: silenced, or of severity `info`. */
export type ProblemList = "stuck" | "failed" | "queued" | "muted";

export interface PageFindings {
  /** Worst first: by severity, number of objects and age. */
  readonly problems: readonly Problem[];
  /** Number of problems that do not fit. */
  readonly omitted: number;
  /** Numbers of objects, including omitted ones. */
  readonly totals: Readonly<Record<ProblemList | "critical", number>>;
  readonly checks: Readonly<Record<string, { readonly explanation: string; readonly healthyCase: string }>>;
}

/** A root cause with all its findings. */
export interface Problem {
  /** `cause/CAUSE` or `NAMESPACE/OWNER_KIND/OWNER_NAME/CHECK`. Alerts build it from their labels. */
  readonly id: string;
  readonly list: ProblemList;
  /** The worst and oldest one. */
  readonly finding: Omit<Finding, "ageSeconds" | "object"> & { readonly object: ObjectName };
  readonly size: number;
  /** Empty if there is only one finding. Each `id` has the form with the owner. */
  readonly members: readonly (ObjectName & { readonly id: string; readonly since: string | null })[];
}

type ObjectName = Pick<Finding["object"], "kind" | "namespace" | "name">;

export interface PageCache extends Pick<CacheView, "target" | "resource" | "state" | "message" | "history"> {
  readonly lower: number | null;
  readonly upper: number | null;
  /** Only for caches of this process. */
  readonly own?: { readonly synced: boolean; readonly lastError: string | null };
}

export type PageTarget = Pick<TargetView, "name" | "up" | "message" | "remedy" | "lastSuccessAt" | "leader" | "caches">;

export interface PageQueue {
  readonly controller: string;
  /** Null for this process. The metrics of a target have no numbers of running and delayed keys. */
  readonly target: string | null;
  readonly depth: number;
  readonly processing: number | null;
  readonly waiting: number | null;
  readonly longestSeconds: number;
}

const MAX_PROBLEMS: Readonly<Record<ProblemList, number>> = { stuck: 500, failed: 100, queued: 50, muted: 50 };
const MAX_MEMBERS = 50;
const MAX_CRONJOBS = 100;

/** Groups findings by root cause. Expects the worst first, then the oldest. */
export function pageFindings(findings: readonly Finding[]): PageFindings {
  const names = new Set(findings.map(({ causedBy }) => causedBy?.name));
  const byObject = new Map(
    findings.filter(({ object }) => names.has(object.name)).map((one) => [nameOf(one.object), one]),
  );
  const rootOf = (finding: Finding): Finding => {
    const cause = finding.causedBy && byObject.get(nameOf(finding.causedBy));
    return cause ? rootOf(cause) : finding;
  };
  const groups = Array.from(
    Map.groupBy(findings, (finding) => idOf(rootOf(finding))),
    ([id, members]) => {
      return { id, members, root: rootOf(members[0] as Finding) };
    },
  );
  groups.sort(
    (a, b) =>
      Number(b.root.severity === "critical") - Number(a.root.severity === "critical") ||
      b.members.length - a.members.length,
  );
  const totals = { stuck: 0, failed: 0, queued: 0, muted: 0, critical: 0 };
  const room = { ...MAX_PROBLEMS };
  const problems: Problem[] = [];
  for (const { id, root, members } of groups) {
    const list = listOf(root);
    totals[list] += members.length;
    if (list === "stuck" && root.severity === "critical") totals.critical += members.length;
    if (room[list]-- > 0) problems.push(problemOf(id, root, members));
  }
  const used = checks.filter(({ id }) => problems.some(({ finding }) => finding.check === id));
  return {
    problems,
    omitted: groups.length - problems.length,
    totals,
    checks: Object.fromEntries(used.map(({ id, explanation, healthyCase }) => [id, { explanation, healthyCase }])),
  };
}

function problemOf(id: string, root: Finding, all: readonly Finding[]): Problem {
  // Ages would change the state all the time, and UIDs cannot be compressed.
  const { ageSeconds: _, ...finding } = root;
  const members = (all.length > 1 ? all : []).slice(0, MAX_MEMBERS).map((member) => {
    return { ...objectName(member), id: ownerIdOf(member), since: member.since };
  });
  return { id, list: listOf(root), finding: { ...finding, object: objectName(root) }, size: all.length, members };
}

function listOf({ state, severity, silencedUntil }: Finding): ProblemList {
  if (state === "queued") return state;
  if (severity === "info" || silencedUntil !== undefined) return "muted";
  return state === "failed" ? state : "stuck";
}

/** Most findings are the same objects in the next update. */
const ids: WeakMap<Finding, string> = new WeakMap();

function idOf(finding: Finding): string {
  const known = ids.get(finding);
  if (known !== undefined) return known;
  const list = listOf(finding);
  const name = finding.cause === undefined ? ownerIdOf(finding) : `cause/${causeLabel(finding.cause)}`;
  const id = list === "muted" || list === "queued" ? `${name}/${list}` : name;
  ids.set(finding, id);
  return id;
}

function objectName({ object: { kind, namespace, name } }: Finding): ObjectName {
  return { kind, namespace, name };
}

function nameOf({ kind, namespace, name }: ObjectName): string {
  return `${kind} ${namespace}/${name}`;
}

export function pageCronJobs({ cronJobs }: Omit<CronJobsAnswer, "at">): PageState["cronJobs"] {
  return { total: cronJobs.length, listed: cronJobs.slice(0, MAX_CRONJOBS) };
}

export function pageCache(cache: CacheView): PageCache {
  const { target, group, resource, state, message, informer } = cache;
  return {
    target,
    resource: group ? `${resource}.${group}` : resource,
    state,
    message,
    lower: cache.lagLowerBoundSeconds,
    upper: cache.lagUpperBoundSeconds,
    history: state === "lagging" || state === "stalled" ? cache.history : [],
    ...(informer && { own: { synced: informer.synced, lastError: informer.lastError } }),
  };
}

export function pageTarget({ name, up, message, remedy, lastSuccessAt, leader, caches }: TargetView): PageTarget {
  return { name, up, message, remedy, lastSuccessAt, leader, caches };
}

export function pageQueues(own: readonly QueueView[], targets: readonly TargetView[]): readonly PageQueue[] {
  return [
    ...own.map(({ controller, totals, processing }) => ({
      controller,
      target: null,
      ...totals,
      longestSeconds: processing[0]?.ageSeconds ?? 0,
    })),
    ...targets.flatMap(({ name: target, queues }) =>
      queues.map(({ name, depth, longestRunningSeconds: longestSeconds }) => ({
        controller: name,
        target,
        depth,
        processing: null,
        waiting: null,
        longestSeconds,
      })),
    ),
  ];
}
