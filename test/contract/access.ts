import { describe, expect, test } from "vitest";
import type { Client, Json } from "./target.ts";

const REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

export function accessContract(client: () => Promise<Client>): void {
  describe("discovery", () => {
    const accept = ["v2", "v2beta1"]
      .map((v) => `application/json;g=apidiscovery.k8s.io;v=${v};as=APIGroupDiscoveryList`)
      .join();

    test("lists versions and groups at /api and /apis", async () => {
      const api = await client();
      expect((await api.get("/api")).json).toMatchObject({ kind: "APIVersions", versions: ["v1"] });
      const { json } = await api.get("/apis");
      expect(json.kind).toBe("APIGroupList");
      expect(json.groups).toContainEqual(
        expect.objectContaining({
          name: "batch",
          versions: [{ groupVersion: "batch/v1", version: "v1" }],
          preferredVersion: { groupVersion: "batch/v1", version: "v1" },
        }),
      );
    });

    test("lists all resources at /api and /apis if the client accepts aggregated discovery", async () => {
      const api = await client();
      const core = (await api.get("/api", accept)).json;
      expect(core).toMatchObject({ kind: "APIGroupDiscoveryList", items: [{ versions: [{ version: "v1" }] }] });
      const { items } = (await api.get("/apis", accept)).json;
      const [version] = (items as Json[]).find(({ metadata }) => metadata.name === "batch").versions;
      expect(version).toMatchObject({ version: "v1", freshness: "Current" });
      expect((version.resources as Json[]).find(({ resource }) => resource === "jobs")).toMatchObject({
        responseKind: { kind: "Job" },
        scope: "Namespaced",
        singularResource: "job",
        verbs: expect.arrayContaining(["list", "watch"]),
        subresources: [{ subresource: "status", verbs: ["get", "patch", "update"] }],
      });
    });

    test("answers 304 if aggregated discovery has not changed", async () => {
      const { transport } = (await client()).target;
      const get = async (etag: string) => {
        const headers = { accept, "if-none-match": etag };
        const response = await transport.exchange({ method: "GET", path: "/api", headers, pool: "requests" });
        for await (const _ of response.body);
        return response;
      };
      const { status, headers } = await get('"other"');
      expect([status, (await get(headers["etag"] ?? "")).status]).toEqual([200, 304]);
    });

    test("describes a single group", async () => {
      const api = await client();
      expect((await api.get("/apis/batch")).json).toMatchObject({ kind: "APIGroup", name: "batch" });
    });

    test("lists the resources of a group version with verbs and subresources", async () => {
      const api = await client();
      const { json } = await api.get("/apis/batch/v1");
      expect(json).toMatchObject({ kind: "APIResourceList", groupVersion: "batch/v1" });
      const find = (name: string): Json => (json.resources as Json[]).find((resource) => resource.name === name);
      const verbs = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];
      expect(find("jobs")).toMatchObject({ kind: "Job", namespaced: true, singularName: "job", verbs });
      expect(find("jobs/status")).toMatchObject({ kind: "Job", verbs: ["get", "patch", "update"] });
      expect(find("cronjobs").shortNames).toEqual(["cj"]);
    });

    test("covers the core group and custom groups", async () => {
      const api = await client();
      const core = ((await api.get("/api/v1")).json.resources as Json[]).map(({ name }) => name as string);
      expect(core).toEqual(expect.arrayContaining(["pods", "pods/status", "configmaps", "events", "namespaces"]));
      const custom = (await api.get("/apis/contract.test/v1")).json.resources as Json[];
      expect(custom.map(({ name }) => name as string)).toEqual(expect.arrayContaining(["widgets", "widgets/status"]));
    });

    test("serves OpenAPI v3 schemas for a group version", async () => {
      const api = await client();
      // kube-apiserver sends this JSON as text/plain.
      const { paths } = JSON.parse((await api.get("/openapi/v3")).bytes.toString());
      expect(paths["apis/batch/v1"].serverRelativeURL).toMatch(/^\/openapi\/v3\/apis\/batch\/v1/);
      const { components } = (await api.get("/openapi/v3/apis/batch/v1")).json;
      const schemas: Json[] = Object.values(components.schemas as Record<string, Json>);
      const ofJob = schemas.find((schema) => kindsOf(schema).some(({ kind }) => kind === "Job"));
      expect(Object.keys(ofJob.properties as object)).toEqual(["apiVersion", "kind", "metadata", "spec", "status"]);
    });

    test("returns the release at /version", async () => {
      const api = await client();
      const { json } = await api.get("/version");
      const [major, minor] = api.target.release.split(".");
      expect(json).toMatchObject({ major, minor });
      expect(json.gitVersion).toMatch(new RegExp(`^v${major}\\.${minor}\\.`));
    });

    test("returns ok at /readyz and /healthz", async () => {
      const api = await client();
      expect((await api.get("/readyz")).bytes.toString()).toBe("ok");
      expect((await api.get("/healthz")).bytes.toString()).toBe("ok");
    });
  });

  describe("access", () => {
    test("returns 403 Forbidden with the missing permission", async () => {
      const api = await client();
      const { status, json } = await api.call("GET", api.jobs, { as: "nobody" });
      expect(status).toBe(403);
      expect(json).toMatchObject({ reason: "Forbidden", details: { group: "batch", kind: "jobs" }, code: 403 });
      expect(json.message).toMatch(
        /^jobs\.batch is forbidden: User "[^"]+" cannot list resource "jobs" in API group "batch" in the namespace "[^"]+"/,
      );
    });

    test("names the object, or the cluster scope for all namespaces", async () => {
      const api = await client();
      const one = await api.call("GET", `${api.configMaps}/a`, { as: "nobody" });
      expect(one.json.message).toMatch(/^configmaps "a" is forbidden: User "[^"]+" cannot get resource "configmaps"/);
      const all = await api.call("GET", "/api/v1/pods?watch=1", { as: "nobody" });
      expect(all.json.message).toMatch(/cannot watch resource "pods" in API group "" at the cluster scope$/);
    });

    test("does not reveal to an unauthorized client whether a resource type exists", async () => {
      const api = await client();
      const path = "/apis/nowhere.test/v1/things";
      const { status, json } = await api.call("GET", path, { as: "nobody" });
      expect(status).toBe(403);
      expect(json).toMatchObject({ details: { group: "nowhere.test", kind: "things" } });
      expect(json.message).toMatch(/^things\.nowhere\.test is forbidden: User "[^"]+" cannot list resource "things"/);
      expect((await api.get(path)).status).toBe(404);
    });

    test("returns 401 Unauthorized for unknown credentials", async () => {
      const api = await client();
      const { status, json } = await api.call("GET", api.jobs, { as: "stranger" });
      expect(status).toBe(401);
      expect(json).toMatchObject({ reason: "Unauthorized", message: "Unauthorized", code: 401 });
    });

    test("answers access reviews", async () => {
      const api = await client();
      const spec = { resourceAttributes: { verb: "list", group: "batch", resource: "jobs" } };
      const mine = await api.call("POST", REVIEWS, { body: { spec } });
      expect(mine.status).toBe(201);
      expect(mine.json).toMatchObject({ kind: "SelfSubjectAccessReview", spec, status: { allowed: true } });
      const theirs = await api.call("POST", REVIEWS, { body: { spec }, as: "nobody" });
      expect(theirs.json.status.allowed).toBe(false);
    });

    test("lists the rules that hold outside of every namespace", async () => {
      const api = await client();
      const path = "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews";
      const body = { spec: { namespace: "all.namespaces" } };
      const listable = async (as?: "nobody"): Promise<number> => {
        const { status, json } = await api.call("POST", path, { body, ...(as && { as }) });
        expect([status, json.status.incomplete]).toEqual([201, false]);
        const rules = json.status.resourceRules as { verbs: string[] }[];
        return rules.filter(({ verbs }) => verbs.includes("list") || verbs.includes("*")).length;
      };
      expect(await listable()).toBeGreaterThan(0);
      expect(await listable("nobody")).toBe(0);
    });

    test("rejects an unknown token in a token review", async () => {
      const api = await client();
      const body = { spec: { token: "nobody-has-this" } };
      const { status, json } = await api.call("POST", "/apis/authentication.k8s.io/v1/tokenreviews", { body });
      expect(status).toBe(201);
      expect(json.status.authenticated).toBeUndefined();
      expect(json.status.error).toContain("invalid bearer token");
    });

    test("accepts only POST for reviews", async () => {
      const api = await client();
      expect((await api.get(REVIEWS)).status).toBe(405);
    });
  });
}

function kindsOf(schema: Json): Json[] {
  return schema["x-kubernetes-group-version-kind"] ?? [];
}
