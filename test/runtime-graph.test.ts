import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const root = new URL("..", import.meta.url);

/** Imports a module in a new process, and runs code with its `exports`. Returns the URLs of all loaded modules. */
async function graphOf(specifier: string, code = ""): Promise<string[]> {
  const script = `
    import { registerHooks } from "node:module";
    const loaded = [];
    registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
    const exports = await import(${JSON.stringify(specifier)});
    ${code}
    console.log(JSON.stringify(loaded));`;
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ["--conditions=stalewatch-source", "--input-type=module", "--eval", script],
    { cwd: root },
  );
  return JSON.parse(stdout) as string[];
}

const heavy =
  /node_modules\/(express|prom-client|@prometheus-io|@opentelemetry\/sdk|commander|@kubernetes\/client-node)/;

test.each(["stalewatch", "stalewatch/patterns"])(
  "%s loads no web server, metrics library, tracing SDK, command line or Kubernetes client",
  async (specifier) => {
    const loaded = await graphOf(specifier);
    expect(loaded.filter((url) => heavy.test(url))).toEqual([]);
    expect(loaded).toContain(new URL("src/library/controller/controller-group.ts", root).href);
  },
);

test("the same check finds a heavy module", async () => {
  const loaded = await graphOf("commander");
  expect(loaded.some((url) => heavy.test(url))).toBe(true);
});

const outsideLibrary = (loaded: string[]): string[] =>
  loaded.filter(
    (url) =>
      url.startsWith(new URL("src/", root).href) &&
      !/\/src\/(library\/|testing\/|race\/trial\/|formats\/(?:mask|log-lines)\/|index\.ts|client-node\.ts|patterns\.ts)/.test(
        url,
      ),
  );

test("a Manager that reconciles and serves all its routes loads nothing of the sidecar", async () => {
  const code = `
    const { Controller, Manager, resources } = exports;
    const { EmbeddedCluster } = await import("stalewatch/testing");
    await using cluster = await EmbeddedCluster.start();
    cluster.objects.create(resources.configMaps, { metadata: { name: "a" } });
    let reconciles = 0;
    const controllers = [new Controller("maps", { for: resources.configMaps, reconcile: () => void reconciles++ })];
    const address = "127.0.0.1:0";
    const listeners = { metricsBindAddress: address, healthProbeBindAddress: address, statusBindAddress: address };
    await using manager = new Manager({ controllers, cluster: cluster.connect(), ...listeners, env: { clock: cluster.clock } });
    void manager.run({ signal: new AbortController().signal });
    const { metrics, health, status } = await manager.whenListening();
    await cluster.settle();
    const api = ["caches", "queues", "requeues", "sync-period", "events?once"].map((path) => status + "/api/v1/" + path);
    for (const url of [metrics + "/metrics", health + "/readyz", status, ...api]) {
      const response = await fetch(url);
      if (!response.ok || reconciles === 0) throw new Error(url + ": " + (await response.text()));
      await response.text();
    }`;
  const loaded = await graphOf("stalewatch", code);
  expect(loaded).toContain(new URL("src/library/status/status-app.ts", root).href);
  expect(outsideLibrary(loaded)).toEqual([]);
});

test("the same check finds a module of the sidecar", async () => {
  expect(outsideLibrary(await graphOf("./src/lag/bounds.ts"))).not.toEqual([]);
});

test.each(["stalewatch", "./src/cli/commands/run.ts"])("%s loads nothing of the race detector", async (specifier) => {
  const loaded = await graphOf(specifier, 'await import("./src/cli/main.ts");');
  expect(loaded.filter((url) => url.includes("/src/race/"))).toEqual([]);
});
