import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import { main, type Terminal } from "../../src/cli/index.ts";
import type { EmbeddedCluster } from "../../src/testing/index.ts";

/** Runs a command against a cluster, at the time of its virtual clock. */
export async function runIn(cluster: EmbeddedCluster, argv: readonly string[], terminal: Terminal): Promise<void> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-docs-"));
  const kubeconfig = join(folder.path, "kubeconfig");
  writeFileSync(kubeconfig, cluster.kubeconfig());
  // Commands read the system's date.
  mock.timers.enable({ apis: ["Date"], now: cluster.clock.now() });
  try {
    await main([...argv, `--kubeconfig=${kubeconfig}`], { terminal });
  } finally {
    mock.timers.reset();
  }
}
