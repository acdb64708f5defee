import type { Env } from "../src/library/base/index.ts";
import { Controller, ControllerGroup } from "../src/library/controller/index.ts";
import { KubeClient, resources } from "../src/library/kube/index.ts";
import { createLog, PrometheusMeter, startOpenTelemetry } from "../src/library/telemetry/index.ts";
import { catalog } from "../src/sidecar/index.ts";
import { EmbeddedCluster } from "../src/testing/index.ts";
import { type Benchmark, compare, median } from "./benchmark.ts";

const OBJECTS = 1_000;
const LAPS = 60;
const WARM_UP_LAPS = 10;
const ROUNDS = 5;

/** Measures the cost of telemetry for an empty reconcile, configured like `run` without a trace endpoint. */
export const reconcileTelemetry: Benchmark = {
  name: "reconcile-telemetry",
  async run() {
    const { tracer } = await startOpenTelemetry({ variables: {}, version: "0.0.0" });
    const log = createLog({ level: "info", format: "json", write: () => {} });
    const without: number[] = [];
    const measured: number[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      without.push(await cpuPerReconcile({}));
      measured.push(await cpuPerReconcile({ meter: new PrometheusMeter({ catalog }), tracer, log }));
    }
    const peer = { peer: "no telemetry", peerValue: median(without), goal: 1.5 };
    return [
      compare({ name: "CPU per empty reconcile, no trace endpoint", unit: "us", ours: median(measured), ...peer }),
    ];
  },
};

/** CPU time per reconcile in microseconds, including the queue. */
async function cpuPerReconcile(env: Partial<Env>): Promise<number> {
  await using cluster = await EmbeddedCluster.start();
  const names = Array.from({ length: OBJECTS }, (_, index) => `object-${index}`);
  for (const name of names) cluster.objects.create(resources.configMaps, { metadata: { name, namespace: "bench" } });
  let reconciles = 0;
  let lapDone: (() => void) | undefined;
  const controller = new Controller("bench", {
    for: resources.configMaps,
    reconcile() {
      reconciles += 1;
      if (reconciles % OBJECTS === 0) lapDone?.();
    },
  });
  const lap = async (): Promise<void> => {
    const done = new Promise<void>((resolve) => (lapDone = resolve));
    for (const name of names) controller.enqueue({ namespace: "bench", name });
    await done;
  };

  const stop = new AbortController();
  // Uses the system clock, because real timers are part of the cost.
  const client = new KubeClient({ transport: cluster.transport() });
  const manager = new ControllerGroup({ controllers: [controller], syncPeriod: 0 });
  const filled = new Promise<void>((resolve) => (lapDone = resolve));
  const running = manager.run({ signal: stop.signal, client, env });
  await filled;
  for (let laps = 0; laps < WARM_UP_LAPS; laps += 1) await lap();
  const before = process.cpuUsage();
  for (let laps = 0; laps < LAPS; laps += 1) await lap();
  const used = process.cpuUsage(before);
  stop.abort();
  await running;
  return (used.user + used.system) / (LAPS * OBJECTS);
}
