import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import type { Dump } from "../../../../src/cluster/sources/index.ts";
import { describeNote } from "../../../../src/cluster/sources/dump/notes.ts";
import { readDumpOrRecording } from "../../../../src/reports/index.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { PASTED_FORMS, SAVED_FORMS } from "../../../file-forms.ts";
import { doneJob, dumpOf, fileOf, jobNames, jsonList, kyamlList, wireJob, wirePod, yamlList } from "../files.ts";
import { after, end, listed, replay, until } from "../recording/recordings.ts";
import { jobsInDump } from "../../../reports/reports.ts";

const job = wireJob("export");
const pod = wirePod("export-x", job, "ImagePullBackOff");
const objects = [job, pod];

function reportOf(dump: Dump): object {
  const { findings } = jobsInDump(dump, { all: true });
  return { found: findings.map(({ check }) => check), kept: dump.kept, notes: dump.notes() };
}

const CLEAN = { found: ["image-pull"], kept: 2, notes: [] };
const problemsOf = (dump: Dump): string[] => dump.notes().map(({ line, message }) => `${line}: ${message}`);
const linesOf = (lines: readonly unknown[]): string => lines.map((line) => `${JSON.stringify(line)}\n`).join("");

describe.each(SAVED_FORMS)("with %s", (_, save) => {
  it("a dump gives the same report", async () => {
    const documents = objects.map((object) => stringify(object));
    const layouts = [
      yamlList(objects),
      jsonList(objects),
      stringify(objects),
      documents.join("---\n"),
      documents.join(""),
      linesOf(objects),
    ];
    for (const text of layouts) expect(reportOf(await dumpOf(save(text), 256))).toEqual(CLEAN);
  });

  it("a recording gives the same report", async () => {
    const path = fileOf(save(linesOf([listed(0, objects), end(20)])));
    const { recording } = await readDumpOrRecording({ paths: [path], stdin: Readable.from([]), now: 0 });
    expect(recording).toMatchObject({
      failure: undefined,
      report: { final: [{ check: "image-pull" }], unread: [] },
    });
  });
});

it.each(PASTED_FORMS)("a dump with %s is incomplete, and its note names the cause", async (_, save, error) => {
  for (const text of [yamlList(objects), jsonList(objects)]) {
    const dump = await dumpOf(save(text));
    expect(dump.notes().map(describeNote).join("\n")).toMatch(error);
    expect(dump.unread.list()).toContainEqual(expect.objectContaining({ required: true }));
  }
});

describe("a file with the output of several commands", () => {
  const [jobs, pods] = [[job], [pod]];
  it.each([
    ["JSON after YAML", yamlList(jobs) + jsonList(pods)],
    ["YAML after JSON", jsonList(jobs) + yamlList(pods)],
    ["JSON documents", `---\n${jsonList(jobs)}---\n${jsonList(pods)}`],
    ["a List as kubectl -o kyaml writes it", `---\n${jsonList(objects).replaceAll(/"(\w+)":/g, "$1:")}`],
    ["an object after an array", stringify(jobs) + stringify(pod)],
    [
      "objects that start with their metadata",
      objects.map(({ metadata, ...rest }) => stringify({ metadata, ...rest })).join(""),
    ],
    [
      "what kubectl prints to standard error",
      `Warning: v1 Endpoints is deprecated\n${jsonList(jobs)}No resources found\nI0601 10:00:00.123456 1 a.go:6] Waited\n${stringify(pod)}`,
    ],
    ["two byte order marks", `\uFEFF${yamlList(jobs)}\uFEFF${yamlList(pods)}`],
  ])("can have %s", async (_, text) => {
    expect(reportOf(await dumpOf(text))).toEqual(CLEAN);
  });

  const status = { apiVersion: "v1", kind: "Status", status: "Failure", reason: "Forbidden" };
  it.each([
    ["is a table", "NAME     STATUS\nexport   Running\n"],
    ["is not an object", "This is what I get\n"],
    ["is a kubectl error", "Error from server (Forbidden): cronjobs.batch is forbidden: User\n"],
    ["is an API server error", linesOf([status])],
    ["is an API server error", linesOf([{ type: "ERROR", object: status }])],
  ])("says that line 2 %s, and loses nothing else (%#)", async (problem, text) => {
    for (const rest of [yamlList(objects), jsonList(objects), stringify(job) + stringify(pod)]) {
      const dump = await dumpOf(`\n${text}${rest}`);
      expect(reportOf(dump)).toEqual({ ...CLEAN, notes: [expect.anything()] });
      expect(dump.unread.list()).toMatchObject([
        { required: true, message: expect.stringContaining(`line 2: ${problem}`) },
      ]);
    }
  });
});

describe("an alias of an anchor in an earlier item", () => {
  const shared = wireJob("a", { spec: { parallelism: 7 } });
  const items = ["a", "b", "c"].map((name) => ({ ...shared, metadata: wireJob(name).metadata }));

  it.each([
    ["a List", stringify({ apiVersion: "v1", items, kind: "List" }, { indentSeq: false })],
    ["an indented List", stringify({ apiVersion: "v1", items, kind: "List" })],
    ["an array", stringify(items)],
  ])("is resolved in %s", async (_, text) => {
    expect(text).toContain("spec: *");
    const dump = await dumpOf(text);
    expect(problemsOf(dump)).toEqual([]);
    expect([...dump.snapshot.list(resources.jobs)].map(({ spec }) => spec?.parallelism)).toEqual([7, 7, 7]);
  });

  it("cannot grow exponentially", async () => {
    const levels = Array.from({ length: 30 }, (_, at) => `- &a${at + 1} {x: [${`*a${at},`.repeat(10)}]}\n`);
    const dump = await dumpOf(`- &a0 {x: 1}\n${levels.join("")}${stringify([job])}`);
    expect(jobNames(dump)).toEqual(["export"]);
    expect(problemsOf(dump)).toContainEqual(expect.stringContaining("unidentified alias"));
  });
});

const events = (...all: readonly (readonly [string, object])[]): string => {
  return linesOf(all.map(([type, object]) => ({ type, object })));
};

describe("watch events", () => {
  const again = wireJob("export", { metadata: { ...job.metadata, uid: "another", resourceVersion: "12" } });
  const bookmark = { apiVersion: "batch/v1", kind: "Job", metadata: { resourceVersion: "12" } };

  it.each([
    ["keep a modified object", events(["ADDED", job], ["BOOKMARK", bookmark], ["MODIFIED", job]), ["export"]],
    ["remove a deleted object", events(["ADDED", job], ["BOOKMARK", bookmark], ["DELETED", job]), []],
    ["remove it from a List that follows", events(["DELETED", job]) + jsonList([job]), []],
    ["keep a new object of the same name", events(["ADDED", job], ["DELETED", job], ["ADDED", again]), ["export"]],
    ["keep it in any order", events(["ADDED", again], ["DELETED", job]), ["export"]],
  ])("%s", async (_, text, names) => {
    const dump = await dumpOf(text);
    expect([jobNames(dump), problemsOf(dump)]).toEqual([names, []]);
  });
});

const nested = (levels: number): string => "[".repeat(levels) + "]".repeat(levels);
/** Three Jobs, of which the second has this value. */
const around = (list: typeof jsonList, value: string): string => {
  return list([wireJob("a"), { ...wireJob("b"), extra: 4711 }, wireJob("c")]).replace("4711", value);
};

const lineWith = (value: string): string => `{"at":"${after(1)}","type":"OTHER","a":"\\\\","b":${value}}`;

describe("an object beyond a limit", () => {
  describe.each([
    ["JSON", jsonList],
    ["YAML", yamlList],
    ["KYAML", kyamlList],
  ])("in %s", (_, list) => {
    it("is not one with 95 levels", async () => {
      expect(jobNames(await dumpOf(around(list, nested(95))))).toEqual(["a", "b", "c"]);
    });

    it.each([
      ["nested deeper than 100 levels", () => nested(101)],
      ["larger than 16 MiB", () => `"${"x".repeat(17 << 20)}"`],
      ["with more than a million values", () => `[${"0,".repeat(1_000_000)}0]`],
    ])("loses only itself if it is %s", async (problem, value) => {
      const dump = await dumpOf(around(list, value()));
      expect(jobNames(dump)).toEqual(["a", "c"]);
      expect(dump.unread.list()).toMatchObject([{ required: true, message: expect.stringContaining(problem) }]);
    });
  });

  it("ends JSON that consists of brackets", async () => {
    expect(problemsOf(await dumpOf("[".repeat(1_000_000)))).toEqual([
      "1: is skipped from here on: it is nested deeper than 100 levels",
    ]);
  });

  it("ends JSON with a text that would exhaust the memory", async () => {
    const dump = await dumpOf(around(jsonList, `"${"\\n".repeat(2_200_000)}"`));
    expect(jobNames(dump)).toEqual(["a"]);
    expect(problemsOf(dump)).toEqual([expect.stringContaining("is skipped from here on: it contains a string")]);
  });

  it.each([
    ["more than a million values", () => `[${"{},".repeat(1_000_000)}0]`],
    ["more than a million values", () => `{"items":[${`[${"0,".repeat(900_000)}0],`.repeat(2)}0]}`],
    ["an object nested deeper than 100 levels", () => nested(200)],
    ["an object larger than 16 MiB", () => `{"items":[{"a":"${"x".repeat(17 << 20)}"}]}`],
  ])("is skipped in a recording at a line with %s (%#)", async (problem, value) => {
    const { report, failure } = await replay([listed(0, []), lineWith(value()), listed(2, objects), end(60)]);
    expect([failure, report.final.length]).toEqual([undefined, 1]);
    const message = expect.stringContaining(`line 2 is skipped: it has ${problem}`) as string;
    expect(report.unread).toMatchObject([{ what: "files", required: true, message }]);
  });

  it("is not a list in a recording whose items together exceed it", async () => {
    const item = `[${'"0123456789",'.repeat(700_000)}0]`;
    const { report } = await replay([listed(0, objects), lineWith(`{"items":[${item},${item}]}`)]);
    expect(report.unread.some(({ required }) => required)).toBe(false);
  });

  it("is not a line of a recording whose brackets are text", async () => {
    const { report } = await replay([listed(0, objects), lineWith(`"\\"${nested(200)}"`)]);
    expect(report.unread.some(({ required }) => required)).toBe(false);
  });

  it.each([
    [90, []],
    [200, [expect.stringMatching(/^a part of .* line 1 is skipped: it has an object nested deeper than 100 levels$/)]],
  ])("hides no other item of a recorded list (%d levels)", async (levels, messages) => {
    const line = JSON.stringify(listed(0, [{ ...doneJob("deep"), extra: "HERE" }, job, pod]));
    const { report } = await replay([line.replace('"HERE"', nested(levels)), end(60)]);
    expect(report.final).toMatchObject([{ check: "image-pull" }]);
    expect(report.unread.filter(({ required }) => required).map(({ message }) => message)).toEqual(messages);
  });

  it("is named if a recording has nothing else", async () => {
    await expect(replay([lineWith(nested(200))])).rejects.toThrow(/line 1 is skipped: it has an object nested/);
  });
});

describe("a recording without its END line", () => {
  it("has a remark, unless the replay ends before", async () => {
    const lines = [listed(0, objects), listed(5, objects)];
    const message = expect.stringMatching(`has no END line, .* nothing after ${after(5)}$`) as string;
    expect((await replay(lines)).report.unread).toMatchObject([{ what: "files", required: false, message }]);
    expect((await replay([...lines, end(5)])).report.unread).toEqual([]);
    expect((await replay(lines, { until: Date.parse(after(4)) })).report.unread).toEqual([]);
  });
});

describe("joined recordings", () => {
  const lines = [listed(0, [doneJob("a"), job, pod]), end(5), listed(120, objects), end(140)];

  it("are each evaluated, but not the time between them", async () => {
    const { report, failure } = await replay(lines);
    expect(failure).toBeUndefined();
    expect(report.transitions).toMatchObject([{ at: after(120), change: "raised", finding: { check: "image-pull" } }]);
    expect(report.unread).toMatchObject([
      { required: false, message: expect.stringContaining(`from ${after(5)} to ${after(120)}`) },
    ]);
  });

  it("end like the first one at a time between them", async () => {
    expect((await replay(lines, until(60))).report).toEqual((await replay(lines.slice(0, 2), until(60))).report);
  });

  it("fail at the first line that is out of order", async () => {
    const { failure } = await replay([...lines.slice(2), ...lines.slice(0, 2)]);
    expect(failure?.message).toContain("line 3: it is older than the previous line");
  });
});
