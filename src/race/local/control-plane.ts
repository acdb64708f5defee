// Runs a real etcd and kube-apiserver on loopback for a trial, as envtest does.
//
// A trial has many runs, and each needs a clean cluster. Instead of restarting the servers every time, we take a
// snapshot of etcd once the CRDs are installed, and restore it before each later run. If that fails, or the API server
// has exited, we start new servers. They're stopped when the ControlPlane is disposed.
import { generateKeyPairSync, randomBytes } from "node:crypto";
import { once } from "node:events";
import { accessSync, constants } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import {
  fileProblem,
  type Json,
  messageOf,
  oneLine,
  sleep,
  StalewatchError,
  systemClock,
} from "../../library/base/index.ts";
import { loadCluster } from "../../library/kube/index.ts";
import { selfSignedPair } from "../../library/server/index.ts";
import { Api, isSuccess, type TrialCluster } from "../trial/index.ts";
import type { Binaries } from "./binaries.ts";
import { installTypes } from "./custom-types.ts";
import { restoreSnapshot, takeSnapshot } from "./etcd-snapshot.ts";
import { Scratch } from "./scratch.ts";
import { apiServerArguments, etcdArguments } from "./server-arguments.ts";
import { Subprocess } from "./subprocess.ts";

/** How long the API server may take to become ready. */
const READY_MS = 240_000;
const POLL_MS = 100;
/** Another process may take a port between our choosing it and the server binding it, so we retry. */
const START_ATTEMPTS = 3;
const PORT_TAKEN = "address already in use";

/**
 * These plugins depend on controllers that we don't run, to create ServiceAccounts, remove a volume claim's finalizer,
 * and remove a new node's taint.
 */
const WITHOUT_CONTROLLERS =
  "--disable-admission-plugins=ServiceAccount,StorageObjectInUseProtection,TaintNodesByCondition";

/** Serves every read from etcd, because the watch cache could still hold an earlier run's objects after a reset. */
const WITHOUT_CACHES = "--watch-cache=false";

/** The servers that all runs of a trial share. */
export class ControlPlane implements AsyncDisposable {
  readonly #settings: ServerSettings;
  #parts: AsyncDisposableStack = new AsyncDisposableStack();
  #servers: Servers | undefined;

  /** Throws `RACE_CLUSTER` unless both programs can be run. The API server calls its webhooks through `proxyUrl`. */
  constructor(binaries: Binaries, serviceRange: string, proxyUrl?: string) {
    this.#settings = { binaries, serviceRange, proxyUrl };
    for (const path of Object.values(binaries)) {
      try {
        accessSync(path, constants.X_OK);
      } catch (error) {
        const message = `KUBEBUILDER_ASSETS: cannot run ${oneLine(path)}: ${fileProblem(error)}`;
        const remedy = "set it to the output of setup-envtest use -p path, and check TEST_ASSET_*";
        throw new StalewatchError("RACE_CLUSTER", message, remedy);
      }
    }
  }

  /** Returns a clean cluster with the CRDs in `types`. Reuses the servers only if the reset succeeded. */
  async openRun(types: readonly Json[], signal: AbortSignal): Promise<TrialCluster> {
    let servers = (await this.#servers?.reset().catch(() => false)) ? this.#servers : undefined;
    for (let attempt = 1; !servers; attempt++) {
      await this.#parts.disposeAsync();
      this.#parts = new AsyncDisposableStack();
      try {
        servers = await startServers(this.#settings, types, this.#parts, signal);
      } catch (error) {
        if (attempt === START_ATTEMPTS || !messageOf(error).includes(PORT_TAKEN)) throw error;
      }
    }
    this.#servers = servers;
    const { transport } = servers;
    return { transport, namespace: "default", isShared: false, [Symbol.asyncDispose]: () => Promise.resolve() };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#parts[Symbol.asyncDispose]();
  }
}

interface ServerSettings {
  readonly binaries: Binaries;
  readonly serviceRange: string;
  readonly proxyUrl: string | undefined;
}

interface Servers extends Pick<TrialCluster, "transport"> {
  readonly reset: () => Promise<boolean>;
}

async function startServers(
  { binaries, serviceRange, proxyUrl }: ServerSettings,
  types: readonly Json[],
  parts: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<Servers> {
  const scratch = parts.use(new Scratch());
  const [etcdPort = 0, peerPort = 0, port = 0] = await freePorts(3);
  const token = randomBytes(32).toString("hex");
  const { cert, key } = selfSignedPair(Date.now());
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const place = {
    etcdUrl: `http://127.0.0.1:${etcdPort}`,
    port,
    certFile: scratch.write("server.crt", cert),
    keyFile: scratch.write("server.key", key),
    tokenKeyFile: scratch.write("token.key", privateKey.export({ type: "sec1", format: "pem" })),
    tokenIssuer: "https://kubernetes.default.svc",
  };
  const users = `--token-auth-file=${scratch.write("tokens.csv", `${token},admin,admin,system:masters\n`)}`;
  // A high GOGC makes the servers start faster.
  const start = (name: keyof Binaries, args: readonly string[]): Subprocess =>
    parts.use(new Subprocess([binaries[name], ...args], { GOGC: "400", HTTPS_PROXY: proxyUrl }, token));
  const servers = {
    etcd: start("etcd", etcdArguments(join(scratch.path, "etcd"), etcdPort, peerPort)),
    "kube-apiserver": start("kube-apiserver", [
      ...apiServerArguments(place, serviceRange),
      WITHOUT_CONTROLLERS,
      WITHOUT_CACHES,
      "--allow-privileged=true",
      users,
    ]),
  };
  const kubeconfig = scratch.writeKubeconfig(`https://127.0.0.1:${port}`, cert, token, "default");
  const { transport } = parts.use(await loadCluster({ kubeconfig }));
  const api = new Api(transport, systemClock, signal);
  await whenReady(api, servers, signal);
  await installTypes(api, types);
  const snapshot = await takeSnapshot(place.etcdUrl).catch(() => undefined);
  const reset = async (): Promise<boolean> =>
    snapshot !== undefined && (await restoreSnapshot(place.etcdUrl, snapshot)) && !servers["kube-apiserver"].end;
  return { transport, reset };
}

async function whenReady(api: Api, servers: Readonly<Record<string, Subprocess>>, signal: AbortSignal): Promise<void> {
  const deadline = systemClock.monotonic() + READY_MS;
  // The connection is refused until it listens.
  const responds = (path: string): Promise<boolean> => api.send("GET", path).then(isSuccess, () => false);
  while (!(await responds("/readyz")) || !(await responds("/api/v1/namespaces/default"))) {
    for (const [name, server] of Object.entries(servers)) {
      const isLate = name === "kube-apiserver" && systemClock.monotonic() > deadline;
      if (!server.end && !isLate) continue;
      const log = server.log();
      const line = log.find((each) => each.includes(PORT_TAKEN)) ?? log.at(-1);
      const state = server.end?.text ?? "is not ready";
      const message = `${name} ${state}${line === undefined ? "" : `, and logged: ${oneLine(line)}`}`;
      throw new StalewatchError("RACE_CLUSTER", message, "check the binaries in KUBEBUILDER_ASSETS");
    }
    await sleep(systemClock, POLL_MS, signal);
  }
}

async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}
