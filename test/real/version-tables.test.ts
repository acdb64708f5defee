import { afterAll, beforeAll, test } from "vitest";
import {
  apiVersionOf,
  type Cluster,
  KubeClient,
  loadCluster,
  resources,
  versionsOf,
} from "../../src/library/kube/index.ts";
import { type ClusterAccess, clusterTools, describeReal, sharedCluster } from "./harness/index.ts";

const pod = { containers: [{ name: "main", image: "main" }] };
const labels = { app: "tables" };
const workload = { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } };

const isChange = ({ type }: { type: string }): boolean => type !== "BOOKMARK";

describeReal("a watch of versions that receives tables", clusterTools, () => {
  let access: ClusterAccess;
  let cluster: Cluster;
  let namespace: string;

  beforeAll(async () => {
    access = sharedCluster();
    cluster = await loadCluster({ kubeconfig: access.kubeconfig() });
    namespace = await access.namespace("tables");
  });
  afterAll(() => cluster?.close());

  test.concurrent.for([
    { resource: resources.pods, spec: pod },
    { resource: resources.nodes, spec: {} },
    { resource: resources.jobs, spec: { suspend: true, template: { spec: { ...pod, restartPolicy: "Never" } } } },
    { resource: resources.deployments, spec: workload },
    { resource: resources.replicaSets, spec: workload },
  ])(
    "shows the same changes of $resource.resource as one of objects, and a bookmark",
    async ({ resource, spec }, { expect }) => {
      const client = new KubeClient({ transport: cluster.transport });
      const root = `${resource.group ? "/apis" : "/api"}/${apiVersionOf(resource)}`;
      const path = `${root}${resource.namespaced ? `/namespaces/${namespace}` : ""}/${resource.resource}`;
      const options = {
        fieldSelector: `metadata.name=${namespace}`,
        resourceVersion: await access.version(path),
        timeoutSeconds: 10,
      };
      const watches = [versionsOf(resource), resource].map((type) => {
        const { promise: opened, resolve: onOpen } = Promise.withResolvers<void>();
        return { opened, batches: Array.fromAsync(client.watch(type, { ...options, onOpen })) };
      });
      // Only a watch that is open during the changes gets a bookmark for them.
      await Promise.all(watches.map(({ opened }) => opened));
      await access.raw.post(path, { metadata: { name: namespace }, spec });
      await access.raw.patch(`${path}/${namespace}`, { metadata: { labels: { changed: "true" } } });
      await access.raw.delete(`${path}/${namespace}`, { propagationPolicy: "Background" });

      const [tables = [], objects = []] = (await Promise.all(watches.map(({ batches }) => batches))).map((batches) =>
        batches.flat().map((event) => ({
          type: event.type,
          version: Number(event.type === "BOOKMARK" ? event.resourceVersion : event.object?.metadata.resourceVersion),
        })),
      );
      expect(tables.filter(isChange)).toEqual(objects.filter(isChange));
      expect([...new Set(tables.map(({ type }) => type))]).toEqual(["ADDED", "MODIFIED", "DELETED", "BOOKMARK"]);
      expect(tables.at(-1)?.version).toBeGreaterThanOrEqual(Number(objects.findLast(isChange)?.version));
    },
  );
});
