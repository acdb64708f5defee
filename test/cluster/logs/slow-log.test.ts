import { expect, it } from "vitest";
import { askCluster } from "../../../src/reports/index.ts";
import type { ControllerView } from "../../../src/controllers/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { withLogs } from "./kubelet.ts";
import { addOperator, registerRoles } from "./operators.ts";

/** The row of a healthy operator that renews its Lease while the command waits for a log that never comes. */
async function rowWith(logTimeoutMs: number | undefined): Promise<ControllerView | undefined> {
  await using cluster = await EmbeddedCluster.start();
  const { clock, objects } = cluster;
  registerRoles(cluster);
  const { pod } = addOperator(cluster, "widget-operator");
  await cluster.settle({ advance: 600_000 });
  const metadata = { namespace: "ops", name: "widget-operator-leader-election" };
  const renewed = (): object => ({ renewTime: new Date(clock.now()).toISOString() });
  const spec = { holderIdentity: `${pod}_1`, leaseDurationSeconds: 15, ...renewed() };
  objects.create(resources.leases, { metadata, spec });
  const options = {
    cluster: { server: "embedded", transport: withLogs(() => "hangs", cluster.transport()) },
    namespaces: [],
    timeoutMs: 30_000,
    env: { clock },
    inspect: { logTimeoutMs, readMetrics: undefined, named: undefined },
  };
  const report = askCluster("controllers", options, (reports) => reports.controllers({ limit: 1 }));
  for (let seconds = 0; seconds < 80; seconds += 2) {
    objects.patch(resources.leases, metadata, { spec: renewed() });
    await cluster.settle({ advance: 2_000 });
  }
  return (await report).controllers.find(({ name }) => name === "widget-operator");
}

it("a slow log leaves the row of a command as it is without the log", async () => {
  const without = await rowWith(undefined);
  expect(without).toMatchObject({ status: "ok", finding: null });
  const said = "Its log was not checked: the kubelet did not send it";
  const evidence = expect.arrayContaining([...(without?.evidence ?? []), said]);
  expect(await rowWith(60_000)).toEqual({ ...without, noLog: "Unavailable", evidence });
});
