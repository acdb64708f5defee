import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Controller } from "../../../src/library/controller/index.ts";
import { Manager, type ManagerOptions } from "../../../src/library/manager/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type Run, runs } from "../controller/objects.ts";

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  cluster.register({ ...runs });
});
afterEach(() => cluster[Symbol.asyncDispose]());

const runner = (): Controller<Run> => new Controller("runner", { for: runs, reconcile: () => {} });

async function run(options: Partial<ManagerOptions>): Promise<void> {
  const manager = new Manager({ controllers: [runner()], cluster: cluster.connect(), ...options });
  await manager.run({ signal: AbortSignal.abort() });
}

test.each<[string, object, string]>([
  [
    "an invalid address",
    { healthProbeBindAddress: "8081" },
    'healthProbeBindAddress: invalid address "8081": use a format like "127.0.0.1:8080", "[::1]:8080" or ":8080", or "0" to turn the listener off',
  ],
  ["an empty list of controllers", { controllers: [] }, "Manager has no controllers: pass at least one"],
  [
    "two controllers with one name",
    { controllers: [runner(), runner()] },
    "two controllers have the name runner: rename one of them",
  ],
  [
    "a misspelled option",
    { metricBindAddress: ":0" },
    "unknown option metricBindAddress: did you mean metricsBindAddress?",
  ],
  [
    "a registry that is none",
    { metricsBindAddress: "127.0.0.1:0", registries: [{}] },
    'cannot attach a metrics registry with content type "undefined"',
  ],
])("rejects %s", async (_name, options, message) => {
  await expect(run({})).resolves.toBeUndefined();
  await expect(run(options)).rejects.toThrow(message);
});

test("names the option of a port in use", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  const address = `127.0.0.1:${(other.address() as AddressInfo).port}`;
  const message = `metricsBindAddress: ${address} is already in use: stop the other process, or use another port`;
  await expect(run({ metricsBindAddress: address })).rejects.toThrow(message);
  other.close();
  await once(other, "close");
  await run({ metricsBindAddress: address });
});

test("a process that does not await run fails with its error", () => {
  const script = `
    import { Controller, Manager, resources } from "stalewatch";
    import { EmbeddedCluster } from "stalewatch/testing";
    const cluster = (await EmbeddedCluster.start()).connect();
    const controllers = [new Controller("runner", { for: resources.jobs, reconcile() {} })];
    void new Manager({ controllers, cluster, metricsBindAddress: "nowhere" }).run({ signal: new AbortController().signal });`;
  const node = ["--conditions=stalewatch-source", "--input-type=module", "--eval", script];
  const { status, stderr } = spawnSync(process.execPath, node, { encoding: "utf8" });
  expect(status).toBe(1);
  expect(stderr).toContain('metricsBindAddress: invalid address "nowhere"');
});
