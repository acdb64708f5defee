import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  errorFields,
  errorTree,
  isAbort,
  messageOf,
  oneLine,
  StalewatchError,
} from "../../../src/library/base/index.ts";

describe("oneLine", () => {
  test.each([
    ["two\nlines", "two lines"],
    ["a\ttab", "a tab"],
    ["\r\n", "\\x0d "],
    ["\u001b[31mred\u001b[0m", "\\x1b[31mred\\x1b[0m"],
    ["\u0000", "\\x00"],
    ["\u007f\u009b", "\\x7f\\x9b"],
    ["line\u2028separator\u2029s", "line\\x2028separator\\x2029s"],
    ["a\u202eb\u2066c\u200fd\u061c", "a\\x202eb\\x2066c\\x200fd\\x61c"],
    ["zero\u200bwidth\ufeff\u{e0041}", "zero\\x200bwidth\\xfeff\\xe0041"],
    ["Grüße, 世界", "Grüße, 世界"],
  ])("converts %j to %j", (text, line) => {
    expect(oneLine(text)).toBe(line);
  });

  test("escapes only control characters, format characters and line separators", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "binary" }), (text) => {
        const line = oneLine(text);
        expect(line).toMatch(/^[^\p{Cc}\p{Cf}\u2028\u2029]*$/u);
        if (/^[^\p{Cc}\p{Cf}\u2028\u2029]*$/u.test(text)) expect(line).toBe(text);
      }),
    );
  });
});

describe("messageOf", () => {
  test.each([
    ["an error", new Error("it broke"), "it broke"],
    ["an error without a message", new TypeError(), "TypeError"],
    ["a string", "it\nbroke", "it broke"],
    ["undefined", undefined, "undefined"],
    ["an error with a cause", new Error("no answer", { cause: new Error("ECONNREFUSED") }), "no answer (ECONNREFUSED)"],
    [
      "a cause that the message contains",
      new Error("no answer: EPIPE", { cause: new Error("EPIPE") }),
      "no answer: EPIPE",
    ],
    [
      "such a cause with another cause",
      new Error("no answer: look", { cause: new Error("no answer", { cause: new Error("EPIPE") }) }),
      "no answer: look (EPIPE)",
    ],
    ["a cause that is not an error", new Error("no answer", { cause: "EPIPE" }), "no answer"],
    ["a chain of causes", new Error("a", { cause: new Error("b", { cause: new Error("c") }) }), "a (b (c))"],
    ["a cycle of causes", causeOfItself(), "it broke"],
    [
      "URLs with credentials",
      new Error("GET http://a:b@c:1/d?e=f: no", { cause: new Error('"https://g@h"') }),
      'GET http://c:1/d no ("https://h")',
    ],
    ["an object", { status: 500, body: { token: "abc" } }, "{ status: 500, body: [Object] }"],
    ["an object without a prototype", Object.create(null), "[Object: null prototype] {}"],
  ])("%s", (_, thrown, message) => {
    expect(messageOf(thrown)).toBe(message);
  });
});

function causeOfItself(): Error {
  const error = new Error("it broke");
  error.cause = error;
  return error;
}

test("errorTree yields each error, its causes and the errors of an AggregateError once", () => {
  const [a, b, c] = [new Error("a"), new Error("b", { cause: "c" }), causeOfItself()];
  const tree = new AggregateError([a, b, c], "all failed", { cause: a });
  expect([...errorTree(tree)]).toEqual([tree, a, b, "c", c]);
  expect([...errorTree(undefined)]).toEqual([undefined]);
});

function withStack(message: string, ...frames: string[]): Error {
  const error = new Error(message);
  error.stack = [`Error: ${message}`, ...frames.map((frame) => `    at ${frame}`)].join("\n");
  return error;
}

describe("errorFields", () => {
  test.each([
    ["a function in the working directory", [`run (${process.cwd()}/src/run.ts:12:5)`], "src/run.ts:12:5"],
    ["a module", [`file://${process.cwd()}/src/my%20run.ts:12:5`], "src/my run.ts:12:5"],
    ["a module with a query", [`file://${process.cwd()}/src/run.ts?v=2:12:5`], "src/run.ts:12:5"],
    ["another directory", ["async Run.start (/opt/app/run.js:1:2)"], "/opt/app/run.js:1:2"],
    [
      "a package and Node",
      ["get (/opt/app/node_modules/x/x.js:1:2)", "node:events:3:4", "/opt/app/run.js:5:6"],
      "/opt/app/run.js:5:6",
    ],
    ["only Node", ["node:events:3:4"], undefined],
  ])("name the origin of an error in %s", (_, frames, thrownAt) => {
    expect(errorFields(withStack("it broke", ...frames))).toEqual({ error: "it broke", thrownAt });
  });

  test("ignore frames in the message", () => {
    const error = withStack("it broke\n    at /forged.js:1:2", "/opt/app/run.js:5:6");
    expect(errorFields(error)).toMatchObject({ thrownAt: "/opt/app/run.js:5:6" });
  });

  test.each(["it broke", new StalewatchError("BROKEN", "it broke")])("of %o have no origin", (thrown) => {
    expect(errorFields(thrown)).toEqual({ error: "it broke" });
  });
});

describe("StalewatchError", () => {
  test("ends its message with the remedy", () => {
    const cause = new Error("below");
    const error = new StalewatchError("NO_PORT", "port 1 is taken", "choose another", { cause });
    expect(error).toBeInstanceOf(Error);
    expect(error).toMatchObject({
      name: "StalewatchError",
      code: "NO_PORT",
      remedy: "choose another",
      message: "port 1 is taken: choose another",
      cause,
    });
  });

  test("may have no remedy", () => {
    expect(new StalewatchError("GONE", "it is gone").message).toBe("it is gone");
  });
});

describe("isAbort", () => {
  test("returns true for any error after the signal has aborted", () => {
    const stop = new AbortController();
    expect(isAbort(new Error("other"), stop.signal)).toBe(false);
    stop.abort(new Error("other"));
    expect(isAbort(new Error("other"), stop.signal)).toBe(true);
  });

  test("recognizes an AbortError without a signal", () => {
    expect(isAbort(AbortSignal.abort().reason)).toBe(true);
    expect(isAbort(AbortSignal.abort("stop").reason)).toBe(false);
    expect(isAbort(undefined)).toBe(false);
  });
});
