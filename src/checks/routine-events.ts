// Recognizes routine watch events: the steps of a healthy run, and Lease renewals.
//
// A successful Job produces a string of pod and Job events, none of which can raise a finding. The sidecar saves work
// by evaluating those up to ten seconds late (see jobs/evaluation/holding.ts). Anything else, such as a non-zero exit
// code, is evaluated at once. So if a check must react immediately to a state that passes as routine, add a rule here
// that rejects it.
//
// The rules scan protobuf bytes without decoding them, and their keys are the field numbers from
// library/kube/built-in/. A rule returns false to reject the event, and may note what it saw in `found`, which is
// replaced at the start of each scan.
import {
  absent,
  type CronJob,
  type DeepReadonly,
  type Job,
  type KubeObject,
  type Resource,
  type Rule,
  type ScannedEvent,
  Scanner,
  type Span,
} from "../library/kube/index.ts";

/** What a scan finds in a routine event. */
export interface RoutineEvent extends ScannedEvent {
  /** The time that the object gives for this step, or Infinity if it gives none. Wall time in milliseconds. */
  readonly at: number;
  /** What `statusDigest` returns for the decoded object. */
  readonly statusDigest: number;
  /** The holder of a Lease. */
  readonly holder: string | undefined;
  /** The event has the type MODIFIED. */
  readonly isUpdate: boolean;
  /** The object has been deleted, or is being deleted. */
  readonly isDeletion: boolean;
}

const NO_TIME = Number.POSITIVE_INFINITY;
const scanner = new Scanner();

/** What the rules have found in the current object. */
class ScannedFields implements RoutineEvent {
  name = "";
  namespace = "";
  resourceVersion = "";
  at = NO_TIME;
  statusDigest = 0;
  holder: string | undefined = undefined;
  isUpdate = false;
  isDeletion = false;
  createdAt = 0;
  hasOwner = false;
  hasFinalizer = false;
  phase: string | undefined = undefined;
  /** The pod has been scheduled, or the Job has a pod that is active or not counted yet. */
  hasStarted = false;
  isUnready = false;
}

let found = new ScannedFields();

/** Keeps the latest of the times. */
function noteTime(): boolean {
  const at = scanner.time();
  if (at > 0 && (found.at === NO_TIME || at > found.at)) found.at = at;
  return true;
}

/** Returns a rule that accepts every value. */
function note(action: () => unknown): Rule {
  return () => {
    action();
    return true;
  };
}

const metadata = scanner.message({
  1: note(() => (found.name = scanner.text())),
  3: note(() => (found.namespace = scanner.text())),
  6: note(() => (found.resourceVersion = scanner.text())),
  8: note(() => (found.createdAt = scanner.time())),
  9: note(() => (found.isDeletion = true)),
  13: note(() => (found.hasOwner = true)),
  14: note(() => (found.hasFinalizer = true)),
});

const isZero: Rule = () => scanner.value === 0;
const STARTING = ["ContainerCreating", "PodInitializing"];
const waiting = scanner.message({ 1: () => scanner.oneOf(STARTING) !== undefined, 2: isZero });

/**
 * Accepts a container that is starting, running or has succeeded, and has never restarted. `onEnd` reads the time at
 * which it succeeded.
 */
function containerStatus(onEnd: Rule): Rule {
  const state = scanner.message({ 1: waiting, 3: scanner.message({ 1: isZero, 6: onEnd }) });
  return scanner.message({ 2: state, 3: isZero, 5: isZero });
}

const POD_CONDITIONS = ["Ready", "ContainersReady", "Initialized", "PodScheduled", "PodReadyToStartContainers"];
const TRUE = ["True"];
let conditionType: string | undefined;

const podCondition = scanner.message({
  1: () => (conditionType = scanner.oneOf(POD_CONDITIONS)) !== undefined,
  2: () => {
    const isTrue = scanner.oneOf(TRUE) !== undefined;
    if (conditionType === "Ready") found.isUnready = !isTrue;
    if (conditionType !== "PodScheduled") return true;
    found.hasStarted = isTrue;
    return isTrue;
  },
});

const PHASES = ["Pending", "Running", "Succeeded"];
const pod = scanner.message({
  1: metadata,
  3: scanner.message({
    1: () => (found.phase = scanner.oneOf(PHASES)) !== undefined,
    2: podCondition,
    3: isZero, // message
    4: isZero, // reason
    8: containerStatus(noteTime),
    10: containerStatus(() => true),
  }),
});

function isStepOfPod(isAdded: boolean): boolean {
  found.statusDigest = Number.NaN;
  if (found.phase === "Pending") found.at = found.createdAt;
  if (!found.hasOwner || isAdded === found.hasStarted) return false;
  if (found.phase === "Succeeded") return found.isDeletion ? !found.hasFinalizer : found.at !== NO_TIME;
  // A pod that is unready although nothing has ended may have lost its node.
  return found.hasFinalizer && !found.isDeletion && !(found.isUnready && found.at === NO_TIME);
}

/** The weights of the counts in `statusDigest`. */
const WEIGHTS = { active: 1, ready: 3, succeeded: 9, conditions: 27 };
const JOB_CONDITIONS = ["SuccessCriteriaMet", "Complete"];

function counted(weight: number): Rule {
  return note(() => (found.statusDigest += weight * scanner.value));
}

const jobCondition = scanner.message({
  1: () => {
    found.statusDigest += WEIGHTS.conditions;
    return scanner.oneOf(JOB_CONDITIONS) !== undefined;
  },
  4: noteTime,
});

const job = scanner.message({
  1: metadata,
  2: scanner.message({ 5: isZero, 10: isZero, 15: absent }), // manualSelector, suspend, managedBy
  3: scanner.message({
    1: jobCondition,
    4: note(() => {
      found.statusDigest += WEIGHTS.active * scanner.value;
      found.hasStarted ||= scanner.value > 0;
    }),
    5: counted(WEIGHTS.succeeded),
    6: isZero, // failed
    8: scanner.message({ 1: note(() => (found.hasStarted = true)), 2: absent }), // uncountedTerminatedPods
    9: counted(WEIGHTS.ready),
    11: isZero, // terminating
  }),
});

function isStepOfJob(isAdded: boolean): boolean {
  const isFinishing = found.at !== NO_TIME;
  return !found.hasFinalizer && isAdded !== (found.hasStarted || isFinishing);
}

const cronJob = scanner.message({
  1: metadata,
  // With a starting deadline, every change to the active runs matters, so none is routine.
  2: scanner.message({ 2: absent, 4: isZero }),
  3: scanner.message({
    1: note(() => (found.statusDigest += 1)),
    4: () => {
      found.statusDigest += scanner.time();
      return noteTime();
    },
    5: noteTime,
  }),
});

const lease = scanner.message({
  1: metadata,
  2: scanner.message({ 1: note(() => (found.holder = scanner.text())), 4: noteTime }),
});

function isUpdateWithTime(isAdded: boolean): boolean {
  return !isAdded && !found.isDeletion && found.at !== NO_TIME;
}

function isRenewal(isAdded: boolean): boolean {
  found.statusDigest = Number.NaN;
  return isUpdateWithTime(isAdded);
}

/** For each kind, the rule that scans its bytes, and the test that then judges what the scan found. */
const KINDS: Readonly<Record<string, readonly [Rule, (isAdded: boolean) => boolean]>> = {
  Pod: [pod, isStepOfPod],
  Job: [job, isStepOfJob],
  CronJob: [cronJob, isUpdateWithTime],
  Lease: [lease, isRenewal],
};

/** Scans a watch event's object. Returns undefined unless it's known to be routine, so damaged bytes never are. */
export function scanRoutineEvent({ kind }: Resource, type: string, object: Span): RoutineEvent | undefined {
  const rules = KINDS[kind];
  if (!rules) return undefined;
  const isAdded = type === "ADDED";
  found = new ScannedFields();
  found.isUpdate = type === "MODIFIED";
  found.isDeletion = type === "DELETED";
  if (!scanner.matches(object, rules[0]) || !rules[1](isAdded)) return undefined;
  if (isAdded) found.at = found.createdAt;
  else if (found.isDeletion) found.at = NO_TIME;
  return found.name && found.resourceVersion ? found : undefined;
}

/**
 * Returns a number that depends only on a Job's or CronJob's status, and NaN for other types. An event that changes it
 * must be a status write, which leaves the spec and the metadata alone.
 */
export function statusDigest({ kind }: Resource, object: DeepReadonly<KubeObject>): number {
  if (kind === "CronJob") {
    const { active = [], lastScheduleTime } = (object as DeepReadonly<CronJob>).status;
    return active.length + (lastScheduleTime ? Date.parse(lastScheduleTime) : 0);
  }
  if (kind !== "Job") return Number.NaN;
  const { active = 0, ready = 0, succeeded = 0, conditions = [] } = (object as DeepReadonly<Job>).status;
  const podWeight = WEIGHTS.active * active + WEIGHTS.ready * ready + WEIGHTS.succeeded * succeeded;
  return podWeight + WEIGHTS.conditions * conditions.length;
}
