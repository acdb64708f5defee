// Guesses from field names when a controller last did its periodic work on an object, and how often it should.
//
// Suppose that an object has `spec.pollInterval: 5m` and `status.lastPollTime`. If that time stops advancing, the
// controller may have dropped its requeue. This file finds the pair, and rules/stale-time.ts judges it.
import { isRecord, type Json } from "../../library/base/index.ts";
import { millisecondsOf, timestampMs, wordSet, splitWords } from "../expressions/index.ts";
import { mapIn, MAX_NAME_LENGTH } from "./conditions.ts";
import type { LastRun } from "./digest.ts";

const RENEWALS = wordSet("renew renewal renewed");
const RUNS = wordSet(`poll polled polling refresh refreshed scan scanned check checked fetch fetched sync synced
  reconcile reconciled reconciliation heartbeat probe`);
/** Words that rule out a field, because it isn't updated on every run, as with `lastSuccessfulSync`. */
const NOT_EACH_RUN = wordSet("next failed failure error handled requested successful success");
const INTERVAL_WORDS = wordSet("interval period frequency");
const LIFETIME_WORDS = wordSet("duration ttl");
/** A number between this and ten times this is read as a Unix time in seconds (from September 2001 on). */
const MIN_UNIX_SECONDS = 1e9;

/** Finds the latest time of repeated work in a status, such as `lastPollTime`, if the object also has its interval or lifetime. */
export function lastRunIn(json: Json): LastRun | undefined {
  const status = mapIn(json, "status");
  const runs = Object.entries(status).flatMap(([key, value]) => {
    const at = parseRunTime(value);
    const words = at === undefined ? [] : splitWords(key);
    const isLifetime = words.some((word) => RENEWALS.has(word));
    if (at === undefined || words.some((word) => NOT_EACH_RUN.has(word))) return [];
    if (isLifetime ? words[0] !== "last" : !words.some((word) => RUNS.has(word))) return [];
    const intervalMs = isLifetime ? lifetimeIn(status) : durationIn(mapIn(json, "spec"), INTERVAL_WORDS, "string");
    return intervalMs ? { field: `status.${key.slice(0, MAX_NAME_LENGTH)}`, at, intervalMs, isLifetime } : [];
  });
  return runs.toSorted((a, b) => b.at - a.at)[0];
}

function parseRunTime(value: unknown): number | undefined {
  if (typeof value === "number")
    return value > MIN_UNIX_SECONDS && value < 10 * MIN_UNIX_SECONDS ? value * 1_000 : undefined;
  const ms = typeof value === "string" && /^\d{4}-/.test(value) ? timestampMs(value) : undefined;
  return ms !== undefined && ms > 0 ? ms : undefined;
}

function lifetimeIn(status: Json): number | undefined {
  const parts = [status, ...Object.values(status).filter(isRecord)];
  return parts.map((part) => durationIn(part, LIFETIME_WORDS, "number")).find(Boolean);
}

/** Returns the longest duration whose key ends with one of `lastWords`. The longest is the least likely to cause a false alarm. */
function durationIn(map: Json, lastWords: ReadonlySet<string>, type: "string" | "number"): number | undefined {
  const durations = Object.entries(map)
    .filter(([key, value]) => typeof value === type && lastWords.has(splitWords(key).at(-1) ?? ""))
    .map(([, value]) => millisecondsOf(value))
    .filter((ms) => ms > 0 && ms < Number.MAX_SAFE_INTEGER / 1_000);
  return durations.toSorted((a, b) => b - a)[0];
}
