import { type ClusterAccess, type Json, Kubelet, pause, type PodStep } from "../../../real/harness/index.ts";
import { type JobLife, lives } from "./lives.ts";
import { jobSpec, type LoadNamespace } from "./load-namespace.ts";

export const JOBS = 500;

/** Each Job is created again after this time. */
const ROUND_SECONDS = 300;
/** The Jobs of a round are created within this time. */
const SPREAD_SECONDS = 90;

/** Three CronJobs that run every minute, one with each concurrencyPolicy. Only the first run of the last one is replaced. */
const CRON_JOBS = [
  { concurrencyPolicy: "Allow", seconds: 80 },
  // On a busy machine, the Job controller takes most of the minute to start and finish a run.
  { concurrencyPolicy: "Forbid", seconds: 5 },
  { concurrencyPolicy: "Replace", seconds: 3_600 },
];

/** Runs the workload in this namespace. Fails if the API server rejects an action. */
export async function load(access: ClusterAccess, place: LoadNamespace, seconds: number): Promise<void> {
  await using _kubelet = new Kubelet(access, { namespace: place.namespace, plan: planner() });
  for (const { concurrencyPolicy, seconds: takes } of CRON_JOBS) {
    const name = concurrencyPolicy.toLowerCase();
    const spec = {
      schedule: "* * * * *",
      concurrencyPolicy,
      jobTemplate: { spec: jobSpec({}, { takes: String(takes) }) },
    };
    await place.create("cronjobs", { apiVersion: "batch/v1", kind: "CronJob", metadata: { name }, spec });
  }
  const started = performance.now();
  const done: Promise<unknown>[] = [place.shortenAfterFirstRun("replace")];
  for (const { at, act } of actions(seconds)) {
    await pause(Math.max(0, started + at * 1_000 - performance.now()));
    done.push(act(place));
  }
  await Promise.all(done);
  await pause(Math.max(0, started + seconds * 1_000 - performance.now()));
}

interface Action {
  /** Seconds after the start. */
  readonly at: number;
  readonly act: (place: LoadNamespace) => Promise<unknown>;
}

/** Returns all actions in order. The last round starts early enough to finish. */
function actions(seconds: number): readonly Action[] {
  const all: Action[] = [];
  for (let round = 0; round * ROUND_SECONDS < seconds; round += 1) {
    for (let index = 0; index < JOBS; index += 1) {
      const life = lives[index % lives.length] as JobLife;
      const job = `${life.name}-${index}-${round}`;
      const at = round * ROUND_SECONDS + (index * SPREAD_SECONDS) / JOBS;
      all.push({ at, act: (place) => place.create("jobs", jobOf(life, job, workSeconds(index))) });
      for (const { after, act } of life.acts ?? []) all.push({ at: at + after, act: (place) => act(place, job) });
    }
  }
  return all.toSorted((a, b) => a.at - b.at);
}

/** Between 5 and 44 seconds. */
function workSeconds(index: number): number {
  return 5 + ((index * 7) % 40);
}

function jobOf({ name: life, spec = {}, pod = {} }: JobLife, name: string, seconds: number): object {
  const labels = { life, takes: String(seconds) };
  const limited = { ttlSecondsAfterFinished: 2 * ROUND_SECONDS, ...spec };
  return { apiVersion: "batch/v1", kind: "Job", metadata: { name, labels }, spec: jobSpec(limited, labels, pod) };
}

function planner(): (pod: Json) => readonly PodStep[] {
  const made = new Map<string, number>();
  return ({ metadata: { labels = {}, annotations = {} } }) => {
    const job = labels["batch.kubernetes.io/job-name"] ?? "";
    const before = made.get(job) ?? 0;
    made.set(job, before + 1);
    const seconds = Number(labels["takes"]);
    const index = annotations["batch.kubernetes.io/job-completion-index"] ?? "";
    const life = lives.find(({ name }) => name === labels["life"]);
    return life?.steps({ made: before, index, seconds }) ?? ["running", { seconds }, "succeeded"];
  };
}
