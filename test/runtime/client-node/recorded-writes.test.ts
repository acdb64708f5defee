import { BatchV1Api, KubeConfig } from "@kubernetes/client-node";
import { expect, it, vi } from "vitest";
import type * as recordedWrites from "../../../src/runtime/client-node/recorded-writes.ts";

const cluster = { name: "a", server: "https://cluster.test", skipTLSVerify: false };

/** What a process has recorded is a state of the module. */
function load(): Promise<typeof recordedWrites> {
  vi.resetModules();
  return import("../../../src/runtime/client-node/recorded-writes.ts");
}

it("only a client of the returned KubeConfig counts as recording, also if the original is loaded later", async () => {
  const { hasRecordingClients, recordWrites } = await load();
  const original = new KubeConfig();
  const recorded = recordWrites(original);
  original.loadFromClusterAndUser(cluster, { name: "a" });
  original.makeApiClient(BatchV1Api);
  expect(hasRecordingClients()).toBe(false);
  expect(recorded.makeApiClient(BatchV1Api)).toBeInstanceOf(BatchV1Api);
  expect(hasRecordingClients()).toBe(true);
});

it("a KubeConfig that records already gets no second recorder", async () => {
  const { recordWrites } = await load();
  class Client {
    readonly configuration: { httpApi: unknown };

    constructor(configuration: { httpApi: unknown }) {
      this.configuration = configuration;
    }
  }
  const first = recordWrites({ makeApiClient: (type: typeof Client) => new type({ httpApi: {} }) });
  const { configuration } = first.makeApiClient(Client);
  const second = recordWrites({ makeApiClient: (type: typeof Client) => new type(configuration) });
  expect(second.makeApiClient(Client).configuration.httpApi).toBe(configuration.httpApi);
});
