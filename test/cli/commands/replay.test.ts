import { describe, expect, it } from "vitest";
import { main } from "../../../src/cli/index.ts";
import { doneJob, fileOf, folderOf, jsonList, wireJob, wirePod } from "../../cluster/sources/files.ts";
import { after, end, event } from "../../cluster/sources/recording/recordings.ts";
import { CREATED } from "../../cluster/builders.ts";
import { memoryTerminal } from "../memory-terminal.ts";
import { stalewatch } from "../run-command.ts";

const job = wireJob("export-1");
const LIST = JSON.parse(jsonList([job, wirePod("export-1-x", job, "ImagePullBackOff")])) as object;
const LINES = [
  { at: CREATED, type: "LISTED", object: LIST },
  { at: "2026-01-02T03:20:05.000Z", type: "END" },
].map((line) => JSON.stringify(line));

/** Creates a Job after 1 minute. After 3 minutes, the cache of a target has this version. */
function withTarget(value: number): readonly string[] {
  const list = { apiVersion: "batch/v1", kind: "JobList", metadata: { resourceVersion: "100" }, items: [] };
  const created = { ...doneJob("a"), metadata: { ...job.metadata, resourceVersion: "110" } };
  const labels = { name: "kube-controller-manager", group: "batch", version: "v1", resource: "jobs" };
  const samples = [{ name: "informer_store_resource_version", labels, value }];
  return [
    { at: after(0), sentAt: after(0), type: "LISTED", object: list },
    event(1, "ADDED", created),
    { at: after(3), sentAt: after(3), type: "TARGET", target: "kcm", samples },
    end(4),
  ].map((line) => JSON.stringify(line));
}

function replay(lines: readonly string[], ...argv: string[]) {
  return stalewatch("replay", fileOf(lines.join("\n"), "r.ndjson"), ...argv);
}

describe("stalewatch replay", () => {
  it("prints changes and the findings at the end", async () => {
    const { code, out, err } = await replay(LINES);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(`TIME                   NAMESPACE   OBJECT         CHANGE   SEVERITY   CHECK        REASON
2026-01-02T03:14:05Z   shop        Job/export-1   raised   warning    image-pull   ImagePullBackOff

Findings at the end:
NAMESPACE   OBJECT         STATUS    AGE   CHECK        WHY
shop        Job/export-1   warning   16m   image-pull   `);
  });

  it("prints the lag of target caches", async () => {
    const { out } = await replay(withTarget(100));
    expect(out).toBe(`No findings.

Caches at the end:
TARGET   NAME                      RESOURCE     STATE     LAG     MISSED   WHY
kcm      kube-controller-manager   jobs.batch   lagging   2m-3m   1        the lag exceeds --lag-budget
`);
    expect((await replay(withTarget(110))).out).toMatch(/ unknown +0s-3m +0 /);
  });

  it("prints JSON", async () => {
    const finding = { check: "image-pull", severity: "warning", since: CREATED };
    expect(JSON.parse((await replay(LINES, "-o", "json")).out)).toMatchObject({
      transitions: [{ at: "2026-01-02T03:14:05.000Z", change: "raised", finding: { ...finding, ageSeconds: 600 } }],
      final: [{ ...finding, ageSeconds: 960 }],
    });
  });

  it("accepts a step, an end and thresholds", async () => {
    expect((await replay(LINES, "--step", "7m")).out).toContain("2026-01-02T03:18:05Z");
    const { out } = await replay(LINES, "--until", "2026-01-02T03:10:00Z");
    expect(out).toBe("No findings.\n");
    const thresholds = fileOf("- {check: image-pull, warning: 5m}");
    expect((await replay(LINES, "--thresholds", thresholds)).out).toContain("2026-01-02T03:09:05Z");
  });

  it("prints the result up to an invalid line, and fails", async () => {
    const { code, out, err } = await replay(["", ...LINES.slice(0, 1), "{", ...LINES.slice(1)], "-o", "json");
    expect(code).toBe(1);
    expect(err).toMatch(/^error: cannot read .*r\.ndjson line 3: .*\n$/);
    expect(JSON.parse(out)).toMatchObject({ transitions: [], final: [] });
  });

  it("warns if --until is before the start of the recording", async () => {
    const { code, out, err } = await replay(LINES, "--until", "2026-01-02T03:00:00Z");
    expect({ code, out }).toEqual({ code: 0, out: "No findings.\n" });
    expect(err).toMatch(/^warning: .*r\.ndjson starts at 2026-01-02T03:04:05\.000Z, after --until\n$/);
    expect((await replay(LINES, "--until", CREATED)).err).toBe("");
  });

  it.each([
    ["objects in YAML", "apiVersion: v1\n", /cannot read .* line 1: .*: use stalewatch jobs -f to read a dump\n$/],
    ["objects in JSON", jsonList([job]), /cannot read .* line 1: .*: use stalewatch jobs -f to read a dump\n$/],
    [
      "a newer format version",
      JSON.stringify({ at: CREATED, type: "LISTED", formatVersion: 3, object: LIST }),
      /^error: .*r\.ndjson has format version 3, but this Stalewatch reads only versions up to 2: upgrade Stalewatch\n$/,
    ],
    ["no lines", "", /r\.ndjson is empty\n$/],
    [
      "an invalid first line",
      JSON.stringify({ at: CREATED, type: "ADDED", object: {} }),
      /cannot use .* line 1: [^:]*\n$/,
    ],
  ])("fails for a file with %s", async (_, text, message) => {
    const { code, out, err } = await replay([text]);
    expect({ code, out }).toEqual({ code: 1, out: "" });
    expect(err).toMatch(message);
  });

  it("requires a file", async () => {
    const terminal = memoryTerminal();
    expect(await main(["replay"], { terminal })).toBe(2);
    expect(await main(["replay", "/no/such"], { terminal })).toBe(1);
    expect(terminal.stderr()).toMatch(
      /^error: cannot read \/no\/such: ENOENT: no such file or directory: check its path/m,
    );
    expect(await main(["replay", folderOf({ "a.json": jsonList([job]) })], { terminal })).toBe(1);
    expect(terminal.stderr()).toMatch(/ contains no recording: use stalewatch jobs -f to read a dump\n$/);
    expect(terminal.stdout()).toBe("");
  });
});
