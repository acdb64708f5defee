import { expect, it } from "vitest";
import { main } from "../../../src/cli/index.ts";
import { isPassing } from "../../../src/monitor/findings/index.ts";
import type { JobsAnswer } from "../../../src/monitor/jobs/index.ts";
import { apiVersionOf, type Resource, resources } from "../../../src/runtime/kube/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../../src/testing/index.ts";
import { memoryTerminal } from "../../cli/memory-terminal.ts";
import { addJob, addPod, type JobDraft, LiveEvaluation } from "./rig.ts";

/** Asks about a dump, because a question to the cluster would advance its clock. */
async function ask(cluster: EmbeddedCluster, ...flags: string[]): Promise<JobsAnswer> {
  const items = [resources.jobs, resources.pods].flatMap((type: Resource) =>
    cluster.objects.list(type).map((object) => ({ ...object, apiVersion: apiVersionOf(type), kind: type.kind })),
  );
  const terminal = memoryTerminal({}, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  await main(["jobs", "-f", "-", "--at", nowOf(cluster), "-o", "json", ...flags], { terminal });
  return JSON.parse(terminal.stdout()) as JobsAnswer;
}

async function verdictOf(cluster: EmbeddedCluster): Promise<object> {
  const { healthy, young = {} } = await ask(cluster);
  return { healthy, young };
}

const HEALTHY = { healthy: 1, young: {} };

it.each<[string, object]>([
  ["one pod", {}],
  ["two pods in a row", { completions: 2 }],
  ["pods in parallel", { completions: 3, parallelism: 2 }],
])("a Job with %s is healthy at each moment of its life", async (_, spec) => {
  await using cluster = await EmbeddedCluster.start();
  const stopJobs = simulateJobs(cluster);
  addJob(cluster, "a", { spec, fate: "succeeds 1s" });
  const passed = new Set<string>();
  for (let step = 0; step < 20; step += 1) {
    await cluster.settle({ advance: 500 });
    expect({ step, ...(await verdictOf(cluster)) }).toEqual({ step, ...HEALTHY });
    for (const { check } of (await ask(cluster, "--all")).findings) passed.add(check);
  }
  stopJobs();
  expect([...passed]).toEqual(["stale-status"]);
  expect((await ask(cluster)).counts.succeeded).toBe(1);
});

/** Adds a Job that waits for a controller from the time `at`. */
type Scene = (cluster: EmbeddedCluster, at: string) => unknown;

function withCondition(type: string, draft: JobDraft = {}): Scene {
  return (cluster, at) => {
    const conditions = [{ type, status: "True", lastTransitionTime: at }];
    return addJob(cluster, "a", { ...draft, status: { startTime: at, succeeded: 1, conditions } });
  };
}

function withFinishedPod(cluster: EmbeddedCluster, at: string): void {
  const { uid } = addJob(cluster, "a", { status: { startTime: at, active: 1 } });
  const containerStatuses = [{ name: "main", state: { terminated: { exitCode: 0, finishedAt: at } } }];
  addPod(cluster, "a", uid, { status: { phase: "Succeeded", containerStatuses } });
}

function nowOf({ clock }: EmbeddedCluster): string {
  return new Date(clock.now()).toISOString();
}

it.each<[string, Scene]>([
  ["job-ignored", (cluster) => addJob(cluster, "a")],
  ["stale-status", withFinishedPod],
  ["success-not-recorded", withCondition("SuccessCriteriaMet")],
  ["ttl-ignored", withCondition("Complete", { spec: { ttlSecondsAfterFinished: 0 } })],
])("%s is a young problem after five seconds, and listed with --all from the start", async (check, scene) => {
  await using cluster = await EmbeddedCluster.start();
  scene(cluster, nowOf(cluster));
  expect(await ask(cluster, "--all")).toMatchObject({ healthy: 0, findings: [{ check, state: "pending" }] });
  await cluster.settle({ advance: 4_999 });
  expect(await verdictOf(cluster)).toEqual(HEALTHY);
  await cluster.settle({ advance: 1 });
  expect(await verdictOf(cluster)).toEqual({ healthy: 0, young: { [check]: 1 } });
});

it("a Job that has failed is a young problem at once", async () => {
  await using cluster = await EmbeddedCluster.start();
  withCondition("FailureTarget")(cluster, nowOf(cluster));
  expect(await verdictOf(cluster)).toEqual({ healthy: 0, young: { "failure-not-recorded": 1 } });
});

it("a state that a sidecar has just observed may be old, so it does not count as passing", async () => {
  await using cluster = await EmbeddedCluster.start();
  addJob(cluster, "a", { status: { startTime: nowOf(cluster), active: 1 } });
  await using live = await LiveEvaluation.start(cluster);
  expect(live.list()).toMatchObject([{ check: "stale-status", state: "pending", ageSeconds: 0 }]);
  expect(live.list().filter(isPassing)).toEqual([]);
});

it("a Job past its deadline is a young problem at once", async () => {
  await using cluster = await EmbeddedCluster.start();
  const status = { startTime: nowOf(cluster), active: 1, ready: 1 };
  const { uid } = addJob(cluster, "a", { spec: { activeDeadlineSeconds: 60 }, status });
  addPod(cluster, "a", uid);
  await cluster.settle({ advance: 60_000 });
  expect(await verdictOf(cluster)).toEqual({ healthy: 0, young: { "deadline-ignored": 1 } });
});
