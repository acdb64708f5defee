import type { TestProject } from "vitest/node";
import "./cluster-access.ts";
import { RealCluster } from "./real-cluster.ts";
import { clusterTools, missingLine, missingTools } from "./suites.ts";

/** Starts the clusters for the suites that do not break theirs. Each worker gets one, because suites also install and delete CRDs. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const missing = missingTools(clusterTools);
  if (missing.length > 0) {
    console.warn(`skipping suites that need a cluster: ${missingLine(missing)}`);
    project.provide("clusters", []);
    return async () => undefined;
  }
  await using started = new AsyncDisposableStack();
  const clusters: RealCluster[] = [];
  while (clusters.length < project.config.maxWorkers) clusters.push(started.use(await RealCluster.start()));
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
