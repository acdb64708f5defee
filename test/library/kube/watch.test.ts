import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  ApiError,
  defineResource,
  isExpired,
  type Job,
  KubeClient,
  type Resource,
  resources,
  type Shape,
  versionsOf,
  type WatchEvent,
  type WatchOptions,
} from "../../../src/library/kube/index.ts";
import { bytesField, encode, frame, intField, watchFrame } from "./protobuf-writer.ts";
import { recordingEnv } from "./recording-env.ts";
import { type ScriptedResponse, json, ScriptedTransport } from "./scripted-transport.ts";
import { trials } from "../../trials.ts";

const jobShape = resources.jobs.shape as Shape<unknown>;
const options: WatchOptions = { resourceVersion: "7", timeoutSeconds: 300 };
const PROTOBUF = { "content-type": "application/vnd.kubernetes.protobuf;stream=watch" };

type Batches = (readonly WatchEvent<Job>[])[];

/** Reads a watch to its end or failure. */
async function watched(
  response: ScriptedResponse | Error,
  { resource = resources.jobs, ...more }: Partial<WatchOptions> & { resource?: Resource<Job> } = {},
): Promise<{
  batches: Batches;
  events: WatchEvent<Job>[];
  thrown: unknown;
  undecodable: number;
  transport: ScriptedTransport;
}> {
  const transport = new ScriptedTransport(response);
  const recorded = recordingEnv();
  const client = new KubeClient({ transport, env: recorded.env });
  const batches: Batches = [];
  let thrown: unknown;
  try {
    for await (const batch of client.watch(resource, { ...options, ...more })) batches.push(batch);
  } catch (error) {
    thrown = error;
  }
  const labels = { group: "batch", version: "v1", resource: "jobs", reason: "decode_error" };
  const undecodable = recorded.count("stalewatch_invalid_objects_total", labels);
  return { batches, events: batches.flat(), thrown, undecodable, transport };
}

const job = (name: string, version: string): object => ({
  metadata: { name, namespace: "shop", uid: `uid-${name}`, resourceVersion: version },
});

interface Wire {
  readonly name: string;
  readonly headers: Record<string, string>;
  event(type: string, object: object): Buffer;
  /** An event with an object whose spec has the wrong type. */
  badSpec(type: string, object: object): Buffer;
}

const wires: Wire[] = [
  {
    name: "protobuf",
    headers: PROTOBUF,
    event: (type, object) => watchFrame(type, encode(jobShape, object)),
    badSpec: (type, object) => watchFrame(type, Buffer.concat([encode(jobShape, object), intField(2, 7)])),
  },
  {
    name: "JSON",
    headers: {},
    event: (type, object) => Buffer.from(`${JSON.stringify({ type, object })}\n`),
    badSpec: (type, object) => Buffer.from(`${JSON.stringify({ type, object: { ...object, spec: 7 } })}\n`),
  },
];

const bookmark = { metadata: { resourceVersion: "11", annotations: { "k8s.io/initial-events-end": "true" } } };

describe.each(wires)("watch over $name", (wire) => {
  const stream = [
    wire.event("ADDED", job("a", "8")),
    wire.event("MODIFIED", job("größe", "9")),
    wire.event("DELETED", job("a", "10")),
    wire.event("BOOKMARK", bookmark),
  ];
  const expected = [
    { type: "ADDED", object: { ...job("a", "8"), spec: {}, status: {} } },
    { type: "MODIFIED", object: { ...job("größe", "9"), spec: {}, status: {} } },
    { type: "DELETED", object: { ...job("a", "10"), spec: {}, status: {} } },
    { type: "BOOKMARK", resourceVersion: "11", initialEventsEnd: true },
  ];

  it("may be split into two chunks at any byte", async () => {
    const all = Buffer.concat(stream);
    for (let at = 0; at <= all.length; at += 1) {
      const { events, thrown } = await watched({
        headers: wire.headers,
        body: [all.subarray(0, at), all.subarray(at)],
      });
      expect(thrown).toBeUndefined();
      expect(events).toEqual(expected);
    }
  });

  it("may be split into any number of chunks", async () => {
    const all = Buffer.concat([...stream, ...stream]);
    await fc.assert(
      fc.property(fc.array(fc.nat(all.length), { maxLength: 30 }), async (cuts) => {
        const at = [0, ...cuts.sort((a, b) => a - b), all.length];
        const body = at.slice(1).map((end, index) => all.subarray(at[index], end));
        expect((await watched({ headers: wire.headers, body })).events).toEqual([...expected, ...expected]);
      }),
      { numRuns: trials({ quick: 20, full: 500 }) },
    );
  });

  it("does not keep references to network buffers", async () => {
    const bytes = Buffer.concat(stream);
    const transport = new ScriptedTransport({ headers: wire.headers, body: [bytes] });
    for await (const events of new KubeClient({ transport }).watch(resources.jobs, options)) {
      bytes.fill(0x78);
      expect(events).toEqual(expected);
    }
    expect(bytes.every((byte) => byte === 0x78)).toBe(true);
  });

  it("yields the events of one chunk together", async () => {
    const all = Buffer.concat(stream);
    const { batches } = await watched({ headers: wire.headers, body: [all.subarray(0, -3), all.subarray(-3)] });
    expect(batches.map((batch) => batch.length)).toEqual([3, 1]);
  });

  it("continues after an undecodable object, and reports and counts it", async () => {
    const body = [wire.badSpec("MODIFIED", job("b", "8")), wire.event("ADDED", job("c", "9"))];
    const { events, undecodable, thrown } = await watched({ headers: wire.headers, body });
    expect(thrown).toBeUndefined();
    expect(events).toEqual([
      { type: "UNDECODABLE", change: "MODIFIED", object: job("b", "8"), why: expect.any(String) },
      { type: "ADDED", object: { ...job("c", "9"), spec: {}, status: {} } },
    ]);
    expect(undecodable).toBe(1);
  });

  it.each([
    ["without metadata", {}],
    ["without a name", { metadata: { uid: "u", resourceVersion: "8" } }],
  ])("reports an object %s as undecodable", async (_what, object) => {
    const body = [wire.event("ADDED", object), wire.event("ADDED", job("c", "9"))];
    const { events, undecodable } = await watched({ headers: wire.headers, body });
    expect(events.map(({ type }) => type)).toEqual(["UNDECODABLE", "ADDED"]);
    expect(events[0]).toEqual({
      type: "UNDECODABLE",
      change: "ADDED",
      object: undefined,
      why: expect.stringMatching(/metadata/),
    });
    expect(undecodable).toBe(1);
  });

  it("reports an event of an unknown type as undecodable", async () => {
    const { events } = await watched({ headers: wire.headers, body: [wire.event("RENAMED", job("a", "8"))] });
    expect(events).toEqual([
      { type: "UNDECODABLE", change: undefined, object: job("a", "8"), why: expect.any(String) },
    ]);
  });

  it("reports a bookmark without a resourceVersion as undecodable", async () => {
    const { events } = await watched({ headers: wire.headers, body: [wire.event("BOOKMARK", { metadata: {} })] });
    expect(events).toEqual([{ type: "UNDECODABLE", change: undefined, object: undefined, why: expect.any(String) }]);
  });

  it("throws after the last complete event if the stream ends in the middle of an event", async () => {
    const all = Buffer.concat(stream);
    const { events, thrown } = await watched({ headers: wire.headers, body: [all.subarray(0, -3)] });
    expect(events).toEqual(expected.slice(0, -1));
    expect(thrown).toMatchObject({ reason: "BrokenFrame", status: 0, resource: "jobs.v1.batch" });
  });

  it("throws after the last event if the connection breaks", async () => {
    const body = [...stream, new Error("socket hang up")];
    const { events, thrown } = await watched({ headers: wire.headers, body });
    expect(events).toEqual(expected);
    expect(thrown).toMatchObject({ reason: "Unreachable", message: expect.stringContaining("socket hang up") });
  });

  it("yields an object of 40 MB, or at least its metadata", async () => {
    const large = { ...job("big", "8"), status: { completedIndexes: "x".repeat(40 << 20) } };
    const { events, thrown } = await watched({
      headers: wire.headers,
      body: chunksOf(Buffer.concat([wire.event("MODIFIED", large), wire.event("ADDED", job("c", "9"))])),
    });
    expect(thrown).toBeUndefined();
    expect(events.map(({ type }) => type)).toEqual([wire.name === "JSON" ? "UNDECODABLE" : "MODIFIED", "ADDED"]);
    expect(events[0]).toMatchObject({ object: job("big", "8") });
  });
});

function chunksOf(bytes: Buffer): Buffer[] {
  return Array.from({ length: Math.ceil(bytes.length / 65_536) }, (_, at) =>
    bytes.subarray(at * 65_536, (at + 1) * 65_536),
  );
}

describe("an ERROR event", () => {
  const status = {
    kind: "Status",
    status: "Failure",
    message: "too old resource version: 7 (99)",
    reason: "Expired",
    code: 410,
  };
  const fields = [bytesField(3, status.message), bytesField(4, status.reason), intField(6, status.code)];

  it.each([
    ["JSON", { body: [`${JSON.stringify({ type: "ERROR", object: status })}\n`] }],
    ["protobuf", { headers: PROTOBUF, body: [watchFrame("ERROR", Buffer.concat(fields))] }],
  ])("is thrown as an ApiError, from %s", async (_, response) => {
    const { thrown } = await watched(response);
    expect(isExpired(thrown)).toBe(true);
    expect(thrown).toMatchObject({ message: expect.stringContaining("too old resource version: 7 (99)") });
  });

  it("is thrown even if its Status is invalid", async () => {
    const { thrown } = await watched({ body: [`${JSON.stringify({ type: "ERROR", object: 3 })}\n`] });
    expect(thrown).toBeInstanceOf(ApiError);
  });
});

describe("an invalid frame", () => {
  it.each([
    ["that is not JSON", {}, Buffer.from("<html>\n")],
    ["that is not a JSON object", {}, Buffer.from("[1]\n")],
    ["that is not protobuf", PROTOBUF, frame(Buffer.from([0xff, 0xff, 0xff]))],
    ["with an object outside of a runtime.Unknown", PROTOBUF, frame(bytesField(2, bytesField(1, "nothing")))],
    ["without an object", PROTOBUF, frame(bytesField(1, "ADDED"))],
    ["without content", PROTOBUF, frame(Buffer.alloc(0))],
  ])("%s is reported as undecodable, and the watch continues", async (_what, headers, bytes) => {
    const wire = wires.find(({ headers: own }) => own === headers) ?? wires[1];
    const { events, thrown, undecodable } = await watched({
      headers,
      body: [bytes, wire?.event("ADDED", job("c", "9")) ?? ""],
    });
    expect(thrown).toBeUndefined();
    expect(events.map(({ type }) => type)).toEqual(["UNDECODABLE", "ADDED"]);
    expect(undecodable).toBe(1);
  });

  it("still yields its type and metadata if JSON is truncated", async () => {
    const whole = JSON.stringify({ type: "DELETED", object: { ...job("a", "8"), spec: { suspend: true } } });
    const { events } = await watched({ body: [`${whole.slice(0, -6)}\n`] });
    expect(events).toEqual([
      { type: "UNDECODABLE", change: "DELETED", object: job("a", "8"), why: expect.stringMatching(/JSON/) },
    ]);
  });

  it("ends the watch if its length is over the limit", async () => {
    const { thrown } = await watched({ headers: PROTOBUF, body: [Buffer.from("HTTP/1.1 400 Bad Request")] });
    expect(thrown).toMatchObject({ reason: "FrameTooLarge", message: expect.stringContaining("jobs.v1.batch") });
  });

  it("ends the watch if its line is over the limit", async () => {
    const body = Array.from({ length: 70 }, () => Buffer.alloc(1 << 20, "x"));
    expect((await watched({ body })).thrown).toMatchObject({ reason: "FrameTooLarge" });
  });

  it("ends the watch if it is a proxy's page", async () => {
    const { thrown } = await watched({ headers: { "content-type": "text/html" }, body: ["<h1>Log in</h1>"] });
    expect(thrown).toMatchObject({
      reason: "InvalidResponse",
      message: expect.stringMatching(/text\/html.*Log in.*proxy/),
    });
  });
});

describe("a watch request", () => {
  it("asks for protobuf and bookmarks, on its own connections", async () => {
    const { transport } = await watched({ headers: PROTOBUF });
    expect(transport.requests).toMatchObject([
      {
        method: "GET",
        path: "/apis/batch/v1/jobs?watch=true&allowWatchBookmarks=true&resourceVersion=7&timeoutSeconds=300",
        headers: { accept: "application/vnd.kubernetes.protobuf;stream=watch, application/json" },
        pool: "watches",
        idleTimeoutMs: 330_000,
      },
    ]);
  });

  it("asks for JSON if the resource type has no shape", async () => {
    const { transport } = await watched({}, { resource: defineResource({ ...resources.jobs }) });
    expect(transport.requests[0]?.headers["accept"]).toBe("application/json");
  });

  it("sends initial events, selectors and the namespace", async () => {
    const { transport } = await watched(
      {},
      {
        resourceVersion: "",
        sendInitialEvents: true,
        namespace: "shop",
        labelSelector: "a in (b,c)",
        fieldSelector: "metadata.name=x",
        idleTimeoutMs: 5,
      },
    );
    expect(transport.requests[0]).toMatchObject({ idleTimeoutMs: 5 });
    expect(transport.requests[0]?.path).toBe(
      "/apis/batch/v1/namespaces/shop/jobs?watch=true&allowWatchBookmarks=true&timeoutSeconds=300" +
        "&labelSelector=a%20in%20(b%2Cc)&fieldSelector=metadata.name%3Dx&sendInitialEvents=true&resourceVersionMatch=NotOlderThan",
    );
  });

  it("is not retried, because reflectors have their own backoff", async () => {
    const { thrown, transport } = await watched(
      json({ kind: "Status", reason: "TooManyRequests" }, 429, { "retry-after": "3" }),
    );
    expect(thrown).toMatchObject({ status: 429, retryAfterMs: 3_000 });
    expect(transport.requests).toHaveLength(1);
  });
});

const line = (type: string, object: object): string => `${JSON.stringify({ type, object })}\n`;
const table = (metadata: object): object => ({ kind: "Table", metadata, rows: [{ cells: ["a"], object: null }] });

describe("a watch of versions", () => {
  const resource = versionsOf(resources.jobs) as Resource<Job>;

  it.each([
    { group: "", resource: "pods", isTable: true },
    { group: "", resource: "replicationcontrollers", isTable: false },
    { group: "example.com", resource: "pods", isTable: false },
  ])("asks for tables of $resource in the group $group: $isTable", async ({ isTable, ...type }) => {
    const { transport } = await watched({}, { resource: versionsOf({ ...resources.pods, ...type }) as Resource<Job> });
    const [request] = transport.requests;
    expect(request?.path.includes("includeObject=None")).toBe(isTable);
    expect(request?.headers["accept"]?.startsWith("application/json;as=Table;")).toBe(isTable);
    expect(request?.headers["accept"]).toContain("as=PartialObjectMetadata;");
  });

  it.each([
    { form: "tables", objectAt: (resourceVersion: string) => table({ resourceVersion }) },
    { form: "objects", objectAt: (resourceVersion: string) => job("a", resourceVersion) },
  ])("reads the versions of $form", async ({ objectAt }) => {
    const body = [line("MODIFIED", objectAt("8")), line("DELETED", objectAt("9")), line("BOOKMARK", objectAt("10"))];
    expect((await watched({ body }, { resource })).events).toEqual([
      { type: "MODIFIED", object: { metadata: { resourceVersion: "8" } } },
      { type: "DELETED", object: { metadata: { resourceVersion: "9" } } },
      { type: "BOOKMARK", resourceVersion: "10", initialEventsEnd: false },
    ]);
  });

  it.each(["MODIFIED", "BOOKMARK"])("reports a table without a version in the event %s", async (type) => {
    const { events, undecodable } = await watched({ body: [line(type, table({}))] }, { resource });
    expect(events).toMatchObject([{ type: "UNDECODABLE", object: undefined }]);
    expect(undecodable).toBe(1);
  });
});
