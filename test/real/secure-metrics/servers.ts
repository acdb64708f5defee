import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Controller, loadCluster, Manager, resources } from "stalewatch";
import { Agent, request } from "undici";
import { parseAllDocuments } from "yaml";
import { type Json, RealCluster, Sidecar } from "../harness/index.ts";

const RBAC = "/apis/rbac.authorization.k8s.io/v1";
const manifest = readFileSync(join(import.meta.dirname, "../../../deploy/stalewatch.yaml"), "utf8");
const objects = parseAllDocuments(manifest).map((document) => document.toJS() as Json);

interface Server {
  readonly url: URL;
  readonly dispatcher: Agent;
}

export interface SecureServers extends AsyncDisposable {
  readonly access: RealCluster;
  readonly servers: readonly Server[];
  /** A token with the permission to read metrics. */
  readonly reader: string;
}

/** Starts a cluster, a sidecar with a certificate of its CA, and a Manager with a self-signed one. */
export async function startSecureServers(): Promise<SecureServers> {
  await using stack = new AsyncDisposableStack();
  const access = stack.use(await RealCluster.start({ controllerManager: false }));
  const kubeconfig = access.kubeconfig({ credentials: { token: await accountWith(access, "stalewatch") } });
  const reader = await accountWith(access, "stalewatch-metrics-reader");
  const servers = [await startSidecar(stack, access, kubeconfig), await startManager(stack, kubeconfig)];
  const all = stack.move();
  return { access, servers, reader, [Symbol.asyncDispose]: () => all.disposeAsync() };
}

/** Returns the status of both servers. */
export function statuses(servers: readonly Server[], token?: string): Promise<number[]> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return Promise.all(
    servers.map(async ({ url, dispatcher }) => {
      const { statusCode, body } = await request(new URL("/metrics", url), { dispatcher, headers });
      await body.dump();
      return statusCode;
    }),
  );
}

/** Binds a ClusterRole of the manifest to a new service account, and returns its token. */
async function accountWith(access: RealCluster, role: string): Promise<string> {
  const apiGroup = "rbac.authorization.k8s.io";
  const found = objects.find(({ kind, metadata }) => kind === "ClusterRole" && metadata.name === role);
  await access.raw.post(`${RBAC}/clusterroles`, found as Json);
  await access.raw.post(`${RBAC}/clusterrolebindings`, {
    apiVersion: `${apiGroup}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: role },
    roleRef: { apiGroup, kind: "ClusterRole", name: role },
    subjects: [{ kind: "ServiceAccount", namespace: "default", name: role }],
  });
  return access.serviceAccountToken("default", role, 3_600);
}

async function startSidecar(stack: AsyncDisposableStack, access: RealCluster, kubeconfig: string): Promise<Server> {
  const folder = join(access.directory, "serving");
  mkdirSync(folder);
  const { certFile, keyFile } = access.authority.issue("stalewatch-metrics");
  copyFileSync(certFile, join(folder, "tls.crt"));
  copyFileSync(keyFile, join(folder, "tls.key"));
  const sidecar = await Sidecar.start({ kubeconfig, args: ["--metrics-secure", `--metrics-cert-dir=${folder}`] });
  stack.use(sidecar);
  const dispatcher = new Agent({ connect: { ca: access.authority.ca.cert } });
  return { url: new URL(`https://${sidecar.metricsAddress}`), dispatcher };
}

async function startManager(stack: AsyncDisposableStack, kubeconfig: string): Promise<Server> {
  const cluster = await loadCluster({ kubeconfig });
  stack.use(cluster);
  const manager = new Manager({
    controllers: [new Controller("watcher", { for: resources.jobs, reconcile: () => {} })],
    cluster,
    metricsBindAddress: ":0",
    healthProbeBindAddress: "0",
  });
  stack.use(manager);
  void manager.run({ signal: new AbortController().signal }).catch(() => {}); // `whenListening` rejects too
  const { metrics = "" } = await manager.whenListening();
  return { url: new URL(metrics), dispatcher: new Agent({ connect: { rejectUnauthorized: false } }) };
}
