import type { LoadNamespace } from "./load-namespace.ts";
import type { PodStep } from "../../../real/harness/index.ts";

/** A Job that finishes or is deleted within three minutes. */
export interface JobLife {
  readonly name: string;
  readonly spec?: object;
  /** Fields of the pod spec. */
  readonly pod?: object;
  /** Returns the steps of each pod. `made` is the number of earlier pods of the Job, and `seconds` is its running time. */
  readonly steps: (pod: {
    readonly made: number;
    readonly index: string;
    readonly seconds: number;
  }) => readonly PodStep[];
  /** What a user does, this many seconds after the creation of the Job. */
  readonly act?: { readonly after: number; readonly run: (place: LoadNamespace, job: string) => Promise<unknown> };
  /** Expected condition: "" for a Job that is still running, "gone" for a deleted one. */
  readonly end: string;
}

const indexed = { completionMode: "Indexed", completions: 4, parallelism: 2 };

function works(seconds: number, end: PodStep = "succeeded"): readonly PodStep[] {
  return [{ waiting: "ContainerCreating" }, { seconds: 2 }, "running", { seconds }, end];
}

/** All but the first one look stuck for a while. */
const lives: readonly JobLife[] = [
  { name: "succeeds", steps: ({ seconds }) => works(seconds), end: "Complete CompletionsReached" },
  {
    name: "runs-on",
    steps: () => works(3_600),
    end: "",
  },
  {
    name: "retries",
    spec: { backoffLimit: 4 },
    steps: ({ made }) => works(5, made < 2 ? "failed" : "succeeded"),
    end: "Complete CompletionsReached",
  },
  {
    name: "fails",
    spec: { backoffLimit: 0 },
    steps: ({ seconds }) => works(seconds, "failed"),
    end: "Failed BackoffLimitExceeded",
  },
  {
    name: "created-suspended",
    spec: { suspend: true },
    steps: ({ seconds }) => works(seconds),
    act: { after: 30, run: (place, job) => place.patchJob(job, { suspend: false }) },
    end: "Complete CompletionsReached",
  },
  {
    name: "suspended-at-work",
    steps: ({ made, seconds }) => works(made === 0 ? 3_600 : seconds),
    act: { after: 15, run: (place, job) => place.interrupt(job) },
    end: "Complete CompletionsReached",
  },
  {
    name: "index-retries",
    spec: { ...indexed, backoffLimitPerIndex: 2 },
    steps: ({ made, seconds }) => works(seconds / 2, made === 1 ? "failed" : "succeeded"),
    end: "Complete CompletionsReached",
  },
  {
    name: "index-fails",
    spec: { ...indexed, backoffLimitPerIndex: 0 },
    steps: ({ index, seconds }) => works(seconds / 2, index === "0" ? "failed" : "succeeded"),
    end: "Failed FailedIndexes",
  },
  {
    name: "in-time",
    spec: { activeDeadlineSeconds: 120 },
    steps: ({ seconds }) => works(seconds),
    end: "Complete CompletionsReached",
  },
  {
    name: "out-of-time",
    spec: { activeDeadlineSeconds: 30 },
    steps: () => works(3_600),
    end: "Failed DeadlineExceeded",
  },
  {
    name: "restarts",
    pod: { restartPolicy: "OnFailure" },
    steps: ({ seconds }) => ["running", { seconds: 5 }, "crashed", { seconds: 10 }, ...works(seconds)],
    end: "Complete CompletionsReached",
  },
  {
    name: "work-queue",
    spec: { parallelism: 3 },
    steps: ({ made, seconds }) => works(seconds + made),
    end: "Complete CompletionsReached",
  },
  {
    name: "waits-for-a-node",
    pod: { nodeSelector: { disk: "none" } }, // leaves the binding to the simulated kubelet
    steps: ({ seconds }) => [
      { unplaced: "0/3 nodes are available: 3 Insufficient cpu." },
      { seconds: 25 },
      ...works(seconds),
    ],
    end: "Complete CompletionsReached",
  },
  {
    name: "slow-pull",
    steps: ({ seconds }) => [
      { waiting: "ErrImagePull", message: "toomanyrequests" },
      { seconds: 10 },
      { waiting: "ImagePullBackOff", message: "Back-off pulling image" },
      { seconds: 20 },
      ...works(seconds),
    ],
    end: "Complete CompletionsReached",
  },
  {
    name: "loses-its-pod",
    steps: ({ made, seconds }) => works(made === 0 ? 3_600 : seconds),
    act: { after: 20, run: (place, job) => place.deletePods(job) },
    end: "Complete CompletionsReached",
  },
  {
    name: "leaves-early",
    spec: { ttlSecondsAfterFinished: 10 },
    steps: ({ seconds }) => works(seconds),
    end: "gone",
  },
  {
    name: "deleted-at-work",
    steps: () => works(3_600),
    act: { after: 25, run: (place, job) => place.deleteJob(job) },
    end: "gone",
  },
];

export const failingLives: readonly JobLife[] = lives.filter(({ end }) => end.startsWith("Failed"));
export const healthyLives: readonly JobLife[] = lives.filter((life) => !failingLives.includes(life));

export function lifeOf(name: string | undefined): JobLife | undefined {
  return lives.find((life) => life.name === name);
}
