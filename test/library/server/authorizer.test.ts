import type { RequestListener } from "node:http";
import { Agent, request } from "undici";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { systemClock, whenAborted } from "../../../src/library/base/index.ts";
import type { ListenerUrls, MetricsSecurity } from "../../../src/library/server/index.ts";
import { KubeClient, type Writer } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type TestEnv, testEnv } from "./env.ts";
import { openForTest } from "./open-listeners.ts";

const app: RequestListener = (_request, response) => void response.end("data");
const PROMETHEUS = "system:serviceaccount:monitoring:prometheus";

let cluster: EmbeddedCluster;
let env: TestEnv;
let reviews: string[];
let agent: Agent;

beforeEach(async () => {
  const users = { valid: PROMETHEUS, "of-jane": "jane" };
  cluster = await EmbeddedCluster.start({ clock: systemClock, users });
  cluster.forbid({ user: "jane", nonResourcePath: "/metrics" });
  env = testEnv();
  reviews = [];
  agent = new Agent({ connect: { rejectUnauthorized: false } });
});
afterEach(async () => {
  await agent.close();
  await cluster[Symbol.asyncDispose]();
});

/** Creates reviews like a sidecar, and records their types. */
function reviewer(): Pick<Writer, "create"> {
  const client = new KubeClient({ transport: cluster.transport() });
  return {
    create(resource, draft, options) {
      reviews.push(resource.resource);
      return client.create(resource, draft, options);
    },
  };
}

interface Setup extends MetricsSecurity {
  readonly metrics?: string;
  readonly status?: string;
  readonly reviewer?: Pick<Writer, "create">;
}

function listen({ metrics = ":0", status = "0", ...more }: Setup = {}): Promise<ListenerUrls> {
  const listeners = {
    metrics: { address: metrics, setBy: "--metrics", app },
    health: { address: ":0", setBy: "--health", app },
    status: { address: status, setBy: "--status", app },
  };
  return openForTest(listeners, { security: more, reviewer: more.reviewer ?? reviewer(), env });
}

interface Reply {
  readonly status: number;
  readonly text: string;
  readonly challenge: unknown;
}

async function get(url: string | undefined, authorization?: string): Promise<Reply> {
  const headers = authorization === undefined ? {} : { authorization };
  const { statusCode, headers: received, body } = await request(url ?? "", { dispatcher: agent, headers });
  return { status: statusCode, text: await body.text(), challenge: received["www-authenticate"] };
}

/** The status for several requests in a row. */
async function statuses(url: string | undefined, tokens: readonly string[]): Promise<readonly number[]> {
  const found: number[] = [];
  for (const token of tokens) found.push((await get(url, `Bearer ${token}`)).status);
  return found;
}

describe("a listener", () => {
  it.each([
    ["127.0.0.1:0", undefined, "http"],
    ["[::1]:0", undefined, "http"],
    [":0", undefined, "https"],
    ["0.0.0.0:0", undefined, "https"],
    [":0", false, "http"],
    ["127.0.0.1:0", true, "https"],
  ])("for metrics on %s, with metricsSecure %s, uses %s", async (metrics, metricsSecure, protocol) => {
    const urls = await listen({ metrics, ...(metricsSecure === undefined ? {} : { metricsSecure }) });
    expect(urls.metrics).toMatch(`${protocol}://`);
    expect((await get(urls.metrics)).status).toBe(protocol === "https" ? 401 : 200);
  });

  it.each([
    ["127.0.0.1:0", "http", true],
    [":0", "https", false],
  ])("for the API on %s uses %s, although metricsSecure is %s", async (status, protocol, metricsSecure) => {
    const urls = await listen({ status, metricsSecure });
    expect(urls.status).toMatch(`${protocol}://`);
    expect((await get(urls.status)).status).toBe(protocol === "https" ? 401 : 200);
  });

  it("for health checks uses HTTP on all addresses", async () => {
    const { health } = await listen();
    expect(health).toMatch("http://");
    expect((await get(health)).text).toBe("data");
  });
});

describe("a request to a secured listener", () => {
  it("gets data with the token of a user who may get /metrics", async () => {
    const { metrics } = await listen();
    expect(await get(metrics, "Bearer valid")).toMatchObject({ status: 200, text: "data" });
    expect(reviews).toEqual(["tokenreviews", "subjectaccessreviews"]);
  });

  it.each([[undefined], ["Basic dmFsaWQ="], ["Bearer"], ["Bearer invalid"]])("gets 401 with %s", async (header) => {
    const { metrics } = await listen();
    expect(await get(metrics, header)).toEqual({
      status: 401,
      challenge: "Bearer",
      text: '{"error":{"code":"UNAUTHORIZED","message":"send a valid token for this cluster: Authorization: Bearer TOKEN"}}',
    });
  });

  it("gets 403 and the missing rule without the permission", async () => {
    const { metrics } = await listen();
    const { status, text } = await get(metrics, "Bearer of-jane");
    expect(status).toBe(403);
    expect(JSON.parse(text)).toEqual({
      error: {
        code: "FORBIDDEN",
        message:
          'jane is not allowed to get /metrics: bind it to a ClusterRole with {nonResourceURLs: ["/metrics"], verbs: ["get"]}',
      },
    });
  });

  it("needs the same permission for the API, which every user may discover", async () => {
    const { status } = await listen({ status: ":0" });
    expect(await statuses(`${status}/api/v1/jobs`, ["of-jane", "valid"])).toEqual([403, 200]);
  });
});

describe("a decision", () => {
  it("is kept for a minute if the request is allowed", async () => {
    const { metrics } = await listen();
    await get(metrics, "Bearer valid");
    cluster.forbid({ user: PROMETHEUS });
    env.clock.advance(59_999);
    expect(await statuses(metrics, ["valid"])).toEqual([200]);
    env.clock.advance(1);
    expect(await statuses(metrics, ["valid"])).toEqual([403]);
  });

  it("is kept for 10 seconds if the request is rejected", async () => {
    const { metrics } = await listen();
    const allow = cluster.forbid({ user: PROMETHEUS });
    await get(metrics, "Bearer valid");
    allow();
    env.clock.advance(9_999);
    expect(await statuses(metrics, ["valid"])).toEqual([403]);
    env.clock.advance(1);
    expect(await statuses(metrics, ["valid"])).toEqual([200]);
  });

  it("is shared by concurrent requests with the same token", async () => {
    const { metrics } = await listen();
    const responses = await Promise.all(Array.from({ length: 5 }, () => get(metrics, "Bearer valid")));
    expect(responses.map(({ status }) => status)).toEqual([200, 200, 200, 200, 200]);
    expect(reviews).toEqual(["tokenreviews", "subjectaccessreviews"]);
  });

  it("survives a flood of invalid tokens", async () => {
    const { metrics } = await listen();
    await get(metrics, "Bearer valid");
    const invalid = Array.from({ length: 101 }, (_, index) => `random-${index}`);
    expect(new Set(await statuses(metrics, invalid))).toEqual(new Set([401]));
    reviews.length = 0;
    expect(await statuses(metrics, ["valid"])).toEqual([200]);
    expect(reviews).toEqual([]);
  });
});

describe("reviews", () => {
  it("are limited for each client, but not for a token that was allowed before", async () => {
    const real = reviewer();
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    const { promise: full, resolve: onFull } = Promise.withResolvers<void>();
    let waiting = 0;
    const slow: Pick<Writer, "create"> = {
      async create(resource, draft, options) {
        if (JSON.stringify(draft).includes("random") && ++waiting === 4) onFull();
        if (JSON.stringify(draft).includes("random")) await released;
        return real.create(resource, draft, options);
      },
    };
    const { metrics } = await listen({ reviewer: slow });
    await get(metrics, "Bearer valid");
    env.clock.advance(60_000);
    const flood = Array.from({ length: 4 }, (_, index) => get(metrics, `Bearer random-${index}`));
    await full;
    expect(await statuses(metrics, ["random-new", "valid"])).toEqual([503, 200]);
    const flooding = agent;
    agent = new Agent({ connect: { rejectUnauthorized: false }, localAddress: "127.0.0.2" });
    expect(await statuses(metrics, ["of-jane"])).toEqual([403]);
    release();
    expect((await Promise.all(flood)).map(({ status }) => status)).toEqual(Array(4).fill(401));
    await flooding.close();
  });

  it("that fail cause 503, and a log line per minute that names the rule but no token", async () => {
    const { metrics } = await listen();
    cluster.forbid({ verb: "create", resource: "tokenreviews" });
    const { status, text } = await get(metrics, "Bearer valid");
    expect(status).toBe(503);
    expect(text).toContain("this process is not allowed to review tokens: see this process's log");
    await get(metrics, "Bearer of-jane");
    const errors = (): unknown[] => env.lines.filter(({ message }) => message.startsWith("Cannot review"));
    expect(errors()).toEqual([
      {
        message: "Cannot review tokens of HTTP requests",
        fields: {
          error: expect.stringContaining(
            'add to a ClusterRole: {apiGroups: ["authentication.k8s.io"], resources: ["tokenreviews"], verbs: ["create"]}',
          ) as string,
        },
      },
    ]);
    expect(JSON.stringify(env.lines)).not.toContain("valid");
    env.clock.advance(60_000);
    await get(metrics, "Bearer valid");
    expect(errors()).toHaveLength(2);
  });

  it("that get no response fail after 5 seconds, while earlier decisions hold", async () => {
    const real = reviewer();
    const { promise: asked, resolve: onAsked } = Promise.withResolvers<void>();
    let isDown = false;
    const { metrics } = await listen({
      reviewer: {
        create(resource, draft, options) {
          if (!isDown) return real.create(resource, draft, options);
          onAsked();
          return whenAborted(options?.signal as AbortSignal).then(() => Promise.reject(new Error("aborted")));
        },
      },
    });
    await get(metrics, "Bearer valid");
    isDown = true;
    env.clock.advance(59_999);
    expect(await statuses(metrics, ["valid"])).toEqual([200]);
    env.clock.advance(1);
    const response = get(metrics, "Bearer valid");
    await asked;
    env.clock.advance(5_000);
    expect(await response).toMatchObject({ status: 503 });
  });
});
