// Each folder of reports/ has a dump that was constructed after a public report, and the right findings, which are model-labelled. Most also
// have a healthy dump that differs in the one thing that matters. Three have the whole table.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";
import { trials } from "../trials.ts";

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

/** A report that lacks required data has no right to be quiet. */
async function findingsIn(file: string): Promise<JobsReport["findings"]> {
  const { findings, unread } = JSON.parse(await run("jobs", file, "-o", "json")) as JobsReport;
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
  ])("%s has the same report in cronjobs", async (name, expected) => {
    const out = await run("cronjobs", `${name}/dump.yaml`, "-o", "json");
    expect(JSON.parse(out)).toMatchObject({ cronJobs: [expected] });
  });

  it("busy-ci-queue is stuck if the line does not move", async () => {
    const findings = await findingsIn("busy-ci-queue/broken.yaml");
    expect(findings.map(({ check, severity }) => `${check} ${severity}`)).toEqual(
      Array(3).fill("unschedulable warning"),
    );
  });

  it("always-fails-one-active is as old as the first run after the last success", async () => {
    const [finding] = await findingsIn("always-fails-one-active/dump.yaml");
    expect(finding?.since).toBe("2026-09-13T12:05:00Z");
    expect(finding?.message).toMatch(/^No success in over 100 runs: Container import exited with code 2/);
  });

  it("longhorn-backup-hangs begins with the log of the Job", async () => {
    const steps = (await findingsIn("longhorn-backup-hangs/dump.yaml")).map(({ next }) => next[0]?.command);
    expect(steps).toEqual(Array(2).fill("kubectl -n longhorn-system logs job/daily-backup-29809560 --tail=50"));
  });

  it("replace-kills-each-run is found in its recording too", async () => {
    const terminal = memoryTerminal();
    await main(["replay", join(folder, "replace-kills-each-run/recording.ndjson"), "-o", "json"], { terminal });
    expect(JSON.parse(terminal.stdout())).toMatchObject({
      final: [{ check: "no-success", reason: "RunsReplaced", severity: "warning" }],
    });
  });
});

describe("next steps", () => {
  it.each([
    ["injected-proxy-keeps-running", "Make azwi-proxy a native sidecar"],
    ["oom-in-later-runs", "memory limit"],
    ["cronjob-corrected-job-not", "the Job keeps its old one"],
    ["deadline-in-init-container", "what the init container is waiting for"],
    ["oom-every-three-hours", "memory limit"],
    ["injected-container-violates", "container install-oneagent"],
    ["quota-needs-init-resources", "container wait"],
    ["csi-secret-denied", "ServiceAccount orders-migrate permission"],
    ["jobset-suspended-by-kueue", "Give JobSet sweep the label kueue.x-k8s.io/queue-name"],
    ["karpenter-no-instance", "NodePool"],
    ["limitrange-default", "the LimitRange's default"],
    ["missing-key-pile", "Add key AWS_ACCESS_KEY_ID to Secret snapshot-s3"],
    ["node-unreachable", "out-of-service"],
    ["non-root-blocks-schedule", "Set a numeric runAsUser"],
    ["rook-prepare-no-pv", "Add a PersistentVolume"],
    ["volumes-in-two-zones", "zones of the pod's PersistentVolumes"],
  ])("%s begins with its cause", async (name, text) => {
    const findings = await findingsIn(`${name}/dump.yaml`);
    expect(findings.find(({ object }) => object.kind === "Job")?.next[0]?.text).toContain(text);
  });

  it.each([
    ["cronjob-corrected-job-not", "report-export:1.9.0", "report-export:1.9.O", /^Check that the image exists/],
    ["deadline-in-init-container", "spec.initContainers{", "spec.containers{", /^Find out why the work took so long/],
    ["oom-every-three-hours", "OOMKilled", "Error", /^none$/],
    ["eviction-loop", "Underutilized", "Drifted", /reason=Evicted\n.*karpenter\.sh\/do-not-disrupt=true$/m],
  ])("%s with %s changed to %s has the step %s", async (name, from, to, step) => {
    const dump = readFileSync(join(folder, name, "dump.yaml"), "utf8");
    expect(dump).toContain(from);
    const terminal = memoryTerminal({}, dump.replaceAll(from, to));
    await main(["jobs", "-f", "-", "--at", "2026-09-15T12:00:00Z", "-o", "json"], { terminal });
    const steps = (JSON.parse(terminal.stdout()) as JobsReport).findings[0]?.next ?? [];
    expect(steps.map(({ text, command }) => `${text} ${command}`).join("\n") || "none").toMatch(step);
  });

  /** The type and the name in a command. Those of the control plane and of Kueue have well-known names. */
  const NAMED =
    /^kubectl (?:-n (?!kube-system|kueue-system)\S+ )?(?:(?:get|describe|delete|patch) [\w.-]+ |logs (?:job\/)?)(\w[\w.-]*)/;
  const IN_TEXT =
    /\b(?:Secret|ConfigMap|PersistentVolumeClaim|ServiceAccount|CSI driver|JobSet|pull secret) ([a-z0-9]+[-.][\w.-]*\w)/g;

  /** A command that lists a type, and what shows that the pod uses it. */
  const USES: readonly (readonly [RegExp, RegExp])[] = [
    [/ configmaps?\b(?! kueue)/, /configMap/],
    [/ secrets?\b/, /secret/i],
    [/ persistentvolume/, /persistentVolumeClaim|ephemeral:/],
    [/ secretproviderclass/, /secretProviderClass/],
    [/ resourceclaims/, /resourceClaims/],
  ];

  it.each(names)("%s names only objects of its dump, at any later time", async (name) => {
    const file = join(folder, name, "dump.yaml");
    const dump = readFileSync(file, "utf8");
    const words = new Set(dump.split(/[^\w.-]+/));
    const takenMs = Date.parse(TAKEN_AT[`${name}/dump.yaml`] ?? "2026-09-15T12:00:00Z");
    const property = fc.property(fc.nat(2 * 86_400), async (seconds) => {
      const terminal = memoryTerminal();
      const at = new Date(takenMs + seconds * 1_000).toISOString();
      await main(["jobs", "-f", file, "--at", at, "--all", "-o", "json"], { terminal });
      const { findings } = JSON.parse(terminal.stdout()) as JobsReport;
      for (const { text, command = "" } of findings.flatMap(({ next }) => next)) {
        const named = [NAMED.exec(command), ...text.matchAll(IN_TEXT)].flatMap((match) => match?.[1] ?? []);
        expect(named.filter((word) => !words.has(word))).toEqual([]);
        expect(USES.filter(([type, use]) => type.test(command) && !use.test(dump))).toEqual([]);
        expect(command).not.toMatch(/describe secrets?\b|get secrets?\b.* -o (?:yaml|json)/);
      }
      const explained = findings.filter(({ message }) => !message.includes("the cause is unknown"));
      expect(explained.filter(({ next }) => /^Read the events of the (?:Pod|Job)/.test(next[0]?.text ?? ""))).toEqual(
        [],
      );
      for (const { next } of findings)
        expect(next[0]?.command ?? "kubectl get").toMatch(/^kubectl (?:-n \S+ )?(?:get|describe|logs)\b/);
    });
    await fc.assert(property, { seed: 42, examples: [[0]], numRuns: trials({ quick: 2, full: 20 }) });
  });
});
