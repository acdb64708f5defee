import { describe, expect, it } from "vitest";
import type { ReplayResult } from "../../src/reports/replay.ts";
import { CREATED } from "../cluster/builders.ts";
import { doneJob, wireJob, type WireObject, wirePod } from "../cluster/sources/files.ts";
import { after, end, event, listed, replay, until } from "../cluster/sources/recording/recordings.ts";

/** Returns for example `raised image-pull warning 10`, with the minutes since `CREATED`. */
function changesIn({ report }: ReplayResult): readonly string[] {
  return report.transitions.map(({ at, change, finding: { check, severity } }) => {
    return `${change} ${check} ${severity} ${(Date.parse(at) - Date.parse(CREATED)) / 60_000}`;
  });
}

/** Removes milliseconds, as in findings. */
function seconds(time: string): string {
  return time.replace(/\.\d+Z$/, "Z");
}

const job = wireJob("a");
const pulling = wirePod("a-x", job, "ImagePullBackOff");
const starting = wirePod("a-x", job, "ContainerCreating");
const noPods = { ...listed(0, []), object: { apiVersion: "v1", kind: "PodList", metadata: {}, items: [] } };
const escalating = { thresholds: [{ check: "image-pull", ages: { criticalMs: 30 * 60_000 } }] };

describe("a replay", () => {
  it("raises and escalates a finding with time, and clears it with an event", async () => {
    const running = { ...starting, status: { phase: "Running" } };
    const replayed = await replay([listed(0, [job, pulling]), event(41, "MODIFIED", running), end(60)], escalating);
    expect(changesIn(replayed)).toEqual([
      "raised image-pull warning 10",
      "escalated image-pull critical 30",
      "cleared image-pull critical 41",
    ]);
    expect(replayed.report.final).toEqual([]);
    expect(replayed.failure).toBeUndefined();
  });

  it("evaluates at each event, and between events at steps", async () => {
    const lines = [listed(0.05, [job, pulling]), end(12)];
    expect(changesIn(await replay(lines, { stepMs: 60_000 }))).toEqual(["raised image-pull warning 10.05"]);
    expect(changesIn(await replay([...lines.slice(0, 1), event(10.01, "ADDED", doneJob("b")), end(12)]))).toEqual([
      "raised image-pull warning 10.01",
    ]);
  });

  it("returns the findings at the end, with their ages at that time", async () => {
    const { report } = await replay([listed(0, [job, pulling]), end(20)]);
    expect(report.final).toMatchObject([
      { check: "image-pull", object: { name: "a" }, since: CREATED, ageSeconds: 1_200 },
    ]);
  });

  it("can end before or after the end of the recording", async () => {
    const lines = [listed(0, [job, pulling]), event(41, "MODIFIED", starting), end(41)];
    expect(changesIn(await replay(lines, until(20)))).toEqual(["raised image-pull warning 10"]);
    expect(changesIn(await replay(lines.slice(0, 1), { ...until(31), ...escalating }))).toEqual([
      "raised image-pull warning 10",
      "escalated image-pull critical 30",
    ]);
  });

  it("treats objects that a later list lacks as deleted", async () => {
    const gone = await replay([listed(0, [job, pulling]), listed(15, [], "JobList"), end(60)]);
    expect(changesIn(gone)).toEqual(["raised image-pull warning 10", "cleared image-pull warning 15"]);
    const elsewhere = { ...listed(15, [], "JobList"), namespace: "other" };
    expect(changesIn(await replay([listed(0, [job, pulling]), elsewhere, end(20)]))).toEqual([
      "raised image-pull warning 10",
    ]);
  });

  it("keeps the finding of an object that cannot be decoded", async () => {
    const { apiVersion, kind, metadata } = job;
    const unread = { apiVersion, kind, metadata };
    const changed = { ...event(15, "MODIFIED", unread), undecodable: "status.active: not a number" };
    const from = listed(0, [job, pulling]);
    expect(changesIn(await replay([from, changed, end(60)]))).toEqual(["raised image-pull warning 10"]);
    expect(changesIn(await replay([{ ...from, undecodable: [{ object: unread, why: "x" }] }, end(60)]))).toEqual([]);
    const nameless = { ...listed(15, [], "JobList"), undecodable: [{ why: "it has no metadata" }] };
    expect(changesIn(await replay([from, nameless, end(20)]))).toEqual(["raised image-pull warning 10"]);
    const back = await replay([from, changed, event(20, "MODIFIED", doneJob("a")), end(60)]);
    expect(changesIn(back)).toEqual(["raised image-pull warning 10", "cleared image-pull warning 20"]);
  });

  it("starts again for a new object with the name of a deleted one", async () => {
    const lines = [listed(0, [job, pulling]), event(15, "DELETED", job), event(16, "ADDED", job), end(20)];
    expect(changesIn(await replay(lines))).toEqual([
      "raised image-pull warning 10",
      "cleared image-pull warning 15",
      "raised image-pull warning 16",
    ]);
  });

  it("ignores other resource types and bookmarks, and names unknown lines", async () => {
    const other = { apiVersion: "v1", kind: "Service", metadata: { name: "s" } };
    const bookmark = { apiVersion: "batch/v1", kind: "Job", metadata: { resourceVersion: "12" } };
    const unknown = { at: after(1), type: "RECONCILED", key: "shop/a" };
    const lines = [
      listed(0, [doneJob("a"), other]),
      event(1, "BOOKMARK", bookmark),
      unknown,
      event(2, "ADDED", other),
      end(3),
    ];
    const { source, reports: _, ...replayed } = await replay(lines);
    expect(source.now()).toBe(Date.parse(after(3)));
    expect(replayed).toEqual({
      report: {
        transitions: [],
        final: [],
        caches: [],
        unread: [
          expect.objectContaining({ required: false, message: expect.stringContaining('unknown type "RECONCILED"') }),
        ],
        controllers: expect.objectContaining({ transitions: [] }) as object,
      },
      failure: undefined,
      startedAt: Date.parse(CREATED),
    });
  });

  it("starts when Jobs and pods are listed, in any order", async () => {
    const cronJob = {
      apiVersion: "batch/v1",
      kind: "CronJob",
      metadata: { name: "c", namespace: "shop", uid: "uid-of-c", resourceVersion: "9", creationTimestamp: after(-600) },
      spec: { schedule: "0 * * * *", concurrencyPolicy: "Forbid", suspend: true },
      status: { lastScheduleTime: after(-120), active: [{ kind: "Job", name: "a", uid: "uid-of-a" }] },
    };
    const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "c", uid: "uid-of-c", controller: true }];
    const active = wireJob("a");
    const owned = { ...active, metadata: { ...active.metadata, ownerReferences } };
    const lists = [listed(0, [cronJob]), listed(0.01, [owned]), listed(0.02, [wirePod("a-x", owned, "Pulling")])];
    expect(changesIn(await replay([...lists, end(3)]))).toEqual(["raised cronjob-suspended info 0.02"]);
    const withoutJobs = await replay([listed(0, [cronJob]), end(3)]);
    expect(changesIn(withoutJobs).map((one) => one.split(" ").slice(0, 3).join(" "))).toEqual([
      "raised stale-active-jobs critical",
    ]);
  });

  it("evaluates everything again when another type is listed", async () => {
    const lock = {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { name: "lock-tfstate-default-x", namespace: "shop", uid: "uid-of-l", resourceVersion: "9" },
      spec: { holderIdentity: "gone", acquireTime: after(-60) },
    };
    expect(changesIn(await replay([listed(0, [lock]), noPods, end(1)]))).toEqual([]);
    expect(changesIn(await replay([listed(0, [lock]), noPods, listed(0.5, [], "JobList"), end(1)]))).toEqual([
      "raised stale-lock warning 0.5",
    ]);
  });

  it("counts a state without a timestamp from its latest start", async () => {
    const pod = wirePod("a-x", job, "ContainerCreating");
    const lines = [listed(0, [job]), event(0.5, "ADDED", pod), event(20, "DELETED", pod), end(22)];
    const { report } = await replay(lines);
    expect(report.final).toMatchObject([{ check: "stale-status", sinceSource: "observed", ageSeconds: 120 }]);
  });

  describe("remembers the start of a state", () => {
    const spec = { completionMode: "Indexed", completions: 2, parallelism: 1 };
    const startTime = after(-60);
    const blocked = wireJob("a", { spec, status: { startTime, failedIndexes: "1" } });

    it("that another finding hides for a while", async () => {
      const refusal = {
        apiVersion: "v1",
        kind: "Event",
        metadata: {
          name: "a.1",
          namespace: "shop",
          uid: "uid-of-e",
          resourceVersion: "12",
          creationTimestamp: after(-30),
        },
        involvedObject: { apiVersion: "batch/v1", kind: "Job", namespace: "shop", name: "a", uid: "uid-of-a" },
        type: "Warning",
        reason: "FailedCreate",
        message:
          'Error creating: pods "a-x" is forbidden: exceeded quota: small, requested: pods=1, used: pods=1, limited: pods=1',
        firstTimestamp: after(-30),
        lastTimestamp: after(4),
        count: 5,
      };
      const created = { ...refusal, type: "Normal", reason: "SuccessfulCreate", lastTimestamp: after(8) };
      const lines = [listed(0, [blocked]), noPods, event(5, "ADDED", refusal), event(8, "MODIFIED", created), end(60)];
      const { report } = await replay(lines);
      expect(report.transitions.map(({ finding: { check: kind } }) => kind)).toEqual([
        "quota-exceeded",
        "quota-exceeded",
        "indexes-blocked",
      ]);
      expect(report.final).toMatchObject([{ check: "indexes-blocked", since: seconds(after(0)) }]);
    });

    it("only until the state ends", async () => {
      const counted = { ...blocked, status: { ...blocked.status, active: 1 } };
      const lines = [
        listed(0, [blocked]),
        noPods,
        event(0.2, "MODIFIED", counted),
        event(0.5, "MODIFIED", blocked),
        end(90),
      ];
      expect((await replay(lines)).report.final).toMatchObject([
        { check: "indexes-blocked", since: seconds(after(0.5)) },
      ]);
    });
  });

  it("loses only an object that cannot be decoded", async () => {
    const bad = wireJob("bad", { spec: { parallelism: "1" } });
    const replayed = await replay([listed(0, [bad, job, pulling]), event(1, "MODIFIED", bad), end(12)]);
    expect(changesIn(replayed)).toEqual(["raised image-pull warning 10"]);
    expect(replayed).toMatchObject({
      failure: undefined,
      report: { unread: [{ required: true, message: expect.stringContaining("Job shop/bad cannot be decoded") }] },
    });
  });

  it.each([
    ["invalid JSON", "{", "cannot read"],
    ["no time", { type: "END" }, '"at" is missing'],
    ["an invalid time", { at: "soon", type: "END" }, '"at" is not a time'],
    ["no object", { at: after(11), type: "ADDED" }, '"object" is missing'],
    ["an object without a kind", event(11, "ADDED", { metadata: {} } as WireObject), "no apiVersion or no kind"],
    ["a time before the previous line", listed(-1, []), "older than the previous line"],
    [
      "samples without a value",
      { at: after(11), type: "TARGET", target: "kcm", samples: [{}] },
      "a sample has no name",
    ],
  ])("ends with an error at a line with %s", async (_, line, why) => {
    const { report, failure } = await replay([
      listed(0, [job, pulling]),
      event(10, "ADDED", doneJob("b")),
      line,
      end(60),
    ]);
    expect(failure).toMatchObject({
      code: "BAD_RECORDING",
      message: expect.stringMatching(/ line 3\b/) as string,
    });
    expect(failure?.message).toContain(why);
    expect(report.transitions.map(({ change }) => change)).toEqual(["raised"]);
  });
});
