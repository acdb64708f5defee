// What is read about a controller, and when. A sidecar must list little while its controllers are healthy.
import { describe, expect, it } from "vitest";
import { gatherEvidence, type TypeState } from "../../../src/controllers/causes/gather.ts";
import { evidenceInRoles } from "../../../src/controllers/causes/roles.ts";
import type { ControllerRow } from "../../../src/controllers/row.ts";
import type { WantedLog } from "../../../src/cluster/logs/index.ts";
import type { Digest } from "../../../src/cluster/profiles/index.ts";
import {
  ago,
  commandsOf,
  contextOf,
  denial,
  detailsOf,
  digest,
  factsOf,
  forbidden,
  kindsOf,
  logOf,
  metricsOf,
  NOW,
  objectsOf,
  processOf,
  RUNNING_LOG,
  timestamp,
  wait,
  warning,
  workload,
} from "./facts.ts";

const POD = {
  metadata: { name: "pod-1", namespace: "ops" },
  spec: { nodeName: "node-1", containers: [{ name: "manager" }] },
  status: {
    phase: "Running",
    containerStatuses: [{ name: "manager", ready: true, state: { running: { startedAt: timestamp("1h") } } }],
  },
};

interface Scene extends Partial<Omit<TypeState, "objects">> {
  readonly objects?: readonly Digest[];
  readonly process?: object;
  readonly row?: object;
  readonly context?: object;
}

/** The row also has a second, healthy type, with the latest reconcile. */
function gather({ objects = [], waits = [], problems = [], process, row, context }: Scene) {
  const examined = [
    { objects: objectsOf(objects), waits, problems },
    { objects: objectsOf([], { lastTraceAt: ago("5m") }), waits: [], problems: [] },
  ];
  const details = detailsOf({ pods: [POD], events: [warning({ message: forbidden(), about: "shop/refused" })] });
  const wanted: WantedLog[] = [];
  const whole = {
    name: "widgets",
    program: "widget-operator",
    byType: examined.map((one) => one.objects),
    process: processOf(process),
    ...row,
  } as ControllerRow;
  const onWantedLog = (one: WantedLog): number => wanted.push(one);
  return {
    ...gatherEvidence(whole, examined, contextOf({ details, onWantedLog, ...context })),
    lists: details.lists,
    wanted,
  };
}

const PODS = "pods ops app=widgets";
const EVENTS = "Events of Widget";
const WITH_LOGS = { logs: { logOf: () => logOf() } };
const REFUSED = digest("shop/a", { refusal: denial() });
const statusFrom = (age: string): Scene => ({ process: { workload: workload({ statusWrite: { at: ago(age) } }) } });
const failing = (key: string): Scene => ({
  objects: [digest(key, { state: "failing", statusWrite: { at: ago("5m") } })],
});

it.each<[string, Scene, readonly string[], boolean?]>([
  ["a healthy controller", {}, []],
  ["a healthy controller whose log is followed", { context: WITH_LOGS }, [`${PODS} (routine)`], false],
  ["a controller that the user has named", { context: { inspection: { named: new Set(["widgets"]) } } }, [PODS], true],
  ["a controller that the user has not named", { context: { inspection: { named: new Set(["other"]) } } }, []],
  ["a wait of 10s", { waits: [wait("shop/a", "10s")] }, [PODS, EVENTS], true],
  ["a wait of 9s", { waits: [wait("shop/a", "9s")] }, []],
  ["a wait that is a remark", { waits: [wait("shop/a", "1h", { isRemark: true })] }, []],
  ["a warning", { problems: [{ severity: "info" }, { severity: "warning" }] }, [PODS], true],
  ["a problem of severity info", { problems: [{ severity: "info" }] }, []],
  [
    "a refusal in a condition that is not selected",
    { objects: [REFUSED], context: { isSelected: () => false } },
    [PODS],
    true,
  ],
  ["a process that has stopped", { process: { stoppedAt: NOW } }, [PODS], true],
  ["a type that is gone", { row: { lostType: "widgets.example.com" } }, [PODS], true],
  ["a workload whose status changed less than 10m ago", statusFrom("9m59s"), [PODS], false],
  ["a workload whose status changed 10m ago", statusFrom("10m"), []],
  ["a failing object", failing("shop/a"), [EVENTS]],
  ["a failing object with a refusal in an Event", failing("shop/refused"), [EVENTS, PODS], true],
])("lists only what it needs for %s", (_, scene, expected, isTroubled) => {
  const { lists, wanted } = gather(scene);
  expect(lists).toEqual(expected);
  expect(wanted.map((one) => one.isTroubled)).toEqual(isTroubled === undefined ? [] : [isTroubled]);
});

it("searches the log for the names of the 20 oldest waits", () => {
  const newestFirst = Array.from({ length: 21 }, (_, index) => wait(`shop/${index}`, `${index + 1}m`));
  const changes = Array.from({ length: 20 }, (_, index) => ({ name: `${20 - index}`, at: ago(`${21 - index}m`) }));
  expect(gather({ waits: newestFirst }).wanted).toEqual([
    { namespace: "ops", log: RUNNING_LOG, startedAt: ago("1h"), changes, isTroubled: true },
  ]);
});

it("has the log that was read, and the latest reconcile of all types", () => {
  expect(gather({ context: WITH_LOGS }).program).toMatchObject({ log: logOf(), lastReconcileAt: ago("5m") });
});

it("has no log without a pod", () => {
  expect(gather({ context: WITH_LOGS, process: { workload: undefined } }).program.log).toBeUndefined();
});

it.each([
  ["that were read", metricsOf(), {}, metricsOf()],
  ["that could not be read", "timeout", {}, undefined],
  ["of an unknown workload", metricsOf(), { workload: undefined }, undefined],
])("has only usable metrics, given some %s", (_, metrics, process, expected) => {
  expect(gather({ process, context: { inspection: { named: new Set(), metrics } } }).program.metrics).toEqual(expected);
});

it("does not explain a process that has stopped with a refusal in a condition", () => {
  expect(kindsOf(gather({ objects: [REFUSED] }).evidence)).toEqual(["quoted-refusal"]);
  expect(gather({ objects: [REFUSED], process: { stoppedAt: NOW } }).evidence).toEqual([]);
});

const written = (age: string, isToStatus = true): Digest =>
  digest(`shop/${age}`, { statusWrite: { at: ago(age), isToStatus, managers: "widget-operator" } });
const evidenceOf = (
  links: object,
  objects: readonly Digest[],
  waits: readonly object[] = [],
): ReturnType<typeof evidenceInRoles> =>
  evidenceInRoles(factsOf({ byType: [objectsOf(objects, { lastStatusAt: ago("1h") })], waits }), contextOf({ links }));

describe("a status that can no longer be written", () => {
  const TYPE = "example.com/Widget";

  it.each([
    [[], "1h"],
    [[wait("shop/a", "10m")], "10m"],
  ])("for lack of a permission raises a finding since the last write or the first wait (%#)", (waits, age) => {
    const statusRights = { grants: [], types: { [TYPE]: { resource: "widgets", watchers: ["ops/widget-operator"] } } };
    expect(evidenceOf({ types: {}, statusRights }, [written("1h")], waits)).toMatchObject([
      {
        kind: "lost-right",
        report: { source: "roles", refusal: { resource: "widgets/status" } },
        alone: { since: ago(age) },
      },
    ]);
  });

  it.each([
    ["the last write went to a subresource that is gone", true, true, [written("2h", false), written("1h")]],
    ["the last write went to the object", false, true, [written("2h"), written("1h", false)]],
    ["the subresource still exists", false, false, [written("1h")]],
  ])("is blamed on the CRD if %s: %s", (_, expected, lacksSubresource, objects) => {
    const found = evidenceOf({ types: { [TYPE]: { lacksSubresource } } }, objects);
    expect(found.map(({ kind, explanation }) => [kind, ...commandsOf(explanation)])).toEqual(
      expected ? [["lost-subresource", "kubectl get crd widgets.example.com -o yaml"]] : [],
    );
  });
});
