import { buffer } from "node:stream/consumers";
import { beforeEach, describe, expect, test } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

const PROTOBUF = "application/vnd.kubernetes.protobuf";
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  return () => cluster[Symbol.asyncDispose]();
});

interface Exchanged {
  status: number;
  bytes: Buffer;
}

async function exchange(method: "GET" | "PUT" | "POST", path: string, body?: Uint8Array): Promise<Exchanged> {
  const { status, body: stream } = await cluster.transport().exchange({
    method,
    path,
    headers: { accept: `${PROTOBUF}, application/json`, "content-type": PROTOBUF },
    pool: "requests",
    ...(body && { body }),
  });
  return { status, bytes: await buffer(stream) };
}

/** Encodes a length-delimited field of fewer than 128 bytes. */
function field(number: number, ...content: (string | Uint8Array)[]): Buffer {
  const bytes = Buffer.concat(content.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from([number * 8 + 2, bytes.length]), bytes]);
}

/** Encodes `k8s\0` and an Unknown message with typeMeta and raw. */
function envelope(apiVersion: string, kind: string, ...fields: Buffer[]): Buffer {
  return Buffer.concat([Buffer.from("k8s\0"), field(1, field(1, apiVersion), field(2, kind)), field(2, ...fields)]);
}

describe("protobuf bodies", () => {
  test.each([
    [CONFIG_MAPS, resources.configMaps, { data: { a: "1", b: "" } }],
    [LEASES, resources.leases, { spec: { renewTime: "2026-01-01T00:00:00.123456Z", leaseTransitions: 0 } }],
    [LEASES, resources.leases, { spec: { renewTime: "1969-12-31T23:59:59.000001Z", leaseTransitions: 300 } }],
    [LEASES, resources.leases, { spec: { renewTime: "2200-01-01T00:00:00.000000Z", leaseTransitions: 2 ** 31 - 1 } }],
  ] as const)("change nothing if an object is written back as received: %s", async (path, resource, content) => {
    const metadata = { name: "a", labels: { l: "x" }, finalizers: ["contract.test/one", "contract.test/two"] };
    cluster.objects.create(resource, { metadata, ...content });
    const before = cluster.currentVersion();
    const { bytes } = await exchange("GET", `${path}/a`);
    expect((await exchange("PUT", `${path}/a`, bytes)).status).toBe(200);
    expect(cluster.currentVersion()).toBe(before);
  });

  test("store all fields of a created object", async () => {
    const body = envelope("v1", "ConfigMap", field(1, field(1, "made")), field(2, field(1, "k"), field(2, "v")));
    expect((await exchange("POST", CONFIG_MAPS, body)).status).toBe(201);
    expect(cluster.objects.get(resources.configMaps, "made")?.data).toEqual({ k: "v" });
  });

  test("are rejected, not truncated, if they contain an unknown field", async () => {
    const binaryData = field(3, field(1, "k"), field(2, "v"));
    const body = envelope("v1", "ConfigMap", field(1, field(1, "made")), binaryData);
    expect((await exchange("POST", CONFIG_MAPS, body)).status).toBe(415);
    expect(cluster.objects.list(resources.configMaps)).toEqual([]);
  });

  test.each([
    ["truncated", envelope("v1", "ConfigMap", field(1, field(1, "made"))).subarray(0, 30)],
    ["of another type", envelope("v1", "Pod", field(1, field(1, "made")))],
    ["not protobuf", Buffer.from('{"metadata":{"name":"made"}}')],
  ])("return 400 if the body is %s", async (_, body) => {
    expect((await exchange("POST", CONFIG_MAPS, body)).status).toBe(400);
  });

  test.each([1, 2, 3, 4, 5, 6, 7, 8, 9])("return 400 if a number is cut off after %i bytes", async (length) => {
    const created = async (...end: number[]): Promise<number> => {
      const generation = Buffer.of(7 * 8, ...Buffer.alloc(length, 0x81), ...end);
      const body = envelope("v1", "ConfigMap", field(1, field(1, "made"), generation));
      return (await exchange("POST", CONFIG_MAPS, body)).status;
    };
    expect([await created(), await created(0)]).toEqual([400, 201]);
  });

  test.each([
    ["list", false],
    ["watch", true],
  ])("can contain an access review for %s", async (verb, allowed) => {
    cluster.forbid({ verb: "list", resource: "pods" });
    const attributes = field(1, field(2, verb), field(5, "pods"));
    const body = envelope("authorization.k8s.io/v1", "SelfSubjectAccessReview", field(2, attributes));
    const { bytes } = await exchange("POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", body);
    expect(JSON.parse(bytes.toString())).toMatchObject({ status: { allowed } });
  });
});
