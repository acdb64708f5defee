import { utimesSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { readDump } from "../../../../src/cluster/sources/index.ts";
import { apiVersionOf, type Resource, resources } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../../../src/testing/index.ts";
import { addJob } from "../../../jobs/rig.ts";
import { folderOf, jsonList, wireJob, type WireObject, wirePod, yamlList } from "../files.ts";
import { controllersInFiles, cronJobsInDump, jobsInCluster, jobsInDump } from "../../../reports/reports.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** When the objects of `wireJob` and `wirePod` were created. */
const CREATED_MS = Date.parse("2026-01-02T03:04:05Z");

interface Reading {
  /** Modification time of all files, or of each. */
  readonly modifiedMs: number | Readonly<Record<string, number>>;
  readonly now?: number;
  readonly at?: number;
}

/** Evaluates files by their paths, and returns one line per finding. */
async function reportOf(
  files: Readonly<Record<string, string>>,
  { modifiedMs, now = CREATED_MS + 99 * DAY, at }: Reading,
) {
  const folder = folderOf(files);
  for (const path of Object.keys(files)) {
    const time = new Date(typeof modifiedMs === "number" ? modifiedMs : (modifiedMs[path] ?? 0));
    utimesSync(join(folder, path), time, time);
  }
  const options = { paths: [folder], stdin: Readable.from([]), now, ...(at === undefined ? {} : { at }) };
  const dump = await readDump(options);
  return { report: jobsInDump(dump), times: dump.times, dump, options };
}

/** Evaluates one file at a known time. */
function reportAt(at: number, objects: readonly object[]) {
  return reportOf({ "dump.json": jsonList(objects) }, { modifiedMs: at, at });
}

function wireEvent(about: string, firstMs: number, lastMs: number): object {
  const metadata = { name: `${about}.1`, namespace: "shop", uid: `event-of-${about}`, creationTimestamp: iso(firstMs) };
  const involvedObject = { kind: "Pod", namespace: "shop", name: about, uid: `uid-of-${about}` };
  const times = { firstTimestamp: iso(firstMs), lastTimestamp: iso(lastMs) };
  return { apiVersion: "v1", kind: "Event", metadata, involvedObject, type: "Warning", reason: "Failed", ...times };
}

function linesOf({ findings }: ReturnType<typeof jobsInDump>): readonly string[] {
  return findings.map(({ object, check, state, severity, ageSeconds }) =>
    [object.kind, object.name, check, state === "pending" ? state : severity, ageSeconds ?? "unknown"].join(" "),
  );
}

function iso(ms: number): string {
  return new Date(ms).toISOString();
}

function wireLease(
  name: string,
  renewedMs: number,
  holderIdentity = "master-1_uuid",
  namespace = "kube-system",
): WireObject {
  const renewTime = iso(renewedMs);
  return {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: {
      name,
      namespace,
      uid: `uid-of-${namespace}-${name}`,
      resourceVersion: "5",
      creationTimestamp: iso(CREATED_MS - 9 * DAY),
    },
    spec: { holderIdentity, acquireTime: iso(renewedMs - DAY), renewTime, leaseDurationSeconds: 15 },
  };
}

const stuck = [wireJob("a"), wirePod("a-x", wireJob("a"), "ImagePullBackOff")];

describe("a dump of a live cluster", () => {
  const types = [resources.jobs, resources.pods, resources.cronJobs, resources.events, resources.leases];

  it.each([
    ["healthy", "succeeds 10s", 0],
    ["stuck", "image-pull-fails", 1],
  ])("has the same report as the %s cluster had, whenever it is evaluated", async (_, fate, findings) => {
    await using cluster = await EmbeddedCluster.start();
    const { clock, objects } = cluster;
    simulateJobs(cluster);
    addJob(cluster, "old", { fate });
    await cluster.settle({ advance: 12 * MINUTE });
    addJob(cluster, "new", { fate: "succeeds 1h" });
    await cluster.settle({ advance: 5_000 });
    const name = "kube-controller-manager";
    const { spec = {} } = wireLease(name, clock.now());
    objects.create(resources.leases, { metadata: { name, namespace: "kube-system" }, spec });

    const lists = types.map((type: Resource) => {
      return objects.list(type).map((object) => ({ ...object, apiVersion: apiVersionOf(type), kind: type.kind }));
    });
    const madeMs = clock.now();

    const options = { userAgent: "test", namespaces: [], discoverOwners: false, all: false, timeoutMs: HOUR };
    const evaluation = jobsInCluster({ ...options, cluster: cluster.connect(), env: { clock } });
    await cluster.settle({ advance: MINUTE });
    // A dump also counts its events.
    const { notes, objects: _counts, ...live } = await evaluation;
    expect({ notes, findings: live.findings.length }).toEqual({ notes: [], findings });

    const oneFile = { "dump.json": jsonList(lists.flat()) };
    const files = Object.fromEntries(lists.map((list, index) => [`${index}.yaml`, yamlList(list)]));
    for (const later of [MINUTE, HOUR, 7 * DAY]) {
      const now = madeMs + later;
      expect((await reportOf(oneFile, { modifiedMs: now, now })).report).toMatchObject(live);
      expect((await reportOf(files, { modifiedMs: madeMs, now })).report).toMatchObject(live);
      // The copies of files without leases are only known to be as new as their content.
      const ageless = live.findings.map(({ ageSeconds: _age, ...finding }) => finding);
      expect((await reportOf(files, { modifiedMs: now, now })).report).toMatchObject({ ...live, findings: ageless });
    }
  });
});

describe("a dump is evaluated as of", () => {
  const modifiedMs = CREATED_MS + 9 * DAY;

  it("its newest time, and never of its modification time", async () => {
    const { report, times } = await reportOf({ "dump.json": jsonList(stuck) }, { modifiedMs });
    expect(linesOf(report)).toEqual(["Job a image-pull pending unknown"]);
    expect(report).toMatchObject({ healthy: 0, counts: { unknown: 1 }, findings: [{ severity: "info" }] });
    const message = expect.stringMatching(/Job shop\/a may be stuck: .* --at \(2026-01-11T03:04:05Z at the latest\)/);
    expect(report.unread).toEqual([{ what: "time", namespace: null, required: true, message }]);
    expect(times.range()).toEqual([CREATED_MS, CREATED_MS]);
  });

  it.each([
    ["rules out a problem", CREATED_MS + MINUTE, 0],
    ["is older than the content, and so means nothing", 0, 1],
  ])("its newest time if its modification time %s", async (_, ms, unknown) => {
    const { report } = await reportOf({ "dump.json": jsonList(stuck) }, { modifiedMs: ms });
    expect([report.counts.unknown, report.unread.length]).toEqual([unknown, unknown]);
  });

  const later = iso(CREATED_MS + 20 * MINUTE);
  it.each([
    { metadata: { creationTimestamp: later } },
    { metadata: { managedFields: [{ time: later }] } },
    { metadata: { deletionTimestamp: iso(CREATED_MS + 21 * MINUTE), deletionGracePeriodSeconds: 60 } },
    { metadata: {}, status: { conditions: [{ lastUpdateTime: later }], notAfter: iso(CREATED_MS + DAY) } },
  ])("the last write of an object of any type: %j", async (fields) => {
    const other = { apiVersion: "example.com/v1", kind: "Widget", ...fields };
    const { report } = await reportOf({ "dump.json": jsonList([...stuck, other]) }, { modifiedMs });
    expect(linesOf(report)).toEqual(["Job a image-pull warning 1200"]);
    expect(report.unread).toMatchObject([{ what: "time", required: false }]);
  });

  it.each([
    ["a-x", 0, "warning 1200"],
    ["a-x", 10, "pending unknown"],
    ["b-x", 0, "pending unknown"],
  ])("a warning in another file only if it repeats what the file shows (%s, minute %i)", async (pod, minute, line) => {
    const event = wireEvent(pod, CREATED_MS + minute * MINUTE, CREATED_MS + 20 * MINUTE);
    const { report } = await reportOf({ "a.json": jsonList(stuck), "b.json": jsonList([event]) }, { modifiedMs });
    expect(linesOf(report)).toEqual([`Job a image-pull ${line}`]);
  });

  it.each([HOUR, 2 * DAY])("a time at which a failure is recent, if the file is from up to %i ms later", async (ms) => {
    const conditions = [{ type: "Failed", status: "True", lastTransitionTime: iso(CREATED_MS) }];
    const files = { "a.json": jsonList([wireJob("a", { status: { conditions } })]) };
    const { report } = await reportOf(files, { modifiedMs: CREATED_MS + ms });
    expect(linesOf(report)).toEqual(["Job a job-failed warning unknown"]);
  });

  it("the last renewal of a lease", async () => {
    const lease = wireLease("kube-scheduler", CREATED_MS + 20 * MINUTE);
    const { report, times } = await reportOf({ "dump.json": jsonList([...stuck, lease]) }, { modifiedMs });
    expect(linesOf(report)).toEqual(["Job a image-pull warning 1200"]);
    expect(times.source).toBe("newest time in the dump");
  });

  it.each([
    ["was released", { holderIdentity: "" }],
    [
      "is a lock, which nobody renews",
      { leaseDurationSeconds: 3_600, acquireTime: iso(CREATED_MS), renewTime: iso(CREATED_MS) },
    ],
    ["expired before the Job was created", { renewTime: iso(CREATED_MS - HOUR) }],
  ])("an uncertain time if its only lease %s", async (_, spec) => {
    const lease = wireLease("operator", CREATED_MS, "operator-1", "shop");
    const files = { "dump.json": jsonList([...stuck, { ...lease, spec: { ...lease.spec, ...spec } }]) };
    const { report } = await reportOf(files, { modifiedMs: CREATED_MS + 20 * MINUTE });
    expect(linesOf(report)).toEqual(["Job a image-pull pending unknown"]);
  });

  it.each([
    { lastTimestamp: iso(CREATED_MS + 20 * MINUTE) },
    { series: { lastObservedTime: iso(CREATED_MS + 20 * MINUTE) } },
  ])("the last event: %j", async (time) => {
    const metadata = { name: "a.1", namespace: "shop", uid: "event", creationTimestamp: iso(CREATED_MS) };
    const involvedObject = { kind: "Pod", namespace: "shop", name: "a-x", uid: "uid-of-a-x" };
    const event = { apiVersion: "v1", kind: "Event", metadata, involvedObject, reason: "BackOff", ...time };
    const { report } = await reportOf({ "dump.json": jsonList([...stuck, event]) }, { modifiedMs });
    expect(linesOf(report)).toEqual(["Job a image-pull warning 1200"]);
  });

  it("the timestamp of a must-gather, unless the caller sets the time", async () => {
    const files = {
      "must-gather/timestamp":
        "2026-01-02 03:24:05.75036013 +0000 UTC m=+0.347883109\n2026-01-02 03:59:05 +0000 UTC m=+9",
      "must-gather/jobs.yaml": yamlList(stuck),
    };
    const { report, times } = await reportOf(files, { modifiedMs });
    expect(linesOf(report)).toEqual(["Job a image-pull warning 1200"]);
    expect(times.source).toBe("timestamp file");
    const later = await reportOf(files, { modifiedMs, at: CREATED_MS + HOUR });
    expect(linesOf(later.report)).toEqual(["Job a image-pull warning 3600"]);
  });

  it("its newest time if a file named timestamp contains something else", async () => {
    const files = { timestamp: "yesterday\n", "jobs.yaml": yamlList(stuck) };
    const { times } = await reportOf(files, { modifiedMs });
    expect(times.source).toBe("newest time in the dump");
  });
});

describe("a dump that took two hours", () => {
  const cronJob = {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: {
      name: "sync",
      namespace: "shop",
      uid: "cron",
      resourceVersion: "7",
      creationTimestamp: iso(CREATED_MS - DAY),
    },
    spec: {
      schedule: "*/5 * * * *",
      concurrencyPolicy: "Forbid",
      jobTemplate: { spec: { template: { spec: { containers: [] } } } },
    },
    status: { lastScheduleTime: "2026-01-02T03:35:00Z", lastSuccessfulTime: "2026-01-02T03:35:08Z" },
  };
  const late = wireJob("late", {
    metadata: { ...wireJob("late").metadata, creationTimestamp: iso(CREATED_MS + 2 * HOUR) },
  });
  const leases = [wireLease("kube-controller-manager", CREATED_MS), wireLease("kube-scheduler", CREATED_MS)];
  const files = { "a.yaml": yamlList(leases), "b.yaml": yamlList([cronJob]), "c.yaml": yamlList([late]) };

  it("is evaluated file by file", async () => {
    const { report, times } = await reportOf(files, { modifiedMs: CREATED_MS + 9 * DAY });
    expect(linesOf(report)).toEqual([]);
    expect(times.range()).toEqual([CREATED_MS, CREATED_MS + 2 * HOUR]);
  });

  it("shows a leader that is older than the other leases in its file", async () => {
    const dead = [
      wireLease("kube-controller-manager", CREATED_MS - 10 * MINUTE),
      wireLease("kube-scheduler", CREATED_MS),
    ];
    const { report } = await reportOf({ ...files, "a.yaml": yamlList(dead) }, { modifiedMs: CREATED_MS + 9 * DAY });
    expect(linesOf(report)).toEqual(["Lease kube-controller-manager stale-lock critical 585"]);
  });

  it.each([
    [MINUTE, []],
    [20 * MINUTE, ["Job a image-pull warning 1200"]],
  ])("does not evaluate a Job as of a later time than its pods (%i ms)", async (podsMs, lines) => {
    const endMs = CREATED_MS + 2 * HOUR;
    const [job, pod] = stuck;
    const original = {
      "jobs.json": jsonList([job]),
      "pods.json": jsonList([pod]),
      "leases.json": jsonList([wireLease("kube-scheduler", endMs)]),
    };
    const modifiedMs = { "jobs.json": endMs, "pods.json": CREATED_MS + podsMs, "leases.json": endMs };
    const { report } = await reportOf(original, { modifiedMs });
    expect([linesOf(report), report.unread]).toEqual([lines, []]);
  });

  const healthy = yamlList([cronJob]);
  const endMs = CREATED_MS + 2 * HOUR;
  const unreliableReason = [{ what: "time", required: true, message: expect.stringContaining("--at") }];
  const deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web", namespace: "shop", uid: "web", generation: 1, creationTimestamp: iso(CREATED_MS) },
    status: {},
  };

  it.each([
    ["nothing", {}],
    ["a later event", { "z.yaml": yamlList([wireEvent("other", endMs, endMs)]) }],
    ["a later lease", { "z.yaml": yamlList([wireLease("kube-controller-manager", endMs)]) }],
  ])("has no finding in any command for copied files that %s dates", async (_, more) => {
    const copied = { "a.yaml": healthy, "b.yaml": yamlList([deployment]), ...more };
    const { report, dump, options } = await reportOf(copied, { modifiedMs: CREATED_MS + 9 * DAY });
    expect(report).toMatchObject({ findings: [], unread: unreliableReason });
    const list = cronJobsInDump(dump, { namespaces: [] });
    expect(list).toMatchObject({ cronJobs: [{ state: "succeeded", missedRuns: 0 }], unread: unreliableReason });
    const { controllers, unread } = await controllersInFiles({ ...options, profiles: [], namespaces: [], limit: 10 });
    expect(controllers).toMatchObject([{ finding: null }, { finding: null }]);
    expect(unread).toMatchObject(unreliableReason);
  });

  it("lists each CronJob as of its own file", async () => {
    const other = { ...cronJob, metadata: { ...cronJob.metadata, name: "late", uid: "late" } };
    const original = { "a.yaml": healthy, "z.yaml": yamlList([other, wireLease("kube-scheduler", endMs)]) };
    const earlyMs = CREATED_MS + 32 * MINUTE;
    const { report, dump } = await reportOf(original, { modifiedMs: { "a.yaml": earlyMs, "z.yaml": endMs } });
    expect(report.findings).toMatchObject([{ check: "run-overdue", object: { name: "late" } }]);
    expect(cronJobsInDump(dump, { namespaces: [] })).toMatchObject({
      cronJobs: [
        { name: "late", state: "missed" },
        { name: "sync", state: "succeeded", at: iso(earlyMs) },
      ],
      unread: [],
    });
  });
});

describe("a problem without a timestamp", () => {
  const other = { ...wirePod("web-1", wireJob("a"), ""), metadata: { name: "web-1", namespace: "shop", uid: "web" } };

  it("is reported with an unknown age", async () => {
    const { report } = await reportAt(CREATED_MS + DAY, [wireJob("a"), other]);
    expect(report.findings).toMatchObject([
      { check: "stale-status", severity: "info", state: "stuck", since: null, ageSeconds: null },
    ]);
  });

  it("is not reported if it must be younger than its threshold", async () => {
    const { report } = await reportAt(CREATED_MS + 59_000, [wireJob("a"), other]);
    expect(report.findings).toEqual([]);
  });
});

describe("a pod without its Job", () => {
  const madeMs = CREATED_MS + 20 * MINUTE;
  const pod = wirePod("a-x", wireJob("a"), "ImagePullBackOff");
  const deleted = {
    ...pod,
    metadata: { ...pod.metadata, deletionTimestamp: iso(CREATED_MS), finalizers: ["batch.kubernetes.io/job-tracking"] },
    spec: {},
    status: {},
  };

  it.each([
    ["cannot pull its image", [pod], ["Pod a-x image-pull warning 1200"]],
    ["starts", [wirePod("a-x", wireJob("a"), "ContainerCreating")], []],
    ["is kept by a finalizer", [deleted], ["Pod a-x tracking-finalizer warning 1200"]],
    [
      "is kept by a finalizer, with another Job",
      [deleted, wireJob("b", { spec: { suspend: true }, status: {} })],
      ["Pod a-x tracking-finalizer warning 1200"],
    ],
    [
      "is being deleted",
      [{ ...deleted, metadata: { ...deleted.metadata, deletionTimestamp: iso(madeMs + 1_000) } }],
      [],
    ],
  ])("%s", async (_, objects, expected) => {
    const { report } = await reportAt(madeMs, objects);
    expect(linesOf(report).filter((line) => line.startsWith("Pod"))).toEqual(expected);
  });
});

describe("a Job alone in a dump", () => {
  const { metadata, spec } = wireJob("a");
  const deletionTimestamp = iso(CREATED_MS + HOUR);
  const done = { type: "Complete", status: "True", lastTransitionTime: iso(CREATED_MS + MINUTE) };

  it.each([
    [
      "is kept by a finalizer",
      { metadata: { ...metadata, deletionTimestamp, finalizers: ["foregroundDeletion"] }, status: {} },
      "Job a job-deletion-blocked warning 82800",
    ],
    [
      "waits for quota",
      {
        metadata: { ...metadata, labels: { "kueue.x-k8s.io/queue-name": "batch" } },
        spec: { ...spec, suspend: true },
        status: {},
      },
      "Job a queued info 86400",
    ],
    [
      "is complete, but counts an active pod",
      { status: { startTime: iso(CREATED_MS), active: 1, conditions: [done] } },
    ],
  ])("%s", async (_, more, ...expected) => {
    const { report } = await reportAt(CREATED_MS + 24 * HOUR, [wireJob("a", more)]);
    expect(linesOf(report)).toEqual(expected);
  });
});
