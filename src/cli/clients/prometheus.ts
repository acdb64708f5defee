import { readFile } from "node:fs/promises";
import { Agent, request } from "undici";
import { fileProblem, isRecord, messageOf, oneLine, StalewatchError } from "../../runtime/base/index.ts";
import { readBody } from "../../runtime/kube/index.ts";
import type { PrometheusConnection, Series } from "../../monitor/targets/index.ts";
import { UsageError } from "../errors.ts";
import type { PrometheusSettings } from "../flags/prometheus.ts";
import { addressOf, parseJson } from "./sidecar.ts";

interface ConnectionSettings extends PrometheusSettings {
  readonly prometheus: string;
  /** Per query. Defaults to 30 s. */
  readonly requestTimeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

const MAX_RESPONSE_BYTES = 256 << 20;

/** Throws `USAGE`. */
export function prometheusUrl(address: string, path = ""): URL {
  return addressOf(address, path, { flag: "--prometheus", port: 9090 });
}

/** Follows no redirect. Rejects with `USAGE`; requests reject with `PROMETHEUS_UNREACHABLE` or `PROMETHEUS_RESPONSE`. */
export async function connectPrometheus(settings: ConnectionSettings): Promise<PrometheusConnection> {
  const { prometheus, prometheusTokenFile: tokenFile, prometheusCaFile: caFile } = settings;
  const [token, ca] = await Promise.all([tokenFile, caFile].map(readIfSet));
  if (token !== undefined && !/^[!-~]+$/.test(token))
    throw new UsageError(`${oneLine(tokenFile ?? "")} does not contain a token`, "write only the token to it");
  const dispatcher = new Agent({ connections: 1, allowH2: false, connect: ca === undefined ? {} : { ca } });
  const send = (path: string, parameters: Record<string, string>): Promise<Answer> =>
    get(
      prometheusUrl(prometheus, `${path}?${new URLSearchParams(parameters).toString()}`),
      dispatcher,
      token,
      settings,
    );
  return {
    query: async (query, atSeconds) =>
      resultOf(await send("query", { query, ...(atSeconds !== undefined && { time: atSeconds.toFixed(3) }) })),
    async scrapedTargets(metric) {
      // Prometheus serves this from its own scrape loops. /targets would not do: Thanos collects it from other servers.
      const answer = parseJson((await send("targets/metadata", { metric })).text);
      const data = isRecord(answer) ? answer["data"] : undefined;
      return Array.isArray(data) ? data.filter(isRecord).map(({ target }) => labelsOf(target)) : [];
    },
    [Symbol.asyncDispose]: () => dispatcher.destroy(),
  };
}

interface Answer {
  readonly url: URL;
  readonly status: number;
  readonly text: string;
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

async function get(
  url: URL,
  dispatcher: Agent,
  token: string | undefined,
  { requestTimeoutMs = 30_000, signal }: ConnectionSettings,
): Promise<Answer> {
  try {
    const { statusCode, body } = await request(url, {
      dispatcher,
      headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      signal: AbortSignal.any([AbortSignal.timeout(requestTimeoutMs), ...(signal ? [signal] : [])]),
    });
    return { url, status: statusCode, text: (await readBody(body, MAX_RESPONSE_BYTES)).toString() };
  } catch (error) {
    signal?.throwIfAborted();
    const remedy = "check --prometheus, --prometheus-ca-file and, with tune, --request-timeout";
    throw new StalewatchError("PROMETHEUS_UNREACHABLE", `cannot query ${url.origin}: ${messageOf(error)}`, remedy);
  }
}

async function readIfSet(path: string | undefined): Promise<string | undefined> {
  try {
    return path === undefined ? undefined : (await readFile(path, "utf8")).trim();
  } catch (error) {
    throw new UsageError(`cannot read ${oneLine(path ?? "")}: ${fileProblem(error)}`);
  }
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
