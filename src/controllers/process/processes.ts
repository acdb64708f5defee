import type { DeepReadonly, Lease } from "../../library/kube/index.ts";
import type { Finding, RootCauses } from "../../cluster/findings/index.ts";
import { holderPodNames, leaseClassOf, leaseExpiresAt, renewedAt } from "../../cluster/objects/index.ts";
import type { Profile, ServedApiType } from "../../cluster/profiles/index.ts";
import type { RbacLinks, TypeLinks } from "../../cluster/sources/index.ts";
import { type Election, electionsAmong } from "./elections.ts";
import {
  type ControllerClues,
  leasesOf,
  type WorkloadLink,
  findWorkload,
  type LinkSources,
  sharedDomainsOf,
} from "./link.ts";
import { isNamed } from "./names.ts";
import { accountOf, hasNamespace, type AccountProof, rateProof } from "./proof.ts";
import type { LeadingState, NotRunningState, RunningState, ProcessState } from "./state.ts";
import type { AppsWorkload, Workloads } from "./workloads.ts";

/** What Leases and workloads say about the process of a controller. */
export type ControllerProcess = ProcessState & ProcessOrigin;

type WorkloadProcess = ControllerProcess & { readonly workload: AppsWorkload };

/** How a process was found. */
interface ProcessOrigin {
  /** The profile names its Lease or workload. */
  readonly isNamed: boolean;
  /** How its workload was inferred, or why that has failed. Undefined if no inference was needed. */
  readonly link?: WorkloadLink | undefined;
  /** What links the ServiceAccount of its workload to its type. Undefined if it has no type. */
  readonly proof?: AccountProof;
}

/** Where to look for a process. */
export interface ProcessQuery extends Pick<Profile, "lease" | "workload"> {
  /** The names come from a profile of the user. */
  readonly isNamedByUser?: boolean;
  /** Used if the names match no workload. */
  readonly clues?: ControllerClues;
  /** When its objects last showed that it works. */
  readonly lastSeenAt: number;
}

interface ProcessWithRole {
  readonly process: WorkloadProcess;
  /** Such as `widgets.example.com`. */
  readonly types: readonly string[];
}

interface ProcessSources {
  readonly leases: readonly DeepReadonly<Lease>[];
  /** A renewal after this time may be missing from `leases`. */
  readonly leasesKnownUntil: number;
  readonly workloads: Workloads;
  readonly links: RbacLinks;
  /** All types that are checked. */
  readonly types: readonly ServedApiType[];
  readonly causes: RootCauses<Finding>;
  readonly now: number;
  /** Evidence from before this time may be that of a controller that was uninstalled. */
  readonly recentFrom: number;
}

const NEVER_SEEN: ProcessQuery = { lastSeenAt: Number.NEGATIVE_INFINITY };
/** Clocks differ, and a standby needs some seconds to take over. */
const LEASE_SLACK_MS = 15_000;
/** A Lease or a reconcile older than this may be a leftover from an uninstalled controller. */
export const UNINSTALLED_AFTER_MS: number = 24 * 3_600_000;

/**
 * Finds each controller's Lease and workload, and decides from them whether it's running. An instance describes one
 * moment.
 *
 * Suppose that an operator's Lease expired ten minutes ago. If its Deployment still wants a pod, it has no leader,
 * which is a fault. If the Deployment was scaled to zero or deleted, someone stopped it on purpose. And if it has
 * reconciled since, the Lease is just a leftover. state.ts lists the possible results.
 *
 * Call `find` for every known controller before `others`, which returns the stopped processes that remain.
 */
export class Processes {
  readonly #evidence: ProcessSources;
  readonly #elections: readonly Election[];
  readonly #sources: LinkSources;
  /** The Leases that `find` has assigned to a controller. */
  readonly #claimed: Set<DeepReadonly<Lease>> = new Set();

  constructor(evidence: ProcessSources) {
    this.#evidence = evidence;
    const { leases, workloads, links, types } = evidence;
    this.#elections = electionsAmong(leases, workloads);
    this.#sources = { workloads, links, elections: this.#elections, isSharedDomain: sharedDomainsOf(types, workloads) };
  }

  /** Returns the process of one controller, and claims its Leases, so that `others` leaves them out. */
  find(wanted: ProcessQuery): ControllerProcess {
    const { clues } = wanted;
    const named = this.#evidence.leases.filter(isNamed(wanted.lease));
    const workloads = this.#evidence.workloads.named(wanted.workload);
    const hasWorkload =
      workloads.length > 0 || this.#elections.some(({ lease, workload }) => workload && named.includes(lease));
    const link = clues && !hasWorkload ? findWorkload(clues, this.#sources) : undefined;
    const all = link?.workloads ?? workloads;
    const leases = clues && named.length === 0 ? this.#leasesWithoutWorkload(clues, all) : named;
    const own = this.#elections.filter(
      ({ lease, workload }) => leases.includes(lease) || (workload && all.includes(workload)),
    );
    const holders = own.flatMap(({ workload }) => workload ?? []);
    const allLeases = [...new Set([...leases, ...own.map(({ lease }) => lease)])];
    // A program can have several elections, and then only the named one is that of this controller.
    const state = this.#judge(named.length > 0 ? named : allLeases, [...holders, ...all], wanted);
    for (const workload of [...holders, ...all]) this.#evidence.workloads.follow(workload);
    // A shard with a workload of its own can stop alone.
    const shards = own.filter(({ workload }) => workload && state.workload && workload !== state.workload);
    for (const lease of allLeases) if (!shards.some((shard) => shard.lease === lease)) this.#claimed.add(lease);
    const isOnly = wanted.isNamedByUser === true && workloads.length === 1;
    const pinned = isOnly || hasNamespace(wanted.workload) ? workloads : [];
    const proof = rateProof(state.workload, { clues, link, pinned }, this.#evidence.links);
    return { ...state, isNamed: named.length + workloads.length > 0, link, proof };
  }

  /** The stopped processes that no earlier call of `find` has returned, such as an operator whose types may not be read. */
  others(): readonly WorkloadProcess[] {
    const held = this.#elections.filter((election) => election.lease.spec.holderIdentity || isAbandoned(election));
    return [...Map.groupBy(held, ({ workload }) => workload?.object.metadata.uid).values()].flatMap((elections) => {
      const leases = elections.map(({ lease }) => lease);
      const workload = elections[0]?.workload;
      if (!workload || leases.some((lease) => this.#claimed.has(lease))) return [];
      const lost = workload.kind === "Deployment" ? lostByRunningPod(leases, this.#evidence.now) : [];
      const process = this.#judge(lost.length > 0 ? lost : leases, [workload], NEVER_SEEN);
      return process.stoppedAt === undefined ? [] : { ...process, workload, isNamed: false };
    });
  }

  /** The workloads that want pods, although the API server serves none of the types whose status they may write. */
  withoutTypes(): readonly { readonly process: WorkloadProcess; readonly lostType: string }[] {
    const { links, workloads } = this.#evidence;
    return Object.entries(links.lostTypes ?? {}).flatMap(([account, lostType]) => {
      const [workload, other] = workloads
        .withAccount(account)
        .filter(({ isDeleted, object }) => !isDeleted && object.replicas !== 0);
      if (!workload || other) return [];
      return { lostType, process: { ...judgeWorkload(workload, NEVER_SEEN), workload, isNamed: false } };
    });
  }

  /** The workloads that want pods, with the served types whose status their role lets them write. `except` has keys of types. */
  withRoles(except: ReadonlySet<string>): readonly ProcessWithRole[] {
    const { links, workloads, now } = this.#evidence;
    const found = Object.entries(links.types)
      .filter(([key]) => !except.has(key))
      .flatMap(([key, type]) => this.#findPrograms(key, type).map((workload) => ({ workload, key, type })));
    return Array.from(
      Map.groupBy(found, ({ workload }) => workload),
      ([workload, own]): ProcessWithRole => {
        const { key, type } = own.at(-1) as (typeof found)[number];
        workloads.follow(workload);
        // `others` returns the processes whose Lease has expired.
        const lease = this.#elections.find((one) => one.workload === workload && isHeld(one.lease, now))?.lease;
        const state: LeadingState | RunningState | NotRunningState = lease
          ? { state: "leading", lease, workload }
          : judgeWorkload(workload, NEVER_SEEN);
        const isClusterWide = type.clusterWide.includes(accountOf(workload) ?? "");
        const reasons = [
          `is allowed to write ${type.lacksSubresource ? "" : "the status of "}each ${key.slice(key.indexOf("/") + 1)}`,
        ];
        const link = { workloads: [workload], reasons, isGuess: false, isByRole: true, candidates: [] };
        return {
          process: { ...state, workload, link, isNamed: false, proof: isClusterWide ? "cluster" : "name" },
          types: own.map((one) => one.type.name ?? one.key),
        };
      },
    );
  }

  /**
   * Returns the workloads that are probably this type's controllers. If several share an account, or may write the
   * whole type, only those with a Lease count.
   */
  #findPrograms(key: string, { byName, lacksSubresource }: TypeLinks): readonly AppsWorkload[] {
    const byAccount = byName.map((account) =>
      this.#evidence.workloads
        .withAccount(account)
        .filter(({ isDeleted, object }) => !isDeleted && object.replicas !== 0 && !object.workload?.isStalewatch),
    );
    return (lacksSubresource ? [byAccount.flat()] : byAccount)
      .flatMap((some) =>
        some.filter((one) => some.length === 1 || this.#elections.some(({ workload }) => workload === one)),
      )
      .filter(({ object }) => object.workload?.owner?.type !== key);
  }

  /** If the workloads are known, only a Lease in their namespace can be theirs. */
  #leasesWithoutWorkload(clues: ControllerClues, workloads: readonly AppsWorkload[]): readonly DeepReadonly<Lease>[] {
    const isNear = (lease: DeepReadonly<Lease>): boolean =>
      workloads.length === 0 || workloads.some(({ object }) => object.metadata.namespace === lease.metadata.namespace);
    const free = this.#elections.flatMap(({ lease, workload }) => (!workload && isNear(lease) ? lease : []));
    return leasesOf(clues, this.#sources, free);
  }

  /** With several instances or shards, the process works if one of them does. */
  #judge(leases: readonly DeepReadonly<Lease>[], all: readonly AppsWorkload[], wanted: ProcessQuery): ProcessState {
    const [lease] = leases.toSorted((a, b) => renewedAt(b) - renewedAt(a));
    const existing = all.filter(({ isDeleted }) => !isDeleted);
    const wanting = existing.filter(({ object }) => object.replicas !== 0);
    const holder = this.#elections.find((election) => election.lease === lease)?.workload;
    const workload =
      wanting.find((other) => other === holder) ??
      wanting.find(({ object }) => object.downSince === undefined) ??
      wanting[0];
    if (lease && isHeld(lease, this.#evidence.now)) return { state: "leading", lease, workload };
    if (!workload && existing[0]) return { state: "scaled-to-zero", lease, workload: existing[0] };
    if (!workload && all.length > 0) return { state: "uninstalled", lease };
    return this.#judgeWithoutHeldLease(lease, workload, wanted);
  }

  #judgeWithoutHeldLease(
    lease: DeepReadonly<Lease> | undefined,
    workload: AppsWorkload | undefined,
    wanted: ProcessQuery,
  ): ProcessState {
    const withoutLeader = lease && this.#withoutLeader(lease, workload, wanted);
    return withoutLeader ?? (workload ? judgeWorkload(workload, wanted) : { state: "unknown" });
  }

  #withoutLeader(
    lease: DeepReadonly<Lease>,
    workload: AppsWorkload | undefined,
    wanted: ProcessQuery,
  ): ProcessState | undefined {
    const { causes, leasesKnownUntil: knownUntil } = this.#evidence;
    // Our copy has expired, but the Lease may have been renewed since we read it.
    if (isHeld(lease, knownUntil)) return undefined;
    const leaseFinding = causes.leaseFinding(lease.metadata);
    if (!leaseFinding && this.#isLeftOver(lease, workload, wanted)) return undefined;
    const stoppedAt = (leaseFinding ?? workload) && Math.min(this.#evidence.now, leaseExpiresAt(lease));
    return { state: "no-leader", lease, workload, leaseFinding, stoppedAt, knownUntil };
  }

  /** Whether an expired Lease means nothing: its program was removed, has turned its election off, or uses another Lease. */
  #isLeftOver(lease: DeepReadonly<Lease>, workload: AppsWorkload | undefined, wanted: ProcessQuery): boolean {
    const isOld = renewedAt(lease) < this.#evidence.recentFrom;
    // A program without a workload, such as kube-scheduler, has nothing else to show that it should run.
    if (!workload) return isOld && (wanted.lease === undefined || wanted.workload !== undefined);
    if (wanted.lastSeenAt > leaseExpiresAt(lease) + LEASE_SLACK_MS) return true;
    const { downSince, specWrite } = workload.object;
    return isOld && downSince === undefined && (specWrite?.at ?? Number.POSITIVE_INFINITY) > renewedAt(lease);
  }
}

/** The workloads that run a program. */
export function instancesOf({ workload, link }: ControllerProcess): readonly AppsWorkload[] {
  return [...new Set([workload ?? [], link?.workloads ?? []].flat())].filter(({ isDeleted }) => !isDeleted);
}

/** A cheap test that is false only if no process that has been looked for can have stopped. */
export function mayHaveStopped(leases: ProcessSources["leases"], workloads: Workloads, now: number): boolean {
  return (
    workloads.hasDown() || leases.some((lease) => leaseClassOf(lease) === "election" && leaseExpiresAt(lease) < now)
  );
}

/** A Lease that was held for a shorter time may be a lock for one task. */
const MIN_TERM_MS = 3_600_000;

/**
 * Returns the Leases that a pod has stopped renewing, although it still renews another. It can't have been
 * reconfigured, because a Deployment's pod gets a new name when its settings change.
 */
function lostByRunningPod(leases: readonly DeepReadonly<Lease>[], now: number): readonly DeepReadonly<Lease>[] {
  const running = new Set(leases.filter((lease) => isHeld(lease, now)).flatMap((lease) => holderPodNames(lease)));
  return leases.filter((lease) => {
    const termMs = renewedAt(lease) - Date.parse(lease.spec.acquireTime ?? "");
    return !isHeld(lease, now) && termMs >= MIN_TERM_MS && holderPodNames(lease).some((pod) => running.has(pod));
  });
}

/**
 * If the workload changed less than this long before its Lease was released, the rollout may have turned leader
 * election off.
 */
const ROLLOUT_MS = 15 * 60_000;

/** Whether client-go has released the Lease, which leaves a duration of one second, and no rollout explains that. */
function isAbandoned({ lease, workload }: Election): boolean {
  const changedAt = workload?.object.specWrite?.at ?? Number.POSITIVE_INFINITY;
  return lease.spec.leaseDurationSeconds === 1 && changedAt < renewedAt(lease) - ROLLOUT_MS;
}

function judgeWorkload(workload: AppsWorkload, { lastSeenAt }: ProcessQuery): RunningState | NotRunningState {
  const stoppedAt = workload.object.downSince;
  // A pod that is not ready may work anyway.
  if (stoppedAt !== undefined && lastSeenAt <= stoppedAt) return { state: "not-running", workload, stoppedAt };
  return { state: "running", workload };
}

function isHeld(lease: DeepReadonly<Lease>, now: number): boolean {
  return Boolean(lease.spec.holderIdentity) && now <= leaseExpiresAt(lease) + LEASE_SLACK_MS;
}
