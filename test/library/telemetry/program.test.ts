import { Registry } from "prom-client";
import { afterEach, describe, expect, test, vi } from "vitest";
import { InformerController } from "../../../src/client-node.ts";
import { Controller, Manager, resources } from "../../../src/index.ts";
import { noopLog } from "../../../src/library/base/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

type Named = { program?: string };
import { fixedInformer } from "../client-node/application.ts";

const NAMES = ["backup", "restore"];

afterEach(() => void vi.unstubAllEnvs());

async function pageOfManager(named: Named): Promise<string> {
  await using cluster = await EmbeddedCluster.start();
  cluster.faults.unreachable(true);
  await using manager = new Manager({
    ...named,
    controllers: NAMES.map((name) => new Controller(name, { for: resources.jobs, reconcile() {} })),
    cluster: cluster.connect(),
    leaderElection: { lease: { name: "lease" } },
    metricsBindAddress: "127.0.0.1:0",
    env: { clock: cluster.clock, log: noopLog },
  });
  void manager.run(new AbortController());
  const { metrics } = await manager.whenListening();
  return await (await fetch(`${metrics}/metrics`)).text();
}

/** Only the second controller gets the option. */
function pageOfAdapter(named: Named): Promise<string> {
  const registry = new Registry();
  for (const [index, name] of NAMES.entries())
    void new InformerController(name, { for: fixedInformer(), registry, reconcile() {}, ...(index === 1 && named) });
  return registry.metrics();
}

describe.each([
  ["a Manager", pageOfManager],
  ["an InformerController", pageOfAdapter],
])("before its caches have synced, %s has one name", (_, pageOf) => {
  test.each([
    ["its first controller", {}, "", "backup"],
    ["OTEL_SERVICE_NAME", {}, "archive", "archive"],
    ["the option", { program: "vault" }, "archive", "vault"],
  ])("from %s", async (_source, named, variable, expected) => {
    vi.stubEnv("OTEL_SERVICE_NAME", variable);
    const series = (await pageOf(named)).match(/^stalewatch_program_info.*/gm);
    expect(series).toEqual([`stalewatch_program_info{program="${expected}"} 1`]);
  });
});
