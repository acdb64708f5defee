import { describe, expect, test } from "vitest";
import { type Client, configMap, idleJob, isReleaseFrom, type Json } from "./target.ts";

const METADATA = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";
const TABLE = "application/json;as=Table;g=meta.k8s.io;v=v1";
const PROTOBUF = "application/vnd.kubernetes.protobuf";

export function readsContract(client: () => Promise<Client>): void {
  describe("get", () => {
    test("returns kind, UID, resourceVersion and creation time", async () => {
      const api = await client();
      await api.create(api.configMaps, configMap("a"));
      const { status, json } = await api.get(`${api.configMaps}/a`);
      expect(status).toBe(200);
      expect(json).toMatchObject({ kind: "ConfigMap", apiVersion: "v1", data: { k: "v" } });
      expect(json.metadata).toMatchObject({ name: "a", namespace: api.namespace });
      expect(json.metadata.uid).toMatch(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
      expect(json.metadata.resourceVersion).toMatch(/^[1-9][0-9]*$/);
      expect(json.metadata.creationTimestamp).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/);
    });

    test("returns 404 NotFound with name, kind and group for a missing object", async () => {
      const api = await client();
      const { status, json } = await api.get(`${api.jobs}/nope`);
      expect(status).toBe(404);
      expect(json).toEqual({
        kind: "Status",
        apiVersion: "v1",
        metadata: {},
        status: "Failure",
        message: 'jobs.batch "nope" not found',
        reason: "NotFound",
        details: { name: "nope", group: "batch", kind: "jobs" },
        code: 404,
      });
    });

    test("returns 404 with a Status for an unknown resource type in a known group", async () => {
      const api = await client();
      const { status, json } = await api.get(api.path("nonsense", "batch/v1"));
      expect(status).toBe(404);
      expect(json).toMatchObject({
        reason: "NotFound",
        message: "the server could not find the requested resource",
        code: 404,
      });
    });

    test("returns 404 for an unknown group, as plain text before 1.38", async () => {
      const api = await client();
      const { status, headers, bytes } = await api.get("/apis/nonsense.test/v1/things");
      expect(status).toBe(404);
      expect(headers["content-type"]).toMatch(isReleaseFrom(api.target, 38) ? /^application\/json/ : /^text\/plain/);
      expect(bytes.toString()).toContain("404 page not found");
    });

    test("returns PartialObjectMetadata", async () => {
      const api = await client();
      await api.create(api.configMaps, configMap("a", { labels: { l: "x" } }));
      const { json } = await api.get(`${api.configMaps}/a`, METADATA);
      expect(Object.keys(json as object).sort()).toEqual(["apiVersion", "kind", "metadata"]);
      expect(json).toMatchObject({
        kind: "PartialObjectMetadata",
        apiVersion: "meta.k8s.io/v1",
        metadata: { name: "a", labels: { l: "x" } },
      });
    });

    test("returns a table with a Name column and the metadata of each row", async () => {
      const api = await client();
      await api.create(api.jobs, idleJob("a"));
      const { json } = await api.get(api.jobs, TABLE);
      expect(json).toMatchObject({ kind: "Table", apiVersion: "meta.k8s.io/v1" });
      const columns = (json.columnDefinitions as Json[]).map(({ name }) => name as string);
      expect(columns.slice(0, 4)).toEqual(["Name", "Status", "Completions", "Duration"]);
      expect(json.rows).toHaveLength(1);
      expect(json.rows[0].cells.slice(0, 3)).toEqual(["a", "Running", "0/1"]);
      expect(json.rows[0].object).toMatchObject({ kind: "PartialObjectMetadata", metadata: { name: "a" } });
    });

    test("returns 406 NotAcceptable for a table as protobuf", async () => {
      const api = await client();
      const { status, json } = await api.get(api.configMaps, `${PROTOBUF};as=Table;v=v1;g=meta.k8s.io`);
      expect(status).toBe(406);
      expect(json).toMatchObject({ kind: "Status", reason: "NotAcceptable", code: 406 });
    });

    test("returns 406 NotAcceptable for an unknown media type", async () => {
      const api = await client();
      const { status, json } = await api.get(api.configMaps, "application/xml");
      expect(status).toBe(406);
      expect(json).toMatchObject({ reason: "NotAcceptable", code: 406 });
    });

    test("uses the second media type if the first is not available", async () => {
      const api = await client();
      await api.create(api.widgets, { apiVersion: "contract.test/v1", kind: "Widget", metadata: { name: "a" } });
      const { status, headers } = await api.get(`${api.widgets}/a`, `${PROTOBUF}, application/json`);
      expect(status).toBe(200);
      expect(headers["content-type"]).toBe("application/json");
    });

    test("returns protobuf that starts with k8s and a zero byte", async () => {
      const api = await client();
      await api.create(api.jobs, idleJob("a"));
      const { status, headers, bytes } = await api.get(`${api.jobs}/a`, `${PROTOBUF}, application/json`);
      expect(status).toBe(200);
      expect(headers["content-type"]).toBe(PROTOBUF);
      expect(bytes.subarray(0, 4).toString("latin1")).toBe("k8s\0");
    });

    test("returns errors as protobuf on request", async () => {
      const api = await client();
      const { status, headers, bytes } = await api.get(`${api.jobs}/nope`, `${PROTOBUF}, application/json`);
      expect(status).toBe(404);
      expect(headers["content-type"]).toBe(PROTOBUF);
      expect(bytes.subarray(0, 4).toString("latin1")).toBe("k8s\0");
      expect(bytes.toString("latin1")).toContain('jobs.batch "nope" not found');
    });

    test("returns 504 with a cause for a future version", async () => {
      const api = await client();
      await api.create(api.configMaps, configMap("a"));
      const { status, json } = await api.get(`${api.configMaps}/a?resourceVersion=9999999999`);
      expect(status).toBe(504);
      expect(json).toMatchObject({
        reason: "Timeout",
        details: { causes: [{ reason: "ResourceVersionTooLarge" }], retryAfterSeconds: 1 },
      });
      expect(json.message).toMatch(/^Timeout: Too large resource version: 9999999999, current: \d+$/);
    });
  });
}
