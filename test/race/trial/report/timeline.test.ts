// Which write a race is blamed on, and the events that the report shows around it.
import { describe, expect, it } from "vitest";
import { describeCause, timelineOf } from "../../../../src/race/trial/report/timeline.ts";
import { unseenBy, writeBehind } from "../../../../src/race/trial/play/late-events.ts";
import { findBlame } from "../../../../src/race/trial/report/blame.ts";
import { record, write } from "../../recorded-runs.ts";

const create = (name, sentAt, more = {}) => write("created", "pods", { name, sentAt, version: `${name}1`, ...more });
const change = (name, sentAt, more = {}) => create(name, sentAt, { verb: "changed", ...more });

/** The event of a write. */
const eventOf = (cause, deliveredAt, more = {}) => ({ ...cause, arrivedAt: cause.respondedAt, deliveredAt, ...more });
/** The event of a change that the cluster has made. */
const event = (name, arrivedAt, deliveredAt, version = `${name}${arrivedAt}`) =>
  eventOf(change(name, arrivedAt), deliveredAt, { version });

const unseenAt = (blamed, writes, events) => unseenBy(blamed, record({ writes, events }));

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
    expect(unseenAt(blamed, [blamed], events)).toHaveLength(count);
  });
});

const factOf = (one) => ({ kind: one.verb, resource: one.resource, name: one.name, write: one });
const runOf = (writes) => record({ facts: writes.map(factOf), stepEnds: [1_000, 2_000] });

describe("the blame", () => {
  const USUAL = [create("a", 100), create("a", 1_100)];

  it.each([
    ["the duplicate, and not the last create of its name", [create("a", 200)], 200],
    ["the duplicate in a later step", [create("a", 1_200)], 1_200],
    ["the first of several duplicates", [create("a", 300), create("a", 200)], 200],
    ["the object with another name, even if it came first", [create("b", 50)], 50],
    ["no create of another type", [create("a", 50, { resource: "secrets" }), create("a", 1_200)], 1_200],
    ["no delete", [create("a", 150, { verb: "deleted" }), create("a", 1_200)], 1_200],
  ])("for a surplus create goes to %s", (_, extra, sentAt) => {
    const usual = [runOf(USUAL.slice(1)), runOf(USUAL)];
    expect(findBlame([{ fact: factOf(USUAL[1]) }], runOf([...USUAL, ...extra]), usual).write.sentAt).toBe(sentAt);
  });

  it("goes to no excused create", () => {
    const facts = [{ ...factOf(create("b", 50)), isExcused: true }, ...[USUAL[0], create("a", 200)].map(factOf)];
    expect(findBlame([{ fact: facts[1] }], record({ facts }), [runOf([USUAL[0]])]).write.sentAt).toBe(200);
  });

  it.each([
    ["deleted", true],
    ["replaced", true],
    ["owner-first", true],
    ["crashed", false],
    ["endless", false],
    ["status", false],
    ["remains", false],
    ["value", false],
  ])("for the difference %s goes to its write: %s", (kind, isBlamed) => {
    const fact = { ...factOf(change("a", 100)), kind };
    const run = record({ facts: [fact], events: [event("b", 0, 900)] });
    expect(findBlame([{ fact }], run, [runOf([])])?.write).toBe(isBlamed ? fact.write : undefined);
  });
});

it.each([
  [[], ""],
  [["b"], ", while its cache did not yet show that the cluster changed pods/b"],
  [["b", "c"], ", while its cache did not yet show several changes"],
])("the cause, with unseen changes to %j, names one only if there is no other", (names, rest) => {
  const blame = { write: create("a", 100), unseen: names.map((name) => event(name, 0, 900)) };
  expect(describeCause(blame, record())).toBe(`the controller created pods/a${rest}`);
});

it.each([
  [49, 0],
  [50, 1],
])("a change by the cluster at %i, with the first sample at 50, is %i causes", (arrivedAt, count) => {
  const blamed = create("a", 100);
  const writes = [create("sample", 50, { actor: "scenario" }), blamed];
  expect(unseenAt(blamed, writes, [event("b", arrivedAt, 900)])).toHaveLength(count);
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
    const unseen = unseenAt(writes.at(-1), writes.slice(-1), events);
    return timelineOf({ write: writes.at(-1), unseen }, run).map(({ seconds, text }) => `${seconds} ${text}`);
  }

  it("has the unseen write of the program, the last event, the blamed write and the delivery", () => {
    expect(lines([event("other", 900, 1_900), eventOf(first, 2_010), event("b", 1_200.4, 1_200.4)])).toEqual([
      "0 the controller created pods/a",
      "0.2 the watch reported that the cluster changed pods/b",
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

  it.each([
    ["the last delivery", [event("b", 0, 1_300), event("c", 0, 1_400), event("d", 0, 1_200)], ["pods/c"]],
    ["a delivery at the moment of the write", [event("b", 0, 1_500)], ["pods/b"]],
    ["no later delivery", [event("b", 1_501, 1_501)], []],
    ["no delivery until the unseen write", [event("b", 0, 1_000)], []],
    ["no event of the write itself", [eventOf(blamed, 1_500, { arrivedAt: 1_500 })], []],
  ])("shows as the event before the write %s", (_, events, expected) => {
    const triggers = lines([eventOf(first, 2_010), ...events]).filter((line) => line.includes("the watch reported"));
    expect(triggers.map((line) => line.split(" ").at(-1))).toEqual(expected);
  });
});
