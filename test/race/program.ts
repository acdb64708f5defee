// Usage: node program.ts RACE true|false. Runs one of the controllers in a process, with or without its gate.
import { stopOnSignals } from "stalewatch";
import { managerOf, RACES } from "./controllers.ts";

const [name, hasGate] = process.argv.slice(2);
const addresses = { metricsBindAddress: "0", healthProbeBindAddress: "0" };
await managerOf(RACES[name as keyof typeof RACES], hasGate === "true", addresses).run({ signal: stopOnSignals() });
