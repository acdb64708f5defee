import { describe, expect, it } from "vitest";
import type { ContainerLog } from "../../../../src/cluster/findings/index.ts";
import { withText } from "../../../../src/cluster/logs/excerpt/tail.ts";

const FAILED: ContainerLog = { pod: "a", container: "main", previous: false };
const KILLED: ContainerLog = { ...FAILED, isUnfinished: true };

const json = (fields: object): string => JSON.stringify(fields);
const numbered = (count: number, text: string): string[] => Array.from({ length: count }, (_, n) => `${text} ${n}`);
const WORDS = ["one", "two", "three", "four", "five", "six"];

const PYTHON = ["Traceback (most recent call last):", '  File "a.py", line 2, in f', "    raise Failed(error)"];
const METER = "  0     0    0     0    0     0      0      0 --:--:-- --:--:-- --:--:--     0";

describe("the excerpt of a failed container", () => {
  it.each([
    ["frames of Python", ["tar: a: Cannot stat", ...PYTHON, "Failed: tar"], ["tar: a: Cannot stat", "Failed: tar"]],
    [
      "frames of Java",
      ["a.BadException: no", "\tat a.B.c(B.java:1)", "\tat a.B.d(Native Method) ~[na:na]", "\t... 3 more"],
      ["a.BadException: no"],
    ],
    ["frames of Go", ["panic: no", "", "goroutine 1 [running]:", "main.main()", "\t/a/main.go:9 +0x1d"], ["panic: no"]],
    ["frames of PHP, but no step of a build", ["#1 /a.php(3): f()", "#1 no space"], ["#1 no space"]],
    ["the help of flags", ["Error: no flag", "  -t, --timeout int   fail after this"], ["Error: no flag"]],
    [
      "the meter of curl",
      ["  % Total    % Received % Xferd", METER, `${METER}curl: (6) Could not resolve host: a`],
      ["curl: (6) Could not resolve host: a"],
    ],
    ["a progress bar", ["load  5%|#   |", "load 90%|### |", "Killed"], ["load 90%|### |", "Killed"]],
    ["repeats", ["10:00:01 no answer", "10:00:02 no answer", "-----", "the end"], ["no answer", "the end"]],
    ["the trace of a shell, except its last command", ["+ cd a", "copied", "+ test -f b"], ["copied", "+ test -f b"]],
    ["nothing if that is all", ["\tat a.B.c(B.java:1)", "\tat a.B.d(B.java:2)"], ["at a.B.d(B.java:2)"]],
  ])("folds %s", (_, log, excerpt) => {
    expect(withText(FAILED, log).excerpt).toEqual(excerpt);
  });

  it("has an early complaint and the end, in the order of the log", () => {
    const { excerpt, line } = withText(FAILED, ["error: a.db: permission denied", ...numbered(200, "saved file")]);
    expect(excerpt).toEqual(["error: a.db: permission denied", ...numbered(200, "saved file").slice(-4)]);
    expect(line).toEqual({ text: "saved file 199", isCause: false });
  });

  it("prefers another complaint to those that a later line repeats with other numbers", () => {
    const cause = "error: a.db: permission denied";
    const excerptAfter = (complaints: string[]) => withText(FAILED, [cause, ...complaints]).excerpt;
    const similar = numbered(6, "error: cannot save row");
    const different = WORDS.map((word) => `error: cannot save row ${word}`);
    expect(excerptAfter(similar)).toEqual([cause, ...similar.slice(-4)]);
    expect(excerptAfter(different)).toEqual(different.slice(-5));
  });

  it("has the lines that continue a complaint", () => {
    const { excerpt } = withText(FAILED, ["Error: in a.yaml", "  key port", "  wants a number", ...WORDS]);
    expect(excerpt).toEqual(["Error: in a.yaml", "key port", "wants a number", "five", "six"]);
  });

  it.each([
    ['key "CHF" not known', true],
    ['key "CHF" is known', false],
  ])("prefers the early line %s: %s", (text, isShown) => {
    expect(withText(FAILED, [text, ...WORDS]).excerpt?.includes(text)).toBe(isShown);
  });

  it("has a complaint that is indented", () => {
    const { excerpt } = withText(FAILED, ["{", '  "message": "pods is forbidden: no role",', ...WORDS, "}"]);
    expect(excerpt).toContain('"message": "pods is forbidden: no role",');
  });

  it("has the line, also if that joins two and is too long", () => {
    const log = withText(FAILED, ["thread 'main' panicked at a.rs:4:5:", "x ".repeat(500), ...WORDS]);
    expect(log.excerpt).toHaveLength(5);
    expect(log.excerpt?.[0]).toBe(log.line?.text);
    expect(log.line?.text).toMatch(/^thread 'main' panicked at a.rs:4:5: x x/);
    expect(log.excerpt?.filter((text) => text.length > 300)).toEqual([]);
  });

  it("opens a trace in JSON, unless the program has survived it", () => {
    const fields = { message: "Import failed", exc_info: [...PYTHON, "ValueError: no number"].join("\n") };
    const excerptAt = (level: string) => withText(FAILED, [json({ level, ...fields })]).excerpt;
    expect(excerptAt("ERROR")).toEqual(["Import failed", "ValueError: no number"]);
    expect(excerptAt("WARNING")).toEqual(["Import failed"]);
  });

  it("masks what only decoded JSON shows, in each line", () => {
    const hidden = String.raw`{"level":"info","msg":"with pass\u0077ord=hunter2"}`;
    const key = ["-----BEGIN PRIVATE KEY-----", "aB3/".repeat(16), "Zm9vYg==", "-----END PRIVATE KEY-----"];
    const traced = json({ level: "error", msg: "no key", stack: key.join("\n") }).replaceAll("KEY", "K\\u0045Y");
    for (const log of [FAILED, KILLED]) {
      expect(withText(log, [hidden, "the end"]).excerpt).toEqual(["with password=***", "the end"]);
      expect(withText(log, [traced]).excerpt?.join()).not.toMatch(/aB3|Zm9v/);
    }
  });

  it("is missing for an empty log", () => {
    expect(withText(FAILED, [])).toEqual({ ...FAILED, lines: [] });
  });
});

describe("the excerpt of a container that was killed or runs", () => {
  it("has its last folded lines, and no cause", () => {
    const log = ["panic: no", ...WORDS, "six", "\tat a.B.c(B.java:1)"];
    expect(withText(KILLED, log)).toMatchObject({ excerpt: WORDS.slice(1), line: { text: "six", isCause: false } });
    expect(withText(FAILED, log).excerpt).toContain("panic: no");
  });
});

describe("the last lines", () => {
  it.each([
    [19, "a.BadException: no", "\tat a.B.c(B.java:0"],
    [20, "a.BadException: no", "... 2 lines omitted"],
  ])("include the cause before %i frames", (count, ...start) => {
    const frames = numbered(count, "\tat a.B.c(B.java:").map((frame) => frame.replace(": ", ":"));
    const { lines = [] } = withText(FAILED, ["starting", "a.BadException: no", ...frames]);
    expect(lines).toHaveLength(20);
    expect(lines.slice(0, 2)).toEqual(start);
    expect(lines.slice(2)).toEqual(frames.slice(-18));
  });
});
