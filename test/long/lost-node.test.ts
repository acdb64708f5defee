import { expect, test } from "vitest";
import type { Finding } from "../../src/monitor/findings/index.ts";
import { eventually, stalewatch } from "../real/harness/index.ts";
import { NODE_NAME, useNode } from "../real/harness/node/index.ts";
import { runAsPrinted } from "../real/node/faults/printed.ts";
import { NodeNamespace, PATIENCE, WORKS } from "../real/node/node-namespace.ts";

const LEASE = `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${NODE_NAME}`;

const node = useNode();

test("a lost node is one cause, as old as its last heartbeat, also after its pods are evicted", async () => {
  const shop = await NodeNamespace.create(node(), "shop");
  await shop.createJob("running", { script: WORKS });
  await shop.podIn("Running");
  await eventually("the kubelet has a Lease", () => node().raw.get(LEASE), PATIENCE);
  using _paused = await node().pauseKubelet();
  await shop.createJob("new");
  const areEvicted = async (): Promise<boolean> =>
    (await shop.pods()).filter(({ metadata }) => "deletionTimestamp" in metadata).length === 2;
  await eventually("both pods are evicted", areEvicted, { timeoutMs: 600_000, everyMs: 2_000 });

  const lease = await node().raw.get(LEASE);
  const { stdout } = await stalewatch("jobs", "-n", "shop", "-o", "json", `--kubeconfig=${node().kubeconfig()}`);
  const { findings } = JSON.parse(stdout) as { findings: Finding[] };
  const since = `${lease["spec"].renewTime.slice(0, 19)}Z`;
  const lost = { reason: "NodeLost", state: "stuck", severity: "warning", cause: `node ${NODE_NAME}`, since };
  expect(findings).toMatchObject([lost, lost]);
  const advice = await runAsPrinted(node(), findings[0]?.next[0]?.command ?? "");
  expect(advice).toEqual({ code: 0, output: expect.stringContaining("NotReady") as string });
});
