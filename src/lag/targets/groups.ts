import { type Clock, withTimeout } from "../../library/base/index.ts";
import { ScrapeError, splitRemedy } from "./scrape/errors.ts";
import type { ScrapeSource, ScrapeResult } from "./scrape/parser.ts";
import { MAX_SCRAPE_MS, type Target } from "./scraped-metrics.ts";

/** Processes that change over time, such as the pods of a Service. Each one is a target, because each has its own caches. */
export interface TargetGroup extends Pick<Target, "name" | "address"> {
  /** Returns at least one target, or rejects. Each is good for one scrape and does not have to be closed. */
  discover(clock: Clock, signal: AbortSignal): Promise<readonly Target[]>;
}

/** Limits the size of a group, because each process adds several series per cache. */
const MAX_MEMBERS = 20;

/** Throws if a group has more than 20 processes, because its selector is then too wide. */
export function limitMembers(count: number, address: string, remedy: string): void {
  if (count <= MAX_MEMBERS) return;
  throw new ScrapeError("selection", `${address} selects ${count} processes, more than ${MAX_MEMBERS}`, remedy);
}

/**
 * Returns the targets to scrape now. Never rejects: a discovery error becomes the result of each target's scrape.
 *
 * If listing a Service's pods times out, we return the `previous` targets as failing, so that a short outage doesn't
 * erase their history. If there are none, or the selection itself is the problem, the group is reported as a single
 * failing target.
 */
export async function currentTargets(
  configured: Target | TargetGroup,
  clock: Clock,
  signal: AbortSignal,
  previous: readonly Target[] = [],
): Promise<readonly Target[]> {
  if ("source" in configured) return [configured];
  const { name, address } = configured;
  const timeoutError = (): Error =>
    new ScrapeError("timeout", `${address} timed out`, "check its load and the network");
  try {
    const limit = { clock, ms: MAX_SCRAPE_MS, signal, timeoutError };
    return await withTimeout(limit, (limited) => configured.discover(clock, limited));
  } catch (thrown) {
    const error = discoveryError(thrown, address);
    const failing = previous.length > 0 && error.reason !== "selection" ? previous : [{ name, address }];
    return failing.map((target) => ({ ...target, source: finishedSource(error) }));
  }
}

/** Returns a source for a scrape that has already finished. */
export function finishedSource(result: ScrapeResult | ScrapeError): ScrapeSource {
  return {
    read: () => (result instanceof ScrapeError ? Promise.reject(result) : Promise.resolve(result)),
    close: () => Promise.resolve(),
  };
}

function discoveryError(thrown: unknown, address: string): ScrapeError {
  if (thrown instanceof ScrapeError) return thrown;
  const { message, remedy } = splitRemedy(thrown, `check ${address}`);
  return new ScrapeError("discovery", message, remedy, thrown);
}
