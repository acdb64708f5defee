// Each folder of reports/ has a dump that was constructed after a public report, and the right findings, which are model-labelled. Most also
// have a healthy dump that differs in the one thing that matters. Three have the whole table.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import type { JobsAnswer } from "../../src/monitor/jobs/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";

const folder = join(import.meta.dirname, "reports");
const names = readdirSync(folder);

const TAKEN_AT: Readonly<Record<string, string>> = {
  "dst-runs-twice/dump.yaml": "2026-10-25T01:30:00Z",
  "dst-runs-twice/healthy.yaml": "2026-03-29T09:00:00Z",
};

async function run(command: string, file: string, ...more: readonly string[]): Promise<string> {
  const terminal = memoryTerminal();
  const at = TAKEN_AT[file] ?? "2026-09-15T12:00:00Z";
  await main([command, "-f", join(folder, file), "--at", at, ...more], { terminal });
  return terminal.stdout();
}

/** An answer that lacks required data has no right to be quiet. */
async function findingsIn(file: string): Promise<JobsAnswer["findings"]> {
  const { findings, unread } = JSON.parse(await run("jobs", file, "-o", "json")) as JobsAnswer;
  expect(unread.filter(({ required }) => required)).toEqual([]);
  return findings;
}

function namesWith(file: string): readonly string[] {
  return names.filter((name) => existsSync(join(folder, name, file)));
}

describe("public reports", () => {
  it.each(names)("%s gets its findings", async (name) => {
    const lines = (await findingsIn(`${name}/dump.yaml`)).map(({ check, reason, object, severity }) => {
      return `${check} ${reason} ${object.kind} ${object.namespace}/${object.name} ${severity}\n`;
    });
    expect(lines.toSorted().join("")).toBe(readFileSync(join(folder, name, "findings.txt"), "utf8"));
  });

  it.each(namesWith("table.txt"))("%s gets its table", async (name) => {
    expect(await run("jobs", `${name}/dump.yaml`)).toBe(readFileSync(join(folder, name, "table.txt"), "utf8"));
  });

  it.each(namesWith("healthy.yaml"))("%s is quiet when healthy", async (name) => {
    const findings = await findingsIn(`${name}/healthy.yaml`);
    expect(findings.filter(({ severity }) => severity !== "info")).toEqual([]);
  });

  it.each([
    ["failures-deleted", { state: "failed" }],
    ["starting-deadline-skip", { state: "missed", missedRuns: 1 }],
    ["dst-runs-twice", { state: "succeeded", nextRunAt: "2026-10-26T01:00:00Z", runs: [{}, {}, {}] }],
  ])("%s has the same answer in cronjobs", async (name, expected) => {
    const out = await run("cronjobs", `${name}/dump.yaml`, "-o", "json");
    expect(JSON.parse(out)).toMatchObject({ cronJobs: [expected] });
  });

  it("replace-kills-each-run is found in its recording too", async () => {
    const terminal = memoryTerminal();
    await main(["replay", join(folder, "replace-kills-each-run/recording.ndjson"), "-o", "json"], { terminal });
    expect(JSON.parse(terminal.stdout())).toMatchObject({
      final: [{ check: "no-success", reason: "RunsReplaced", severity: "warning" }],
    });
  });
});
