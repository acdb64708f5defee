// Which tests have failed, and when, by the output of Ginkgo and of go test.
import { spawnSync } from "node:child_process";
import { chmodSync, realpathSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { Scratch } from "../../../src/race/local/index.ts";
import { failuresIn } from "../../../src/race/suite/oracle.ts";
import { SuiteOutput } from "../../../src/race/suite/suite-output.ts";
import { TestWrapper, WRAPPER_NOTICE } from "../../../src/race/suite/test-wrapper.ts";

/** A number among the lines is the time at which those after it arrive. */
function read(...lines) {
  const output = new SuiteOutput();
  let at = 0;
  for (const line of lines) {
    if (typeof line === "number") at = line;
    else output.add(line, at);
  }
  const { results, specs, hasBuildFailure } = output;
  const failures = failuresIn(output).map(({ test, durationMs, messages }) => {
    const { text, ...place } = messages.at(-1) ?? {};
    return { test, durationMs, message: text, ...place };
  });
  const passed = results.filter(({ outcome }) => outcome === "passed").length + (specs[0]?.passed ?? 0);
  return { results, specs, hasBuildFailure, failures, passed };
}

const AT = Date.UTC(2026, 2, 4, 8, 0, 1, 250);
const TIME = "2026-03-04T10:00:01.250+02:00";

const spec = (header = "• [FAILED] [3.012 seconds]", name = "Teams of two [It] get one child") => [
  header,
  name,
  "/src/team_test.go:20",
  "",
  "  Timeline >>",
  "  [FAILED] in [It] - /src/team_test.go:31 @ 03/04/26 10:00:01.25",
  "  << Timeline",
  "",
  "  [FAILED] Timed out after 3.000s.",
  "  Expected",
  "      <int>: 4",
  `  In [It] at: /src/team_test.go:31 @ ${TIME}`,
  "------------------------------",
];
const SUMMARY = ["FAIL! -- 7 Passed | 1 Failed | 0 Pending | 2 Skipped", "--- FAIL: TestTeams (9.00s)"];
const SPEC = {
  test: "Teams of two get one child",
  location: "/src/team_test.go:31",
  message: "Timed out after 3.000s.\nExpected\n    <int>: 4",
  at: AT,
  durationMs: 3_012,
};

describe("Ginkgo", () => {
  it.each([
    ["a failure", spec()],
    ["output for GitHub", spec().toSpliced(-2, 1, `  ::error file=/src/team_test.go,line=31::It ${TIME}`)],
    ["colors", spec().map((line) => `\u001B[38;5;9m${line}\u001B[0m`)],
    ["a failure in another node", spec(undefined, "Teams of two [AfterEach] get one child")],
    ["a spec that has timed out", spec("• [TIMEDOUT] [3.012 seconds]")],
    ["a further failure of the spec", [...spec(), "  In [AfterEach] at: /src/a.go:1 @ 03/04/26 10:00:02"]],
  ])("has one failed spec with %s, and no test around it", (_, lines) => {
    const { failures, passed } = read("=== RUN   TestTeams", ...lines, ...SUMMARY);
    expect([failures, passed]).toEqual([[SPEC], 7]);
  });

  it("has no failure in a spec that is skipped", () => {
    expect(read(...spec("S [SKIPPED] [0.001 seconds]")).failures).toEqual([]);
  });

  it.each([
    ["03/04/26 03:00:01.25", 1_000, AT],
    ["03/04/26 13:45:01.25", 1_000, AT],
    ["03/04/26 13:45:01.25", 300_000, undefined],
    ["10:00", 1_000, undefined],
  ])("has the time %s, which arrives after %i ms, as %s", (time, lagMs, at) => {
    expect(read(AT + lagMs, ...spec().map((line) => line.replace(TIME, time))).failures[0].at).toBe(at);
  });

  it("has no time for a failure without a place", () => {
    expect(read(...spec().toSpliced(-2, 1)).failures).toEqual([{ ...SPEC, location: "", at: undefined }]);
  });

  it.each([
    [["Running Suite: Teams", ...spec(), ...SUMMARY], [[7, 1]]],
    [["Running Suite: Teams", ...spec("[AfterSuite] [FAILED] [1.000 seconds]"), ...SUMMARY], [[7, 0]]],
    [["[17] Teams - 3/4 specs ••• SUCCESS! 1.5s PASS"], [[3, 0]]],
    [["[17] Teams - 3/4 specs •S• SUCCESS! 1.5s PASS"], [[2, 0]]],
    [["[17] Teams - 3/4 specs •", "↺ [FLAKEY TEST]", "• SUCCESS! 1.5s PASS"], [[3, 0]]],
    [["[17] Teams - 3/4 specs ••", "• a log", "• SUCCESS! 1.5s PASS"], [[3, 0]]],
    [["[17] Teams - 3/4 specs ••"], []],
    [["Running Suite: Teams", "upload: SUCCESS! 1.5s"], []],
  ])("counts the specs of a suite that has ended (%#)", (lines, counts) => {
    expect(read(...lines).specs).toEqual(counts.map(([passed, failed]) => ({ package: "Teams", passed, failed })));
  });

  it("counts only its specs as passed", () => {
    expect(read("SUCCESS! -- 7 Passed | 0 Failed | 0 Pending", "--- PASS: TestTeams (9.00s)").passed).toBe(7);
  });
});

const MESSAGE = "    team_test.go:31: 2 children";
const PLAIN = { test: "TestTeams/red", location: "team_test.go:31", message: "2 children", durationMs: 1_000 };
const START = ["=== RUN   TestTeams", "=== RUN   TestTeams/red"];
const END = [
  "--- FAIL: TestTeams (2.00s)",
  "    --- FAIL: TestTeams/red (1.00s)",
  "    --- PASS: TestTeams/blue (1.00s)",
];

const event = (ms, text, Package = "a") => JSON.stringify({ Time: new Date(ms), Package, Output: `${text}\n` });

describe("go test", () => {
  it("has the subtest, at the time of its message", () => {
    const { failures, passed } = read(...START, 900, MESSAGE, 1_000, "=== RUN   TestTeams/blue", 2_000, ...END);
    expect([failures, passed]).toEqual([[{ ...PLAIN, at: 900 }], 1]);
  });

  it("has no time if the output was held back", () => {
    expect(read(2_000, ...START, MESSAGE, ...END).failures).toEqual([{ ...PLAIN, at: undefined }]);
  });

  it("has the times of -json, however late its lines come", () => {
    const lines = [event(0, START[1]), event(5, "=== RUN   TestOther", "b"), event(900, MESSAGE), event(1_000, END[1])];
    expect(read(9_000, ...lines).failures).toEqual([{ ...PLAIN, at: 900 }]);
  });

  it.each([
    ["the last of its messages", "    team_test.go:20: starting", 900],
    ["an earlier assertion", "    team_test.go:20: \n        \tError Trace:\tteam_test.go:20", 100],
    ["no message that only mentions one", "    team_test.go:20: Expected time is 1s", 900],
  ])("takes %s", (_, earlier, at) => {
    expect(read(...START, 100, ...earlier.split("\n"), 900, MESSAGE, 2_000, ...END).failures[0].at).toBe(at);
  });

  it("gives a message of parallel tests to the one that it is from", () => {
    const lines = ["=== RUN   TestTeams/blue", "=== NAME  TestTeams/red", 900, MESSAGE, 2_000];
    expect(read(...START, ...lines, ...END).failures).toEqual([{ ...PLAIN, at: 900 }]);
  });

  it("names the package of each test, and leaves out one that the wrapper delivers", () => {
    const lines = [END[0], "FAIL\ta\t2s", WRAPPER_NOTICE, END[0], "FAIL\tb\t2s", END[2], "ok  \tc\t1s"];
    expect(read(...lines).results.map((result) => result.package)).toEqual(["a", "c"]);
  });

  it("keeps twelve lines of a message", () => {
    const lines = Array.from({ length: 10_000 }, () => "        more");
    expect(read(...START, MESSAGE, ...lines, ...END).failures[0].message.split("\n")).toHaveLength(12);
  });

  it.each([
    ["FAIL\texample.com/a [build failed]", true],
    ["    a_test.go:1: the image says [build failed]", false],
  ])("%j is a failed build: %s", (line, expected) => {
    expect(read(line).hasBuildFailure).toBe(expected);
  });
});

describe("the wrapper", () => {
  it.each([
    ["a.test", true],
    ["generator", false],
  ])("keeps the output and the exit code of %s, and reads it: %s", (name, isRead) => {
    using scratch = new Scratch();
    const output = new SuiteOutput();
    using wrapper = new TestWrapper(scratch, (folder) => output.addWrapped(folder));
    const binary = scratch.write(name, '#!/bin/sh\necho "$1"\nexit 3\n');
    chmodSync(binary, 0o700);
    const text = [`\u0016${START[1]}`, MESSAGE, END[1]].join("\n");
    const { status, stdout } = spawnSync(wrapper.path, [binary, text], { cwd: scratch.path, encoding: "utf8" });
    wrapper.read(() => 900);
    expect([status, stdout]).toEqual([3, isRead ? `${WRAPPER_NOTICE}\n${text}\n` : `${text}\n`]);
    const result = { test: PLAIN.test, folder: realpathSync(scratch.path), messages: [{ at: 900 }] };
    expect(output.results).toMatchObject(isRead ? [result] : []);
  });

  it("reads a colored error between the markers that -json adds", () => {
    const output = new SuiteOutput();
    const add = output.addWrapped("/a");
    add("\u0016=== RUN   TestSame", 800);
    add("\u000F    a_test.go:3: \u001B\u001B[1mno\u000E", 900);
    add("\u0016--- FAIL: TestSame (0.00s)", 950);
    expect(output.results).toMatchObject([{ test: "TestSame", messages: [{ at: 900, text: "no" }] }]);
  });

  it.each([
    ["-test.list=.", ""],
    ["-test.run=.", `${WRAPPER_NOTICE}\n`],
  ])("with %s adds %j to the output", (flag, added) => {
    using scratch = new Scratch();
    using wrapper = new TestWrapper(scratch, () => () => {});
    const binary = scratch.write("a.test", "#!/bin/sh\necho TestTeams\n");
    chmodSync(binary, 0o700);
    expect(spawnSync(wrapper.path, [binary, flag], { encoding: "utf8" }).stdout).toBe(`${added}TestTeams\n`);
  });

  it.each([
    [END[0], ["/src"]],
    ["--- FAIL: TestTeams (3.00s)", ["/src", ""]],
    ["--- PASS: TestTeams (2.00s)", ["/src", ""]],
  ])("with a failure, and a command that prints %j, give results in %j", (line, packages) => {
    const output = new SuiteOutput();
    output.addWrapped("/src")(END[0], 0);
    output.add(line, 0);
    expect(output.results.map((result) => result.package)).toEqual(packages);
  });

  it.each([
    ["/src", 1],
    ["/other", 2],
  ])("of /src, and a formatter that prints a suite of %s, give %i failures", (folder, count) => {
    const output = new SuiteOutput();
    const add = output.addWrapped("/src");
    for (const line of spec()) add(line, 0);
    for (const line of [`Running Suite: Teams - ${folder}`, ...spec()]) output.add(line, 0);
    expect(output.results).toHaveLength(count);
  });
});
