// Which errors in a controller's log are evidence, which raise a finding, and what is said about them.
import { describe, expect, it } from "vitest";
import type { CauseEvidence } from "../../../src/controllers/causes/evidence.ts";
import { describeError } from "../../../src/controllers/causes/log-text.ts";
import { evidenceInLog } from "../../../src/controllers/causes/log.ts";
import {
  ago,
  clientError,
  commandsOf,
  contextOf,
  denial,
  digest,
  type ErrorShape,
  factsOf,
  kindsOf,
  LINE,
  logOf,
  NOW,
  objectsOf,
  processOf,
  READ_LOG,
  RESTART,
  RUNNING_LOG,
  UNSERVED,
  wait,
  WEBHOOK,
  workload,
} from "./facts.ts";

/** Other fields replace those of the program. */
interface Scene {
  readonly log?: object;
  readonly context?: object;
  readonly [field: string]: unknown;
}

function evidenceOf(errors: readonly ErrorShape[], { log, context, ...program }: Scene = {}): readonly CauseEvidence[] {
  return evidenceInLog(factsOf({ ...program, log: logOf(errors, log) }), contextOf(context));
}

type Case = [name: string, expected: boolean, error: ErrorShape, scene?: Scene];

const waiting = (length: number): Scene => ({
  waits: Array.from({ length }, (_, index) => wait(`shop/${index}`, "5m")),
});
const FAILURE = { text: "it has crashed", next: [{ text: "Read its log." }] };
const LEASE = denial({ verb: "get", resource: "leases", group: "coordination.k8s.io" });

it.each([
  ["a log that was not read", { log: undefined }],
  ["a log that cannot be read", { log: "Forbidden" }],
  ["the log of an unknown workload", { log: logOf([{}]), process: processOf({ workload: undefined }) }],
])("finds no evidence in %s", (_, program) => {
  expect(evidenceInLog(factsOf(program), contextOf())).toEqual([]);
});

it("puts errors with a specific reason first, and then the latest", () => {
  const errors: readonly ErrorShape[] = [
    { text: "refused", refusal: denial() },
    { text: "unreachable", obstacle: "unreachable" },
    { text: "unsynced", obstacle: "unsynced" },
    { text: "no reason" },
  ];
  expect(evidenceOf(errors).map(({ line }) => line?.text)).toEqual(["unreachable", "refused", "no reason", "unsynced"]);
});

const outage = (age: string): Scene => ({ context: { lastOutageAt: ago(age) } });
const covered = (age: string): Scene => ({ log: { coveredFrom: ago(age) } });

describe("whether an error of a running program may explain a problem", () => {
  const ofA = { activity: "reconcile", subjects: ["shop/a"], attempts: 1 } as const;
  const aWaits = { waits: [wait("shop/a", "5m"), wait("shop/b", "5m")] };
  const throttled = { activity: "throttled", attempts: 1 } as const;
  const paused = (fields: object): Scene => ({ ...waiting(4), byType: [objectsOf([digest("shop/p", fields)])] });

  it.each<Case>([
    ["a watch that has failed twice", true, {}],
    ["a watch that has failed once", false, { attempts: 1 }],
    ["one failure of a program that has stopped", true, { attempts: 1 }, { process: processOf({ stoppedAt: NOW }) }],
    ["a failure a minute after an outage of the API server", false, { last: "10s" }, outage("70s")],
    ["a failure 61s after an outage of the API server", true, { last: "10s" }, outage("71s")],
    ["one panic", true, { activity: "panic", attempts: 1 }],
    ["one rejected token", true, { obstacle: "unauthorized", attempts: 1 }],
    ["one invalid status", true, { activity: "request", obstacle: "invalid-status", attempts: 1 }],
    ["a recovery", false, { trust: "recovery" }],
    ["a watch that last failed 3m ago", true, { last: "3m" }],
    ["a watch that last failed 181s ago", false, { last: "181s" }],
    ["a watch that gave up hours ago", true, { trust: "final", attempts: 1, last: "5h" }],
    ["one refusal", true, { refusal: denial(), attempts: 1 }],
    ["a refusal of another account", false, { refusal: denial({ account: "shop/tenant" }) }],
    ["a refused TokenReview", false, { refusal: denial({ resource: "tokenreviews" }) }],
    ["a refused SubjectAccessReview", false, { refusal: denial({ resource: "subjectaccessreviews" }) }],
    ["one refusal that may be unrelated", false, { refusal: denial(), trust: "unrelated", attempts: 1 }],
    ["two refusals that may be unrelated", true, { refusal: denial(), trust: "unrelated" }],
    ["a watch of a missing type", true, { refusal: UNSERVED }],
    ["a request for a missing type", false, { activity: "request", refusal: UNSERVED }],
    ["a request with a failing webhook", true, { activity: "request", refusal: WEBHOOK }],
    ["throttling while five objects wait", true, throttled, waiting(5)],
    ["throttling while four objects wait", false, { ...throttled, attempts: 2 }, waiting(4)],
    [
      "throttling with a fifth, paused and unseen object",
      true,
      throttled,
      paused({ state: "paused", isReconciled: false }),
    ],
    ["throttling with a fifth, paused and reconciled object", false, throttled, paused({ state: "paused" })],
    ["throttling with a fifth, active and unseen object", false, throttled, paused({ isReconciled: false })],
    ["throttling that has ended", false, { ...throttled, last: "91s" }, waiting(5)],
    ["throttling that repeats while nothing waits", true, { ...throttled, attempts: 3, first: "5m" }],
    ["a failed reconcile that began with the wait", true, { ...ofA, first: "302s" }, aWaits],
    ["a failed reconcile that began before the wait", false, { ...ofA, first: "303s", attempts: 2 }, aWaits],
    ["a failed reconcile of an object that does not wait", false, { ...ofA, subjects: ["shop/c"] }, aWaits],
    ["two failed reconciles without a name", true, { activity: "reconcile" }],
    ["one failed reconcile without a name", false, { activity: "reconcile", attempts: 1 }],
    ["an unknown error after 91s of log without it", true, { activity: "other" }, covered("101s")],
    ["an unknown error after 90s of log without it", false, { activity: "other" }, covered("100s")],
    ["an unknown error in a log without times", false, { activity: "other" }, { log: { coveredFrom: undefined } }],
    ["a failing watch in the first lines that were read", true, {}, covered("10s")],
  ])("%s: %s", (_, expected, error, scene) => {
    expect(evidenceOf([error], scene)).toHaveLength(Number(expected));
  });
});

const afterCrash = (started: string): Scene => ({ pods: { startedAt: ago(started), failedRunFrom: ago("10m") } });

describe("whether an error raises a finding by itself", () => {
  const repeated = { attempts: 3, first: "130s", last: "10s" };
  const guessed = { process: processOf({ link: { isGuess: true } }) };
  const brief = { attempts: 3, first: "100s" };

  it.each<Case>([
    ["three attempts in two minutes", true, repeated],
    ["two attempts in two minutes", false, { ...repeated, attempts: 2 }],
    ["three attempts in 119s", false, { ...repeated, first: "129s" }],
    ["repetitions until 90s ago", true, { ...repeated, first: "10m", last: "90s" }],
    ["repetitions until 91s ago", false, { ...repeated, first: "10m", last: "91s" }],
    ["a line that may quote an object", false, { ...repeated, trust: "claim" }],
    ["failed reconciles", false, { ...repeated, activity: "reconcile" }],
    ["an unknown error", false, { ...repeated, activity: "other" }],
    ["a watch of a type that is gone", false, { ...repeated, obstacle: "not-found" }],
    ["a watch that cannot connect", true, { ...repeated, obstacle: "unreachable" }],
    ["requests that cannot connect", false, { ...repeated, activity: "request", obstacle: "unreachable" }],
    ["requests to an untrusted server", false, { ...repeated, activity: "request", obstacle: "untrusted" }],
    ["requests that get a 429", true, { ...repeated, activity: "request", obstacle: "overloaded" }],
    ["giving up after the last reconcile", true, { trust: "final", last: "5m" }, { lastReconcileAt: ago("301s") }],
    ["giving up, and then a reconcile", false, { trust: "final", last: "5m" }, { lastReconcileAt: ago("5m") }],
    ["throttling with a backlog", true, { ...repeated, activity: "throttled" }, waiting(5)],
    ["throttling without a backlog", false, { ...repeated, activity: "throttled" }, waiting(4)],
    ["panics", true, { ...repeated, activity: "panic" }],
    ["panics of a guessed workload", false, { ...repeated, activity: "panic" }, guessed],
    ["a failing watch of a guessed workload", true, repeated, guessed],
    ["a watch that fails a minute after a crash", true, brief, afterCrash("160s")],
    ["a watch that fails 61s after a crash", false, brief, afterCrash("161s")],
    ["a watch that fails only twice after a crash", false, { ...brief, attempts: 2 }, afterCrash("160s")],
    ["a watch that has recovered after a crash", false, { ...brief, last: "91s" }, afterCrash("160s")],
    ["a Lease that fails after a crash", false, { ...brief, activity: "lease" }, afterCrash("160s")],
    ["a watch that fails after the first start", false, brief, { pods: { startedAt: ago("160s") } }],
  ])("%s: %s", (_, expected, error, scene) => {
    expect(evidenceOf([error], scene).map(({ alone }) => alone !== undefined)).toEqual([expected]);
  });

  it.each<[ErrorShape, Scene, string, string, string]>([
    [repeated, {}, "ErrorInLog", "It keeps failing", "130s"],
    [repeated, { pods: { startedAt: ago("9m"), failedRunFrom: ago("10m") } }, "ErrorInLog", "It keeps failing", "130s"],
    [brief, afterCrash("160s"), "ErrorInLog", "It keeps failing", "10m"],
    [{ trust: "final", last: "5m" }, {}, "ErrorInLog", "It has given up", "5m"],
    [{ ...repeated, activity: "request" }, {}, "RequestRefused", "Its requests keep failing", "130s"],
  ])("the finding for %j with %j is %s: %s, for %s", (error, scene, reason, message, age) => {
    expect(evidenceOf([error], scene)[0]?.alone).toEqual({ reason, message, since: ago(age) });
  });
});

describe("the evidence for an error of a running program", () => {
  const unclear = { obstacle: "unauthorized", trust: "claim" } as const;

  it.each<[ErrorShape, string]>([
    [{ activity: "watch" }, "failing-client"],
    [{ activity: "lease" }, "failing-client"],
    [{ activity: "watch", refusal: denial() }, "refused-client"],
    [{ activity: "request" }, "refused-request"],
    [{ activity: "other" }, "repeated-error"],
    [{ activity: "reconcile" }, "failed-reconcile"],
    [{ activity: "throttled" }, "throttled"],
    [unclear, "unclear-401"],
    [{ ...unclear, activity: "panic" }, "panic"],
    [{ ...unclear, trust: "attempt" }, "failing-client"],
    [{ ...unclear, obstacle: "overloaded" }, "failing-client"],
  ])("%j is of the kind %s", (error, kind) => {
    expect(kindsOf(evidenceOf([error], waiting(5)))).toEqual([kind]);
  });

  it.each<[ErrorShape, CauseEvidence["about"]]>([
    [{ activity: "request" }, "program"],
    [{ activity: "request", trust: "unrelated" }, "unknown"],
    [{ activity: "reconcile" }, "unknown"],
    [{ activity: "request", subjects: ["shop/a"] }, ["shop/a"]],
    [{ activity: "request", subjects: ["shop/a"], obstacle: "unreachable" }, "program"],
  ])("%j is about %j", (error, about) => {
    expect(evidenceOf([error])[0]?.about).toEqual(about);
  });

  it("has the line and the times of the error", () => {
    const expected = { line: LINE, firstAt: ago("1m"), lastAt: ago("10s"), mayBeOlder: false };
    expect(evidenceOf([{ first: "1m" }])).toMatchObject([{ ...expected, explanation: { cause: "watch-failed" } }]);
  });

  it("may be older if the log begins with it", () => {
    expect(evidenceOf([{}], { log: { coveredFrom: ago("10s") } })[0]?.mayBeOlder).toBe(true);
  });

  it("lasts until now if the client has given up", () => {
    expect(evidenceOf([{ trust: "final", last: "5m" }])[0]?.lastAt).toBe(NOW);
  });

  it("reports a refusal for the namespace of the oldest wait", () => {
    const [found] = evidenceOf([{ refusal: WEBHOOK }], { waits: [wait("shop/a", "9m"), wait("web/a", "5m")] });
    expect(found?.report).toEqual({ refusal: WEBHOOK, source: "log", namespace: "shop" });
  });

  it.each<Case>([
    ["a watch that cannot list", true, { refusal: denial({ verb: "list" }) }],
    ["a watch that cannot list, in a quotation", false, { refusal: denial({ verb: "list" }), trust: "claim" }],
    ["a request that cannot list", false, { activity: "request", refusal: denial({ verb: "list" }) }],
    ["a watch that cannot get a Lease", false, { refusal: LEASE }],
    ["an election that cannot get a Lease", true, { activity: "lease", refusal: LEASE }],
    ["an election that cannot list", false, { activity: "lease", refusal: denial({ verb: "list" }) }],
  ])("%s is in the client's own words: %s", (_, expected, error) => {
    expect(evidenceOf([error])[0]?.report?.isOfClient).toBe(expected);
  });
});

describe("the log of a container that has ended", () => {
  const ended = { ...RUNNING_LOG, isUnfinished: undefined };
  const crashed = (error: ErrorShape, log: object = {}): readonly CauseEvidence[] =>
    evidenceOf([error], { pods: { failure: FAILURE }, log: { log: ended, ...log } });
  const request = { activity: "request", last: "2s" } as const;

  it.each<[string, boolean, ErrorShape, object?]>([
    ["a request 2s before the end", true, request],
    ["a request 3s before the end", false, { ...request, last: "3s" }],
    ["a request before the container was killed", false, request, { log: RUNNING_LOG }],
    ["a request in a log without times", false, request, { endsAt: 0 }],
    ["an old request in the quoted line", true, { ...request, last: "1h" }, { log: { ...ended, line: LINE } }],
    ["a watch a minute before the end", true, { last: "60s" }],
    ["a watch 61s before the end", false, { last: "61s" }],
    ["a watch that gave up long before the end", true, { last: "1h", trust: "final" }],
    ["a Lease a minute before the end", true, { activity: "lease", last: "60s" }],
    ["a rejected token a minute before the end", true, { ...request, obstacle: "unauthorized", last: "60s" }],
    ["throttling", false, { ...request, activity: "throttled" }],
    ["a line that may be unrelated", false, { ...request, trust: "unrelated" }],
    ["a failed reconcile of an object", false, { ...request, activity: "reconcile", subjects: ["shop/a"] }],
    ["a failed reconcile without a name", true, { ...request, activity: "reconcile" }],
    ["a request for an object", true, { ...request, subjects: ["shop/a"] }],
  ])("%s may have ended it: %s", (_, expected, error, log) => {
    expect(crashed(error, log)).toHaveLength(Number(expected));
  });

  const common = { about: "program", firstAt: undefined, lastAt: NOW, line: LINE };

  it("reports a refusal for the namespace of the program", () => {
    const report = { refusal: WEBHOOK, source: "log", namespace: "ops", after: "it has crashed" };
    expect(crashed({ refusal: WEBHOOK })).toEqual([{ ...common, kind: "fatal-refusal", report }]);
  });

  it("keeps the steps of the crash after a panic", () => {
    const explanation = { text: "it has crashed, after a panic", next: FAILURE.next };
    expect(crashed({ activity: "panic", last: "1s" })).toEqual([{ ...common, kind: "fatal-panic", explanation }]);
  });

  it("adds any other error to the crash, and leaves the restart to the kubelet", () => {
    const [found] = crashed({});
    const explanation = { text: "it has crashed, and it cannot list or watch its objects" };
    expect(found).toMatchObject({ ...common, kind: "fatal-error", explanation });
    expect(commandsOf(found?.explanation)).toEqual([READ_LOG]);
  });
});

const request = (obstacle: ErrorShape["obstacle"]): ErrorShape => ({ activity: "request", obstacle });

describe("the description of an error", () => {
  const WATCH = "it cannot list or watch its objects";

  it.each<[ErrorShape, string | undefined, string, boolean]>([
    [{ activity: "panic" }, "panic", "its log shows a panic", false],
    [{ activity: "throttled" }, "throttled", "its log says that its requests are throttled", false],
    [
      { activity: "reconcile" },
      "reconcile-errors",
      "it has seen the change, but its log says that the reconcile fails",
      false,
    ],
    [{ activity: "other" }, undefined, "its log keeps repeating an error", false],
    [request("unauthorized"), "unauthorized", "the API server does not accept its token", true],
    [
      { ...request("unauthorized"), trust: "claim" },
      "unauthorized",
      "its log says Unauthorized, which may come from the API server or from another service",
      false,
    ],
    [request("overloaded"), "throttled", "the API server rejects its requests with 429", false],
    [
      request("invalid"),
      "write-rejected",
      "it cannot write, because the API server rejects an object as invalid",
      false,
    ],
    [
      request("invalid-status"),
      "write-rejected",
      "it cannot write, because the API server rejects its status as invalid",
      false,
    ],
    [request("unreachable"), "api-errors", "its requests fail, because it cannot reach the API server", false],
    [request(undefined), "api-errors", "its requests fail", false],
    [{ activity: "lease" }, "lease-failed", "it cannot get or renew its Lease", true],
    [{ trust: "claim" }, "watch-failed", WATCH, true],
    [{ obstacle: "unsynced" }, "watch-failed", `${WATCH}, so its cache never syncs`, true],
    [{ trust: "final" }, "watch-failed", "it has stopped watching its objects", true],
  ])("%j is %s: %s (restart: %s)", (error, cause, text, restarts) => {
    const described = describeError(clientError(error), workload(), {});
    expect([described.cause, described.text]).toEqual([cause, text]);
    expect(commandsOf(described)).toEqual(restarts ? [READ_LOG, RESTART] : [READ_LOG]);
  });

  it.each([
    [true, /^After the fix, restart it/],
    [false, /^If it does not recover after the fix, restart it/],
  ])("says when to restart, if the client has given up: %s", (isLasting, text) => {
    expect(
      describeError(clientError({ trust: isLasting ? "final" : "attempt" }), workload(), {}).next[1]?.text,
    ).toMatch(text);
  });
});
