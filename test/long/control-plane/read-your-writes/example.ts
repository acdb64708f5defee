import { Controller, ControllerGroup } from "../../../../src/library/controller/index.ts";
import { KubeClient, loadCluster, resources } from "../../../../src/library/kube/index.ts";
import { PrometheusMeter } from "../../../../src/library/telemetry/index.ts";
import { catalog } from "../../../../src/sidecar/index.ts";
import { type ClusterAccess, DelayingProxy, eventually, sampleOf, samplesOf } from "../../../real/harness/index.ts";
import { forEach, jobNames } from "../../../real/jobs.ts";

export const owners = 400;

interface Outcome {
  /** Number of children on the API server by owner UID. */
  children: Map<string, number>;
  page: string;
}

/**
 * Runs a controller that creates one child per owner and then updates the owner. The update triggers a reconcile immediately, but the child
 * reaches the cache half a second later.
 */
export async function runExample(access: ClusterAccess, featureGates: string): Promise<Outcome> {
  await using proxy = await DelayingProxy.start(access, { resource: "leases", delayMs: 500 });
  await using cluster = await loadCluster({ kubeconfig: access.kubeconfig({ server: proxy.server }) });
  const namespace = await access.namespace("own-writes");
  const scope = { namespace, labelSelector: "example=owner" };
  const meter = new PrometheusMeter({ catalog, processMetrics: false });
  const marked = new Map<string, () => void>();
  const controller = new Controller("example", {
    for: { resource: resources.configMaps, scope },
    owns: [{ resource: resources.leases, scope: { namespace } }],
    concurrency: 16,
    async reconcile({ object, cached, write }) {
      // On a busy machine, the reconcile that created the child may have failed afterwards.
      if (cached(resources.leases).ownedBy(object).length > 0) return marked.get(object.metadata.name)?.();
      await write.create(resources.leases, { metadata: { generateName: "child-" }, spec: {} });
      const mark = { metadata: { annotations: { "example.com/child": "made" } } };
      await write.patch(resources.configMaps, object.metadata, { type: "merge", body: mark });
      marked.get(object.metadata.name)?.();
    },
  });
  const client = new KubeClient({ transport: cluster.transport, qps: 1_000, burst: 1_000, env: { meter } });
  const stop = new AbortController();
  const manager = new ControllerGroup({ controllers: [controller], featureGates });
  const running = manager.run({ signal: stop.signal, client, env: { meter } });

  const names = jobNames(owners);
  // Limits the number of owners in progress to the number of workers, so that no update waits in the queue until the child has arrived.
  const startOne = async (name: string): Promise<void> => {
    const made = new Promise<void>((resolve) => marked.set(name, resolve));
    await createOwner(access, namespace, name);
    await made;
  };
  await forEach(names, startOne, { atOnce: 8 });
  await eventually("every owner has a child", async () => (await childrenOf(access, namespace)).size === owners);
  // Reconciles every owner again, which must not create another child.
  const path = `/api/v1/namespaces/${namespace}/configmaps`;
  await forEach(names, (name) => access.raw.patch(`${path}/${name}`, { data: { evaluate: "again" } }));
  await eventually("every owner was reconciled again", async () => {
    const versions = (await access.raw.get(path)).items?.map(({ metadata }) => Number(metadata.resourceVersion)) ?? [];
    const page = (await meter.scrape()).body.toString();
    const seen = sampleOf(page, "store_resource_version", { resource: "configmaps" });
    return seen >= Math.max(...versions) && idle(page);
  });
  stop.abort();
  await running;
  return { children: await childrenOf(access, namespace), page: (await meter.scrape()).body.toString() };
}

function idle(page: string): boolean {
  const labels = { controller: "example" };
  const active = sampleOf(page, "controller_runtime_active_workers", labels);
  const depths = samplesOf(page, "workqueue_depth", labels); // one per priority
  return active === 0 && depths.length > 0 && depths.every((depth) => depth === 0);
}

async function createOwner(access: ClusterAccess, namespace: string, name: string): Promise<void> {
  const metadata = { name, labels: { example: "owner" } };
  await access.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata,
  });
}

async function childrenOf(access: ClusterAccess, namespace: string): Promise<Map<string, number>> {
  const { items = [] } = await access.raw.get(`/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`);
  const counts = new Map<string, number>();
  for (const { metadata } of items) {
    const owner = (metadata as { ownerReferences?: { uid: string }[] }).ownerReferences?.[0]?.uid ?? "";
    counts.set(owner, (counts.get(owner) ?? 0) + 1);
  }
  return counts;
}
