import type { Json } from "../../../runtime/base/index.ts";
import { isRecord } from "../../../runtime/base/index.ts";
import { millisecondsOf, timeIn, wordSet, wordsIn } from "../../language/index.ts";
import { mapIn, MAX_NAME_LENGTH } from "../conventions.ts";
import type { LastRun } from "../digest.ts";
import { type ObjectHistory, overdue, type Rule } from "./rule.ts";

/** A time is far behind after so many intervals. */
const INTERVALS = 5;
const MIN_BEHIND_MS = 15 * 60_000;
/** Of the objects with such a time. If fewer are fresh, the controller may write it only when something has changed. */
const MIN_FRESH_PART = 1 / 3;

export const staleTime: Rule = {
  name: "stale-time",
  evidence: "a time such as `status.lastPollTime` is far behind its interval, while other objects have a fresh one",
  healthyCase: "fewer than a third of the objects have a fresh time, because it moves only with a change",
  deadline: "after five intervals (at least 15 minutes), or when the lifetime of a renewal has ended",
  mayApply: ({ object }) => object.lastRun !== undefined && object.deletedAt === undefined,
  suspectsAmong(histories, { now }) {
    const fresh = histories.filter((history) => isFresh(history, now));
    return fresh.length >= MIN_FRESH_PART * histories.length ? histories : [];
  },
  waitOf({ object, activeSinceMs }, context) {
    const { lastRun, work } = object;
    if (!lastRun || work) return undefined;
    const { field, at, intervalMs, isLifetime } = lastRun;
    const start = { sinceMs: Math.max(at + intervalMs, activeSinceMs), earliestMs: at + intervalMs, source: field };
    const graceMs = isLifetime ? context.graceMs : Math.max(MIN_BEHIND_MS, INTERVALS * intervalMs) - intervalMs;
    const wait = overdue(object, "RunOverdue", start, graceMs, context);
    // The fresh ones show that the controller works.
    return wait && { ...wait, isOvertaken: true };
  },
  describe: ({ source }, objects, since) => `A new ${source} of ${objects} has been due since ${since}`,
};

/** A run right after a change of the spec does not show that the controller repeats it. */
function isFresh({ object: { lastRun, specWrite, createdAt } }: ObjectHistory, now: number): boolean {
  if (!lastRun) return false;
  const { at, intervalMs, isLifetime } = lastRun;
  const isRepeated = at - (specWrite?.at ?? createdAt ?? at) > intervalMs / 2;
  return isRepeated && now - at <= (isLifetime ? 1 : 2) * intervalMs;
}

const RENEWALS = wordSet("renew renewal renewed");
const RUNS = wordSet(`poll polled polling refresh refreshed scan scanned check checked fetch fetched sync synced
  reconcile reconciled reconciliation heartbeat probe`);
const NOT_EACH_RUN = wordSet("next failed failure error handled requested successful success");
const INTERVAL_WORDS = wordSet("interval period frequency");
const LIFETIME_WORDS = wordSet("duration ttl");
/** A larger number is a Unix time in seconds. */
const MIN_UNIX_SECONDS = 1e9;

/** The latest time in the status that names a repeated run, if the object also says how often that is due. */
export function lastRunIn(json: Json): LastRun | undefined {
  const status = mapIn(json, "status");
  const runs = Object.entries(status).flatMap(([key, value]) => {
    const at = timeOf(value);
    const words = at === undefined ? [] : wordsIn(key);
    const isLifetime = words.some((word) => RENEWALS.has(word));
    if (at === undefined || words.some((word) => NOT_EACH_RUN.has(word))) return [];
    if (isLifetime ? words[0] !== "last" : !words.some((word) => RUNS.has(word))) return [];
    const intervalMs = isLifetime ? lifetimeIn(status) : durationIn(mapIn(json, "spec"), INTERVAL_WORDS, "string");
    return intervalMs ? { field: `status.${key.slice(0, MAX_NAME_LENGTH)}`, at, intervalMs, isLifetime } : [];
  });
  return runs.toSorted((a, b) => b.at - a.at)[0];
}

function timeOf(value: unknown): number | undefined {
  if (typeof value === "number")
    return value > MIN_UNIX_SECONDS && value < 10 * MIN_UNIX_SECONDS ? value * 1_000 : undefined;
  const ms = typeof value === "string" && /^\d{4}-/.test(value) ? timeIn(value) : undefined;
  return ms !== undefined && ms > 0 ? ms : undefined;
}

function lifetimeIn(status: Json): number | undefined {
  const parts = [status, ...Object.values(status).filter(isRecord)];
  return parts.map((part) => durationIn(part, LIFETIME_WORDS, "number")).find(Boolean);
}

/** Of several durations, the longest is the safe one. */
function durationIn(map: Json, lastWords: ReadonlySet<string>, type: "string" | "number"): number | undefined {
  const durations = Object.entries(map)
    .filter(([key, value]) => typeof value === type && lastWords.has(wordsIn(key).at(-1) ?? ""))
    .map(([, value]) => millisecondsOf(value))
    .filter((ms) => ms > 0 && ms < Number.MAX_SAFE_INTEGER / 1_000);
  return durations.length > 0 ? Math.max(...durations) : undefined;
}
