import { compareText } from "../../library/base/index.ts";
import {
  type DeepReadonly,
  type Job,
  keyOf,
  type Resource,
  resourceName,
  resources,
} from "../../library/kube/index.ts";
import { byAge, type Finding } from "./finding.ts";

/** Counts evaluated objects by the plural name of their type: `jobs`, or `jobs.batch.volcano.sh` if another type has that name. */
export class ObjectCounts {
  readonly #counts: Map<string, number> = new Map();
  readonly #plurals: Map<string, string> = new Map();

  constructor() {
    for (const resource of [resources.jobs, resources.pods]) this.add(resource, 0);
  }

  add(resource: Pick<Resource, "group" | "version" | "resource">, count: number): void {
    const { group, resource: plural } = resource;
    const name = resourceName(resource);
    const first = this.#plurals.getOrInsertComputed(plural, () => name);
    const key = first === name ? plural : `${plural}.${group}`;
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + count);
  }

  /** Always contains `jobs` and `pods`. */
  byPlural(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counts);
  }
}

export interface JobCounts {
  /** Number of Jobs that are running or have succeeded, and have no finding, not even a pending one or one of a pod. */
  readonly healthy: number;
  /**
   * Each Job counts once. `failed` includes earlier runs, which have no finding. A pending finding does not count.
   * `unknown`: the Job or its pods could not be read, and it has no finding.
   */
  readonly counts: Readonly<Record<"running" | "succeeded" | "failed" | "stuck" | "queued" | "unknown", number>>;
}

/** Counts Jobs by their state. `findings` must include the pending ones. */
export function countJobs(
  jobs: readonly DeepReadonly<Job>[],
  findings: readonly Finding[],
  isUnread: (job: DeepReadonly<Job>) => boolean,
): JobCounts {
  const states = new Map(findings.flatMap(({ object, state }) => (state === "pending" ? [] : [[object.uid, state]])));
  const troubled = Map.groupBy(findings.flatMap(troubledJobOf), ({ name }) => name);
  const names = new Set([...troubled.keys(), ...findings.map(({ object }) => object.name)]);
  const counts = { running: 0, succeeded: 0, failed: 0, stuck: 0, queued: 0, unknown: 0 };
  let healthy = 0;
  for (const job of jobs) {
    const { metadata } = job;
    // Most Jobs need only this one map access. That matters, because each access misses the CPU cache.
    const isNamed = names.has(metadata.name);
    const result = jobResult(job);
    const findingState = isNamed ? states.get(metadata.uid) : undefined;
    const state = findingState ?? (result !== "failed" && isUnread(job) ? "unknown" : result);
    counts[state] += 1;
    const isTroubled =
      isNamed && troubled.get(metadata.name)?.some(({ namespace }) => namespace === (metadata.namespace ?? ""));
    if (!isTroubled && (state === "running" || state === "succeeded")) healthy += 1;
  }
  return { healthy, counts };
}

/** Returns the Jobs that `countJobs` may count differently because of this finding. */
export function jobsNamedBy(finding: Finding): ReturnType<typeof troubledJobOf> {
  return finding.object.kind === "Job" ? [finding.object] : troubledJobOf(finding);
}

/** The Job that a finding is about, itself or through a pod. A finding that outlasts its Job does not count for a new one of its name. */
function troubledJobOf({ object, owner, state }: Finding): readonly Pick<Finding["object"], "namespace" | "name">[] {
  if (object.kind === "Job") return state === "pending" ? [object] : [];
  return owner.kind === "Job" ? [{ namespace: object.namespace, name: owner.name }] : [];
}

/** Counts the pending findings by their check, the most frequent first. */
export function countPending(findings: readonly Finding[]): Readonly<Record<string, number>> {
  const pending = findings.filter(({ state }) => state === "pending");
  const counts = Array.from(
    Map.groupBy(pending, ({ check }) => check),
    ([check, { length }]) => [check, length] as const,
  );
  return Object.fromEntries(counts.toSorted((a, b) => b[1] - a[1] || compareText(a[0], b[0])));
}

export function jobResult({ status }: DeepReadonly<Job>): "running" | "succeeded" | "failed" {
  // An undecodable Job has only metadata.
  for (const condition of status?.conditions ?? []) {
    if (condition.status !== "True") continue;
    if (condition.type === "Complete") return "succeeded";
    if (condition.type === "Failed") return "failed";
  }
  return "running";
}

/** Findings with the same root cause, which raise one alert. */
export interface FindingGroup {
  /** Such as `webhook deny.example.com` or `node worker-3`. */
  readonly cause: string;
  /** Check and reason of the oldest finding. */
  readonly check: string;
  readonly reason: string;
  /** When the oldest finding began, RFC 3339. Null if unknown. */
  readonly since: string | null;
  readonly members: number;
  /** `namespace/name` of the 20 oldest members. */
  readonly objects: readonly string[];
}

const MIN_MEMBERS = 2;
const MAX_OBJECTS = 20;

/** Groups findings by cause, the largest group first. Ignores pending and silenced findings. */
export function groupByCause(findings: readonly Finding[]): readonly FindingGroup[] {
  const counted = findings.filter(({ state, silencedUntil }) => state !== "pending" && silencedUntil === undefined);
  return [...Map.groupBy(counted, ({ cause }) => cause)]
    .flatMap(([cause, all]) => (cause !== undefined && all.length >= MIN_MEMBERS ? describeGroup(cause, all) : []))
    .toSorted((a, b) => b.members - a.members || byAge(a, b) || compareText(a.cause, b.cause));
}

function describeGroup(cause: string, members: readonly Finding[]): FindingGroup {
  const oldestFirst = members.toSorted((a, b) => byAge(a, b) || compareText(keyOf(a.object), keyOf(b.object)));
  const [{ check, reason, since }] = oldestFirst as [Finding];
  const objects = oldestFirst.slice(0, MAX_OBJECTS).map(({ object }) => keyOf(object));
  return { cause, check, reason, since, members: members.length, objects };
}
