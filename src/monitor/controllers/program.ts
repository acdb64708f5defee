import type { DeepReadonly, KubeObject, Lease } from "../../runtime/kube/index.ts";
import { type Finding, identifier, type NextStep, referenceTo, type RootCauses, shell } from "../findings/index.ts";
import { matcherOf } from "../objects/index.ts";
import type { Digest, Profile } from "../profiles/index.ts";
import type { ScrapedProcess } from "../sources/index.ts";
import type { ControllerCause } from "./answer.ts";

/** What else is known about the cluster. */
export interface Surroundings {
  readonly leases: readonly DeepReadonly<Lease>[];
  /** The findings of the selected objects that blame a controller, including pending ones. */
  readonly findings: readonly Finding[];
  readonly causes: RootCauses<Finding>;
  /** Targets that respond, without those on standby. */
  readonly processes: readonly ScrapedProcess[];
}

/** A Deployment or StatefulSet. */
export interface Workload {
  readonly kind: string;
  readonly object: Digest;
  readonly isDeleted: boolean;
}

/** Where to look for the process of a controller. */
export interface ProgramNames extends Pick<Profile, "lease" | "workload" | "group" | "resource"> {
  readonly program: string;
  readonly queue: string;
}

/** What is known about the process of a controller whose objects wait. */
export interface Program {
  /** True if a lease or replicas show that it should run, false if it was scaled to zero or removed. */
  readonly shouldRun: boolean | undefined;
  readonly cause: ControllerCause | null;
  /** Continues the sentence about its silence. */
  readonly remark: string;
  readonly causedBy: Finding["causedBy"];
  readonly next: readonly NextStep[];
  /** Its lease and workload, whose annotations can silence its finding. */
  readonly objects: readonly DeepReadonly<KubeObject>[];
}

/** Matches NAME or NAMESPACE/NAME. */
export function isNamed(pattern: string | undefined): (object: DeepReadonly<KubeObject>) => boolean {
  if (pattern === undefined) return () => false;
  const matches = matcherOf(pattern);
  return ({ metadata: { namespace, name } }) => matches(pattern.includes("/") ? `${namespace}/${name}` : name);
}

/** Clocks differ, and a standby needs some seconds to take over. */
const LEASE_SLACK_MS = 15_000;
/** An uninstalled controller leaves its lease behind. */
export const UNINSTALLED_AFTER_MS: number = 24 * 3_600_000;

interface Times {
  readonly now: number;
  /** Evidence from before this wall time may be that of a controller that was uninstalled. */
  readonly recentFrom: number;
}

export function examineProgram(
  names: ProgramNames,
  around: Surroundings,
  workloads: Iterable<Workload>,
  { now, recentFrom }: Times,
): Program {
  const lease = latestLease(names.lease, around);
  const isWorkload = isNamed(names.workload);
  const all = [...workloads].filter(({ object }) => isWorkload(object));
  const existing = all.filter(({ isDeleted }) => !isDeleted);
  const running = existing.find(({ object }) => object.replicas !== 0);
  const objects = [...(lease ? [lease] : []), ...existing.map(({ object }) => object)];
  const isLeading = lease !== undefined && isHeld(lease, now);
  const base = { causedBy: undefined, next: running ? workloadSteps(running) : [], objects };
  if (all.length > 0 && !running && !isLeading) return { ...base, shouldRun: false, ...absence(existing[0]) };
  const shouldRun = running !== undefined || isSignOfLife(lease, names, recentFrom) || undefined;
  if (lease && !isLeading && shouldRun) return { ...base, shouldRun, ...leaderless(lease, around, base.next) };
  const inside = causeInside(names, around.processes);
  const remark = isLeading ? ", although its lease is renewed" : "";
  return { ...base, shouldRun, cause: null, remark, ...inside, next: [...(inside?.next ?? []), ...base.next] };
}

export function latestLease(pattern: string | undefined, { leases }: Surroundings): DeepReadonly<Lease> | undefined {
  return leases.filter(isNamed(pattern)).toSorted((a, b) => renewedAt(b) - renewedAt(a))[0];
}

/** An old lease counts only for a program that has no Deployment, such as kube-scheduler. */
function isSignOfLife(lease: DeepReadonly<Lease> | undefined, { workload }: ProgramNames, recentFrom: number): boolean {
  return lease !== undefined && (workload === undefined || renewedAt(lease) >= recentFrom);
}

function absence(workload: Workload | undefined): Pick<Program, "cause" | "remark"> {
  if (!workload) return { cause: "not-installed", remark: ": it was uninstalled" };
  const { namespace, name } = workload.object.metadata;
  return { cause: "scaled-to-zero", remark: `: ${workload.kind} ${namespace}/${name} is scaled to zero` };
}

function renewedAt({ spec }: DeepReadonly<Lease>): number {
  return Date.parse(spec.renewTime ?? "") || 0;
}

function isHeld(lease: DeepReadonly<Lease>, now: number): boolean {
  const { holderIdentity, leaseDurationSeconds = 0 } = lease.spec;
  return Boolean(holderIdentity) && now <= renewedAt(lease) + leaseDurationSeconds * 1_000 + LEASE_SLACK_MS;
}

function leaderless(
  lease: DeepReadonly<Lease>,
  { causes }: Surroundings,
  steps: readonly NextStep[],
): Omit<Program, "shouldRun" | "objects"> {
  const { namespace = "", name } = lease.metadata;
  const cause = causes.ofLease(lease.metadata);
  return {
    cause: "no-leader",
    remark: `: Lease ${namespace}/${name} has no leader`,
    causedBy: cause && referenceTo(cause),
    next: [{ text: "Check that its pods run.", command: shell`kubectl -n ${namespace} get pods` }, ...steps],
  };
}

function workloadSteps({ kind, object: { metadata } }: Workload): readonly NextStep[] {
  const { namespace = "", name } = metadata;
  const type = kind.toLowerCase();
  return [
    { text: "Read its log.", command: shell`kubectl -n ${namespace} logs ${type}/${name} --tail=100` },
    {
      text: "If it runs but does nothing, restart it.",
      command: shell`kubectl -n ${namespace} rollout restart ${type}/${name}`,
    },
  ];
}

const HUNG_SECONDS = 60;
const DEEP_QUEUE = 10;

function causeInside(
  { program, queue: queueName, group, resource }: ProgramNames,
  processes: readonly ScrapedProcess[],
): Pick<Program, "cause" | "remark" | "next"> | undefined {
  for (const { name, queues, caches } of processes) {
    const queue = queues.find((other) => other.name === queueName);
    const cache = caches.find((other) => other.group === group && other.resource === resource);
    if (!queue && name !== program && cache?.name !== program) continue;
    if (cache?.state === "lagging" || cache?.state === "stalled") {
      const next = [{ text: "Read how to fix a stale cache.", command: "stalewatch explain StalewatchCacheStalled" }];
      return { cause: "stale-cache", remark: `: its cache of ${resource} is ${cache.state}`, next };
    }
    if (queue) return causeOfQueue(queue);
  }
  return undefined;
}

function causeOfQueue({
  name,
  depth,
  longestRunningSeconds,
}: ScrapedProcess["queues"][number]): ReturnType<typeof causeInside> {
  if (longestRunningSeconds >= HUNG_SECONDS) {
    return {
      cause: "hung-worker",
      remark: ": one of its workers hangs",
      next: [{ text: "Save its log, and restart it." }],
    };
  }
  if (depth >= DEEP_QUEUE) {
    const next = [
      {
        text: "Find out how many workers it needs.",
        command: shell`stalewatch tune ${identifier(name)} --prometheus URL`,
      },
    ];
    return { cause: "deep-queue", remark: ": its work queue is deep", next };
  }
  if (depth > 0) return undefined;
  return {
    cause: "empty-queue",
    remark: ": its work queue is empty, so it receives no events",
    next: [{ text: "Restart it, which opens new watches." }],
  };
}
