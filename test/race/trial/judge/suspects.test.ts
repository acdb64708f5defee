// Which runs a delay needs until it is a race or cleared.
import { describe, expect, it } from "vitest";
import { evaluateDelay, patienceFor } from "../../../../src/race/trial/judge/suspects.ts";
import { record, STEP, times, write } from "../../recorded-runs.ts";

const DELAY = { lateness: "late", resource: "pods", ms: 1_000 };
const ACTION = { key: "action", fact: {} };
const OTHER = { key: "other", fact: {} };
const DISPUTED = { key: "disputed", fact: {}, isDisputed: true };
const STATE = { key: "state", fact: { step: STEP } };

const delayed = (...deviations) => record({ plan: { purpose: "delayed" }, deviations, durations: [3_000, 5_000] });
const waited = (waitedMs, ...deviations) => ({ ...delayed(...deviations), waitedMs });
const control = (...leastDurations) => record({ plan: { purpose: "control", leastDurations } });
const CONTROL = control(3_000, 5_000);
const slow = (...deviations) => record({ plan: { purpose: "delayed", isSlow: true, suspects: ["state"] }, deviations });
const TWICE = times(2, delayed(ACTION));

function evaluate(runs, earlier = []) {
  return evaluateDelay(DELAY, runs, { deviationsOf: ({ deviations }) => deviations }, earlier);
}

/** Returns the next run with its suspects, or the result with its deviations. */
function outcomeOf(runs, earlier) {
  const { state, next, deviations } = evaluate(runs, earlier);
  if (state !== "open") return [state, ...deviations.map(({ key }) => key)].join(" ");
  if (next.isSlow) return "slow";
  return [next.isPatient ? "patient" : next.purpose, ...(next.suspects ?? [])].join(" ");
}

describe("an action", () => {
  it.each([
    ["needs a delayed run", [], "delayed"],
    ["is cleared if that is as usual", [delayed()], "cleared"],
    ["must repeat", [delayed(ACTION)], "delayed action"],
    ["may be missing in one repetition", [delayed(ACTION), delayed()], "delayed action"],
    ["is unconfirmed if it is missing in two", [delayed(ACTION), delayed(), delayed()], "cleared action"],
    ["is not repeated by another one", [delayed(ACTION), delayed(OTHER)], "delayed action"],
    ["is not a race without a control", TWICE, "control"],
    ["is a race after a control that lasts as long", [...TWICE, CONTROL], "race action"],
    ["is not a race after a control with one shorter step", [...TWICE, control(3_000, 4_999)], "control"],
    ["needs only one control that lasts as long", [...TWICE, control(1, 1), CONTROL], "race action"],
    ["is confirmed alone if another is missing", [delayed(ACTION, OTHER), delayed(ACTION), CONTROL], "race action"],
    ["is confirmed without a new one", [delayed(ACTION), delayed(ACTION, OTHER), CONTROL], "race action"],
    ["is confirmed without a disputed one", [...times(2, delayed(ACTION, DISPUTED)), CONTROL], "race action"],
    ["is repeated without patience for a state", [delayed(ACTION, STATE)], "delayed action state"],
    ["is confirmed without a wait for a state", [...times(2, delayed(ACTION, STATE)), CONTROL], "race action state"],
  ])("%s", (_, runs, expected) => {
    expect(outcomeOf(runs)).toBe(expected);
  });

  it("asks for a control whose steps are a tenth and a second longer than in the runs that have it", () => {
    const without = { ...delayed(), durations: [90_000, 90_000] };
    const longest = { ...delayed(ACTION), durations: [20_000, 0] };
    expect(evaluate([longest, without, delayed(ACTION)]).next).toEqual({
      purpose: "control",
      delay: DELAY,
      leastDurations: [23_000, 6_500],
      awaited: [["action"], ["action"]],
    });
  });

  it("lets no step of the control end at its first extra create", () => {
    const create = { key: "create", fact: { kind: "created" } };
    expect(evaluate(times(2, delayed(create, STATE))).next.awaited).toEqual([[], []]);
  });

  it("lets a step of the control end once it shows the actions and the states of that step", () => {
    expect(evaluate(times(2, delayed(ACTION, STATE))).next.awaited).toEqual([["action", "state"], ["action"]]);
  });

  it("is reported from the last of the runs that have it", () => {
    const runs = [waited(1, ACTION), waited(2), waited(3, ACTION), CONTROL];
    expect(evaluate(runs)).toMatchObject({ run: runs[2], shownIn: [runs[0], runs[2]] });
  });
});

describe("a state", () => {
  it.each([
    ["is repeated with patience", [delayed(STATE)], "patient state"],
    ["is repeated until a run has waited in full", [delayed(STATE), waited(64_999, STATE)], "patient state"],
    ["then needs the slow control", [delayed(STATE), waited(65_000, STATE)], "slow"],
    ["then needs a control", [delayed(STATE), waited(65_000, STATE), slow()], "control"],
    [
      "needs the wait if its action does not repeat",
      [delayed(ACTION, STATE), ...times(2, delayed(STATE))],
      "patient state",
    ],
    ["is repeated four times without that wait", times(4, delayed(STATE)), "patient state"],
    ["is then given up", times(5, delayed(STATE)), "cleared state"],
    ["is unconfirmed after one run without it", [delayed(STATE), waited(5_000)], "cleared state"],
    ["was only late if a longer wait has corrected it", [delayed(STATE), waited(5_001)], "cleared"],
    ["was only late if any wait has corrected it", [delayed(STATE), delayed(STATE), waited(9_000)], "cleared"],
    ["was not only late if the wait has expired", [delayed(STATE), waited(65_000)], "cleared state"],
    ["is not listed next to an unconfirmed action", [delayed(ACTION, STATE), delayed(), delayed()], "cleared action"],
  ])("%s", (_, runs, expected) => {
    expect(outcomeOf(runs)).toBe(expected);
  });

  it("gets the long wait only in a patient run", () => {
    expect([true, false].map((isPatient) => patienceFor({ isPatient, suspects: ["state"] }, [STATE]))).toEqual([
      65_000, 5_000,
    ]);
  });
});

describe("a state that has lasted through the wait", () => {
  const FIRST = waited(5_000, STATE);
  const AGAIN = waited(65_000, STATE);
  const LASTED = [FIRST, AGAIN, slow()];
  const FOUR = [...LASTED, FIRST, FIRST];

  it("is reported from the run with the long wait", () => {
    expect(evaluate([...FOUR, ...times(4, CONTROL)]).run).toBe(AGAIN);
  });

  it.each([
    ["is repeated after a run without it", [FIRST, delayed()], "patient state"],
    ["is repeated a fourth time", [FIRST, ...times(3, delayed())], "patient state"],
    ["is then unconfirmed", [FIRST, ...times(4, delayed())], "cleared state"],
    ["is not repeated if a longer wait has corrected it", [FIRST, waited(9_000)], "cleared"],
    [
      "is not repeated if a run without a delay has it",
      [waited(5_000, { ...STATE, isDisputed: true }), delayed()],
      "cleared",
    ],
    ["is not repeated before each run has its control", [...LASTED, CONTROL], "control"],
    ["is repeated after that", [...LASTED, ...times(2, CONTROL)], "delayed state"],
    ["is no race after three pairs", [...LASTED, FIRST, ...times(3, CONTROL)], "delayed state"],
    ["is a race after four", [...FOUR, ...times(4, CONTROL)], "race state"],
    ["needs six controls after one run without it", [...FOUR, delayed(), ...times(5, CONTROL)], "control"],
    ["is a race after these", [...FOUR, delayed(), ...times(6, CONTROL)], "race state"],
    ["may be missing in six runs", [...LASTED, ...times(6, delayed())], "control"],
    ["is unconfirmed after seven", [...LASTED, ...times(7, delayed())], "cleared state"],
  ])("%s", (_, runs, expected) => {
    expect(outcomeOf(runs)).toBe(expected);
  });

  it("needs only one control that is as long as the wait", () => {
    expect(evaluate([...LASTED, CONTROL]).next).toEqual({ purpose: "control", delay: DELAY });
  });
});

const cleared = (...deviations) => [{ state: "cleared", deviations }];

describe("a deviation that may be chance", () => {
  const runsOf = (count, controls, ...deviations) => [
    ...times(count, delayed(...deviations)),
    ...times(controls, CONTROL),
  ];

  it.each([
    ["is dropped after one run without it", [delayed(DISPUTED), delayed()], "cleared"],
    ["needs three controls", runsOf(2, 2, DISPUTED), "control"],
    ["needs four delayed runs", runsOf(3, 3, DISPUTED), "delayed disputed"],
    ["is a race after these", runsOf(4, 3, DISPUTED), "race disputed"],
    ["needs them also with a state that is not disputed", runsOf(2, 1, DISPUTED, STATE), "control"],
  ])("%s", (_, runs, expected) => {
    expect(outcomeOf(runs)).toBe(expected);
  });

  it.each([
    ["is one that another delay has not confirmed", cleared(OTHER, ACTION), "control"],
    ["is not one that only follows another unconfirmed one", cleared(OTHER), "race action"],
    ["is not one that another delay has confirmed", [{ state: "race", deviations: [ACTION] }], "race action"],
  ])("%s", (_, earlier, expected) => {
    expect(outcomeOf(runsOf(2, 1, ACTION), earlier)).toBe(expected);
  });

  it.each([
    [7, "delayed state"],
    [8, "race state"],
  ])("is, as a state after %i pairs: %s", (pairs, expected) => {
    const run = waited(65_000, { ...STATE, isDisputed: true });
    expect(outcomeOf([...times(pairs, run), slow(), ...times(pairs, CONTROL)])).toBe(expected);
  });
});

const stateWith = (fact, actual = 1) => ({ key: "state", fact: { step: STEP, ...fact }, actual, expected: 1 - actual });
const VALUE = stateWith({ kind: "value", field: "status.a", value: "2" });
const NO_LABEL = stateWith({ kind: "key", field: "label a" }, 0);
const STATUS = stateWith({ kind: "status" });
const NO_STATUS = stateWith({ kind: "status" }, 0);
const HELD = {
  events: [{ uid: "b", arrivedAt: 0, deliveredAt: 1_000 }],
  writes: [write("changed", "pods", { sentAt: 999 })],
};

describe("the slow control", () => {
  const CONFLICT = { conflicts: [{ refusal: "Conflict" }] };

  it.each([
    ["clears a value that it has too", VALUE, slow(VALUE), "cleared state"],
    ["does not clear one that it lacks", VALUE, slow(), "control"],
    ["clears a value also after a conflict", VALUE, { ...slow(VALUE), ...CONFLICT }, "cleared state"],
    ["clears a missing label", NO_LABEL, slow(NO_LABEL), "cleared state"],
    ["does not clear that after a conflict", NO_LABEL, { ...slow(NO_LABEL), ...CONFLICT }, "control"],
    [
      "clears a status that another has replaced",
      NO_STATUS,
      slow(NO_STATUS, { ...STATUS, key: "other" }),
      "cleared state",
    ],
    ["does not clear one that is only missing", NO_STATUS, slow(NO_STATUS), "control"],
    [
      "is repeated if it has waited for another state",
      VALUE,
      { ...slow(VALUE), plan: { ...slow().plan, suspects: ["other"] } },
      "slow",
    ],
  ])("%s", (_, deviation, run, expected) => {
    expect(outcomeOf([...times(2, { ...waited(65_000, deviation), ...HELD }), run])).toBe(expected);
  });
});

describe("a write while an event is held", () => {
  const AFTER = { writes: [write("changed", "pods", { sentAt: 1_000 })] };

  it.each([
    ["keeps a lone value suspect", VALUE, {}, "late", "open"],
    ["is needed for a value", VALUE, AFTER, "late", "cleared"],
    ["is needed for a label", NO_LABEL, AFTER, "late", "cleared"],
    ["may be refused", VALUE, { ...AFTER, conflicts: HELD.writes }, "late", "open"],
    ["is not one of the scenario", VALUE, { writes: [{ ...HELD.writes[0], actor: "scenario" }] }, "late", "cleared"],
    ["is not needed for a status", STATUS, AFTER, "late", "open"],
    ["is not needed with late answers", VALUE, AFTER, "answers", "open"],
  ])("%s", (_, ...row) => {
    const [deviation, more, lateness, expected] = row;
    const runs = [{ ...delayed(), ...HELD, ...more }];
    expect(evaluateDelay({ ...DELAY, lateness }, runs, { deviationsOf: () => [deviation] }, []).state).toBe(expected);
  });
});
