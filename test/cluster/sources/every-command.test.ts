import { Readable } from "node:stream";
import { constants, gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import type { ReplayReport } from "../../../src/reports/index.ts";
import { memoryTerminal } from "../../cli/memory-terminal.ts";
import { type Files, tar, zip } from "./dump/archives.ts";
import { doneJob, fileOf, folderOf, jsonList, wireJob, wirePod } from "./files.ts";
import { after, end, event, type Line, listed } from "./recording/recordings.ts";
import { runCommand } from "../../cli/run-command.ts";

const job = wireJob("export");
const pod = wirePod("export-x", job, "ImagePullBackOff");
const cronJob = {
  ...wireJob("nightly"),
  kind: "CronJob",
  spec: { schedule: "0 0 * * *", jobTemplate: { spec: {} } },
  status: {},
};
const objects = [job, pod, cronJob];

const textOf = (lines: readonly Line[]): string => lines.map((line) => `${JSON.stringify(line)}\n`).join("");
const recording = textOf([listed(0, objects), end(20)]);

function run(argv: readonly string[], input: string | Uint8Array = "") {
  return runCommand(argv, { ...memoryTerminal(), stdin: Readable.from([Buffer.from(input)]) });
}

describe.each([
  [["jobs", "-f"], /Job\/export .* image-pull /],
  [["jobs", "--owners", "generic", "-f"], /Job\/export .* image-pull /],
  [["cronjobs", "-f"], /nightly/],
  [["controllers", "-f"], /^job /m],
  [["replay"], /Job\/export +raised /],
])("stalewatch %j", (command, row) => {
  const files: Files = { "incident/r.ndjson.gz": gzipSync(recording) };

  it("reads a recording from a file, a folder, an archive and standard input", async () => {
    const expected = await run([...command, fileOf(recording)]);
    expect(expected).toMatchObject({ code: 0, out: expect.stringMatching(row) });
    expect(expected.err).not.toContain("warning");
    const archives = [await zip(files), gzipSync(await tar(files))];
    for (const path of [folderOf(files), ...archives.map((archive) => fileOf(archive))])
      expect(await run([...command, path])).toEqual(expected);
    for (const input of [recording, ...archives]) expect(await run([...command, "-"], input)).toEqual(expected);
  });

  it("names the damage of the archive around a recording", async () => {
    const { out, err } = await run([...command, "-"], gzipSync(await tar(files)).subarray(0, -4));
    expect(out).toMatch(row);
    expect(err).toMatch(/^(?:warning|error): .*unexpected end of file/m);
  });

  it("reads what a killed recorder has left, with a note", async () => {
    const whole = textOf([listed(0, objects), event(20, "MODIFIED", job)]);
    const cut = `${whole}{"at":"${after(21)}","type":"MODI`;
    const flushed = [whole, cut].map((text) => gzipSync(text, { finishFlush: constants.Z_SYNC_FLUSH }));
    for (const left of [cut, ...flushed, gzipSync(recording).subarray(0, -4)]) {
      const { code, out, err } = await run([...command, "-"], left);
      expect([code, out]).toEqual([0, expect.stringMatching(row)]);
      expect(err).toMatch(/^note: .* is truncated/m);
      expect(err).not.toContain("warning");
    }
  });

  it("refuses several recordings", async () => {
    const { code, err } = await run([...command, folderOf({ ...files, "other.ndjson": recording })]);
    expect([code, err]).toEqual([1, expect.stringContaining("has several recordings")]);
  });
});

const jobs = (...argv: string[]): ReturnType<typeof run> => run(["jobs", "--exit-code", ...argv]);

describe("the Jobs in a recording", () => {
  const healthy = [listed(0, [doneJob("a"), { ...wirePod("a-x", doneJob("a"), ""), status: { phase: "Succeeded" } }])];

  it("are those at its end, or at --at", async () => {
    const path = fileOf(textOf([listed(0, objects), event(30, "DELETED", job), event(30, "DELETED", pod), end(31)]));
    expect(await jobs("-f", path)).toMatchObject({ code: 0, out: expect.stringContaining("(end of the recording)") });
    expect((await jobs("-f", path, "--at", after(20))).code).toBe(10);
    expect(await jobs("-f", path, "--at", after(-1))).toMatchObject({
      code: 1,
      err: expect.stringContaining("starts at"),
    });
  });

  it("give no all-clear for a type or a namespace that it lacks", async () => {
    const scope = { at: after(0), type: "PROFILES", types: [], namespaces: ["shop"], unread: [] };
    const path = fileOf(textOf([...healthy, scope, end(1)]));
    expect((await jobs("-f", path, "-n", "shop")).code).toBe(0);
    expect(await jobs("-f", path, "-n", "other")).toMatchObject({
      code: 1,
      err: expect.stringContaining("lacks namespace other"),
    });
    expect((await jobs("-f", fileOf(textOf([end(1)])))).code).toBe(1);
  });

  it("give no all-clear if it ends within a list", async () => {
    const { code, err } = await jobs("-f", fileOf(textOf([...healthy, listed(0, [cronJob])]).slice(0, -20)));
    expect([code, err]).toEqual([1, expect.stringContaining("ends in the middle of a list")]);
  });

  it("make the report for a dump next to it incomplete", async () => {
    const dump = { "a.json": jsonList([doneJob("a")]) };
    expect((await jobs("-f", folderOf(dump))).code).toBe(0);
    const { code, err } = await jobs("-f", folderOf({ ...dump, "r.ndjson": recording }));
    expect([code, err]).toEqual([1, expect.stringContaining("r.ndjson: is a recording, which is skipped")]);
  });
});

describe("the controllers of a replay", () => {
  it.each([
    ["whole", undefined, ["profiles"]],
    ["cut", -4, ["profiles", "files"]],
  ])("say what is unread if the archive around the recording is %s", async (_, length, unread) => {
    const archive = gzipSync(await tar({ "r.ndjson": recording })).subarray(0, length);
    const { controllers } = JSON.parse((await run(["replay", "-o", "json", "-"], archive)).out) as ReplayReport;
    expect(controllers.final.unread.map(({ what }) => what)).toEqual(unread);
  });
});
