// What a process has recorded is a state of its modules, so vitest.config.ts gives this file its own.
import { BatchV1Api, KubeConfig } from "@kubernetes/client-node";
import { expect, it } from "vitest";
import { hasRecordingClients, recordWrites } from "../../../src/library/client-node/recorded-writes.ts";

const cluster = { name: "a", server: "https://cluster.test", skipTLSVerify: false };

it("only a client of the returned KubeConfig counts as recording, also if the original is loaded later", () => {
  const original = new KubeConfig();
  const recorded = recordWrites(original);
  original.loadFromClusterAndUser(cluster, { name: "a" });
  original.makeApiClient(BatchV1Api);
  expect(hasRecordingClients()).toBe(false);
  expect(recorded.makeApiClient(BatchV1Api)).toBeInstanceOf(BatchV1Api);
  expect(hasRecordingClients()).toBe(true);
});

it("a KubeConfig that records already gets no second recorder", () => {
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
