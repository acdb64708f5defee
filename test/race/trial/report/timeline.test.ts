// Which write a race is blamed on, and the events that the report shows around it.
import { describe, expect, it } from "vitest";
import { timelineOf } from "../../../../src/race/trial/report/timeline.ts";
import { writeBehind } from "../../../../src/race/trial/play/late-events.ts";
import { findBlame } from "../../../../src/race/trial/report/blame.ts";
import { record, STEP, write } from "../../recorded-runs.ts";

const create = (name, sentAt, more = {}) => write("created", "pods", { name, sentAt, version: `${name}1`, ...more });
const change = (name, sentAt, more = {}) => create(name, sentAt, { verb: "changed", ...more });

/** The event of a write. */
const eventOf = (cause, deliveredAt, more = {}) => ({ ...cause, arrivedAt: cause.respondedAt, deliveredAt, ...more });
/** The event of a change that the cluster has made. */
const event = (name, arrivedAt, deliveredAt, version = `${name}${arrivedAt}`) =>
  eventOf(change(name, arrivedAt), deliveredAt, { version });

function blameOf(facts, writes, events, more = {}) {
  const deviations = facts.map((fact) => ({ fact }));
  return findBlame(deviations, record({ writes, events, ...more }), []);
}

describe("the cache at a write", () => {
  const blamed = create("a", 100, { respondedAt: 110 });

  it.each([
    ["lacks a change that is still withheld", [event("b", 50, 101)], 1],
    ["has a change that is delivered at that moment", [event("b", 50, 100)], 0],
    ["lacks a change that arrives until the response", [event("b", 110, 900)], 1],
    ["cannot lack a later change", [event("b", 111, 900)], 0],
    ["does not lack a change that is not delayed", [event("b", 105, 105)], 0],
    ["lacks a change once, although two watches send it", [event("b", 50, 900), event("b", 50, 901)], 1],
    ["lacks an earlier change of the same object", [event("a", 99, 900)], 1],
    ["does not lack a change of that object since the write", [event("a", 100, 900)], 0],
    ["does not lack the version that the write has returned", [event("a", 99, 900, "a1")], 0],
  ])("%s", (_, events, count) => {
    expect(blameOf([{ write: blamed }], [blamed], events).unseen).toHaveLength(count);
  });
});

describe("the blame", () => {
  const [first, second, third] = [create("a", 0), change("b", 100), change("c", 200)];
  const writes = [first, second, third];
  const LATE = [eventOf(first, 900)];
  const MISSING = { resource: "tasks" };

  it.each([
    ["the first deviating write with a stale cache", writes.map((one) => ({ write: one })), LATE, second],
    ["the first deviating write if no cache was stale", [{ write: second }, { write: third }], [], second],
    ["the late create of a deviating type", [MISSING, { resource: "pods" }], LATE, first],
    ["the last write with a stale cache for another type", [MISSING], LATE, third],
    ["that write rather than a deviating one with a fresh cache", [{ write: first }], LATE, third],
    ["a late create if no cache was stale", [{ write: third }], [eventOf(first, 50)], first],
    ["no create whose event was on time", [{ resource: "pods" }], [eventOf(first, 0)], undefined],
    ["no write that is not a create", [{ resource: "pods" }], [eventOf(third, 900)], undefined],
  ])("goes to %s", (_, facts, events, expected) => {
    expect(blameOf(facts, writes, events)?.write).toBe(expected);
  });

  it("goes to the first of several late creates of the deviating type", () => {
    const all = [create("x", 0, { resource: "secrets" }), create("a", 1), create("b", 2)];
    const events = all.map((one) => eventOf(one, 900));
    expect(blameOf([{ resource: "pods" }], all, events).write).toBe(all[1]);
  });

  it("goes to no write of the scenario", () => {
    expect(blameOf([MISSING], [first, second, { ...third, actor: "scenario" }], LATE).write).toBe(second);
  });

  it.each([
    ["a state goes to a write before the end of its step", { step: STEP }, second],
    ["an action goes to a write of any step", {}, third],
  ])("for %s", (_, fact, expected) => {
    expect(blameOf([fact], writes, LATE, { stepEnds: [200, 150] }).write).toBe(expected);
  });
});

it.each([
  [49, 0],
  [50, 1],
])("a change by the cluster at %i, with the first sample at 50, is %i causes", (arrivedAt, count) => {
  const blamed = create("a", 100);
  const writes = [create("sample", 50, { actor: "scenario" }), blamed];
  expect(blameOf([{ write: blamed }], writes, [event("b", arrivedAt, 900)]).unseen).toHaveLength(count);
});

it.each([
  [66_001, ["the controller sent its last write, and then did not write again for over 1m5s"]],
  [66_000, []],
])("a step that ends at %i, with the last write at 1000, has after a refusal the moments %j", (endAt, texts) => {
  const run = record({ writes: [change("a", 1_000), change("a", 70_000)], stepEnds: [endAt, 80_000] });
  const after = (blamed) =>
    timelineOf({ write: blamed, unseen: [] }, run)
      .slice(1)
      .map(({ text }) => text);
  expect(after(create("a", 0, { refusal: "AlreadyExists" }))).toEqual(texts);
  expect(after(create("a", 0))).toEqual([]);
});

const note = (sentAt, field = "status.a") => change("a", sentAt, { fields: [field] });

describe("the first stale write that the same step of the baseline lacks", () => {
  const stepEnds = [1_000, 2_000, 3_000];
  const rightful = create("c", 2_100);
  const USUAL = [create("a", 1_100), rightful];

  it.each([
    ["is the duplicate, and not the last create of its name", [], [], 1_500],
    ["is an update that has led to it", [note(1_200)], [], 1_200],
    ["is not an update that the baseline has", [note(1_200)], [note(1_900)], 1_500],
    ["is one that the baseline has only in another step", [note(1_200)], [note(2_900)], 1_200],
    ["is one that the baseline has only for another field", [note(1_200)], [note(1_900, "status.b")], 1_200],
    ["is not one with a fresh cache", [note(1_050)], [], 1_500],
    ["is not one of a step without harm", [note(200)], [], 1_500],
    ["is not a copy of the touch", [note(1_200, "metadata.annotations.stalewatch.dev/touched")], [], 1_500],
  ])("%s", (_, own, ofBaseline, sentAt) => {
    const writes = [...USUAL, create("b", 1_500), note(1_950, "status.c"), ...own];
    const run = record({ writes, stepEnds, events: [event("x", 0, 900), event("x", 1_150, 2_000)] });
    const usual = record({ writes: [...USUAL, ...ofBaseline], stepEnds });
    const fact = { kind: "created", resource: "pods", write: rightful };
    expect(findBlame([{ fact }], run, [usual]).write.sentAt).toBe(sentAt);
  });

  it("gives way to the late create of an object that lacks something", () => {
    const run = record({ writes: [rightful, note(2_200)], events: [eventOf(rightful, 2_900)] });
    const fact = { kind: "key", resource: "pods", step: STEP };
    expect(findBlame([{ fact }], run, [record({ writes: [rightful] })]).write).toBe(rightful);
  });
});

describe("a late response", () => {
  const deviating = create("z", 0);
  const late = (name) => change(name, 100, { respondedAt: 110, deliveredAt: 900 });

  it.each([
    ["is blamed if its object is delivered from the write on", late("a"), event("a", 100, 100), "a"],
    ["is not blamed for an earlier event", late("a"), event("a", 99, 99), "z"],
    ["is not blamed for an event that comes with it", late("a"), event("a", 900, 900), "z"],
    ["is not blamed for another object", late("a"), event("b", 200, 200), "z"],
    ["is not one that only the API server delays", change("a", 100, { respondedAt: 900 }), event("a", 200, 200), "z"],
  ])("%s", (_, responded, overtaker, name) => {
    expect(blameOf([{ write: deviating }], [deviating, responded], [overtaker]).write.name).toBe(name);
  });

  it("is blamed first if the most changes have overtaken it", () => {
    const events = [event("a", 200, 200), event("b", 200, 200), event("b", 300, 300), event("c", 200, 200)];
    expect(blameOf([], ["a", "b", "c"].map(late), events).write.name).toBe("b");
  });
});

const deletion = (sentAt) => write("deleted", "pods", { sentAt });

describe("the write behind an event", () => {
  const writes = [create("a", 0), deletion(1), deletion(2)];

  it.each([
    ["has its version", { verb: "created", version: "a1" }, writes[0]],
    ["is the first deletion, whose version is unknown", { verb: "deleted", version: "a9" }, writes[1]],
    ["is none for another change", { verb: "changed", version: "a9" }, undefined],
    ["is none for another object", { verb: "deleted", version: "a9", uid: "b" }, undefined],
  ])("%s", (_, more, expected) => {
    expect(writeBehind({ uid: "a", ...more }, { writes })).toBe(expected);
  });
});

describe("the timeline", () => {
  const first = create("a", 1_000, { respondedAt: 1_010 });
  const blamed = create("z", 1_500, { respondedAt: 1_600 });

  function lines(events, writes = [first, blamed]) {
    const run = record({ writes, events });
    const { unseen } = blameOf([{ write: writes.at(-1) }], writes.slice(-1), events);
    return timelineOf({ write: writes.at(-1), unseen }, run).map(({ seconds, text }) => `${seconds} ${text}`);
  }

  it("has the unseen write of the program, the trigger, the blamed write and the delivery", () => {
    expect(lines([event("other", 900, 1_900), eventOf(first, 2_010), event("b", 1_200.4, 1_200.4)])).toEqual([
      "0 the controller created pods/a",
      "0.2 an event triggered a reconcile: the cluster changed pods/b",
      "0.5 before that was delivered, the controller created pods/z",
      "1.01 the watch delivered pods/a",
    ]);
  });

  it("has at most three changes of others, and none after the blamed write", () => {
    const events = [eventOf(first, 2_000), ...["b", "c", "d"].map((name) => event(name, 1_550, 2_550))];
    expect(lines(events, [{ ...first, actor: "scenario" }, blamed])).toEqual([
      "0 the scenario created pods/a",
      "0.5 the cluster changed pods/b",
      "0.5 the cluster changed pods/c",
      "0.5 before those were delivered, the controller created pods/z",
      "1 the watch delivered pods/a",
    ]);
  });

  it("has the first late event of the blamed write itself if nothing was unseen", () => {
    expect(lines([eventOf(blamed, 2_500), eventOf(blamed, 2_600)])).toEqual([
      "0 the controller created pods/z",
      "1 the watch delivered pods/z",
    ]);
  });

  it("has at most three events that overtake a late response, and then the response", () => {
    const events = [1_900, 1_700, 1_800, 2_000].map((at) => event("z", at, at));
    expect(lines(events, [{ ...blamed, deliveredAt: 2_500 }])).toEqual([
      "0 the controller created pods/z",
      "0.2 the watch reported that the cluster changed pods/z",
      "0.3 the watch reported that the cluster changed pods/z",
      "0.4 the watch reported that the cluster changed pods/z",
      "1 the controller got the response to its write",
    ]);
  });

  it.each([
    ["the last delivery", [event("b", 0, 1_300), event("c", 0, 1_400), event("d", 0, 1_200)], ["pods/c"]],
    ["a delivery at the moment of the write", [event("b", 0, 1_500)], ["pods/b"]],
    ["no later delivery", [event("b", 1_501, 1_501)], []],
    ["no delivery until the unseen write", [event("b", 0, 1_000)], []],
    ["no event of the write itself", [eventOf(blamed, 1_500, { arrivedAt: 1_500 })], []],
  ])("takes as the trigger %s", (_, events, expected) => {
    const triggers = lines([eventOf(first, 2_010), ...events]).filter((line) => line.includes("triggered a reconcile"));
    expect(triggers.map((line) => line.split(" ").at(-1))).toEqual(expected);
  });
});
