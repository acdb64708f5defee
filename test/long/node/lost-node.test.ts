// Runs after the other suites, because it pauses their kubelet.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { eventually, pause } from "../../real/harness/index.ts";
import { NODE_NAME } from "../../real/harness/node/index.ts";
import { runAsPrinted } from "../../real/node/faults/printed.ts";
import { type Reports, SOURCES, startSources } from "../../real/node/faults/sources.ts";
import { NodeNamespace, PATIENCE, WORKS } from "../../real/node/node-namespace.ts";
import { useSharedNode } from "./shared-node.ts";

const LEASE = `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${NODE_NAME}`;
/** Longer than the node controller, the eviction and the grace period take together. */
const THRESHOLDS = [{ check: "pod-not-terminating", warning: "3m" }];

const node = useSharedNode();

test("a lost node is one cause, as old as its last heartbeat, also after its pods are evicted", async () => {
  await using running = new AsyncDisposableStack();
  const thresholds = join(node().directory, "lost-node.yaml");
  writeFileSync(thresholds, JSON.stringify(THRESHOLDS));
  const askAll = await startSources(node(), running, `--thresholds=${thresholds}`);
  const ask = async (): Promise<Reports> => {
    const reports = await askAll();
    for (const source of SOURCES) reports[source] = reports[source].filter(({ object }) => object.namespace === "shop");
    return reports;
  };
  const shop = await NodeNamespace.create(node(), "shop");
  await shop.createJob("running", { script: WORKS });
  await shop.podIn("Running");
  await eventually("the kubelet has a Lease", () => node().raw.get(LEASE), PATIENCE);
  using _paused = await node().pauseKubelet();
  await shop.createJob("new");
  const isLost = async (): Promise<boolean> => (await shop.kubectl("get", "node", NODE_NAME)).includes("NotReady");
  await eventually("the node is lost", isLost, { ...PATIENCE, everyMs: 2_000 });
  // The node controller evicts nothing while all nodes are lost.
  await shop.kubectl("taint", "node", NODE_NAME, "example.com/lost:NoExecute");
  const areStuck = async (): Promise<boolean> =>
    (await ask()).list.filter(({ state }) => state === "stuck").length === 2;
  await eventually("both Jobs are stuck", areStuck, { timeoutMs: 420_000, everyMs: 20_000 });
  await pause(15_000); // a recording ends with its last line
  const reports = await ask();

  const lease = await node().raw.get(LEASE);
  const since = `${lease["spec"].renewTime.slice(0, 19)}Z`;
  const lost = { reason: "NodeLost", state: "stuck", severity: "warning", cause: `node ${NODE_NAME}`, since };
  const { recording, ...others } = reports;
  expect(others).toMatchObject({ list: [lost, lost], dump: [lost, lost], sidecar: [lost, lost] });
  // A recording has no Leases of nodes, and counts from when the pods showed the loss.
  const named = { reason: lost.reason, cause: lost.cause };
  expect(recording).toMatchObject([named, named]);
  const advice = await runAsPrinted(node(), reports.list[0]?.next[0]?.command ?? "");
  expect(advice).toEqual({ code: 0, output: expect.stringContaining("NotReady") as string });
});
