import { describe, expect, it } from "vitest";
import {
  type ClientOptions,
  isForbidden,
  isTooManyRequests,
  isTransient,
  isUnauthorized,
  isVersionTooLarge,
  KubeClient,
  resources,
} from "../../../src/library/kube/index.ts";
import { type Recorded, recordingEnv } from "./recording-env.ts";
import { type ScriptedResponse, json, ScriptedTransport } from "./scripted-transport.ts";

const { jobs } = resources;
const ref = { namespace: "shop", name: "a" };
const job = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "a", namespace: "shop", uid: "u" } };
const host = "server.test:6443";

function clientFor(
  script: readonly (ScriptedResponse | Error)[],
  options: Partial<ClientOptions> = {},
): Recorded & { client: KubeClient; transport: ScriptedTransport } {
  const recorded = recordingEnv();
  const transport = new ScriptedTransport(...script);
  return { ...recorded, transport, client: new KubeClient({ transport, env: recorded.env, ...options }) };
}

const successes = (length: number): ScriptedResponse[] => Array.from({ length }, () => json(job));

function status(
  code: number,
  reason: string,
  more: object = {},
  headers: Record<string, string> = {},
): ScriptedResponse {
  return json({ kind: "Status", status: "Failure", message: `it is ${reason}`, reason, code, ...more }, code, headers);
}

it.each([
  ["list", { namespaces: ["shop"] }, "list of jobs.v1.batch has an unknown option namespaces: did you mean namespace?"],
  ["watch", { selector: "app=a", timeoutSeconds: 60 }, "watch of jobs.v1.batch has an unknown option selector"],
  ["list", { namespace: ["shop"] }, "list of jobs.v1.batch has an invalid namespace: use a string"],
] as const)("a %s with the options %o is rejected before a request", (method, options, message) => {
  const { client, transport } = clientFor([]);
  expect(() => client[method](jobs, options as never)).toThrow(message);
  expect(transport.requests).toEqual([]);
});

describe("a rejected request", () => {
  it.each([
    [
      403,
      "Forbidden",
      isForbidden,
      /add to a Role in shop: {apiGroups: \["batch"\], resources: \["jobs"\], verbs: \["get"\]}$/,
    ],
    [401, "Unauthorized", isUnauthorized, /renew the token or client certificate/],
    [429, "TooManyRequests", isTooManyRequests, /it is TooManyRequests/],
  ])("with %i %s matches its predicate and has a remedy", async (code, reason, predicate, message) => {
    const { client } = clientFor([status(code, reason)]);
    const thrown: unknown = await client.get(jobs, ref).catch((error: unknown) => error);
    expect(predicate(thrown)).toBe(true);
    expect(thrown).toMatchObject({
      status: code,
      reason,
      resource: "jobs.v1.batch shop/a",
      message: expect.stringMatching(message),
    });
    expect(thrown).toMatchObject({ message: expect.stringMatching(/^get jobs\.v1\.batch shop\/a: /) });
  });

  it.each([400, 404, 405, 406, 409, 410, 413, 415, 422, 429, 500, 502, 503, 504])(
    "with only the status %i ends with a remedy",
    async (code) => {
      const { client } = clientFor([status(code, "")]);
      await expect(client.get(jobs, ref)).rejects.toThrow(new RegExp(String.raw`\(${code} \w+\): \w.+$`));
    },
  );

  it("with a resourceVersion that is too large is recognized by its cause", async () => {
    const details = {
      causes: [{ reason: "ResourceVersionTooLarge", message: "Too large resource version" }],
      retryAfterSeconds: 1,
    };
    const { client } = clientFor([status(504, "Timeout", { details })]);
    const thrown: unknown = await client.create(jobs, { metadata: ref }).catch((error: unknown) => error);
    expect(isVersionTooLarge(thrown)).toBe(true);
    expect(thrown).toMatchObject({ retryAfterMs: 1_000 });
  });

  it.each([
    ["a proxy's page", 502, "text/html", "<h1>Bad gateway</h1>", /: "<h1>Bad gateway/],
    ["an empty body", 503, "", "", /ServiceUnavailable/],
    ["JSON without a Status", 500, "application/json", '{"error":"x"}', /500 InternalError/],
    ["a truncated Status", 500, "application/json", '{"kind":"Sta', /500 InternalError/],
    ["a Status with wrong types", 500, "application/json", '{"kind":"Status","message":7}', /500 InternalError/],
  ])("with %s is still reported", async (_what, code, type, body, message) => {
    const { client } = clientFor([{ status: code, headers: { "content-type": type }, body: [body] }]);
    const thrown: unknown = await client.create(jobs, { metadata: ref }).catch((error: unknown) => error);
    expect(isTransient(thrown)).toBe(true);
    expect(thrown).toMatchObject({ status: code, message: expect.stringMatching(message) });
  });

  it.each([
    ["text/plain; charset=utf-8", "404 page not found\n"],
    ["application/json", '{"kind":"Status","message":"404 page not found","reason":"NotFound","code":404}'],
  ])("for a resource type that is not served is described in client-go's words, from %s", async (type, body) => {
    const { client } = clientFor([{ status: 404, headers: { "content-type": type }, body: [body] }]);
    await expect(client.get(jobs, ref)).rejects.toThrow(
      ": the server could not find the requested resource (404 NotFound)",
    );
  });

  it("cannot inject control characters into a terminal or log", async () => {
    const { client } = clientFor([
      json({ kind: "Status", message: "a\u001b[2J\nb", reason: "Invalid", code: 422 }, 422),
    ]);
    await expect(client.get(jobs, ref)).rejects.toThrow(String.raw`a\x1b[2J b`);
  });
});

describe("an invalid response", () => {
  it.each([
    ["HTML", { headers: { "content-type": "text/html" }, body: ["<h1>Log in</h1>"] }, /text\/html.*proxy/],
    ["truncated JSON", { body: ['{"metadata":{"na'] }, /incomplete or invalid JSON/],
    ["more than 64 MiB", { body: Array(65).fill(" ".repeat(2 ** 20)) }, /more than 64 MiB.*proxy/],
    ["an array", { body: ["[]"] }, /metadata is missing/],
  ])("with %s is an ApiError", async (_what, response, message) => {
    const { client } = clientFor([response]);
    await expect(client.get(jobs, ref)).rejects.toMatchObject({
      code: "API_INVALID_RESPONSE",
      resource: "jobs.v1.batch shop/a",
      message: expect.stringMatching(message),
    });
  });
});

describe("Retry-After", () => {
  const busy = status(429, "TooManyRequests", {}, { "retry-after": "2" });
  const down = status(503, "ServiceUnavailable", {}, { "retry-after": "2" });

  it("delays the retry", async () => {
    const { client, clock, transport, count, sum } = clientFor([busy, down, json(job)]);
    const response = client.get(jobs, ref);
    await clock.advance(1_999);
    expect(transport.requests).toHaveLength(1);
    await clock.advance(1);
    expect(transport.requests).toHaveLength(2);
    await clock.advance(2_000);
    await expect(response).resolves.toEqual(job);
    expect(count("rest_client_requests_total", { code: "429", method: "GET", host })).toBe(1);
    expect(count("rest_client_requests_total", { code: "200", method: "GET", host })).toBe(1);
    expect(count("rest_client_request_retries_total", { code: "503", verb: "GET", host })).toBe(1);
    expect(count("rest_client_request_duration_seconds", { verb: "GET", host })).toBe(1);
    expect(sum("rest_client_request_duration_seconds", { verb: "GET", host })).toBe(4);
  });

  it("is respected for ten attempts", async () => {
    const { client, clock, transport } = clientFor(Array.from({ length: 12 }, () => busy));
    const response = client.get(jobs, ref);
    const settled = expect(response).rejects.toSatisfy(isTooManyRequests);
    await clock.advance(60_000);
    await settled;
    expect(transport.requests).toHaveLength(10);
  });

  it.each([
    ["retries a create after 429", busy, 2],
    ["does not retry a create after 503, because it may have succeeded", down, 1],
  ])("%s", async (_what, response, requests) => {
    const { client, clock, transport } = clientFor([response, json(job)]);
    const created = client.create(jobs, { metadata: ref }).catch((error: unknown) => error);
    await clock.advance(2_000);
    await created;
    expect(transport.requests).toHaveLength(requests);
  });

  it.each([
    ["merge", { type: "merge", body: {} } as const, {}, 2],
    ["json", { type: "json", body: [] } as const, {}, 1],
    ["json at a version", { type: "json", body: [] } as const, { resourceVersion: "7" }, 2],
  ])("allows a second %s patch after 503 only if it is idempotent", async (_what, patch, options, requests) => {
    const { client, clock, transport } = clientFor([down, json(job)]);
    const patched = client.patch(jobs, ref, patch, options).catch((error: unknown) => error);
    await clock.advance(2_000);
    await patched;
    expect(transport.requests).toHaveLength(requests);
  });

  it("does not cause a retry if it is missing, invalid or more than a minute", async () => {
    for (const headers of [{ "retry-after": "61" }, {}, { "retry-after": "Wed, 21 Oct 2026 07:28:00 GMT" }]) {
      const { client, transport } = clientFor([status(429, "TooManyRequests", {}, headers)]);
      await expect(client.get(jobs, ref)).rejects.toSatisfy(isTooManyRequests);
      expect(transport.requests).toHaveLength(1);
    }
  });

  it("stops when the signal aborts", async () => {
    const { client, clock } = clientFor([busy]);
    const stop = new AbortController();
    const response = client.get(jobs, ref, { signal: stop.signal });
    const settled = expect(response).rejects.toThrow("enough");
    await clock.advance(1_000);
    stop.abort(new Error("enough"));
    await settled;
    expect(clock.waitingTimers).toBe(0);
  });
});

describe("a request without a response", () => {
  it("rejects with status 0 and a remedy", async () => {
    const { client, count } = clientFor([new Error("connect ECONNREFUSED 127.0.0.1:6443")]);
    const thrown: unknown = await client.get(jobs, ref).catch((error: unknown) => error);
    expect(isTransient(thrown)).toBe(true);
    expect(thrown).toMatchObject({
      status: 0,
      code: "API_UNREACHABLE",
      message: expect.stringMatching(/ECONNREFUSED.*check/),
    });
    expect(count("rest_client_requests_total", { code: "<error>", method: "GET", host })).toBe(1);
  });
});

describe("client-side throttling", () => {
  it("allows a burst, then qps requests per second, in order", async () => {
    const { client, clock, transport, count } = clientFor(successes(5), { qps: 2, burst: 3 });
    const calls = [1, 2, 3, 4, 5].map((at) => client.get(jobs, { namespace: "shop", name: `job-${at}` }));
    await clock.advance(0);
    expect(transport.requests).toHaveLength(3);
    await clock.advance(499);
    expect(transport.requests).toHaveLength(3);
    await clock.advance(1);
    expect(transport.requests).toHaveLength(4);
    await clock.advance(500);
    await Promise.all(calls);
    expect(transport.requests.map(({ path }) => path.at(-1))).toEqual(["1", "2", "3", "4", "5"]);
    expect(count("rest_client_rate_limiter_duration_seconds", { verb: "GET", host })).toBe(5);
  });

  it("allows another burst after a pause", async () => {
    const { client, clock, transport } = clientFor(successes(9), { qps: 1, burst: 2 });
    await Promise.all([client.get(jobs, ref), client.get(jobs, ref)]);
    await clock.advance(60_000);
    const calls = [client.get(jobs, ref), client.get(jobs, ref), client.get(jobs, ref)];
    await clock.advance(0);
    expect(transport.requests).toHaveLength(4);
    await clock.advance(1_000);
    await Promise.all(calls);
  });

  it("does not apply to watches", async () => {
    const { client, transport } = clientFor(
      Array.from({ length: 5 }, () => ({})),
      { qps: 0.001, burst: 1 },
    );
    const watches = [1, 2, 3, 4, 5].map(async () => {
      const events = [];
      for await (const batch of client.watch(jobs, { resourceVersion: "1", timeoutSeconds: 300 })) events.push(batch);
    });
    await Promise.all(watches);
    expect(transport.requests).toHaveLength(5);
  });

  it("is off by default", async () => {
    const { client, transport } = clientFor(successes(200));
    await Promise.all(Array.from({ length: 200 }, () => client.get(jobs, ref)));
    expect(transport.requests).toHaveLength(200);
  });
});

describe("requests", () => {
  it("have the right path, headers, body and connection pool", async () => {
    const { client, transport } = clientFor(successes(6), {
      userAgent: "me/1",
      fieldManager: "mine",
      pool: "election",
    });
    const live = await client.get(jobs, ref);
    await client.create(jobs, { metadata: { generateName: "a-", namespace: "shop" } }, { dryRun: true });
    await client.update(jobs, live, { fieldManager: "other", subresource: "status" });
    await client.patch(
      jobs,
      ref,
      { type: "merge", body: { metadata: { labels: { a: "b" } } } },
      { resourceVersion: "7" },
    );
    await client.patch(jobs, ref, { type: "json", body: [{ op: "remove", path: "/x" }] }, { resourceVersion: "7" });
    await client.delete(jobs, ref, { uid: "u", gracePeriodSeconds: 0, propagationPolicy: "Foreground" });
    const base = "/apis/batch/v1/namespaces/shop/jobs";
    const own = { "user-agent": "me/1", accept: "application/json" };
    const sent = transport.requests.map(({ method, path, headers, body, pool }) => ({
      call: `${method} ${path}`,
      headers,
      body: body === undefined ? undefined : (JSON.parse(String(body)) as unknown),
      pool,
    }));
    const typed = (type: string): object => ({ ...own, "content-type": type });
    const identity = { apiVersion: "batch/v1", kind: "Job" };
    const version = { op: "replace", path: "/metadata/resourceVersion", value: "7" };
    const options = { apiVersion: "v1", kind: "DeleteOptions", preconditions: { uid: "u" } };
    const pool = "election";
    expect(sent).toEqual([
      { call: `GET ${base}/a`, headers: own, body: undefined, pool },
      {
        call: `POST ${base}?fieldManager=mine&dryRun=All`,
        headers: typed("application/json"),
        body: { ...identity, metadata: { generateName: "a-", namespace: "shop" } },
        pool,
      },
      { call: `PUT ${base}/a/status?fieldManager=other`, headers: typed("application/json"), body: job, pool },
      {
        call: `PATCH ${base}/a?fieldManager=mine`,
        headers: typed("application/merge-patch+json"),
        body: { metadata: { labels: { a: "b" }, resourceVersion: "7" } },
        pool,
      },
      {
        call: `PATCH ${base}/a?fieldManager=mine`,
        headers: typed("application/json-patch+json"),
        body: [version, { op: "remove", path: "/x" }],
        pool,
      },
      {
        call: `DELETE ${base}/a`,
        headers: typed("application/json"),
        body: { ...options, gracePeriodSeconds: 0, propagationPolicy: "Foreground" },
        pool,
      },
    ]);
  });

  it.each([
    ["NAMESPACE_MISSING", { name: "a" }],
    ["NAME_UNUSABLE", { namespace: "shop", name: ".." }],
    ["NAME_UNUSABLE", { namespace: "shop", name: "" }],
    ["NAME_UNUSABLE", { namespace: "..", name: "a" }],
  ])("fail with %s for %j without being sent", async (code, target) => {
    const { client, transport } = clientFor([]);
    await expect(client.get(jobs, target)).rejects.toMatchObject({ code });
    expect(transport.requests).toEqual([]);
  });

  it("escape names in paths", async () => {
    const { client, transport } = clientFor([json(job)]);
    await client.get(jobs, { namespace: "a/b", name: "c?d#e/../f" });
    expect(transport.requests[0]?.path).toBe("/apis/batch/v1/namespaces/a%2Fb/jobs/c%3Fd%23e%2F..%2Ff");
  });
});
