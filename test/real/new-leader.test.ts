import { afterAll, beforeAll, expect, test } from "vitest";
import { Controller, ControllerGroup } from "../../src/library/controller/index.ts";
import { type Cluster, KubeClient, loadCluster, resources } from "../../src/library/kube/index.ts";
import { type ClusterAccess, clusterTools, describeReal, eventually, sharedCluster } from "./harness/index.ts";

const { configMaps, jobs } = resources;

describeReal("a new leader whose resource types are idle", clusterTools, () => {
  let access: ClusterAccess;
  let cluster: Cluster;
  let client: KubeClient;
  beforeAll(async () => {
    access = sharedCluster();
    cluster = await loadCluster({ kubeconfig: access.kubeconfig() });
    client = new KubeClient({ transport: cluster.transport });
  });
  afterAll(() => cluster?.close());

  /** A replica that appends its identity to the data of one ConfigMap, once. */
  class Replica {
    readonly #stop = new AbortController();
    readonly #group: ControllerGroup;
    readonly #ended: Promise<void>;
    /** What its first reconcile has found in the cache. */
    found: string | undefined;

    constructor(identity: string, namespace: string) {
      const controller = new Controller("signer", {
        for: { resource: configMaps, scope: { namespace, fieldSelector: "metadata.name=signatures" } },
        owns: [{ resource: jobs, scope: { namespace } }],
        reconcile: async ({ object, write }) => {
          if (this.found !== undefined) return;
          this.found = object.data?.["by"] ?? "";
          const data = { by: `${this.found}${identity}` };
          await write.patch(configMaps, object.metadata, { type: "merge", body: { data } });
        },
      });
      const leaderElection = { lease: { namespace, name: "signer" }, identity };
      this.#group = new ControllerGroup({ controllers: [controller], leaderElection });
      this.#ended = this.#group.run({ signal: this.#stop.signal, client });
    }

    get state(): string {
      return this.#group.status().state;
    }

    /** Number of lists of each cache. */
    get lists(): number[] {
      return this.#group.status().caches.map(({ lists }) => lists);
    }

    /** Resolves when the lease is released. */
    stop(): Promise<void> {
      this.#stop.abort();
      return this.#ended;
    }
  }

  test("lists once if no other leader could write since, and otherwise finds the last write", async () => {
    const namespace = await access.namespace("new-leader");
    await client.create(configMaps, { metadata: { namespace, name: "signatures" }, data: { by: "" } });
    const first = new Replica("a", namespace);
    await eventually("the first leader reconciles", () => first.found !== undefined);
    expect(first.lists).toEqual([1, 1]);
    await first.stop();

    const restarted = new Replica("b", namespace);
    await eventually("the restarted leader reconciles", () => restarted.found !== undefined);
    expect([restarted.found, restarted.lists]).toEqual(["a", [1, 1]]);

    const standby = new Replica("c", namespace);
    await eventually("the other replica is on standby", () => standby.state === "standby");
    await restarted.stop();
    await eventually("the standby takes over", () => standby.found !== undefined);
    expect(standby.found).toBe("ab");
    await standby.stop();
  });
});
