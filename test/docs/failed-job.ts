// The failed Job in docs/jobs.md. It's the one from the demo, on a virtual clock.
import type { Terminal } from "../../src/cli/index.ts";
import { createJob, FAILING_INVOICES } from "../../src/demo/jobs.ts";
import { emptyCluster } from "./example-cluster.ts";
import { runIn } from "./run-in.ts";

const MINUTE = 60_000;

export async function afterFailedJob(argv: readonly string[], terminal: Terminal): Promise<void> {
  await using cluster = await emptyCluster();
  createJob(cluster, { namespace: "billing", name: "invoices" }, FAILING_INVOICES);
  await cluster.settle({ advance: 5 * MINUTE });
  await runIn(cluster, argv, { ...terminal, isOutputTerminal: terminal.width !== undefined });
}
