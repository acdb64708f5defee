// Applies the same objects to a real node and to the simulation of a trial, on both of its API servers, and compares
// the results.
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { ControlPlane } from "../../../src/race/local/control-plane.ts";
import { UNROUTED_RANGE } from "../../../src/race/local/service-range.ts";
import { Api, pathOf, type TrialCluster } from "../../../src/race/trial/index.ts";
import { Mirror } from "../../../src/race/trial/cluster/mirror.ts";
import { simulate, withNamespaceDefaults } from "../../../src/race/trial/simulation/index.ts";
import { systemClock } from "../../../src/library/base/index.ts";
import { loadCluster } from "../../../src/library/kube/index.ts";
import { openEmbedded } from "../../../src/testing/index.ts";
import { requireTool } from "../harness/index.ts";
import type { RealNode } from "../harness/node/index.ts";
import { PATIENCE } from "./node-namespace.ts";
import { CASES, type Place, VOLUME } from "./simulation-cases.ts";
import { DIFFERENCES, linesOf, TYPES } from "./simulation-lines.ts";

const REFERENCE = readFileSync(new URL("../../../docs/reference/race.md", import.meta.url), "utf8");
const WAIT = { timeout: PATIENCE.timeoutMs, interval: 500 };

async function simulated({ transport }: TrialCluster, signal: AbortSignal): Promise<{ api: Api; mirror: Mirror }> {
  const api = new Api(withNamespaceDefaults(new Api(transport, systemClock, signal)), systemClock, signal);
  const mirror = new Mirror(api, undefined, signal);
  simulate(api, mirror, { managedTypes: new Set(), clock: systemClock, signal });
  await Promise.all(
    [...Object.values(TYPES), { ...TYPES.pods, resource: "namespaces" }].map((type) => mirror.follow(type)),
  );
  return { api, mirror };
}

function placeIn(api: Api, namespace: string): Place {
  return {
    create: (type, object) => api.require("POST", pathOf(TYPES[type], namespace), object),
    patch: (type, name, patch) => api.require("PATCH", pathOf(TYPES[type], namespace, name), patch),
    delete: (type, name, options) => api.require("DELETE", pathOf(TYPES[type], namespace, name), options),
    deleteNamespace: () => api.require("DELETE", `/api/v1/namespaces/${namespace}`),
  };
}

export function describeSimulationContract(node: () => RealNode): void {
  describe("the simulation of a trial", () => {
    const stack = new AsyncDisposableStack();
    const stop = new AbortController();
    const seen = new Set<RegExp>();
    let real: Api;
    let simulations: Record<string, { api: Api; mirror: Mirror }>;

    beforeAll(async () => {
      const binaries = { etcd: requireTool("etcd"), "kube-apiserver": requireTool("kube-apiserver") };
      const plane = stack.use(new ControlPlane(binaries, UNROUTED_RANGE));
      real = new Api(stack.use(await loadCluster({ kubeconfig: node().kubeconfig() })).transport, systemClock);
      await real.require("POST", "/api/v1/persistentvolumes", VOLUME);
      simulations = {
        embedded: await simulated(stack.use(await openEmbedded([], systemClock)), stop.signal),
        "kube-apiserver": await simulated(await plane.openRun([], stop.signal), stop.signal),
      };
    }, 300_000);
    afterAll(async () => {
      stop.abort();
      await stack.disposeAsync();
    });

    /** Fails unless the node shows these lines, and each simulation differs from it only on purpose. */
    async function expectAgreement(namespace: string, shows: readonly string[]): Promise<void> {
      const expected = await linesOf(real, namespace);
      expect(expected).toEqual(expect.arrayContaining([...shows]));
      const differing: string[] = [];
      for (const [server, { api, mirror }] of Object.entries(simulations)) {
        const actual = await linesOf(api, namespace);
        expect(mirror.failure).toBeUndefined();
        differing.push(...expected.filter((line) => !actual.includes(line)).map((line) => `${server} lacks ${line}`));
        differing.push(...actual.filter((line) => !expected.includes(line)).map((line) => `${server} has ${line}`));
      }
      expect(differing.filter((line) => !DIFFERENCES.some(({ lines }) => lines.test(line)))).toEqual([]);
      for (const { lines } of DIFFERENCES) if (differing.some((line) => lines.test(line))) seen.add(lines);
    }

    test.concurrent.each(Object.entries(CASES))(
      "agrees with it on %s",
      { timeout: 600_000 },
      async (namespace, steps) => {
        const apis = [real, ...Object.values(simulations).map(({ api }) => api)];
        for (const api of apis) await api.require("POST", "/api/v1/namespaces", { metadata: { name: namespace } });
        await vi.waitFor(
          () => expectAgreement(namespace, ["serviceaccounts/default", "configmaps/kube-root-ca.crt"]),
          WAIT,
        );
        for (const { change, shows } of steps) {
          await Promise.all(apis.map((api) => change(placeIn(api, namespace))));
          await vi.waitFor(() => expectAgreement(namespace, shows), WAIT);
        }
      },
    );

    test("differs in each way that is listed, and the reference says so", () => {
      expect(DIFFERENCES.filter(({ lines }) => !seen.has(lines))).toEqual([]);
      expect(DIFFERENCES.filter(({ reference }) => !REFERENCE.includes(reference))).toEqual([]);
    });
  });
}
