// Each folder of reports/ has a dump that was constructed after a public report, and the right answer, which is model-labelled. Most also
// have a healthy dump that differs in the one thing that matters.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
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

describe("public reports", () => {
  it.each(names)("%s gets its answer", async (name) => {
    const out = await run("jobs", `${name}/dump.yaml`);
    expect(out).toBe(readFileSync(join(folder, name, "answer.txt"), "utf8"));
  });

  it.each(names.filter((name) => existsSync(join(folder, name, "healthy.yaml"))))(
    "%s is quiet when healthy",
    async (name) => {
      const out = await run("jobs", `${name}/healthy.yaml`, "-o", "json");
      const { findings } = JSON.parse(out) as { findings: { severity: string }[] };
      expect(findings.filter(({ severity }) => severity !== "info")).toEqual([]);
    },
  );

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
