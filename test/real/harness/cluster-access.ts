import { inject } from "vitest";
import { copyFileSync, globSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Authority, type Certificate } from "./authority.ts";
import { type Credentials, RawClient } from "./raw-client.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** One per worker, or one for all. */
    clusters: readonly ClusterAddress[];
  }
}

/** The address of a cluster as plain data, so that Vitest can pass it to its workers. */
export interface ClusterAddress {
  server: string;
  directory: string;
}

/** One rule of a ClusterRole. */
export interface Rule {
  apiGroups?: string[];
  resources?: string[];
  verbs: string[];
  nonResourceURLs?: string[];
}

const rbac = "/apis/rbac.authorization.k8s.io/v1";

export const tokenIssuer = "https://kubernetes.default.svc";

/** Provides access to a running cluster: as admin, as a user with limited permissions, or with invalid credentials. */
export class ClusterAccess {
  readonly server: string;
  readonly directory: string;
  readonly authority: Authority;
  readonly admin: Certificate;
  /** Sends requests as admin, without code from src/. */
  readonly raw: RawClient;
  #files = 0;

  constructor(address: ClusterAddress) {
    this.server = address.server;
    this.directory = address.directory;
    this.authority = new Authority(address.directory);
    this.admin = certificateFiles(address.directory, "admin") ?? this.authority.issue("admin", "system:masters");
    this.raw = new RawClient(this.server, this.authority.ca.cert, this.admin);
  }

  /** Writes a kubeconfig and returns its path. The credentials default to admin's. `user` replaces them, for example by the paths of files. */
  kubeconfig(
    options: { credentials?: Credentials; user?: object; server?: string; ca?: string; namespace?: string } = {},
  ): string {
    const { server = this.server, ca = this.authority.ca.cert } = options;
    const credentials: Credentials = options.credentials ?? this.admin;
    const user =
      credentials.token === undefined
        ? {
            "client-certificate-data": base64(credentials.cert ?? ""),
            "client-key-data": base64(credentials.key ?? ""),
          }
        : { token: credentials.token };
    const context = { cluster: "real", user: "user", ...(options.namespace ? { namespace: options.namespace } : {}) };
    this.#files += 1;
    const path = join(this.directory, `kubeconfig-${process.pid}-${this.#files}.json`);
    const config = {
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name: "real", cluster: { server, "certificate-authority-data": base64(ca) } }],
      users: [{ name: "user", user: options.user ?? user }],
      contexts: [{ name: "real", context }],
      "current-context": "real",
    };
    writeFileSync(path, JSON.stringify(config), { mode: 0o600 });
    return path;
  }

  /** Creates a user with these permissions in all namespaces, and a client certificate. */
  async user(name: string, rules: readonly Rule[]): Promise<Credentials> {
    await this.raw.post(`${rbac}/clusterroles`, { metadata: { name }, rules });
    await this.bind(name);
    return this.authority.issue(name);
  }

  /** Grants the ClusterRole to the user of the same name. */
  async bind(name: string): Promise<void> {
    const apiGroup = "rbac.authorization.k8s.io";
    await this.raw.post(`${rbac}/clusterrolebindings`, {
      metadata: { name },
      roleRef: { apiGroup, kind: "ClusterRole", name },
      subjects: [{ kind: "User", apiGroup, name }],
    });
  }

  /** Creates a token, and its service account if it does not exist. A negative number returns a token that expired that many seconds ago. */
  async serviceAccountToken(namespace: string, name: string, expiresInSeconds: number): Promise<string> {
    const accounts = `/api/v1/namespaces/${namespace}/serviceaccounts`;
    await this.raw.exchange("POST", accounts, { apiVersion: "v1", kind: "ServiceAccount", metadata: { name } }); // may exist
    const made = await this.raw.get(`${accounts}/${name}`);
    const now = Math.floor(Date.now() / 1000);
    return this.authority.signToken({
      iss: tokenIssuer,
      aud: [tokenIssuer],
      sub: `system:serviceaccount:${namespace}:${name}`,
      iat: now - 7200,
      nbf: now - 7200,
      exp: now + expiresInSeconds,
      "kubernetes.io": { namespace, serviceaccount: { name, uid: made.metadata.uid } },
    });
  }

  /** Creates a namespace with a unique name. */
  async namespace(prefix: string): Promise<string> {
    const object = { apiVersion: "v1", kind: "Namespace", metadata: { generateName: `${prefix}-` } };
    return (await this.raw.post("/api/v1/namespaces", object)).metadata.name;
  }

  /** Returns the resourceVersion of a consistent list of a collection, such as /apis/batch/v1/jobs. */
  async version(collection: string): Promise<string> {
    return (await this.raw.get(`${collection}?limit=1`)).metadata.resourceVersion;
  }

  /** Returns true if the API server is ready. */
  async ready(): Promise<boolean> {
    return (await this.raw.exchange("GET", "/readyz")).status === 200;
  }
}

function base64(text: string): string {
  return Buffer.from(text).toString("base64");
}

function certificateFiles(directory: string, name: string): Certificate | undefined {
  const certFile = join(directory, `${name}.crt`);
  const keyFile = join(directory, `${name}.key`);
  try {
    return { certFile, keyFile, cert: readFileSync(certFile, "utf8"), key: readFileSync(keyFile, "utf8") };
  } catch {
    return undefined; // it does not exist, so the caller creates it
  }
}

/**
 * Returns the cluster that this suite shares with others. Call it in a hook or test inside `describeReal(..., clusterTools, ...)`.
 * Each caller gets its own `directory`, because suites that run concurrently would overwrite each other's certificates and logs.
 */
export function sharedCluster(): ClusterAccess {
  const clusters = inject("clusters");
  const address = clusters[(Number(process.env["VITEST_POOL_ID"]) - 1) % clusters.length];
  if (address === undefined) throw new Error("the shared cluster was not started");
  const directory = mkdtempSync(join(address.directory, "suite-"));
  for (const file of globSync("*.{crt,key}", { cwd: address.directory })) {
    copyFileSync(join(address.directory, file), join(directory, file));
  }
  return new ClusterAccess({ server: address.server, directory });
}
