// What a result says about how far the program has got with the samples.
import { findRaces } from "stalewatch/testing";
import { describe, expect, it } from "vitest";
import { renderTrial } from "../../../../src/cli/tables/race.ts";
import { assess } from "../../../../src/race/trial/judge/next-run.ts";
import { changedFields } from "../../../../src/race/trial/play/changed-fields.ts";
import { stateOf } from "../../../../src/race/trial/play/facts/object-state.ts";
import { describeReach } from "../../../../src/race/trial/report/reach.ts";
import { namespaceAdvice } from "../../../../src/race/trial/play/sample-namespace.ts";
import { record, state, write } from "../../recorded-runs.ts";
import { programOf, RED, TEAMS } from "../../teams.ts";

const condition = (type, status, reason?, message?) => ({ conditions: [{ type, status, reason, message }] });

describe("the state of an object", () => {
  it.each([
    [{ phase: "Failed" }, "phase=Failed", true],
    [{ phase: "Failing over" }, "phase=Failing over", false],
    [{ stage: "error" }, "stage=error", true],
    [{ stage: "terror" }, "stage=terror", false],
    [{ PostgresClusterStatus: "CreateFailed" }, "PostgresClusterStatus=CreateFailed", true],
    [{ lifecycleState: "NO_ERRORS" }, "lifecycleState=NO_ERRORS", false],
    [{ statusUrl: "https://a.example/error" }, "", false],
    ["Invalid", "status=Invalid", true],
    [condition("Failed", "True"), "Failed=True", true],
    [condition("Failed", "False"), "Failed=False", false],
    [condition("Succeeded", "False"), "Succeeded=False", true],
    [condition("Succeeded", "Unknown"), "Succeeded=Unknown", false],
    [condition("Ready", "False", "ReconcileError"), "Ready=False", true],
    [condition("Ready", "False", "Pending"), "Ready=False", false],
    [condition("Degraded", "False", "ErrorsResolved"), "Degraded=False", false],
  ])("%j reads %j, and has failed: %s", (status, text, failed) => {
    const read = stateOf({ status });
    expect([read.status.join(), read.failed]).toEqual([text, failed]);
  });

  it.each([
    [condition("Ready", "False", "Pending", "no disk"), "Pending: no disk"],
    [condition("Ready", "True", "Done", "all is well"), ""],
    [{ message: "no disk" }, "no disk"],
    [{ message: "waiting", ...condition("Failed", "True", undefined, "no disk") }, "no disk"],
  ])("%j has the message %j", (status, message) => {
    expect(stateOf({ status }).message).toBe(message);
  });
});

it.each([
  [{ status: { phase: "A", n: 1 } }, { status: { phase: "B", n: 1 } }, ["status.phase"]],
  [{}, { status: { phase: "B" }, metadata: { generation: 2, resourceVersion: "2" } }, ["status.phase"]],
  [{ status: { at: "2026-01-01T00:00:00Z" } }, { status: { at: "2026-01-01T00:00:09Z" } }, []],
  [{ status: condition("Ready", "False") }, { status: condition("Ready", "True") }, ["status.conditions[Ready]"]],
  [{ metadata: { finalizers: ["a"] } }, { metadata: {} }, ["metadata.finalizers"]],
])("the change from %j to %j has the fields %j", (before, after, fields) => {
  expect(changedFields(before, after)).toEqual(fields);
});

const ERROR = '{"level":"error","msg":"Reconciler error","name":"red","error":"no glaze"}';
const SAMPLE = { resource: "teams", name: "red", status: [], message: "", failed: false };
const APPLY = write("created", "teams", { actor: "scenario", name: "red", sentAt: 100 });
const STATUS = write("changed", "teams", { name: "red", sentAt: 200, fields: ["status.phase"] });

/** By default, the program writes the status at 200, and then logs an error twice. */
function run({ text = ERROR, times = [300, 400], ...more } = {}) {
  const output = times.map((at) => ({ at, text }));
  return record({ writes: [APPLY, STATUS], output, samples: [SAMPLE], samplesEndedAt: 1_000, ...more });
}

describe("an error", () => {
  it.each([
    ["repeats after the last change", {}, true],
    ["began before it", { times: [150, 400] }, true],
    ["has ended before it", { times: [150, 180] }, false],
    ["is followed by a write without an effect", { writes: [APPLY, { ...STATUS, sentAt: 500, fields: [] }] }, true],
    ["comes once", { times: [300] }, false],
    ["comes only with the deletion", { times: [1_100, 1_200] }, false],
    ["is only information", { text: ERROR.replace('"level":"error"', '"level":"info"') }, false],
    ["is a conflict", { text: ERROR.replace("no glaze", "the object has been modified") }, false],
  ])("that %s (%j) lasts: %s", (_, more, lasts) => {
    const { lastingErrors } = describeReach([run(more), run(more)]);
    expect(lastingErrors).toEqual(lasts ? ["Reconciler error: no glaze"] : []);
  });

  it("does not last if one run lacks it", () => {
    expect(describeReach([run({ times: [] }), run()]).lastingErrors).toEqual([]);
  });

  it.each([
    ["red", true],
    ["default/red", true],
    ["red-2", false],
    ["red.example.com", false],
    ["expired", false],
  ])("about %s names the sample red: %s", (name, isNamed) => {
    const runs = [run({ text: ERROR.replace('"red"', `"${name}"`) })];
    expect(describeReach(runs).samples[0].hasLastingError).toBe(isNamed);
  });
});

it.each([
  ["an error names its sample", {}, true],
  ["its sample has failed", { times: [], samples: [{ ...SAMPLE, failed: true }] }, true],
  ["its sample is ready", { times: [] }, false],
  ["its sample never becomes ready", { times: [], samples: [{ ...SAMPLE, unfinished: true }] }, true],
  ["another sample is well", { samples: [SAMPLE, { ...SAMPLE, name: "blue" }] }, false],
  ["it has no sample", { samples: [] }, false],
  [
    "the controller has only added a finalizer",
    { writes: [APPLY, { ...STATUS, fields: ["metadata.finalizers"] }] },
    true,
  ],
  ["the controller has changed another status", { writes: [APPLY, { ...STATUS, uid: "other" }] }, false],
  ["the controller has created a child", { writes: [APPLY, write("created", "pods", { sentAt: 200 })] }, false],
])("a trial in which %s (%j) proves nothing: %s", (_, more, provesNothing) => {
  expect(describeReach([run(more), run(more)]).provesNothing).toBe(provesNothing);
});

it.each([
  ["is retried for an error", {}, "status.stage", 0],
  ["is retried for an error", {}, "spec.size", 1],
  ["has no error", { times: [] }, "status.stage", 1],
])("if a sample %s (%j), another value in its %s is %i differences", (_, more, field, count) => {
  const withValue = (value) => run({ ...more, facts: [state("value", { resource: "teams", field, value })] });
  const [{ baseline }] = assess([withValue("last"), withValue("last")], { delayMs: 1_000 }).scenes;
  expect(baseline.deviationsOf(withValue("first"))).toHaveLength(count);
});

it("a sample that has failed in only one run has not failed", () => {
  const runs = [run(), run({ samples: [{ ...SAMPLE, failed: true }] })];
  expect(describeReach(runs).samples[0].failed).toBe(false);
});

const failing =
  (hasChild) =>
  ({ create, setStatus }) => ({
    async reconcile(team) {
      if (hasChild) await create(team, "child");
      await setStatus(team, { phase: "Failed", message: "no glaze" });
    },
  });

it.each([
  [false, "proves nothing"],
  [true, "covers only what the controller does up to that point"],
])("the last line says that a sample has failed, with a child: %s", async (hasChild, worth) => {
  const program = programOf(failing(hasChild), true);
  const text = renderTrial(await findRaces({ program, types: [TEAMS], samples: [RED], try: ["late"] }));
  expect(text).toContain("State that the samples reached: teams.example.com/red: phase=Failed (no glaze)\n");
  expect(text.split("\n").at(-2)).toContain(`teams.example.com/red has failed, so the trial ${worth}.`);
});

describe("the advice on the namespace", () => {
  it.each([
    ["refers to that of the controller", "default", { poolRef: { namespace: "ops" } }, [""], true],
    ["refers to another", "default", { poolRef: { namespace: "ops-2" } }, [""], false],
    ["only has its name in another field", "default", { app: "ops" }, [""], false],
    ["has a namespace", "mine", { poolRef: { namespace: "ops" } }, [""], false],
    ["is not watched", "default", {}, ["ops"], true],
    ["is watched too", "default", {}, ["ops", "default"], false],
  ])("is given for a sample that %s (in %s, %j, watching %j): %s", (_, ...row) => {
    const [namespace, spec, watched, isGiven] = row;
    const samples = [{ type: TEAMS, draft: { metadata: { namespace }, spec } }];
    const scope = { namespace: "ops", watched: new Map([["teams.example.com", new Set(watched)]]) };
    const advice = namespaceAdvice(samples, "default", scope);
    expect(advice?.includes('add the line "namespace: ops"') ?? false).toBe(isGiven);
  });

  it("is the remedy for a program that watches only another namespace", async () => {
    const path = "/apis/example.com/v1/namespaces/ops/teams?watch=true";
    const program = async ({ cluster, signal }) => {
      const { body } = await cluster.transport.exchange({ method: "GET", path, headers: {}, signal });
      await Array.fromAsync(body);
    };
    await expect(findRaces({ program, types: [TEAMS], samples: [RED] })).rejects.toThrow(/"namespace: ops"/);
  });
});
