import { omitUndefined } from "../../base/index.ts";
import type { AuthenticatingKubeConfig } from "../api.ts";
import { TransportFailure } from "../transport/failure.ts";
import type { TlsOptions } from "../transport/trust.ts";
import { problemOf } from "./credential-values.ts";
import { type CredentialSource, type CurrentCredentials, fingerprintOf } from "./credentials.ts";

interface HttpsOptions extends TlsOptions {
  headers: Record<string, string | number | string[] | undefined>;
  /** `user:password`. */
  auth?: string;
}

/**
 * Asks an application's `KubeConfig` for the credentials of each request to `server`, as client-node's own clients do.
 * So its authenticators decide what to cache, and a token that the application sets later takes effect at once.
 */
export function applicationCredentials(kubeConfig: AuthenticatingKubeConfig, server: string): CredentialSource {
  let reading: Promise<CurrentCredentials> | undefined;
  return {
    // Concurrent requests share one read, so that they don't each run a credential plugin.
    current: () => (reading ??= read(kubeConfig, server).finally(() => (reading = undefined))),
    reject() {},
    close() {},
  };
}

async function read(kubeConfig: AuthenticatingKubeConfig, server: string): Promise<CurrentCredentials> {
  // Never send one cluster's credentials to another.
  const requireSameServer = (): void => {
    if (kubeConfig.getCurrentCluster()?.server !== server)
      throw new TransportFailure("ConnectionLost", "the KubeConfig has switched to another cluster", "");
  };
  requireSameServer();
  const options: HttpsOptions = { headers: {} };
  try {
    await (kubeConfig.applyToHTTPSOptions ?? kubeConfig.applytoHTTPSOptions)?.call(kubeConfig, options as never);
  } catch (thrown) {
    const remedy = "check the user in the kubeconfig, and its authenticator";
    throw new TransportFailure("CredentialsUnavailable", `no credentials: ${problemOf(thrown)}`, remedy);
  }
  requireSameServer();
  const { ca, cert, key, pfx, passphrase, servername, rejectUnauthorized, auth } = options;
  const tls: TlsOptions = omitUndefined({ ca, cert, key, pfx, passphrase, servername, rejectUnauthorized });
  const headers: Record<string, string | string[]> = {};
  if (auth) headers["authorization"] = `Basic ${Buffer.from(auth).toString("base64")}`;
  for (const [name, value] of Object.entries(options.headers))
    if (value !== undefined) headers[name.toLowerCase()] = Array.isArray(value) ? value : String(value);
  return { headers, tls, fingerprint: fingerprintOf(tls) };
}
