import { describe, expect, test } from "vitest";
import { KubeClient, metadataOf, type Resource, resources, subresourceOf } from "../../src/index.ts";
import { type Call, type Client, configMap, names, pod } from "./target.ts";

const labels = { app: "web" };
const spec = {
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: { containers: [{ name: "main", image: "busybox" }] } },
};
const defaulted = { template: { spec: { restartPolicy: "Always" } } };
const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };

/** Uses KubeClient, so that both servers also check its requests. */
export function builtInContract(client: () => Promise<Client>): void {
  async function connect() {
    const api = await client();
    const { namespace } = api;
    return {
      api,
      kube: new KubeClient({ transport: api.target.transport }),
      namespace,
      metadata: { namespace, name: "a" },
    };
  }

  describe("built-in types", () => {
    test.each<[keyof typeof resources, object, object]>([
      ["deployments", { spec }, { spec: { ...defaulted, replicas: 1 }, status: {} }],
      ["statefulSets", { spec }, { spec: { ...defaulted, replicas: 1 }, status: {} }],
      ["replicaSets", { spec }, { spec: { ...defaulted, replicas: 1 }, status: {} }],
      ["daemonSets", { spec }, { spec: defaulted, status: {} }],
      ["fullPods", { spec: spec.template.spec }, defaulted.template],
      ["services", { spec: { ports: [{ port: 80 }] } }, { spec: { type: "ClusterIP", ports: [{ targetPort: 80 }] } }],
      ["serviceAccounts", { automountServiceAccountToken: false }, { automountServiceAccountToken: false }],
      ["persistentVolumeClaims", { spec: claim }, { spec: { volumeMode: "Filesystem" }, status: { phase: "Pending" } }],
    ])("lists %s with defaults, or only their metadata", async (name, draft, expected) => {
      const { kube, namespace, metadata } = await connect();
      const resource: Resource = resources[name];
      await kube.create(resource, { metadata, ...draft });
      const list = async (type: Resource) => {
        const items = [];
        for await (const page of kube.list(type, { namespace, fieldSelector: "metadata.name=a" }))
          items.push(...page.items);
        return items;
      };
      expect(await list(resource)).toMatchObject([expected]);
      expect(await list(metadataOf(resource))).toEqual([{ metadata: expect.objectContaining(metadata) }]);
    });

    test("gives nodes and namespaces a spec and a status", async () => {
      const { kube, namespace: name } = await connect();
      expect(await kube.create(resources.nodes, { metadata: { name } }, { dryRun: true })).toMatchObject({
        spec: {},
        status: {},
      });
      expect(await kube.get(resources.namespaces, { name })).toMatchObject({ spec: {}, status: { phase: "Active" } });
    });

    test("does not report a terminating namespace as gone", async () => {
      const { kube, namespace } = await connect();
      const { metadata } = await kube.create(resources.namespaces, { metadata: { name: `${namespace}-old` } });
      expect(await kube.delete(resources.namespaces, metadata)).toMatchObject({ status: { phase: "Terminating" } });
    });
  });

  describe("subresources", () => {
    test("scales a Deployment", async () => {
      const { kube, metadata } = await connect();
      const scale = subresourceOf(resources.deployments, "scale");
      const { uid } = (await kube.create(resources.deployments, { metadata, spec })).metadata;
      const before = await kube.get(scale, metadata);
      expect(before).toMatchObject({ metadata: { uid }, spec: { replicas: 1 }, status: { selector: "app=web" } });
      const scaleTo = (replicas: number) =>
        kube.patch(scale, metadata, { type: "merge", body: { spec: { replicas } } });
      expect((await scaleTo(0)).spec).toEqual({});
      expect((await kube.get(resources.deployments, metadata)).spec.replicas).toBe(0);
      await expect(kube.update(scale, before)).rejects.toMatchObject({ code: "API_CONFLICT" });
      await expect(scaleTo(-1)).rejects.toMatchObject({ code: "API_INVALID" });
      const apply = (force: boolean) =>
        kube.patch(scale, metadata, { type: "apply", body: { spec: { replicas: 2 } }, force });
      // Nobody owns the replicas after a patch to zero.
      expect((await apply(false)).spec).toEqual({ replicas: 2 });
      await scaleTo(3);
      await expect(apply(false)).rejects.toMatchObject({
        code: "API_FIELD_MANAGER_CONFLICT",
        message: expect.stringContaining('with subresource "scale"') as unknown,
      });
      expect((await apply(true)).spec).toEqual({ replicas: 2 });
    });

    test("evicts a pod", async () => {
      const { api, kube, metadata } = await connect();
      const eviction = subresourceOf(resources.pods, "eviction");
      await api.create(api.pods, pod("a"));
      await kube.create(eviction, { metadata }, { dryRun: true });
      expect((await kube.create(eviction, { metadata })).status).toBe("Success");
      await expect(kube.create(eviction, { metadata })).rejects.toMatchObject({ code: "API_NOT_FOUND" });
    });

    test("answers requests for the log of a pod that has no node", async () => {
      const { api } = await connect();
      const containers = ["main", "proxy"].map((name) => ({ name, image: "busybox" }));
      const initContainers = [{ name: "init", image: "busybox" }];
      await api.create(api.pods, { ...pod("a"), spec: { containers, initContainers } });
      const replyTo = async (path: string, call: Call = {}) => {
        const { status, json } = await api.call("GET", `${api.pods}/${path}`, call);
        return [status, json?.message];
      };
      expect(await replyTo("a/log?container=main")).toEqual([204, undefined]);
      expect(await replyTo("a/log")).toEqual([
        400,
        "a container name must be specified for pod a, choose one of: [init main proxy]",
      ]);
      expect(await replyTo("a/log?container=other")).toEqual([400, "container other is not valid for pod a"]);
      expect(await replyTo("b/log")).toEqual([404, 'pods "b" not found']);
      expect(await replyTo("a/log", { as: "nobody" })).toEqual([403, expect.stringContaining('resource "pods/log"')]);
      expect((await api.call("DELETE", `${api.pods}/a/log`)).status).toBe(405);
      expect((await api.get("/api/v1")).json.resources).toContainEqual({
        name: "pods/log",
        singularName: "",
        namespaced: true,
        kind: "Pod",
        verbs: ["get"],
      });
    });

    test("issues a token, or names the missing permission", async () => {
      const { api, kube, metadata } = await connect();
      const token = subresourceOf(resources.serviceAccounts, "token");
      await kube.create(resources.serviceAccounts, { metadata });
      const { status } = await kube.create(token, { metadata, spec: { expirationSeconds: 600 } });
      expect(status.token.length).toBeGreaterThan(20);
      expect(Object.keys(status)).toEqual(["expirationTimestamp"]);
      const nobody = new KubeClient({ transport: api.target.nobody });
      await expect(nobody.create(token, { metadata })).rejects.toThrow('["serviceaccounts/token"], verbs: ["create"]');
    });
  });

  test("deleteCollection returns the metadata of the deleted objects", async () => {
    const { api, kube, namespace } = await connect();
    const { uid, resourceVersion } = (await api.create(api.configMaps, configMap("a", { labels }))).metadata;
    await api.create(api.configMaps, configMap("b"));
    const selection = { namespace, labelSelector: "app=web" };
    expect(await kube.deleteCollection(resources.configMaps, { ...selection, dryRun: true })).toHaveLength(1);
    expect(await kube.deleteCollection(resources.configMaps, selection)).toMatchObject([{ uid, resourceVersion }]);
    expect(await kube.deleteCollection(resources.configMaps, selection)).toEqual([]);
    expect(names(await api.get(api.configMaps))).toEqual(["b"]);
    await expect(kube.deleteCollection(resources.namespaces, { labelSelector: "no=such" })).rejects.toMatchObject({
      status: 405,
    });
  });
}
