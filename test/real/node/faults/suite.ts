import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { eventually, pause, Sidecar, stalewatch } from "../../harness/index.ts";
import { useNode } from "../../harness/node/index.ts";
import { deployedPermissions } from "../../stuck-jobs/findings.ts";
import { jobSpecOf, NodeNamespace } from "../node-namespace.ts";
import type { Fault } from "./fault.ts";

interface Finding {
  readonly check: string;
  readonly state: string;
  readonly message: string;
  readonly object: { readonly namespace: string };
  readonly next: readonly { readonly text: string; readonly command?: string }[];
}

/** What was last seen of a case. */
interface Seen {
  readonly findings: string;
  readonly statuses: string;
}

const PATIENCE_MS = 420_000;

/** Runs all cases side by side on one node, and asks `stalewatch jobs` until each has its answer. */
export function describeFaults(name: string, faults: readonly Fault[]): void {
  describe(name, () => {
    const node = useNode();
    const seen = new Map<Fault, Seen>();
    /** The namespaces that had a finding above its threshold at any time. */
    const alarms = new Set<string>();
    let sidecar: Sidecar | undefined;

    beforeAll(async () => {
      const kubeconfig = node().kubeconfig({ credentials: await node().user("stalewatch", deployedPermissions()) });
      const started = await Sidecar.start({ kubeconfig });
      sidecar = started;
      await eventually("the sidecar is ready", async () => (await started.readyz()).status === 200);
      const play = async (fault: Fault): Promise<void> => cause(fault, await NodeNamespace.create(node(), fault.name));
      await Promise.all(faults.map(play));

      const deadline = performance.now() + PATIENCE_MS;
      let open = faults;
      while (open.length > 0 && performance.now() < deadline) {
        // Before the findings, so that those are at least as new.
        const pods = (await node().raw.get("/api/v1/pods")).items ?? [];
        const listed = await findingsOf(`--kubeconfig=${kubeconfig}`);
        const watched = (await started.api<{ findings: Finding[] }>("jobs?all")).findings;
        for (const { state, object } of [...listed, ...watched]) if (state !== "pending") alarms.add(object.namespace);
        for (const fault of open) {
          const own = (fault.needsSidecar ? watched : listed).filter(({ object }) => object.namespace === fault.name);
          const statuses = pods.filter(({ metadata }) => metadata.namespace === fault.name).map((pod) => pod["status"]);
          seen.set(fault, { findings: own.map(lineOf).join("\n"), statuses: JSON.stringify(statuses) });
        }
        open = open.filter((fault) => !isRight(fault, seen.get(fault) as Seen));
        await pause(3_000);
      }
    }, 3 * PATIENCE_MS);
    afterAll(() => sidecar?.[Symbol.asyncDispose]());

    test.for(faults)("$name", (fault) => {
      const { findings, statuses } = seen.get(fault) as Seen;
      if (fault.answer) return expect(findings).toMatch(fault.answer);
      expect(statuses).toMatch(fault.healthyWith as RegExp);
      expect(findings).toBe("");
      expect(alarms).not.toContain(fault.name);
    });
  });
}

async function cause(fault: Fault, namespace: NodeNamespace): Promise<void> {
  await fault.before?.(namespace);
  if (fault.cronJob) {
    const spec = { schedule: "* * * * *", jobTemplate: { spec: jobSpecOf(fault) }, ...fault.cronJob };
    await namespace.node.raw.post(`${namespace.batch}/cronjobs`, { metadata: { name: "work" }, spec });
  } else {
    await namespace.createJob("work", fault);
  }
  await fault.after?.(namespace);
}

async function findingsOf(source: string): Promise<Finding[]> {
  const { code, stdout, stderr } = await stalewatch(
    "jobs",
    source,
    "-A",
    "--all",
    "-o",
    "json",
    "--request-timeout=2m",
  );
  if (code !== 0) throw new Error(`stalewatch jobs exited with ${code}: ${stderr}`);
  return (JSON.parse(stdout) as { findings: Finding[] }).findings;
}

function lineOf({ check, message, next: [first] }: Finding): string {
  return `${check}: ${message} Next: ${first?.text} ${first?.command ?? ""}`;
}

function isRight({ answer, healthyWith }: Fault, { findings, statuses }: Seen): boolean {
  return answer ? answer.test(findings) : findings === "" && healthyWith?.test(statuses) === true;
}
