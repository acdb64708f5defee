// What the report of a race says: its differences, its evidence and its advice.
import { describe, expect, it } from "vitest";
import { titlesToAccept } from "../../../../src/race/trial/judge/accepted.ts";
import { fixesFor } from "../../../../src/race/trial/report/fixes.ts";
import { describeAttempt, describeRace } from "../../../../src/race/trial/report/race.ts";
import { differenceOf } from "../../../../src/race/trial/report/differences.ts";
import { linesOnlyIn } from "../../../../src/race/trial/report/log-evidence.ts";
import { created, record, state, write } from "../../recorded-runs.ts";

const DELAY = { lateness: "late", resource: "pods", ms: 1_000 };

const endless = (kind) => ({ kind: "endless", problem: { kind, text: "exited with 2" } });

describe("a difference", () => {
  const READY = state("status", { status: "Ready=True" });
  const LABEL = state("key", { field: "label app" });

  it.each([
    [created("pods"), 1, 2, "created pods/a", "created pods/a: 2 instead of 1"],
    [{ ...created("pods"), kind: "deleted" }, 0, 1, "deleted pods/a", "deleted pods/a: 1 instead of 0"],
    [state("remains"), 1, 0, "remaining pods/a", "after a.yaml, remaining pods/a: 0 instead of 1"],
    [LABEL, 0, 1, "key label app pods", "after a.yaml, pods/a has the label app"],
    [LABEL, 1, 0, "key label app pods", "after a.yaml, pods/a lacks the label app"],
    [READY, 0, 1, "status Ready=True pods/a", "after a.yaml, pods/a has Ready=True"],
    [READY, 1, 0, "status Ready=True pods/a", "after a.yaml, pods/a lacks Ready=True"],
    [READY, 2, 1, "status Ready=True pods/a", "after a.yaml, pods/a with Ready=True: 1 instead of 2"],
    [{ ...endless("ended"), kind: "crashed" }, 0, 1, "crashed", "the controller exited with 2"],
    [endless("scenario"), 0, 1, "endless", "the scenario exited with 2"],
    [endless("prolific"), 0, 1, "endless", "was stopped at the limit of 500 created objects"],
    [endless("restless"), 0, 1, "endless", "never settled"],
  ])("has a title and a message: %#", (...row) => {
    const [fact, expected, actual, title, message] = row;
    expect(differenceOf({ fact, expected, actual })).toMatchObject({ title, message, expected, actual });
  });

  it.each([
    ["is quoted", "pods", "x".repeat(60), `"${"x".repeat(60)}" instead of "old"`],
    ["is not shown if it is long", "pods", "x".repeat(61), 'a text of 61 characters instead of "old"'],
    ["may be missing", "pods", undefined, 'nothing instead of "old"'],
    ["is not shown for a Secret", "secrets", "x", "a different value"],
  ])("has a value that %s", (_, resource, value, text) => {
    const fact = { kind: "value", resource, name: "a", field: "data.a", value };
    expect(differenceOf({ fact, usual: { value: "old" } }).message).toBe(`${resource}/a has ${text} in data.a`);
  });

  it.each([
    ["the name of its field", { field: "data.password" }, {}, "a different value"],
    ["its origin", { isSecret: true }, {}, "a different value"],
    ["the origin of the usual one", {}, { isSecret: true }, "a different value"],
    ["nothing", {}, {}, '"new" instead of "old"'],
  ])("has a value that is hidden for %s", (_, own, usual, text) => {
    const fact = { kind: "value", resource: "pods", name: "a", field: "data.a", value: "new", ...own };
    const { message } = differenceOf({ fact, usual: { value: "old", ...usual } });
    expect(message).toBe(`pods/a has ${text} in ${fact.field}`);
  });

  it.each([
    [["b"], "one of its children was still there: pods/b"],
    [["b", "c", "d", "e"], "4 of its children were still there: pods/b, pods/c, pods/d and 1 more"],
  ])("names the children %j, but not in its title", (names, text) => {
    const children = names.map((name) => ({ resource: "pods", name }));
    expect(differenceOf({ fact: { ...created("tasks"), kind: "owner-first", children } })).toMatchObject({
      title: "owner-first tasks/a",
      message: `let tasks/a go while ${text}`,
    });
  });

  it.each([
    [["created", "deleted", "replaced", "owner-first", "crashed", "endless"], ["value"]],
    [["key", "status", "remains", "value"], []],
  ])("of the kinds %j is a cause, and of %j is not", (causes, consequences) => {
    const differences = [...causes, ...consequences].map((kind) => ({ kind, title: kind }));
    expect(titlesToAccept(differences)).toEqual(causes);
  });
});

it.each([
  [undefined, "samples", "without a delay"],
  [DELAY, "competition", "pods delayed by 1s, with a deleted child"],
])("the delay %j in the scene %s is described as %j", (delay, scene, text) => {
  expect(describeAttempt(delay, scene)).toBe(text);
});

function raceOf(facts, more = {}) {
  const run = record({ log: ["bye"], ...more });
  return describeRace({ delay: DELAY, deviations: facts.map((fact) => ({ fact })), run, shownIn: [run] }, [
    record({ facts: [] }),
  ]);
}

describe("a race", () => {
  it("has the causes before their consequences", () => {
    const { differences } = raceOf([state("status"), created("pods"), state("remains")]);
    expect(differences.map(({ kind }) => kind)).toEqual(["created", "status", "remains"]);
  });

  it("has a timeline only if a write is to blame", () => {
    expect(raceOf([created("pods")]).timeline).toEqual([{ seconds: 0, text: "the controller created pods/a" }]);
    expect(raceOf([state("remains")]).timeline).toEqual([]);
  });

  it("has the log only after a crash", () => {
    expect(["ended", "restless"].map((kind) => raceOf([], { problem: { kind } }).log)).toEqual([["bye"], []]);
  });
});

const log = (...texts) => texts.map((text, at) => ({ at, text }));

describe("the evidence", () => {
  it.each([
    ["a generated suffix", "pod a-xklpz", "pod a-bcdfg"],
    ["a hash", "hash abcdef", "hash fade"],
    ["a word with a digit", "took 12ms", "took v3"],
    ["spaces", "a  b", "a b"],
  ])("lacks a usual line that differs only in %s", (_, racy, usual) => {
    expect(linesOnlyIn([log(racy, "new")], [log(usual)], 0).evidence).toEqual(["new"]);
  });

  it("lacks the frames of a stack, and has 500 characters of a line", () => {
    const lines = log("  at main", "example.com/a.Run()", "z".repeat(501));
    expect(linesOnlyIn([lines], [], 0).evidence).toEqual(["z".repeat(500)]);
  });

  it("has the five lines nearest to the write that each racy log has", () => {
    const texts = ["g", "h", "i", "j", "k", "l", "m", "n"];
    expect(linesOnlyIn([log(...texts), log(...texts.with(4, "z"))], [], 4).evidence).toEqual(["h", "i", "j", "l", "m"]);
  });
});

describe("the advice", () => {
  const TOPICS = {
    framework: "Keep the controller's consistency gate",
    name: "Give each child",
    merged: "A reconcile may",
    live: "Before an",
  };
  const own = write("created", "pods", { version: "1" });
  const foreign = { uid: "other", version: "2" };

  function topicsOf({ lateness = "late", unseen = [], deviations = [] }) {
    const run = record({ plan: { delay: { lateness } }, writes: [own], headers: { "user-agent": "stalewatch/1.0" } });
    return fixesFor(deviations, run, { unseen }).map(
      (fix) => Object.keys(TOPICS).find((topic) => fix.startsWith(TOPICS[topic])) ?? fix,
    );
  }

  it.each([
    ["is that of the framework and a live read", {}, ["framework", "live"]],
    ["is the same if the cache lacked an own write", { unseen: [foreign, own] }, ["framework", "live"]],
    ["is only a live read if it lacked only changes by others", { unseen: [foreign] }, ["live"]],
    ["covers events that come together", { lateness: "together" }, ["framework", "merged", "live"]],
    ["is its own for a late response", { lateness: "answers" }, [expect.stringContaining("waits for a response")]],
  ])("%s", (_, race, topics) => {
    expect(topicsOf(race)).toEqual(topics);
  });

  it.each([
    ["a duplicate with a generated name", created("pods", "a-*"), 1, true],
    ["a duplicate with a fixed name", created("pods", "a"), 1, false],
    ["an object that is otherwise not created", created("pods", "a-*"), 0, false],
    ["a delete", { ...created("pods", "a-*"), kind: "deleted" }, 1, false],
  ])("suggests a fixed name or not for %s", (_, fact, expected, isSuggested) => {
    const deviations = [{ fact: state("status") }, { fact, expected }];
    expect(topicsOf({ deviations }).includes("name")).toBe(isSuggested);
  });
});
