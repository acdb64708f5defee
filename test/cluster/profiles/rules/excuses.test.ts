// Each excuse with its proof, and with the one difference that ends it.
import { describe, expect, it } from "vitest";
import type { ControllerView } from "../../../../src/controllers/index.ts";
import {
  ago,
  reconciled,
  reportOf,
  changed,
  condition,
  deleted,
  lease,
  maker,
  podOf,
  QUIET,
  READY,
  type Shape,
  verdictOf,
  widget,
  widgetOperator,
  widgetRow,
  workloadOf,
} from "../../../controllers/small-dumps.ts";

const NEW = "warning NeverReconciled";
const BEHIND = "warning ChangeNotAcknowledged";

const verdictOn = (...items: readonly object[]): Promise<string> => verdictOf([...items, ...widgetOperator()]);

async function rowOf(...items: readonly object[]): Promise<ControllerView | undefined> {
  return widgetRow(await reportOf([...items, ...widgetOperator()]));
}

function untouched(count: number, created: string): readonly object[] {
  return Array.from({ length: count }, (_, index) => widget(`new-${created}-${index}`, { created, status: undefined }));
}

function working(type: string, written: string): Shape {
  return { written, status: { ...READY, conditions: [condition(type, "True", written, "Started")] } };
}

describe("work on another object", () => {
  it.each([
    ["Reconciling", "21m", 1, QUIET],
    ["Progressing", "21m", 1, NEW],
    ["Progressing", "1m", 4, QUIET],
    ["Progressing", "1m", 5, NEW],
    ["Reconciling", "1m", 5, QUIET],
    ["Reconciling", "21m", 5, NEW],
  ])("in %s, last written %s ago, with %i new objects of 20m: %s", async (type, written, count, verdict) => {
    expect(await verdictOn(widget("a"), widget("b", working(type, written)), ...untouched(count, "20m"))).toBe(verdict);
  });

  it.each([
    ["30m", QUIET],
    ["15m", NEW],
  ])("since 21m, if a third object was written %s ago: %s", async (written, verdict) => {
    const busy = widget("b", working("Reconciling", "21m"));
    expect(await verdictOn(widget("a"), widget("c", { written }), busy, ...untouched(1, "20m"))).toBe(verdict);
  });

  it.each([
    ["59m", QUIET],
    ["63m", NEW],
  ])("that continues, with a new object of %s: %s", async (created, verdict) => {
    const busy = widget("b", working("Reconciling", "5s"));
    expect(await verdictOn(widget("a"), busy, ...untouched(1, created))).toBe(verdict);
  });
});

it.each([
  ["Reconciling", QUIET],
  ["Progressing", BEHIND],
])("a change of 6m to an object that has been %s for 20m: %s", async (type, verdict) => {
  expect(await verdictOn(widget("a"), widget("b", { ...working(type, "20m"), ...changed("6m") }))).toBe(verdict);
});

it.each([
  ["6m", false],
  ["7m", true],
])("a change of 6m, whose workload the controller has changed %s ago, suggests a stopped watch: %s", async (at, is) => {
  // In these dumps, kubectl writes each spec.
  const pairs = ["a", "b"].flatMap((name) => [
    widget(name, { ...changed("6m"), manager: "kubectl" }),
    workloadOf(name, { changed: at, written: at }),
  ]);
  const row = await rowOf(...pairs, widget("c"));
  expect([row?.status, row?.why.includes("watch")]).toEqual([is ? "warning" : "info", is]);
});

describe("the grace period from a list", () => {
  type Times = readonly (readonly [created: string, written: string])[];

  it.each<readonly [string, Times, string]>([
    ["one late write", [["5h", "4h40m"]], "10m"],
    [
      "a late and a prompt write",
      [
        ["5h", "4h40m"],
        ["3h", "2h59m58s"],
      ],
      "5m",
    ],
    [
      "late writes after separate changes",
      [
        ["5h", "4h55m"],
        ["3h", "2h55m"],
      ],
      "17m",
    ],
    [
      "late writes after changes of one time",
      [
        ["5h", "4h55m"],
        ["5h", "4h55m"],
      ],
      "10m",
    ],
    [
      "late writes of one time",
      [
        ["5h", "4h40m"],
        ["5h5m", "4h40m"],
      ],
      "10m",
    ],
    [
      "late writes that differ",
      [
        ["5h", "4h55m"],
        ["3h", "2h40m"],
      ],
      "10m",
    ],
  ])("with %s, such as %j, gives a finding after %s", async (_, times, after) => {
    const siblings = times.map(([created, written], index) => widget(`old-${index}`, { created, written }));
    const verdictAfter = (age: string): Promise<string> => verdictOn(...siblings, ...untouched(1, age));
    expect([await verdictAfter(after), await verdictAfter(`${after}2s`)]).toEqual([QUIET, NEW]);
  });

  it.each([
    ["True", "Reconciled", NEW],
    ["False", "InvalidSpec", QUIET],
  ])("with a prompt Ready=%s (%s), after 6m: %s", async (status, reason, verdict) => {
    const sibling = widget("a", { status: { ...READY, conditions: [condition("Ready", status, "72h", reason)] } });
    expect(await verdictOn(sibling, ...untouched(1, "6m"))).toBe(verdict);
  });
});

describe("an object that was passed over", () => {
  it.each([
    ["kubectl", "info NeverReconciled"],
    ["rollouts", NEW],
  ])("is one, unless only the controller has changed another spec since, here %s: %s", async (manager, verdict) => {
    const managedFields = [
      { manager, time: ago("10m"), fieldsV1: { "f:spec": {} } },
      { manager: "rollouts", time: ago("10m"), subresource: "status", fieldsV1: { "f:status": {} } },
    ];
    const sibling = widget("a", { ...reconciled("10m"), metadata: { managedFields } });
    expect(await verdictOn(sibling, widget("b"), ...untouched(1, "20m"))).toBe(verdict);
  });

  it.each([
    [6, QUIET],
    [7, NEW],
  ])("excuses one new object: six of them and %i new ones are %s", async (count, verdict) => {
    expect(await verdictOn(widget("a", reconciled("5h")), ...untouched(6, "9h"), ...untouched(count, "20m"))).toBe(
      verdict,
    );
  });
});

describe("an error in an object without a spec", () => {
  const message = 'pool "b" overlaps with "a", see https://admin:hunter2secret@example.com/pools';
  const state = (since: string, shape: Shape = {}, reason = "ConfigurationError"): object =>
    maker("example.com/v1", "ConfigState")("main", {
      status: { conditions: [{ ...condition("poolsValid", "False", since, reason), message }] },
      ...shape,
    });
  const waiting = [widget("a", { written: "50h" }), ...untouched(2, "6m")];

  it("ends the grace period, and is quoted only in a step, masked", async () => {
    const row = await rowOf(...waiting, state("6m"));
    expect(row).toMatchObject({
      status: "warning",
      why: "No response to the creation of Widget shop/new-6m-0 and others since 11:54:01 UTC, and ConfigState shop/main reports poolsValid=False (ConfigurationError)",
    });
    expect(row?.finding?.next[0]?.command).toBe("kubectl -n shop describe configstates.example.com main");
    expect(row?.finding?.next[0]?.text).toContain('Read ConfigState shop/main, which says: pool "b" overlaps with "a"');
    expect(JSON.stringify(row)).not.toContain("hunter2secret");
  });

  it.each([
    ["is older than the wait", state("7m")],
    ["is in another namespace", state("6m", { metadata: { namespace: "lab" } })],
    ["may be a mistake in a spec after all", state("6m", { spec: { size: 1 } })],
    ["is none", state("6m", {}, "NoErrors")],
  ])("changes nothing if it %s", async (_, report) => {
    expect(await verdictOn(...waiting, report)).toBe(QUIET);
  });
});

describe("a change without a time", () => {
  const managedFields = [
    { manager: "kubectl", subresource: "scale", fieldsV1: { "f:spec": {} } },
    { manager: "manager", time: ago("1h"), subresource: "status", fieldsV1: { "f:status": {} } },
  ];
  const scaled = widget("a", { generation: 2, metadata: { resourceVersion: "100", managedFields } });

  it.each([
    ["101", "6m", "warning", "its workload", 359],
    ["99", "6m", "unknown", "first seen", null],
    ["101", "2h", "unknown", "first seen", null],
  ])("at version 100, with a workload at %s from %s ago, is %s", async (version, written, status, source, age) => {
    const workload = workloadOf("a", { written, metadata: { resourceVersion: version } });
    expect(await rowOf(scaled, widget("b", reconciled("5h")), workload)).toMatchObject({
      status,
      waiting: 1,
      waitingObjects: [{ name: "a", sinceSource: source, ageSeconds: age }],
    });
  });
});

const counting = (name: string, replicas: number, wanted = 2): object =>
  widget(name, { spec: { replicas: wanted }, status: { ...READY, replicas } });
const ownPods = (shape: Shape = {}): object => workloadOf("a", { written: "8m", ...shape });

describe("a count that differs from that of the workload", () => {
  const [outdated, right] = [counting("a", 1), counting("b", 2)];
  const unready = { status: { observedGeneration: 1, replicas: 2, readyReplicas: 1 } };

  it.each([
    ["for 8m", [outdated, right, ownPods()], "warning StatusOutdated"],
    ["for 6m", [outdated, right, ownPods({ written: "6m" })], QUIET],
    ["with a pod that is not ready", [outdated, right, ownPods(unready)], QUIET],
    ["in all objects", [outdated, counting("b", 1), ownPods()], QUIET],
    ["which an autoscaler has changed", [counting("a", 1, 1), right, ownPods()], QUIET],
    ["if there are two", [outdated, right, ownPods(), ownPods({ metadata: { name: "x", uid: "x" } })], QUIET],
  ])("%s", async (_, items, verdict) => {
    expect(await verdictOn(...items)).toBe(verdict);
  });
});

describe.each([1, 2])("a deletion of 5m, with generation %i of 2 acknowledged,", (observedGeneration) => {
  it.each([
    ["2s", undefined],
    ["10m", "warning"],
  ])("whose controller has only a Lease from %s ago: %s", async (renewed, severity) => {
    const object = widget("a", { ...deleted("5m", "example.com/cleanup"), status: { ...READY, observedGeneration } });
    const { failingObjects } = await reportOf([object, lease("ops/86f835c3.example.com", podOf("operator"), renewed)]);
    expect(failingObjects).toMatchObject(severity ? [{ state: severity, reason: "DeletionWaiting" }] : []);
  });
});

it.each([
  ["no reaction", [], 1],
  ["a reaction", [condition("PodScheduled", "False", "1h", "Unschedulable")], 0],
])("a pod with a volume claim and %s from the scheduler, %j, counts as %i paused", async (_, conditions, paused) => {
  const pod = maker("v1", "Pod")("a", {
    spec: { containers: [], volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] },
    status: { phase: "Pending", conditions },
  });
  const { controllers } = await reportOf([pod]);
  const row = controllers.find(({ name }) => name === "default-scheduler");
  expect(row).toMatchObject({ waiting: 0, objects: { total: 1, paused } });
});
