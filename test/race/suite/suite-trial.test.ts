// Which runs a trial of a suite plays, and which failed test it calls a race.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { main } from "../../../src/cli/main.ts";
import { reportSuite } from "../../../src/cli/race/suite.ts";
import { renderSuite } from "../../../src/cli/tables/race-suite.ts";
import { SecretValues } from "../../../src/race/local/index.ts";
import { realServerFor } from "../../../src/race/suite/stand-in.ts";
import { variablesOfSuite } from "../../../src/race/suite/suite-run.ts";
import { memoryTerminal } from "../../cli/memory-terminal.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { event, failing, FAILS, failure, message, play, report, server } from "./suite-script.ts";

const withEvents = (...events) => ({ ...FAILS, events: [event(1_000, 300), ...events] });

describe("a failed test", () => {
  it("has the value of a Secret in its title, but not in its message or the command", async () => {
    const fails = failing({
      ...failure(1_800, "TestOpen/orders-db"),
      messages: [message(1_800, "cannot open orders-db")],
    });
    const { result } = await play([{}, fails, fails]);
    const terminal = memoryTerminal({});
    const secrets = new SecretValues();
    secrets.add(Buffer.from("orders-db"));
    await reportSuite(result, {
      settings: { accept: [], output: "table" },
      words: ["make", "orders-db"],
      terminal,
      secrets,
    });
    expect(terminal.stdout()).toContain("--accept 'failed TestOpen/orders-db'");
    expect(terminal.stdout()).toContain("cannot open ***");
    expect(terminal.stdout()).toContain("-- make ***");
    expect((await report(result, ["failed TestOpen/***"])).code).toBe(0);
  });

  it.each([
    ["with a current cache in two runs", [{}, FAILS, FAILS], 4, undefined],
    ["just after an event", [{}, failing(failure(1_599))], 2, "events were still delayed when the test failed"],
    [
      "while an event of another type arrives",
      [{}, withEvents(event(1_700, 0, { resource: "jobs" }))],
      2,
      "events were",
    ],
    [
      "while one arrives in another package",
      [{}, withEvents(event(1_700, 0, { server: server("/b") })), FAILS],
      4,
      undefined,
    ],
    ["before a further event", [{}, withEvents(event(1_801, 300)), FAILS], 4, undefined],
    ["before any event was late", [{}, failing(failure(900))], 2, "no event was delayed"],
    ["at an unknown time", [{}, failing(failure(undefined))], 2, "is unknown"],
    ["in only one run", [{}, FAILS], 3, "only one run"],
    ["that times out in the repetition", [{}, FAILS, failing(failure(1_400))], 3, "only one run"],
  ])("%s", async (_, script, runs, reason) => {
    const { result } = await play(script);
    expect([result.runs, result.races.length]).toEqual([runs, reason ? 0 : 1]);
    expect(result.otherFailures.map((other) => other.reason)).toEqual(reason ? [expect.stringContaining(reason)] : []);
  });

  it.each([
    [["a", "b", "a"], 5, ["a"]],
    [["a", "b", "c", "b"], 6, ["b"]],
    [["a", "b", "c", "d", "a"], 5, []],
    [["a", undefined, "a"], 3, []],
  ])("that is %j in turn takes %i runs, and has the race %j", async (tests, runs, racy) => {
    const { result } = await play([{}, ...tests.map((test) => test && failing(failure(1_800, test)))]);
    expect(result.runs).toBe(runs);
    expect(result.races.flatMap(({ failures }) => failures.map(({ test }) => test))).toEqual(racy);
  });

  it("that comes a delay after the last event, but too soon, is tried with a third of the delay", async () => {
    const soon = failing(failure(1_600));
    const { result, plans } = await play([{}, soon, soon, soon]);
    expect(plans.map(({ delay }) => delay?.ms)).toEqual([undefined, 300, 100, 100, undefined]);
    expect(result).toMatchObject({ races: [{ delaySeconds: 0.1 }], otherFailures: [], delayed: ["pods"] });
  });

  it("needs a cache that is current for the delay, if that is longer", async () => {
    const late = failing(failure(2_999));
    expect((await play([{}, late, late], { delayMs: 1_000 })).result.races).toEqual([]);
  });

  it.each([
    ["the first run", [FAILS, FAILS, FAILS]],
    ["the control", [{}, FAILS, FAILS, FAILS]],
  ])("is not compared if it also fails in %s", async (_, script) => {
    expect((await play(script)).result).toMatchObject({ races: [], otherFailures: [], failingAnyway: ["one child"] });
  });
});

it.each([
  ["times out before the suspect", 1_100, ["a"]],
  ["times out after it", 9_100, []],
  ["has begun after the event", 1_201, []],
])("the repetition has the objects on time that were late in a test that %s", async (_, at, names) => {
  const events = [event(1_000, 300), event(1_000, 0, { name: "job" }), event(9_000, 300, { name: "b" })];
  const { plans } = await play([{}, { ...failing(failure(at, "impatient"), failure(5_000)), events }]);
  expect([...plans[2].onTime]).toEqual(names);
});

const changes = (lateMs, more = {}, times = [900, 1_900, 2_900, 3_900]) =>
  times.map((at) => event(at, lateMs, { name: "neighbor", ...more }));
const failsWith = (...events) => ({ ...failing(failure(4_000)), events: [event(1_000, 300), ...events] });

describe("next to an object that keeps changing", () => {
  const late = failsWith(...changes(300));
  const onTime = failsWith(...changes(0));
  const ofOtherType = failsWith(...changes(0, { resource: "leases" }));
  const quiet = failsWith(...changes(300, {}, [900, 1_900, 2_900]));
  const passes = { specs: [{ package: "", passed: 6, failed: 0 }] };

  it.each([
    ["a repeated failure is undecided", [{}, late, onTime], 1],
    ["so is one next to an object of another type", [{}, ofOtherType, ofOtherType], 1],
    ["a failure is a race once the object has come to rest", [{}, quiet, quiet], 10],
    ["a test that waited for the object passes", [{}, late, passes], 0],
    ["a test that also fails without a delay is not compared", [{}, late, onTime, onTime], 0],
    ["a timeout for another object passes", [{}, failsWith(...changes(300), event(3_800, 300))], 0],
    ["a timeout for an object with few changes passes", [{}, failsWith(...changes(300, {}, [2_900, 3_900]))], 0],
    ["a timeout passes if no other object was late", [{}, { ...late, events: changes(300) }], 0],
    ["a suite without a failure passes", [{}, { events: late.events }], 0],
  ])("%s", async (_, script, code) => {
    expect((await report((await play(script)).result)).code).toBe(code);
  });

  it("the repetition has that object on time, and the error names it", async () => {
    const { result, plans } = await play([{}, late, onTime]);
    expect([...plans[2].onTime]).toEqual(["neighbor"]);
    expect((await report(result)).stderr).toMatch(/kept changing, such as pods\/neighbor: pause those changes/);
  });

  it("the object stays late if another test has failed with a current cache", async () => {
    const both = { ...late, ...failing(failure(1_850, "earlier"), failure(4_000)) };
    const { plans } = await play([{}, both]);
    expect([...plans[2].onTime]).toEqual([]);
  });
});

it("explains the first failure, and lists the later ones", async () => {
  const both = failing(failure(9_000, "later"), failure(2_300));
  const { result } = await play([{}, both, both]);
  const races = result.races.map((race) => ({ ...race, command: "again" }));
  expect(
    renderSuite({ ...result, races }, { color: false })
      .split("\n")
      .slice(0, 10),
  ).toEqual([
    "A test fails with pods delayed by 300ms:",
    "  /src/a_test.go:3 (one child) fails, although the cache had been up to date for 1s:",
    "    4 is not 1",
    "  The last late event, delivered 1s before that: pods/a was created",
    "  Either a race produced the wrong result, or the test gives up before the controller retries. To find out, increase the test's timeout.",
    "  If the test reads from the manager's cached client, the fault may be in the test.",
    "  Later failures, possibly caused by this one:",
    "    /src/a_test.go:3 (later)",
    "  Repeat it: again",
    "  To accept it until it is fixed: --accept 'failed one child' --accept 'failed later'",
  ]);
});

const TWO_TYPES = { events: [event(0, 0), event(0, 0, { resource: "jobs.batch" })] };

describe("the runs", () => {
  it("are one for each type with events, and their time is printed after the first", async () => {
    expect((await play([TWO_TYPES])).progress).toEqual([
      "run 1: without a delay",
      "5 tests passed. Delaying 2 types will take about 20s, plus two to four runs per suspected race. A run is stopped after 3m30s",
      "run 2: jobs.batch delayed by 300ms",
      "run 3: pods delayed by 300ms",
    ]);
  });

  it("are those of the chosen type", async () => {
    const { result } = await play([TWO_TYPES], { resource: "jobs" });
    expect(result).toMatchObject({ delayed: ["jobs.batch"], notTried: [{ what: "delaying pods" }] });
  });

  it.each([
    [{ end: undefined, durationMs: 210_000 }, "was stopped after 3m30s", 1],
    [failing(), "the run exited with code 1, but did not report a failed test", 1],
    [{ ...FAILS, events: [] }, "no event was delayed", 1],
    [{ events: [] }, "no event was delayed", 0],
  ])("have not tried a type whose run is %j", async (run, reason, code) => {
    const { result, plans } = await play([TWO_TYPES, {}, run]);
    expect(result.delayed).toEqual(["jobs.batch"]);
    expect(result.notTried).toMatchObject([{ what: "delaying pods", reason: expect.stringContaining(reason) }]);
    expect(plans.map(({ limitMs }) => limitMs)).toEqual([Infinity, 210_000, 210_000]);
    const reported = await report(result);
    expect([reported.code, reported.stderr.includes(reason)]).toEqual([code, code === 1]);
  });

  it.each([
    [[], 1],
    [[event(1_000, 300)], 0],
  ])("of the only type, with the events %j, exit with %i", async (events, code) => {
    expect((await report((await play([{}, { events }])).result)).code).toBe(code);
  });

  it.each([
    [[], {}, 10],
    [["failed one *"], {}, 0],
    [["failed other *"], {}, 10],
    [[], { end: undefined }, 10],
    [["failed one *"], { end: undefined }, 1],
  ])("with a race, --accept %j and a last run of %j exit with %i", async (accept, last, code) => {
    const { result } = await play([TWO_TYPES, FAILS, FAILS, {}, last]);
    expect((await report(result, accept)).code).toBe(code);
  });

  it("report what they have after an interruption", async () => {
    const { soFar } = await play([TWO_TYPES, {}, "interrupt"]);
    expect(soFar).toMatchObject({ delayed: ["jobs.batch"], notTried: [{ what: "delaying pods" }], unfinished: {} });
  });
});

it.each([
  ["cannot be run", { ...failing(), specs: [], servers: 0 }, /^the command exited with code 1 without a delay/],
  ["fails in each test", { ...FAILS, specs: [] }, /^the command exited/],
  ["has a package that does not compile", { ...FAILS, hasBuildFailure: true }, /^the command exited/],
  ["starts no server", { servers: 0, events: [] }, /^no test started.*--install/],
  ["watches nothing", { events: [] }, /^no test watched any changes.*--install/],
])("a command that %s proves nothing", async (_, run, text) => {
  expect((await play([run])).result).toMatchObject({
    code: "RACE_INCONCLUSIVE",
    message: expect.stringMatching(text),
  });
});

it("the command keeps its variables, but gets no cluster and no result from Go's cache", () => {
  const own = { HOME: "/home/a", API_TOKEN: "a", GOFLAGS: "-mod=mod", PATH: "/nowhere" };
  expect(
    variablesOfSuite({ ...own, KUBECONFIG: "mine", KUBERNETES_SERVICE_HOST: "a" }, "stand-in", "empty", "wrapper"),
  ).toEqual({
    ...own,
    GOFLAGS: "-exec=wrapper -mod=mod -count=1 -v",
    GINKGO_TIME_FORMAT: "2006-01-02T15:04:05.000Z07:00",
    KUBECONFIG: "empty",
    TEST_ASSET_KUBE_APISERVER: "stand-in",
  });
});

const call = (assets) => ({ parent: -1, folder: folderOf({ "kube-apiserver": "", mine: "" }), assets });

describe("the real server", () => {
  it.each([
    [{}, "kube-apiserver"],
    [{ TEST_ASSET_KUBE_APISERVER: "mine" }, "mine"],
  ])("with %j is %s, from the folder of the tests", (variables, name) => {
    const made = call(".");
    expect(realServerFor(made, variables)).toBe(join(made.folder, name));
  });

  it("is an error if it is not where the tests say", () => {
    expect(() => realServerFor(call("missing"), {})).toThrow(/not at .*missing\/kube-apiserver: export KUBEBUILDER/);
  });
});

it.each([
  "--apply=a",
  "--install=a",
  "--crd=a",
  "--scenario=a",
  "--settle=1s",
  "--try=late",
  "--context=a",
  "--workload=a",
])("--tests refuses %s", async (flag) => {
  const terminal = memoryTerminal({});
  expect(await main(["race", "--tests", flag, "--", "true"], { terminal })).toBe(2);
  expect(terminal.stderr()).toContain(flag.split("=")[0]);
});
