import { describe, expect, it } from "vitest";
import { differencesOf, type Outcome, withoutCorrected } from "./differences.ts";

const PULL = { check: "image-pull", severity: "warning", message: "The image is missing", log: { lines: 1 } };
const FAILED = { check: "job-failed", severity: "critical", message: "The Job has failed", log: null };
const LOG = { text: "Read its log.", command: "kubectl logs a" };
const RESTART = { text: "Restart it.", command: "kubectl rollout restart a" };
const STATE = { text: "Read the state.", command: "kubectl describe b" };

function outcome(more: Partial<Outcome> = {}): Outcome {
  return { code: 0, stderr: "", ...more };
}

describe("differencesOf", () => {
  it.each<[string, unknown, unknown, string[]]>([
    ["a new field", { a: 1 }, { a: 1, b: 2 }, []],
    ["a lost field", { a: 1, b: 2 }, { a: 1 }, ["lost .b"]],
    ["a lost field that was null", { a: null }, {}, ["lost .a"]],
    ["a lost empty array", { a: [] }, {}, ["lost .a"]],
    ["a value instead of null", { a: null }, { a: 1 }, []],
    ["null instead of a value", { a: 1 }, { a: null }, ["lost .a"]],
    ["another type", { a: [] }, { a: {} }, ["changed .a: array became object"]],
    ["another number", { a: 1 }, { a: 2 }, ["changed .a: 1 became 2"]],
    ["another name", { a: "ok" }, { a: "fine" }, ['changed .a: "ok" became "fine"']],
    ["other wording", { a: "all is ok" }, { a: "all is fine" }, []],
    ["wording that is gone", { a: "all is ok" }, { a: "" }, ['changed .a: "all is ok" became ""']],
    ["another version of the product", { version: "1.0.0" }, { version: "1.1.0" }, []],
    [
      "another version of a type",
      { a: { version: "v1" } },
      { a: { version: "v2" } },
      ['changed .a.version: "v1" became "v2"'],
    ],
    ["another order", [PULL, FAILED], [FAILED, PULL], []],
    ["a new item", [PULL], [FAILED, PULL], []],
    ["a lost item", [PULL, FAILED], [FAILED], ["lost []: image-pull"]],
    ["one of two equal items", [PULL, PULL], [PULL], ["lost []: image-pull"]],
    ["a field that one item loses", [PULL], [FAILED, { ...PULL, log: {} }], ["lost [].log.lines"]],
    ["a lost step before one that stays", [LOG, RESTART, STATE], [LOG, STATE], ["lost []: Restart it."]],
    ["a lost last step", [LOG, RESTART, STATE], [LOG, RESTART], ["lost []: Read the state."]],
    ["a lost first step", [STATE, LOG, RESTART], [LOG, RESTART], ["lost []: Read the state."]],
    ["a step that has moved", [LOG, STATE], [STATE, LOG], []],
    ["a reworded step", [LOG, STATE], [{ ...LOG, text: "Save its log." }, STATE], []],
    [
      "a lost step between a reworded one and one with another command",
      [LOG, RESTART, STATE],
      [
        { ...LOG, text: "Save its log." },
        { ...STATE, command: "kubectl get b" },
      ],
      ["lost []: Restart it."],
    ],
    ["a lost sentence in a list", ["a b", "c"], ["c"], []],
    ["a lost name in a list", ["a b", "c"], ["a b"], ["lost []: c"]],
    ["output that is no longer JSON", {}, undefined, ["lost the JSON"]],
    ["output that was not JSON", undefined, {}, []],
  ])("compares JSON: %s", (_what, before, after, expected) => {
    expect(differencesOf(outcome({ json: before }), outcome({ json: after }))).toEqual(expected);
  });

  it.each<[string, string, string, string[]]>([
    ["another name", "a\n", "net/a\n", ['changed rows[].1: "a" became "net/a"']],
    ["a lost row", "a\nb\n", "b\n", ["lost rows[]: a"]],
    ["a new row and another order", "a\nb\n", "c\nb\na\n", []],
    ["another cell", "a   ok\n", "a   idle\n", ['changed rows[].2: "ok" became "idle"']],
    ["a lost cell", "a   ok\n", "a\n", ["lost rows[].2"]],
    ["other widths and wording", "a   it is ok\n", "a      it is fine\n", []],
  ])("compares rows: %s", (_what, before, after, expected) => {
    expect(differencesOf(outcome({ rows: before }), outcome({ rows: after }))).toEqual(expected);
  });

  it.each<[string, Partial<Outcome>, Partial<Outcome>, string[]]>([
    ["another exit code", { code: 10 }, { code: 0 }, ["exit code 10 became 0"]],
    ["another exit code of a failure", { code: 1 }, { code: 127 }, ["exit code 1 became 127"]],
    ["a meaning for a usage error", { code: 2 }, { code: 127, stderr: "error: a\n" }, []],
    ["a new usage error", { code: 0 }, { code: 2 }, ["exit code 0 became 2"]],
    ["a new error", {}, { stderr: "error: a\n" }, ["new error: a"]],
    ["a reworded error", { stderr: "error: a\n" }, { stderr: "error: b\n" }, []],
    ["one more warning", { stderr: "warning: a\n" }, { stderr: "warning: b\nwarning: a\n" }, ["new warning: b"]],
    ["a repeated warning", { stderr: "warning: a\n" }, { stderr: "warning: a\nwarning: a\n" }, ["new warning: a"]],
    ["a warning that is gone", { stderr: "warning: a\n" }, {}, []],
    ["a new note", {}, { stderr: "note: a\n" }, []],
  ])("compares exit codes and errors: %s", (_what, before, after, expected) => {
    expect(differencesOf(outcome(before), outcome(after))).toEqual(expected);
  });
});

describe("withoutCorrected", () => {
  const found = { line: "jobs -f a.yaml", difference: "exit code 0 became 1" };
  const entry = { reason: "An unread Job passed", lines: [found.line], difference: found.difference };

  it("accepts a difference that an entry names", () => {
    expect(withoutCorrected([found], [entry])).toEqual({ breaks: [], unused: [] });
  });

  it.each([
    { line: "jobs -f b.yaml" },
    { line: "jobs -f a.yaml -f b.yaml" },
    { difference: "exit code 10 became 1" },
    { difference: "exit code 0 became 10" },
  ])("reports both if they differ in %o", (more) => {
    const other = { ...found, ...more };
    expect(withoutCorrected([other], [entry])).toEqual({ breaks: [other], unused: [found] });
  });

  it("reports each line of an entry that lacks the difference", () => {
    const { unused } = withoutCorrected([found], [{ ...entry, lines: [found.line, "jobs"] }]);
    expect(unused).toEqual([{ ...found, line: "jobs" }]);
  });
});
