import { basename } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { type Dump, readDump } from "../../../../src/cluster/sources/index.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { CREATED } from "../../builders.ts";
import {
  dumpAt,
  dumpOf,
  folderOf,
  jobNames,
  jsonList,
  kyamlList,
  NO_PODS,
  NOW,
  wireJob,
  type WireObject,
  yamlList,
} from "../files.ts";
import { jobsInDump } from "../../../reports/reports.ts";

const two = [wireJob("a"), wireJob("b")];

function withoutKind({ kind: _kind, ...rest }: WireObject): object {
  return rest;
}

function messages(dump: Dump): readonly string[] {
  return dump.notes().map(({ line, object, message, times }) => {
    return `${line ?? "-"}${object === undefined ? "" : `, ${object}`}: ${message}${times > 1 ? ` x${times}` : ""}`;
  });
}

describe("a dump", () => {
  it.each([
    ["a List in JSON", jsonList(two)],
    ["a List on one line", JSON.stringify(JSON.parse(jsonList(two)))],
    ["a List in YAML", yamlList(two)],
    ["a List with indented items", stringify({ kind: "List", items: two })],
    ["YAML with Windows line ends", yamlList(two).replaceAll("\n", "\r\n")],
    ["JSON with Windows line ends", jsonList(two).replaceAll("\n", "\r\n")],
    ["UTF-16, as PowerShell writes it", Buffer.from(`\uFEFF${yamlList(two)}`, "utf16le")],
    ["a byte order mark", `\uFEFF${jsonList(two)}`],
    ["a List in KYAML", kyamlList(two)],
    ["KYAML with other separators", kyamlList(two).replace("  }, {", "  },\n  {").replace("\n  }],", "\n  }\n  ],")],
    [
      "a JobList in KYAML",
      kyamlList(two.map(withoutKind)).replace('"v1"', '"batch/v1"').replace('"List"', '"JobList"'),
    ],
    ["gzip", gzipSync(yamlList(two))],
    ["YAML documents", two.map((object) => `---\n${stringify(object)}`).join("")],
    ["consecutive JSON objects", two.map((object) => JSON.stringify(object)).join("\n")],
    ["a JSON array", JSON.stringify(two)],
    ["a List of Lists", jsonList([JSON.parse(jsonList(two))])],
    ["watch events", two.map((object) => JSON.stringify({ type: "ADDED", object })).join("\n")],
    ["several Lists", `${yamlList([two[0]])}---\n${yamlList([two[1]])}`],
    [
      "a JobList, whose items have no kind",
      JSON.stringify({ kind: "JobList", apiVersion: "batch/v1", items: two.map(withoutKind) }),
    ],
    ["a JobList in YAML", `kind: JobList\napiVersion: batch/v1\n${stringify({ items: two.map(withoutKind) })}`],
    ["comments between JSON objects", two.map((object) => `# a Job\n${JSON.stringify(object)}\n`).join("")],
    ["comments between items", yamlList(two).replaceAll("\n- ", "\n# next\n\n- ")],
  ])("can contain %s", async (_, text) => {
    const dump = await dumpOf(text);
    expect(messages(dump)).toEqual([]);
    expect(jobNames(dump)).toEqual(["a", "b"]);
  });

  it("keeps the fields that a cache keeps", async () => {
    const dump = await dumpOf(jsonList([wireJob("a", { status: { startTime: CREATED, active: 0, conditions: [] } })]));
    expect([...dump.snapshot.list(resources.jobs)]).toEqual([
      {
        metadata: { name: "a", namespace: "shop", uid: "uid-of-a", resourceVersion: "10", creationTimestamp: CREATED },
        spec: { parallelism: 1, completions: 1, suspend: false },
        status: { startTime: CREATED },
      },
    ]);
  });

  it("reads a List with many fields of its own in linear time", async () => {
    const fields = Object.fromEntries(Array.from({ length: 40_000 }, (_, at) => [`x${at}`, ""]));
    const dump = await dumpOf(JSON.stringify({ ...fields, apiVersion: "v1", kind: "List", items: two }));
    expect(jobNames(dump)).toEqual(["a", "b"]);
  });

  it("does not depend on the size of chunks", async () => {
    for (const text of [jsonList(two), yamlList(two), JSON.stringify(two)]) {
      for (const chunk of [1, 2, 7]) expect(jobNames(await dumpOf(text, chunk))).toEqual(["a", "b"]);
    }
  });

  it("of a directory includes all YAML and JSON files below it", async () => {
    const folder = folderOf({
      "core/jobs.yaml": yamlList([two[0]]),
      "batch/x/b.json": JSON.stringify(two[1]),
      "pods/x.log": "kind: Job",
    });
    const dump = await dumpAt(folder);
    expect(jobNames(dump)).toEqual(["b", "a"]);
    expect(dump.notes()).toEqual([]);
  });

  it("of a directory skips broken files", async () => {
    const folder = folderOf({
      "a.yaml": yamlList([two[0]]),
      "broken.json": '{"apiVersion": "v1", "items": [{',
      "broken.yaml": "a: [\n",
      "cut.yaml.gz": gzipSync(yamlList(two)).subarray(0, 100),
      "damaged.yaml.gz": Buffer.from("\u001f\u008b not gzip", "latin1"),
      "z.json": jsonList([two[1]]),
    });
    const dump = await dumpAt(folder);
    expect(jobNames(dump)).toEqual(["a", "b"]);
    expect(dump.notes().map(({ file, message }) => `${basename(file)}: ${message}`)).toEqual([
      expect.stringMatching(/^cut\.yaml\.gz: cannot be read completely \(unexpected end of file\)/),
      expect.stringMatching(/^damaged\.yaml\.gz: cannot be read completely /),
      "broken.json: is truncated: it ends in the middle of an object or list",
      expect.stringMatching(/^broken\.yaml: is not valid YAML: /),
    ]);
  });

  it("can be aborted although all data has already arrived", async () => {
    const stdin = Readable.from(Array.from({ length: 1_000 }, () => Buffer.from(`---\n${stringify(two[0])}`)));
    const abort = new AbortController();
    setImmediate(() => abort.abort());
    const reading = readDump({ paths: ["-"], stdin, now: NOW, signal: abort.signal });
    await expect(reading).rejects.toMatchObject({ name: "AbortError" });
  });

  it("rejects a missing path", async () => {
    await expect(dumpAt("/no/such/file")).rejects.toMatchObject({
      code: "FILE_UNREADABLE",
      message: expect.stringMatching(/^cannot read \/no\/such\/file/),
    });
  });
});

describe("a problem affects no other object:", () => {
  it("truncated JSON", async () => {
    const text = jsonList(two);
    const dump = await dumpOf(text.slice(0, text.indexOf('"uid-of-b"')));
    expect(jobNames(dump)).toEqual(["a"]);
    expect(messages(dump)).toEqual([
      expect.stringMatching(/^\d+: is truncated: it ends in the middle of an object or list$/),
    ]);
  });

  it("truncated YAML, even if the last object is valid", async () => {
    const text = yamlList(two);
    const dump = await dumpOf(text.slice(0, text.lastIndexOf("  status:")));
    expect(jobNames(dump)).toEqual(["a"]);
    expect(messages(dump)).toEqual([
      expect.stringMatching(/^\d+: is truncated: it ends in the middle of a List, whose last object is skipped$/),
    ]);
  });

  it("truncated KYAML", async () => {
    const text = kyamlList(two);
    const dump = await dumpOf(text.slice(0, text.lastIndexOf("    status:")));
    expect(jobNames(dump)).toEqual(["a"]);
    expect(messages(dump)[0]).toContain("is truncated");
  });

  it("an invalid YAML item", async () => {
    const broken = yamlList(two).replace("name: a", 'name: "a');
    const dump = await dumpOf(broken);
    expect(jobNames(dump)).toEqual(["b"]);
    expect(messages(dump)).toEqual([expect.stringMatching(/^\d+: is not valid YAML: /)]);
  });

  it("invalid JSON, except for objects after it", async () => {
    const dump = await dumpOf(jsonList(two).replace('"name": "b"', '"name": b'));
    expect(jobNames(dump)).toEqual(["a"]);
    expect(messages(dump)).toEqual([expect.stringMatching(/^\d+: is not valid JSON from here on: /)]);
  });

  it.each([
    ["other resource types", [{ apiVersion: "v1", kind: "Service", metadata: { name: "x" } }, two[0]], ["a"], []],
    ["no object", [7, null, "text", two[0]], ["a"], ["is not an object"]],
    ["no kind", [{ metadata: { name: "x" } }, two[0]], ["a"], ["has no apiVersion or no kind"]],
    [
      "no name",
      [wireJob("a", { metadata: {} }), two[0]],
      ["a"],
      ["Job without a name cannot be decoded: metadata.name is missing"],
    ],
    [
      "a manifest",
      [wireJob("x", { metadata: { name: "x" }, status: {} }), two[0]],
      ["a"],
      ["is skipped: it has no UID, so it is a manifest"],
    ],
    [
      "no status, which leaves the metadata",
      [{ ...two[0], status: undefined }],
      ["a"],
      [expect.stringMatching(/^Job a cannot be decoded: it has no status/)],
    ],
    ["an invalid status", [{ ...two[0], status: 7 }], [], ["Job a cannot be decoded: field status is not an object"]],
    [
      "a field of another type",
      [wireJob("a", { spec: { parallelism: "1" } })],
      [],
      [expect.stringMatching(/parallelism/)],
    ],
    ["an old version", [wireJob("a", { apiVersion: "batch/v1beta1" })], ["a"], ["Job of batch/v1beta1 is read as v1"]],
    [
      "ANSI escapes",
      [wireJob("a", { metadata: { name: "\u001b[31mx\nquote\"'", uid: "a", generation: "x" } })],
      [],
      [expect.stringMatching(/^Job \\x1b\[31mx quote"' cannot be decoded/)],
    ],
    [
      "a time without zone",
      [wireJob("a", { status: { startTime: "2026-01-02T03:04:05" } })],
      ["a"],
      ["startTime has no time zone, and is read as UTC"],
    ],
    [
      "an invalid time",
      [wireJob("a", { status: { startTime: "now" } })],
      ["a"],
      ["startTime is not a time, and is ignored"],
    ],
    [
      "a time in the future",
      [wireJob("a", { status: { startTime: "2036-01-02T03:04:05Z" } })],
      ["a"],
      ["startTime is in the future, and counts as age 0"],
    ],
  ])("%s", async (_, items, names, notes) => {
    for (const text of [jsonList(items), yamlList(items)]) {
      const dump = await dumpOf(text);
      expect(jobNames(dump)).toEqual(names);
      expect(dump.notes().map(({ message }) => message)).toEqual(notes);
    }
  });

  it("a duplicate, of which the newest version is used", async () => {
    const newer = wireJob("a", { metadata: { ...two[0]?.metadata, resourceVersion: "11" }, spec: { parallelism: 7 } });
    for (const items of [
      [two[0], newer, two[1]],
      [newer, two[0], two[1]],
    ]) {
      const dump = await dumpOf(JSON.stringify(items));
      expect([...dump.snapshot.list(resources.jobs)].map(({ spec }) => spec?.parallelism)).toEqual([7, 1]);
      expect(messages(dump)).toEqual([]);
    }
  });

  it.each([
    ["uid-of-a", []],
    [
      "of-another-cluster",
      [{ required: true, message: expect.stringContaining("Job shop/a: is a duplicate with a different UID") }],
    ],
  ])("a second object of one name with the UID %s", async (uid, unread) => {
    const dump = await dumpOf(jsonList([...two, wireJob("a", { metadata: { ...two[0]?.metadata, uid } })]));
    expect([jobNames(dump).toSorted(), dump.unread.list()]).toMatchObject([["a", "b"], unread]);
  });

  it("manifests, of which the first is named", async () => {
    const manifests = ["x", "y"].map((name) =>
      wireJob(name, { metadata: { name, namespace: "sh\u001bop" }, status: {} }),
    );
    const dump = await dumpOf(JSON.stringify([...manifests, two[0]]));
    expect(messages(dump)).toEqual(["1, Job sh\\x1bop/x: is skipped: it has no UID, so it is a manifest x2"]);
  });

  it("times without a zone, noted once per field", async () => {
    const time = "2026-01-02T03:04:05";
    const items = ["a", "b"].map((name) => {
      const metadata = { ...wireJob(name).metadata, creationTimestamp: time };
      return wireJob(name, { metadata, status: { startTime: time, completionTime: time.replace("T", " ") } });
    });
    const dump = await dumpOf(JSON.stringify(items));
    expect(messages(dump)).toEqual(
      ["creationTimestamp", "startTime", "completionTime"].map(
        (field) => `1: ${field} has no time zone, and is read as UTC x2`,
      ),
    );
    const [job] = dump.snapshot.list(resources.jobs);
    const { metadata, status } = job ?? {};
    expect([metadata?.creationTimestamp, status?.startTime, status?.completionTime]).toEqual([
      CREATED,
      CREATED,
      CREATED,
    ]);
  });

  it("an object with ten thousand owners", async () => {
    const owners = Array.from({ length: 10_000 }, (_, index) => {
      return { apiVersion: "example.com/v1", kind: `Kind${index}`, name: `o-${index}`, uid: `uid-${index}` };
    });
    const metadata = { ...wireJob("a").metadata, ownerReferences: owners };
    const dump = await dumpOf(jsonList([wireJob("a", { metadata }), two[1]]) + NO_PODS);
    expect(messages(dump)).toEqual([]);
    const { findings, objects } = jobsInDump(dump, { all: true });
    expect(objects).toMatchObject({ jobs: 2 });
    // None of them is its controller.
    expect(new Set(findings.map(({ owner }) => owner.kind))).toEqual(new Set(["Job"]));
  });

  it("deeply nested lists", async () => {
    const deep = `${"[".repeat(40_000)}${"]".repeat(40_000)}`;
    const { metadata } = wireJob("x");
    const nested = JSON.stringify({ apiVersion: "batch/v1", kind: "Job", metadata, spec: { parallelism: 0 } });
    const items = [nested.replace('"parallelism":0', `"parallelism":${deep}`), JSON.stringify(two[0])];
    const dump = await dumpOf(`{"kind":"List","items":[\n${items.join(",\n")}\n]}`);
    expect(jobNames(dump)).toEqual(["a"]);
    expect(messages(dump)).toEqual(["2: contains an object nested deeper than 100 levels, which is skipped"]);
  });

  it("a Job whose resourceVersion was removed", async () => {
    const { resourceVersion: _removed, ...metadata } = wireJob("a").metadata;
    const report = jobsInDump(await dumpOf(jsonList([wireJob("a", { metadata }), two[1]]) + NO_PODS), { all: true });
    expect(report.findings.map(({ check, object: { name } }) => `${check} ${name}`)).toEqual([
      "stale-status a",
      "stale-status b",
    ]);
  });

  it("a duration that no date can hold", async () => {
    const lease: WireObject = {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { ...wireJob("kube-controller-manager").metadata, namespace: "kube-system" },
      spec: {
        holderIdentity: "gone",
        acquireTime: CREATED,
        renewTime: "2026-01-02T03:04:06Z",
        leaseDurationSeconds: -9e15,
      },
    };
    const dump = await dumpOf(jsonList([lease, two[0]]));
    const report = jobsInDump(dump, { all: true });
    const found = report.findings.map(({ check, object: { name }, since }) => `${check} ${name} ${since}`);
    expect(found).toContain("stale-lock kube-controller-manager 0000-01-01T00:00:00Z");
  });
});
