// Reports locks that nobody is going to release. There are three cases:
//
// A Job takes a Lease as a lock and crashes, so every later run waits for it (`checkHolder`). A leader stops renewing
// its Lease while its pod keeps running, and no replica takes over (`checkLeader`). Or an owner's condition quotes a
// Terraform state lock whose holder is gone (`staleLockOwner`). Heartbeat Leases aren't locks, so they're skipped.
import { type DeepReadonly, isFinishedPod, type Lease, resources } from "../../library/kube/index.ts";
import {
  changes,
  criticalAfter,
  kubectl,
  leaderCause,
  nameOf,
  type NextStep,
  printObject,
  quoted,
  type RawFinding,
  rfc3339,
  type Since,
  pickSince,
  sinceOf,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  acquiredSince,
  type ClusterView,
  conditionSince,
  conditionsOf,
  HOLDER_GRACE_MS,
  holderOf,
  holderPodNames,
  holderPodState,
  leaseClassOf,
  ownerEvents,
  type OwnerObject,
  type OwnerRules,
} from "../../cluster/objects/index.ts";
import { type Check, type CheckInfo, describeThresholds } from "../definition.ts";

const HOLDER_THRESHOLDS = warningAfter(10 * 60_000);

/** client-go retries every two seconds, and each replica may be in the middle of a request. */
const LEADER_THRESHOLDS = criticalAfter(30_000);

const info: CheckInfo = {
  id: "stale-lock",
  title: "Lock holder is no longer running",
  description: "A lock belongs to a Job or pod that is no longer running, or a leader no longer renews its lease.",
  detects:
    "A lock's holder has finished, does not exist or started after the lock was acquired. Or a leader's lease has expired although the leader's pod is running.",
  healthyCase:
    "The holder is running or terminating, or will be created within a minute. Released leases, node leases and the leases of removed components are not checked.",
  explanation:
    "The holder stopped without releasing its lock, so everything that needs the lock waits or fails. Or a component has stopped renewing its lease, and no other replica has taken over. The component is then still running, but does nothing.",
  remedy: [
    "Confirm that the holder is no longer running. Check its Job, its pods and the user named in the lock.",
    "Let the controller that owns the lease clear it. Many do so after the lease has expired.",
    "For Terraform state, use `terraform force-unlock` with the lock ID. Never edit the lease of a run that may still be in progress.",
    "If a leader has stopped renewing its lease, restart its pods.",
  ],
  thresholds: HOLDER_THRESHOLDS,
  severity: `${describeThresholds(HOLDER_THRESHOLDS)}. For \`LeaseNotRenewed\`, ${describeThresholds(LEADER_THRESHOLDS)}`,
  sources: [
    "https://github.com/flux-iac/tofu-controller/issues/250",
    "https://github.com/flux-iac/tofu-controller/issues/1876",
    "https://github.com/opentofu/opentofu/issues/2997",
    "https://github.com/crossplane-contrib/provider-terraform/issues/291",
    "https://github.com/kuberhealthy/kuberhealthy/issues/1533",
    "https://github.com/kubernetes/kubernetes/issues/125530",
    "https://github.com/Azure/AKS/issues/5862",
  ],
  reasons: {
    HolderFinished: "the lock holder has finished",
    HolderNotFound: "the lock holder does not exist",
    HolderRestarted: "the lock holder has restarted and no longer uses the lock",
    LeaseNotRenewed: "the leader no longer renews its lease",
  },
};

/**
 * A pod change doesn't trigger an evaluation of its Leases, so a Lease that a pod may hold is rechecked at this
 * interval.
 */
const REEVALUATE_MS = 5 * 60_000;

/** Even with watches, the events of two resource types can arrive this far apart. */
const WATCH_SKEW_MS = 250;

export const staleLock: Check<Lease> = {
  ...info,
  // Says when to look again at a Lease that has no finding. Undefined means that only a change can lead to one.
  startsAt(lease, cluster, now) {
    const leaseClass = leaseClassOf(lease);
    if (leaseClass === "election") return leaderFrom(lease);
    if (leaseClass === "heartbeat" || !lease.spec.holderIdentity) return undefined;
    // An object means that the holder is gone, so we only have to wait for our view of the Lease to catch up.
    if (typeof holderOf(lease, cluster, now) === "object") return confirmedFrom(lease, cluster, now);
    // A holder that doesn't exist yet counts as alive during the grace period, so look again just after that.
    const graceEnd = (acquiredSince(lease)?.sinceMs ?? now) + HOLDER_GRACE_MS + 1;
    if (now < graceEnd) return graceEnd;
    const { namespace = "" } = lease.metadata;
    const job = cluster.find(resources.jobs, { namespace, name: lease.spec.holderIdentity });
    // Null means that there's no such Job, so the holder may be a pod, which we have to poll. If the Job exists, or
    // isn't known yet (undefined), we wait for a change instead.
    return job === null ? now + REEVALUATE_MS : undefined;
  },
  evaluate(lease, cluster, now) {
    const leaseClass = leaseClassOf(lease);
    if (leaseClass === "heartbeat") return undefined;
    return leaseClass === "election" ? checkLeader(lease, cluster, now) : checkHolder(lease, cluster, now);
  },
};

/** The labels in which a Lease names the custom resource whose Job holds it. */
const OWNER_LABELS = {
  kind: "captf.infrastructure.cluster.x-k8s.io/owner-kind",
  name: "captf.infrastructure.cluster.x-k8s.io/owner-name",
};

function checkHolder(lease: DeepReadonly<Lease>, cluster: ClusterView, now: number): RawFinding | undefined {
  const holder = holderOf(lease, cluster, now);
  if (holder === undefined || typeof holder === "string") return undefined;
  if (now < confirmedFrom(lease, cluster, now)) return undefined;
  const { labels } = lease.metadata;
  const ownerKind = labels?.[OWNER_LABELS.kind];
  const ownerName = labels?.[OWNER_LABELS.name];
  return {
    ...holder,
    evidence: [leaseLine(lease)],
    next: [
      readLease(lease),
      {
        text: "Check that its holder is no longer running.",
        command: kubectl(lease)`get job,pod ${lease.spec.holderIdentity ?? ""}`,
      },
    ],
    ...(ownerKind !== undefined && ownerName !== undefined ? { owner: { kind: ownerKind, name: ownerName } } : {}),
  };
}

/**
 * Returns the time from which a missing holder counts. A holder releases its lock just before it exits, so we may see
 * the exit first. The lock is only stale if our view of the Lease is at least as recent as that.
 *
 * `now` isn't the clock: it's the time up to which the caches are known to be current. `seenSince` is the clock time at
 * which we first saw the holder missing. So with current caches the holder counts at once, and with a Lease cache
 * that's 30 s behind, it counts about 30 s later. For a dump, `seenSince` returns `now`, so there's no wait.
 */
function confirmedFrom(lease: DeepReadonly<Lease>, cluster: ClusterView, now: number): number {
  return cluster.seenSince(lease, "missing holder", lease.spec.holderIdentity ?? "", now) - WATCH_SKEW_MS;
}

function checkLeader(lease: DeepReadonly<Lease>, cluster: ClusterView, now: number): RawFinding | undefined {
  const expiry = leaseExpiry(lease);
  const from = leaderFrom(lease);
  if (!expiry || from === undefined || now < from) return undefined;
  const pod = isAlwaysHeld(lease) ? undefined : runningHolder(lease, cluster);
  if (!isAlwaysHeld(lease) && pod === undefined) return undefined;
  const leader = quoted(lease.spec.holderIdentity);
  const { name } = lease.metadata;
  return {
    reason: "LeaseNotRenewed",
    ...expiry,
    thresholds: LEADER_THRESHOLDS,
    headline: `${pod === undefined ? name : `The controller that uses Lease ${quoted(name)}`} has no leader`,
    message: `The lease expired at ${rfc3339(expiry.sinceMs)}, and there is no new leader${leader && ` after ${leader}`}`,
    evidence: [leaseLine(lease)],
    next: [...(pod === undefined ? controlPlaneSteps(lease) : holderSteps(lease, pod)), readLease(lease)],
    cause: leaderCause(lease.metadata),
  };
}

function controlPlaneSteps(lease: DeepReadonly<Lease>): readonly NextStep[] {
  const { name } = lease.metadata;
  return [
    {
      text: `Check that ${name} is running. On a managed cluster, contact your provider.`,
      command: kubectl(lease)`get pods -l component=${name} -o wide`,
    },
    { text: `Read the log of ${name}.`, command: kubectl(lease)`logs -l component=${name} --tail=100` },
  ];
}

function holderSteps(lease: DeepReadonly<Lease>, pod: string): readonly NextStep[] {
  return [
    { text: "Read the last leader's log.", command: kubectl(lease)`logs ${pod} --tail=100` },
    changes.deleteLeader(lease, pod),
  ];
}

/** Every cluster needs these leaders, so their expired leases never belong to removed components. */
const ALWAYS_HELD: ReadonlySet<string> = new Set(["kube-system/kube-controller-manager", "kube-system/kube-scheduler"]);

function isAlwaysHeld({ metadata }: DeepReadonly<Lease>): boolean {
  return ALWAYS_HELD.has(`${metadata.namespace}/${metadata.name}`);
}

/**
 * Returns when to check an election. Most Leases need a lookup of the holder's pod, so we wait until the finding would
 * be due. Returns undefined for a released Lease, because the component may have been removed, or may use another
 * Lease, as kube-scheduler does on OpenShift.
 */
function leaderFrom(lease: DeepReadonly<Lease>): number | undefined {
  if (!lease.spec.holderIdentity) return undefined;
  const expiry = leaseExpiry(lease)?.sinceMs;
  return expiry === undefined || isAlwaysHeld(lease) ? expiry : expiry + LEADER_THRESHOLDS.warningMs;
}

/** Returns the name of the holder's pod, unless that is finished, gone or not known. */
function runningHolder(lease: DeepReadonly<Lease>, cluster: ClusterView): string | undefined {
  const { namespace = "" } = lease.metadata;
  return holderPodNames(lease).find((name) => {
    const pod = cluster.find(resources.pods, { namespace, name });
    return pod !== undefined && pod !== null && !isFinishedPod(pod);
  });
}

function leaseExpiry({ spec }: DeepReadonly<Lease>): Since | undefined {
  const renewed = sinceOf(spec.renewTime, "Lease spec.renewTime + leaseDurationSeconds");
  return renewed && { ...renewed, sinceMs: renewed.sinceMs + (spec.leaseDurationSeconds ?? 0) * 1_000 };
}

function leaseLine(lease: DeepReadonly<Lease>): string {
  const { holderIdentity, acquireTime, renewTime, leaseDurationSeconds } = lease.spec;
  return `${nameOf("Lease", lease)}: holder ${quoted(holderIdentity) || "none"}, acquireTime ${quoted(acquireTime) || "not set"}, renewTime ${quoted(renewTime) || "not set"}, leaseDurationSeconds ${leaseDurationSeconds ?? "not set"}`;
}

function readLease(lease: DeepReadonly<Lease>): RawFinding["next"][number] {
  return printObject("lease", lease, "Read the lease.");
}

/** The same check for an owner whose conditions report a Terraform state lock that its own run cannot acquire. */
export function staleLockOwner(rules: OwnerRules): Check<OwnerObject> {
  return {
    ...info,
    evaluate(owner, cluster, now) {
      const lock = findStateLock(owner);
      if (!lock || now - lock.sinceMs <= HOLDER_GRACE_MS) return undefined;
      const { namespace = "" } = owner.metadata;
      const state = holderPodState([lock.pod], namespace, lock, cluster);
      if (state === undefined || state === "alive") return undefined;
      const message = `The lock holder, pod ${lock.pod}, does not exist`;
      return {
        ...(state === "none" ? { reason: "HolderNotFound", ...pickSince(lock), message } : state),
        evidence: [quoted(lock.text)],
        next: [
          ownerEvents(owner, rules),
          {
            text: "Check that the lock holder is no longer running.",
            command: kubectl(owner)`get pod ${lock.pod} -o wide`,
          },
        ],
      };
    },
  };
}

interface StateLock extends Since {
  readonly pod: string;
  readonly text: string;
}

/** Only this many characters of a condition are searched, which bounds the time that the patterns can take. */
const MAX_LENGTH = 4_000;

const LOCKED = /StateLocked|LockOrphaned|acquiring the state lock/i;

/** Terraform prints a lock as "Who: root@pod-name" and "Created: 2026-01-02 03:04:05.123 +0000 UTC". */
const WHO = /\bWho:\s*\S{0,253}?@([a-z0-9][a-z0-9.-]{0,252})/;
const CREATED = /\bCreated:\s*(\d{4}-\d{2}-\d{2})[ T](\d{2}:\d{2}:\d{2})(?:\.\d{1,9})?(?: ?\+0000(?: UTC)?|Z)/;

function findStateLock(owner: DeepReadonly<OwnerObject>): StateLock | undefined {
  for (const condition of conditionsOf(owner)) {
    const { type, reason = "", message = "" } = condition;
    const text = `${type} ${reason} ${message}`.slice(0, MAX_LENGTH);
    const pod = LOCKED.test(text) ? WHO.exec(text)?.[1] : undefined;
    const [, day, time] = CREATED.exec(text) ?? [];
    const created = sinceOf(`${day}T${time}Z`, "lock: Created") ?? conditionSince(condition);
    if (pod !== undefined && created) return { ...created, pod, text: message };
  }
  return undefined;
}
