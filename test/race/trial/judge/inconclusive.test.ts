// When the runs of a scene prove nothing, and what the error then says.
import { describe, expect, it } from "vitest";
import {
  MissingFeatureError,
  noProofError,
  nothingToDelayError,
} from "../../../../src/race/trial/judge/inconclusive.ts";
import { created, FAILED_START, record, write } from "../../recorded-runs.ts";

const DELAYED = { plan: { purpose: "delayed" } };
const ENDED = { kind: "ended", text: "exited with 1" };
const USE_KUBECONFIG = "make it read the KUBECONFIG variable, or pass {kubeconfig} in an argument";

function errorAfter(last, more = {}) {
  return noProofError({ last: record(last), undelayed: [], hasConnected: true, ...more });
}

function errorOfBaseline(runs, isComplete = false) {
  return errorAfter(runs.at(-1), { undelayed: runs.map((run) => record(run)), isComplete });
}

describe("a problem of the last run", () => {
  it.each([
    [{ problem: ENDED }, true, "exited with 1 in a run without a delay: read its log"],
    [{ ...FAILED_START, problem: ENDED }, true, "exited with 1 before its first watch: read its log"],
    [
      { ...FAILED_START, problem: ENDED },
      false,
      `exited with 1 before its first request: read its log. If it finds no cluster, ${USE_KUBECONFIG}`,
    ],
    [FAILED_START, true, "sent no requests in 30s, although it did in another run: read its log, and check the load"],
    [FAILED_START, false, `sent no requests in 30s, so it seems to ignore KUBECONFIG: ${USE_KUBECONFIG}`],
    [{ problem: { kind: "unwatched", limitMs: 5_000 } }, true, "is not watching anything after 5s: read its log"],
    [{ problem: { kind: "idle" } }, true, "did not write anything: read its log, and apply a sample that it acts on"],
  ])("is described, with the log of the program: %#", (run, hasConnected, text) => {
    const error = errorAfter({ ...run, log: ["bye"] }, { hasConnected });
    expect(error).toMatchObject({ code: "RACE_INCONCLUSIVE", message: `the controller ${text}`, log: ["bye"] });
  });

  it("has the log of the scenario if that has failed", () => {
    const error = errorAfter({ problem: { kind: "scenario", text: "exited with 2", log: ["oops"] }, log: ["bye"] });
    expect(error).toMatchObject({
      message: "the scenario exited with 2: fix it so that it exits with code 0",
      log: ["oops"],
    });
  });

  it.each([
    ["the last object that the controller has written", ["program", "program", "scenario"], "pods/1"],
    ["no object of the scenario", ["scenario"], "objects"],
  ])("names %s if the writes never stop", (_, actors, subject) => {
    const writes = actors.map((actor, index) => write("changed", "pods", { actor, name: String(index) }));
    const { remedy } = errorAfter({ problem: { kind: "restless", limitMs: 5_000 }, writes });
    expect(remedy).toBe(`find out why it keeps changing ${subject}. Changes to timestamps alone do not count`);
  });

  it.each([
    ["a crash without a delay", { problem: ENDED }, true, true],
    ["a crash with a delay, which may be a race", { problem: ENDED, ...DELAYED }, false, false],
    ["a failed start that may be repeated", FAILED_START, true, false],
    ["the last failed start, even with a delay", { ...FAILED_START, ...DELAYED }, false, true],
    ["a missing feature without a delay", { lacks: "exec" }, true, true],
    ["a missing feature with a delay", { lacks: "exec", ...DELAYED }, false, false],
  ])("ends the scene or not: %s", (_, run, mayStartAgain, isError) => {
    expect(errorAfter(run, { mayStartAgain }) !== undefined).toBe(isError);
  });

  it.each([
    ["ended", "GET /404 (no)"],
    ["webhook", "GET /403 (no)"],
    ["prolific", undefined],
    ["restless", undefined],
  ])("of the kind %s names as the last refused request %s", (kind, expected) => {
    const refusals = [401, 403, 404].map((status) => ({ status, request: `GET /${status}`, message: "no" }));
    const { message } = errorAfter({ problem: { kind, text: "x", limitMs: 5_000 }, refusals });
    expect(/Its last rejected request was ([^:]+)/.exec(message)?.[1]).toBe(expected);
  });
});

const CREATE = { request: "POST /secrets", subject: "secrets", message: "no", isCreate: true, isForType: true };
const messageOf = (...runs) => errorOfBaseline(runs)?.message;
const blocked = (remedy) => `the API server rejected every attempt to create secrets: no: ${remedy}`;
const refusing = (...subjects) => ({ refusals: subjects.map((subject) => ({ ...CREATE, subject })) });

describe("a create that is rejected in both runs", () => {
  const APPLY = { ...CREATE, request: "PATCH /secrets/a" };
  const UNSERVED = { ...CREATE, isUnserved: true };
  const BLOCKED = blocked("fix the sample. Defaulting webhooks only run if they are in --install");

  it.each([
    ["blocks the controller", CREATE, [write("created", "pods")], BLOCKED],
    ["does not if another succeeds", CREATE, [write("deleted", "secrets"), write("created", "secrets")], undefined],
    ["does if only the scenario succeeds", CREATE, [write("created", "secrets", { actor: "scenario" })], BLOCKED],
    ["does if only a change succeeds", CREATE, [write("changed", "secrets")], BLOCKED],
    ["does not if it is an apply, and a change succeeds", APPLY, [write("changed", "secrets")], undefined],
    ["does if it is an apply, and only a delete succeeds", APPLY, [write("deleted", "secrets")], BLOCKED],
    ["does not if it is another request", { ...CREATE, isCreate: false }, [], undefined],
    ["does not if the proxy has rejected it", { ...CREATE, isOfProxy: true }, [], undefined],
    ["does not if it is for a Lease", { ...CREATE, subject: "leases.coordination.k8s.io" }, [], undefined],
    ["does not if it probes for a type", UNSERVED, [write("created", "pods")], undefined],
    ["does if it is the only type", UNSERVED, [], blocked("pass that type's CustomResourceDefinition with --crd")],
  ])("%s", (_, refusal, writes, expected) => {
    const run = { refusals: [refusal], writes };
    expect(messageOf(run, run)).toBe(expected);
  });

  it("must be of the same type, and the first such type is named", () => {
    expect(messageOf(refusing("services"), refusing("secrets"))).toBeUndefined();
    expect(messageOf(refusing("services", "secrets"), refusing("roles", "secrets", "services"))).toBe(BLOCKED);
  });
});

it.each([
  ["is requested three times", { count: 3 }, {}, true],
  ["is requested twice", { count: 2 }, {}, false],
  ["is requested once by a program that creates nothing", { count: 1 }, { writes: [] }, true],
  ["is that of a type", { count: 3, isForType: true }, {}, false],
  ["is that of a missing object", { count: 3, isUnserved: false }, {}, false],
  ["a real API server lacks", { count: 3 }, { isEmbedded: false }, false],
])("a missing path that %s asks for a real API server or not", (_, refusal, more, expected) => {
  const refusals = [{ request: "GET /logs", subject: "/logs", isUnserved: true, ...refusal }];
  const run = { refusals, isEmbedded: true, ...more };
  expect(errorOfBaseline([run, run]) instanceof MissingFeatureError).toBe(expected);
});

describe("a baseline that agrees on nothing", () => {
  const runs = ["pods", "secrets"].map((type) => ({ facts: [created(type)], log: [type] }));

  it("proves nothing once it is complete", () => {
    expect(errorOfBaseline(runs, false)).toBeUndefined();
    expect(errorOfBaseline(runs, true)).toMatchObject({
      message: expect.stringMatching(
        /^the controller's results have nothing in common across the runs without a delay/,
      ),
      log: ["secrets"],
    });
  });

  it("is not one with which only a control disagrees", () => {
    expect(errorOfBaseline([runs[0], runs[0], { ...runs[1], plan: { purpose: "control" } }], true)).toBeUndefined();
  });
});

it.each([
  [
    { changed: ["a", "b"] },
    "the controller does not write any a or b, so there are no responses to delay: choose another kind of delay with --try",
  ],
  [{ unchanged: ["b"] }, "the scenario does not change any b, so there is nothing to delay: it watches a, b"],
  [{}, "the controller does not watch jobs, so there is nothing to delay: it watches a"],
])("a trial with the types %j says why it has nothing to delay", (types, message) => {
  const selection = { wanted: "jobs", changed: [], unchanged: [], unwanted: ["a"], ...types };
  expect(nothingToDelayError(selection).message).toBe(message);
});
