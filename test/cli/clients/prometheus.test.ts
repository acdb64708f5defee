import type { RequestListener } from "node:http";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { openTargets } from "../../../src/cli/flags/targets.ts";
import { runFlags, type RunSettings } from "../../../src/cli/flags/run.ts";
import { readSettings } from "../../../src/cli/flags/settings.ts";
import { systemClock } from "../../../src/library/base/index.ts";
import { fileOf } from "../../cluster/sources/files.ts";
import { LoopbackNetwork, tlsFile } from "../../library/kube/loopback-network.ts";
import { certificate, key, LoopbackServer } from "../../library/kube/loopback-server.ts";
import { runCommand } from "../run-command.ts";

async function run(argv: readonly string[]): Promise<{ code: number; text: string }> {
  const { code, out, err } = await runCommand(argv);
  return { code, text: out + err };
}

const tune = (url: string, ...flags: string[]) => run(["tune", "orders", "--explain", "--prometheus", url, ...flags]);

const withUser = (url: string, user: string): string => url.replace("://", `://${user}@`);
const basic = (user: string): string => `Basic ${Buffer.from(user).toString("base64")}`;
const reply =
  (more: object = {}): RequestListener =>
  (_, response) =>
    response.end(JSON.stringify({ data: { result: [] }, ...more }));
const denial =
  (status: number, text: string, headers: Record<string, string> = {}): RequestListener =>
  (_, response) =>
    response.writeHead(status, headers).end(text);
/** What tune says about a complete response without series. */
const NO_DATA = "Have Prometheus scrape";

/** Returns the discovery that `run`, `lag` and `doctor` use. */
async function discoveryOf(options: Record<string, unknown>): Promise<() => Promise<unknown>> {
  const settings = await readSettings<RunSettings>(runFlags, { options, env: {} });
  const transport = { exchange: () => Promise.reject(new Error("unused")), close: () => Promise.resolve() };
  const [group] = openTargets(settings, { transport });
  if (!group || !("discover" in group)) throw new Error("no group");
  return () => group.discover(systemClock, new AbortController().signal);
}

describe("a request to Prometheus", () => {
  it("refuses a response that wouldn't fit into the sidecar's container", async () => {
    await using server = await LoopbackServer.start(denial(200, " ".repeat((64 << 20) + 1)));
    expect((await tune(server.url)).text).toContain("returned more than 64 MiB");
  });

  it.each([
    ["", "/api/v1/query?query="],
    ["/select/0/prometheus/", "/select/0/prometheus/api/v1/query?query="],
    [
      "/select/0/prometheus?extra_label=cluster=a#top",
      "/select/0/prometheus/api/v1/query?extra_label=cluster=a&query=",
    ],
  ])("keeps the path and the query in %j", async (rest, start) => {
    await using server = await LoopbackServer.start(reply());
    expect((await tune(server.url + rest)).text).toContain(NO_DATA);
    expect(new Set(server.requests.map(({ path }) => path.slice(0, start.length)))).toEqual(new Set([start]));
  });

  it.each([
    [["X-Scope-OrgID=a|b", "Accept: a/b, c;q=1"], { "x-scope-orgid": "a|b", accept: "a/b, c;q=1" }],
    [["A=1,2,B=c2VjcmV0=="], { a: "1,2", b: "c2VjcmV0==" }],
  ])("has the headers %j", async (given, headers) => {
    await using server = await LoopbackServer.start(reply());
    await tune(server.url, ...given.map((header) => `--prometheus-header=${header}`));
    expect(server.requests[0]?.headers).toMatchObject(headers);
  });

  it("has the user and the password of the URL, or of the flags", async () => {
    await using server = await LoopbackServer.start(reply());
    const file = `--prometheus-password-file=${fileOf(Buffer.from("\ufeffp@ß/%\r\n", "utf16le"))}`;
    await tune(withUser(server.url, "ann:p%40ß%2F%"));
    await tune(withUser(server.url, "ann"), file);
    await tune(server.url, "--prometheus-username=ann", file);
    expect(new Set(server.requests.map(({ headers }) => headers.authorization))).toEqual(new Set([basic("ann:p@ß/%")]));
  });

  it("has the client certificate, which the error without it suggests", async () => {
    await using server = await LoopbackServer.start(reply(), { tls: true, needsCertificate: true });
    const [ca, pem] = [fileOf(certificate), fileOf(key)];
    const trust = `--prometheus-ca-file=${ca}`;
    expect((await tune(server.url, trust)).text).toContain("check --prometheus-cert-file and --prometheus-key-file");
    const { text } = await tune(server.url, trust, `--prometheus-cert-file=${ca}`, `--prometheus-key-file=${pem}`);
    expect(text).toContain(NO_DATA);
  });

  it("is the same for the commands that read caches", async () => {
    await using server = await LoopbackServer.start(reply());
    const discover = await discoveryOf({
      prometheus: `${withUser(server.url, "a:b")}/p?x=1`,
      prometheusHeader: ["T=1"],
    });
    await expect(discover()).rejects.toThrow(`${server.url} has no cache versions`);
    expect(server.requests).toMatchObject([
      { path: expect.stringMatching(/^\/p\/api\/v1\/query\?x=1&/), headers: { t: "1", authorization: basic("a:b") } },
    ]);
  });

  it("of these commands has a password only with TLS or on a loopback address", async () => {
    await expect(discoveryOf({ prometheus: "http://a:b@prometheus.invalid" })).rejects.toThrow("protects the password");
    await expect(discoveryOf({ prometheus: "https://a:b@prometheus.invalid" })).resolves.toBeDefined();
  });
});

it("suggests a port forward if nothing listens on a local port", async () => {
  const server = await LoopbackServer.start(reply());
  const { url } = server;
  expect((await tune(url)).text).not.toContain("port forward");
  await server[Symbol.asyncDispose]();
  expect((await tune(url)).text).toContain("check --prometheus, or start a port forward");
});

function useProxy(url: string, inPod = ""): void {
  const variables = { HTTP_PROXY: url, HTTPS_PROXY: url, NO_PROXY: "", no_proxy: "", KUBERNETES_SERVICE_HOST: inPod };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

describe("a proxy in the environment", () => {
  it.each(["http", "socks5"] as const)("tunnels TLS with %s", async (kind) => {
    await using network = await LoopbackNetwork.start();
    useProxy(network.url(kind));
    await tune(network.url("api", "a:b@api.test"), `--prometheus-ca-file=${tlsFile("root.crt")}`);
    expect(network.arrivals).toEqual([{ proxy: kind, authorization: basic("a:b") }]);
  });

  it("is named without its password if it refuses", async () => {
    await using network = await LoopbackNetwork.start();
    network.refusesLogin = true;
    useProxy(network.url("http", "ann:hunter2@127.0.0.1"));
    const { text } = await tune(network.url("api", "api.test"));
    expect(text).toContain("status 407: check HTTPS_PROXY");
    expect(text).not.toContain("hunter2");
  });

  it.each([
    ["0.0.0.0", "", { proxy: "http" }],
    ["0.0.0.0", "127.0.0.1", {}],
    ["127.0.0.1", "", {}],
  ])("for %s with KUBERNETES_SERVICE_HOST=%s gives %j", async (host, inPod, arrival) => {
    await using network = await LoopbackNetwork.start();
    useProxy(network.url("http"), inPod);
    // 0.0.0.0 reaches this machine, but is not a loopback address.
    await tune(network.url("plainApi", host));
    expect(network.arrivals).toEqual([arrival]);
  });
});

describe("a partial response", () => {
  it.each([
    [{ warnings: ["store eu-1: connection refused"] }, "partial result (store eu-1: connection refused)"],
    [{ isPartial: true }, "partial result (isPartial)"],
  ])("with %j is an error that shows it", async (more, message) => {
    await using server = await LoopbackServer.start(reply(more));
    // These flags alone would give a recommendation.
    const result = await tune(server.url, "--objects=5", "--reconcile-time=1ms", "--sync-period=1h");
    expect(result).toEqual({ code: 1, text: expect.stringContaining(message) });
    await expect((await discoveryOf({ prometheus: server.url }))()).rejects.toThrow(message);
  });

  it.each([{ warnings: ["PromQL info: metric might not be a counter"] }, { warnings: [] }, { isPartial: false }])(
    "is not %j",
    async (more) => {
      await using server = await LoopbackServer.start(reply(more));
      expect((await tune(server.url)).text).toContain(NO_DATA);
    },
  );
});

describe("an error about Prometheus", () => {
  it.each([
    ["--prometheus-header X-Scope-OrgID", denial(401, "no org id\n")],
    ["check --prometheus-username", denial(401, "", { "www-authenticate": 'Basic realm="a"' })],
    ["check --prometheus-cert-file", denial(400, "<html>No required SSL certificate was sent")],
    ["SigV4", denial(403, "{}", { "x-amzn-errortype": "MissingAuthenticationTokenException" })],
    ["a redirect (status 302)", denial(302, "", { location: "/login" })],
    ["start --prometheus with https://", denial(400, "Client sent an HTTP request to an HTTPS server.")],
  ])("says %s", async (remedy, listener) => {
    await using server = await LoopbackServer.start(listener);
    expect(await tune(server.url)).toEqual({ code: 1, text: expect.stringContaining(remedy) });
    expect(server.requests).toHaveLength(1);
  });

  it("names the right scheme", async () => {
    await using plain = await LoopbackServer.start(reply());
    await using secure = await LoopbackServer.start(reply(), { tls: true });
    expect((await tune(plain.url.replace("http", "https"))).text).toContain("start --prometheus with http://");
    expect((await tune(secure.url.replace("https", "http"))).text).toContain("start --prometheus with https://");
  });

  it("repeats no secret, even if the server does", async () => {
    await using server = await LoopbackServer.start(({ url, headers }, response) => {
      const sent = headers.authorization ?? "";
      const error = `${url?.split("&")[0]} ${sent} ${String(headers["key"])} ${Buffer.from(sent.slice(6), "base64").toString()}`;
      response.writeHead(422).end(JSON.stringify({ error }));
    });
    const { text } = await tune(
      `${withUser(server.url, "ann:hunter2")}?k=hunter-query`,
      "--prometheus-header=Key=hunter-key",
    );
    expect(text).toContain("?k=*** Basic *** *** ann:***");
    expect(text).not.toContain("hunter");
  });

  it.each([
    ["http://ann:hunter/2@127.0.0.1:1", [], "percent-encode the password"],
    ["http://127.0.0.1:1#hunter@127.0.0.1:1", [], "percent-encode the password"],
    ["ftp://ann:hunter2@127.0.0.1:1", [], "use a URL such as"],
    ["ann:hunter2@prometheus.invalid", [], "start the URL with https://"],
    ["http://ann:hunter2@127.0.0.1:1", ["--prometheus-token-file=a"], "cannot combine"],
    ["http://127.0.0.1:1", ["--prometheus-username=a", "--prometheus-header=Authorization=hunter2"], "cannot combine"],
    ["http://127.0.0.1:1", ["--prometheus-password-file=a"], "set --prometheus-username"],
    ["http://127.0.0.1:1", ["--prometheus-cert-file=a"], "--prometheus-key-file"],
    ["http://127.0.0.1:1", ["--prometheus-header=Bearer hunter2"], "use NAME=VALUE"],
    ["http://127.0.0.1:1", ["--prometheus-header=A=hunter2\nB: 1"], "use NAME=VALUE"],
    ["http://127.0.0.1:1", ["--prometheus-header=Connection=close"], "remove it"],
  ])("for %s %j says what to do, without the secret", async (url, flags, remedy) => {
    const { code, text } = await tune(url, ...flags);
    expect([code, text]).toEqual([2, expect.stringContaining(remedy)]);
    expect(text).not.toContain("hunter");
  });
});

describe("an address without a scheme", () => {
  it("works for this machine", async () => {
    await using server = await LoopbackServer.start(reply({ controllers: [] }));
    const { port } = new URL(server.url);
    expect((await run(["tune", "a", "--sidecar", `localhost:${port}`])).text).toContain("unknown controller a");
    expect((await tune(`127.0.0.1:${port}`)).text).toContain(NO_DATA);
  });

  it("is an error for other machines", async () => {
    expect(await run(["jobs", "--sidecar", "sidecar.invalid:8083"])).toEqual({
      code: 2,
      text: "error: invalid --sidecar sidecar.invalid:8083: start the URL with https:// or http://\n",
    });
  });
});

it.each<[string, RequestListener, string]>([
  ["is empty", (_, response) => response.end(), "an empty or incomplete result"],
  ["ends early", (_, response) => response.end('{"status":"success","data":{"res'), "an empty or incomplete result"],
  ["has no result", denial(200, '{"status":"success","data":{"result":null}}'), "an empty or incomplete result"],
  [
    "breaks off",
    (_, response) => response.writeHead(200, { "content-length": "99" }).write("{", () => response.destroy()),
    "the response was cut off",
  ],
])("a response that %s is reported as such", async (_, listener, problem) => {
  await using server = await LoopbackServer.start(listener);
  const { code, text } = await tune(server.url);
  expect([code, text]).toEqual([1, expect.stringContaining(problem)]);
  expect(text).not.toMatch(/TLS|login/);
});
