// Counts the objects that etcd returns and the calls of a conversion webhook, for programs with audits and for their twins.
// Each program caches the 100 Pods of one node out of 20,000, 3 of 2,000 ConfigMaps by a label, and 200 Widgets in an older version.
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  describeReal,
  eventually,
  freePort,
  OLDER_VERSIONS,
  pause,
  RealCluster,
  samplesOf,
  useKubernetes,
} from "../../real/harness/index.ts";
import { CI_KUBERNETES } from "../../real/harness/suites.ts";
import { CRDS, installWidgets, MINUTE_MS, Program } from "./watches/programs.ts";

const group = "example.com";
const name = "shop";
/** Long enough for the check of a quiet cache, and for several audits and compactions. */
const RUNS_MS = 200_000;
const PROGRAMS = {
  "go-twin": ["--mode=plain"],
  "go-audited": ["--mode=default", "--audit-every=20s"],
  "node-twin": ["--mode=client-node"],
  "node-audited": ["--mode=manager", "--audit-every=20s"],
};

type Reads = Record<"pods" | "configmaps" | "widgets" | "conversions", number>;

const metadataOf = (own: string, app: string) => ({ namespace: name, name: own, uid: randomUUID(), labels: { app } });

function storedObjects(): (readonly [string, object])[] {
  const pods = Array.from({ length: 20_000 }, (_, index) => {
    const spec = { nodeName: `node-${index % 200}`, containers: [{ name: "main", image: "app" }] };
    const pod = { apiVersion: "v1", kind: "Pod", metadata: metadataOf(`pod-${index}`, "shop"), spec };
    return [`pods/${name}/pod-${index}`, pod] as const;
  });
  const maps = Array.from({ length: 2_000 }, (_, index) => {
    const metadata = metadataOf(`map-${index}`, index < 3 ? "mine" : "other");
    return [`configmaps/${name}/map-${index}`, { apiVersion: "v1", kind: "ConfigMap", metadata }] as const;
  });
  return [...pods, ...maps];
}

/** Returns a function that counts its calls. */
async function installWebhook(stack: AsyncDisposableStack, cluster: RealCluster): Promise<() => number> {
  type Review = { request: { uid: string; desiredAPIVersion: string; objects: object[] } };
  let calls = 0;
  const { cert, key } = cluster.authority.issue("webhook");
  const convert = ({ request: { uid, desiredAPIVersion: apiVersion, objects } }: Review): string => {
    calls += 1;
    const convertedObjects = objects.map((object) => ({ ...object, apiVersion }));
    const response = { uid, convertedObjects, result: { status: "Success" } };
    return JSON.stringify({ apiVersion: "apiextensions.k8s.io/v1", kind: "ConversionReview", response });
  };
  const server = createServer({ cert, key }, (incoming, outgoing) => {
    outgoing.setHeader("content-type", "application/json");
    void json(incoming).then((review) => outgoing.end(convert(review as Review)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  stack.defer(() => server.close().closeAllConnections());
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const clientConfig = { url, caBundle: Buffer.from(cluster.authority.ca.cert).toString("base64") };
  const conversion = { strategy: "Webhook", webhook: { clientConfig, conversionReviewVersions: ["v1"] } };
  await cluster.raw.patch(`${CRDS}/widgets.${group}`, { spec: { conversion } });
  return () => calls;
}

async function readsSoFar({ raw }: RealCluster, conversions: number): Promise<Reads> {
  const lines = (await raw.exchange("GET", "/metrics")).body.toString().split("\n");
  // Older versions add the API group to the resource label.
  const fetched = (resource: string): number =>
    lines
      .filter((line) => line.startsWith("apiserver_storage_list_fetched_objects_total"))
      .filter((line) => line.includes(`resource="${resource}`) && !line.includes("watchcache"))
      .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
  return { pods: fetched("pods"), configmaps: fetched("configmaps"), widgets: fetched("widgets"), conversions };
}

function between(earlier: Reads, later: Reads): Reads {
  const entries = Object.entries(later).map(([what, count]) => [what, count - earlier[what as keyof Reads]]);
  return Object.fromEntries(entries);
}

describeReal("what audits make the control plane read", ["openssl", "etcd", "widget-operator"], () => {
  describe.each(OLDER_VERSIONS)("on Kubernetes %s", (version) => {
    useKubernetes(version);
    const stack = new AsyncDisposableStack();
    const results = new Map<string, { start: Reads; running: Reads; verified: number }>();

    beforeAll(async () => {
      // Since 1.34, the API server itself reads each type from etcd every few minutes, to check its watch cache.
      const ownChecks = version === CI_KUBERNETES ? ["--feature-gates=DetectCacheInconsistency=false"] : [];
      const args = ["--etcd-compaction-interval=30s", ...ownChecks];
      const cluster = stack.use(await RealCluster.start({ controllerManager: false, args }));
      await cluster.killApiServer();
      await cluster.writeAllToEtcd(storedObjects());
      await cluster.startApiServer();
      await installWidgets(cluster, group);
      const conversions = await installWebhook(stack, cluster);
      const writer = new Program({ cluster, name, group, flags: [], port: 0 });
      await writer.install();
      for (let index = 1; index < 200; index += 1) await writer.create(`widget-${index}`);
      await eventually("the watch cache has converted the Widgets", async () => {
        const { items } = await cluster.raw.get<{ items: object[] }>(`/apis/${group}/v1/widgets?resourceVersion=0`);
        return items.length === 200;
      });
      for (const [kind, flags] of Object.entries(PROGRAMS)) {
        await using program = new Program({
          cluster,
          name,
          group,
          flags: [...flags, "--filters"],
          port: await freePort(),
        });
        const before = await readsSoFar(cluster, conversions());
        await program.start(cluster.kubeconfig());
        await eventually(`${kind} reconciles`, () => program.hasSeen("first"), { timeoutMs: 2 * MINUTE_MS });
        const started = await readsSoFar(cluster, conversions());
        await pause(RUNS_MS);
        const running = between(started, await readsSoFar(cluster, conversions()));
        const verified = samplesOf(await program.metrics(), "stalewatch_cache_verified_timestamp_seconds", {}).length;
        results.set(kind, { start: between(before, started), running, verified });
      }
      console.log(version, JSON.stringify(Object.fromEntries(results), undefined, 1));
    }, 30 * MINUTE_MS);
    afterAll(() => stack.disposeAsync());

    describe.each(["go", "node"])("in %s", (language) => {
      const resultOf = (kind: string) => results.get(`${language}-${kind}`) ?? expect.unreachable();

      test("all three caches are verified", () => {
        expect(resultOf("audited").verified).toBe(3);
      });

      if (version === CI_KUBERNETES) {
        test("audits read nothing beyond what the twin reads", () => {
          const { start, running } = resultOf("audited");
          expect({ start, running }).toEqual({ start: resultOf("twin").start, running: resultOf("twin").running });
        });
      } else {
        test("etcd scans the Pods at most once", () => {
          expect(resultOf("audited").running.pods).toBeLessThan(2 * 20_000);
        });
      }
    });
  });
});
