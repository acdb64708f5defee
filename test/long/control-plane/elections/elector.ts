// Runs for election with our elector: `node elector.ts JSON`. While it leads, it writes its identity to a ConfigMap five times per second.
// Reports on standard output when it has started, when it leads, when it sends a write, and when it has lost the lease.
import { writeSync } from "node:fs";
import { sleep, systemClock } from "../../../../src/library/base/index.ts";
import { LeaderElector, stopOnSignals } from "../../../../src/library/controller/index.ts";
import { KubeClient, loadCluster, resources } from "../../../../src/library/kube/index.ts";

interface Task {
  readonly kubeconfig: string;
  /** Namespace of the Lease and the ConfigMap. */
  readonly namespace: string;
  readonly name: string;
  readonly identity: string;
  readonly leaseDurationMs: number;
  readonly renewDeadlineMs: number;
  readonly retryPeriodMs: number;
}

const task = JSON.parse(process.argv[2] ?? "") as Task;
const { kubeconfig, namespace, name, identity } = task;
const { transport } = await loadCluster({ kubeconfig });
const client = new KubeClient({ transport });
const elector = new LeaderElector({
  ...task,
  lease: { namespace, name },
  client: new KubeClient({ transport, pool: "election" }),
});

function say(what: string): void {
  writeSync(1, `${JSON.stringify({ at: Date.now(), what })}\n`); // synchronous, because the process may be killed
}

function beforeSend(): void {
  elector.requireLeadership();
  say("write");
}

async function write(): Promise<void> {
  const patch = { type: "merge", body: { data: { by: identity, at: String(Date.now()) } } } as const;
  await client.patch(resources.configMaps, { namespace, name }, patch, { beforeSend });
}

/** Checks for a lost lease only before a write, so that the elector alone prevents late writes. */
async function lead(signal: AbortSignal, lost: AbortSignal): Promise<void> {
  say("leading");
  lost.addEventListener("abort", () => say("lost"));
  while (!signal.aborted) {
    await write().catch((error: Error) => say(error.message));
    await sleep(systemClock, 200, signal).catch(() => {}); // aborted: the loop condition ends it
  }
}

say("started");
await elector.run({ signal: stopOnSignals(), lead });
say("stopped");
process.exit();
