// What holds for the table and the summary of every dump in reports/, at its own time and at seeded later ones.
import { globSync } from "node:fs";
import { relative } from "node:path";
import { describe, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { seededRandom } from "../../src/library/base/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";

const dumps = globSync(`${import.meta.dirname}/reports/*/*.yaml`).map((path) => relative(process.cwd(), path));
const TAKEN = Date.parse("2026-09-15T12:00:00Z");
const WIDTH = 120;

async function jobs(dump: string, at: number, ...more: string[]): Promise<string> {
  const terminal = { ...memoryTerminal(), width: WIDTH };
  await main(["jobs", "-f", dump, "--at", new Date(at).toISOString(), ...more], { terminal });
  return terminal.stdout();
}

describe("the summary and the table", () => {
  it.each(dumps.toSorted().map((dump, seed) => [dump, seed] as const))("agree for %s", async (dump, seed) => {
    const later = TAKEN + Math.round(2 ** (20 * seededRandom(seed)())) * 1_000;
    for (const at of [TAKEN, later]) {
      const all = JSON.parse(await jobs(dump, at, "--all", "-o", "json")) as JobsReport;
      const page = await jobs(dump, at);
      const summary = page.trimEnd().split("\n").at(-1) ?? "";
      const pending = all.findings.filter(({ state }) => state === "pending").length;
      const hasRows = all.findings.length > pending;
      const total = all.objects["jobs"] ?? 0;
      const troubled = new Set(
        all.findings.flatMap(({ object, owner }) => {
          const job = [object, owner].find(({ kind }) => kind === "Job");
          return job ? `${object.namespace}/${job.name}` : [];
        }),
      );

      expect(all.healthy).toBeLessThanOrEqual(Math.max(0, total - troubled.size));
      expect(summary).toContain(`${all.healthy} of ${total} Job`);
      expect(summary.startsWith("No stuck Jobs found")).toBe(!hasRows);
      expect(summary.includes(", but ")).toBe(hasRows && all.healthy === total);
      expect(Number(/--all to see (\d+) pending/.exec(summary)?.[1] ?? 0)).toBe(pending);
      // A line may break anywhere.
      const unbroken = page.replaceAll(/\s/g, "");
      for (const { message } of all.youngProblems ?? []) {
        expect(unbroken).toContain(message.replaceAll(/\s|\.$/g, ""));
      }
      if (pending === 0) expect(page).not.toContain("Pending problems:");
      const lines = page.trimEnd().split("\n").slice(0, -1);
      const prose = lines.filter((line, nth) => !(line.startsWith("  ") && isInStep(lines, nth)));
      expect(prose.filter((line) => line.length > WIDTH)).toEqual([]);
    }
  });
});

/** The command of the next step is never wrapped. */
function isInStep(lines: readonly string[], nth: number): boolean {
  return lines[lines.lastIndexOf("", nth) + 1]?.startsWith("Next") === true;
}
