import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  defineResource,
  fields,
  type Job,
  KubeClient,
  type KubeObject,
  objectMetaShape,
  type Resource,
  resources,
  type Shape,
  shape,
  splitInputHash,
} from "../../../../src/library/kube/index.ts";
import { arbitraryOf, projectionOf } from "../arbitrary-objects.ts";
import { type Arrange, bytesField, encode, intField, unknown, varint } from "../protobuf-writer.ts";
import { type ScriptedResponse, json, ScriptedTransport } from "../scripted-transport.ts";
import { trials } from "../../../trials.ts";

type Json = Record<string, unknown>;

/** Lists objects with a scripted response. */
async function listed(resource: Resource, response: ScriptedResponse): Promise<readonly unknown[]> {
  for await (const page of new KubeClient({ transport: new ScriptedTransport(response) }).list(resource))
    return page.items;
  throw new Error("no page");
}

function protobufList(...items: Buffer[]): ScriptedResponse {
  const list = Buffer.concat([bytesField(1, bytesField(2, "9")), ...items.map((item) => bytesField(2, item))]);
  return { headers: { "content-type": "application/vnd.kubernetes.protobuf" }, body: [unknown(list)] };
}

function jobAt(name: string, seconds: number): Buffer {
  return bytesField(1, Buffer.concat([bytesField(1, name), bytesField(8, intField(1, seconds))]));
}

function jsonList(...items: unknown[]): ScriptedResponse {
  return json({ kind: "List", metadata: { resourceVersion: "9" }, items });
}

const types: { name: string; resource: Resource }[] = Object.entries(resources)
  .filter(([, { protobuf }]) => protobuf)
  .map(([name, resource]) => ({
    name,
    resource,
  }));

function objectsOf({ shape: kept }: Resource): fc.Arbitrary<Json> {
  const metadata = arbitraryOf(objectMetaShape).map((fields) => ({ ...fields, name: "a" }));
  return fc
    .tuple(arbitraryOf(kept as Shape<unknown>), metadata)
    .map(([object, named]) => ({ ...object, metadata: named }));
}

it("tells apart parts of equal length that differ in any one byte", async () => {
  const values = Array.from({ length: 9 * 64 }, (_, nth) => {
    const at = Math.floor(nth / 64);
    return "a".repeat(at) + String.fromCharCode(48 + (nth % 64)) + "a".repeat(8 - at);
  });
  // Each twice, because a field whose bytes never repeat is not compared.
  const jobs = values.flatMap((team) => ["a", "b"].map((name) => ({ metadata: { name, labels: { team } } })));
  const items = jobs.map((job) => encode(resources.jobs.shape as Shape<unknown>, job));
  expect(await listed(resources.jobs, protobufList(...items))).toMatchObject(jobs);
});

describe.each(types)("$name", ({ resource }) => {
  const kept = resource.shape as Shape<unknown>;

  it("is projected to its shape, from JSON and protobuf", async () => {
    await fc.assert(
      fc.property(fc.array(objectsOf(resource), { minLength: 1, maxLength: 5 }), async (objects) => {
        const expected = objects.map((object) => projectionOf(kept, object));
        expect(await listed(resource, jsonList(...objects))).toEqual(expected);
        expect(await listed(resource, protobufList(...objects.map((object) => encode(kept, object))))).toEqual(
          expected,
        );
      }),
      { numRuns: trials({ quick: 15, full: 300 }) },
    );
  });

  it("is decoded alike whatever came before, also if only one bit differs", async () => {
    const flips = fc.array(fc.tuple(fc.nat(), fc.nat(6)), { minLength: 20, maxLength: 20 });
    await fc.assert(
      fc.property(objectsOf(resource), flips, async (object, bits) => {
        const original = encode(kept, object);
        const items = bits.flatMap(([place, bit]) => {
          const changed = original.map((byte, at) => (at === place % original.length ? byte ^ (1 << bit) : byte));
          return [original, Buffer.from(changed)];
        });
        const alone = await Promise.all(items.map((item) => listed(resource, protobufList(item))));
        expect(await listed(resource, protobufList(...items))).toEqual(alone.flat());
      }),
      { numRuns: trials({ quick: 3, full: 100 }) },
    );
  });

  it("accepts protobuf fields in any order, and unknown ones", async () => {
    const shuffled = fc.tuple(objectsOf(resource), fc.iterator(fc.nat(), { minLength: Infinity }));
    await fc.assert(
      fc.property(shuffled, async ([object, numbers]) => {
        const item = encode(kept, object, shuffling(numbers));
        // Shuffling also changes the order of maps and lists.
        const [read] = await listed(resource, protobufList(item));
        expect(sorted(read)).toEqual(sorted(projectionOf(kept, object)));
      }),
      { numRuns: trials({ quick: 15, full: 300 }) },
    );
  });
});

/** Shuffles fields, and adds unknown ones of each wire type. */
function shuffling(numbers: Iterator<number>): Arrange {
  const next = (): number => numbers.next().value as number;
  const strange = [
    bytesField(900, Buffer.alloc(40, 0xff)),
    intField(901, -1),
    Buffer.concat([varint(902 * 8 + 1), Buffer.alloc(8, 0xff)]),
    Buffer.concat([varint(903 * 8 + 5), Buffer.alloc(4, 0xff)]),
  ];
  return (parts) =>
    [...parts, ...strange.filter(() => next() % 2 === 0)]
      .map((part) => ({ part, order: next() }))
      .sort((a, b) => a.order - b.order)
      .map(({ part }) => part);
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted).sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, sorted(inner)]));
}

describe("labels", () => {
  it("may have many different keys, including `__proto__` and `toString`", async () => {
    const objects = Array.from({ length: 1_500 }, (_, at) => ({
      metadata: {
        name: `job-${at}`,
        labels: Object.fromEntries([
          ["__proto__", "x"],
          [`key-${at}`, "a"],
          ["toString", "b"],
        ]),
      },
    }));
    const jobs = resources.jobs.shape as Shape<unknown>;
    const expected = objects.map((object) => ({ ...object, spec: {}, status: {} }));
    expect(await listed(resources.jobs, jsonList(...objects))).toEqual(expected);
    expect(await listed(resources.jobs, protobufList(...objects.map((object) => encode(jobs, object))))).toEqual(
      expected,
    );
  });

  it("may repeat the name and UID of their object", async () => {
    // After this many objects, the reader no longer looks for equal names and UIDs.
    const objects = Array.from({ length: 2_000 }, (_, index) => ({
      metadata: {
        name: `job-${index}`,
        uid: `uid-${index}`,
        labels: { "job-name": `job-${index}`, "controller-uid": `uid-${index}`, next: `job-${index + 1}`, app: "x" },
      },
    }));
    const expected = objects.map((object) => projectionOf(resources.jobs.shape as Shape<unknown>, object));
    const encoded = objects.map((object) => encode(resources.jobs.shape as Shape<unknown>, object));
    expect(await listed(resources.jobs, protobufList(...encoded))).toEqual(expected);
  });
});

describe("shapes", () => {
  interface Run extends KubeObject {
    spec: { replicas?: number; mode?: string };
    extra?: { note?: string };
  }
  const runs = defineResource<Run>({
    group: "demo.test",
    version: "v1",
    kind: "Run",
    resource: "runs",
    shape: shape<Run>({
      metadata: fields.metadata(),
      spec: fields.required(shape<Run["spec"]>({ replicas: fields.optionalInt(), mode: fields.string() })),
      extra: fields.optional(shape<{ note?: string }>({ note: fields.string() })),
    }),
  });

  it("work for custom resources", async () => {
    const object = { metadata: { name: "a" }, spec: { replicas: 0, mode: "", more: 1 }, extra: {}, status: {} };
    expect(await listed(runs, jsonList(object, { metadata: { name: "b" } }))).toEqual([
      { metadata: { name: "a" }, spec: { replicas: 0 }, extra: {} },
      { metadata: { name: "b" }, spec: {} },
    ]);
  });

  it("are optional: without one, only apiVersion, kind, managedFields and selfLink are dropped", async () => {
    const whole = defineResource({ group: "demo.test", version: "v1", kind: "Run", resource: "runs" });
    const kept = { labels: {}, annotations: { a: "b" } };
    const object = {
      apiVersion: "demo.test/v1",
      kind: "Run",
      metadata: { name: "a", ...kept, managedFields: [{}], selfLink: "/x" },
      spec: { any: [{ thing: null }] },
    };
    expect(await listed(whole, jsonList(object))).toEqual([
      { metadata: { name: "a", ...kept }, spec: { any: [{ thing: null }] } },
    ]);
  });

  it("may be replaced by a list of paths", async () => {
    const keep = ["spec.approved", "spec.missing.deeper", "status", "status.phase", "metadata.labels"];
    const some = defineResource({ group: "demo.test", version: "v1", kind: "Run", resource: "runs", keep });
    const metadata = { name: "a", labels: { app: "x" } };
    const spec = { approved: false, missing: 3, template: {} };
    const status = { phase: "Ready", conditions: [] };
    expect(await listed(some, jsonList({ metadata, spec, status }, { metadata }))).toEqual([
      { metadata, spec: { approved: false }, status },
      { metadata },
    ]);
  });

  it("lose only the object whose time is out of range", async () => {
    const jobs = await listed(resources.jobs, protobufList(jobAt("a", 2 ** 52), jobAt("b", 0)));
    expect(jobs).toMatchObject([{ metadata: { name: "b" } }]);
  });

  it("let objects share equal parts", async () => {
    const owner = { kind: "CronJob", name: "c", uid: "u", apiVersion: "batch/v1" };
    const objects = ["a", "b"].map((name) => ({
      metadata: { name, ownerReferences: [owner] },
      spec: { parallelism: 3 },
    }));
    const encoded = objects.map((object) => encode(resources.jobs.shape as Shape<unknown>, object));
    for (const response of [jsonList(...objects), protobufList(...encoded)]) {
      const [a, b] = (await listed(resources.jobs, response)) as Job[];
      expect(a).not.toEqual(b);
      expect(a?.spec).toBe(b?.spec);
      expect(a?.metadata.ownerReferences).toBe(b?.metadata.ownerReferences);
    }
  });
});

const template = (container: object, spec: object = {}): object => ({
  spec: { containers: [{ name: "main", image: "a:1", ...container }], ...spec },
});
const hashOf = async (value: unknown): Promise<number | undefined> => {
  const [job] = await listed(resources.jobs, jsonList({ metadata: { name: "a" }, spec: { template: value } }));
  return (job as Job).spec.inputHash;
};

describe("the input of a Job", () => {
  it("differs with each part that may name a subject", async () => {
    const hashes = await Promise.all(
      [
        template({ command: ["a"] }),
        template({ args: ["b"] }),
        template({ env: [{ name: "SITE", value: "a" }] }),
        template({ env: [{ name: "SITE", value: "b" }] }),
        template({}, { nodeSelector: { host: "a" } }),
        template({}, { nodeName: "n1" }),
      ].map(hashOf),
    );
    expect(new Set(hashes).size).toBe(6);
    expect(Math.max(...(hashes as number[]))).toBeLessThan(4_096);
  });

  it("differs in its other half with each reference", async () => {
    const term = { matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] };
    const required = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } };
    const halves = await Promise.all(
      [
        template({ env: [{ name: "URL", valueFrom: { secretKeyRef: { name: "a", key: "url" } } }] }),
        template({ env: [{ name: "URL", valueFrom: { secretKeyRef: { name: "a", key: "other" } } }] }),
        template({ env: [{ name: "URL", valueFrom: { configMapKeyRef: { name: "b", key: "url" } } }] }),
        template({ envFrom: [{ secretRef: { name: "c" } }] }),
        template({ envFrom: [{ configMapRef: { name: "d" } }] }),
        template({ volumeMounts: [{ name: "data", subPath: "e" }] }),
        template({}, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "f" } }] }),
        template({}, { volumes: [{ name: "data", configMap: { name: "g" } }] }),
        template({}, { volumes: [{ name: "data", secret: { secretName: "h" } }] }),
        template({}, { volumes: [{ name: "data", hostPath: { path: "/i" } }] }),
        template({}, { volumes: [{ name: "data", nfs: { server: "nfs", path: "/j" } }] }),
        template({}, { initContainers: [{ name: "dump", args: ["k"] }] }),
        template({}, { serviceAccountName: "l" }),
        template({}, { affinity: { nodeAffinity: required } }),
      ].map(async (value) => splitInputHash(await hashOf(value))),
    );
    expect(new Set(halves.map(({ command }) => command))).toEqual(new Set([undefined]));
    expect(new Set(halves.flatMap(({ setup }) => setup ?? [])).size).toBe(14);
  });

  it("is the same in protobuf, and only the digest has the image", async () => {
    const env = [{ name: "SITE", value: "a" }, { name: "KEY" }];
    const full = template({ image: "a:2", args: ["", "b"], env }, { nodeSelector: { b: "", a: "1" } });
    const kept = resources.jobs.shape as Shape<unknown>;
    const item = encode(kept, { metadata: { name: "a" }, spec: { inputHash: full } });
    const [job] = await listed(resources.jobs, protobufList(item));
    const twin = template({ args: ["", "b"], env: env.slice(0, 1) }, { nodeSelector: { a: "1", b: "" } });
    expect((job as Job).spec).toEqual({
      inputHash: await hashOf(twin),
      templateDigest: expect.stringMatching(/^\d+ \d+ 0 0 \d+ a:2$/),
    });
  });

  it.each([template({}), "...", template({ args: 1, env: [null] })])("is missing for %j", async (value) => {
    expect(await hashOf(value)).toBeUndefined();
  });
});
