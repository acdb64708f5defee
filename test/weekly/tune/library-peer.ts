// Does what tools/real-components/cmd/resync-peer does, with this library and the same flags.
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { parseDuration } from "../../../src/runtime/base/index.ts";
import { Controller, Manager, resources, stopOnSignals } from "../../../src/index.ts";

const { values } = parseArgs({ strict: false });
const controller = new Controller("invoices", {
  for: { resource: resources.configMaps, scope: { namespace: "orders" } },
  concurrency: Number(values["workers"]),
  reconcile: () => sleep(parseDuration(String(values["reconcile-time"]))),
});
await new Manager({
  controllers: [controller],
  syncPeriod: String(values["sync-period"]),
  metricsBindAddress: String(values["metrics-bind-address"]),
  healthProbeBindAddress: "0",
}).run({ signal: stopOnSignals() });
