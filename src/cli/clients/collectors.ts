import type { DoctorResult } from "../doctor/index.ts";
import { isRecord, StalewatchError } from "../../library/base/index.ts";
import type { CollectorStatus } from "../../library/telemetry/index.ts";
import { querySidecar } from "./sidecar.ts";

const TIMEOUT_MS = 3_000;

/** Returns the lasting failures of the sidecar that has this loopback address. `doctor` usually runs without one, and then says nothing. */
export async function examineCollectors(address: string, signal?: AbortSignal): Promise<readonly DoctorResult[]> {
  const settings = { sidecar: `http://${address}`, requestTimeoutMs: TIMEOUT_MS };
  const { collectors } = await querySidecar<{ collectors: readonly CollectorStatus[] }>(
    "collectors",
    "collectors",
    settings,
    signal,
  ).catch((error: unknown) => {
    if (error instanceof StalewatchError) return { collectors: [] };
    throw error;
  });
  return collectors
    .filter((collector) => isRecord(collector) && collector.failedScrapes > 1)
    .map(({ name, failedScrapes, problem }) => ({
      check: "collectors",
      ok: false,
      message: `the sidecar's ${name} collector failed in the last ${failedScrapes} scrapes: ${problem}`,
      remedy: "restart the sidecar, and include this message in a bug report",
    }));
}
