import manifest from "../../../../package.json" with { type: "json" };
import type { Shell } from "./machine.ts";

/** Each entry point, once with import and once with require. */
export const loads: readonly string[] = Object.keys(manifest.exports).flatMap((path) => {
  const name = `stalewatch${path.slice(1)}`;
  return path === "./package.json" ? [] : [`import("${name}")`, `require("${name}")`];
});

/** Returns "loaded" for each of `loads`, or the code and the message of its error. */
export function loadEntryPoints(shell: Shell): Promise<string[]> {
  return Promise.all(
    loads.map((load) => {
      const script = `(async () => ${load})().then(
        (names) => process.stdout.write(Object.keys(names).length > 1 ? "loaded" : "no exports"),
        (error) => process.stdout.write(error.code + " " + error.message))`;
      return shell.output("node", "-e", script);
    }),
  );
}

/** Runs a controller against the embedded API server, and returns the keys that it reconciled. */
export function runController(shell: Shell): Promise<string> {
  const script = `
    import { Controller, Manager, resources } from "stalewatch";
    import { EmbeddedCluster } from "stalewatch/testing";
    const cluster = await EmbeddedCluster.start();
    cluster.objects.create(resources.configMaps, { metadata: { namespace: "default", name: "one" } });
    const stop = new AbortController();
    const reconcile = ({ object }) => {
      console.log(object.metadata.namespace + "/" + object.metadata.name);
      setImmediate(() => stop.abort());
    };
    const controllers = [new Controller("one", { for: resources.configMaps, reconcile })];
    await new Manager({ controllers, cluster: cluster.connect(), metricsBindAddress: "127.0.0.1:0" }).run(stop);
    await cluster[Symbol.asyncDispose]();`;
  return shell.output("node", "--input-type=module", "-e", script);
}
