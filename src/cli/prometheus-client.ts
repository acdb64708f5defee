import { readFile } from "node:fs/promises";
import { Agent, request } from "undici";
import { fileProblem, messageOf, oneLine, StalewatchError } from "../base/index.ts";
import { isRecord, readBody } from "../kube/index.ts";
import type { Series } from "../tuning/index.ts";
import { UsageError } from "./errors.ts";
import { addressOf, parseJson } from "./sidecar-client.ts";

export interface PrometheusSettings {
  readonly url: string;
  readonly tokenFile?: string | undefined;
  readonly caFile?: string | undefined;
  /** Per query. Defaults to 30 s. */
  readonly requestTimeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

const MAX_RESPONSE_BYTES = 256 << 20;

/** Runs an instant query. Follows no redirect. Rejects with `USAGE`, `PROMETHEUS_UNREACHABLE` or `PROMETHEUS_RESPONSE`. */
export async function queryPrometheus(
  settings: PrometheusSettings,
  query: string,
  atSeconds?: number,
): Promise<readonly Series[]> {
  const url = addressOf(settings.url, "query", { flag: "--prometheus", port: 9090 });
  url.search = new URLSearchParams({
    query,
    ...(atSeconds !== undefined && { time: atSeconds.toFixed(3) }),
  }).toString();
  const { status, text } = await get(url, settings);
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
      errorType === "bad_data" ? `check --prometheus-selector, such as 'job="orders"'` : "try a shorter --history",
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
  { tokenFile, caFile, requestTimeoutMs = 30_000, signal }: PrometheusSettings,
): Promise<{ status: number; text: string }> {
  const [token, ca] = await Promise.all([tokenFile, caFile].map(readIfSet));
  if (token !== undefined && !/^[!-~]+$/.test(token))
    throw new UsageError(`${oneLine(tokenFile ?? "")} does not contain a token`, "write only the token to it");
  const dispatcher = new Agent({ allowH2: false, connect: ca === undefined ? {} : { ca } });
  try {
    const { statusCode, body } = await request(url, {
      dispatcher,
      headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      signal: AbortSignal.any([AbortSignal.timeout(requestTimeoutMs), ...(signal ? [signal] : [])]),
    });
    return { status: statusCode, text: (await readBody(body, MAX_RESPONSE_BYTES)).toString() };
  } catch (error) {
    signal?.throwIfAborted();
    const remedy = "check --prometheus, --prometheus-ca-file and --request-timeout";
    throw new StalewatchError("PROMETHEUS_UNREACHABLE", `cannot query ${url.origin}: ${messageOf(error)}`, remedy);
  } finally {
    await dispatcher.destroy();
  }
}

async function readIfSet(path: string | undefined): Promise<string | undefined> {
  try {
    return path === undefined ? undefined : (await readFile(path, "utf8")).trim();
  } catch (error) {
    throw new UsageError(`cannot read ${oneLine(path ?? "")}: ${fileProblem(error)}`);
  }
}

function seriesOf({ metric, value, values }: Readonly<Record<string, unknown>>): Series {
  const pairs = (Array.isArray(values) ? values : [value]).filter(Array.isArray);
  return {
    labels: Object.fromEntries(
      Object.entries(isRecord(metric) ? metric : {}).map(([name, text]) => [name, String(text)]),
    ),
    samples: pairs
      .map(([at, text]) => [Number(at), Number(text)] as const)
      .filter((pair) => pair.every(Number.isFinite)),
  };
}
