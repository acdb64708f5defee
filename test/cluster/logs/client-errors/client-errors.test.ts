import { describe, expect, it } from "vitest";
import {
  type ClientError,
  clientErrorsIn,
  keptErrors,
  longestRetryOf,
  nextRetryWithin,
} from "../../../../src/cluster/logs/client-errors/client-errors.ts";

const SECOND = 1_000;
const MINUTE = 60_000;

const errorsIn = (...lines: readonly string[]) => clientErrorsIn(lines.map((text) => ({ at: 0, text })));
const errorsAt = (text: string, ...times: readonly number[]) => clientErrorsIn(times.map((at) => ({ at, text })));
const errorIn = (line: string) => errorsIn(line)[0] as ClientError;
const textsIn = (...lines: readonly string[]) => errorsIn(...lines).map(({ text }) => text);
const json = (fields: object): string => JSON.stringify({ level: "error", ...fields });
const times = <T>(count: number, item: (index: number) => T): T[] => Array.from({ length: count }, (_, n) => item(n));

const FORBIDDEN = 'User "system:serviceaccount:ops:op" cannot create resource "pods" in API group ""';
const WEBHOOK = 'failed calling webhook "check.example.com": EOF';
const WATCH = "Failed to watch *v1.Widget";
const LEASE = "Failed to update lock";
const ACQUIRED = "successfully acquired lease ops/widgets";
const INVALID = 'Service "a" is invalid: spec.ports: Required value';
const OBJECT = { namespace: "shop", name: "a" };
const reconcile = (error: string, name: string = "a"): string =>
  json({ msg: "Reconciler error", error, namespace: "shop", name });

describe("a stack trace", () => {
  it.each([
    "java.io.IOException: EOF",
    "java.io.EOFException",
    "Caused by: java.io.IOException: EOF",
    "ValueError: EOF",
    "HTTP response body: EOF",
  ])("adds %s to the line before", (exception) => {
    expect(textsIn(WATCH, exception)).toEqual([`${WATCH}: ${exception}`]);
  });

  it("adds no line that only mentions an exception", () => {
    expect(textsIn(WATCH, "IOException is rare")).toEqual([WATCH]);
  });

  it.each([
    [999, `${WATCH}: ValueError: EOF`],
    [1_000, WATCH],
  ])("belongs to a line for less than a second: after %i ms, the text is %s", (afterMs, text) => {
    const lines = [WATCH, "ValueError: EOF"].map((line, index) => ({ at: MINUTE + index * afterMs, text: line }));
    expect(clientErrorsIn(lines)).toMatchObject([{ text }]);
  });

  it.each([
    ["a line at the level info", "INFO no errors", WATCH],
    ["an indented line", "    raise error", WATCH],
    ["a frame", "main.handleError(0x1)", WATCH],
    ["a line without a sign of an error", "WARN slow", WATCH],
    ["another error", LEASE, LEASE],
  ])("that follows %s belongs to the last error", (_, between, owner) => {
    expect(textsIn(WATCH, between, "ValueError: EOF").at(-1)).toBe(`${owner}: ValueError: EOF`);
  });

  it("in the following lines is read up to its eighth exception", () => {
    expect(textsIn(WATCH, ...times(9, (n) => `ValueError: ${n + 1}`))).toEqual([`${WATCH}: ValueError: 8`]);
  });

  it.each([
    [7, "unreachable"],
    [8, undefined],
  ])("in a field is read from its last eight exceptions: with %i later ones, the obstacle is %s", (count, obstacle) => {
    const stack = ["OSError: Connection refused", ...times(count, () => "ValueError: EOF"), "  at a.b()"].join("\n");
    expect(errorIn(json({ msg: WATCH, stack }))).toMatchObject({ obstacle, text: `${WATCH}: ValueError: EOF` });
  });
});

describe("the text of an error", () => {
  it.each([
    ["has the last exception", [WATCH, "AError: a", "BError: b"], `${WATCH}: BError: b`],
    [
      "prefers the first exception with a refusal",
      [WATCH, `AError: ${FORBIDDEN}`, `BError: ${FORBIDDEN}`, "CError: c"],
      `${WATCH}: AError: ${FORBIDDEN}`,
    ],
    ["has no exception if the message has the refusal", [FORBIDDEN, "AError: a"], FORBIDDEN],
    ["does not repeat an exception", [`${WATCH}: AError: a`, "AError: a"], `${WATCH}: AError: a`],
    ["omits the Status of fabric8", [`${FORBIDDEN} Received status: Status(code=403)`], FORBIDDEN],
    ["omits the Status of Kopf", [`${FORBIDDEN}, {'kind': 'Status', 'code': 403}`], FORBIDDEN],
    ["omits the Status of kube-rs", [`${FORBIDDEN} (Status { status: Some(Failure) })`], FORBIDDEN],
    ["omits the Status of an older kube-rs", [`${FORBIDDEN} (ErrorResponse { status: "Failure" })`], FORBIDDEN],
  ])("%s", (_, lines, text) => {
    expect(textsIn(...lines)).toEqual([text]);
  });

  it.each([
    [4_000, "unreachable"],
    [4_001, undefined],
  ])("is searched for 4,000 characters: if the reason ends at %i, the obstacle is %s", (end, obstacle) => {
    expect(errorIn(WATCH + "dial tcp".padStart(end - WATCH.length))).toMatchObject({ obstacle });
  });
});

describe("words that a user may have chosen", () => {
  it.each([WATCH, LEASE, "Observed a panic", "Waited for 2s due to client-side throttling"])(
    "do not imitate %s in quotes",
    (words) => {
      expect(errorsIn(`the note is ${words}`)).toHaveLength(1);
      expect(errorsIn(`the note is "${words}"`)).toEqual([]);
      expect(errorsIn(`the note is '${words}'`)).toEqual([]);
      expect(errorsIn(String.raw`the note is "${words} \" a"`)).toEqual([]);
    },
  );

  it("do not start at an apostrophe", () => {
    expect(errorsIn(`it's late: ${WATCH}: it's gone`)).toHaveLength(1);
  });

  it("do not make a watch stop", () => {
    const stopped = "Fatal error in informer";
    expect(errorIn(stopped)).toMatchObject({ trust: "final" });
    expect(errorIn(reconcile(stopped))).toMatchObject({ trust: "claim", subjects: [] });
  });

  it("do not end an error", () => {
    expect(errorsIn(LEASE, reconcile(ACQUIRED))).toMatchObject([{ text: LEASE }]);
  });

  it.each([
    ["RBAC", FORBIDDEN],
    ["a webhook", WEBHOOK],
    ["a missing type", 'no matches for kind "Gadget" in version "example.com/v1"'],
  ])("make a refusal by %s a claim if its quotes are escaped", (_, refusal) => {
    const escaped = JSON.stringify(refusal);
    expect(errorIn(reconcile(refusal))).toMatchObject({ activity: "request", trust: "attempt", subjects: ["shop/a"] });
    expect(errorIn(reconcile(`bad note ${escaped}`))).toMatchObject({ activity: "request", trust: "claim" });
  });

  it.each(["Status", "ErrorResponse"])("are not suspected in the escaped quotes of a %s", (type) => {
    const line = `Api(${type} { message: ${JSON.stringify(FORBIDDEN)} })`;
    expect(errorIn(line)).toMatchObject({ refusal: { verb: "create" }, trust: "attempt" });
  });
});

describe("a refusal in another field", () => {
  it("counts as a claim if the line names an object", () => {
    expect(errorIn(json({ msg: "not saved", ...OBJECT, body: FORBIDDEN, id: "7" }))).toMatchObject({
      activity: "request",
      refusal: { verb: "create" },
      trust: "claim",
      text: `not saved: ${FORBIDDEN}`,
    });
  });

  it("does not count if the line names no object", () => {
    expect(errorIn(json({ msg: "not saved", body: FORBIDDEN }))).toMatchObject({ activity: "other" });
  });

  it("is the reason of a failed watch, but not of a request that has its own", () => {
    const [watch, request] = [WATCH, INVALID].map((msg) => errorIn(json({ msg, body: FORBIDDEN })));
    expect(watch).toMatchObject({ refusal: { verb: "create" }, trust: "attempt" });
    expect(request).toMatchObject({ refusal: undefined, obstacle: "invalid", trust: "attempt" });
  });
});

describe("the reason of an error", () => {
  it("is the first refusal, and then there is no obstacle", () => {
    const errors = errorsIn(`dial tcp: ${FORBIDDEN}`, `AError: ${WEBHOOK}`);
    expect(errors).toMatchObject([{ refusal: { cause: "forbidden" }, obstacle: undefined }]);
  });

  it.each([
    ["lease", `${LEASE}: dial tcp`, "unreachable"],
    ["reconcile", reconcile("dial tcp"), undefined],
    ["panic", "Observed a panic: dial tcp", undefined],
  ])("is read only from the words of a client: for the activity %s, %s", (activity, line, obstacle) => {
    expect(errorIn(line)).toMatchObject({ activity, obstacle, trust: "attempt" });
  });

  it.each([
    [`${WATCH}: Unauthorized`, false],
    [`${LEASE}: Unauthorized`, false],
    ["Failed to watch bucket reports: Unauthorized", true],
    ["Failed to watch bucket reports: APIUnauthorizedError", false],
  ])("in %s may be the 401 of another service: %s", (line, isClaim) => {
    expect(errorIn(line)).toMatchObject({ trust: isClaim ? "claim" : "attempt" });
  });
});

it.each([
  ["a failed reconcile", OBJECT, { activity: "reconcile", subjects: ["shop/a"] }],
  ["another error", {}, { activity: "other", subjects: [] }],
])("an error in unknown words is %s with the object %j", (_, object, expected) => {
  expect(errorIn(json({ msg: "no size", ...object }))).toMatchObject(expected);
});

describe("repetitions", () => {
  it("are one error with the first and last time, the attempts and the longest pause", () => {
    const errors = errorsAt(WATCH, 10 * SECOND, 20 * SECOND, 50 * SECOND, 55 * SECOND);
    expect(errors).toMatchObject([{ firstAt: 10 * SECOND, at: 55 * SECOND, attempts: 4, longestPauseMs: 30 * SECOND }]);
  });

  it("add up across two reads of a log", () => {
    const reads = [errorsAt(WATCH, 0, 10 * SECOND), errorsAt(WATCH, 20 * SECOND, 60 * SECOND)];
    expect(keptErrors(reads.flat())).toMatchObject([{ firstAt: 0, attempts: 4, longestPauseMs: 40 * SECOND }]);
  });

  it.each([
    [[2_000, 3_999], 1],
    [[2_000, 4_000], 2],
    [[2_000, 3_000, 4_000, 5_000, 6_000], 3],
  ])("count as one attempt per two seconds: lines at %j ms are %i", (at, attempts) => {
    expect(errorsAt(WATCH, ...at)).toMatchObject([{ attempts }]);
  });

  it.each([
    ["a watch", 90, WATCH],
    ["a webhook", 90, WEBHOOK],
    ["a watch without a permission", 180, `${WATCH}: ${FORBIDDEN}`],
    ["an election with a rejected token", 180, `${LEASE}: Unauthorized`],
    ["a missing permission", 1_200, FORBIDDEN],
    ["a denial by admission", 1_200, 'pods "a" is forbidden: cannot set blockOwnerDeletion'],
    ["a panic", 1_200, "Observed a panic"],
    ["a failed reconcile", 1_200, reconcile("no size")],
    ["an invalid object", 1_200, INVALID],
  ])("of %s may be %i seconds apart", (_, seconds, line) => {
    const last = MINUTE + seconds * SECOND;
    expect(errorsAt(line, MINUTE, last)).toMatchObject([{ firstAt: MINUTE, attempts: 2 }]);
    expect(errorsAt(line, MINUTE, last + 1)).toMatchObject([{ firstAt: last + 1, attempts: 1 }]);
  });

  it("keep the latest 20 objects, each once", () => {
    const lines = times(21, (n) => reconcile(FORBIDDEN, `a${n}`));
    const errors = errorsIn(...lines, reconcile(FORBIDDEN, "a20"));
    expect(errors).toMatchObject([{ subjects: times(20, (n) => `shop/a${n + 1}`) }]);
  });

  it.each([
    ["failed reconciles of one object", 1, reconcile("no size"), reconcile("no color")],
    ["failed reconciles of two objects", 2, reconcile("no size"), reconcile("no size", "b")],
    ["two invalid objects", 2, reconcile(INVALID), reconcile(INVALID, "b")],
    ["watches with one obstacle", 1, `${WATCH}: dial tcp`, "watch stream failed: HyperError: dns error"],
    ["watches with two obstacles", 2, `${WATCH}: dial tcp`, `${WATCH}: x509: expired`],
    ["unknown words with other numbers", 1, "ERROR report 1 is late", "ERROR report 22 is late"],
    ["unknown words with another last word", 1, "ERROR no report for alice", "ERROR no report for bob"],
    ["other unknown words", 2, "ERROR the report is late", "ERROR the invoice is late"],
    [
      "unknown words that differ after 100 characters",
      1,
      `ERROR ${"so ".repeat(32)} the report is late`,
      `ERROR ${"so ".repeat(32)} the invoice is late`,
    ],
  ])("are told apart: %s are %i", (_, count, ...lines) => {
    expect(errorsIn(...lines)).toHaveLength(count);
  });
});

describe("the kept errors", () => {
  it("are in the order of their last repetition", () => {
    expect(textsIn(WATCH, LEASE, WATCH)).toEqual([LEASE, WATCH]);
  });

  it("lose those of an activity that has recovered, but not later ones", () => {
    expect(textsIn(LEASE, WATCH, ACQUIRED)).toEqual([WATCH, ACQUIRED]);
    expect(textsIn(ACQUIRED, LEASE)).toEqual([ACQUIRED, LEASE]);
  });

  it.each<[string, (index: number) => string]>([
    ["failed reconciles", (n) => reconcile("no size", `a${n}`)],
    ["errors in unknown words", (n) => `ERROR ${"x".repeat(n + 1)} is late`],
    ["refusals", (n) => FORBIDDEN.replace("pods", `pods${n}`)],
  ])("have the latest 40 %s, which displace no other kind", (_, lineOf) => {
    const flood = times(41, lineOf);
    const oneOfEach = [reconcile("no size", "first"), "ERROR the first is late", WATCH];
    const errors = errorsIn(...oneOfEach, ...flood);
    expect(errors).toHaveLength(42);
    expect(errors.slice(2)).toEqual(flood.slice(1).map(errorIn));
  });
});

describe("the next retry", () => {
  it.each([
    [WATCH, 3],
    [LEASE, 3],
    [WEBHOOK, 20],
  ])("of %s comes within %i minutes", (line, minutes) => {
    expect(longestRetryOf(errorIn(line))).toBe(minutes * MINUTE);
    expect(nextRetryWithin({ ...errorIn(line), longestPauseMs: 10 * MINUTE })).toBe(minutes * MINUTE);
  });

  it.each([
    [10, 90],
    [60, 150],
  ])("after pauses of up to %i seconds comes within %i", (pause, within) => {
    expect(nextRetryWithin({ ...errorIn(WEBHOOK), longestPauseMs: pause * SECOND })).toBe(within * SECOND);
  });
});
