import { createHash } from "node:crypto";
import { type Env, omitUndefined, readText } from "../../base/index.ts";
import type { OidcProvider } from "./credential-oidc.ts";
import { CredentialPlugin } from "./credential-plugin.ts";
import { type Credential, pemOf, problemOf } from "./credential-values.ts";
import type { ClusterEntry, UserEntry } from "./kubeconfig-entries.ts";
import { TransportFailure } from "../transport/failure.ts";
import type { TlsOptions } from "../transport/trust.ts";

type Headers = Record<string, string | string[]>;

export interface CurrentCredentials {
  readonly headers: Readonly<Headers>;
  readonly tls: TlsOptions;
  /** A hash of `tls`, which tells the transport when it needs new connections. */
  readonly fingerprint: string;
}

/** What a transport needs from `Credentials`. */
export type CredentialSource = Pick<Credentials, "current" | "reject" | "close">;

/** client-go rereads token files at this interval. We reread the CA and client certificates too. */
const REFRESH_MS = 60_000;
/** Limits how often a credential plugin runs if the API server rejects every request, or if its credential has already expired. */
const MIN_REFRESH_MS = 5_000;

const MAX_TOKEN_BYTES = 1 << 20;

/**
 * Provides a kubeconfig user's current credentials: tokens and token files, client certificates, exec plugins, OIDC,
 * passwords and impersonation.
 *
 * Suppose that the kubelet rotates a pod's service account token. We cache what we read for a minute, so the new token
 * is in use soon afterward. The cache ends sooner if the credential expires or gets a 401. Concurrent requests share
 * one read, and a failed read isn't cached.
 */
export class Credentials {
  readonly #cluster: ClusterEntry;
  readonly #user: UserEntry;
  readonly #env: Pick<Env, "clock" | "log">;
  readonly #plugin: CredentialPlugin | undefined;
  #oidc: OidcProvider | undefined;
  #current: Promise<CurrentCredentials> | undefined;
  #isReading = false;
  #readAt = 0;
  #expiresAt = Number.POSITIVE_INFINITY;
  #isRejected = false;

  constructor(cluster: ClusterEntry, user: UserEntry, env: Pick<Env, "clock" | "log">) {
    this.#cluster = { ...cluster };
    this.#user = { ...user };
    this.#env = env;
    this.#plugin = user.exec && new CredentialPlugin(user.exec, cluster, env);
  }

  /** Rejects with a `TransportFailure`, for example if a file is missing or a plugin fails. `limitMs` applies to a plugin and to OIDC. */
  current(limitMs?: number): Promise<CurrentCredentials> {
    const { clock } = this.#env;
    const ageMs = clock.monotonic() - this.#readAt;
    const isFresh = ageMs < (this.#isRejected ? MIN_REFRESH_MS : REFRESH_MS) && clock.now() < this.#expiresAt;
    if (this.#current && (isFresh || this.#isReading)) return this.#current;
    this.#readAt = clock.monotonic();
    if (this.#isRejected) this.#plugin?.forget();
    this.#isRejected = false;
    this.#isReading = true;
    this.#current = this.#read(limitMs)
      .catch((thrown: unknown) => {
        this.#current = undefined; // tries again for the next request
        if (thrown instanceof TransportFailure) throw thrown;
        const remedy = "check the user in the kubeconfig, and the files and commands that it refers to";
        throw new TransportFailure("CredentialsUnavailable", `no credentials: ${problemOf(thrown)}`, remedy);
      })
      .finally(() => (this.#isReading = false));
    return this.#current;
  }

  /** Call this after a 401 response. */
  reject(): void {
    this.#isRejected = true;
  }

  close(): void {
    this.#plugin?.stop();
  }

  async #read(limitMs: number | undefined): Promise<CurrentCredentials> {
    const [cluster, user] = [this.#cluster, this.#user];
    const ca = await pemOf(cluster.caFile, cluster.caData);
    const cert = await pemOf(user.certFile, user.certData);
    const key = await pemOf(user.keyFile, user.keyData);
    const written = await writtenAuthorization(user);
    // As in kubectl, a token or password in the kubeconfig takes precedence, and then no plugin runs.
    const issued = written ? {} : await this.#issue(cert !== undefined, limitMs);
    const now = this.#env.clock.now();
    const { expiresAt = Number.POSITIVE_INFINITY } = issued;
    this.#expiresAt = expiresAt > now ? expiresAt : now + MIN_REFRESH_MS;
    const tls: TlsOptions = omitUndefined({
      ca,
      cert: cert ?? issued.cert,
      key: cert ? key : issued.key,
      servername: cluster.tlsServerName || undefined,
      rejectUnauthorized: cluster.skipTLSVerify ? false : undefined,
    });
    const authorization = written ?? (issued.token ? `Bearer ${issued.token}` : undefined);
    const headers = { ...omitUndefined({ authorization }), ...impersonation(user) };
    return { headers, tls, fingerprint: fingerprintOf(tls) };
  }

  async #issue(hasCertificate: boolean, limitMs: number | undefined): Promise<Credential> {
    if (this.#user.authProvider?.name === "oidc") {
      this.#oidc ??= new (await import("./credential-oidc.ts")).OidcProvider(this.#user, this.#env);
      return await this.#oidc.credential(limitMs);
    }
    return this.#plugin && !hasCertificate ? await this.#plugin.credential(limitMs) : {};
  }
}

/**
 * As in kubectl, a token file takes precedence over an inline token, which is the fallback while the file is
 * unreadable.
 */
async function writtenAuthorization(user: UserEntry): Promise<string | undefined> {
  const { token, username, password, authProvider } = user;
  const tokenFile = user.tokenFile ?? (token ? undefined : authProvider?.config?.["tokenFile"]);
  let text = token;
  try {
    if (tokenFile) text = (await readText(tokenFile, MAX_TOKEN_BYTES)).trim() || token;
  } catch (thrown) {
    if (!token) throw thrown;
  }
  if (text) return `Bearer ${text.trim()}`;
  return username || password
    ? `Basic ${Buffer.from(`${username ?? ""}:${password ?? ""}`).toString("base64")}`
    : undefined;
}

/** https://kubernetes.io/docs/reference/access-authn-authz/user-impersonation/ */
function impersonation({ impersonateUser, impersonateUid, impersonateGroups, impersonateExtra }: UserEntry): Headers {
  const extra = Object.entries(impersonateExtra ?? {}).map(([key, values]) => {
    return [`extra-${encodeURIComponent(key).replaceAll("(", "%28").replaceAll(")", "%29")}`, values] as const;
  });
  const fields = {
    user: impersonateUser ? [impersonateUser] : [],
    uid: impersonateUid ? [impersonateUid] : [],
    group: impersonateGroups ?? [],
    ...Object.fromEntries(extra),
  };
  const headers: Headers = {};
  for (const [name, values] of Object.entries(fields)) {
    // undici writes one byte per character, and the API server reads UTF-8.
    if (values.length > 0) headers[`impersonate-${name}`] = values.map((text) => Buffer.from(text).toString("latin1"));
  }
  return headers;
}

export function fingerprintOf(tls: TlsOptions): string {
  const hash = createHash("sha256");
  for (const [name, value] of Object.entries(tls)) {
    hash.update(`${name}\0`).update(value instanceof Buffer ? value : String(value));
  }
  return hash.digest("hex");
}
