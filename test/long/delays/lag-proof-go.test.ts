import { beforeAll, describe, expect, test } from "vitest";
import { clusterTools, DelayingProxy, describeReal, RealCluster, samplesOf } from "../../real/harness/index.ts";
import { startProgram } from "./lag-proof/go-programs.ts";
import {
  DELAY_SECONDS,
  FROZEN_AT_MOST_SECONDS,
  type GoProof,
  goProofTable,
  proveGoPrograms,
  type ViewResult,
  VIEWS,
} from "./lag-proof/go-proof.ts";
import type { CheckedReading } from "./lag-proof/proof.ts";

/** Default of --lag-budget. */
const BUDGET_SECONDS = 30;
const PATIENCE = { timeout: 60_000, interval: 200 };

const isAlarm = ({ reading }: CheckedReading): boolean => !["fresh", "following", "unknown"].includes(reading.state);

/** Arguments of resync-peer, and the namespace, label selector and field selector of each of its informers. */
const SCOPES: readonly (readonly [string, readonly string[]])[] = [
  ["--namespaces=", ["||"]],
  ["--namespaces=orders", ["orders||"]],
  ["--namespaces= --selector=tier=gold,!old", ["|!old,tier=gold|"]],
  ["--namespaces= --field-selector=metadata.name!=a", ["||metadata.name!=a"]],
  ["--namespaces= --field-selector=metadata.namespace=shop", ["shop||metadata.namespace=shop"]],
  ["--namespaces=a,b --selector=c --more-informers", ["a|c|", "a|c|", "a|c|", "b|c|", "b|c|", "b|c|"]],
];

function scopesOn(page: string): string[] {
  const series =
    /^stalewatch_cache_scope_info\{cache_namespace="(.*?)",field_selector="(.*?)".*label_selector="(.*?)"/gm;
  return [...page.matchAll(series)]
    .map(([, namespace, fields, labels]) => `${namespace}|${labels}|${fields}`)
    .toSorted();
}

describeReal("the scope that cacheversions.go exports", [...clusterTools, "resync-peer"], () => {
  let cluster: RealCluster;
  let proxy: DelayingProxy;

  beforeAll(async () => {
    cluster = await RealCluster.start({ controllerManager: false });
    proxy = await DelayingProxy.start(cluster, { resource: "configmaps", delayMs: 0 });
    return async () => {
      await proxy.stop();
      await cluster.stop();
    };
  });

  describe.each(["HTTP/2", "HTTP/1.1"])("over %s", (protocol) => {
    test.each(SCOPES)("with %s", async (args, scopes) => {
      await using stack = new AsyncDisposableStack();
      const { server } = protocol === "HTTP/2" ? cluster : proxy;
      const program = { name: "scoped", args: args.split(" ") };
      const url = new URL("/metrics", await startProgram(stack, cluster, server, program));
      const scrape = async (): Promise<string> => (await fetch(url)).text();
      await expect.poll(async () => scopesOn(await scrape()), PATIENCE).toEqual(scopes);
      const versions = async (): Promise<number[]> => samplesOf(await scrape(), "informer_store_resource_version");
      await expect.poll(versions, PATIENCE).toHaveLength(scopes.length);
      const canceled = samplesOf(await scrape(), "rest_client_requests_total", { code: "<error>" });
      // An informer that is removed may cancel a request too.
      if (scopes.length === 1) expect(canceled).toEqual(protocol === "HTTP/2" ? [] : [1]);
    });
  });
});

describeReal("the lag of Go programs", [...clusterTools, "kube-scheduler", "resync-peer", "prometheus"], () => {
  let proof: GoProof;

  beforeAll(async () => {
    proof = await proveGoPrograms();
    console.log(goProofTable(proof.results));
  }, 900_000);

  describe.each(VIEWS)("$program.name with $flag", ({ program, flag }) => {
    const result = (): ViewResult => proof.results.find((it) => it.program === program && it.flag === flag)!;

    test("every informer is measured, and none that was removed", () => {
      const { outside, ofOthers } = result();
      expect(new Set(outside.map(({ reading }) => reading.name)).size).toBe(program.informers);
      expect(ofOthers.length > 0).toBe(program.name === "kube-scheduler");
    });

    test("every informer receives events of the scope that its true lag is computed from", () => {
      expect(result().receivers.size).toBe(program.informers);
    });

    test("every reported range contains the true lag", () => {
      const { outside, delayed, frozen, ofOthers } = result();
      expect(Math.max(...delayed.map(({ truth }) => truth.least))).toBeGreaterThan(DELAY_SECONDS / 2);
      expect([...outside, ...delayed, ...frozen, ...ofOthers].filter(({ contained }) => !contained)).toEqual([]);
    });

    test("changes outside the filter, a short delay and the other caches raise nothing", () => {
      const { outside, delayed, ofOthers, unfilteredLagSeconds } = result();
      expect(unfilteredLagSeconds > BUDGET_SECONDS).toBe(program.isFiltered);
      expect([...outside, ...delayed, ...ofOthers].filter(isAlarm)).toEqual([]);
    });

    test("a frozen watch is stalled within four minutes, and lagging before only if its filter is known", () => {
      const { stalledAfterSeconds = Infinity, frozen } = result();
      expect(stalledAfterSeconds).toBeLessThanOrEqual(FROZEN_AT_MOST_SECONDS);
      expect(frozen.some(({ reading }) => reading.state === "lagging")).toBe(program.name !== "factory");
    });
  });

  test("lag --exit-code finds only the frozen watches", () => {
    const { outside, frozen } = proof.outcomes;
    // Between two bookmarks, a cache of unknown scope can be unknown if only objects outside its filter change.
    expect([outside.code, frozen.code]).toEqual([outside.hasUnknown ? 1 : 0, 10]);
  });
});
