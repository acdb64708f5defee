import { cronJobOrder } from "../../../src/checks/index.ts";
import { evaluateObject, type ObjectResult } from "../../../src/jobs/evaluation/evaluate-object.ts";
import type { Finding, ThresholdRules } from "../../../src/cluster/findings/index.ts";
import { type CronJob, type Event, type Job, type ObjectMeta, resources } from "../../../src/library/kube/index.ts";
import { CREATED, meta } from "../../cluster/builders.ts";
import { TestCluster } from "../../cluster/test-cluster.ts";

/** Scheduled time of the last run of `cronJob()`, which runs every hour. */
const LAST = "2026-01-02T03:00:00Z";
export const LAST_MS: number = Date.parse(LAST);

export function cronJob(
  more: {
    metadata?: Partial<ObjectMeta>;
    spec?: CronJob["spec"];
    status?: CronJob["status"];
  } = {},
): CronJob {
  return {
    metadata: meta("export", { creationTimestamp: "2026-01-01T00:00:00Z", ...more.metadata }),
    spec: { schedule: "0 * * * *", concurrencyPolicy: "Allow", suspend: false, ...more.spec },
    status: { lastScheduleTime: LAST, ...more.status },
  };
}

/** A run of `cronJob()`. */
export function run(
  name: string,
  more: { metadata?: Partial<ObjectMeta>; spec?: Job["spec"]; status?: Job["status"] } = {},
): Job {
  return {
    metadata: meta(name, {
      ownerReferences: [
        { apiVersion: "batch/v1", kind: "CronJob", name: "export", uid: "uid-of-export", controller: true },
      ],
      ...more.metadata,
    }),
    spec: { parallelism: 1, completions: 1, suspend: false, ...more.spec },
    status: more.status ?? { startTime: CREATED, active: 1, ready: 1 },
  };
}

export function finishedRun(name: string, from: number, to: number, type: "Complete" | "Failed" = "Complete"): Job {
  const completionTime = iso(to);
  return run(name, {
    status: {
      startTime: iso(from),
      conditions: [{ type, status: "True", lastTransitionTime: completionTime }],
      ...(type === "Complete" ? { completionTime } : {}),
    },
  });
}

export function active(...names: readonly string[]): CronJob["status"] {
  return { active: names.map((name) => ({ kind: "Job", namespace: "shop", name, uid: `uid-of-${name}` })) };
}

export function eventAbout(object: { metadata: ObjectMeta }, reason: string, more: Partial<Event> = {}): Event {
  return {
    metadata: meta(`${object.metadata.name}.${reason}`),
    involvedObject: { name: object.metadata.name, uid: object.metadata.uid },
    reason,
    type: "Warning",
    ...more,
  };
}

/** Formats a time as the API does. */
export function iso(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}

interface Around {
  readonly jobs?: readonly Job[];
  readonly events?: readonly Event[];
  readonly thresholds?: ThresholdRules;
}

/** Evaluates at each of these times, and returns the last result. */
export function evaluationAt(object: CronJob, around: Around, ...times: readonly number[]): ObjectResult {
  return evaluationOf(
    times.map((now) => [object, now]),
    around,
  );
}

/** Evaluates the states of a CronJob that changes, and returns the last result. */
export function evaluationOf(states: readonly (readonly [CronJob, number])[], around: Around = {}): ObjectResult {
  const cluster = new TestCluster();
  for (const job of around.jobs ?? []) cluster.set(resources.jobs, job);
  if (around.events) cluster.declare(resources.events);
  for (const event of around.events ?? []) cluster.set(resources.events, event);
  const subject = { resource: resources.cronJobs, order: cronJobOrder };
  return states
    .map(([object, now]) => evaluateObject({ ...subject, object }, cluster, now, around.thresholds))
    .at(-1) as ObjectResult;
}

export function findingAt(object: CronJob, around: Around, ...times: readonly number[]): Finding | undefined {
  return evaluationAt(object, around, ...times).finding;
}

/** The run of `cronJob()` that was due at this time, named as the controller does. It takes five minutes. */
export function dueRun(dueMs: number, result: "running" | "Complete" | "Failed", lateMs: number = 0): Job {
  const name = `export-${dueMs / 60_000}`;
  const start = dueMs + lateMs;
  const { metadata, ...job } =
    result === "running"
      ? run(name, { status: { startTime: iso(start), active: 1, ready: 1 } })
      : finishedRun(name, start, start + 300_000, result);
  return { ...job, metadata: { ...metadata, creationTimestamp: iso(start) } };
}
