import { afterAll, beforeAll, expect, test } from "vitest";
import { Informer } from "../../../src/library/cache/index.ts";
import { type Cluster, KubeClient, loadCluster, resources } from "../../../src/library/kube/index.ts";
import { clusterTools, describeReal, eventually, RealCluster } from "../../real/harness/index.ts";

/**
 * kube-apiserver has no watch cache for Events. Each watch reads the history of etcd, and fails at an entry that cannot be decoded, even after
 * the object was deleted.
 */
describeReal("a watch cannot pass an undecodable Event in the history", clusterTools, () => {
  let access: RealCluster;
  let cluster: Cluster;

  beforeAll(async () => {
    access = await RealCluster.start({ controllerManager: false });
    cluster = await loadCluster({ kubeconfig: access.kubeconfig() });
  });
  afterAll(async () => {
    await cluster?.close();
    await access?.stop();
  });

  test("the cache contains the next Event within 30 s", async () => {
    const client = new KubeClient({ transport: cluster.transport });
    const informer = new Informer({ client, resource: resources.events });
    const stop = new AbortController();
    const running = informer.run({ signal: stop.signal });
    await informer.whenSynced();
    await createEvent("before");
    await eventually("the watch works", () => informer.lister.get("default/before") !== undefined);

    const metadata = { name: "undecodable", namespace: "default", uid: "undecodable" };
    const invalid = { apiVersion: "v1", kind: "Event", metadata, count: "many" };
    await access.writeToEtcd("events/default/undecodable", invalid);
    await access.deleteFromEtcd("events/default/undecodable");
    await createEvent("after");
    await informer.when(() => informer.lister.get("default/after") !== undefined, AbortSignal.timeout(30_000));
    expect(informer.lister.list().map(({ metadata: { name } }) => name)).toEqual(
      expect.arrayContaining(["before", "after"]),
    );
    expect(informer.lister.get("default/undecodable")).toBeUndefined();
    stop.abort();
    await running;
  });

  async function createEvent(name: string): Promise<void> {
    const involvedObject = { kind: "Job", name: "a", namespace: "default" };
    const event = { apiVersion: "v1", kind: "Event", metadata: { name }, involvedObject, reason: "Test" };
    await access.raw.post("/api/v1/namespaces/default/events", event);
  }
});
