import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { annotationNames } from "../../../src/cluster/objects/index.ts";
import { type ControllersReport, needsRepair } from "../../../src/controllers/index.ts";
import { defineResource } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { ago, ahead, condition, maker, reportOf, type Shape } from "../small-dumps.ts";

const API = "backup.example.com/v1";
const LABELED = { labels: { "example.com/schedule-name": "nightly" } };
const ownedBy = (kind: string, apiVersion = API) => ({
  ownerReferences: [{ apiVersion, kind, name: "nightly", uid: "u" }],
});
const PHASES = { F: "Failed", S: "Completed", C: "Cancelled" };

/** `results` has a letter for each run, the oldest first. The last one ended `last` minutes ago. */
function runs(results: string, { every = 1_440, last = 60, metadata = LABELED } = {}): object[] {
  return results.split("").map((letter, index) => {
    const created = `${last + every * (results.length - 1 - index)}m`;
    const status = {
      phase: PHASES[letter],
      completionTimestamp: ago(created),
      ...(letter === "F" && { failureReason: "no bucket" }),
    };
    return maker(API, "Backup")(`nightly-${index}`, { created, status, metadata });
  });
}

/** One run an hour for each status, the oldest first. */
const runsWith = (...statuses: object[]) =>
  statuses.map((status, index) =>
    maker(API, "Backup")(`nightly-${index}`, { created: `${statuses.length - index}h`, status, metadata: LABELED }),
  );
const retried = (status: string) => ({
  conditions: [condition("Succeeded", status, "1h")],
  attempts: [{ conditions: [condition("Succeeded", "False", "1h", "Failed")] }],
});
const withoutMetrics = (phase: string) => ({
  phase,
  finishedAt: ago("1h"),
  conditions: [condition("MetricsError", "True", "1h")],
});
const REFUSED = { failureTime: ago("1h"), conditions: [condition("Ready", "False", "1h", "Failed")] };

const schedule = (shape: Shape = {}, name = "nightly") =>
  maker(API, "Schedule", { status: { phase: "Enabled" } })(name, shape);

const namesIn = async (items: object[]) =>
  (await reportOf(items)).failingObjects.filter(needsRepair).map(({ name }) => name);

describe("repeated runs", () => {
  it("are one problem, since the first failure", async () => {
    const { failingObjects } = await reportOf(runs("FSFFF"));
    expect(failingObjects.filter(needsRepair)).toMatchObject([
      {
        kind: "Backup",
        name: "nightly",
        lastRun: "nightly-4",
        since: ago("49h"),
        message: "The last 3 runs failed. nightly-4 says: no bucket",
        next: [{ command: "kubectl -n shop describe backups.backup.example.com nightly-4" }],
      },
    ]);
  });

  const silence = { annotations: { [annotationNames.silence]: `object-failing=${ahead("1h")}` } };

  // prettier-ignore
  it.each<[string, object[], object[]]>([
    ["the last one has failed", runs("SF"), runs("FS")],
    ["none has ever succeeded", runs("FF"), runs("F")],
    ["the one after a failure was cancelled", runs("SFC", { every: 600 }), runs("SFS", { every: 600 })],
    ["their last attempt has failed", runsWith(retried("False"), retried("False")), runsWith(retried("True"), retried("True"))],
    ["their phase doesn't say that they succeeded", runsWith(withoutMetrics("Failed"), withoutMetrics("Failed")), runsWith(withoutMetrics("Succeeded"), withoutMetrics("Succeeded"))],
    ["their type can show a success", runsWith({ phase: "Completed" }, REFUSED, REFUSED), runsWith(REFUSED, REFUSED, { conditions: [condition("Ready", "True", "1h")] })],
    ["they have the same owner", runs("SF", { metadata: ownedBy("Plan") }), runs("SF", { metadata: {} })],
    ["their owner is no Job", runs("SF", { metadata: ownedBy("Job") }), runs("SF", { metadata: ownedBy("Job", "batch/v1") })],
    ["their owner is no run", [...runs("SF", { metadata: ownedBy("Schedule") }), schedule()], [...runs("SF", { metadata: ownedBy("Schedule") }), schedule({ status: { phase: "Completed" } })]],
    ["their label is of their API group", runs("SF"), runs("SF", { metadata: { labels: { "other.io/schedule-name": "nightly" } } })],
    ["their label begins their names", runs("SF"), runs("SF", { metadata: { labels: { "example.com/schedule-name": "night" } } })],
    ["their schedule isn't paused", [...runs("SF"), schedule()], [...runs("SF"), schedule({ spec: { paused: true } })]],
    ["their schedule exists", [...runs("SF"), schedule()], [...runs("SF"), schedule({}, "weekly")]],
    ["their schedule isn't being deleted", [...runs("SF"), schedule()], [...runs("SF"), schedule({ metadata: { deletionTimestamp: ago("1m") } })]],
    ["their schedule isn't silenced", [...runs("SF"), schedule()], [...runs("SF"), schedule({ metadata: silence })]],
    ["frequent ones have failed for 25 minutes", runs("SSSFFFFFF", { every: 5, last: 1 }), runs("SSSFFFFF", { every: 5, last: 1 })],
    ["frequent ones have never succeeded", runs("FF", { every: 5, last: 1 }), runs("SSFF", { every: 5, last: 1 })],
    ["the last failure isn't a day old", runs("SF", { last: 1_439 }), runs("SF", { last: 1_441 })],
    ["the next weekly run isn't overdue", runs("SSF", { every: 10_080, last: 15_000 }), runs("SSF", { every: 10_080, last: 15_200 })],
  ])("need attention only if %s", async (_, failing, fine) => {
    expect([await namesIn(failing), await namesIn(fine)]).toEqual([["nightly"], []]);
  });
});

const successAt = (at: number) => [expect.stringMatching(new RegExp(`namespace="shop",name="nightly"} ${at}$`))];

describe("a sidecar", () => {
  const backups = defineResource({ group: "backup.example.com", version: "v1", kind: "Backup", resource: "backups" });
  const thresholds = [{ check: "object-failing", ages: { warningMs: 0 } }];
  let cluster: EmbeddedCluster;
  let sidecar: Rig;
  let stateDir: string;

  beforeEach(async () => {
    cluster = await EmbeddedCluster.start();
    cluster.register({ ...backups, subresources: ["status"] });
    stateDir = folderOf({});
    await start();
  });
  afterEach(async () => {
    await sidecar.stop();
    await cluster[Symbol.asyncDispose]();
  });

  async function start(): Promise<void> {
    sidecar = await startSidecar(cluster, { stateDir, thresholds, probeIntervalMs: 0, ownerLabels: ["team"] });
  }

  const wait = (minutes: number) => cluster.settle({ advance: minutes * 60_000 });

  function end(name: string, phase: string): number {
    cluster.objects.patch(backups, `shop/${name}`, { status: { phase, finishedAt: rfc3339(cluster.clock.now()) } });
    return Math.floor(cluster.clock.now() / 1_000);
  }

  /** Returns the Unix time of its end, which is followed by a pause of two minutes. */
  async function run(name: string, phase: string): Promise<number> {
    const labels = { ...LABELED.labels, team: "data" };
    cluster.objects.create(backups, { metadata: { namespace: "shop", name, labels }, spec: {} });
    const endedAt = end(name, phase);
    await wait(2);
    return endedAt;
  }

  async function exported(metric: string): Promise<readonly string[]> {
    const { body } = await sidecar.get("metrics", "/metrics");
    return body.split("\n").filter((line) => line.startsWith(`stalewatch_${metric}_timestamp_seconds`));
  }

  async function restartNextDay(): Promise<void> {
    await sidecar.stop();
    await wait(24 * 60);
    await start();
    await wait(2);
  }

  async function restartWithoutType(): Promise<void> {
    await sidecar.stop();
    const { clock } = cluster;
    await cluster[Symbol.asyncDispose]();
    cluster = await EmbeddedCluster.start({ clock });
    await start();
    await wait(2);
  }

  const problems = async () =>
    (await sidecar.json<ControllersReport>("/api/v1/controllers")).failingObjects.filter(needsRepair);

  it("alerts the schedule's team until a run succeeds, and exports the last success", async () => {
    const first = await run("nightly-1", "Completed");
    await run("nightly-2", "Failed");
    const last = await run("nightly-3", "Failed");
    expect(await exported("object_alert_since")).toEqual([
      expect.stringMatching(new RegExp(`label_team="data"} ${last}$`)),
    ]);
    expect(await exported("schedule_last_success")).toEqual(successAt(first));
    const repaired = await run("nightly-4", "Completed");
    expect([await problems(), await exported("schedule_last_success")]).toEqual([[], successAt(repaired)]);
  });

  it("doesn't take a single run for two if its status is rewritten", async () => {
    await run("nightly-1", "Failed");
    end("nightly-1", "Failed");
    await wait(1);
    expect(await problems()).toEqual([]);
  });

  it("takes a retry of the failed run for a success", async () => {
    await run("nightly-1", "Completed");
    await run("nightly-2", "Failed");
    expect(await problems()).toHaveLength(1);
    end("nightly-2", "Completed");
    await wait(1);
    expect(await problems()).toEqual([]);
  });

  it.each([
    ["a success", () => run("nightly-4", "Completed")],
    ["the next day", restartNextDay],
    ["a cluster without the type", restartWithoutType],
  ])("remembers deleted runs through a restart, until %s has come", async (_, ending) => {
    for (const [name, phase] of Object.entries({ "nightly-1": "Completed", "nightly-2": "Failed" })) {
      await run(name, phase);
      cluster.objects.delete(backups, `shop/${name}`);
    }
    await wait(1);
    const [{ since } = expect.unreachable()] = await problems();
    await sidecar.stop();
    await start();
    await wait(2);
    expect(await problems()).toMatchObject([{ name: "nightly", since, lastRun: "nightly-2" }]);
    await run("nightly-3", "Failed");
    expect(await problems()).toMatchObject([{ since, lastRun: "nightly-3" }]);
    await ending();
    expect(await problems()).toEqual([]);
  });
});
