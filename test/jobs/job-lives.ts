import { type Arbitrary, array, constantFrom, integer, record } from "fast-check";
import { type Job, type Pod, resources } from "../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../src/testing/index.ts";
import { iso } from "./cronjobs/scene.ts";
import { addJob, addPod } from "./rig.ts";

/** Moves happen, and events expire, at multiples of this time. */
export const TICK_MS = 100_000;
const EVENT_TTL_MS = 36 * TICK_MS;
const JOB_TTL_MS = 3 * TICK_MS;

/** Where a Job can stand still, in order. */
const STAGES = [
  "no pod",
  "gated",
  "unscheduled",
  "scheduled",
  "sandbox",
  "init",
  "starting",
  "running",
  "exited",
  "done",
  "failed",
] as const;
type Stage = (typeof STAGES)[number];

/** The type and message of events, by reason. */
const EVENTS = {
  FailedCreate: [
    "Warning",
    'pods "x" is forbidden: exceeded quota: compute, requested: pods=1, used: pods=4, limited: pods=4',
  ],
  TriggeredScaleUp: ["Normal", "pod triggered scale-up"],
  FailedAttachVolume: ["Warning", 'Multi-Attach error for volume "pvc-1" Volume is already used by pod(s) db-0'],
  FailedMount: ["Warning", 'configmap "settings" not found'],
  FailedCreatePodSandBox: ["Warning", "failed to set up the network"],
  Pulling: ["Normal", 'Pulling image "registry.example/a:1"'],
  Pulled: ["Normal", 'Successfully pulled image "registry.example/a:1"'],
  Unheard: ["Warning", "words that no check knows"],
} as const;
type Reason = keyof typeof EVENTS;

export interface Move {
  readonly afterTicks: number;
  readonly job: string;
  /** `next` takes one step, and a stage all steps up to it. `event` sends one that fits the stage, selected by `choice`. */
  readonly action: Stage | "next" | "event" | "delete";
  readonly choice: number;
}

export const moves: Arbitrary<readonly Move[]> = array(
  record({
    afterTicks: integer({ min: 1, max: 12 }),
    job: constantFrom("a", "b", "c"),
    action: constantFrom<Move["action"][]>(
      ...STAGES,
      "sandbox",
      "failed",
      "delete",
      ...Array.from({ length: 12 }, (_, index) => (index < 4 ? "next" : "event")),
    ),
    choice: integer({ min: 0, max: 59 }),
  }),
  { minLength: 16, maxLength: 24 },
);

const REASONS: Readonly<Partial<Record<Stage, readonly Reason[]>>> = {
  "no pod": ["FailedCreate"],
  unscheduled: ["TriggeredScaleUp", "Unheard"],
  scheduled: ["FailedAttachVolume"],
  sandbox: ["FailedAttachVolume", "FailedMount", "FailedCreatePodSandBox", "Pulling", "Unheard"],
  starting: ["Pulling", "Pulled", "Unheard"],
};

/** Plays the Job controller, the scheduler, the kubelet and the TTLs of Jobs and events, one step at a time. */
export class JobLives {
  /** When each Job has last taken a step, by its UID. Wall time in milliseconds. */
  readonly progress: Map<string, number> = new Map();
  readonly #cluster: EmbeddedCluster;
  readonly #stages: Map<string, Stage> = new Map();
  #events = 0;

  constructor(cluster: EmbeddedCluster) {
    this.#cluster = cluster;
  }

  take({ job, action, choice }: Move): void {
    if (action === "delete") return this.#delete(job);
    if (!this.#stages.has(job)) this.#enter(job, "no pod");
    const stage = this.#stages.get(job) ?? "no pod";
    if (action === "event") return this.#send(job, REASONS[stage] ?? [], choice);
    const from = STAGES.indexOf(stage) + 1;
    for (const next of STAGES.slice(from, (action === "next" ? from : STAGES.indexOf(action)) + 1))
      this.#enter(job, next);
  }

  #enter(name: string, stage: Stage): void {
    const { objects, clock } = this.#cluster;
    const at = iso(clock.now());
    if (stage === "no pod") {
      addJob(this.#cluster, name, {
        spec: { backoffLimit: 0, ttlSecondsAfterFinished: JOB_TTL_MS / 1_000 },
        status: { startTime: at },
      });
    }
    const uid = objects.get(resources.jobs, name)?.metadata.uid ?? "";
    if (stage === "gated") addPod(this.#cluster, name, uid, { status: { phase: "Pending" } });
    if (stage !== "no pod") objects.update(resources.pods, `${name}-x`, (pod) => changePod(pod, stage, at));
    objects.update(resources.jobs, name, (job) => changeJob(job, stage, at));
    this.#stages.set(name, stage);
    // The API has no time for the phase of a pod.
    if (stage !== "done") this.progress.set(uid, clock.now());
    if (stage !== "failed") return;
    this.#after(JOB_TTL_MS, () => objects.get(resources.jobs, name)?.metadata.uid === uid && this.#delete(name));
  }

  #delete(name: string): void {
    const { objects } = this.#cluster;
    if (!this.#stages.delete(name)) return;
    if (objects.get(resources.pods, `${name}-x`))
      objects.delete(resources.pods, `${name}-x`, { gracePeriodSeconds: 0 });
    objects.delete(resources.jobs, name);
  }

  #send(job: string, reasons: readonly Reason[], choice: number): void {
    const reason = reasons[choice % reasons.length];
    if (!reason) return;
    const { objects, clock } = this.#cluster;
    const at = iso(clock.now());
    const pod = objects.get(resources.pods, `${job}-x`);
    const { name = "", uid = "" } = (pod ?? objects.get(resources.jobs, job))?.metadata ?? {};
    const [type, message] = EVENTS[reason];
    const { metadata } = objects.create(resources.events, {
      metadata: { name: `${name}.${(this.#events += 1)}` },
      involvedObject: { kind: pod ? "Pod" : "Job", namespace: "default", name, uid },
      type,
      reason,
      message,
      firstTimestamp: at,
      lastTimestamp: at,
    });
    this.#after(EVENT_TTL_MS, () => objects.delete(resources.events, metadata));
  }

  #after(ms: number, task: () => unknown): void {
    this.#cluster.clock.setTimer(() => void task(), ms, { unref: true });
  }
}

function changeJob({ status }: Job, stage: Stage, at: string): void {
  if (stage === "gated") Object.assign(status, { active: 1, ready: 0 });
  if (stage === "running" || stage === "exited") status.ready = stage === "running" ? 1 : 0;
  if (stage !== "failed") return;
  const conditions = [{ type: "Failed", status: "True", reason: "BackoffLimitExceeded", lastTransitionTime: at }];
  Object.assign(status, { active: 0, failed: 1, conditions });
}

function changePod(pod: Pod, stage: Stage, at: string): void {
  const { spec, status } = pod;
  const setCondition = (type: string, value: string, reason?: string): void => {
    const others = (status.conditions ?? []).filter((condition) => condition.type !== type);
    status.conditions = [...others, { type, status: value, lastTransitionTime: at, ...(reason && { reason }) }];
  };
  const waiting = { waiting: { reason: "PodInitializing" } };
  const setStates = (init: object | undefined, main: object): void => {
    if (init) status.initContainerStatuses = [{ name: "init", state: init }];
    status.containerStatuses = [{ name: "main", state: main }];
  };
  const changes: Partial<Record<Stage, () => void>> = {
    gated: () => {
      spec.schedulingGates = [{ name: "example.com/quota" }];
      setCondition("PodScheduled", "False", "SchedulingGated");
    },
    unscheduled: () => {
      delete spec.schedulingGates;
      setCondition("PodScheduled", "False", "Unschedulable");
    },
    scheduled: () => {
      spec.nodeName = "worker-1";
      setCondition("PodScheduled", "True");
    },
    sandbox: () => {
      status.startTime = at;
      setStates(waiting, waiting);
    },
    init: () => {
      setCondition("PodReadyToStartContainers", "True");
      setStates({ running: { startedAt: at } }, waiting);
    },
    starting: () => setStates({ terminated: { exitCode: 0, finishedAt: at } }, waiting),
    running: () => {
      status.phase = "Running";
      setStates(undefined, { running: { startedAt: at } });
    },
    exited: () => setStates(undefined, { terminated: { exitCode: 3, reason: "Error", finishedAt: at } }),
    done: () => void (status.phase = "Failed"),
  };
  changes[stage]?.();
}
