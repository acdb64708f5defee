import { afterAll, beforeAll, expect, test } from "vitest";
import { Informer } from "../../src/library/cache/index.ts";
import { Controller, ControllerGroup } from "../../src/library/controller/index.ts";
import {
  type Cluster,
  defineResource,
  KubeClient,
  loadCluster,
  type Resource,
  resources,
} from "../../src/library/kube/index.ts";
import {
  type ClusterAccess,
  clusterTools,
  DelayingProxy,
  describeReal,
  eventually,
  Kubelet,
  sharedCluster,
} from "./harness/index.ts";
import { background, createJob, endOf, forEach, jobNames, serverVersions, thirds, versionsOf } from "./jobs.ts";

describeReal("a cache of a real cluster", clusterTools, () => {
  let access: ClusterAccess;
  let cluster: Cluster;

  beforeAll(async () => {
    access = sharedCluster();
    cluster = await loadCluster({ kubeconfig: access.kubeconfig() });
  });
  afterAll(async () => {
    await cluster?.close();
  });

  test("equals a new list after 300 Jobs were created, run, failed and deleted", async () => {
    const namespace = await access.namespace("cache");
    const client = new KubeClient({ transport: cluster.transport });
    const scope = { namespace };
    const jobs = new Informer({ client, resource: resources.jobs, scope });
    const pods = new Informer({ client, resource: resources.pods, scope });
    const last = new Map<string, string>();
    jobs.addHandler((event) => last.set(event.object.metadata.name, event.type));
    const stop = new AbortController();
    const running = [jobs, pods].map((informer) => informer.run({ signal: stop.signal }));
    await Promise.all([jobs.whenSynced(), pods.whenSynced()]);

    const names = jobNames(300);
    const path = `/apis/batch/v1/namespaces/${namespace}/jobs`;
    const kubelet = new Kubelet(access, { namespace, plan: thirds });
    await forEach(names, (name) => createJob(access, namespace, name));
    const haveFinished = async (): Promise<boolean> => {
      const ends = ((await access.raw.get(path)).items ?? []).map(endOf);
      return (
        ends.filter((end) => end === "Complete").length === 100 && ends.filter((end) => end === "Failed").length === 100
      );
    };
    // This waits for the Job controller, which is slow on a busy machine, and not for the cache.
    await eventually("100 Jobs have succeeded and 100 have failed", haveFinished, { timeoutMs: 80_000 });
    const deleted = names.filter((_, index) => index % 2 === 0);
    await forEach(deleted, (name) => access.raw.delete(`${path}/${name}`, background));
    const podPath = `/api/v1/namespaces/${namespace}/pods`;
    await eventually("the pods of the deleted Jobs are deleted", async () => {
      return Object.keys(await serverVersions(access, podPath)).length === 150;
    });
    await kubelet.stop();

    await eventually("both caches equal a new list", async () => {
      expect(versionsOf(jobs.lister.list())).toEqual(await serverVersions(access, path));
      expect(versionsOf(pods.lister.list())).toEqual(await serverVersions(access, podPath));
      return true;
    });
    expect(jobs.lister.list()).toHaveLength(150);
    expect(deleted.map((name) => last.get(name))).toEqual(deleted.map(() => "delete"));
    stop.abort();
    await Promise.all(running);
  });

  test("shows the process's own writes while its watch delivers nothing", async () => {
    const serviceAccounts = defineResource({
      group: "",
      version: "v1",
      kind: "ServiceAccount",
      resource: "serviceaccounts",
    });
    const namespace = await access.namespace("overlay");
    const scope = { namespace, labelSelector: "app=shop" };
    await using proxy = await DelayingProxy.start(access, { resource: ["configmaps", "serviceaccounts"], delayMs: 0 });
    await using late = await loadCluster({ kubeconfig: access.kubeconfig({ server: proxy.server }) });
    // A delete returns a Status for a ConfigMap, and the object for a ServiceAccount.
    const types: Resource[] = [resources.configMaps, serviceAccounts];
    const controllers = types.map(
      (resource) => new Controller(resource.resource, { for: { resource, scope }, reconcile() {} }),
    );
    const group = new ControllerGroup({ controllers });
    const stop = new AbortController();
    const running = group.run({ signal: stop.signal, client: new KubeClient({ transport: late.transport }) });
    await eventually("the caches have synced", () => group.hasSynced);
    proxy.delayMs = 3_600_000;
    const { cached, write } = group.access;
    for (const resource of types) {
      const ref = { namespace, name: "a" };
      const draft = { metadata: { ...ref, labels: { app: "shop" } } };
      const patch = (metadata: object) => write.patch(resource, ref, { type: "merge", body: { metadata } });
      const read = () => cached(resource).get(ref)?.metadata;
      await write.create(resource, draft);
      await write.delete(resource, ref);
      expect(read()).toBeUndefined();
      const { metadata } = await write.create(resource, draft);
      expect(read()?.uid).toBe(metadata.uid);
      await patch({ labels: null });
      expect(read()).toBeUndefined();
      await patch({ labels: { app: "shop" }, finalizers: ["example.com/hold"] });
      await write.delete(resource, ref);
      expect(read()?.deletionTimestamp).toBeDefined();
      await patch({ finalizers: null });
      expect(read()).toBeUndefined();
    }
    stop.abort();
    await running;
  });
});
