import { compareText, oneLine } from "../../library/base/index.ts";
import { keyOf, type ObjectRef } from "../../library/kube/index.ts";
import { WATCH_CACHE } from "../../library/status/index.ts";
import { byAge, type Finding, type FindingCore, type NextStep } from "./finding.ts";
import {
  controllerCause,
  DEFAULT_SCHEDULER,
  KUEUE,
  KUEUE_CAUSE,
  kueueSteps,
  LEFT_BY_KUEUE,
  schedulerCause,
} from "./text.ts";

/** Reasons for a CronJob's finding that a stuck run can explain. */
const FOLLOWS_FROM_RUN: ReadonlySet<string> = new Set(["JobAlreadyActive", "JobsNotStarting"]);

/** Checks that can report a finished Job, which doesn't block anything. */
const OF_FINISHED_JOBS: ReadonlySet<FindingCore["check"]> = new Set([
  "ttl-ignored",
  "tracking-finalizer",
  "job-deletion-blocked",
]);

/** The checks about a container that has not been created, and so has no log. */
export const BEFORE_START: ReadonlySet<FindingCore["check"] | undefined> = new Set<FindingCore["check"]>([
  "admission-denied",
  "container-config",
  "image-pull",
  "quota-exceeded",
  "service-account-missing",
  "unschedulable",
  "volume-mount",
]);

const MANAGER = "kube-controller-manager";
const LEADER_OF_MANAGER = leaderCause({ namespace: "kube-system", name: MANAGER });
const LEADER_OF_SCHEDULER = leaderCause({ namespace: "kube-system", name: "kube-scheduler" });
/** Kueue's lease has this name in any namespace. */
const LEASE_OF_KUEUE = "c1f6bfd2.kueue.x-k8s.io";
const LEADER_OF_KUEUE = `leader of ${KUEUE}`;
const SILENCE_OF_KUEUE = `any silence of ${KUEUE}`;
const CONTROLLERS: ReadonlySet<string | undefined> = new Set(Object.values(controllerCause));

/** The finding of an object, a controller or a cache. Only that of an object has a `state`. */
type AnyFinding = FindingCore & Partial<Pick<Finding, "state" | "mayBeHealthy">> & { readonly cause?: string | null };

/**
 * Links each finding to the one that caused it, so that only the root cause raises an alert.
 *
 * Suppose that a CronJob's run can't pull its image, and blocks the following runs. The Job's finding *shows* the fault
 * "run of shop/backup" (`faultsShownBy`), and the CronJob's finding *may be explained by* the same fault
 * (`faultsThatExplain`). Wherever those keys match, `link` sets `causedBy`. The same mechanism links waiting objects to
 * a controller, scheduler or Kueue that has no leader or doesn't respond, a run whose events have expired to another
 * that waits for a volume, and a run's retries to the failure before it.
 *
 * A cause may still be pending, so that its symptoms don't alert before it does. An `info` finding is never a cause,
 * because then nothing would alert. The exception is Kueue scaled to zero, since its Jobs aren't really waiting for
 * quota. A Job that has merely been running long may be healthy, so it explains nothing.
 *
 * An instance reflects one set of findings and never changes. Build a new one when they do.
 */
export class RootCauses<F extends AnyFinding = AnyFinding> {
  /** The oldest finding for each fault that others can follow from. The keys are internal, such as "run of NAMESPACE/CRONJOB". */
  readonly #causes: Map<string, F> = new Map();

  constructor(findings: Iterable<F>) {
    for (const finding of findings) {
      for (const fault of faultsShownBy(finding)) {
        const other = this.#causes.get(fault);
        const isOlder = !other || (byAge(finding, other) || compareText(finding.object.name, other.object.name)) < 0;
        if (isOlder) this.#causes.set(fault, finding);
      }
    }
  }

  /** Returns the finding with its current `causedBy`: the same object if that has not changed. */
  link(finding: Finding): Finding {
    const cause = faultsThatExplain(finding).find((fault) => this.#causes.has(fault));
    const root = cause === undefined ? undefined : this.#causes.get(cause);
    if (finding.causedBy?.check === root?.check && finding.causedBy?.name === root?.object.name) return finding;
    const { causedBy: _, ...unlinked } = finding;
    return root ? { ...unlinked, causedBy: referenceTo(root) } : unlinked;
  }

  /** Returns the finding that says that this Lease has no leader. */
  leaseFinding(lease: ObjectRef): F | undefined {
    return this.#causes.get(leaderCause(lease));
  }
}

function referenceTo({ check, object: { kind, namespace, name } }: FindingCore): NonNullable<Finding["causedBy"]> {
  return { check, kind, namespace, name };
}

/** The `cause` of the finding of a lease that has no leader. */
export function leaderCause({ namespace = "", name }: ObjectRef): string {
  return `leader of Lease ${namespace}/${name}`;
}

function faultsShownBy(finding: AnyFinding): readonly string[] {
  const { reason, severity, state, object, owner } = finding;
  if (showsSilentKueue(finding)) return [SILENCE_OF_KUEUE];
  if (severity === "info" || state === "queued" || finding.mayBeHealthy) return [];
  if (reason === "LeaseNotRenewed")
    return [leaderCause(object), ...(object.name === LEASE_OF_KUEUE ? [LEADER_OF_KUEUE] : [])];
  if (object.kind === "Controller") return silencesShownBy(finding);
  return object.kind === "Job" && owner.kind === "CronJob" ? faultsShownByRun(finding) : [];
}

function faultsShownByRun({ check, reason, state, object, owner, silencedUntil }: AnyFinding): readonly string[] {
  const cronJob = `${object.namespace}/${owner.name}`;
  if (state === "failed") return [`failure of ${cronJob}`, ...(silencedUntil ? [] : [`failed run of ${cronJob}`])];
  if (OF_FINISHED_JOBS.has(check)) return [];
  // A pending run doesn't explain a lack of successes. `Replace` may delete each run while its finding is still
  // pending, and then nothing would ever alert.
  if (state === "pending") return [`run of ${cronJob}`];
  const lacksVolume = reason === "FailedAttachVolume" || reason === "FailedMount";
  return [
    `run of ${cronJob}`,
    `failure of ${cronJob}`,
    ...(lacksVolume ? [`volume of ${cronJob}`] : []),
    ...(BEFORE_START.has(check) && !silencedUntil ? [`start of ${cronJob}`] : []),
  ];
}

function showsSilentKueue({ check, severity, cause, object }: AnyFinding): boolean {
  return check === "no-answer" && object.name === KUEUE && (severity !== "info" || cause === "scaled-to-zero");
}

/** Returns the faults that an unresponsive controller shows. Only a critical finding implicates its whole process. */
function silencesShownBy({ check, severity, object, owner, causedBy, silencedUntil }: AnyFinding): readonly string[] {
  if (check !== "no-answer" || causedBy || silencedUntil !== undefined) return [];
  return [schedulerCause(object.name), ...(severity === "critical" ? [`silence of ${owner.name}`] : [])];
}

/** Returns the keys of the faults that the finding may follow from, the most specific first. */
function faultsThatExplain(finding: Finding): readonly string[] {
  const { check, reason, cause, object, owner } = finding;
  if (waitsForKueue(finding)) return [LEADER_OF_KUEUE, SILENCE_OF_KUEUE];
  if (CONTROLLERS.has(cause)) return [LEADER_OF_MANAGER, `silence of ${MANAGER}`];
  if (needsManager(finding)) return [LEADER_OF_MANAGER];
  if (check === "no-success") return [`failure of ${object.namespace}/${object.name}`];
  if (cause === schedulerCause(DEFAULT_SCHEDULER) || reason === "PodGroupNotScheduled")
    return [LEADER_OF_SCHEDULER, schedulerCause(DEFAULT_SCHEDULER)];
  if (blamesScheduler(cause)) return [cause];
  if (FOLLOWS_FROM_RUN.has(reason)) return [`run of ${object.namespace}/${object.name}`];
  return owner.kind === "CronJob" ? faultsOfOtherRuns(finding) : [];
}

function faultsOfOtherRuns({ check, reason, severity, noLog, object, owner }: Finding): readonly string[] {
  const cronJob = `${object.namespace}/${owner.name}`;
  if (reason === "SandboxNotReady") return [`volume of ${cronJob}`];
  // A warning about another run must not suppress a critical alert.
  if (severity === "critical") return [];
  if (check === "crash-loop") return [`failed run of ${cronJob}`];
  // A later run that can't start shows what kept this one from starting before its deadline.
  return reason === "DeadlineExceeded" && noLog === "NotStarted" ? [`start of ${cronJob}`] : [];
}

/** These findings blame no controller, but only kube-controller-manager starts the run or removes the finalizer. */
function needsManager({ check, reason }: Finding): boolean {
  return reason === "RunSkipped" || reason === "ForegroundDeletion" || check === "tracking-finalizer";
}

function waitsForKueue({ check, reason, cause }: Finding): boolean {
  return cause === KUEUE_CAUSE || reason === "Queued" || LEFT_BY_KUEUE.includes(check);
}

/** Blames Kueue for a queued Job that has a root cause: what Kueue last wrote about its quota may no longer be true. */
export function explainByKueue(finding: Finding): Finding {
  if (finding.reason !== "Queued" || !finding.causedBy) return finding;
  return {
    ...finding,
    headline: `Job ${oneLine(finding.object.name)} is queued: it is waiting for Kueue`,
    message: "Kueue is not responding, so it cannot admit the Job even if there is quota",
    next: kueueSteps,
  };
}

/** Gives each blocked CronJob the cause and the steps of the Job that blocks it. `findings` include the pending ones. */
export function explainByRuns(findings: readonly Finding[]): readonly Finding[] {
  const names = new Set(findings.map((finding) => blockingJobOf(finding)?.name));
  const runs = findings.filter(({ object }) => object.kind === "Job" && names.has(object.name));
  if (runs.length === 0) return findings;
  const byKey = new Map(runs.map((run) => [keyOf(run.object), run]));
  return findings.map((finding) => {
    const job = blockingJobOf(finding);
    const run = job && byKey.get(keyOf(job));
    if (!run) return finding;
    const own = finding.next.filter((step) => !run.next.some((other) => isSameStep(step, other)));
    const message = `${run.message.replace(/\.$/, "")}. ${finding.message}`;
    return { ...finding, message, ownMessage: finding.message, next: [...run.next, ...own] };
  });
}

/** Returns the stuck Job that blocks a CronJob. It must be in `status.active`: a Job that a user has created blocks nothing. */
function blockingJobOf({ causedBy, activeJobs }: Finding): Finding["causedBy"] {
  return causedBy && activeJobs?.includes(causedBy.name) ? causedBy : undefined;
}

function isSameStep(a: NextStep, b: NextStep): boolean {
  return (a.command ?? a.text) === (b.command ?? b.text);
}

function blamesScheduler(cause: string | undefined): cause is string {
  return cause?.startsWith(schedulerCause("")) === true;
}

/** Whether the finding says that a controller of kube-controller-manager does not act, or is about a Lease. */
export function blamesController({ cause, object }: Finding): boolean {
  return CONTROLLERS.has(cause) || object.kind === "Lease";
}

/** Whether the control plane or Kueue may explain the finding, and nothing does so far. */
export function mayFollowFromControlPlane(finding: Finding): boolean {
  const { cause, causedBy } = finding;
  return (
    !causedBy && (CONTROLLERS.has(cause) || blamesScheduler(cause) || needsManager(finding) || waitsForKueue(finding))
  );
}

/**
 * Returns a finding for the API server's watch cache, which may lag by up to `atMostMs`, or undefined if it doesn't. A
 * change and the controller's reaction both pass through that cache, so it can explain twice that delay, and `since` is
 * set that far back.
 */
export function serverFinding(atMostMs: number, now: number): FindingCore | undefined {
  if (atMostMs === 0) return undefined;
  return {
    check: "lag",
    reason: "WatchCacheBehind",
    severity: "warning",
    object: { kind: "APIServer", namespace: "", name: WATCH_CACHE.name },
    owner: { kind: "Program", name: "kube-apiserver" },
    since: Number.isFinite(atMostMs) ? new Date(now - 2 * atMostMs).toISOString() : null,
    message: "The API server is delivering changes late",
    next: [{ text: "Read how to confirm and fix it.", command: "stalewatch explain StalewatchApiServerStale" }],
  };
}

/** Blames the API server instead of a seemingly idle controller, if the watch cache's lag explains the whole wait. */
export function explainByServer(finding: Finding, server: FindingCore | undefined): Finding {
  const isSilence = blamesController(finding) || blamesScheduler(finding.cause) || finding.cause === KUEUE_CAUSE;
  if (!server || !isSilence || Date.parse(finding.since ?? "") < Date.parse(server.since ?? "")) return finding;
  const { kind, name } = finding.object;
  const { message, next } = server;
  const headline = `${kind} ${name} is waiting for the API server`;
  return { ...finding, headline, message, cause: "the API server", causedBy: referenceTo(server), next };
}

/** What may explain the finding of a controller. */
export interface ControllerCauses {
  /** The name of a stopped controller whose objects this controller needs. */
  readonly stoppedDependency?: string | undefined;
  /** The finding about its Lease, if its own finding is about its process and not only about some objects. */
  readonly lease?: FindingCore | undefined;
  /** The finding of an object that already raises the alert for it. */
  readonly object?: FindingCore | undefined;
}

/** Returns the `causedBy` of the finding of a controller: the first of these causes that is set. */
export function causeOfController({
  stoppedDependency,
  lease,
  object,
}: ControllerCauses): Pick<FindingCore, "causedBy"> {
  if (stoppedDependency !== undefined)
    return { causedBy: { check: "no-answer", kind: "Controller", namespace: "", name: stoppedDependency } };
  const root = lease ?? object;
  return root ? { causedBy: referenceTo(root) } : {};
}
