import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { describe, expect, it, onTestFinished } from "vitest";
import type { RecordOptions } from "../../../../src/cluster/sources/index.ts";
import { pause } from "../../../../src/library/base/index.ts";
import { ApiError, apiVersionOf, resources } from "../../../../src/library/kube/index.ts";
import { VirtualClock } from "../../../../src/testing/index.ts";
import { folderOf } from "../files.ts";
import { emptyList, type JobsOnly, recordingOf, silence } from "./recorder.ts";
import type { Line } from "./recordings.ts";

const metadata = { name: "a", namespace: "shop", uid: "uid-of-a", resourceVersion: "10" };
const object = { metadata };

function bookmark(resourceVersion: string): object {
  return { type: "BOOKMARK", resourceVersion, initialEventsEnd: false };
}

/** What the lines say about Jobs. */
function storyOf(lines: readonly Line[]): readonly string[] {
  return lines.flatMap(({ type, kind, reason, object: written }) => {
    const { kind: inner, metadata: own } = (written ?? {}) as { kind?: string; metadata?: typeof metadata };
    if (kind === "Job") return `${String(type)} ${String(reason)}`;
    return inner?.startsWith("Job") === true ? `${String(type)} ${own?.resourceVersion}` : [];
  });
}

describe("the recorder", () => {
  it.each([
    ["replaces a silent watch", 300_000, ["WATCH_ENDED IdleTimeout"]],
    ["keeps a watch that sends bookmarks", 60_000, ["BOOKMARK 11"]],
  ])("%s", async (_, gapMs, story) => {
    const [stop, clock] = [new AbortController(), new VirtualClock()];
    let watches = 0;
    const jobs: JobsOnly = {
      list: () => emptyList("11"),
      async *watch(signal) {
        watches += 1;
        if (watches === 1) yield [bookmark("11")];
        if (watches === 1 && !(await pause(clock, gapMs, signal))) return;
        if (watches === 1) yield [bookmark("11")];
        if (watches === 1 && !(await pause(clock, 190_000, signal))) return;
        yield [{ type: "ADDED", object: { metadata: { ...metadata, resourceVersion: "12" } } }];
        stop.abort();
      },
    };
    const written = recordingOf(jobs, clock, stop.signal);
    while (!stop.signal.aborted) await clock.advance(10_000);
    expect(storyOf(await written)).toEqual(["LISTED 11", "BOOKMARK 11", ...story, "ADDED 12"]);
  });

  it.each([
    ["lists again after a restore of etcd", "7", ["LISTED 7"]],
    ["resumes after an outage", "12", []],
  ])("%s", async (_, versionAfter, story) => {
    const [stop, clock] = [new AbortController(), new VirtualClock()];
    let version = "10";
    const jobs: JobsOnly = {
      list: () => emptyList(version),
      async *watch() {
        if (version === versionAfter) return stop.abort();
        yield [bookmark("11")];
        version = versionAfter;
        throw new ApiError({ status: 0, reason: "Unreachable", message: "the connection was reset" });
      },
    };
    const written = recordingOf(jobs, clock, stop.signal);
    while (!stop.signal.aborted) await clock.advance(400);
    expect(storyOf(await written)).toEqual(["LISTED 10", "BOOKMARK 11", "WATCH_ENDED Unreachable", ...story]);
  });

  it.each([
    [403, "Forbidden", 600_000, ["jobs.v1.batch: no"]],
    [404, "NotFound", 600_000, []],
    [500, "InternalError", 800, ["jobs.v1.batch: no"]],
  ])("tries again after status %d %s and %d ms", async (status, reason, delayMs, expected) => {
    const [stop, clock] = [new AbortController(), new VirtualClock()];
    const listedAt: number[] = [];
    const problems: string[] = [];
    const jobs: JobsOnly = {
      async *list() {
        if (listedAt.push(clock.monotonic()) === 1) throw new ApiError({ status, reason, message: "no" });
        yield { items: [], resourceVersion: "10", last: true };
        stop.abort();
      },
      watch: silence,
    };
    const written = recordingOf(jobs, clock, stop.signal, { onProblem: (problem) => void problems.push(problem) });
    while (!stop.signal.aborted) await clock.advance(delayMs / 2);
    expect(storyOf(await written)).toEqual([`WATCH_ENDED ${reason}`, "LISTED 10"]);
    expect([(listedAt[1] ?? 0) - (listedAt[0] ?? 0), problems]).toEqual([delayMs, expected]);
  });

  it("reads no more events until the file has room", async () => {
    const stop = new AbortController();
    const path = join(folderOf({}), "r.ndjson");
    const labels = { long: "x".repeat(1 << 20) };
    let size = 0;
    const jobs: JobsOnly = {
      list: () => emptyList("9"),
      async *watch() {
        yield [{ type: "ADDED", object: { metadata: { ...metadata, labels } } }];
        ({ size } = statSync(path));
        stop.abort();
      },
    };
    await recordingOf(jobs, new VirtualClock(), stop.signal, { path });
    expect(size).toBeGreaterThan(1 << 20);
  });
});

describe("a recording", () => {
  it.each([resources.jobs, resources.pods])(
    "contains the metadata of undecodable $resource, and why they are",
    async (resource) => {
      const stop = new AbortController();
      const lines = await recordingOf(
        {
          resource,
          async *list() {
            yield {
              items: [],
              undecodable: [
                { object, why: "no number" },
                { object: undefined, why: "no name" },
              ],
              resourceVersion: "10",
              last: true,
            };
          },
          async *watch(signal) {
            yield [{ type: "UNDECODABLE", change: "MODIFIED", object, why: "no number" }];
            stop.abort();
            yield* silence(signal);
          },
        },
        new VirtualClock(),
        stop.signal,
      );
      const wire = { apiVersion: apiVersionOf(resource), kind: resource.kind, metadata };
      const [list, event] = lines.filter((line) => "undecodable" in line);
      expect(list).toMatchObject({
        type: "LISTED",
        object: { kind: `${resource.kind}List`, items: [] },
        undecodable: [{ object: wire, why: "no number" }, { why: "no name" }],
      });
      expect(event).toMatchObject({ type: "MODIFIED", object: wire, undecodable: "no number" });
    },
  );

  it("contains all pages of a list in one line, even if many types are written at the same time", async () => {
    const warnings: string[] = [];
    const warned = ({ name }: Error): unknown => warnings.push(name);
    process.on("warning", warned);
    onTestFinished(() => void process.off("warning", warned));
    const stop = new AbortController();
    let watches = 0;
    const namespaces = Array.from({ length: 12 }, (_, at) => `ns-${at}`);
    const lines = await recordingOf(
      {
        async *list() {
          const labels = { long: "x".repeat(40_000) };
          for (const name of ["a", "b"]) {
            yield { items: [{ metadata: { ...metadata, name, labels } }], resourceVersion: "10", last: name === "b" };
          }
        },
        watch(signal) {
          watches += 1;
          if (watches === namespaces.length) stop.abort();
          return silence(signal);
        },
      },
      new VirtualClock(),
      stop.signal,
      { namespaces },
    );
    const lists = lines.flatMap(({ object: list }) => {
      const { kind, items } = (list ?? {}) as { kind?: string; items?: { metadata: { name: string } }[] };
      return kind === "JobList" ? [items?.map((item) => item.metadata.name).join(" ")] : [];
    });
    expect(lists).toEqual(namespaces.map(() => "a b"));
    expect(warnings).toEqual([]);
  });

  it("backs off if watches end immediately", async () => {
    const stop = new AbortController();
    const clock = new VirtualClock();
    const openedAt: number[] = [];
    const jobs: JobsOnly = {
      async *watch() {
        openedAt.push(clock.monotonic());
        if (openedAt.length === 4) stop.abort();
        yield [bookmark(String(10 + openedAt.length))];
      },
    };
    const written = recordingOf(jobs, clock, stop.signal);
    while (!stop.signal.aborted) await clock.advance(400);
    const [, second = 0, third = 0, fourth = 0] = openedAt;
    expect((await written).filter(({ type }) => type === "WATCH_ENDED").length).toBeGreaterThan(1);
    expect([third - second, fourth - third]).toEqual([800, 1_600]);
  });

  it("is complete up to an internal error, and closes its targets", async () => {
    const path = join(folderOf({}), "r.ndjson.gz");
    let closed = 0;
    const source = { read: () => Promise.resolve({}), close: () => Promise.resolve(void (closed += 1)) };
    const targets = [{ name: "kcm", address: "kcm", source }] as unknown as RecordOptions["targets"];
    const jobs: JobsOnly = {
      async *list() {
        yield { items: [object], resourceVersion: "10", last: true };
      },
      watch: silence,
    };
    const recording = recordingOf(jobs, new VirtualClock(), new AbortController().signal, { path, targets });
    await expect(recording).rejects.toThrow(TypeError);
    expect(closed).toBe(1);
    const lines = gunzipSync(readFileSync(path)).toString().trimEnd().split("\n");
    expect(JSON.parse(lines.at(-1) ?? "")).toMatchObject({ type: "END" });
  });
});
