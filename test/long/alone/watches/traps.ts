// Faults under which healing itself is the risk. Most need the controller in twin-operator.ts.
import { pause } from "../../../real/harness/index.ts";
import type { Fault } from "./faults.ts";

const SECRETS = "/api/v1/namespaces/large/secrets";
const MEGABYTES = 90;
/** The index function takes 10 ms for each, so the store falls 160 s behind. */
const SLOW_EVENTS = 16_000;

export const TRAPS: Readonly<Record<string, Fault>> = {
  "large-relist": {
    behindProxy: true,
    runsAlone: true,
    flags: ["--secrets=large"],
    async prepare({ cluster: { raw } }) {
      await raw.post("/api/v1/namespaces", { metadata: { name: "large" } });
      const data = { large: Buffer.alloc(1e6).toString("base64") };
      for (let count = 0; count < MEGABYTES; count += 1)
        await raw.post(SECRETS, { metadata: { name: `large-${count}` }, data });
    },
    // A lost event makes only a library list again.
    async cause({ cluster: { raw }, proxy }) {
      const watches = proxy.watchesOf(/^/, "secrets");
      for (const watch of watches) watch.freeze();
      await raw.post(SECRETS, { metadata: { name: "lost" } });
      await pause(3_000);
      for (const watch of watches) watch.thaw();
      await raw.post(SECRETS, { metadata: { name: "next" } });
    },
  },
  outage: {
    behindProxy: true,
    async cause({ proxy, network }) {
      // Young watches outlast the trial, and quiet ones are renewed.
      proxy.allowsBookmarks = false;
      network.cut();
      await pause(20_000);
      proxy.statusOfReads = 500;
      await pause(100_000);
    },
  },
  "late-from-start": { delayMs: 100_000, cause: () => pause(30_000) },
  "slow-store": {
    behindProxy: true,
    async prepare({ proxy }) {
      proxy.allowsCompression = false;
    },
    async cause(scene) {
      for (const watch of scene.proxy.watchesOf(/^/, "widgets")) watch.repeat('"name":"slow"', SLOW_EVENTS);
      await scene.each((program) => program.create("slow"));
    },
  },
  "blocked-index": { cause: (scene) => scene.each((program) => program.create("blocking")) },
};
