import { KubeConfig } from "@kubernetes/client-node";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { stringify } from "yaml";
import { Controller, KubeClient, loadCluster, Manager, resources } from "../../../../src/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";
import { certificate, key, LoopbackServer, sendJson } from "../loopback-server.ts";
import { kubeconfigText, TemporaryFiles } from "../temporary-files.ts";

const files = new TemporaryFiles();
const base64 = (text: string): string => Buffer.from(text).toString("base64");
const token = `eyJhbGciOiJSUzI1NiJ9.${base64("the claims of a token ".repeat(6))}.signature`;
const password = "correct-horse-battery";

beforeEach(() => {
  vi.stubEnv("KUBECONFIG", "");
  vi.stubEnv("HOME", files.directory);
  vi.stubEnv("KUBERNETES_SERVICE_HOST", undefined);
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => files[Symbol.dispose]());

function loaded(load: (config: KubeConfig) => void): KubeConfig {
  const config = new KubeConfig();
  load(config);
  return config;
}

const fromString = (text: string): KubeConfig => loaded((config) => config.loadFromString(text));
const startServer = (): Promise<LoopbackServer> =>
  LoopbackServer.start((_request, response) => sendJson(response, { metadata: { name: "a" } }), { tls: true });
const textFor = (server: string, user: object): string =>
  kubeconfigText({ server, cluster: { "certificate-authority-data": base64(certificate) }, user });

async function sendRequest(options: Parameters<typeof loadCluster>[0]): Promise<void> {
  await using cluster = await loadCluster(options);
  await new KubeClient(cluster).create(resources.namespaces, { metadata: { name: "a" } });
}

describe("a KubeConfig", () => {
  test.each<[string, (server: string) => KubeConfig]>([
    ["a string", (server) => fromString(textFor(server, { token }))],
    ["a file", (server) => loaded((config) => config.loadFromFile(files.write("config", textFor(server, { token }))))],
    [
      "options",
      (server) =>
        loaded((config) =>
          config.loadFromOptions({
            clusters: [{ name: "c", server, caData: base64(certificate) }],
            users: [{ name: "u", token }],
            contexts: [{ name: "main", cluster: "c", user: "u" }],
            currentContext: "main",
          }),
        ),
    ],
    [
      "options that are nested as in a file",
      (server) =>
        loaded((config) =>
          config.loadFromOptions({
            clusters: [{ name: "c", cluster: { server, caData: base64(certificate) } }],
            users: [{ name: "u", user: { token } }],
            contexts: [{ name: "main", context: { cluster: "c", user: "u" } }],
            currentContext: "main",
          }),
        ),
    ],
  ])("from %s provides the server, the CA and the token", async (_source, load) => {
    await using server = await startServer();
    await sendRequest({ kubeconfig: load(server.url) });
    expect(server.requests).toMatchObject([{ headers: { authorization: `Bearer ${token}` } }]);
  });

  test("from the pod has the defaults of a pod", async () => {
    await using server = await startServer();
    const folder = "var/run/secrets/kubernetes.io/serviceaccount";
    mkdirSync(join(files.directory, folder), { recursive: true });
    const mounted = { token, "ca.crt": certificate, namespace: "shop" };
    for (const [name, text] of Object.entries(mounted)) files.write(join(folder, name), text);
    vi.stubEnv("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    vi.stubEnv("KUBERNETES_SERVICE_PORT", new URL(server.url).port);
    const kubeconfig = loaded((config) => config.loadFromCluster(files.directory));
    await sendRequest({ kubeconfig });
    expect(server.requests).toMatchObject([{ headers: { authorization: `Bearer ${token}` } }]);
    expect(await loadCluster({ kubeconfig })).toMatchObject({
      source: "pod",
      namespace: "shop",
      contextName: undefined,
    });
  });

  test("may be of another class, and keeps its current context", async () => {
    const config = fromString(textFor("https://main.test", { token }));
    config.addContext({ name: "other", cluster: "c", user: "u", namespace: "shop" });
    const before = config.exportConfig();
    const kubeconfig = {
      getClusters: () => config.clusters,
      getUsers: () => config.users,
      getContexts: () => config.contexts,
      getCurrentContext: () => config.currentContext,
    };
    expect(await loadCluster({ kubeconfig, context: "other" })).toMatchObject({
      source: "kubeconfig",
      namespace: "shop",
    });
    expect(config.exportConfig()).toBe(before);
  });

  test("is the cluster of a Manager", async () => {
    await using server = await EmbeddedCluster.start({ http: true });
    server.objects.create(resources.configMaps, { metadata: { namespace: "shop", name: "a" } });
    const seen = Promise.withResolvers<string>();
    const log = { debug: vi.fn<() => void>(), info: vi.fn<() => void>(), warn: seen.reject, error: seen.reject };
    await using manager = new Manager({
      controllers: [new Controller("a", { for: resources.configMaps, reconcile: ({ key }) => seen.resolve(key) })],
      kubeconfig: fromString(server.kubeconfig()),
      metricsBindAddress: "0",
      healthProbeBindAddress: "0",
      env: { log },
    });
    manager.run({ signal: new AbortController().signal }).catch(seen.reject);
    expect(await seen.promise).toBe("shop/a");
  });
});

describe("no error quotes the credentials", () => {
  const user = { token, "client-key-data": base64(key), username: "me", password };
  const json = textFor("https://main.test", user);
  const yaml = stringify(JSON.parse(json));
  const controllers = [new Controller("a", { for: resources.configMaps, reconcile() {} })];
  const run = (options: object): Promise<void> =>
    new Manager({ controllers, ...options }).run({ signal: AbortSignal.abort() });

  /** Includes causes and hidden properties. Each piece of the input counts, because an error may quote only a part. */
  async function expectNoQuote(call: () => unknown, code: RegExp, input = ""): Promise<void> {
    const thrown: unknown = await (async () => call())().then(undefined, (error: unknown) => error);
    expect(thrown).toMatchObject({ code: expect.stringMatching(code) as unknown });
    const printed = inspect(thrown, { depth: null, showHidden: true, maxStringLength: null });
    const pieces = [token, key, base64(key), password, input].flatMap((text) => text.match(/[\w+/=-]{20}/g) ?? []);
    expect(pieces.filter((piece) => printed.includes(piece))).toEqual([]);
  }

  const texts: Record<string, string> = {
    YAML: yaml,
    "YAML on one line": yaml.replaceAll("\n", " "),
    JSON: json,
    base64: base64(yaml),
    "a token": token,
    "a key": key,
  };
  const values: Record<string, unknown> = { ...texts, "a Buffer": Buffer.from(yaml), "parsed YAML": JSON.parse(json) };
  const path = files.write("valid", json);
  const forKubeconfig: Record<string, (value: never) => unknown> = {
    "kubeconfig of loadCluster": (kubeconfig) => loadCluster({ kubeconfig }),
    "kubeconfig of Manager": (kubeconfig) => run({ kubeconfig }),
  };
  const misplaced: Record<string, (value: never) => unknown> = {
    "the argument of loadCluster": (value) => loadCluster(value),
    "context of loadCluster": (context) => loadCluster({ kubeconfig: path, context }),
    "a misspelled option of loadCluster": (kubeConfig) => loadCluster({ kubeConfig } as object),
    "the argument of Manager": (value) => new Manager(value),
    "cluster option": (cluster) => run({ cluster }),
    "a misspelled option of Manager": (kubeConfig) => run({ kubeConfig }),
    "kubeconfig of a Manager that has a cluster": async (kubeconfig) =>
      run({ kubeconfig, cluster: await loadCluster({ kubeconfig: path }) }),
  };

  describe.each(Object.entries({ ...forKubeconfig, ...misplaced }))("in %s", (_position, pass) => {
    test.each(Object.entries(values))("of %s", (_form, value) =>
      expectNoQuote(() => pass(value as never), /^(KUBECONFIG|BAD)_/, typeof value === "string" ? value : ""),
    );
  });

  test.each(Object.entries(misplaced))("of a KubeConfig in %s, which is rejected", (_position, pass) =>
    expectNoQuote(() => pass(fromString(json) as never), /^BAD_(ARGUMENTS|MANAGER)$/),
  );

  test.each(Object.entries(texts))("of %s in KUBECONFIG", async (_form, text) => {
    vi.stubEnv("KUBECONFIG", text);
    await expectNoQuote(() => loadCluster(), /^KUBECONFIG_NOT_FOUND$/, text);
  });

  test.each([
    ["no context", { currentContext: undefined, contexts: undefined }, /_NO_CONTEXT$/],
    ["an unknown context", { currentContext: "other" }, /_UNKNOWN_CONTEXT$/],
    ["no clusters", { clusters: undefined }, /_INVALID$/],
    ["no server", { clusters: [{ name: "c" }] }, /_INVALID$/],
    ["an invalid server", { clusters: [{ name: "c", server: `ftp://me:${password}@main.test` }] }, /_INVALID$/],
  ])("of a KubeConfig with %s", (_problem, change, code) =>
    expectNoQuote(() => loadCluster({ kubeconfig: Object.assign(fromString(json), change) }), code),
  );

  test.each([
    ["a key", { keyFile: key }],
    ["a key in base64", { keyFile: base64(key) }],
    ["a token", { authProvider: { name: "tokenFile", config: { tokenFile: token } } }],
  ])("of a KubeConfig with %s in place of its path", async (_what, more) => {
    await using server = await startServer();
    const kubeconfig = Object.assign(fromString(textFor(server.url, {})), { users: [{ name: "u", ...more }] });
    await expectNoQuote(() => sendRequest({ kubeconfig }), /CREDENTIALS/);
  });
});
