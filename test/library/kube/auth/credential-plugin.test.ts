import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { basename, dirname } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { type Cluster, KubeClient, loadCluster } from "../../../../src/library/kube/index.ts";
import { certificate, key, LoopbackServer, sendJson } from "../loopback-server.ts";
import { type Recorded, recordingEnv } from "../recording-env.ts";
import { kubeconfigText, TemporaryFiles } from "../temporary-files.ts";

const sendsVersion: RequestListener = (_request, response) => sendJson(response, { gitVersion: "v1" });

const TRUSTING = { "certificate-authority-data": btoa(certificate) };

let files: TemporaryFiles;
let recorded: Recorded;
let server: LoopbackServer;
let cluster: Cluster | undefined;

beforeEach(async () => {
  files = new TemporaryFiles();
  recorded = recordingEnv();
  server = await LoopbackServer.start(sendsVersion, { tls: true });
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await cluster?.close();
  await server[Symbol.asyncDispose]();
  files[Symbol.dispose]();
});

/** Returns a client whose credential plugin is a script for Node. */
async function clientFor(script: string, exec: object = {}, more: object = {}): Promise<KubeClient> {
  const plugin = { command: process.execPath, args: ["-e", script], interactiveMode: "Never", ...exec };
  const text = kubeconfigText({ server: server.url, cluster: TRUSTING, user: { exec: plugin }, ...more });
  cluster = await loadCluster({ kubeconfig: files.write("config", text), env: recorded.env });
  return new KubeClient(cluster);
}

/** Prints a credential. `status` is an expression. */
const print = (status: string): string => `console.log(JSON.stringify({ status: ${status} }))`;

it("receives its variables and the cluster", async () => {
  const status = '{ token: Buffer.from(process.env.A + process.env.KUBERNETES_EXEC_INFO).toString("base64") }';
  const exec = { env: [{ name: "A", value: 7 }], provideClusterInfo: true };
  const ca = { "certificate-authority": files.write("ca.crt", certificate), "tls-server-name": "localhost" };
  await (await clientFor(print(status), exec, { cluster: ca })).serverVersion();
  const token = server.requests[0]?.headers.authorization?.replace("Bearer ", "") ?? "";
  const text = Buffer.from(token, "base64").toString();
  expect(text[0]).toBe("7");
  expect(JSON.parse(text.slice(1))).toEqual({
    kind: "ExecCredential",
    apiVersion: "client.authentication.k8s.io/v1",
    spec: {
      interactive: false,
      cluster: {
        server: server.url,
        "tls-server-name": "localhost",
        "insecure-skip-tls-verify": false,
        "certificate-authority-data": Buffer.from(certificate).toString("base64"),
      },
    },
  });
});

it.each([
  ["once if its credential does not expire", undefined, 1],
  ["once while its credential is valid", 3_600_000, 1],
  ["again if its credential has expired", 90_000, 2],
])("runs %s", async (_, validMs, runs) => {
  const log = files.write("runs", "");
  const expirationTimestamp = validMs && new Date(recorded.clock.now() + validMs).toISOString();
  const script = `require("fs").appendFileSync(${JSON.stringify(log)}, "x");`;
  const client = await clientFor(script + print(JSON.stringify({ token: "t", expirationTimestamp })));
  for (let minute = 0; minute < 3; minute += 1) {
    await Promise.all([client.serverVersion(), client.serverVersion()]);
    if (minute < 2) await recorded.clock.advance(31_000);
  }
  expect(readFileSync(log, "utf8")).toHaveLength(runs);
});

/** Writes a credential that is valid for two seconds, and returns its path. */
function credential(token: string): string {
  const expirationTimestamp = new Date(recorded.clock.now() + 2_000).toISOString();
  return files.write("credential", JSON.stringify({ status: { token, expirationTimestamp } }));
}

it("runs again as soon as its credential expires", async () => {
  const client = await clientFor("", { command: "cat", args: [credential("first")] });
  for (const token of ["second", "third", "fourth"]) {
    await client.serverVersion();
    await recorded.clock.advance(1_000);
    credential(token);
  }
  const sent = server.requests.map(({ headers }) => headers.authorization);
  expect(sent).toEqual(["Bearer first", "Bearer first", "Bearer third"]);
});

it("may leave a process that holds its standard error", async () => {
  const hold = files.write("hold", "");
  const script = `(while [ -e ${hold} ]; do sleep 0.1; done) >/dev/null & echo '{"status": {"token": "t"}}'`;
  await (await clientFor("", { command: "sh", args: ["-c", script] })).serverVersion();
  expect(server.requests[0]?.headers.authorization).toBe("Bearer t");
});

it.each([
  ["Error loading SSO Token: run aws sso login", "Error loading SSO Token: run aws sso login"],
  ["rejected eyJhbGciOiJSUzI1NiJ9.e30.c2ln today", "rejected [hidden] today"],
  ["Authorization: Bearer abc", "Authorization: Bearer [hidden]"],
  ["sent password=abc and token: a1", "sent password=[hidden] and token: [hidden]"],
  ["open https://ann:abc@login.test/?code=abc", "open https://login.test/"],
  ["-----BEGIN KEY-----\nabc\n-----END KEY-----\nis invalid", "[hidden] is invalid"],
  ["from-flag from-variable production", "[hidden] [hidden] production"],
])("fails with its standard error %j, without credentials", async (printed, shown) => {
  const args = ["-c", 'printf %s "$TEXT" >&2; exit 255', "--client-secret=from-flag", "--profile", "production"];
  const env = Object.entries({ TEXT: printed, API_TOKEN: "from-variable" }).map(([name, value]) => ({ name, value }));
  const client = await clientFor("", { command: "sh", args, env });
  await expect(client.serverVersion()).rejects.toThrow(`failed (exit code 255) and printed "${shown}": run it`);
});

it("may print a client certificate", async () => {
  await using tls = await LoopbackServer.start(sendsVersion, { tls: true, needsCertificate: true });
  const status = JSON.stringify({ clientCertificateData: certificate, clientKeyData: key });
  const ca = { "certificate-authority-data": Buffer.from(certificate).toString("base64") };
  await (await clientFor(print(status), {}, { server: tls.url, cluster: ca })).serverVersion();
  expect(tls.requests).toHaveLength(1);
});

/** A plugin that hangs, like its child. Returns a connection of the child, which closes when the child ends. */
async function hanging(): Promise<{ client: KubeClient; connected: Promise<Socket> }> {
  const listener = createServer();
  listener.listen(0, "127.0.0.1");
  await once(listener, "listening");
  const child = `require("net").connect(${(listener.address() as AddressInfo).port}, "127.0.0.1")`;
  const script = `require("child_process").spawn(process.execPath, ["-e", ${JSON.stringify(child)}], { stdio: "inherit" })`;
  const connected = once(listener, "connection").then(([socket]) => {
    listener.close();
    return (socket as Socket).on("error", () => {}).resume();
  });
  return { client: await clientFor(script), connected };
}

it("is killed with its children after 25 s without a terminal, and logged before", async () => {
  const { client, connected } = await hanging();
  const failed = client.serverVersion().catch((error: unknown) => error);
  const socket = await connected;
  const closed = once(socket, "close");
  await recorded.clock.advance(5_000);
  const command = process.execPath;
  expect(recorded.warnings).toEqual([{ message: "Waiting for credential plugin", fields: { command } }]);
  await recorded.clock.advance(20_000);
  expect(await failed).toMatchObject({
    code: "API_CREDENTIALS_UNAVAILABLE",
    message: expect.stringContaining(`credential plugin ${command} did not finish within 25s`),
  });
  await closed;
});

it("does not block a request that is aborted, and is killed when the cluster is closed", async () => {
  const { client, connected } = await hanging();
  const stop = new AbortController();
  const failed = expect(client.serverVersion(stop.signal)).rejects.toThrow("enough");
  const socket = await connected;
  const closed = once(socket, "close");
  stop.abort(new Error("enough"));
  await failed;
  expect(socket.destroyed).toBe(false);
  await cluster?.close();
  await closed;
});

it("may be next to the kubeconfig", async () => {
  chmodSync(files.write("plugin", `#!/bin/sh\necho '{"status": {"token": "next"}}'`), 0o755);
  await (await clientFor("", { command: "./plugin" })).serverVersion();
  expect(server.requests[0]?.headers.authorization).toBe("Bearer next");
});

it("needs a terminal if its interactiveMode is Always", async () => {
  const client = await clientFor(print('{ token: "t" }'), { interactiveMode: "Always" });
  await expect(client.serverVersion()).rejects.toThrow(/needs a terminal/);
});

const allowing = (entry: object) => ({ credentialPluginPolicy: "Allowlist", credentialPluginAllowlist: [entry] });

it.each([
  ["no policy", { aliases: [] }, {}, undefined],
  ["no policy and a tag that only kubectl accepts", "default: !canary", {}, undefined],
  ["AllowAll", { credentialPluginPolicy: "AllowAll" }, {}, undefined],
  ["its path in the list", allowing({ command: process.execPath }), {}, undefined],
  ["its name in the list", allowing({ name: basename(process.execPath) }), {}, undefined],
  ["its name beside an empty command", allowing({ command: "", name: basename(process.execPath) }), {}, undefined],
  ["KUBERC=off", { credentialPluginPolicy: "DenyAll" }, { KUBERC: "off" }, undefined],
  ["KUBECTL_KUBERC=false", { credentialPluginPolicy: "DenyAll" }, { KUBECTL_KUBERC: "false" }, undefined],
  ["DenyAll", { credentialPluginPolicy: "DenyAll" }, {}, "isn't allowed"],
  ["DenyAll in a second document", "apiVersion: v9\n---\ncredentialPluginPolicy: DenyAll", {}, "isn't allowed"],
  ["a namesake in the list", allowing({ command: `/opt/${basename(process.execPath)}` }), {}, "isn't allowed"],
  ["an entry without a command", allowing({}), {}, "isn't allowed"],
  ["a list without its policy", { credentialPluginAllowlist: [{ command: "aws" }] }, {}, "isn't allowed"],
  ["a misspelled policy", { credentialPluginPolicy: "denyall" }, {}, "isn't allowed"],
  ["broken YAML", "credentialPluginPolicy: [", {}, "isn't YAML"],
  ["a KUBERC that names no file", {}, { KUBERC: "/no/kuberc" }, "can't be checked against /no/kuberc"],
])("follows a kuberc with %s", async (_, kuberc, variables, refusal) => {
  mkdirSync(`${files.directory}/.kube`);
  files.write(".kube/kuberc", typeof kuberc === "string" ? kuberc : JSON.stringify(kuberc));
  // A folder with the plugin's name comes first in PATH.
  mkdirSync(`${files.directory}/${basename(process.execPath)}`);
  const all = {
    HOME: files.directory,
    PATH: `${files.directory}:${dirname(process.execPath)}`,
    KUBERC: "",
    ...variables,
  };
  for (const [name, value] of Object.entries(all)) vi.stubEnv(name, value);
  const mark = `${files.directory}/ran`;
  const client = await clientFor(`fs.writeFileSync(${JSON.stringify(mark)}, ""); ${print('{ token: "t" }')}`);
  const outcome = await client.serverVersion().then(() => undefined, String);
  expect(outcome).toEqual(refusal && expect.stringContaining(refusal));
  expect(existsSync(mark)).toBe(!refusal);
});
