// How a run waits for the webhooks of the program, and where the API server's calls go. test/real/race.test.ts has real calls.
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { type AddressInfo, createServer as createPlainServer, type Server } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createServer } from "node:tls";
import { describe, expect, it, onTestFinished } from "vitest";
import { readInstallation } from "../../../../src/race/local/index.ts";
import { shakeHands } from "../../../../src/race/local/install/handshake.ts";
import { WebhookCalls } from "../../../../src/race/local/install/webhook-calls.ts";
import { ServiceRouter } from "../../../../src/race/local/service-router.ts";
import { VirtualClock } from "../../../../src/library/base/index.ts";
import { type KeyPair, selfSignedPair } from "../../../../src/library/server/index.ts";
import { folderOf } from "../../../cluster/sources/files.ts";
import { deployment, NAMESPACE, service, toService, webhookConfiguration } from "../../installations.ts";

const HOST = `hooks.${NAMESPACE}.svc`;
const CLUSTER_IP = "192.0.2.7";
const PAIR = selfSignedPair(Date.now(), [HOST]);
const OTHER_PAIR = selfSignedPair(Date.now(), [HOST]);
const hasOpenssl3 = String(spawnSync("openssl", ["version"]).stdout).startsWith("OpenSSL 3");

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Without a pair, the port serves no certificate. */
function serve(pair?: KeyPair): Promise<number> {
  return portOf(pair ? createServer(pair, (socket) => socket.end()) : createPlainServer((socket) => socket.destroy()));
}

/** Returns a function that starts a run, whose cluster has only the Service and the configuration. */
async function trialOf(port: number, workload: object, { caBundle = "", isInstalled = true } = {}) {
  const configuration = webhookConfiguration({ ...toService("/"), caBundle: btoa(caBundle) });
  const items = [workload, service(port), ...(isInstalled ? [configuration] : [])];
  const installPaths = [folderOf({ "all.json": JSON.stringify({ kind: "List", items }) })];
  const installation = await readInstallation({ installPaths }, ["manager"], () => {});
  const object = { ...service(port), spec: { ...service(port).spec, clusterIP: CLUSTER_IP } };
  const mirror = { entries: new Map([["a", { type: { kind: "Service" }, object }]]) };
  const findings = new Map();
  const clock = new VirtualClock();
  return () => {
    const cluster = { configuration };
    const send = async (method: string, path: string, body) => {
      if (method === "PUT") cluster.configuration = body;
      return { body: { items: path.includes("mutating") ? [cluster.configuration] : [] } };
    };
    const calls = new WebhookCalls(installation, { api: { send }, mirror }, findings, clock);
    const silentAfter = async (ms: number): Promise<string | undefined> => {
      await calls.firstSilent();
      await clock.advance(ms);
      await calls.firstSilent();
      return await calls.firstSilent();
    };
    return { calls, cluster, silentAfter };
  };
}

function withSidecar(container: object = {}): object {
  return deployment({}, { containers: [{ name: "manager", ...container }, { name: "hook" }] });
}

describe("a handshake", () => {
  it("succeeds only with the certificate of the caBundle, for the name of the Service", async () => {
    const port = await serve(PAIR);
    const problem = async (host: string, ca?: string) => (await shakeHands(port, host, ca)).problem;
    expect(await problem(HOST, PAIR.cert)).toBeUndefined();
    expect(await problem(HOST)).toBe("it has no caBundle");
    expect(await problem(HOST, OTHER_PAIR.cert)).toContain("does not match the caBundle");
    expect(await problem("other.a.svc", PAIR.cert)).toContain("altnames");
  });

  it.skipIf(!hasOpenssl3)("trusts a certificate without its issuer", async () => {
    const cwd = folderOf({ "ca.key": PAIR.key, "tls.key": OTHER_PAIR.key });
    const create = (words: string) => execFileSync("openssl", `req -x509 ${words}`.split(" "), { cwd, stdio: "pipe" });
    create("-key ca.key -subj /CN=issuer -out ca.crt");
    create(`-key tls.key -subj /CN=a -CA ca.crt -CAkey ca.key -addext subjectAltName=DNS:${HOST} -out tls.crt`);
    const cert = readFileSync(join(cwd, "tls.crt"), "utf8");
    expect((await shakeHands(await serve({ cert, key: OTHER_PAIR.key }), HOST, cert)).problem).toBeUndefined();
  });
});

describe("a webhook that does not respond", () => {
  it("is left out after 15 seconds if another container may serve it, and at once in later runs", async () => {
    const nextRun = await trialOf(await serve(), withSidecar());
    const first = nextRun();
    expect(await first.silentAfter(14_000)).toContain("the webhook tasks.example.com on port");
    expect(await first.silentAfter(1_000)).toBeUndefined();
    const second = nextRun();
    expect(await second.silentAfter(0)).toBeUndefined();
    expect(second.cluster.configuration).toMatchObject({ webhooks: [] });
    expect(second.calls.notTried).toEqual([
      { what: "calling the webhook tasks.example.com", reason: expect.stringContaining("belong to tasks/hook") },
    ]);
  });

  it("is awaited if the port is that of the program", async () => {
    const port = await serve();
    for (const workload of [deployment(), withSidecar({ ports: [{ containerPort: port }] })])
      expect(await (await trialOf(port, workload))().silentAfter(60_000)).toBeDefined();
  });

  it("gets the program's certificate if no caBundle is set, but keeps a wrong one", async () => {
    const port = await serve(PAIR);
    expect(await (await trialOf(port, deployment()))().silentAfter(15_000)).toBeUndefined();
    const wrong = await trialOf(port, deployment(), { caBundle: OTHER_PAIR.cert });
    expect(await wrong().silentAfter(15_000)).toContain("does not match the caBundle");
  });

  it("is only named after 15 seconds if the program has registered it", async () => {
    const { calls, cluster, silentAfter } = (await trialOf(await serve(), deployment(), { isInstalled: false }))();
    expect(await silentAfter(14_000)).toBeDefined();
    expect(await silentAfter(1_000)).toBeUndefined();
    expect([cluster.configuration.webhooks, calls.notTried]).toMatchObject([
      [{ name: "tasks.example.com" }],
      [{ reason: expect.stringContaining("registered it") }],
    ]);
  });
});

describe("a call of the API server", () => {
  it("goes to the program by the name or the address of its Service, and any other Service is named", async () => {
    const { calls } = (await trialOf(9443, deployment()))();
    const routes = [HOST, CLUSTER_IP, "other.a.svc", "a.example"].map((host) => calls.route({ host, port: 443 }));
    const local = { host: "127.0.0.1", port: 9443 };
    expect(routes).toEqual([
      local,
      local,
      "its Service does not route to the controller",
      { host: "a.example", port: 443 },
    ]);
    expect(calls.notTried).toMatchObject([{ what: "calling the webhook at other.a.svc:443" }]);
  });

  it("for the log of a pod is not treated as a webhook", async () => {
    const { calls } = (await trialOf(9443, deployment()))();
    expect(calls.route({ host: "192.0.2.1", port: 10_250 })).toBe("the simulated node has no kubelet");
    expect(calls.notTried).toEqual([]);
  });

  it("passes the router only with its credentials and a route", async () => {
    await using router = await ServiceRouter.start();
    const target = { host: "127.0.0.1", port: await portOf(createPlainServer((socket) => socket.end("hello"))) };
    router.route = ({ host }) => (host === HOST ? target : "no route");
    const { port, username, password } = new URL(router.url);
    const call = async (path: string, secret: string): Promise<string> => {
      const headers = { "proxy-authorization": `Basic ${btoa(`${username}:${secret}`)}` };
      const sent = request({ host: "127.0.0.1", port, method: "CONNECT", path, headers }).end();
      const [{ statusCode }, socket, head] = await once(sent, "connect");
      return `${statusCode} ${head}${await text(socket)}`;
    };
    expect(await call(`${HOST}:443`, password)).toBe("200 hello");
    expect(await call(`${HOST}:443`, "wrong")).toBe("407 ");
    expect(await call("other.a.svc:443", password)).toBe("502 ");
  });
});
