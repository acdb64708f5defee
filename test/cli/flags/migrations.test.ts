import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { Flags } from "../../../src/cli/flags/definition.ts";
import { thresholdsFlag } from "../../../src/cli/flags/thresholds.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { type CheckInfo, checks } from "../../../src/checks/index.ts";
import { folderOf, jsonList, wireJob, wirePod } from "../../cluster/sources/files.ts";
import { casesEnding } from "../../checks/ending/cases.ts";
import { casesRunning } from "../../checks/running/cases.ts";
import { casesStarting } from "../../checks/starting/cases.ts";
import { casesSuspended } from "../../checks/suspended/cases.ts";
import { casesWithoutPods } from "../../checks/without-pods/cases.ts";
import { findingAt } from "../../checks/scene.ts";
import { main } from "../../../src/cli/index.ts";
import { ruleFlags } from "../../../src/cli/flags/mixin.ts";
import { runFlags } from "../../../src/cli/flags/run.ts";
import { readSettings } from "../../../src/cli/flags/settings.ts";
import { memoryTerminal } from "../memory-terminal.ts";

// The files in stored/ have the format of commit d025546, which test/released has no settings of.
const CONFIG = join(import.meta.dirname, "stored/config.yaml");
const LIMITS = join(import.meta.dirname, "stored/limits.yaml");

/** Every check of that commit: its number, its name, and its id today. */
const OLD_CHECKS = readFileSync(join(import.meta.dirname, "stored/check-ids.txt"), "utf8")
  .trimEnd()
  .split("\n")
  .map((line) => line.split(" ") as [number: string, name: string, id: string]);

interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

async function stalewatch(argv: readonly string[], stdin = ""): Promise<Outcome> {
  const terminal = memoryTerminal({}, stdin);
  const code = await main(argv, { terminal });
  return { code, out: terminal.stdout(), err: terminal.stderr() };
}

async function settingsIn<S>(
  flags: Flags<S>,
  config: string,
): Promise<{ settings: S; notes: string[]; warnings: string[] }> {
  const [notes, warnings]: [string[], string[]] = [[], []];
  const remarks = { note: (text: string) => void notes.push(text), warn: (text: string) => void warnings.push(text) };
  return { settings: await readSettings(flags, { options: { config }, env: {}, remarks }), notes, warnings };
}

/** Evaluates a Job whose image is missing, some minutes after its start. */
async function imagePull(minutes: number, metadata: Record<string, unknown>, ...argv: string[]): Promise<Outcome> {
  const job = wireJob("export-1");
  Object.assign(job.metadata, metadata);
  const pod = wirePod("export-1-x", job, "ImagePullBackOff");
  pod.metadata["namespace"] = job.metadata["namespace"];
  const at = new Date(Date.parse(String(job.metadata["creationTimestamp"])) + minutes * 60_000).toISOString();
  return await stalewatch(["jobs", "-f", "-", "--at", at, "-o", "json", "--exit-code", ...argv], jsonList([job, pod]));
}

function findingOf({ out }: Outcome): JobsReport["findings"][number] | undefined {
  return (JSON.parse(out) as JobsReport).findings[0];
}

function fileWith(text: string): string {
  return join(folderOf({ "limits.yaml": text }), "limits.yaml");
}

describe("a settings file", () => {
  it("applies its renamed keys, and drops those that have no effect", async () => {
    const { settings, notes, warnings } = await settingsIn(runFlags, CONFIG);
    expect(settings.thresholds).toHaveLength(3);
    expect(JSON.stringify(settings)).toMatch(/"configmaps".*"runs"|"runs".*"configmaps"/);
    expect(notes).toContain(`limits in ${CONFIG} is now called thresholds`);
    expect(notes).toContain(`leader-elect in ${CONFIG} no longer has an effect: remove it`);
    expect(warnings).toEqual([]);
  });

  it("prefers the current key", async () => {
    const path = fileWith(`limits: ${LIMITS}\nthresholds: ${fileWith("")}\n`);
    const { settings, warnings } = await settingsIn(runFlags, path);
    expect(settings.thresholds).toEqual([]);
    expect(warnings).toContain(`limits in ${path} has no effect, because thresholds is set: remove it`);
  });

  it("of the rules may have unused-rules", async () => {
    const { settings, warnings } = await settingsIn(ruleFlags, fileWith("unused-rules: false\ncluster-label: site\n"));
    expect([settings.clusterLabel, warnings]).toEqual(["site", []]);
  });

  it("gets no suggestion of an old key", async () => {
    const { err } = await stalewatch(["run", "--config", fileWith("limit: x")]);
    expect(err).toMatch(/unknown key limit: use kubeconfig, /);
    expect(err.split("unknown key").at(-1)).not.toMatch(/limits|parents|leader|heartbeat|concurrency|feature-gates/);
  });
});

describe("a limits file", () => {
  it.each([
    [6, {}, undefined, "warning"],
    [21, {}, "warning", "critical"],
    [21, { namespace: "batch" }, "warning", undefined],
    [21, { labels: { team: "ml" } }, "warning", "warning"],
  ])("after %i minutes with %j turns %s into %s", async (minutes, metadata, without, withFile) => {
    expect(findingOf(await imagePull(minutes, metadata))?.severity).toBe(without);
    expect(findingOf(await imagePull(minutes, metadata, "--thresholds", LIMITS))?.severity).toBe(withFile);
  });

  it("gets one note per old name", async () => {
    const outcome = await imagePull(21, {}, "--thresholds", LIMITS);
    expect(findingOf(outcome)?.severity).toBe("critical");
    expect(outcome.err).toBe(`note: kind in ${LIMITS} is now called check
note: S13 in ${LIMITS} is now called image-pull
note: image-cannot-be-pulled in ${LIMITS} is now called image-pull
`);
  });

  it("can name every check by its number and by its name", () => {
    const entries = OLD_CHECKS.flatMap(([number, name]) => [number, name]).map((old) => `- {kind: ${old}, info: 1s}\n`);
    const rules = thresholdsFlag.parse([fileWith(entries.join(""))], {
      flag: "--thresholds",
      where: "",
      note: () => {},
      warn: () => {},
    });
    expect(rules).toHaveLength(2 * 43);
    expect(rules.map(({ check }) => check)).toEqual(OLD_CHECKS.flatMap(([, , id]) => [id, id]));
  });

  it.each([
    ["- {kind: S13, check: image-pull, info: 1s}", "line 1: invalid kind: remove it, because check is set"],
    ["- {kind: S43, info: 1s}", "line 1: unknown check S43: run stalewatch explain to list all checks"],
    [
      "- {kinds: S13, info: 1s}",
      "line 1: unknown key kinds: use check, namespace, name, labels, info, warning, critical",
    ],
  ])("is rejected with %s", async (text, message) => {
    const path = fileWith(text);
    expect(await imagePull(21, {}, "--thresholds", path)).toEqual({
      code: 2,
      out: "",
      err: `error: ${path} ${message}\n`,
    });
  });
});

function silencing(entries: string): { annotations: Record<string, string> } {
  return { annotations: { "stalewatch.dev/silence": entries } };
}

describe("a silence with an old id", () => {
  it("silences its check, and names the current id", async () => {
    const outcome = await imagePull(21, silencing("R=2026-02-01, S13=2026-12-31T00:00:00Z"));
    expect(outcome.code).toBe(0);
    expect(findingOf(outcome)?.silencedUntil).toBe("2026-12-31T00:00:00Z");
    expect(findingOf(outcome)?.evidence.filter((line) => line.includes("annotation"))).toEqual([
      "note: S13 in annotation stalewatch.dev/silence is now called image-pull",
    ]);
  });

  it.each(["S14=2026-12-31T00:00:00Z", "S13=2026-01-01T00:00:00Z"])("silences nothing with %s", async (entry) => {
    const outcome = await imagePull(21, silencing(entry));
    expect(outcome.code).toBe(10);
    expect(findingOf(outcome)).not.toHaveProperty("silencedUntil");
  });

  it("works in every case of the checks of Jobs", () => {
    const cases = [...casesWithoutPods, ...casesSuspended, ...casesStarting, ...casesRunning, ...casesEnding];
    const ofJobs = cases.flatMap(({ id, since, shownFrom = 0, thresholds, scene }) => {
      const [number] = OLD_CHECKS.find((old) => old[2] === id) ?? [];
      if (number === undefined || !scene.job || scene.subject) return [];
      const annotations = { ...scene.job.metadata.annotations, ...silencing(`${number}=2099-01-01`).annotations };
      const job = { ...scene.job, metadata: { ...scene.job.metadata, annotations } };
      const { infoMs, warningMs } = thresholds ?? (checks.find((check) => check.id === id) as CheckInfo).thresholds;
      const age = infoMs ?? warningMs;
      return { id, finding: findingAt({ ...scene, job }, since, since + Math.max(shownFrom, age / 1_000)) };
    });
    expect(ofJobs.length).toBeGreaterThan(30);
    for (const { id, finding } of ofJobs) {
      expect(finding).toMatchObject({ check: id, silencedUntil: "2099-01-01T00:00:00Z" });
    }
  });
});

describe("stalewatch explain", () => {
  it.each(OLD_CHECKS)("explains %s and %s as %s", async (number, name, id) => {
    for (const typed of [number, number.toLowerCase(), name]) {
      const { code, out, err } = await stalewatch(["explain", typed]);
      expect([code, out.split("\n")[0]]).toEqual([0, `## ${id}`]);
      expect(err).toBe(typed === id ? "" : `note: ${typed} is now called ${id}\n`);
    }
  });
});
