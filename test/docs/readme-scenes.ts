// The situations on the first screen of the README. They are those of the demo, on a virtual clock.
import { parseArgs } from "node:util";
import type { Terminal } from "../../src/cli/index.ts";
import { waitAround } from "../../src/cli/wait/command/around.ts";
import { scopeOf } from "../../src/cli/wait/command/programs.ts";
import { upgradeWithFailingHook } from "../../src/demo/helm-stand-in.ts";
import { createJob, FAILING_INVOICES } from "../../src/demo/jobs.ts";
import { installReports, OPERATOR_USERS, startReportOperator } from "../../src/demo/report-operator.ts";
import { noopLog, resolveEnv, seededRandom } from "../../src/runtime/base/index.ts";
import { emptyCluster } from "./example-cluster.ts";
import { runIn } from "./run-in.ts";

const MINUTE = 60_000;

export async function afterFailedJob(argv: readonly string[], terminal: Terminal): Promise<void> {
  await using cluster = await emptyCluster();
  createJob(cluster, { namespace: "billing", name: "invoices" }, FAILING_INVOICES);
  await cluster.settle({ advance: 5 * MINUTE });
  await runIn(cluster, argv, { ...terminal, isOutputTerminal: terminal.width !== undefined });
}

export async function withRefusedOperator(argv: readonly string[], terminal: Terminal): Promise<void> {
  await using cluster = await emptyCluster({ users: OPERATOR_USERS });
  installReports(cluster);
  await using _operator = startReportOperator(cluster, noopLog);
  await cluster.settle({ advance: 3 * MINUTE });
  await runIn(cluster, argv, terminal);
}

/** A stand-in does the work of Helm, so the output lacks Helm's own lines. */
export async function aroundFailingHook(argv: readonly string[], terminal: Terminal): Promise<void> {
  const options = { logs: { type: "boolean", default: false } } as const;
  const { values, positionals } = parseArgs({ args: argv.slice(1), options, allowPositionals: true });
  const { namespace = "default", helm } = scopeOf(positionals, {}) ?? {};
  await using cluster = await emptyCluster();
  const env = resolveEnv({ clock: cluster.clock, random: seededRandom(1) });
  const { signal } = new AbortController();
  const waiting = waitAround(
    {
      helm,
      start: () => Promise.resolve({ name: "helm", ended: upgradeWithFailingHook(cluster, signal), stop: () => {} }),
    },
    { namespace, names: [], failFast: false, logs: values.logs, requestTimeoutMs: 30_000 },
    { cluster: cluster.connect(), terminal, signal, env },
  );
  await Promise.all([waiting, cluster.settle({ advance: MINUTE })]);
}
