// A controller of the library with a known load, which changes no object. Its one worker needs a second for each ConfigMap in the namespace
// "beats", and requeues it after 5 s. In that second, it sends one request, which fails with 409.
import { setTimeout } from "node:timers/promises";
import {
  Controller,
  defineInterval,
  isAlreadyExists,
  Manager,
  resources,
  stopOnSignals,
} from "../../../../src/index.ts";

const Beat = defineInterval({ name: "Beat", type: "wait", duration: "5s" });

const controller = new Controller("beat", {
  for: { resource: resources.configMaps, scope: { namespace: "beats" } },
  concurrency: 1,
  intervals: [Beat],
  async reconcile({ object, write, requeue }) {
    const second = setTimeout(1_000);
    await write.create(resources.configMaps, { metadata: { name: object.metadata.name } }).catch((error: unknown) => {
      if (!isAlreadyExists(error)) throw error;
    });
    await second;
    return requeue.after(Beat);
  },
});

const { METRICS = "0", STATUS = "0" } = process.env;
const addresses = { metricsBindAddress: METRICS, statusBindAddress: STATUS, healthProbeBindAddress: "0" };
await new Manager({ controllers: [controller], syncPeriod: "1h", ...addresses }).run({ signal: stopOnSignals() });
