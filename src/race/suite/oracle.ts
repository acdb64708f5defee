// Decides whether a test failed because of a race, or only timed out because of our delay, as most new failures do.
//
// Suppose that a test gives up after waiting 10 s for a status. If a delayed event was still on its way, the controller
// might have caught up, so the verdict is `late`. If the last event was delivered 9 s earlier, the controller had
// everything that it needed and still got it wrong, so the verdict is `current`.
//
// We can't always tell which message was the failure, or which API server the test used. A verdict must then hold for
// all candidates.
import { dirname } from "node:path";
import type { SuiteEvent } from "./late-proxy.ts";
import type { SuiteRun } from "./suite-run.ts";
import { isSubtest, testKey, type TestMessage, type TestResult } from "./test-results.ts";

/**
 * The cache counts as up to date if no event was pending or delivered for this long before the failure, or for the
 * delay if that's longer.
 */
const MIN_QUIET_MS = 500;
/** An object is busy if it changed in this many different seconds, and was still changing at the failure. */
const BUSY_SECONDS = 3;

/**
 * What the watches were doing when a test failed. Only `current` and `busy` make the failure a suspect.
 *
 * - `current`: the cache was up to date, so our delay doesn't excuse the failure.
 * - `busy`: it was up to date except for busy objects. Those may be unrelated to the test, or may show that the
 *   controller is still working, so the failure counts as neither a timeout nor a race.
 * - `late`: an event was still on its way or had only just arrived, so the test probably timed out.
 * - `undelayed`: no event had been delayed yet on the servers that the test may have used.
 * - `untimed`: the failure has no message with a time, so we can't compare it with the events.
 * - `several-messages`: the cache was up to date at one of the test's messages, but not at another.
 * - `several-servers`: at the same message, it was up to date for one API server, but not for another.
 */
export type FailureVerdict =
  | "current"
  | "busy"
  | "late"
  | "undelayed"
  | "untimed"
  | "several-messages"
  | "several-servers";

/** The state of the watches of one server at one message. */
interface WatchesAtFailure {
  readonly message: TestMessage;
  readonly at: number;
  /** The last event of each busy object. The next two fields leave these objects out. */
  readonly busy: readonly SuiteEvent[];
  /** How long ago the last event was delivered. Negative if one was still waiting. */
  readonly currentMs: number;
  readonly lastLateEvent: SuiteEvent;
}

export interface JudgedFailure extends TestResult {
  readonly verdict: FailureVerdict;
  readonly message: TestMessage | undefined;
  /** Undefined if the time is unknown, or no event had been late. */
  readonly watches: WatchesAtFailure | undefined;
}

/** Returns the innermost failures, because a test also fails whenever one of its subtests does. */
export function failuresIn({ results }: Pick<SuiteRun, "results">): readonly TestResult[] {
  const failed = results.filter(({ outcome }) => outcome === "failed");
  return failed.filter((outer) => !failed.some((inner) => isSubtest(inner, outer)));
}

/** Judges the failures of tests that never failed without a delay, and returns them in chronological order. */
export function newFailures(run: SuiteRun, undelayed: readonly SuiteRun[], delayMs: number): readonly JudgedFailure[] {
  const known = new Set(undelayed.flatMap(failuresIn).map(testKey));
  const usual = Map.groupBy(
    undelayed.flatMap(({ results }) => results),
    testKey,
  );
  return failuresIn(run)
    .filter((failure) => !known.has(testKey(failure)))
    .map((failure) => judgeFailure(withoutLogs(failure, usual.get(testKey(failure)) ?? []), run, delayMs))
    .toSorted((a, b) => (a.message?.at ?? 0) - (b.message?.at ?? 0));
}

export function isLateEvent({ arrivedAt, deliveredAt }: SuiteEvent): boolean {
  return deliveredAt > arrivedAt;
}

/** Whether the failure is worth a repetition. */
export function isSuspect({ verdict }: JudgedFailure): boolean {
  return verdict === "current" || verdict === "busy";
}

/**
 * Returns the names of the objects whose events a repetition must deliver on time, so that it shows whether a suspect
 * fails on its own. A name may appear more than once. There are two kinds:
 * - A suspect's busy objects, if their last event was late, because the test may have been waiting for them.
 * - Objects that were delayed during an earlier failure in the same package that isn't a suspect itself.
 *
 * If any failure is `current`, the `busy` ones don't count as suspects, because its race may need their busy objects to
 * be late.
 */
export function objectsForRepetition(failures: readonly JudgedFailure[], run: SuiteRun): readonly string[] {
  const current = failures.filter(({ verdict }) => verdict === "current");
  const suspects = current.length > 0 ? current : failures.filter(isSuspect);
  const busy = suspects.flatMap(({ watches }) => watches?.busy ?? []).filter(isLateEvent);
  const others = failures.filter((failure) => !suspects.includes(failure));
  return [...busy, ...eventsOfEarlierTimeouts(others, suspects, run)].map(({ name }) => name);
}

/**
 * Returns the events that were delayed during tests that timed out before a suspect. Such a test may skip its cleanup,
 * and so break a later one.
 */
function eventsOfEarlierTimeouts(
  timeouts: readonly JudgedFailure[],
  suspects: readonly JudgedFailure[],
  run: SuiteRun,
): readonly SuiteEvent[] {
  return timeouts.flatMap((failure) => {
    const at = failure.message?.at ?? Infinity;
    const isEarlier = suspects.some(({ folder, message }) => folder === failure.folder && at < (message?.at ?? 0));
    if (!isEarlier) return [];
    return eventsOfPackage(failure, run).filter(
      (event) => isLateEvent(event) && event.arrivedAt >= at - failure.durationMs && event.arrivedAt <= at,
    );
  });
}

/** A message that the test also prints when it passes is not its failure. */
function withoutLogs(failure: TestResult, passes: readonly TestResult[]): TestResult {
  const logs = new Set(passes.flatMap(({ messages }) => messages.map(formOfMessage)));
  return { ...failure, messages: failure.messages.filter((message) => !logs.has(formOfMessage(message))) };
}

/** Drops the words with a digit, because times, ports and most generated names differ in each run. */
function formOfMessage({ location, text }: TestMessage): string {
  return [location, ...text.split(/\s+/).filter((word) => !/\d/.test(word))].join(" ");
}

function judgeFailure(failure: TestResult, run: SuiteRun, delayMs: number): JudgedFailure {
  const servers = [...Map.groupBy(eventsOfPackage(failure, run), ({ server }) => server).values()];
  const quietMs = Math.max(MIN_QUIET_MS, delayMs);
  const isCurrent = ({ currentMs }: WatchesAtFailure): boolean => currentMs >= quietMs;
  // These are in message order, and within a message the least current server comes first. The first state is the one
  // that we report, and all others must agree with it on whether the cache was up to date.
  const states = failure.messages.flatMap((message) => watchesAt(message, failure, servers, quietMs));
  const [watches] = states;
  const message = watches?.message ?? failure.messages.at(-1);
  const judged = (verdict: FailureVerdict): JudgedFailure => ({ ...failure, verdict, message, watches });
  if (!watches) return judged(message?.at === undefined ? "untimed" : "undelayed");
  const contrary = states.find((state) => isCurrent(state) !== isCurrent(watches));
  if (contrary) return judged(contrary.message === message ? "several-servers" : "several-messages");
  if (!isCurrent(watches)) return judged("late");
  const withBusy = states.find(({ busy }) => busy.length > 0);
  return withBusy ? { ...judged("busy"), watches: withBusy } : judged("current");
}

/**
 * Returns the events from the test's own package, because packages run in parallel. Without our test wrapper, we guess
 * the package from the failure's location, and fall back to all events.
 */
function eventsOfPackage({ folder, messages }: TestResult, { events }: SuiteRun): readonly SuiteEvent[] {
  const wanted = folder ?? dirname(messages[0]?.location ?? "");
  const own = events.filter(({ server }) => server.folder === wanted);
  return folder !== undefined || own.length > 0 ? own : events;
}

/** Returns the state of each server whose late events can have caused the message, the least current first. */
function watchesAt(
  message: TestMessage,
  test: TestResult,
  servers: readonly SuiteEvent[][],
  quietMs: number,
): WatchesAtFailure[] {
  const { at } = message;
  if (at === undefined) return [];
  const runningSince = (time: number): SuiteEvent[][] =>
    servers.filter(([first]) => first && first.arrivedAt <= at && first.server.endedAt >= time);
  const running = runningSince(at);
  // A test may stop its server before it checks the result.
  const states = (running.length > 0 ? running : runningSince(at - test.durationMs)).flatMap((all) => {
    const arrived = all.filter(({ arrivedAt }) => arrivedAt <= at);
    const { events, busy } = withoutBusyObjects(arrived, at, quietMs);
    const lastDelivery = events.reduce((last, { deliveredAt }) => Math.max(last, deliveredAt), 0);
    const lastLateEvent = events.findLast(isLateEvent);
    return lastLateEvent ? [{ message, at, busy, currentMs: at - lastDelivery, lastLateEvent }] : [];
  });
  return states.toSorted((a, b) => a.currentMs - b.currentMs);
}

/**
 * Separates the busy objects from the other events. If nothing else was ever delayed, they must be the cause of the
 * failure, so they're kept.
 */
function withoutBusyObjects(
  events: readonly SuiteEvent[],
  at: number,
  quietMs: number,
): { readonly events: readonly SuiteEvent[]; readonly busy: readonly SuiteEvent[] } {
  const histories = [...Map.groupBy(events, ({ resource, name }) => `${resource}/${name}`).values()];
  const busy = histories.filter((history) => {
    const seconds = new Set(history.map(({ arrivedAt }) => Math.floor((at - arrivedAt) / 1_000)));
    return seconds.size >= BUSY_SECONDS && history.some(({ deliveredAt }) => at - deliveredAt < quietMs);
  });
  const busyObjects = new Set(busy.flat());
  const others = events.filter((event) => !busyObjects.has(event));
  if (!others.some(isLateEvent)) return { events, busy: [] };
  return { events: others, busy: busy.flatMap((history) => history.slice(-1)) };
}
