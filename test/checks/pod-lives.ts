import * as fc from "fast-check";
import type { ContainerStatus, Job, Pod } from "../../src/library/kube/index.ts";
import { job } from "../cluster/builders.ts";
import { condition, eventAbout, podOf, type Scene, time } from "./scene.ts";

/** One moment in the life of a healthy Job. */
export interface Moment {
  readonly step: string;
  /** Seconds after `CREATED`. */
  readonly from: number;
  readonly scene: Scene;
  /** The work itself runs, so Kubernetes owes nothing. */
  readonly isWorking?: true;
}

interface Life {
  readonly gated: boolean;
  readonly init: "none" | "container" | "sidecar";
  readonly fails: boolean;
  readonly hasEvents: boolean;
  /** Duration of each step in seconds. */
  readonly seconds: readonly number[];
}

const TRACKED = { finalizers: ["batch.kubernetes.io/job-tracking"] };

/** Every state that the API shows of a Job with one pod, up to the last one before it has finished. */
export function momentsOf({ gated, init, fails, hasEvents, seconds }: Life): readonly Moment[] {
  const moments: Moment[] = [];
  const events: NonNullable<Scene["events"]>[number][] = [];
  let now = 0;
  let status: Job["status"] = {};
  let pod: Pod | undefined;
  const add = (step: string, more: Partial<Moment> = {}): void => {
    const scene = {
      job: job({ spec: { backoffLimit: 0 }, status }),
      pods: pod ? [pod] : [],
      ...(hasEvents && { events }),
    };
    moments.push({ step, from: now, scene: structuredClone(scene), ...more });
    now += seconds[moments.length % seconds.length] ?? 1;
  };
  const say = (reason: string): void =>
    void events.push(eventAbout("export-1-x", reason, { message: 'image "export:v9"', first: now }));

  add("Job created");
  status = { startTime: time(now), ready: 0 };
  add("Job started");
  status = { ...status, active: 1 };
  const { nodeName: _, ...spec } = podOf().spec;
  const initContainers =
    init === "none" ? [] : [{ name: "prepare", ...(init === "sidecar" && { restartPolicy: "Always" }) }];
  const { metadata } = podOf({ metadata: { ...TRACKED, creationTimestamp: time(now) } });
  pod = { metadata, spec: { ...spec, initContainers }, status: { phase: "Pending" } };
  if (gated) {
    pod.spec.schedulingGates = [{ name: "example.com/approval" }];
    pod.status.conditions = [condition("PodScheduled", now, { status: "False", reason: "SchedulingGated" })];
    add("pod gated");
    pod.spec.schedulingGates = [];
  }
  add("pod created");
  pod.spec.nodeName = "worker-1";
  pod.status.conditions = [condition("PodScheduled", now)];
  add("pod scheduled");
  const waiting = { waiting: { reason: init === "none" ? "ContainerCreating" : "PodInitializing" } };
  const main: ContainerStatus = { name: "main", state: waiting };
  const prepare: ContainerStatus = { name: "prepare", state: waiting, started: false };
  Object.assign(pod.status, {
    startTime: time(now),
    containerStatuses: [main],
    initContainerStatuses: init === "none" ? [] : [prepare],
  });
  add("pod accepted");
  pod.status.conditions.push(condition("PodReadyToStartContainers", now));
  add("sandbox ready");
  if (init !== "none") {
    prepare.state = { running: { startedAt: time(now) } };
    add("init container runs");
    if (init === "sidecar") prepare.started = true;
    else prepare.state = { terminated: { exitCode: 0, finishedAt: time(now) } };
    add("init container done");
  }
  say("Pulling");
  add("pulling");
  say("Pulled");
  add("pulled");
  main.state = { running: { startedAt: time(now) } };
  pod.status.phase = "Running";
  add("running", { isWorking: true });
  main.state = { terminated: { exitCode: fails ? 1 : 0, finishedAt: time(now) } };
  add("container ended");
  pod.status.phase = fails ? "Failed" : "Succeeded";
  add("pod finished");
  const result = fails ? "failed" : "succeeded";
  const conditions = [condition(fails ? "FailureTarget" : "SuccessCriteriaMet", now)];
  status = { startTime: status.startTime ?? "", conditions, uncountedTerminatedPods: { [result]: [metadata.uid] } };
  add("pod uncounted");
  metadata.finalizers = [];
  status = { ...status, uncountedTerminatedPods: {}, [result]: 1 };
  add("pod counted");
  return moments;
}

export const randomLife: fc.Arbitrary<readonly Moment[]> = fc
  .record({
    gated: fc.boolean(),
    init: fc.constantFrom<Life["init"]>("none", "container", "sidecar"),
    fails: fc.boolean(),
    hasEvents: fc.boolean(),
    seconds: fc.array(fc.integer({ min: 1, max: 25 }), { minLength: 1, maxLength: 16 }),
  })
  .map(momentsOf);
