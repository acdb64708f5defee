import { afterAll, inject } from "vitest";
import { NodeAccess, type NodeAddress } from "../../real/harness/node/index.ts";

declare module "vitest" {
  interface ProvidedContext {
    node: NodeAddress;
  }
}

/** Owners come first, so that they replace no pod. */
const WORKLOADS = [
  ["/apis/batch/v1", "cronjobs"],
  ["/apis/batch/v1", "jobs"],
  ["/apis/apps/v1", "deployments"],
  ["/api/v1", "pods"],
];

/**
 * Returns a function that gets the node of global-setup.ts. Call it once per file. Other files use the node at the same time, so the names
 * of namespaces, users, images and cluster-wide objects must be unique in this folder, and reports may contain the faults of others.
 */
export function useSharedNode(): () => NodeAccess {
  const node = new NodeAccess(inject("node"));
  // The deletion of a namespace would take two requests for each resource type.
  afterAll(async () => {
    for (const namespace of node.ownNamespaces) {
      for (const [group, resource] of WORKLOADS) {
        const options = { propagationPolicy: "Background", gracePeriodSeconds: 0 };
        await node.raw.delete(`${group}/namespaces/${namespace}/${resource}`, options);
      }
    }
    node.raw.close();
  });
  return () => node;
}
