import { createHash } from "node:crypto";
import type { RequestOptions } from "node:https";
import { type Clock, messageOf, omitUndefined } from "../base/index.ts";
import type { CredentialPlugin } from "./credential-plugin.ts";
import { looksLikeContent } from "./kubeconfig-input.ts";
import { TransportFailure } from "./transport-failure.ts";

export interface TlsOptions {
  ca?: string | Buffer;
  cert?: string | Buffer;
  key?: string | Buffer;
  servername?: string;
  rejectUnauthorized?: boolean;
}

/** A `KubeConfig` of client-node, or the service account of the pod. */
export interface CredentialSource {
  applyToHTTPSOptions(options: RequestOptions): Promise<void>;
}

export interface CurrentCredentials {
  readonly headers: Readonly<Record<string, string>>;
  readonly tls: TlsOptions;
  /** Equal for equal `tls`. */
  readonly fingerprint: string;
}

/** client-go reads token files at this interval. Stalewatch also reads the CA and client certificates again. */
const REFRESH_MS = 60_000;
/** Limits how often a credential plugin runs if the API server rejects every request. */
const REFRESH_AFTER_401_MS = 5_000;

const MAX_MESSAGE_LENGTH = 300;

/**
 * The credentials of a kubeconfig: tokens and token files, client certificates, exec plugins, OIDC and passwords. Reads them again
 * regularly, and soon after a 401 response.
 */
export class Credentials {
  readonly #config: CredentialSource;
  readonly #plugin: CredentialPlugin | undefined;
  readonly #clock: Clock;
  #current: Promise<CurrentCredentials> | undefined;
  #readAt = 0;
  #isRejected = false;

  /** The config must not contain `plugin`, because client-node would run it without limits. */
  constructor(config: CredentialSource, plugin: CredentialPlugin | undefined, clock: Clock) {
    this.#config = config;
    this.#plugin = plugin;
    this.#clock = clock;
  }

  /** Rejects with a `TransportFailure`, for example if a file is missing or a plugin fails. `pluginLimitMs` applies if it starts a plugin. */
  current(pluginLimitMs?: number): Promise<CurrentCredentials> {
    const ageMs = this.#clock.monotonic() - this.#readAt;
    const isFresh = ageMs < (this.#isRejected ? REFRESH_AFTER_401_MS : REFRESH_MS);
    if (this.#current && (isFresh || this.#plugin?.isRunning)) return this.#current;
    this.#readAt = this.#clock.monotonic();
    if (this.#isRejected) this.#plugin?.forget();
    this.#isRejected = false;
    const reading = this.#read(pluginLimitMs);
    this.#current = reading;
    // Tries again for the next request.
    reading.catch(() => {
      if (this.#current === reading) this.#current = undefined;
    });
    return reading;
  }

  /** Call this after a 401 response. */
  reject(): void {
    this.#isRejected = true;
  }

  close(): void {
    this.#plugin?.stop();
  }

  async #read(pluginLimitMs: number | undefined): Promise<CurrentCredentials> {
    const options: RequestOptions & { headers: Record<string, string>; servername?: string } = { headers: {} };
    try {
      await this.#config.applyToHTTPSOptions(options);
    } catch (thrown) {
      const remedy = "check the user in the kubeconfig, and the files and commands that it names";
      throw new TransportFailure("CredentialsUnavailable", `no credentials: ${problemOf(thrown)}`, remedy);
    }
    const { headers, auth, ca, servername, rejectUnauthorized } = options;
    const { token, clientCertificateData, clientKeyData } = (await this.#plugin?.credential(pluginLimitMs)) ?? {};
    const { cert = clientCertificateData, key = clientKeyData } = options;
    const tls = omitUndefined({ ca, cert, key, servername, rejectUnauthorized }) as TlsOptions;
    const basic = auth ? { authorization: `Basic ${Buffer.from(auth).toString("base64")}` } : {};
    const bearer = token ? { authorization: `Bearer ${token}` } : {};
    return { headers: { ...bearer, ...basic, ...normalize(headers) }, tls, fingerprint: fingerprintOf(tls) };
  }
}

/** Hides the text of a SyntaxError, because it quotes the token. So does a file system error if a token or a key is in place of a path. */
function problemOf(thrown: unknown): string {
  if (thrown instanceof SyntaxError) return "a token is not valid JSON";
  if (thrown instanceof Error && "path" in thrown && looksLikeContent(String(thrown.path))) {
    return "cannot read a file whose path looks like a certificate, a key or a token";
  }
  return messageOf(thrown).slice(0, MAX_MESSAGE_LENGTH);
}

/** Removes the newline at the end of a token file, which headers must not contain. */
function normalize(headers: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value.trim()]));
}

function fingerprintOf(tls: TlsOptions): string {
  const hash = createHash("sha256");
  for (const [name, value] of Object.entries(tls)) {
    hash.update(`${name}\0`).update(value instanceof Buffer ? value : String(value));
  }
  return hash.digest("hex");
}
