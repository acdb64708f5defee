import { HttpClient } from "../../lag/targets/index.ts";
import { isRecord, messageOf, oneLine, parseJson, StalewatchError } from "../../library/base/index.ts";
import type { SidecarSettings } from "../flags/common.ts";
import { apiUrl, getResponse, MAX_RESPONSE_BYTES, parseAddress } from "./query.ts";

/** The process has the API of Stalewatch, but not this route. */
export class NotServedError extends StalewatchError {}

/**
 * Queries the API of a running sidecar. `list` is a property that the response must have; the command only prints the rest.
 * The address may have a path, as behind a proxy. Rejects with `USAGE`, `SIDECAR_UNREACHABLE` or `SIDECAR_RESPONSE`.
 */
export async function querySidecar<T>(
  path: string,
  list: keyof T & string,
  { sidecar = "", requestTimeoutMs = 30_000 }: SidecarSettings,
  signal: AbortSignal | undefined,
): Promise<T> {
  const url = apiUrl(parseAddress(sidecar, { flag: "--sidecar", port: 8083 }), path);
  const timeout = AbortSignal.timeout(requestTimeoutMs);
  try {
    const { status, text, isTooLarge } = await getResponse(new HttpClient("global"), {
      url,
      headers: { accept: "*/*", "accept-encoding": "gzip" },
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    if ([301, 302, 303, 307, 308].includes(status)) throw new Error("unexpected redirect");
    if (isTooLarge) throw new Error(`the response is larger than ${MAX_RESPONSE_BYTES >> 20} MiB`);
    if (status >= 300) throw statusError(url, status, text);
    const report = parseJson(text);
    if (isRecord(report) && Array.isArray(report[list])) return report as T;
    throw invalidResponse(url, `no ${list} in the response`);
  } catch (error) {
    if (error instanceof StalewatchError || signal?.aborted) throw error;
    const why = timeout.aborted ? `no response within ${requestTimeoutMs / 1_000}s` : messageOf(error);
    const remedy = "check the address (the sidecar's --status-bind-address)";
    throw new StalewatchError("SIDECAR_UNREACHABLE", `cannot query ${url.origin}: ${why}`, remedy);
  }
}

function statusError(url: URL, status: number, text: string): StalewatchError {
  if (status !== 404 || !text.includes('"NOT_FOUND"'))
    return invalidResponse(url, `status ${status}: ${oneLine(text.slice(0, 200))}`);
  const remedy = "use the address in --status-bind-address, or upgrade the sidecar";
  return new NotServedError("SIDECAR_RESPONSE", `${url.origin} does not serve ${url.pathname}`, remedy);
}

function invalidResponse(url: URL, why: string): StalewatchError {
  return new StalewatchError(
    "SIDECAR_RESPONSE",
    `${url.origin} is not a Stalewatch sidecar: ${why}`,
    "check --sidecar",
  );
}
