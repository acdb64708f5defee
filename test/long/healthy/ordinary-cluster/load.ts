import { eventually, type Json, pause, type PodStep } from "../../../real/harness/index.ts";
import { endOf } from "../../../real/jobs.ts";
import { healthyLives, type JobLife, lifeOf } from "./lives.ts";
import { jobSpec, type LoadNamespace } from "./load-namespace.ts";

/** Each Job is created again after this time. */
const ROUND_SECONDS = 300;
/** The Jobs of a round are created within this time. */
const SPREAD_SECONDS = 60;

/** Three CronJobs that run every minute, one with each concurrencyPolicy. Only the first run of the last one is replaced. */
const CRON_JOBS = [
  { concurrencyPolicy: "Allow", seconds: 80 },
  // On a busy machine, the Job controller takes most of the minute to start and finish a run.
  { concurrencyPolicy: "Forbid", seconds: 5 },
  { concurrencyPolicy: "Replace", seconds: 3_600 },
];

/** Runs healthy Jobs and CronJobs for this time, or until the Jobs have ended. Returns the Jobs that exist then. */
export async function load(place: LoadNamespace, jobsPerLife: number, seconds: number): Promise<Json[]> {
  for (const { concurrencyPolicy, seconds: takes } of CRON_JOBS) {
    const name = concurrencyPolicy.toLowerCase();
    const spec = {
      schedule: "* * * * *",
      concurrencyPolicy,
      jobTemplate: { spec: jobSpec({}, { takes: String(takes) }) },
    };
    await place.create("cronjobs", { apiVersion: "batch/v1", kind: "CronJob", metadata: { name }, spec });
  }
  const rounds = Math.ceil(seconds / ROUND_SECONDS);
  await Promise.all([
    place.shortenAfterFirstRun("replace"),
    live(place, healthyLives, jobsPerLife, rounds),
    pause(seconds * 1_000),
  ]);
  const jobs = await place.jobs();
  await place.deleteCronJobs();
  return jobs;
}

/** Creates Jobs with these lives, and waits until they have ended. Fails if the API server rejects an action. */
export async function live(
  place: LoadNamespace,
  lives: readonly JobLife[],
  jobsPerLife: number,
  rounds: number = 1,
): Promise<void> {
  const ofRound = Array.from({ length: jobsPerLife }, () => lives).flat();
  const start = async (life: JobLife, index: number, round: number): Promise<void> => {
    const job = `${life.name}-${index}-${round}`;
    await pause((round * ROUND_SECONDS + (index * SPREAD_SECONDS) / ofRound.length) * 1_000);
    await place.create("jobs", jobOf(life, job, workSeconds(index)));
    if (!life.act) return;
    await pause(life.act.after * 1_000);
    await life.act.run(place, job);
  };
  const starts = Array.from({ length: rounds }, (_, round) => ofRound.map((life, index) => start(life, index, round)));
  await Promise.all(starts.flat());
  const haveEnded = async (): Promise<true> => {
    const running = (await place.jobs()).find((job) => !hasEnded(job));
    if (running) throw new Error(JSON.stringify(running));
    return true;
  };
  await eventually("the Jobs have ended", haveEnded, { timeoutMs: 420_000, everyMs: 5_000 });
}

/** Also true for a Job that is meant to run on. */
function hasEnded(job: Json): boolean {
  const end = lifeOf(job.metadata.labels?.["life"])?.end ?? "";
  return end === "" || (end !== "gone" && endOf(job) !== undefined);
}

/** Such as "Failed DeadlineExceeded". Empty for a Job that still runs. */
export function outcomeOf(job: Json): string {
  const end = endOf(job);
  const { conditions = [] } = job["status"] as { conditions?: { type: string; reason?: string }[] };
  // Before Kubernetes 1.31, the condition Complete has no reason.
  const reason = conditions.find(({ type }) => type === end)?.reason ?? "CompletionsReached";
  return end === undefined ? "" : `${end} ${reason}`;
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

/** A pod starts when kube-scheduler has bound it, unless no node fits it. */
export function planner(): (pod: Json) => readonly PodStep[] {
  const made = new Map<string, number>();
  return ({ metadata: { labels = {}, annotations = {} }, spec }) => {
    if (!spec.nodeName && !spec.nodeSelector) return [];
    const job = labels["batch.kubernetes.io/job-name"] ?? "";
    const before = made.get(job) ?? 0;
    made.set(job, before + 1);
    const seconds = Number(labels["takes"]);
    const index = annotations["batch.kubernetes.io/job-completion-index"] ?? "";
    const life = lifeOf(labels["life"]);
    return life?.steps({ made: before, index, seconds }) ?? ["running", { seconds }, "succeeded"];
  };
}
