import { expect, it } from "vitest";
import type { Digest } from "../../../src/cluster/profiles/index.ts";
import { programIdOf, programStates } from "../../../src/controllers/process/program-ids.ts";
import { Workloads } from "../../../src/controllers/process/workloads.ts";
import type { ControllerView } from "../../../src/controllers/report.ts";
import type { Lease } from "../../../src/library/kube/index.ts";

function deployment(name: string, replicas: number, uid: string = name): Digest {
  return { metadata: { namespace: "ops", name, uid }, replicas } as Digest;
}

function leaseOf(namespace: string, name: string, holderIdentity: string): Lease {
  const spec = { holderIdentity, leaseDurationSeconds: 15, renewTime: "2030-01-01T00:00:00Z", leaseTransitions: 0 };
  return { metadata: { namespace, name, uid: name }, spec } as Lease;
}

const LEASES = [
  leaseOf("ops", "a1b2c3.example.com", "orders-7d4b9c8f6d-x2k9p_0f8fad5b-d9cb-469f-a165-70867728950e"),
  leaseOf("kube-system", "kube-scheduler", "node-1_0f8fad5b-d9cb-469f-a165-70867728950e"),
];

it.each([
  ["orders", { namespace: "ops", name: "manager", isGuess: false }, "ops/manager"],
  ["orders", { namespace: "ops", name: "manager", isGuess: true }, "orders"],
  ["orders", null, "orders"],
  ["kube-scheduler", null, "kube-system/kube-scheduler"],
])("the program %s with the workload %j has the id %s", (program, workload, id) => {
  expect(programIdOf({ program, workload } as ControllerView)).toBe(id);
});

it("links each Lease to its program, and says which programs were scaled to zero or deleted", () => {
  const workloads = new Workloads();
  workloads.set("Deployment", deployment("orders", 1));
  workloads.set("Deployment", deployment("web", 0));
  const { leases, removed } = programStates(LEASES, workloads);
  expect(leases.map(({ id }) => id)).toEqual(["ops/orders", "kube-system/kube-scheduler"]);
  expect(removed).toEqual([]);
  workloads.set("Deployment", deployment("orders", 0));
  expect(programStates(LEASES, workloads).removed).toEqual(["ops/orders"]);
  workloads.remove(deployment("orders", 0));
  expect(programStates([], workloads).removed).toEqual(["ops/orders"]);
  workloads.set("Deployment", deployment("orders", 1, "installed again"));
  expect(programStates([], workloads).removed).toEqual([]);
});
