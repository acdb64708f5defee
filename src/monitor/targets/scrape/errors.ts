import type { Dispatcher } from "undici";
import { codesOf, messageOf, StalewatchError } from "../../../runtime/base/index.ts";

/** Why a scrape failed. */
export const SCRAPE_REASONS = [
  "unreachable",
  "connection_lost",
  "timeout",
  "tls_untrusted",
  "tls_name",
  "not_tls",
  "credentials",
  "unauthorized",
  "forbidden",
  "redirected",
  "bad_status",
  "not_metrics",
  "too_large",
  "too_many_samples",
  "discovery",
  "selection",
] as const;

export type ScrapeReason = (typeof SCRAPE_REASONS)[number];

/** A failed scrape. `code` is `SCRAPE_` and the reason in upper case. */
export class ScrapeError extends StalewatchError {
  override readonly name: string = "ScrapeError";
  readonly reason: ScrapeReason;
  /** The message without the remedy. */
  readonly what: string;

  constructor(reason: ScrapeReason, what: string, remedy: string, cause?: unknown) {
    super(codeOf(reason), what, remedy, { cause });
    this.reason = reason;
    this.what = what;
  }
}

function codeOf(reason: ScrapeReason): `SCRAPE_${Uppercase<ScrapeReason>}` {
  return `SCRAPE_${reason.toUpperCase() as Uppercase<ScrapeReason>}`;
}

/** Returns an error if the response cannot contain metrics. `server` is `https://host:port`. */
export function responseError(
  { statusCode, headers }: Pick<Dispatcher.ResponseData, "statusCode" | "headers">,
  server: string,
): ScrapeError | undefined {
  if (statusCode === 401) {
    const remedy = "set --target-token-file, or --target-cert-file and --target-key-file";
    return new ScrapeError("unauthorized", `${server} rejects the credentials (401)`, remedy);
  }
  if (statusCode === 403) {
    const remedy = `add to a ClusterRole: {nonResourceURLs: ["/metrics"], verbs: ["get"]}`;
    return new ScrapeError("forbidden", `${server} denies access (403)`, remedy);
  }
  if (statusCode >= 300 && statusCode < 400) {
    // The new location may contain a secret, and the token must not be sent there.
    const remedy = "use the final URL, because redirects are not followed";
    return new ScrapeError("redirected", `${server} redirects (${statusCode})`, remedy);
  }
  if (statusCode !== 200) {
    return new ScrapeError("bad_status", `${server} returned ${statusCode}`, "check the path of the URL");
  }
  const type = firstValue(headers["content-type"]).split(";")[0]?.trim().toLowerCase() ?? "";
  if (!["", "text/plain", "application/openmetrics-text"].includes(type)) {
    const remedy = "use the URL of an endpoint in the Prometheus text format";
    return new ScrapeError("not_metrics", `${server} returned ${type.slice(0, 100)}, not metrics`, remedy);
  }
  if (!["", "gzip", "identity"].includes(firstValue(headers["content-encoding"]))) {
    const remedy = "disable compression, or use gzip";
    return new ScrapeError("not_metrics", `${server} uses an unsupported compression`, remedy);
  }
  return undefined;
}

function firstValue(header: string | string[] | undefined): string {
  return [header ?? ""].flat()[0] ?? "";
}

/**
 * Failures by error code of Node (https://nodejs.org/api/errors.html, https://nodejs.org/api/tls.html#x509-certificate-error-codes) and
 * undici. The first match counts.
 */
const FAILURES: readonly (readonly [codes: RegExp, reason: ScrapeReason, what: string, remedy: string])[] = [
  [/^ECONNREFUSED$/, "unreachable", "connection refused", "check that the target is running, and its port"],
  [/^(?:ENOTFOUND|EAI_\w+)$/, "unreachable", "unknown host name", "check the host name and DNS"],
  [
    /^(?:EHOSTUNREACH|ENETUNREACH|ETIMEDOUT|UND_ERR_CONNECT_TIMEOUT|EADDRNOTAVAIL)$/,
    "unreachable",
    "cannot connect",
    "check the address and network policies",
  ],
  [
    /^ERR_TLS_CERT_ALTNAME_INVALID$/,
    "tls_name",
    "the certificate is for another host name",
    "use a host name from the certificate",
  ],
  [
    /^(?:CERT_|UNABLE_TO_|DEPTH_ZERO_|SELF_SIGNED_|HOSTNAME_MISMATCH|INVALID_CA)/,
    "tls_untrusted",
    "the certificate is not trusted",
    "set --target-ca-file; if the target has a self-signed certificate, set --target-insecure-skip-tls-verify",
  ],
  [
    /^ERR_SSL_(?:WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$|^EPROTO$/,
    "not_tls",
    "the target does not use TLS",
    "use http:// or another port",
  ],
  [
    /^ERR_(?:OSSL|SSL|CRYPTO)_/,
    "credentials",
    "invalid or rejected certificate",
    "check --target-ca-file, --target-cert-file and --target-key-file",
  ],
  [/^Z_/, "not_metrics", "invalid gzip data", "check the proxy in front of the target"],
  [/^HPE_/, "not_metrics", "the response is not HTTP", "check the port, or use https://"],
];

/** Explains why a scrape failed. `server` is `https://host:port`. */
export function scrapeFailure(thrown: unknown, server: string): ScrapeError {
  if (thrown instanceof ScrapeError) return thrown;
  for (const code of codesOf(thrown)) {
    const found = FAILURES.find(([codes]) => codes.test(code));
    if (found) {
      const [, reason, what, remedy] = found;
      return new ScrapeError(reason, `${server}: ${what}`, remedy, thrown);
    }
  }
  const what = `${server}: connection lost: ${messageOf(thrown)}`;
  return new ScrapeError("connection_lost", what, "check the log of the target", thrown);
}
