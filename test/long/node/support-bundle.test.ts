// A bundle that the real support-bundle collects from a node with faults gives the same causes as the cluster.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { MAX_PAUSE_MS } from "../../../src/cluster/sources/dump/dump-times.ts";
import { run } from "../../real/chart/tools.ts";
import { eventually, requireTool, stalewatch } from "../../real/harness/index.ts";
import { useNode } from "../../real/harness/node/index.ts";
import { failing } from "../../real/node/faults/failing.ts";
import { type Fault, hasIds } from "../../real/node/faults/fault.ts";
import { notStarting } from "../../real/node/faults/not-starting.ts";
import { cause } from "../../real/node/faults/suite.ts";
import { NodeNamespace } from "../../real/node/node-namespace.ts";

const FAULTS = [...notStarting, ...failing].filter(({ report, needsSidecar }) => report && !needsSidecar);
const SPEC = {
  apiVersion: "troubleshoot.sh/v1beta2",
  kind: "SupportBundle",
  metadata: { name: "faults" },
  spec: { collectors: [{ clusterResources: {} }] },
};

// A bundle has the whole cluster, and the old Events of the shared node would leave its time uncertain.
const node = useNode();
const startedAt = performance.now();

async function ask(...source: readonly string[]): Promise<{ report: JobsReport; stderr: string }> {
  const thresholds = join(node().directory, "thresholds.yaml");
  // As after the usual wait, the crashes outrank a status that hasn't counted the newest pod yet.
  writeFileSync(thresholds, "- { check: crash-loop, warning: 1s }");
  const flags = ["-A", "--all", "--logs", `--thresholds=${thresholds}`, "-o=json"];
  const { stdout, stderr } = await stalewatch("jobs", ...source, ...flags);
  return { report: JSON.parse(stdout) as JobsReport, stderr };
}

type Finding = JobsReport["findings"][number];

function lineOf({ check, message, next: [first] }: Finding): string {
  return `${check}: ${message} Next: ${first?.text} ${first?.command ?? ""}`;
}

function findingOf(fault: Fault, { findings }: JobsReport): Finding | undefined {
  return findings.find(
    (finding) =>
      finding.object.namespace === fault.name && hasIds(fault, finding) && fault.report?.test(lineOf(finding)),
  );
}

test("has the cause of each fault, and the lines of the logs", async () => {
  const kubeconfig = `--kubeconfig=${node().kubeconfig()}`;
  await Promise.all(FAULTS.map(async (fault) => cause(fault, await NodeNamespace.create(node(), fault.name))));
  const live = await eventually(
    "the cluster shows each fault",
    async () => {
      const { report } = await ask(kubeconfig, "--request-timeout=2m");
      return FAULTS.every((fault) => findingOf(fault, report)) && report;
    },
    { timeoutMs: 300_000, everyMs: 10_000 },
  );

  const spec = join(node().directory, "spec.yaml");
  const bundle = join(node().directory, "bundle.tar.gz");
  writeFileSync(spec, JSON.stringify(SPEC));
  await run(
    requireTool("support-bundle"),
    spec,
    kubeconfig,
    "--interactive=false",
    "--no-uri",
    "--auto-update=false",
    `--output=${bundle}`,
  );
  const hasOldEvents = performance.now() - startedAt > MAX_PAUSE_MS;
  const { report, stderr } = await ask("-f", bundle);

  expect(stderr).not.toMatch(hasOldEvents ? /^warning:(?! the dump does not show when it was made)/m : /^warning:/m);
  expect(FAULTS.filter((fault) => !findingOf(fault, report)).map(({ name }) => name)).toEqual([]);
  const lines = FAULTS.flatMap((fault) => {
    const line = findingOf(fault, report)?.log?.line;
    return line?.isCause ? [[line.text, findingOf(fault, live)?.log?.line?.text ?? line.text]] : [];
  });
  console.log(`${FAULTS.length} faults, ${lines.length} with the line of a log`);
  expect(lines.length).toBeGreaterThan(0);
  expect(lines.filter(([ofBundle, ofCluster]) => ofBundle !== ofCluster)).toEqual([]);
});
