import { hash } from "node:crypto";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { RecordOfRuns } from "../../../src/cluster/objects/index.ts";
import type { SavedState } from "../../../src/jobs/state/format.ts";
import { packState } from "../../../src/jobs/state/pack-state.ts";
import { type ObjectMeta, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type Exporter, startExporter } from "../../sidecar/stories/exporter.ts";
import { MINUTE } from "../../sidecar/stories/workloads.ts";

const KEY = "state.v1.json.gz";
const ref = { namespace: "default", name: "state" };
const hook = { name: "migrate", annotations: { "helm.sh/hook": "pre-upgrade" } };

let cluster: EmbeddedCluster;
let running: Set<Exporter>;

beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  cluster.objects.create(resources.configMaps, { metadata: ref });
  running = new Set();
});
afterEach(async () => {
  for (const pod of running) await pod.stop();
  await cluster[Symbol.asyncDispose]();
});

async function wait(minutes: number): Promise<void> {
  await cluster.settle({ advance: minutes * MINUTE });
}

async function start(): Promise<Exporter> {
  const pod = startExporter(cluster, [], undefined, { stateConfigMap: ref, ownerLabels: ["team"] });
  running.add(pod);
  await wait(0.2);
  return pod;
}

async function stop(pod: Exporter): Promise<void> {
  running.delete(pod);
  await pod.stop();
}

/** Adds a Job that has just finished, and deletes it soon after. */
async function run(metadata: Partial<ObjectMeta>, type: "Failed" | "Complete", message = ""): Promise<void> {
  const condition = { type, status: "True", lastTransitionTime: rfc3339(cluster.clock.now()), message };
  const job = cluster.objects.create(resources.jobs, { metadata, status: { conditions: [condition] } });
  await wait(0.1);
  cluster.objects.delete(resources.jobs, job.metadata.name);
  await wait(0.1);
}

async function seriesOf(pod: Exporter, name: string = "finding_alert_"): Promise<readonly string[]> {
  await pod.scrape();
  await wait(0.1);
  return (await pod.scrape()).split("\n").filter((line) => line.startsWith(`stalewatch_${name}`));
}

function stored(): { metadata: ObjectMeta; binaryData?: Record<string, string> } {
  return cluster.objects.get(resources.configMaps, ref)!;
}

function storedText(): string {
  return gunzipSync(Buffer.from(stored().binaryData?.[KEY] ?? "", "base64")).toString();
}

describe("a new pod", () => {
  it("continues the alert about a deleted hook, until the hook succeeds", async () => {
    const old = await start();
    await run({ ...hook, labels: { team: "shop" } }, "Failed");
    const before = [...(await seriesOf(old)), ...(await seriesOf(old, "installed"))];
    expect(before).toHaveLength(3);
    await stop(old);
    await wait(3);
    const next = await start();
    expect([...(await seriesOf(next)), ...(await seriesOf(next, "installed"))]).toEqual(before);
    await run(hook, "Complete");
    expect(await seriesOf(next)).toEqual([]);
    await stop(next);
    expect(await seriesOf(await start())).toEqual([]);
  });

  it.each([
    ["that its TTL has deleted", true],
    ["that still exists", false],
  ])("continues the alert about a failed Job %s", async (_, isDeleted) => {
    const old = await start();
    const conditions = [{ type: "Failed", status: "True", lastTransitionTime: rfc3339(cluster.clock.now()) }];
    const spec = isDeleted ? { ttlSecondsAfterFinished: 100 } : {};
    cluster.objects.create(resources.jobs, { metadata: { name: "migrate" }, spec, status: { conditions } });
    await wait(2);
    if (isDeleted) cluster.objects.delete(resources.jobs, "migrate");
    await wait(18);
    const before = await seriesOf(old, "finding_alert_since");
    expect(before).toHaveLength(1);
    await stop(old);
    const pod = await start();
    await wait(25);
    expect(await seriesOf(pod, "finding_alert_since")).toEqual(before);
  });

  it("knows a failed hook that was deleted while no sidecar ran", async () => {
    const old = await start();
    const conditions = [{ type: "Failed", status: "True", lastTransitionTime: rfc3339(cluster.clock.now()) }];
    cluster.objects.create(resources.jobs, { metadata: hook, status: { conditions } });
    await wait(2);
    await stop(old);
    cluster.objects.delete(resources.jobs, hook.name);
    expect(await seriesOf(await start())).toHaveLength(2);
  });

  it("knows that work usually succeeds, so one failure doesn't alert", async () => {
    const old = await start();
    for (let count = 0; count < 3; count++) await run({ generateName: "sync-" }, "Complete").then(() => wait(5));
    await stop(old);
    expect(storedText()).not.toContain("sync");
    const next = await start();
    await run({ generateName: "sync-" }, "Failed");
    expect(await seriesOf(next)).toEqual([]);
    await wait(26);
    expect(await seriesOf(next)).toHaveLength(2);
  });

  it("loses at most a minute if the old one crashed", async () => {
    await start();
    await wait(30);
    await run(hook, "Failed");
    await wait(1);
    expect(storedText()).toContain('"name":"migrate"');
  });
});

describe("the ConfigMap", () => {
  it("has no text that the metrics lack", async () => {
    const pod = await start();
    const labels = { tenant: "acme", "run-id": "17-unshown-label", team: "shop" };
    const metadata = { generateName: "sync-", labels, annotations: { note: "unshown-note" }, finalizers: [] };
    await run(metadata, "Failed", `first ${"word ".repeat(40)}unshown-message ${"word ".repeat(40)}last`);
    const before = await seriesOf(pod);
    expect(before.join()).toMatch(/work_name="team=shop, tenant=acme"/);
    expect(await pod.scrape()).not.toContain("unshown");
    await stop(pod);
    expect(storedText()).not.toContain("unshown");
    expect((await seriesOf(await start()))[0]).toBe(before[0]);
  });

  it("is written every ten minutes while only history changes, and not at all if nothing does", async () => {
    await start();
    await wait(30);
    const versions = new Set([stored().metadata.resourceVersion]);
    await wait(30);
    expect(versions).toContain(stored().metadata.resourceVersion);
    for (let minute = 0; minute < 30; minute++) {
      await run({ generateName: "sync-" }, "Complete").then(() => wait(0.8));
      versions.add(stored().metadata.resourceVersion);
    }
    expect(versions.size).toBe(1 + 3);
  });

  it("is merged if the old pod of a rollout saves after the new one has started", async () => {
    const old = await start();
    await run(hook, "Failed");
    const next = await start();
    await run({ ...hook, name: "seed" }, "Failed");
    await Promise.all([stop(old), wait(0)]);
    await wait(2);
    expect((await seriesOf(next, "finding_alert_since")).join()).toMatch(/"seed".*"migrate"|"migrate".*"seed"/);
  });

  it.each([
    ["ends the alert about a hook whose success only the old pod has seen", hook, 0],
    ["keeps the alert about a hook if the old pod has seen another one succeed", { ...hook, name: "seed" }, 1],
  ])("%s", async (_, succeeded, alerts) => {
    const old = await start();
    await run(hook, "Failed");
    await seriesOf(old);
    await wait(2);
    await run(succeeded, "Complete");
    const next = await start();
    await stop(old);
    await wait(1);
    expect(await seriesOf(next, "finding_alert_since")).toHaveLength(alerts);
  });

  it("keeps the entries of two writers that save at the same moment", async () => {
    const first = await start();
    await run(hook, "Failed");
    const second = await start();
    await Promise.all([stop(first), stop(second)]);
    expect(storedText()).toContain('"name":"migrate"');
  });

  it("doesn't bring back what has ended, with two replicas", async () => {
    const pods = [await start(), await start()];
    await run(hook, "Failed");
    await wait(2);
    await run(hook, "Complete");
    await wait(25);
    for (const pod of pods) expect(await seriesOf(pod)).toEqual([]);
    expect(storedText()).not.toContain("failedJobs");
  });

  it("is written again after a tool has wiped it", async () => {
    await start();
    await run(hook, "Failed");
    await wait(30);
    cluster.objects.patch(resources.configMaps, ref, { binaryData: null });
    await wait(10);
    expect(storedText()).toContain('"name":"migrate"');
  });

  it("refuses a state that unpacks to more than 32 MiB", async () => {
    const packed = gzipSync(`{"version":1,"states":[]}${" ".repeat(32 << 20)}`).toString("base64");
    cluster.objects.patch(resources.configMaps, ref, { binaryData: { [KEY]: packed } });
    const pod = await start();
    expect(pod.notes()).toEqual([expect.stringMatching(/^cannot read ConfigMap .* 33554432 bytes/)]);
  });

  it("keeps damaged data under another key", async () => {
    cluster.objects.patch(resources.configMaps, ref, { binaryData: { [KEY]: btoa("damaged") } });
    const pod = await start();
    await wait(2);
    expect(pod.notes()).toEqual([expect.stringMatching(/^cannot read ConfigMap default\/state, whose data moves/)]);
    expect(stored().binaryData?.["state.v1.unreadable.json.gz"]).toBe(btoa("damaged"));
    expect(JSON.parse(storedText())).toMatchObject({ version: 1 });
  });

  it.each([
    ["forbidden: grant get and update on it", () => cluster.forbid({ resource: "configmaps" })],
    ["it does not exist", () => cluster.objects.delete(resources.configMaps, ref)],
  ])("doesn't stop the sidecar if it can't be used (%s)", async (reason, prepare) => {
    prepare();
    const pod = await start();
    await run(hook, "Failed");
    expect(await seriesOf(pod)).toHaveLength(2);
    expect(pod.notes()).toEqual([
      expect.stringContaining(`a restart may forget deleted Jobs and the ages of problems: ${reason}`),
    ]);
    expect(await seriesOf(pod, 'state_save_errors_total{store="configmap"')).toEqual([
      expect.stringMatching(/"configmap"} [1-9]$/),
    ]);
  });
});

function replacedAt(createdMs: number, endMs: number): RecordOfRuns {
  const record = new RecordOfRuns("default/CronJob/sync");
  const metadata = { name: "sync-1", creationTimestamp: rfc3339(createdMs) };
  record.addReplaced(cluster.objects.create(resources.jobs, { metadata }), endMs);
  cluster.objects.delete(resources.jobs, "sync-1");
  return record;
}

describe("a record of runs from another writer", () => {
  it.each([
    ["counts a replaced run once, although each writer has its own time for it", 0, 1],
    ["adds another replaced run", 5, 2],
  ])("%s", async (_, minutes, count) => {
    const now = cluster.clock.now();
    const own = replacedAt(now, now + 10 * MINUTE);
    await wait(minutes);
    own.restore(replacedAt(cluster.clock.now(), now + 10 * MINUTE + 7).toSaved(6));
    expect(own.recent).toHaveLength(count);
  });
});

const keys = (prefix: string) => Array.from({ length: 500 }, (_, at) => `${prefix}/Job/${hash("sha1", prefix + at)}`);

describe("a state that is too large", () => {
  const run = { job: "a", createdMs: 1, endMs: 2, laterFromMs: 2, isRemembered: true };
  const runsOf = (prefix: string, hasFailed: boolean) =>
    keys(prefix).map((key) => ({ key, recent: [{ ...run, hasFailed }], failures: [], retriesMs: [] }));
  const open = { kind: "object", namespace: "a", parts: ["a"], sinceMs: 1, seenMs: 1, severity: "warning" };
  const whole = {
    installedMs: 1,
    failures: [],
    states: keys("state").map((uid) => ({ uid, states: new Map([["a", { token: "b", sinceMs: 1 }]]) })),
    problems: keys("open").map((id) => ({ ...open, id })),
    workloads: [],
    runs: [...runsOf("failing", true), ...runsOf("healthy", false)],
  } as SavedState;

  it.each([
    [100_000, [500, 500, 500, 500]],
    [48_000, [500, 500, 500, expect.any(Number)]],
    [20_000, [500, expect.any(Number), 0, 0]],
    [8_000, [expect.any(Number), 0, 0, 0]],
  ])("loses healthy runs first and open alerts last, in %d bytes", (maxBytes, counts) => {
    const { state, bytes, dropped } = packState(whole, maxBytes);
    const countRuns = (prefix: string) => state.runs.filter(({ key }) => key.startsWith(prefix)).length;
    const kept = [state.problems.length, countRuns("failing"), state.states.length, countRuns("healthy")];
    expect(kept).toEqual(counts);
    expect(bytes.length).toBeLessThanOrEqual(maxBytes);
    expect(dropped).toBe(2_000 - kept.reduce((sum, count) => sum + count));
  });
});
