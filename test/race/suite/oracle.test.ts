// A trial of a suite exits with 0 only if each test has passed again or was judged, and with 10 only if nothing was guessed.
import { expect, it } from "vitest";
import { libraryOfPackage } from "../../../src/race/suite/go-module.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { event, failing, FAILS, failure, message, play, report, server } from "./suite-script.ts";

const pass = (test, more = {}) => failure(0, test, { outcome: "passed", messages: [], ...more });
const passing = (...results) => ({ results });
const saying = (...messages) => failing(failure(0, "A", { messages }));
const withSpecs = (passed) => ({ ...failing(TIMEOUT), specs: [{ package: "", passed, failed: 1 }] });
const beside = (other, more = {}) => ({
  ...failing(failure(1_800, "A", more)),
  events: [event(1_000, 300), other],
});
const TIMEOUT = failure(1_100, "A");
const BOTH = passing(pass("A"), pass("B"));
const SUBTEST = passing(pass("A"), pass("A/1"));
const SUBTESTS = passing(pass("A"), pass("A/1"), pass("A/2"));
const RENAMED = [TIMEOUT, failure(1_100, "A/3")];
const BROKEN = failure(0, "A", { package: "b" });
const LOGS = passing(pass("A", { messages: [message(0, "stopped after 2s")] }));
const LOGGED_TIMEOUT = saying(message(1_100), message(3_000, "stopped after 3s"));

it.each([
  ["a timeout, and the other test passes", BOTH, failing(TIMEOUT, pass("B")), 0, /^$/],
  ["a timeout, and the other test is missing", BOTH, failing(TIMEOUT), 1, /B did not run.*fail-fast/],
  ["a skipped test", BOTH, failing(TIMEOUT, pass("B", { outcome: "skipped" })), 1, /B did not run/],
  ["a pass in another package", BOTH, failing(TIMEOUT, pass("B", { package: "b" })), 1, /B did not run/],
  ["a subtest with another name", SUBTEST, passing(pass("A"), pass("A/2")), 0, /^$/],
  ["a skipped subtest", SUBTEST, passing(pass("A"), pass("A/1", { outcome: "skipped" })), 1, /A\/1 did not run/],
  ["a timeout among subtests with other names", SUBTESTS, failing(...RENAMED, pass("A/4")), 0, /^$/],
  ["a timeout and one such subtest fewer", SUBTESTS, failing(...RENAMED), 1, /did not run/],
  [
    "a timeout and one such subtest skipped",
    SUBTESTS,
    failing(...RENAMED, pass("A/4", { outcome: "skipped" })),
    1,
    /did not run/,
  ],
  ["all specs", {}, withSpecs(4), 0, /^$/],
  ["one spec fewer", {}, withSpecs(3), 1, /1 spec did not run/],
  ["a namesake that fails anyway", failing(BROKEN), failing(BROKEN, failure(1_800, "A")), 10, /^$/],
  ["a failure without a time", {}, saying(message(undefined)), 1, /A has failed.*-json/],
  ["a failure without a message", {}, saying(), 1, /fail with a message/],
  ["a failure before any late event", {}, saying(message(900)), 1, /no event was delayed/],
  ["a timeout and a new message", {}, LOGGED_TIMEOUT, 1, /several messages could be the failure/],
  ["a timeout and a usual message", LOGS, LOGGED_TIMEOUT, 0, /^$/],
  ["a message before any late event", {}, saying(message(900), message(3_000)), 10, /^$/],
  ["another server that is busy", {}, beside(event(1_700, 0, { server: server() })), 10, /^$/],
  ["another server that is late", {}, beside(event(1_700, 300, { server: server() })), 1, /--procs=1/],
  ["a late server that has ended", {}, beside(event(1_700, 300, { server: server("/src", 1_750) })), 10, /^$/],
  ["a late server of another package", {}, beside(event(1_700, 300, { server: server("/b") })), 10, /^$/],
  ["a package without a server", {}, failing(failure(1_800, "A", { folder: "/b" })), 1, /no event was delayed/],
])("a delayed run with %s", async (_, baseline, delayed, code, error) => {
  const { result } = await play([baseline, delayed, delayed, baseline]);
  expect(await report(result)).toMatchObject({ code, stderr: expect.stringMatching(error) });
});

it.each([
  ["passes", passing(pass("A")), 0],
  ["does not run", passing(), 1],
])("a suspect that %s in the repetition", async (_, repetition, code) => {
  const script = [passing(pass("A")), failing(failure(1_800, "A")), repetition];
  const { result } = await play(script.map((run) => ({ ...run, specs: [] })));
  expect((await report(result)).code).toBe(code);
});

it.each([
  ["passed", 0],
  ["skipped", 1],
])("a suspect subtest that is %s under another name in the repetition", async (outcome, code) => {
  const suspect = failing(failure(1_800, "A"), failure(1_800, "A/2"));
  const script = [SUBTEST, suspect, passing(pass("A"), pass("A/3", { outcome }))];
  const { result } = await play(script.map((run) => ({ ...run, specs: [] })));
  expect((await report(result)).code).toBe(code);
});

it.each([
  [[], 10],
  [["failed A"], 1],
])("a confirmed failure that ends the suite, with --accept %j, exits with %i", async (accept, code) => {
  const fails = failing(failure(1_800, "A"));
  expect((await report((await play([BOTH, fails, fails, BOTH])).result, accept)).code).toBe(code);
});

it("one failure with two types is printed once", async () => {
  const baseline = { events: [event(0, 0), event(0, 0, { resource: "jobs" })] };
  const { result } = await play([baseline, FAILS, FAILS, {}, FAILS, FAILS]);
  expect(result).toMatchObject({ races: [{ delayed: "jobs", alsoDelayed: ["pods"] }], delayed: ["jobs", "pods"] });
  const timeouts = await play([baseline, failing(TIMEOUT), failing(TIMEOUT)]);
  expect((await report(timeouts.result)).stdout).toContain("with jobs or pods delayed");
});

it.each([
  [19, 0],
  [20, 1],
  [25, 2],
])("controller-runtime 0.%i gets the live read, and %i fixes for own writes", async (minorVersion, length) => {
  const { result } = await play([{ goLibrary: { name: "controller-runtime", minorVersion } }, FAILS, FAILS]);
  const ownWrites = Array.from({ length }, () =>
    expect.stringMatching(/^If the late object was written by the controller/),
  );
  expect(result.races[0].cures).toEqual([expect.stringContaining("from the API server"), ...ownWrites]);
});

it.each([
  ["require (\n\tMODULE v0.19.1\n)", 19],
  ["require MODULE v0.19.1\nreplace MODULE => example.com/fork v0.21.0", 21],
  ["require MODULE v0.19.1\nreplace MODULE => ../fork", undefined],
  ["require MODULE/tools/setup-envtest v0.19.1", undefined],
])("a package below the go.mod %j has the minor version %s", (text, minorVersion) => {
  const folder = folderOf({ "go.mod": text.replaceAll("MODULE", "sigs.k8s.io/controller-runtime") });
  expect(libraryOfPackage(`${folder}/internal/controller`).minorVersion).toBe(minorVersion);
});
