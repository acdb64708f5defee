import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, OUTCOME_ANNOTATION, simulateJobs } from "../../../src/testing/index.ts";
import { buildCache, eventually, type Json } from "../../real/harness/index.ts";
import { type NodeAccess, useNode } from "../../real/harness/node/index.ts";
import { jobSpecOf, NodeNamespace, PATIENCE, WORKS } from "../../real/node/node-namespace.ts";

const SCRIPTS: Readonly<Record<string, string>> = { good: "sleep 1", bad: "sleep 1; exit 1", on: WORKS };

/** Jobs by name. The first word is the outcome of the pods. */
const scenario: Readonly<Record<string, object>> = {
  "good-one": {},
  "good-many": { parallelism: 2, completions: 3 },
  "bad-at-once": { backoffLimit: 0 },
  "on-forever": { parallelism: 2 },
  "on-too-long": { activeDeadlineSeconds: 2 },
  "on-later": { suspend: true },
  "on-and-off": {},
};

const outcomeOf = (name: string): string => name.split("-", 1)[0] ?? "";

interface ClusterView {
  jobs(): Promise<Json[]>;
  events(): Promise<Json[]>;
  suspend(name: string, suspend: boolean): Promise<unknown>;
  until(what: string, check: () => Promise<boolean>): Promise<unknown>;
}

/** Removes times, generated names and UIDs, which differ between clusters. */
function comparable(value: unknown, name: string): unknown {
  const text = JSON.stringify(value)
    .replaceAll(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ/g, "TIME")
    .replaceAll(new RegExp(`${name}-[a-z0-9]{5}\\b`, "g"), "POD");
  return JSON.parse(text) as unknown;
}

/** Runs the scenario, suspends and resumes Jobs, and returns the status and Events of each Job. */
async function play(world: ClusterView): Promise<Record<string, unknown>> {
  const statusOf = async (name: string): Promise<Json> => {
    const job = (await world.jobs()).find(({ metadata }) => metadata.name === name);
    return (job?.["status"] ?? {}) as Json;
  };
  const has = async (name: string, condition: string): Promise<boolean> => {
    const conditions = ((await statusOf(name))["conditions"] ?? []) as { type: string; status: string }[];
    return conditions.some(({ type, status }) => `${type}=${status}` === condition);
  };
  const ready = async (name: string, pods: number): Promise<boolean> => (await statusOf(name))["ready"] === pods;

  for (const name of ["good-one", "good-many"]) await world.until(`${name} ends`, () => has(name, "Complete=True"));
  for (const name of ["bad-at-once", "on-too-long"]) await world.until(`${name} fails`, () => has(name, "Failed=True"));
  await world.until("the Job on-forever has a pod", () => ready("on-forever", 2));
  await world.until("the Job on-and-off has a pod", () => ready("on-and-off", 1));
  await world.suspend("on-and-off", true);
  await world.suspend("on-later", false);
  await world.until("the Job on-and-off is suspended", async () => {
    return (await has("on-and-off", "Suspended=True")) && (await statusOf("on-and-off"))["terminating"] === 0;
  });
  await world.until("the Job on-later is running", () => ready("on-later", 1));
  await world.suspend("on-and-off", false);
  await world.until("the Job on-and-off is running again", () => ready("on-and-off", 1));

  const events = await world.events();
  const told = (await world.jobs()).map(({ metadata: { name }, ...job }) => {
    const about = events.filter(
      (event) => event["involvedObject"].kind === "Job" && event["involvedObject"].name === name,
    );
    const words = about.map(
      (event) => `${event["type"] as string} ${event["reason"] as string}: ${event["message"] as string}`,
    );
    return [name, comparable({ status: job["status"] as object, events: words.sort() }, name)];
  });
  return Object.fromEntries(told) as Record<string, unknown>;
}

async function playReal(cluster: NodeAccess): Promise<Record<string, unknown>> {
  const namespace = await NodeNamespace.create(cluster, "simulation");
  for (const [name, spec] of Object.entries(scenario)) {
    await namespace.createJob(name, { script: SCRIPTS[outcomeOf(name)] ?? "", spec });
  }
  return await play({
    jobs: () => namespace.jobs(),
    events: () => namespace.events(),
    suspend: (name, suspend) => cluster.raw.patch(`${namespace.batch}/jobs/${name}`, { spec: { suspend } }),
    until: (what, check) => eventually(what, check, PATIENCE),
  });
}

async function playSimulated(): Promise<Record<string, unknown>> {
  await using cluster = await EmbeddedCluster.start();
  simulateJobs(cluster);
  const outcomes: Readonly<Record<string, string>> = { good: "succeeds 1s", bad: "fails 1s", on: "runs-on" };
  for (const [name, spec] of Object.entries(scenario)) {
    const annotations = { [OUTCOME_ANNOTATION]: outcomes[outcomeOf(name)] };
    cluster.objects.create(resources.jobs, { metadata: { name, annotations }, spec: jobSpecOf({ spec }) });
  }
  return await play({
    jobs: () => Promise.resolve(cluster.objects.list(resources.jobs) as unknown as Json[]),
    events: () => Promise.resolve(cluster.objects.list(resources.events) as unknown as Json[]),
    suspend: (name, suspend) => Promise.resolve(cluster.objects.patch(resources.jobs, name, { spec: { suspend } })),
    async until(what, check) {
      for (let tries = 0; !(await check()); tries += 1) {
        if (tries > 600) throw new Error(`timed out: ${what}`);
        await cluster.settle({ advance: 100 });
      }
    },
  });
}

describe("simulated Jobs", () => {
  // The simulation follows the newest Job controller, which the shared node does not have.
  const node = useNode({ programs: join(buildCache, "bin") });

  test("have the same statuses, conditions and Events as those of kube-controller-manager", async () => {
    const real = await playReal(node());
    expect(Object.keys(real).sort()).toEqual(Object.keys(scenario).sort());
    expect(await playSimulated()).toEqual(real);
  });
});
