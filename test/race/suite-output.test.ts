// Which tests have failed, and when, by the output of Ginkgo and of go test.
import { describe, expect, it } from "vitest";
import { SuiteOutput } from "../../src/race/suite/failures.ts";

/** A number among the lines is the time at which those after it arrive. */
function read(...lines) {
  const output = new SuiteOutput();
  let at = 0;
  for (const line of lines) {
    if (typeof line === "number") at = line;
    else output.add(line, at);
  }
  return output;
}

const AT = new Date(2026, 2, 4, 10, 0, 1, 250).getTime();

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
  "  In [It] at: /src/team_test.go:31 @ 03/04/26 10:00:01.25",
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
