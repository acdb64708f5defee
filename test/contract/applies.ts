import { describe, expect, test } from "vitest";
import { isConflict, KubeClient, resources } from "../../src/library/kube/index.ts";
import { type Reply, type Client, configMap, idleJob, type Json } from "./target.ts";

const type = "application/apply-patch+yaml";

/** `query` starts with the name of the field manager. */
const apply = (api: Client, path: string, query: string, body: object): Promise<Reply> =>
  api.call("PATCH", `${path}?fieldManager=${query}`, { body, type });

const applyData = (api: Client, query: string, data: object, metadata: object = {}): Promise<Reply> =>
  apply(api, `${api.configMaps}/a`, query, {
    apiVersion: "v1",
    kind: "ConfigMap",
    ...configMap("a", { data, ...metadata }),
  });

function applyPodSpec(api: Client, query: string, spec: object): Promise<Reply> {
  const labels = { app: "a" };
  return apply(api, `${api.path("deployments", "apps/v1")}/a`, query, {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "a" },
    spec: { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
}

const container = (name: string, more: object = {}): object => ({ name, image: "busybox:1", ...more });
const conflicts = ({ json }: Reply): string[] =>
  (json.details.causes as Json[]).map(({ field }) => field as string).toSorted();

export function appliesContract(client: () => Promise<Client>): void {
  describe("server-side apply", () => {
    test("creates an object, and writes nothing the second time despite defaults", async () => {
      const api = await client();
      // For a Job without labels, kube-apiserver writes a second time: it stores the labels that default to those of the template.
      const job = idleJob("a", {}, { labels: { app: "a" } });
      const first = await apply(api, `${api.jobs}/a`, "one", job);
      const second = await apply(api, `${api.jobs}/a`, "one", job);
      expect([first.status, second.status]).toEqual([201, 200]);
      expect(first.json.metadata.managedFields).toMatchObject([{ manager: "one", operation: "Apply" }]);
      expect(second.json).toEqual(first.json);
    });

    test("removes an omitted field, unless another manager shares it", async () => {
      const api = await client();
      await applyData(api, "one", { own: "1", shared: "1" }, { labels: { a: "b" }, finalizers: ["contract.test/one"] });
      await applyData(api, "two", { shared: "1" });
      await applyData(api, "three", {}, { finalizers: ["contract.test/three"] });
      const { json } = await applyData(api, "one", { added: "1" });
      expect(json.data).toEqual({ added: "1", shared: "1" });
      expect(json.metadata.labels).toBeUndefined();
      expect(json.metadata.finalizers).toEqual(["contract.test/three"]);
    });

    test("conflicts with applies and updates, until force takes the fields", async () => {
      const api = await client();
      await applyData(api, "one", { a: "1", b: "1" });
      await api.patch(`${api.configMaps}/a?fieldManager=editor`, { data: { b: "edited" } });
      const kube = new KubeClient({ transport: api.target.transport, fieldManager: "two" });
      const send = (force: boolean): Promise<Json> => {
        const patch = { type: "apply", body: { data: { a: "2", b: "2" } }, force } as const;
        return api.during(kube.patch(resources.configMaps, { namespace: api.namespace, name: "a" }, patch));
      };
      const error = await send(false).catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ status: 409, code: "API_FIELD_MANAGER_CONFLICT" });
      for (const part of ["2 conflicts", '"one"', '"editor" using v1', ".data.a", ".data.b", "force: true"]) {
        expect(error.message).toContain(part);
      }
      expect(isConflict(error)).toBe(false);
      expect(await send(true)).toMatchObject({
        data: { a: "2", b: "2" },
        metadata: { managedFields: [{ manager: "two" }] },
      });
    });

    test("merges lists by key, and treats other lists and selectors as one value", async () => {
      const api = await client();
      await applyPodSpec(api, "one", {
        containers: [container("a", { args: ["x"] }), container("b"), container("c")],
        nodeSelector: { a: "1" },
      });
      const rejected = await applyPodSpec(api, "two", {
        containers: [container("a", { args: ["y"] })],
        nodeSelector: { b: "1" },
      });
      expect(conflicts(rejected)).toEqual([
        '.spec.template.spec.containers[name="a"].args',
        ".spec.template.spec.nodeSelector",
      ]);
      await applyPodSpec(api, "two", { containers: [container("d")] });
      const { json } = await applyPodSpec(api, "one", { containers: [container("c"), container("a")] });
      const { containers } = json.spec.template.spec;
      expect(containers).toMatchObject([{ name: "c" }, { name: "d" }, { name: "a" }]);
      expect(containers[2].args).toBeUndefined();
    });

    test("identifies the port of a Service by number and protocol", async () => {
      const api = await client();
      const applyPort = (manager: string, port: object): Promise<Reply> =>
        apply(api, `${api.path("services")}/a`, manager, {
          apiVersion: "v1",
          kind: "Service",
          metadata: { name: "a" },
          spec: { clusterIP: "None", ports: [port] },
        });
      await applyPort("one", { name: "tcp", port: 53 });
      expect((await applyPort("two", { name: "udp", port: 53, protocol: "UDP" })).json.spec.ports).toHaveLength(2);
      expect(conflicts(await applyPort("two", { name: "dns", port: 53 }))).toEqual([
        '.spec.ports[port=53,protocol="TCP"].name',
      ]);
    });

    test("keeps spec and status apart", async () => {
      const api = await client();
      const applyStatus = (manager: string, status: object): Promise<Reply> =>
        apply(api, `${api.jobs}/a/status`, manager, { ...idleJob("a", { parallelism: 5 }), status });
      expect((await applyStatus("one", { active: 1 })).status).toBe(404);
      await apply(api, `${api.jobs}/a`, "one", { ...idleJob("a"), status: { active: 9 } });
      await applyStatus("one", { active: 1, ready: 1 });
      const { json } = await applyStatus("one", { active: 2 });
      expect([json.spec.parallelism, json.status]).toEqual([1, { active: 2 }]);
      expect((await applyStatus("two", { active: 3 })).json.details.causes).toEqual([
        {
          reason: "FieldManagerConflict",
          message: 'conflict with "one" with subresource "status"',
          field: ".status.active",
        },
      ]);
    });

    test("scales, and shares the replicas with the managers of the Deployment", async () => {
      const api = await client();
      const path = `${api.path("deployments", "apps/v1")}/a`;
      const scale = (query: string, spec: object, metadata: object = {}): Promise<Reply> =>
        apply(api, `${path}/scale`, query, {
          apiVersion: "autoscaling/v1",
          kind: "Scale",
          metadata: { name: "a", ...metadata },
          spec,
        });
      const applyDeployment = (): Promise<Reply> => applyPodSpec(api, "one", { containers: [container("a")] });
      expect((await scale("scaler", { replicas: 2 })).status).toBe(404);
      const { resourceVersion } = (await applyDeployment()).json.metadata;
      expect(conflicts(await scale("scaler", { replicas: 2 }))).toEqual([".spec.replicas"]);
      const forced = await scale("scaler&force=true", { replicas: 2 });
      expect([forced.status, forced.json]).toMatchObject([200, { kind: "Scale", spec: { replicas: 2 } }]);
      const { json } = await api.get(path);
      expect(json).toMatchObject({ metadata: { generation: 2 }, spec: { replicas: 2 } });
      expect((json.metadata.managedFields as Json[]).find(({ manager }) => manager === "scaler")).toMatchObject({
        operation: "Apply",
        apiVersion: "apps/v1",
        subresource: "scale",
        fieldsV1: { "f:spec": { "f:replicas": {} } },
      });
      expect((await applyDeployment()).json.details.causes).toMatchObject([
        { message: 'conflict with "scaler" with subresource "scale"', field: ".spec.replicas" },
      ]);
      const rejected = [
        await scale("", { replicas: 3 }),
        await scale("scaler", { replicas: -1 }),
        await scale("scaler", { replicas: 3 }, { name: "b" }),
        await scale("scaler", { replicas: 3 }, { uid: "deleted" }),
        await scale("scaler", { replicas: 3 }, { resourceVersion }),
      ];
      expect(rejected.map(({ status }) => status)).toEqual([422, 422, 400, 409, 409]);
      expect((await scale("scaler", {})).status).toBe(200);
      expect((await api.get(path)).json.spec.replicas).toBe(0);
    });

    test("checks the manager, kind, name, UID and resourceVersion", async () => {
      const api = await client();
      expect((await applyData(api, "", {})).status).toBe(422);
      expect((await apply(api, `${api.configMaps}/a`, "one", configMap("a"))).status).toBe(400);
      expect((await applyData(api, "one", {}, { name: "b" })).status).toBe(400);
      expect((await applyData(api, "one", {}, { uid: "deleted" })).status).toBe(409);
      const { resourceVersion } = (await applyData(api, "one", { a: "1" })).json.metadata;
      expect((await applyData(api, "one", { a: "2" }, { uid: "deleted" })).status).toBe(422);
      expect((await applyData(api, "one", { a: "2" }, { resourceVersion })).status).toBe(200);
      expect((await applyData(api, "one", { a: "3" }, { resourceVersion })).status).toBe(409);
    });
  });
}
