import type { TestProject } from "vitest/node";
import { startSharedClusters } from "../../real/harness/global-setup.ts";

/**
 * Starts one control plane for all workers. Its suites run concurrently, so each keeps to its own namespaces and resource types.
 * A suite that needs its own cluster says why.
 */
export function setup(project: TestProject): Promise<() => Promise<void>> {
  return startSharedClusters(project, 1);
}
