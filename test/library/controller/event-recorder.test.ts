import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type Log, seededRandom } from "../../../src/library/base/index.ts";
import { EventRecorder } from "../../../src/library/controller/index.ts";
import { KubeClient, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { MemoryWriter } from "./memory-writer.ts";
import { runNamed, runs } from "./objects.ts";
import { RecordingMeter } from "./recording.ts";

const run = { resource: runs, object: runNamed("export") };

function fieldsOf(body: object | undefined): Record<string, unknown> {
  return { ...body };
}

const silent = (): void => {};

class Rig {
  readonly clock: VirtualClock = new VirtualClock();
  readonly meter: RecordingMeter = new RecordingMeter();
  readonly writer: MemoryWriter = new MemoryWriter();
  readonly warnings: unknown[] = [];
  readonly recorder: EventRecorder;

  constructor() {
    const log: Log = {
      debug: silent,
      info: silent,
      warn: (_, fields) => void this.warnings.push(fields),
      error: silent,
    };
    const env = { clock: this.clock, random: () => 0.5, meter: this.meter, log };
    this.recorder = new EventRecorder({ client: this.writer, component: "runner", env });
  }

  readonly count = (result: string): number | undefined =>
    this.meter.value("stalewatch_recorded_events_total", { controller: "runner", result });
}

describe("the event recorder", () => {
  test("creates an Event as kubectl describe shows it", async () => {
    const { recorder, writer, clock } = new Rig();
    recorder.record(run, "Normal", "Started", "created Job export-1");
    await recorder.flush();
    const [call] = writer.calls;
    expect(call?.key).toMatch(/^shop\/export\.[0-9a-f]+$/);
    const at = `${new Date(clock.now()).toISOString().slice(0, 19)}Z`;
    expect(call?.body).toMatchObject({
      involvedObject: {
        apiVersion: "example.com/v1",
        kind: "Run",
        namespace: "shop",
        name: "export",
        uid: "uid-export",
        resourceVersion: "7",
      },
      type: "Normal",
      reason: "Started",
      message: "created Job export-1",
      count: 1,
      firstTimestamp: at,
      lastTimestamp: at,
      source: { component: "runner" },
    });
  });

  test("counts identical Events, and only those", async () => {
    const { recorder, writer, clock, count } = new Rig();
    recorder.record(run, "Warning", "Waiting", "no quota");
    await recorder.flush();
    await clock.advance(5_000);
    recorder.record(run, "Warning", "Waiting", "no quota");
    recorder.record(run, "Warning", "Waiting", "no node");
    await recorder.flush();
    expect(writer.calls.map(({ verb, body }) => [verb, fieldsOf(body)["count"]])).toEqual([
      ["create", 1],
      ["patch", 2],
      ["create", 1],
    ]);
    expect(writer.calls[1]?.key).toBe(writer.calls[0]?.key);
    expect(fieldsOf(writer.calls[1]?.body)["lastTimestamp"]).toBe("2026-01-01T00:00:05Z");
    expect([count("created"), count("updated")]).toEqual([2, 1]);
  });

  test("merges Events while a request is in progress", async () => {
    const { recorder, writer } = new Rig();
    writer.hold();
    for (let nth = 0; nth < 10; nth++) recorder.record(run, "Normal", "Tick", "again");
    writer.release();
    await recorder.flush();
    expect(writer.calls.map(({ verb, body }) => [verb, fieldsOf(body)["count"]])).toEqual([
      ["create", 1],
      ["patch", 10],
    ]);
  });

  test("creates an Event again after the API server has deleted it", async () => {
    const { recorder, writer } = new Rig();
    recorder.record(run, "Normal", "Tick", "again");
    await recorder.flush();
    writer.fail("NotFound", 404);
    recorder.record(run, "Normal", "Tick", "again");
    await recorder.flush();
    expect(writer.calls.map(({ verb }) => verb)).toEqual(["create", "patch", "create"]);
  });

  test("logs and counts errors, and continues", async () => {
    const { recorder, writer, warnings, count } = new Rig();
    writer.fail("Forbidden", 403);
    recorder.record(run, "Normal", "First", "one");
    recorder.record(run, "Normal", "Second", "two");
    await recorder.flush();
    expect(warnings).toEqual([
      { object: "shop/export", reason: "First", error: expect.stringContaining("was rejected") as unknown },
    ]);
    expect([count("failed"), count("created")]).toEqual([1, 1]);
  });

  test("limits each object to 25 Events, then to one per five minutes", async () => {
    const { recorder, clock, count } = new Rig();
    for (let nth = 0; nth < 30; nth++) recorder.record(run, "Normal", `Reason${nth}`, "different each time");
    recorder.record({ resource: runs, object: runNamed("other") }, "Normal", "Reason", "of another object");
    await recorder.flush();
    expect([count("created"), count("rate_limited")]).toEqual([26, 5]);
    await clock.advance(300_000);
    recorder.record(run, "Normal", "Later", "allowed");
    recorder.record(run, "Normal", "TooSoon", "not allowed");
    await recorder.flush();
    expect([count("created"), count("rate_limited")]).toEqual([27, 6]);
  });

  test("limits the length of the name and of the message", async () => {
    const { recorder, writer } = new Rig();
    recorder.record({ resource: runs, object: runNamed("x".repeat(253)) }, "Normal", "Long", "y".repeat(2_000));
    await recorder.flush();
    expect(writer.calls[0]?.key.length).toBeLessThanOrEqual("shop/".length + 253);
    expect(fieldsOf(writer.calls[0]?.body)["message"]).toHaveLength(1_024);
  });
});

describe("on a cluster, the event recorder", () => {
  let clock: VirtualClock;
  let cluster: EmbeddedCluster;
  let meter: RecordingMeter;
  let recorder: EventRecorder;
  beforeEach(async () => {
    clock = new VirtualClock();
    cluster = await EmbeddedCluster.start({ clock });
    cluster.objects.create(resources.configMaps, { metadata: { namespace: "shop", name: "creates-the-namespace" } });
    meter = new RecordingMeter();
    const env = { clock, random: seededRandom(1), meter };
    const client = new KubeClient({ transport: cluster.transport(), env });
    recorder = new EventRecorder({ client, component: "runner", env });
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  const advance = (ms: number): Promise<void> => cluster.settle({ advance: ms });
  const result = (name: string): number => meter.total("stalewatch_recorded_events_total", { result: name });
  const stored = (): string[] =>
    cluster.objects.list(resources.events).map(({ message, count }) => `${message ?? ""} x${count ?? 0}`);

  test("writes Events after an outage, with their count", async () => {
    cluster.faults.unreachable(true);
    recorder.record(run, "Warning", "Waiting", "no quota");
    recorder.record(run, "Warning", "Waiting", "no node");
    await advance(60_000);
    recorder.record(run, "Warning", "Waiting", "no quota");
    cluster.faults.unreachable(false);
    await advance(10_000);
    expect(stored().toSorted()).toEqual(["no node x1", "no quota x2"]);
    expect(result("failed")).toBe(0);
  });

  test("gives up after 12 tries", async () => {
    const fault = cluster.faults.failRequests({ match: { resource: "events" }, status: 503 });
    recorder.record(run, "Warning", "Waiting", "no quota");
    await advance(600_000);
    expect([fault.hits, result("failed")]).toEqual([12, 1]);
  });

  test("creates one Event if the response was lost", async () => {
    cluster.faults.loseAnswers({ match: { resource: "events" }, times: 1 });
    recorder.record(run, "Warning", "Waiting", "no quota");
    await advance(10_000);
    expect(stored()).toEqual(["no quota x1"]);
    expect(result("failed")).toBe(0);
  });

  test("drops Events at shutdown if the API server is not available", async () => {
    cluster.faults.unreachable(true);
    for (const name of ["one", "two", "three"]) {
      recorder.record({ resource: runs, object: runNamed(name) }, "Normal", "Started", "created a Job");
    }
    await advance(0);
    const flushed = recorder.flush();
    await advance(0);
    await flushed;
    expect([result("failed"), result("dropped")]).toEqual([1, 2]);
  });

  test("combines Events that differ only in their message from the tenth message on", async () => {
    for (let nth = 1; nth <= 13; nth++) recorder.record(run, "Warning", "Failed", `Job ${nth} failed`);
    recorder.record(run, "Warning", "Failed", "Job 1 failed");
    recorder.record(run, "Normal", "Failed", "Job 14 failed");
    await advance(0);
    expect(stored()).toHaveLength(11);
    expect(stored()).toEqual(
      expect.arrayContaining([
        "Job 1 failed x2",
        "Job 9 failed x1",
        "(combined from similar events): Job 13 failed x4",
        "Job 14 failed x1",
      ]),
    );
  });

  test.each([
    [600_000, "(combined from similar events): Job 10 failed x1"],
    [600_001, "Job 10 failed x1"],
  ])("%i ms after the ninth message, the next one is recorded as %s", async (ms, expected) => {
    for (let nth = 1; nth <= 9; nth++) recorder.record(run, "Warning", "Failed", `Job ${nth} failed`);
    await advance(ms);
    recorder.record(run, "Warning", "Failed", "Job 10 failed");
    await advance(0);
    expect(stored()).toContain(expected);
  });

  test.each([
    ["are cut at a dot", [`${"a.".repeat(126)}a`, `a${"a.".repeat(125)}a`]],
    ["are cut at hyphens", [`a${"-".repeat(251)}a`]],
    ["are not DNS names, like those of roles", ["system:Node.:x", "2001:db8::", "::"]],
  ])("writes Events for objects whose names %s", async (_what, names) => {
    for (const name of names) recorder.record({ resource: runs, object: runNamed(name) }, "Normal", "Seen", "seen");
    await advance(0);
    const written = cluster.objects.list(resources.events).map(({ involvedObject }) => involvedObject?.name);
    expect(new Set(written)).toEqual(new Set(names));
  });

  test("counts Events that it did not write because of the limit", async () => {
    for (let nth = 0; nth < 40; nth++) recorder.record(run, "Normal", "Tick", "again");
    await advance(300_000);
    recorder.record(run, "Normal", "Tick", "again");
    await advance(0);
    expect(stored()).toEqual(["again x41"]);
  });
});
