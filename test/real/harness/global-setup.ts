import type { TestProject } from "vitest/node";
import "./cluster-access.ts";
import { clusterTools, missingLine, missingTools } from "./suites.ts";

/** Starts the clusters for the suites that do not break theirs. Each worker gets one, because suites also install and delete CRDs. */
export function setup(project: TestProject): Promise<() => Promise<void>> {
  return startSharedClusters(project, project.config.maxWorkers);
}

/** Starts the clusters that `sharedCluster` returns. Returns the function that stops them. */
export async function startSharedClusters(project: TestProject, count: number): Promise<() => Promise<void>> {
  const missing = missingTools(clusterTools);
  if (missing.length > 0) {
    console.warn(`skipping suites that need a cluster: ${missingLine(missing)}`);
    project.provide("clusters", []);
    return async () => undefined;
  }
  // Vitest loads every global setup before the first one has installed the package, which this module needs.
  const harness = await import("./real-cluster.ts");
  await using started = new AsyncDisposableStack();
  const starts = Array.from({ length: count }, async () => started.use(await harness.RealCluster.start()));
  await Promise.allSettled(starts); // if one fails, the others must be stopped too
  const clusters = await Promise.all(starts);
  started.move();
  const addresses = clusters.map(({ address }) => address);
  project.provide("clusters", addresses);
  return async () => {
    const failed = project.vitest.state.getCountOfFailedTests() > 0;
    for (const cluster of clusters) {
      if (failed) console.warn(`logs of a shared cluster: ${cluster.directory}`);
      await cluster.stop({ keepLogs: failed });
    }
  };
}
