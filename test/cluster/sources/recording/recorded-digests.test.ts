import { readFileSync } from "node:fs";
import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { concluded } from "../../../../src/library/base/index.ts";
import { controllersEvidence } from "../../../../src/reports/index.ts";
import type { ControllersReport } from "../../../../src/controllers/index.ts";
import type { Profile } from "../../../../src/cluster/profiles/index.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";
import { startSidecar } from "../../../sidecar/rig.ts";
import { doneJob, fileOf } from "../files.ts";
import { after, end, type Line, listed, recordingFile, replay } from "./recordings.ts";
import { controllersInFiles } from "../../../reports/reports.ts";
import { stalewatch } from "../../../cli/run-command.ts";
import { startRecorder } from "./recorder.ts";
import { replayFile } from "./replay-file.ts";

const widgets = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets" };
const profile: Profile = { group: "example.com", resource: "widgets", acknowledges: ["status.seen"], tested: true };

async function recorded(
  cluster: EmbeddedCluster,
  play: () => Promise<void>,
): Promise<{ path: string; notes: string[] }> {
  const notes: string[] = [];
  const { path, end: stop } = await startRecorder(cluster, {
    profiles: [profile],
    onNote: (note) => void notes.push(note),
  });
  await cluster.settle();
  await play();
  await stop();
  return { path, notes };
}

function reportAt(path: string, at?: number, others: readonly string[] = []): Promise<ControllersReport> {
  const options = { stdin: Readable.from([]), now: 0, profiles: [], namespaces: [], limit: 10 };
  return controllersInFiles({ ...options, paths: [path, ...others], ...(at !== undefined && { at }) });
}

function widgetIn({ controllers }: ControllersReport): string | undefined {
  return controllers.find(({ name }) => name === "widget")?.status;
}

function create({ objects }: EmbeddedCluster): void {
  for (const name of ["a", "b"]) objects.create(widgets, { metadata: { name, namespace: "shop" }, spec: { size: 1 } });
}

function reconcile({ objects }: EmbeddedCluster): void {
  for (const { metadata } of objects.list(widgets)) {
    objects.patch(widgets, metadata, { status: { seen: metadata.generation } });
  }
}

function change({ objects }: EmbeddedCluster): void {
  for (const { metadata } of objects.list(widgets)) objects.patch(widgets, metadata, { spec: { size: 2 } });
}

async function clusterWithWidgets(): Promise<EmbeddedCluster> {
  const cluster = await EmbeddedCluster.start();
  cluster.register({ ...widgets, subresources: ["status"] });
  return cluster;
}

describe("the controllers in a recording", () => {
  it("are those of the live sidecar at each instant", async () => {
    await using cluster = await clusterWithWidgets();
    const live: ControllersReport[] = [];
    const { path } = await recorded(cluster, async () => {
      await using sidecar = await startSidecar(cluster, { profiles: [profile] });
      const createJob = (): unknown => cluster.objects.create(resources.jobs, { metadata: { name: "a" }, spec: {} });
      const startJob = (): unknown =>
        cluster.objects.patch(resources.jobs, "a", {
          status: { startTime: new Date(cluster.clock.now()).toISOString() },
        });
      const story = [
        [create, 3],
        [reconcile, 3],
        [createJob, 2],
        [startJob, 2],
        [change, 60],
        [() => {}, 240],
        [reconcile, 20],
      ] as const;
      await cluster.settle({ advance: 1_000 });
      for (const [act, seconds] of story) {
        act(cluster);
        await cluster.settle({ advance: seconds * 1_000 - 500 });
        live.push(await sidecar.json<ControllersReport>("/api/v1/controllers?limit=10"));
        await cluster.settle({ advance: 500 });
      }
    });
    expect(live.map(widgetIn)).toEqual(["pending", "ok", "ok", "ok", "pending", "critical", "ok"]);
    for (const expected of live) {
      const report = await reportAt(path, Date.parse(expected.at));
      expect(concluded(report, controllersEvidence(report))).toEqual(expected);
    }

    const { out } = await stalewatch("replay", path);
    expect(out).toMatch(/Controllers:\n.*\n.* widget +raised +critical +no-answer .*\n.* widget +cleared /);

    // An earlier release skips the new lines.
    const lines = readFileSync(path, "utf8").trimEnd().split("\n");
    const { report: earlier } = await replay(lines.filter((line) => !/"type":"(?:PROFILES|DIGEST)/.test(line)));
    const { report: whole } = await replayFile(path, { stepMs: 10_000 });
    expect({ ...whole, controllers: null }).toEqual({ ...earlier, controllers: null });
  });

  it.each([
    [["a"], ["a raised", "a cleared"]],
    [["a", "b"], []],
  ])("show when the new objects %j had a problem of their own", async (names, changes) => {
    await using cluster = await clusterWithWidgets();
    const { path } = await recorded(cluster, async () => {
      cluster.objects.create(widgets, { metadata: { name: "old", namespace: "shop" }, spec: {} });
      reconcile(cluster);
      await cluster.settle({ advance: 5_000 });
      for (const name of names) cluster.objects.create(widgets, { metadata: { name, namespace: "shop" }, spec: {} });
      await cluster.settle({ advance: 240_000 });
      reconcile(cluster);
      await cluster.settle({ advance: 30_000 });
    });
    const { objectTransitions } = (await replayFile(path, { stepMs: 10_000 })).report.controllers;
    expect(objectTransitions.map(({ object, change }) => `${object.name} ${change}`)).toEqual(changes);
    const { out } = await stalewatch("replay", path);
    const table =
      /Failing objects:\n.*\n.* shop +Widget\/a +raised +warning +NeverReconciled .*\n.* Widget\/a +cleared /;
    expect(table.test(out)).toBe(changes.length > 0);
  });

  it.each([
    [false, "critical"],
    [true, "unknown"],
  ])("are not blamed for reactions that the recorder may have missed (forbidden: %s)", async (isForbidden, status) => {
    await using cluster = await clusterWithWidgets();
    const { path, notes } = await recorded(cluster, async () => {
      for (const act of [create, reconcile, change]) {
        act(cluster);
        await cluster.settle({ advance: 2_000 });
      }
      if (isForbidden) cluster.forbid({ resource: widgets.resource });
      cluster.faults.endWatches(widgets);
      await cluster.settle({ advance: 200_000 });
    });
    expect(widgetIn(await reportAt(path))).toBe(status);
    expect(notes.filter((note) => note.includes("widgets"))).toHaveLength(isForbidden ? 1 : 0);
  });

  it.each(["list", "event"])("keep a denial from a %s, and read it as 0.10.0 stored it", async (source) => {
    await using cluster = await clusterWithWidgets();
    const message =
      'configmaps "a" is forbidden: cannot set blockOwnerDeletion if an ownerReference refers to a resource';
    const deny = (): void => {
      create(cluster);
      const status = { conditions: [{ type: "Ready", status: "False", message }] };
      cluster.objects.patch(widgets, "shop/a", { status });
    };
    if (source === "list") deny();
    const { path } = await recorded(cluster, async () => {
      if (source === "event") deny();
      await cluster.settle({ advance: 600_000 });
    });
    const text = readFileSync(path, "utf8");
    expect(text).toContain('"refusal":{"cause":"denied"');

    const shown = await reportAt(path);
    expect(JSON.stringify(shown)).toContain("finalizers");
    const released = fileOf(text.replaceAll('"refusal":', '"denial":'), "0.10.0.ndjson");
    expect(await reportAt(released)).toEqual(shown);
  });

  it("include a type that is installed later, and end with the recording", async () => {
    await using cluster = await EmbeddedCluster.start();
    const { path, notes } = await recorded(cluster, async () => {
      cluster.register(widgets);
      await cluster.settle({ advance: 61_000 });
      create(cluster);
      await cluster.settle({ advance: 1_000 });
    });
    expect(notes).toEqual([expect.stringContaining("widgets")]);
    const late = await reportAt(path, cluster.clock.now() + 3_600_000);
    expect(widgetIn(late)).toBe("pending");
    expect(late.unread.map(({ message }) => message)).toEqual([expect.stringContaining("the recording ends at")]);
  });

  const old = [listed(0, [doneJob("a")]), end(1)];

  it("are only those of Jobs if it is old, and the report says so", async () => {
    const { controllers, unread } = await reportAt(recordingFile(old));
    expect(controllers).toMatchObject([{ name: "job", status: "ok" }]);
    expect(unread).toMatchObject([{ what: "profiles", required: false }]);
    expect(unread[0]?.message).toContain("doesn't include any resource types that have a controller profile");
  });

  it("are not an all-clear before its start, without objects, or next to other files", async () => {
    await expect(reportAt(recordingFile(old), Date.parse(after(-1)))).rejects.toMatchObject({ code: "NO_OBJECTS" });
    await expect(reportAt(recordingFile([end(0)]))).rejects.toMatchObject({ code: "NO_OBJECTS" });
    await expect(reportAt(recordingFile(old), undefined, ["-"])).rejects.toMatchObject({ code: "BAD_RECORDING" });
  });

  const type = { ...widgets, namespaced: true, profile };
  const profiles = { at: after(0), type: "PROFILES", types: [type], namespaces: [], unread: [] };

  /** All objects wait from the start. */
  function silent(count: number, minutes: number, more: readonly object[] = []): readonly Line[] {
    const items = Array.from({ length: count }, (_, index) => {
      const metadata = { name: `w-${index}`, namespace: "shop", uid: `u-${index}`, resourceVersion: "1" };
      return { metadata, state: "active", hasFinalizer: false, isReconciled: true, wanted: 2, handled: 1 };
    });
    const list = { type: "DIGESTS", resource: "widgets.v1.example.com", object: { items: [...more, ...items] } };
    return [profiles, { at: after(0), ...list }, end(minutes)];
  }

  it("are not hidden by an invalid digest", async () => {
    const { controllers, unread } = await reportAt(recordingFile(silent(2, 10, [{ metadata: { uid: "bad" } }])));
    expect(controllers).toMatchObject([{ name: "widget", waiting: 2 }]);
    expect(unread).toMatchObject([{ what: "widgets.example.com", required: true }]);
  });

  it("say that the profiles of the user do not apply", async () => {
    const options = {
      paths: [recordingFile(silent(2, 10))],
      stdin: Readable.from([]),
      now: 0,
      namespaces: [],
      limit: 1,
    };
    const { unread } = await controllersInFiles({ ...options, profiles: [profile] });
    expect(unread).toMatchObject([{ required: false, message: expect.stringContaining("--controllers") }]);
  });

  async function workFor(count: number): Promise<number> {
    let reads = 0;
    // The thresholds are read for each waiting object at each look.
    const thresholds = new Proxy([], {
      get(target, key): unknown {
        reads += 1;
        return Reflect.get(target, key);
      },
    });
    const { report: result } = await replay(silent(count, count / 512), { stepMs: 1_000, thresholds });
    expect(result.controllers.final.controllers).toMatchObject([{ waiting: count }]);
    return reads;
  }

  it("cost at most 12 times the work for ten times the waiting objects and time", async () => {
    const small = await workFor(512);
    expect(small).toBeGreaterThanOrEqual(512);
    expect((await workFor(5_120)) / small).toBeLessThanOrEqual(12);
  });

  it.each([
    [{ type: "DIGEST", resource: "widgets.v1.example.com", object: { metadata: {} } }, '"uid" of the metadata'],
    [{ type: "DIGESTS", resource: "other", object: { items: [] } }, "no earlier line defines a profile"],
    [{ ...profiles, types: [{ ...type, profile: { ...profile, paused: ["?"] } }] }, "profile of widgets is invalid"],
  ])("stop at the invalid line %j", async (line, message) => {
    const { failure, report: result } = await replay([profiles, { at: after(1), ...line }]);
    expect(failure?.message).toContain(message);
    expect(result.controllers.final.unread).toContainEqual(expect.objectContaining({ what: "files", required: true }));
  });
});
