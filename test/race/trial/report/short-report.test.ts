// How the report of a race stays short, and what it begins with.
import { describe, expect, it } from "vitest";
import { renderRaces, renderTrial } from "../../../../src/cli/tables/race.ts";
import { summarizeLine } from "../../../../src/formats/log-lines/index.ts";
import { Baseline } from "../../../../src/race/trial/judge/baseline.ts";
import { byHarm, describeHarm } from "../../../../src/race/trial/report/harm.ts";
import { lineAt } from "../../../../src/race/trial/report/log-evidence.ts";
import { created, record, state, times, write } from "../../recorded-runs.ts";

const change = (sentAt, ...fields) => write("changed", "tasks", { sentAt, fields, version: `v${sentAt}` });
const ofTask = (kind, more) => state(kind, { resource: "tasks", write: change(900), ...more });
const more = (fact) => ({ fact, expected: 0, actual: 1 });
const less = (fact) => ({ fact: { ...fact, write: undefined }, expected: 1, actual: 0 });
const runWith = (status, failed, isSample = true) =>
  record({ facts: [ofTask("remains", { isSample, state: { status, message: "no disk", failed } })] });

const ERROR = more(ofTask("status", { status: "phase=Error" }));
const UNREADY = less(ofTask("status", { status: "Ready=True" }));
const MARK = more(state("key", { field: "annotation a" }));
const EXTRA = more(created("pods"));
const LEFT = more(state("remains"));

describe("the harm", () => {
  it.each([
    ["a failed sample before an extra object", [MARK, EXTRA, ERROR], runWith([], true), ERROR],
    ["an extra object before another status", [MARK, ERROR, EXTRA], runWith([], false), EXTRA],
    ["the status of a sample before what remains", [MARK, LEFT, UNREADY], runWith([], false), UNREADY],
    ["what remains before the status of a child", [MARK, UNREADY, LEFT], runWith([], true, false), LEFT],
    ["what a status has before what it lacks", [UNREADY, ERROR], runWith([], false), ERROR],
  ])("is %s", (_, deviations, run, expected) => {
    expect(byHarm(deviations, run)[0]).toBe(expected);
  });

  it.each([
    [ERROR, ["phase=Error"], 'after a.yaml, tasks/a has phase=Error: "no disk"'],
    [UNREADY, ["Ready=False"], 'after a.yaml, tasks/a lacks Ready=True, and has Ready=False: "no disk"'],
  ])("has the message of the sample: %#", (deviation, status, text) => {
    expect(describeHarm(deviation, runWith(status, true))).toBe(text);
  });
});

it.each([
  [[0, 0], 1],
  [[0, 1, 0], 0],
  [[1, 1], 0],
])("a quoted duplicate after baseline runs with %j is %i differences", (counts, expected) => {
  const quote = state("status", { status: "refused-duplicate" });
  const baseline = new Baseline(counts.map((count) => record({ facts: times(count, quote) })));
  expect(baseline.deviationsOf(record({ facts: times(2, quote) }))).toHaveLength(expected);
});

const OWN_FRAME = "\t/src/internal/pods.go:41";
const LIBRARY_FRAME = "\t/go/pkg/mod/sigs.k8s.io/controller-runtime@v0.24.1/pkg/controller.go:474";

it.each([
  ['{"level":"error","msg":"Cannot create","error":"taken","caller":"internal/pods.go:41","a":1}', []],
  ['{"level":"ERROR","source":{"file":"/src/internal/pods.go","line":41},"msg":"Cannot create","err":"taken"}', []],
  [JSON.stringify({ level: "error", msg: "Cannot create", error: "taken", stacktrace: `a\n${OWN_FRAME}` }), []],
  ['time=now level=error msg="Cannot create" err=taken caller=internal/pods.go:41 a=1', []],
  ['E0101 10:00:00.000000       1 internal/pods.go:41] "Cannot create" err="taken" pod="a"', []],
  ['2026-01-01T10:00:00Z\tERROR\tpods\tinternal/pods.go:41\tCannot create\t{"error": "taken", "a": 1}', []],
  ['2026-01-01T10:00:00Z\tERROR\tCannot create\t{"error": "taken"}', [LIBRARY_FRAME, OWN_FRAME]],
])("%s is summarized as its message, its error and its source", (line, stack) => {
  expect(summarizeLine(line, stack)).toBe("error: Cannot create: taken (internal/pods.go:41)");
});

it.each([
  ['{"level":"info","msg":"Dialing","source":"db.example.com"}', [], "Dialing"],
  ['2026-01-01T10:00:00Z\tERROR\tFailed\t{"error": "taken"}', [LIBRARY_FRAME], "error: Failed: taken"],
  ["10:00:00 WARN a plain\tline", [], "WARN a plain\tline"],
])("%s has no source", (line, stack, summary) => {
  expect(summarizeLine(line, stack)).toBe(summary);
});

it.each([
  [[850, 950, 1_005, 1_050], "line 1005"],
  [[850, 1_050, 1_060], "line 1050"],
  [[850, 1_200], undefined],
])("of the lines at %j, the one at a write from 1000 to 1010 is %j", (moments, text) => {
  const log = moments.map((at) => ({ at, text: `line ${at}` }));
  expect(lineAt({ sentAt: 1_000, respondedAt: 1_010 }, log)?.text).toBe(text);
});

const many = (count, make) => Array.from({ length: count }, (_, index) => make(index));

describe("the text", () => {
  const RACE = {
    delayed: "pods",
    lateness: "late",
    scenario: "samples",
    harm: "harm",
    cause: "cause",
    differences: many(30, (index) => ({ kind: "status", title: `status ${index}`, message: `state ${index}` })),
    timeline: many(9, (seconds) => ({ seconds, text: "moment" })),
    logged: times(3, "line"),
    cures: many(4, (index) => `cure ${index}`),
    log: [],
    command: "stalewatch race",
  };

  it("of one race has at most 40 lines, however much the result has", () => {
    const result = {
      races: [RACE],
      runs: 30,
      delaySeconds: 1,
      pauseSeconds: 7,
      delayed: ["pods"],
      alsoTried: times(20, "attempt"),
      unconfirmed: times(20, "seen"),
      exercised: times(20, { resource: "pods", created: 1, changed: 1, deleted: 1 }),
      samples: times(20, { resource: "tasks", name: "a", status: [], message: "" }),
      lastingErrors: times(3, "error"),
      notTried: times(20, { what: "a", reason: "b" }),
    };
    const text = renderRaces([RACE], 1_000, { color: false }) + renderTrial(result);
    expect(text.trimEnd().split("\n").length).toBeLessThanOrEqual(40);
    expect(text).toContain("Not tried: a: b (and 19 more, which -o json has)");
  });

  it("of several races has each fix once", () => {
    expect(renderRaces([RACE, RACE], 1_000, { color: false }).match(/cure 0/g)).toHaveLength(1);
  });
});
