// A bundle that the real support-bundle collects from a node with faults gives the same causes as the cluster.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { JobsAnswer } from "../../../src/monitor/jobs/index.ts";
import { MAX_PAUSE_MS } from "../../../src/monitor/sources/dump/dump-times.ts";
import { run } from "../../real/chart/tools.ts";
import { eventually, requireTool, stalewatch } from "../../real/harness/index.ts";
import { useNode } from "../../real/harness/node/index.ts";
import { failing } from "../../real/node/faults/failing.ts";
import type { Fault } from "../../real/node/faults/fault.ts";
import { notStarting } from "../../real/node/faults/not-starting.ts";
import { cause } from "../../real/node/faults/suite.ts";
import { NodeNamespace } from "../../real/node/node-namespace.ts";

const FAULTS = [...notStarting, ...failing].filter(({ answer, needsSidecar }) => answer && !needsSidecar);
const SPEC = {
  apiVersion: "troubleshoot.sh/v1beta2",
  kind: "SupportBundle",
  metadata: { name: "faults" },
  spec: { collectors: [{ clusterResources: {} }] },
};

// A bundle has the whole cluster, and the old Events of the shared node would leave its time in doubt.
const node = useNode();
const startedAt = performance.now();

async function ask(...source: readonly string[]): Promise<{ answer: JobsAnswer; stderr: string }> {
  const { stdout, stderr } = await stalewatch("jobs", ...source, "-A", "--all", "--logs", "-o=json");
  return { answer: JSON.parse(stdout) as JobsAnswer, stderr };
}

type Finding = JobsAnswer["findings"][number];

/** A bundle may catch a pod before the status of its Job counts it. What `crash-loop` says is then among the evidence and the steps. */
function answersIn({ check, state, message, evidence, next }: Finding): string[] {
  const steps = next.map(({ text, command = "" }) => `Next: ${text} ${command}`);
  const isLag = state === "pending" && (check === "stale-status" || check === "uncounted-pods");
  const ofFailures = isLag ? evidence.flatMap((line) => steps.map((step) => `crash-loop: ${line} ${step}`)) : [];
  return [`${check}: ${message} ${steps[0]}`, ...ofFailures];
}

function findingOf(fault: Fault, { findings }: JobsAnswer): Finding | undefined {
  return findings.find(
    (finding) => finding.object.namespace === fault.name && answersIn(finding).some((text) => fault.answer?.test(text)),
  );
}

test("has the cause of each fault, and the lines of the logs", async () => {
  const kubeconfig = `--kubeconfig=${node().kubeconfig()}`;
  await Promise.all(FAULTS.map(async (fault) => cause(fault, await NodeNamespace.create(node(), fault.name))));
  const live = await eventually(
    "the cluster shows each fault",
    async () => {
      const { answer } = await ask(kubeconfig, "--request-timeout=2m");
      return FAULTS.every((fault) => findingOf(fault, answer)) && answer;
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
  const { answer, stderr } = await ask("-f", bundle);

  expect(stderr).not.toMatch(hasOldEvents ? /^warning:(?! the dump does not show when it was made)/m : /^warning:/m);
  expect(FAULTS.filter((fault) => !findingOf(fault, answer)).map(({ name }) => name)).toEqual([]);
  const lines = FAULTS.flatMap((fault) => {
    const line = findingOf(fault, answer)?.log?.line;
    return line?.isCause ? [[line.text, findingOf(fault, live)?.log?.line?.text ?? line.text]] : [];
  });
  console.log(`${FAULTS.length} faults, ${lines.length} with the line of a log`);
  expect(lines.length).toBeGreaterThan(0);
  expect(lines.filter(([ofBundle, ofCluster]) => ofBundle !== ofCluster)).toEqual([]);
});
