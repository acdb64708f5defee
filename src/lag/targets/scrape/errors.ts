import type { Dispatcher } from "undici";
import {
  messageOf,
  messageWithoutRemedy,
  type NetworkErrorKind,
  networkErrorsOf,
  StalewatchError,
} from "../../../library/base/index.ts";

/** The code for each reason why a scrape fails. Written out, so that a search finds it. */
const CODES = {
  unreachable: "SCRAPE_UNREACHABLE",
  connection_lost: "SCRAPE_CONNECTION_LOST",
  timeout: "SCRAPE_TIMEOUT",
  tls_untrusted: "SCRAPE_TLS_UNTRUSTED",
  tls_name: "SCRAPE_TLS_NAME",
  not_tls: "SCRAPE_NOT_TLS",
  credentials: "SCRAPE_CREDENTIALS",
  unauthorized: "SCRAPE_UNAUTHORIZED",
  forbidden: "SCRAPE_FORBIDDEN",
  redirected: "SCRAPE_REDIRECTED",
  bad_status: "SCRAPE_BAD_STATUS",
  not_metrics: "SCRAPE_NOT_METRICS",
  too_large: "SCRAPE_TOO_LARGE",
  too_many_samples: "SCRAPE_TOO_MANY_SAMPLES",
  discovery: "SCRAPE_DISCOVERY",
  selection: "SCRAPE_SELECTION",
} as const;

export type ScrapeReason = keyof typeof CODES;

export const SCRAPE_REASONS = Object.keys(CODES) as readonly ScrapeReason[];

/** A failed scrape. `code` is `SCRAPE_` and the reason in upper case. */
export class ScrapeError extends StalewatchError {
  override readonly name: string = "ScrapeError";
  readonly reason: ScrapeReason;
  /** The message without the remedy. */
  readonly what: string;

  constructor(reason: ScrapeReason, what: string, remedy: string, cause?: unknown) {
    super(CODES[reason], what, remedy, { cause });
    this.reason = reason;
    this.what = what;
  }
}

/** Splits the remedy from the message of an error. `fallback` is the remedy if it has none. */
export function splitRemedy(thrown: unknown, fallback: string): { readonly message: string; readonly remedy: string } {
  const remedy = (thrown instanceof StalewatchError && thrown.remedy) || fallback;
  return { message: messageWithoutRemedy(thrown), remedy };
}

const SET_CREDENTIALS = "set --target-token-file, or --target-cert-file and --target-key-file";

/** Returns an error if the response cannot contain metrics. `server` is `https://host:port`. */
export function responseError(
  { statusCode, headers }: Pick<Dispatcher.ResponseData, "statusCode" | "headers">,
  server: string,
  { isAnonymous }: { readonly isAnonymous: boolean },
): ScrapeError | undefined {
  if (statusCode === 401) {
    return new ScrapeError("unauthorized", `${server} rejects the credentials (401)`, SET_CREDENTIALS);
  }
  if (statusCode === 403 && isAnonymous) {
    return new ScrapeError("forbidden", `${server} denies access without credentials (403)`, SET_CREDENTIALS);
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

type ScrapeErrorParts = readonly [reason: ScrapeReason, what: string, remedy: string];

const UNKNOWN_HOST: ScrapeErrorParts = ["unreachable", "unknown host name", "check the host name and DNS"];
const UNTRUSTED: ScrapeErrorParts = [
  "tls_untrusted",
  "the certificate is not trusted",
  "set --target-ca-file; if the target has a self-signed certificate, set --target-insecure-skip-tls-verify",
];
const CHECK_FILES = "check --target-ca-file, --target-cert-file and --target-key-file";
const BAD_CERTIFICATE: ScrapeErrorParts = ["credentials", "invalid or rejected certificate", CHECK_FILES];

const FAILURES: { readonly [kind in NetworkErrorKind]?: ScrapeErrorParts } = {
  refused: ["unreachable", "connection refused", "check that the target is running and the port is correct"],
  unknown_host: UNKNOWN_HOST,
  dns: UNKNOWN_HOST,
  unreachable: ["unreachable", "cannot connect", "check the address and network policies"],
  untrusted: UNTRUSTED,
  expired: UNTRUSTED,
  not_yet_valid: UNTRUSTED,
  wrong_name: ["tls_name", "the certificate is for another host name", "use a host name from the certificate"],
  not_tls: ["not_tls", "the target does not use TLS", "use http:// or another port"],
  key_mismatch: BAD_CERTIFICATE,
  client_certificate: BAD_CERTIFICATE,
  bad_gzip: ["not_metrics", "invalid gzip data", "check the proxy in front of the target"],
  not_http: ["not_metrics", "the response is not HTTP", "check the port, or use https://"],
};

/** Explains why a scrape failed. `server` is `https://host:port`. */
export function scrapeFailure(thrown: unknown, server: string): ScrapeError {
  if (thrown instanceof ScrapeError) return thrown;
  for (const { kind } of networkErrorsOf(thrown)) {
    const [reason, what, remedy = ""] = FAILURES[kind] ?? [];
    if (reason) return new ScrapeError(reason, `${server}: ${what}`, remedy, thrown);
  }
  const what = `${server}: connection lost: ${messageOf(thrown)}`;
  return new ScrapeError("connection_lost", what, "check the target's log", thrown);
}
