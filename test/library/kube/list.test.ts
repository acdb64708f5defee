import { setImmediate } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { systemClock } from "../../../src/library/base/index.ts";
import {
  defineResource,
  isExpired,
  type Job,
  KubeClient,
  type ListOptions,
  type ListPage,
  type Resource,
  resources,
  type Shape,
} from "../../../src/library/kube/index.ts";
import { bytesField, encode, intField, unknown, varint } from "./protobuf-writer.ts";
import { recordingEnv } from "./recording-env.ts";
import { type ScriptedResponse, json, ScriptedTransport } from "./scripted-transport.ts";

const jobShape = resources.jobs.shape as Shape<unknown>;
const PROTOBUF = { "content-type": "application/vnd.kubernetes.protobuf" };

const job = (name: string): { metadata: object; spec: object; status: object } => ({
  metadata: { name, namespace: "shop", uid: `uid-${name}`, resourceVersion: "7" },
  spec: { suspend: false },
  status: {},
});

function protobufPage(items: readonly Buffer[], meta: { version?: string; next?: string } = {}): Buffer {
  const metadata = Buffer.concat([bytesField(2, meta.version ?? "9"), bytesField(3, meta.next ?? "")]);
  return unknown(Buffer.concat([bytesField(1, metadata), ...items.map((item) => bytesField(2, item))]));
}

function jsonPage(items: readonly unknown[], meta: { version?: string; next?: string } = {}): ScriptedResponse {
  return json({ kind: "JobList", metadata: { resourceVersion: meta.version ?? "9", continue: meta.next }, items });
}

interface Listed {
  readonly pages: ListPage<Job>[];
  readonly items: readonly unknown[];
  readonly thrown: unknown;
  readonly undecodable: number;
  readonly transport: ScriptedTransport;
  readonly warnings: { message: string; fields: unknown }[];
}

async function listed(
  script: readonly (ScriptedResponse | Error)[],
  { resource = resources.jobs, ...options }: ListOptions & { resource?: Resource<Job> } = {},
): Promise<Listed> {
  const transport = new ScriptedTransport(...script);
  const { env, count, warnings } = recordingEnv();
  // Time passes while the client works.
  let monotonic = 0;
  const clock = { ...systemClock, monotonic: () => (monotonic += 0.01) };
  const pages: ListPage<Job>[] = [];
  let thrown: unknown;
  try {
    for await (const page of new KubeClient({ transport, env: { ...env, clock } }).list(resource, options))
      pages.push(page);
  } catch (error) {
    thrown = error;
  }
  const labels = { group: "batch", version: "v1", resource: "jobs", reason: "decode_error" };
  const undecodable = count("stalewatch_invalid_objects_total", labels);
  return { pages, items: pages.flatMap(({ items }) => items), thrown, undecodable, transport, warnings };
}

/** Lists with a new client, and returns the spec of the first Job. */
async function specFrom(transport: ScriptedTransport): Promise<unknown> {
  const [page] = await Array.fromAsync(new KubeClient({ transport }).list(resources.jobs));
  return page?.items[0]?.spec;
}

interface Wire {
  readonly name: string;
  page(items: readonly object[], meta?: { version?: string; next?: string }): ScriptedResponse;
  /** A page with an item whose spec has the wrong type. */
  pageWithBadSpec(before: object, bad: object, after: object): ScriptedResponse;
}

const wires: Wire[] = [
  {
    name: "protobuf",
    page: (items, meta) => ({
      headers: PROTOBUF,
      body: [
        protobufPage(
          items.map((item) => encode(jobShape, item)),
          meta,
        ),
      ],
    }),
    pageWithBadSpec: (before, bad, after) => {
      const items = [before, bad, after].map((item) => encode(jobShape, item));
      items[1] = Buffer.concat([encode(jobShape, bad), intField(2, 7)]);
      return { headers: PROTOBUF, body: [protobufPage(items)] };
    },
  },
  {
    name: "JSON",
    page: (items, meta) => jsonPage(items, meta),
    pageWithBadSpec: (before, bad, after) => jsonPage([before, { ...bad, spec: 7 }, after]),
  },
];

describe.each(wires)("list over $name", (wire) => {
  it("follows the continue token, and sends the resourceVersion only with the first request", async () => {
    const script = [wire.page([job("a"), job("b")], { next: "token=" }), wire.page([job("c")])];
    const { pages, transport } = await listed(script, {
      limit: 2,
      resourceVersion: "7",
      resourceVersionMatch: "NotOlderThan",
      labelSelector: "a=b",
    });
    expect(pages).toEqual([
      { items: [job("a"), job("b")], undecodable: [], resourceVersion: "9", last: false },
      { items: [job("c")], undecodable: [], resourceVersion: "9", last: true },
    ]);
    expect(transport.requests.map(({ path }) => path)).toEqual([
      "/apis/batch/v1/jobs?limit=2&labelSelector=a%3Db&resourceVersion=7&resourceVersionMatch=NotOlderThan",
      "/apis/batch/v1/jobs?limit=2&labelSelector=a%3Db&continue=token%3D",
    ]);
    expect(transport.requests[0]?.headers["accept"]).toBe("application/vnd.kubernetes.protobuf, application/json");
  });

  it("yields one empty page if there are no objects", async () => {
    const { pages } = await listed([wire.page([])]);
    expect(pages).toEqual([{ items: [], undecodable: [], resourceVersion: "9", last: true }]);
  });

  it("reports, counts and logs an undecodable object", async () => {
    const { items, undecodable, pages, thrown, warnings } = await listed([
      wire.pageWithBadSpec(job("a"), job("b"), job("c")),
    ]);
    expect(thrown).toBeUndefined();
    expect(pages[0]?.undecodable).toEqual([{ object: { metadata: job("b").metadata }, why: expect.any(String) }]);
    expect(items).toEqual([job("a"), job("c")]);
    expect(undecodable).toBe(1);
    expect(warnings).toEqual([
      { message: expect.any(String), fields: { resource: "jobs.v1.batch", object: "shop/b", why: expect.any(String) } },
    ]);
  });

  it.each([
    ["metadata", {}],
    ["a name", { metadata: { uid: "u" } }],
  ])("reports an object without %s as undecodable", async (_what, object) => {
    const { items, undecodable } = await listed([wire.page([job("a"), object, job("c")])]);
    expect(items).toEqual([job("a"), job("c")]);
    expect(undecodable).toBe(1);
  });

  it("rejects with the error of a later page", async () => {
    const expired = json(
      { kind: "Status", message: "The provided continue parameter is too old", reason: "Expired", code: 410 },
      410,
    );
    const { pages, thrown } = await listed([wire.page([job("a")], { next: "t" }), expired]);
    expect(pages).toHaveLength(1);
    expect(isExpired(thrown)).toBe(true);
  });

  it("shares equal parts of objects between the clients of one transport only", async () => {
    const transport = new ScriptedTransport(wire.page([job("a")]), wire.page([job("b")]));
    const first = await specFrom(transport);
    expect(first).toEqual({ suspend: false });
    expect(await specFrom(transport)).toBe(first);
    expect(await specFrom(new ScriptedTransport(wire.page([job("b")])))).not.toBe(first);
  });

  it("does not block the event loop while it decodes a large page", async () => {
    const many = Array.from({ length: 6_000 }, (_, at) => ({
      ...job(`job-${at}`),
      status: { completedIndexes: "0-9,".repeat(50) },
    }));
    const script = [wire.page(many)];
    const turns = countTurns();
    const { items } = await listed(script);
    expect(items).toHaveLength(6_000);
    expect(await turns.stop()).toBeGreaterThan(4);
  });
});

/** Counts the turns of the event loop. */
function countTurns(): { stop(): Promise<number> } {
  const running = { on: true };
  const counted = (async () => {
    let turns = 0;
    for (; running.on; turns += 1) await setImmediate();
    return turns;
  })();
  return {
    stop: () => {
      running.on = false;
      return counted;
    },
  };
}

describe("a protobuf page", () => {
  const items = [job("a"), job("größe"), job("c")];
  const page = protobufPage(items.map((item) => encode(jobShape, item)));

  it("may be split into chunks at any byte", async () => {
    for (let at = 0; at <= page.length; at += 1) {
      const { pages } = await listed([{ headers: PROTOBUF, body: [page.subarray(0, at), page.subarray(at)] }]);
      expect(pages).toEqual([{ items, undecodable: [], resourceVersion: "9", last: true }]);
    }
  });

  it("rejects a truncated list", async () => {
    const end = page.length - bytesField(3, "").length - bytesField(4, "").length;
    for (let at = 0; at < end; at += 1) {
      const { thrown, pages } = await listed([{ headers: PROTOBUF, body: [page.subarray(0, at)] }]);
      expect(pages).toEqual([]);
      expect(thrown).toMatchObject({ reason: "InvalidResponse", resource: "jobs.v1.batch" });
    }
  });

  it.each([
    ["other data", Buffer.from("<html>")],
    ["a field with a wrong wire type", Buffer.concat([Buffer.from("k8s\0"), varint(2 * 8 + 3)])],
    ["an object over the size limit", unknown(Buffer.concat([varint(2 * 8 + 2), varint(2 ** 31)]))],
  ])("rejects %s", async (_what, body) => {
    const { thrown } = await listed([{ headers: PROTOBUF, body: [body] }]);
    expect(thrown).toMatchObject({ reason: "InvalidResponse" });
  });
});

describe("a JSON page", () => {
  it.each([
    ["a proxy's page", { headers: { "content-type": "text/html" }, body: ["<h1>Bad gateway</h1>"] }, /text\/html/],
    ["no content type", { headers: { "content-type": "" }, body: ["{}"] }, /expected JSON/],
    ["truncated JSON", { body: ['{"metadata":{"resourceVersion":"9"},"items":[{"metadata":'] }, /invalid JSON/],
    ["an empty object", { body: ["{}"] }, /not a list/],
    ["an array", { body: ["[]"] }, /not a list/],
  ])("rejects %s", async (_what, response, message) => {
    const { thrown } = await listed([response]);
    expect(thrown).toMatchObject({ reason: "InvalidResponse", message: expect.stringMatching(message) });
  });

  it("accepts null as an empty list of items", async () => {
    const { pages } = await listed([json({ metadata: { resourceVersion: "9" }, items: null })]);
    expect(pages).toEqual([{ items: [], undecodable: [], resourceVersion: "9", last: true }]);
  });

  it("skips only the object that is too large", async () => {
    const notes = String.raw`quotes " brackets ]}[{ and backslashes \ `.repeat(40_000);
    const { group, version, kind, resource } = resources.jobs;
    const whole = defineResource<Job>({ group, version, kind, resource });
    const items = [
      { ...job("a"), more: { notes } },
      { ...job("b"), more: {} },
      { ...job("big"), more: { notes: "x".repeat(9 << 20) } },
      { ...job("c"), more: { notes } },
    ];
    const response = json({ items, kind: "List", metadata: { continue: "", resourceVersion: "9" } });
    const { pages, undecodable, warnings } = await listed([response], { resource: whole });
    expect(pages).toEqual([
      {
        items: [items[0], items[1], items[3]],
        undecodable: [{ object: { metadata: job("big").metadata }, why: expect.stringMatching(/too large/) }],
        resourceVersion: "9",
        last: true,
      },
    ]);
    expect(undecodable).toBe(1);
    expect(warnings[0]?.fields).toMatchObject({ object: "shop/big" });
  });

  it("rejects a large truncated list", async () => {
    const text = JSON.stringify({
      metadata: { resourceVersion: "9" },
      items: [{ ...job("a"), notes: "x".repeat(5 << 20) }],
    });
    const { thrown, pages } = await listed([{ body: [text.slice(0, -4)] }]);
    expect(pages).toEqual([]);
    expect(thrown).toMatchObject({ reason: "InvalidResponse" });
  });
});
