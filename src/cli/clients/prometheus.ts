import { HttpClient, type PrometheusConnection, readCredentials, type Series } from "../../monitor/targets/index.ts";
import { isRecord, messageOf, oneLine, parseJson, StalewatchError } from "../../runtime/base/index.ts";
import { UsageError } from "../errors.ts";
import type { PrometheusSettings } from "../flags/prometheus.ts";
import { addressOf, type Answer, getAnswer } from "./query.ts";

interface ConnectionSettings extends PrometheusSettings {
  readonly prometheus: string;
  /** Per query. Defaults to 30 s. */
  readonly requestTimeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Throws `USAGE`. */
export function prometheusUrl(address: string, path = ""): URL {
  return addressOf(address, path, { flag: "--prometheus", port: 9090 });
}

/** Follows no redirect. Rejects with `USAGE`; requests reject with `PROMETHEUS_UNREACHABLE` or `PROMETHEUS_RESPONSE`. */
export async function connectPrometheus(settings: ConnectionSettings): Promise<PrometheusConnection> {
  const { prometheus, requestTimeoutMs = 30_000, signal } = settings;
  const files = { tokenFile: settings.prometheusTokenFile, caFile: settings.prometheusCaFile };
  const credentials = await readCredentials(files, (what, remedy) => new UsageError(what, remedy));
  const client = new HttpClient();
  const send = (path: string, parameters: Record<string, string>): Promise<Answer> => {
    const url = prometheusUrl(prometheus, `${path}?${new URLSearchParams(parameters).toString()}`);
    const limited = AbortSignal.any([AbortSignal.timeout(requestTimeoutMs), ...(signal ? [signal] : [])]);
    return getAnswer(client, { url, credentials, signal: limited }).catch((error: unknown) => {
      signal?.throwIfAborted();
      const remedy = "check --prometheus, --prometheus-ca-file and, with tune, --request-timeout";
      throw new StalewatchError("PROMETHEUS_UNREACHABLE", `cannot query ${url.origin}: ${messageOf(error)}`, remedy);
    });
  };
  return {
    query: async (query, atSeconds) =>
      resultOf(await send("query", { query, ...(atSeconds !== undefined && { time: atSeconds.toFixed(3) }) })),
    async scrapedTargets(metric) {
      // Prometheus serves this from its own scrape loops. /targets would not do: Thanos collects it from other servers.
      const answer = parseJson((await send("targets/metadata", { metric })).text);
      const data = isRecord(answer) ? answer["data"] : undefined;
      return Array.isArray(data) ? data.filter(isRecord).map(({ target }) => labelsOf(target)) : [];
    },
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}

function resultOf({ url, status, text }: Answer): readonly Series[] {
  const answer = parseJson(text);
  const { data, error, errorType } = isRecord(answer) ? answer : {};
  if (isRecord(data) && Array.isArray(data["result"])) return data["result"].filter(isRecord).map(seriesOf);
  const failure = (what: string, remedy: string): Error =>
    new StalewatchError("PROMETHEUS_RESPONSE", `${url.origin} ${what}`, remedy);
  if (status === 401 || status === 403)
    throw failure(`denies access (status ${status})`, "set --prometheus-token-file to a token that may query it");
  if (typeof error === "string") {
    throw failure(
      `rejects a query: ${oneLine(error.slice(0, 200))}`,
      errorType === "bad_data"
        ? `check --prometheus-selector, such as 'job="orders"'`
        : "check its load; with tune, try a shorter --history",
    );
  }
  const what = text.trimStart().startsWith("<") ? "a web page" : "no query result";
  throw failure(
    `answers with ${what} (status ${status})`,
    "use the address of Prometheus itself, without /graph; behind a login, set --prometheus-token-file",
  );
}

function labelsOf(labels: unknown): Series["labels"] {
  return Object.fromEntries(Object.entries(isRecord(labels) ? labels : {}).map(([name, text]) => [name, String(text)]));
}

function seriesOf({ metric, value, values }: Readonly<Record<string, unknown>>): Series {
  const pairs = (Array.isArray(values) ? values : [value]).filter(Array.isArray);
  return {
    labels: labelsOf(metric),
    samples: pairs
      .map(([at, text]) => [Number(at), Number(text)] as const)
      .filter((pair) => pair.every(Number.isFinite)),
  };
}
