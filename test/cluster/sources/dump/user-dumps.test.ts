import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { pack } from "tar-stream";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import type { Dump } from "../../../../src/cluster/sources/index.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { trials } from "../../../trials.ts";
import { type Files, tar, zip } from "./archives.ts";
import {
  doneJob,
  dumpAt,
  dumpOf,
  fileOf,
  folderOf,
  jsonList,
  wireJob,
  type WireObject,
  wirePod,
  yamlList,
} from "../files.ts";
import { stalewatch } from "../../../cli/run-command.ts";

const job = wireJob("export-1");
const pod = wirePod("export-1-x", job, "ImagePullBackOff");
const STUCK = /^shop +Job\/export-1 .* image-pull /m;
/** fixtures/must-gather.tar.xz has the same files. Node cannot write xz. */
const MUST_GATHER: Files = {
  "must-gather/timestamp": "2026-01-02 03:20:05.1 +0000 UTC m=+0.1\n",
  "must-gather/shop/jobs.yaml": yamlList([job, doneJob("done")]),
  "must-gather/shop/main.log": "not: [yaml",
  "must-gather/shop/pods.json.gz": gzipSync(jsonList([pod])),
};
const xz = (): Buffer => readFileSync(join(import.meta.dirname, "fixtures/must-gather.tar.xz"));

function jobs(...paths: string[]): ReturnType<typeof run> {
  return run("--at=2026-01-02T03:20:05Z", ...paths.flatMap((path) => ["-f", path]));
}

const run = (...argv: string[]) => stalewatch("jobs", ...argv);

const replaced = (bytes: Buffer, from: string, to: string): Buffer =>
  Buffer.from(bytes.toString("latin1").replaceAll(from, to), "latin1");

describe("a small file that unpacks to a huge one", () => {
  const spaces = Array(600).fill(gzipSync(" ".repeat(2 ** 20)));
  const REFUSAL = "unpacks to more than 500 times its size";

  it("is refused as a dump, and the objects before the limit are kept", async () => {
    const archive = pack();
    archive.entry({ name: "jobs.json" }, jsonList([job]));
    archive.entry({ name: "main.log", size: 2 ** 32 }).on("error", () => {});
    let start = Buffer.alloc(0);
    for await (const chunk of archive) {
      start = Buffer.concat([start, chunk as Buffer]);
      if (start.includes("main.log")) break;
    }
    const dump = await dumpOf(Buffer.concat([gzipSync(start), ...spaces]));
    expect(dump.unread.list()).toMatchObject([{ required: true, message: expect.stringContaining(REFUSAL) }]);
    expect(dump.kept).toBe(1);
  });

  it("is refused as compressed files in a tar archive", async () => {
    const file = Buffer.concat([gzipSync(jsonList([])), ...spaces.slice(0, 4)]);
    const files = Array.from({ length: 140 }, (_, index) => [`${index}.json.gz`, file]);
    const dump = await dumpOf(await tar(Object.fromEntries(files)));
    expect(dump.unread.list()).toMatchObject([{ required: true, message: expect.stringContaining(REFUSAL) }]);
  });

  it("is read as a tar archive below the limit, because its files only count once", async () => {
    const padded = `${jsonList([])}${" ".repeat(2 ** 20)}`;
    const entry = gzipSync((await tar({ "empty.json": padded })).subarray(0, -1_024));
    const last = gzipSync(await tar({ "jobs.json": jsonList([job]) }));
    const dump = await dumpOf(Buffer.concat([...Array(260).fill(entry), last]));
    expect(dump.kept).toBe(1);
  });

  it("is refused as a recording, with its name", async () => {
    const first = JSON.stringify({ at: "2026-01-02T03:20:05Z", type: "ADDED", object: job });
    const folder = folderOf({ "night.ndjson.gz": Buffer.concat([gzipSync(`${first}\n`), ...spaces]) });
    const { err } = await stalewatch("replay", join(folder, "night.ndjson.gz"));
    expect(err).toContain(`night.ndjson.gz line 2: ${REFUSAL}`);
  });
});

describe("an archive", () => {
  it.each<[string, (files: Files) => Buffer | Promise<Buffer>]>([
    ["tar", tar],
    ["tar.gz", async (files) => gzipSync(await tar(files))],
    ["tar.xz", xz],
    ["zip", zip],
  ])("in the format %s gives the same report as its folder", async (_, archive) => {
    const expected = await run("-f", folderOf(MUST_GATHER));
    expect(expected.out).toMatch(/ warning +16m +image-pull [^]*\(timestamp file\)/);
    expect(await run("-f", fileOf(await archive(MUST_GATHER)))).toEqual(expected);
  });

  it("is read from standard input", async () => {
    expect((await dumpOf(gzipSync(await tar(MUST_GATHER)), 7)).kept).toBe(3);
    expect((await dumpOf(await zip(MUST_GATHER))).kept).toBe(3);
  });

  it("is read in a folder, and named if it is within another archive", async () => {
    const expected = await jobs(folderOf(MUST_GATHER));
    const inner = { "a.tar.gz": gzipSync(await tar(MUST_GATHER)), "a.zip": await zip(MUST_GATHER), "a.tar.xz": xz() };
    for (const [name, content] of Object.entries(inner)) {
      const files = { [name]: content };
      expect(await jobs(folderOf(files))).toEqual(expected);
      const message = expect.stringContaining(`${name}: is skipped, because it is an archive within`) as string;
      expect((await dumpOf(await tar(files))).unread.list()).toMatchObject([{ required: true, message }]);
    }
  });

  it.each([tar, zip])("may have a file that is compressed with xz (%#)", async (archive) => {
    const content = readFileSync(join(import.meta.dirname, "fixtures/no-jobs.json.xz"));
    const dump = await dumpOf(await archive({ "jobs.json.xz": content }));
    expect([dump.covers(resources.jobs), dump.unread.list()]).toEqual([true, []]);
  });

  it("is complete without the Insights archives of a must-gather", async () => {
    const insights = gzipSync(await tar({ "config/pod/shop/gone.json": JSON.stringify(wirePod("gone", job)) }));
    const files = { ...MUST_GATHER, "must-gather/insights-data/insights-2026-01-02-011500.tar.gz": insights };
    const expected = await jobs(folderOf(MUST_GATHER));
    expect(await jobs(fileOf(gzipSync(await tar(files))))).toEqual(expected);
    expect((await dumpAt(folderOf(files))).kept).toBe(3);
  });

  it.each([
    ["tar", async () => gzipSync(await tar({ "../evil.yaml": yamlList([doneJob("evil")]), ...MUST_GATHER }))],
    [
      "zip",
      async () => replaced(await zip({ "xx/evil.yaml": yamlList([doneJob("evil")]), ...MUST_GATHER }), "xx/", "../"),
    ],
  ])("in the format %s loses only a path outside its root", async (_, archive) => {
    const { out, err } = await jobs(fileOf(await archive()));
    expect(err).toMatch(/^warning: \S+evil.yaml: is skipped, because its path points outside the archive: .*\n$/);
    expect(out).toContain("1 of 2 Jobs healthy");
  });

  it.each([tar, zip])("loses nothing after a file of zeros with a hostile name (%#)", async (archive) => {
    const { out, err } = await jobs(fileOf(await archive({ "\u001b[2J.yaml": Buffer.alloc(4 << 20), ...MUST_GATHER })));
    expect(err).toMatch(/^warning: \S+\\x1b\[2J.yaml: is a binary file, .*: create a dump .*\n$/);
    expect(out).toMatch(STUCK);
  });

  it.each(["last.log", "last.yaml"])("that ends within %s keeps the files before it", async (name) => {
    const whole = await tar({ ...MUST_GATHER, [name]: "# comment\n".repeat(2_000) });
    const { out, err } = await jobs(fileOf(whole.subarray(0, -5_000)));
    expect(err).toMatch(/^warning: .*cannot be read completely .*copy it again.*\n$/);
    expect(out).toMatch(STUCK);
  });

  it("that ends between two files is incomplete", async () => {
    const { out, err } = await jobs(fileOf((await tar(MUST_GATHER)).subarray(0, -1_024)));
    expect(err).toMatch(/^warning: .*cannot be read completely \(unexpected end of file\).*\n$/);
    expect(out).toMatch(STUCK);
  });

  it("with a changed byte has a warning", async () => {
    const { err } = await jobs(fileOf(replaced(await zip(MUST_GATHER, false), "active: 1", "active: 2")));
    expect(err).toContain("jobs.yaml: cannot be read completely (wrong checksum)");
  });
});

it.each<[string, () => string | Buffer | Promise<Buffer>]>([
  ["is a table", () => "NAMESPACE   NAME   COMPLETIONS\nshop        a      0/1\n"],
  ["is a table", () => "NAMESPACE,NAME,COMPLETIONS\nshop,a,0/1\n"],
  ["is the output of kubectl describe", () => "Name:        a\nNamespace:   shop\n"],
  ["is a binary file", () => Buffer.from("\u007fELF\u0002\u001b[2J\0\0")],
  ["is a binary file", () => gzipSync(Buffer.alloc(4 << 20))],
  ["cannot be read completely", () => xz().subarray(0, 40)],
  ["cannot be read completely", async () => (await zip(MUST_GATHER)).subarray(0, -30)],
])("one line says that a file %s, and other files are read (%#)", async (problem, content) => {
  const file = fileOf(await content());
  const { code, err } = await jobs(file);
  expect(code).toBe(1);
  expect(err).toMatch(new RegExp(`^error: \\S+: ${problem}[ -~]* kubectl get [ -~]*\n$`));
  expect((await jobs(file, fileOf(xz()))).out).toMatch(STUCK);
});

describe.each<[string, (files: Files) => string | Promise<string>]>([
  ["a folder", folderOf],
  ["a tar archive", async (files) => fileOf(await tar(files))],
  ["a zip archive", async (files) => fileOf(await zip(files))],
])("a skipped file in %s", (_, pathOf) => {
  const read = async (files: Files): Promise<Dump> => await dumpAt(await pathOf({ ...files, ...MUST_GATHER }));

  it("is not worth a note if it has no objects", async () => {
    const others = Object.fromEntries(["a", "b", "c", "d", "e", "f"].map((name) => [`${name}.txt`, "text"]));
    const dump = await read({ ".git/HEAD": "text", "pod/logs.txt": "text", ...others });
    expect([dump.kept, dump.unread.list()]).toEqual([3, []]);
    expect(dump.notes()).toEqual([]);
  });

  it.each<[string, () => Uint8Array]>([
    ["a.tar.bz2", () => Buffer.from("BZh91AY&SY")],
    ["bundle", xz],
    ["a.txt.gz", () => gzipSync("text").subarray(0, 5)],
  ])("prevents an all-clear if its content is unknown (%s)", async (name, content) => {
    const dump = await read({ [name]: content() });
    expect([dump.kept, dump.unread.list()]).toMatchObject([3, [{ message: expect.stringContaining(name) }]]);
  });

  it.each(["a.ndjson", "a.jsonl", "a.kyaml", "a.yaml.xz"])("is not one with the name %s", async (name) => {
    const dump = await read({ [name]: JSON.stringify(doneJob("more")) });
    expect([dump.kept, dump.notes()]).toEqual([4, []]);
  });

  it.each([yamlList, jsonList])("prevents an all-clear if it contains objects (%#)", async (list) => {
    const dump = await read({ "jobs.txt": Buffer.from(`\ufeff${list([job])}`, "utf16le") });
    expect([dump.kept, dump.unread.list()]).toMatchObject([
      3,
      [{ required: true, message: expect.stringContaining("jobs.txt: contains objects, but is skipped") }],
    ]);
  });
});

it.each([
  ["must-gather/shop/jobs.yaml", 0],
  ["../jobs.yaml", 1],
  ["/no/such/jobs.yaml", 1],
])("a link to %s makes %i parts unread", async (target, parts) => {
  const folder = folderOf(MUST_GATHER);
  symlinkSync(target, join(folder, "link.yaml"));
  for (const path of [folder, fileOf(await tar(MUST_GATHER, { "link.yaml": target }))]) {
    const dump = await dumpAt(path);
    expect([dump.kept, dump.unread.list().length]).toEqual([3, parts]);
  }
});

it("names a compression that it cannot read", async () => {
  expect((await jobs(fileOf("BZh91AY&SY"))).err).toContain("is compressed with bzip2: unpack it first");
});

describe("a compressed file that is cut", () => {
  const documents = ["a", "b", "c"].map((name) => `---\n${stringify(doneJob(name))}`).join("");

  it.each<[string, () => Buffer | Promise<Buffer>]>([
    ["a.yaml.gz", () => gzipSync(documents)],
    ["a.json.gz", () => gzipSync(`${JSON.stringify(job)}\n${JSON.stringify(pod)}\n`)],
    ["a.tar.gz", async () => gzipSync(await tar(MUST_GATHER))],
    ["a.tar.xz", xz],
    ["a.zip", () => zip(MUST_GATHER)],
  ])("at any byte never gives a complete report (%s)", async (name, content) => {
    const whole = await content();
    const isComplete = async (length: number): Promise<boolean> => {
      return (await dumpAt(folderOf({ [name]: whole.subarray(0, length) }))).unread.list().length === 0;
    };
    expect(await isComplete(whole.length)).toBe(true);
    const examples = [0, 1, 2, 3, 5, 6, whole.length - 8, whole.length - 1].map((length): [number] => [length]);
    await fc.assert(
      fc.property(fc.nat(whole.length - 1), async (length) => !(await isComplete(length))),
      { numRuns: trials({ quick: 40, full: 2_000 }), examples },
    );
  });

  it("keeps the whole objects before the cut", async () => {
    const names = Array.from({ length: 1_000 }, (_, index) => `job-${index}`);
    expect((await dumpOf(gzipSync(JSON.stringify(names.map(doneJob))).subarray(0, -8))).kept).toBe(1_000);
    expect((await dumpOf(gzipSync(documents).subarray(0, -8))).kept).toBe(2);
  });
});

it("reads a file of any name in a folder if the user names it too", async () => {
  const folder = folderOf({ "jobs.txt": yamlList([job]), "pods.yaml": yamlList([pod]) });
  expect(await jobs(folder, join(folder, "jobs.txt"))).toMatchObject({ err: "", out: expect.stringMatching(STUCK) });
});

function typedList({ apiVersion, kind, ...item }: WireObject): object {
  return { apiVersion, items: [item], kind: `${kind}List` };
}

const LOG =
  '==== START logs for container c of pod shop/a ====\n{"level":\n\0no end==== END logs for container c of pod shop/a ====\n';

it.each([
  ["YAML lists that name the kind after their items", [job, pod].map((one) => stringify(typedList(one))).join("---\n")],
  ["such lists in JSON", [job, pod].map((one) => JSON.stringify(typedList(one))).join("\n")],
  ["kubectl cluster-info dump", jsonList([job]) + LOG + jsonList([pod])],
  ["kubectl cluster-info dump -o yaml", `${yamlList([job])}${LOG}---\n${yamlList([pod])}`],
])("reads all objects of %s", async (_, text) => {
  expect(await jobs(fileOf(text))).toMatchObject({ err: "", out: expect.stringMatching(STUCK) });
  const dump = await dumpOf(text, 5);
  expect([dump.kept, dump.notes()]).toEqual([2, []]);
});

it("warns if kubectl cluster-info dump ends within a log", async () => {
  expect((await jobs(fileOf(jsonList([job, pod]) + LOG.slice(0, 60)))).err).toContain(
    "is truncated in the middle of a container log",
  );
});

it("skips only the part of a file in another encoding", async () => {
  const parts = [
    Buffer.from(yamlList([job])),
    Buffer.from("\ufeffkind: List\r\n", "utf16le"),
    Buffer.from(`---\n${yamlList([pod])}`),
  ];
  const { out, err } = await jobs(fileOf(Buffer.concat(parts)));
  expect(err).toMatch(/^warning: .* is in UTF-16 without a byte order mark/);
  expect(out).toMatch(STUCK);
});

it("groups the notes of many files, and prints the important ones first", async () => {
  const files = Array.from({ length: 150 }, (_, at) => [
    `${at}.json`,
    jsonList([job, wireJob(`bad-${at}`, { spec: { parallelism: "1" } })]),
  ]);
  const { err } = await jobs(folderOf({ ...Object.fromEntries(files), "z.json": '{"items": [' }));
  expect(err).toMatch(/^note: .*there are no pods.*\nwarning: .*z.json line 1: is truncated/);
  expect(err).not.toContain("duplicate");
});
