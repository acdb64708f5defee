import { type Dispatcher, request } from "undici";
import {
  type Env,
  fileProblem,
  isRecord,
  type Json,
  oneLine,
  parseJson,
  version,
  withoutCredentials,
  withTimeout,
} from "../../base/index.ts";
import { type Credential, pemOf, problemOf } from "./credential-values.ts";
import type { ProviderConfig, UserEntry } from "./kubeconfig-entries.ts";
import { loadKubeconfig } from "./kubeconfig-file.ts";
import { isSameClient, saveTokens } from "./kubeconfig-tokens.ts";
import { readBody } from "../responses.ts";
import { proxyFromEnvironment } from "../transport/select-proxy.ts";
import { createAgent } from "../transport/agent.ts";
import { TransportFailure } from "../transport/failure.ts";

/** As in kubectl, we refresh a token that expires within this time. */
const MIN_VALIDITY_MS = 10_000;
/** How long a refresh may take by default, including discovery. */
const LIMIT_MS = 25_000;
const MAX_RESPONSE_BYTES = 1 << 20;
const MAX_REDIRECTS = 10;

type Tokens = { readonly "id-token": string; readonly "refresh-token": string };

interface Reply {
  readonly status: number;
  readonly json: Json;
  readonly location: string | string[] | undefined;
}

/**
 * The `oidc` auth provider. It refreshes an expired ID token, and saves the new tokens where the old ones came from.
 *
 * Suppose that kubectl runs alongside us with the same kubeconfig, and the provider accepts each refresh token only
 * once. Whoever refreshes first invalidates the other's token. So we reread the file before a refresh, and again if it
 * fails, and adopt any newer tokens that we find there.
 */
export class OidcProvider {
  readonly #user: UserEntry;
  readonly #env: Pick<Env, "clock" | "log">;
  #config: ProviderConfig;
  /**
   * The refresh token that we last saw in the kubeconfig. A different one means that kubectl refreshed it, or that the
   * user logged in again.
   */
  #storedToken: string | undefined;

  constructor(user: UserEntry, env: Pick<Env, "clock" | "log">) {
    this.#user = user;
    this.#env = env;
    this.#config = { ...user.authProvider?.config };
    this.#storedToken = this.#config["refresh-token"];
  }

  /** Rejects with a `TransportFailure`. Calls must not overlap. */
  async credential(limitMs: number = LIMIT_MS): Promise<Credential> {
    if (!this.#isValid()) await this.#reload();
    if (!this.#isValid()) await this.#renew(limitMs);
    return { token: this.#config["id-token"], expiresAt: this.#expiresAt() };
  }

  async #renew(limitMs: number): Promise<void> {
    const timeoutError = (): Error => this.#failure(`did not respond within ${limitMs / 1_000}s`, "check the network");
    const limit = { clock: this.#env.clock, ms: limitMs, timeoutError };
    try {
      const tokens = await withTimeout(limit, (signal) => this.#refresh(signal));
      Object.assign(this.#config, tokens);
      await this.#save(tokens);
    } catch (thrown) {
      // Another process may have used the same refresh token a moment earlier.
      await this.#reload();
      if (!this.#isValid()) throw thrown;
    }
  }

  #isValid(): boolean {
    return this.#expiresAt() > this.#env.clock.now();
  }

  #expiresAt(): number {
    const claims = parseJson(Buffer.from(this.#config["id-token"]?.split(".")[1] ?? "", "base64url").toString());
    return isRecord(claims) && typeof claims["exp"] === "number" ? claims["exp"] * 1_000 - MIN_VALIDITY_MS : 0;
  }

  async #reload(): Promise<void> {
    const { file, name } = this.#user;
    // If the file is gone or was a pipe, the tokens in memory are the latest.
    const users = file ? (await loadKubeconfig(file).catch(() => undefined))?.users : [this.#user];
    const stored = users?.find((user) => user.name === name)?.authProvider?.config;
    if (!stored || !isSameClient(stored, this.#config)) return;
    if (stored["refresh-token"] && stored["refresh-token"] === this.#storedToken) return;
    this.#config = { ...stored };
    this.#storedToken = stored["refresh-token"];
  }

  async #save(tokens: Tokens): Promise<void> {
    const { file, name = "", authProvider } = this.#user;
    try {
      if (file) await saveTokens(file, { user: name, config: this.#config, tokens }, this.#env.clock);
      else Object.assign(authProvider?.config ?? {}, tokens);
      this.#storedToken = tokens["refresh-token"];
    } catch (thrown) {
      const fields = { kubeconfig: file ?? "KubeConfig", error: fileProblem(thrown) };
      this.#env.log.warn("Cannot save the refreshed OIDC token, so you may have to log in again", fields);
    }
  }

  async #refresh(signal: AbortSignal): Promise<Tokens> {
    const { "idp-issuer-url": issuer, "client-id": id, "client-secret": secret } = this.#config;
    const refreshToken = this.#config["refresh-token"];
    if (!issuer || !id || !refreshToken) {
      throw this.#failure("needs idp-issuer-url, client-id and refresh-token to replace an expired id-token");
    }
    const metadata = await this.#discover(issuer, signal);
    const endpoint = metadata.json["token_endpoint"];
    if (metadata.status !== 200 || typeof endpoint !== "string") {
      throw this.#failure(`does not list a token endpoint (status ${metadata.status})`, "check idp-issuer-url");
    }
    const grant = { grant_type: "refresh_token", refresh_token: refreshToken };
    const login = Buffer.from(`${encodeURIComponent(id)}:${encodeURIComponent(secret ?? "")}`).toString("base64");
    // Providers expect the client's credentials either in the header or in the form. We try both, in kubectl's order.
    const first = await this.#send(endpoint, signal, grant, { authorization: `Basic ${login}` });
    if (first.status === 200 && !first.json["error"]) return this.#tokensIn(first, refreshToken);
    const form = { ...grant, client_id: id, ...(secret && { client_secret: secret }) };
    const second = await this.#send(endpoint, signal, form);
    return this.#tokensIn(second.json["error"] === "invalid_client" ? first : second, refreshToken);
  }

  #tokensIn({ status, json }: Reply, oldRefreshToken: string): Tokens {
    const { id_token: idToken, refresh_token: refreshToken, error } = json;
    if (status !== 200 || error) {
      // Only report the error code, which is one of a few fixed words, because the description may quote the token.
      const code =
        typeof error === "string" && /^(?:in|un)[a-z]+(?:_[a-z]+)+$/.test(error) ? error : `status ${status}`;
      throw this.#failure(`rejected the refresh token (${code})`);
    }
    if (typeof idToken !== "string") throw this.#failure("sent no ID token", "log in again with the openid scope");
    const isRotated = typeof refreshToken === "string" && refreshToken !== "";
    return { "id-token": idToken, "refresh-token": isRotated ? refreshToken : oldRefreshToken };
  }

  async #send(url: string, signal: AbortSignal, form?: Record<string, string>, login: object = {}): Promise<Reply> {
    if (!usesTls(url) && usesTls(this.#config["idp-issuer-url"])) {
      throw this.#failure("refers to an address without TLS", "correct the addresses that the provider publishes");
    }
    let agent: Dispatcher | undefined;
    try {
      const ca = await pemOf(this.#config["idp-certificate-authority"], this.#config["idp-certificate-authority-data"]);
      const proxy = proxyFromEnvironment(url, process.env);
      agent = createAgent({ server: new URL(url), proxy, tls: ca ? { ca } : {}, connections: 1 });
      const { statusCode, headers, body } = await request(url, {
        dispatcher: agent,
        signal,
        method: form ? "POST" : "GET",
        // Web application firewalls block requests without a User-Agent.
        headers: {
          "user-agent": `stalewatch/${version}`,
          ...(form && { "content-type": "application/x-www-form-urlencoded", ...login }),
        },
        body: form ? new URLSearchParams(form).toString() : null,
      });
      const json = parseJson((await readBody(body, MAX_RESPONSE_BYTES)).toString());
      return { status: statusCode, json: isRecord(json) ? json : {}, location: headers["location"] };
    } catch (thrown) {
      const remedy = "check idp-issuer-url and idp-certificate-authority in the kubeconfig";
      throw this.#failure(`is not available: ${problemOf(thrown)}`, remedy);
    } finally {
      await agent?.destroy();
    }
  }

  /** Fetches the provider's metadata. This is the only request that follows redirects, because it carries no token. */
  async #discover(issuer: string, signal: AbortSignal): Promise<Reply> {
    let url = `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
    for (let redirects = 0; ; redirects += 1) {
      const response = await this.#send(url, signal);
      const next = typeof response.location === "string" && URL.parse(response.location, url);
      if (!next || response.status === 200 || redirects === MAX_REDIRECTS) return response;
      url = next.href;
    }
  }

  #failure(problem: string, remedy = "log in again"): TransportFailure {
    const issuer = oneLine(withoutCredentials(this.#config["idp-issuer-url"] ?? "in the kubeconfig"));
    return new TransportFailure("CredentialsUnavailable", `no credentials: OIDC provider ${issuer} ${problem}`, remedy);
  }
}

function usesTls(url = ""): boolean {
  return URL.parse(url)?.protocol === "https:";
}
