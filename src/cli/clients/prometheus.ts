// The CLI's Prometheus client.
//
// Users may point it at Thanos, Mimir, a login proxy or a web UI, so most of this file turns a failure into the flag
// that would fix it. A 404, for example, usually means that the path prefix is missing. A partial response is an error
// too, because the missing series may be exactly the stale or busy ones.
import { HttpClient, type PrometheusConnection, type PromSeries } from "../../lag/targets/index.ts";
import {
  type Clock,
  isRecord,
  type Json,
  messageOf,
  networkErrorsOf,
  parseJson,
  recordsIn,
  sleep,
  StalewatchError,
} from "../../library/base/index.ts";
import { proxiedAgents, TransportFailure } from "../../library/kube/index.ts";
import type { PrometheusSettings } from "../flags/prometheus.ts";
import { loginOf, readLogin } from "./prometheus-login.ts";
import { type QueryResponse, apiUrl, CutResponse, getResponse, LOOPBACK, MAX_RESPONSE_BYTES } from "./query.ts";

interface ConnectionSettings extends PrometheusSettings {
  readonly prometheus: string;
  /** Per query. Defaults to 30 s. */
  readonly requestTimeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** If set, a query that is throttled or fails with a 5xx is retried, with delays on this clock. */
  readonly retryClock?: Clock | undefined;
}

/**
 * Returns a connection that never follows redirects. Rejects with `USAGE` or `BAD_PROXY`. Its requests reject with
 * `PROMETHEUS_UNREACHABLE` or `PROMETHEUS_RESPONSE`.
 */
export async function connectPrometheus(settings: ConnectionSettings): Promise<PrometheusConnection> {
  const { prometheus, requestTimeoutMs = 30_000, signal, retryClock } = settings;
  const login = loginOf(prometheus, settings);
  const { credentials, headers, quote } = await readLogin(login);
  const client = new HttpClient({ createAgent: await proxiedAgents(login.url) });
  const send = (path: string, parameters: Record<string, string>): Promise<QueryResponse> => {
    const url = apiUrl(login.url, `${path}?${new URLSearchParams(parameters).toString()}`);
    const limited = AbortSignal.any([AbortSignal.timeout(requestTimeoutMs), ...(signal ? [signal] : [])]);
    return getResponse(client, { url, credentials, headers, signal: limited }).catch((error: unknown) => {
      signal?.throwIfAborted();
      const remedy = limited.aborted ? "check its load; with tune, raise --request-timeout" : suggestRemedy(error, url);
      throw new StalewatchError("PROMETHEUS_UNREACHABLE", `cannot query ${url.origin}: ${problemOf(error)}`, remedy);
    });
  };
  return {
    async query(query, atSeconds) {
      const parameters = { query, ...(atSeconds !== undefined && { time: atSeconds.toFixed(3) }) };
      for (let attempt = 0; ; attempt += 1) {
        const response = await send("query", parameters);
        if (!retryClock || attempt === RETRIES || !isTransient(response)) return parseResult(response, quote);
        await sleep(retryClock, retryDelayMs(response, attempt), signal);
      }
    },
    async scrapedTargets(metric) {
      // Prometheus serves this from its own scrape loops. /targets would not do: Thanos collects it from other servers.
      const response = await send("targets/metadata", { metric });
      // A store that scrapes nothing itself lacks the route.
      if (response.status >= 400 && !NOT_IMPLEMENTED.has(response.status)) throw refusalOf(response);
      const body = parseJson(response.text);
      return isRecord(body) ? recordsIn(body["data"]).map(({ target }) => labelsOf(target)) : [];
    },
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}

const NOT_IMPLEMENTED: ReadonlySet<number> = new Set([400, 404, 405, 501]);

function refusalOf(response: QueryResponse): StalewatchError {
  const { url, status } = response;
  const remedy =
    status === 403 ? `allow ${url.pathname} in the proxy or the role` : (chooseAccessRemedy(response) ?? TRY_AGAIN);
  return new StalewatchError(
    "PROMETHEUS_RESPONSE",
    `${url.origin} did not list its targets (status ${status})`,
    remedy,
  );
}

const TRY_AGAIN = "check the server and any proxy in front of it, and try again";

/** The delays add up to 15 s, which outlasts a per-second limit or the restart of a query frontend. */
const RETRIES = 5;
const FIRST_DELAY_MS = 500;
const MAX_DELAY_MS = 30_000;

/** Prometheus reports its own timeout as a 503. Repeating such a query would only add to its load. */
function isTransient({ status, text }: QueryResponse): boolean {
  return status === 429 || (status >= 500 && status !== 501 && !/"errorType":\s*"timeout"/.test(text));
}

function retryDelayMs({ headers }: QueryResponse, attempt: number): number {
  const asked = 1_000 * Number.parseInt(String(headers["retry-after"]), 10);
  return Math.min(MAX_DELAY_MS, asked >= 0 ? asked : FIRST_DELAY_MS * 2 ** attempt);
}

const FORWARD_PORT =
  "start a port forward. With Prometheus Operator, forward port 9090 of the prometheus-operated Service";
const SET_CERTIFICATE = "--prometheus-cert-file and --prometheus-key-file";

/** Replaces OpenSSL's messages, which are full of source file names, with a plain description. */
function problemOf(error: unknown): string {
  const message = messageOf(error);
  return (/error:\w+:/.test(message) ? networkErrorsOf(error)[0]?.problem : undefined) ?? message;
}

function suggestRemedy(error: unknown, { protocol, hostname }: URL): string {
  if (error instanceof CutResponse) return TRY_AGAIN;
  if (error instanceof TransportFailure) return "check HTTPS_PROXY, HTTP_PROXY and NO_PROXY";
  const kind = networkErrorsOf(error)[0]?.kind;
  if (kind === "untrusted") return "set --prometheus-ca-file to the server's CA certificate";
  if (kind === "not_tls") return "start --prometheus with http://";
  if (kind === "client_certificate" || kind === "key_mismatch") return `check ${SET_CERTIFICATE}`;
  if (kind === "refused" && LOOPBACK.test(hostname)) return `check --prometheus, or ${FORWARD_PORT}`;
  if (kind !== "lost") return "check --prometheus";
  return protocol === "https:"
    ? `if the server needs a client certificate, check ${SET_CERTIFICATE}`
    : "if the server uses TLS, start --prometheus with https://";
}

/** Returns the series, or throws an error that explains the response. `quote` makes the server's text safe to print. */
function parseResult(response: QueryResponse, quote: (text: string) => string): readonly PromSeries[] {
  const { url, status, text, isTooLarge } = response;
  const failure = (what: string, remedy: string): Error =>
    new StalewatchError("PROMETHEUS_RESPONSE", `${url.origin} ${what}`, remedy);
  if (isTooLarge) throw failure(`returned more than ${MAX_RESPONSE_BYTES >> 20} MiB`, "narrow --prometheus-selector");
  const parsed = parseJson(text);
  const body = isRecord(parsed) ? parsed : {};
  const { data, error, errorType } = body;
  if (isRecord(data) && Array.isArray(data["result"])) {
    const gaps = findGaps(body);
    if (gaps.length === 0) return data["result"].filter(isRecord).map(seriesOf);
    const remedy = "restore the missing data, or set --prometheus to the server that scrapes the controller";
    throw failure(`returned only a partial result (${quote(gaps.join("; "))})`, remedy);
  }
  const remedy = chooseAccessRemedy(response);
  if (remedy !== undefined) throw failure(`denies access (status ${status})`, remedy);
  const refusal = describeStatus(response, typeof error === "string");
  if (refusal) throw failure(...refusal);
  if (typeof error === "string") {
    throw failure(
      `rejected a query: ${quote(error)}`,
      errorType === "bad_data"
        ? `check any --prometheus-selector, such as 'job="orders"', and that the server supports standard PromQL`
        : "check its load; with tune, try a shorter --history",
    );
  }
  throw failure(...describeOtherPage(response));
}

/** Returns the problem and its remedy, for a response that is neither a result nor an error of the query API. */
function describeOtherPage({ status, text }: QueryResponse): readonly [string, string] {
  if (status === 400 && /HTTP request (?:to an|was sent to) HTTPS/.test(text))
    return ["uses TLS", "start --prometheus with https://"];
  if (status === 200 && /^\s*(?:\{\s*"status"|$)/.test(text))
    return ["returned an empty or incomplete result", TRY_AGAIN];
  const page = text.trimStart().startsWith("<") ? "a web page" : "no query result";
  return [
    `answers with ${status >= 300 && status < 400 ? "a redirect" : page} (status ${status})`,
    "use the address of Prometheus itself, without /graph or /api/v1; if it requires a login, set --prometheus-token-file",
  ];
}

/** Returns the problem and its remedy, if the status says more than the body does. */
function describeStatus({ url, status }: QueryResponse, hasMessage: boolean): readonly [string, string] | undefined {
  if (status === 429)
    return ["is throttling queries (status 429)", "try again later, or raise the tenant's query limit"];
  if (status === 404) {
    return [
      `has no query API at ${url.pathname} (status 404)`,
      "add the path prefix to --prometheus, such as /prometheus for Mimir or /select/0/prometheus for VictoriaMetrics, and leave out /graph and /api/v1",
    ];
  }
  if (status < 500 || hasMessage) return undefined;
  return [`failed (status ${status})`, TRY_AGAIN];
}

/**
 * Returns the signs of a partial result: warnings from Thanos or remote read, or VictoriaMetrics' `isPartial`.
 * Prometheus 2.48 also puts harmless hints among the warnings, so we skip those.
 */
function findGaps({ warnings, isPartial }: Json): readonly string[] {
  const texts = Array.isArray(warnings) ? warnings.map(String) : [];
  return [...texts.filter((text) => !text.startsWith("PromQL info:")), ...(isPartial === true ? ["isPartial"] : [])];
}

/** Returns undefined unless the response denies access. */
function chooseAccessRemedy({ url, status, headers, text }: QueryResponse): string | undefined {
  if (status < 400) return undefined;
  if (/no org id|no tenant id/i.test(text)) return "set --prometheus-header X-Scope-OrgID=TENANT";
  if (/No required SSL certificate|SSL certificate error/.test(text)) return `check ${SET_CERTIFICATE}`;
  if (status === 407) return "check the username and password in HTTP_PROXY";
  if (status !== 401 && status !== 403) return undefined;
  if (/^basic\b/i.test(String(headers["www-authenticate"])))
    return "check --prometheus-username and --prometheus-password-file";
  if (headers["x-amzn-errortype"] !== undefined || url.hostname.endsWith(".amazonaws.com")) {
    return "set --prometheus to a proxy that signs requests with SigV4 (docs/sync-period.md)";
  }
  return "set --prometheus-token-file to a token that is allowed to query it, or use --prometheus-username or --prometheus-header";
}

function labelsOf(labels: unknown): PromSeries["labels"] {
  return Object.fromEntries(Object.entries(isRecord(labels) ? labels : {}).map(([name, text]) => [name, String(text)]));
}

function seriesOf({ metric, value, values }: Readonly<Record<string, unknown>>): PromSeries {
  const pairs = (Array.isArray(values) ? values : [value]).filter(Array.isArray);
  return {
    labels: labelsOf(metric),
    samples: pairs
      .map(([at, text]) => [Number(at), Number(text)] as const)
      .filter((pair) => pair.every(Number.isFinite)),
  };
}
