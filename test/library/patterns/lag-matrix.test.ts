// Combines all states of a Job and its marks with all combinations of stale caches.
import { describe, expect, test } from "vitest";
import { type ObjectMeta, resources } from "../../../src/library/kube/index.ts";
import { Rig } from "../controller/rig.ts";
import { MachineCluster, FINALIZER, MachineController, machines, RESTORE } from "./machines.ts";

const { jobs } = resources;
/** The stale caches: none, that of Jobs, that of machines, or both. */
const STALE = ["none", "jobs", "machines", "both"] as const;
type Stale = (typeof STALE)[number];

const OWNED: Partial<ObjectMeta> = {
  ownerReferences: [{ apiVersion: "cluster.x-k8s.io/v1beta1", kind: "Machine", name: "m", uid: "u", controller: true }],
};

interface Scenario {
  readonly name: string;
  /** Metadata of the machine. By default, it has an owner. */
  readonly metadata?: Partial<ObjectMeta>;
  readonly paused?: boolean;
  /** Changes that reach all caches. */
  readonly cached?: (machineCluster: MachineCluster) => void;
  /** Later changes, which the stale caches miss. */
  readonly missed?: (machineCluster: MachineCluster) => void;
  /** Changes between the reads of the reconcile and its first patch. */
  readonly meanwhile?: (machineCluster: MachineCluster) => void;
  /** Result of the reconcile for each combination of stale caches. */
  readonly results: readonly [none: string, jobs: string, machines: string, both: string];
  /** Combinations in which a controller without the guard does harm. */
  readonly harm: readonly Stale[];
  /** Defaults to: a Job is running, and some of its marks are missing. */
  readonly isHarmed?: (cell: Cell) => boolean;
}

const ACTIVE = "ActiveJobRequeue";
const LAG = "LagRequeue";
const DONE = "done";

function announceJob(machineCluster: MachineCluster): void {
  machineCluster.lease("j1");
  machineCluster.mark();
}

function createJob(machineCluster: MachineCluster): void {
  machineCluster.job("j1");
  machineCluster.nameActiveJob("j1");
}

function startJob(machineCluster: MachineCluster): void {
  announceJob(machineCluster);
  createJob(machineCluster);
}

function replace(machineCluster: MachineCluster): void {
  machineCluster.rig.cluster.objects.patch(machines, "shop/m", { metadata: { finalizers: null } });
  machineCluster.delete();
  machineCluster.machine("m", { metadata: OWNED });
  startJob(machineCluster);
}

const scenarios: readonly Scenario[] = [
  { name: "a new Job", missed: startJob, results: [ACTIVE, LAG, ACTIVE, DONE], harm: ["jobs"] },
  { name: "a new Job without a lease", missed: createJob, results: [ACTIVE, LAG, ACTIVE, DONE], harm: ["jobs"] },
  {
    name: "a new Job, only block-move is cached",
    cached: announceJob,
    missed: createJob,
    results: [ACTIVE, LAG, ACTIVE, LAG],
    harm: ["jobs", "both"],
  },
  {
    name: "a new Job, but activeJob was never written",
    cached: announceJob,
    missed: (machineCluster) => machineCluster.job("j1"),
    results: [ACTIVE, LAG, ACTIVE, LAG],
    harm: ["jobs", "both"],
  },
  {
    name: "a Job of another object holds the lease",
    cached: (machineCluster) => void machineCluster.machine("other"),
    missed: (machineCluster) => {
      machineCluster.lease("o1");
      machineCluster.job("o1", "other");
      machineCluster.mark();
    },
    results: [DONE, DONE, DONE, DONE],
    harm: [],
  },
  {
    name: "a new Job that has finished",
    missed: (machineCluster) => {
      startJob(machineCluster);
      machineCluster.finish("j1");
    },
    results: [DONE, LAG, DONE, DONE],
    harm: [],
  },
  {
    name: "a cached Job that has finished",
    cached: startJob,
    missed: (machineCluster) => machineCluster.finish("j1"),
    results: [DONE, ACTIVE, DONE, ACTIVE],
    harm: [],
  },
  {
    name: "a missing Job, within the grace period",
    missed: (machineCluster) => {
      machineCluster.lease("j1", { secondsAgo: 10 });
      machineCluster.mark();
      machineCluster.nameActiveJob("j1");
    },
    results: [DONE, DONE, DONE, DONE],
    harm: [],
  },
  {
    name: "a missing Job, after the grace period",
    missed: (machineCluster) => {
      machineCluster.lease("j1", { secondsAgo: 61 });
      machineCluster.mark();
      machineCluster.nameActiveJob("j1");
    },
    results: [DONE, DONE, DONE, DONE],
    harm: [],
  },
  { name: "paused", paused: true, missed: startJob, results: [ACTIVE, LAG, ACTIVE, DONE], harm: ["jobs"] },
  {
    name: "paused, only block-move is cached",
    paused: true,
    cached: announceJob,
    missed: (machineCluster) => machineCluster.job("j1"),
    results: [ACTIVE, LAG, ACTIVE, LAG],
    harm: ["jobs", "both"],
  },
  {
    name: "deleted",
    missed: (machineCluster) => {
      startJob(machineCluster);
      machineCluster.delete();
    },
    results: [ACTIVE, LAG, ACTIVE, DONE],
    harm: ["jobs"],
  },
  {
    name: "deleted, but activeJob was never written",
    cached: (machineCluster) => {
      machineCluster.lease("j1");
      machineCluster.delete();
    },
    missed: (machineCluster) => machineCluster.job("j1"),
    results: [ACTIVE, LAG, ACTIVE, LAG],
    harm: ["jobs", "both"],
  },
  {
    name: "deleted without a running Job",
    missed: (machineCluster) => machineCluster.delete(),
    results: [DONE, DONE, DONE, DONE],
    harm: [],
  },
  {
    name: "deleted while a pod is terminating",
    cached: (machineCluster) => machineCluster.delete(),
    missed: (machineCluster) => {
      machineCluster.lease("j1");
      machineCluster.job("j1");
      machineCluster.pod("j1");
      machineCluster.finish("j1");
    },
    results: [LAG, LAG, LAG, LAG],
    harm: ["none", "jobs", "machines", "both"],
  },
  {
    name: "deleted while a Job of another object holds the lease",
    cached: (machineCluster) => machineCluster.delete(),
    missed: (machineCluster) => {
      machineCluster.lease("o1");
      machineCluster.job("o1", "other");
    },
    results: [LAG, LAG, LAG, LAG],
    harm: [],
  },
  {
    name: "deleted before the holder of the lease is created",
    cached: (machineCluster) => machineCluster.delete(),
    missed: (machineCluster) => machineCluster.lease("j1", { secondsAgo: 10 }),
    results: [LAG, LAG, LAG, LAG],
    harm: [],
  },
  {
    name: "an annotation that changes before its removal",
    cached: (machineCluster) => machineCluster.mark(RESTORE, "1"),
    missed: (machineCluster) => machineCluster.mark(RESTORE, "2"),
    results: [DONE, DONE, LAG, LAG],
    harm: ["machines", "both"],
    // The second value is removed by a reconcile that saw the first one.
    isHarmed: ({ rig, machine }) =>
      rig.cluster.objects.get(machines, "shop/m")?.metadata.annotations?.[RESTORE] !== "2" &&
      machine.objects[0]?.metadata.annotations?.[RESTORE] !== "2",
  },
  {
    name: "recreated",
    cached: (machineCluster) => machineCluster.mark(),
    missed: replace,
    results: [ACTIVE, LAG, ACTIVE, LAG],
    harm: ["jobs", "both"],
  },
  {
    name: "recreated between read and patch",
    cached: (machineCluster) => machineCluster.mark(),
    meanwhile: replace,
    results: [LAG, LAG, LAG, LAG],
    harm: ["none", "jobs", "machines", "both"],
  },
  {
    name: "a new Job between read and patch",
    cached: (machineCluster) => machineCluster.mark(),
    meanwhile: startJob,
    results: [LAG, LAG, LAG, LAG],
    harm: ["none", "jobs", "machines", "both"],
  },
  {
    name: "deleted without an owner while a Job is running",
    metadata: {},
    missed: (machineCluster) => {
      startJob(machineCluster);
      machineCluster.delete();
    },
    results: [ACTIVE, LAG, ACTIVE, DONE],
    harm: ["jobs"],
  },
  {
    name: "deleted without an owner while the lease is held",
    metadata: {},
    cached: (machineCluster) => machineCluster.delete(),
    missed: (machineCluster) => machineCluster.lease("j1", { secondsAgo: 10 }),
    results: [LAG, LAG, LAG, LAG],
    harm: [],
  },
  {
    name: "deleted without an owner and without a running Job",
    metadata: {},
    missed: (machineCluster) => machineCluster.delete(),
    results: [DONE, DONE, DONE, DONE],
    harm: [],
  },
];

interface Cell extends AsyncDisposable {
  readonly rig: Rig;
  readonly machineCluster: MachineCluster;
  readonly machine: MachineController;
  /** The marks at the start of the reconcile. */
  readonly before: readonly string[];
}

/** Plays a scenario up to the end of the first reconcile. */
async function play(scenario: Scenario, stale: Stale, guarded: boolean): Promise<Cell> {
  const rig = await Rig.make();
  const machineCluster = new MachineCluster(rig);
  machineCluster.machine("m", { spec: { paused: scenario.paused ?? false }, metadata: scenario.metadata ?? OWNED });
  scenario.cached?.(machineCluster);
  const machine = new MachineController(guarded ? { rig } : { rig, guarded });
  await rig.run(machine.controller);
  if (stale === "jobs" || stale === "both") rig.cluster.faults.delay(jobs, 3_600_000);
  if (stale === "machines" || stale === "both") rig.cluster.faults.delay(machines, 3_600_000);
  scenario.missed?.(machineCluster);
  await rig.settle(1_000);
  const slow =
    scenario.meanwhile &&
    rig.cluster.faults.slowRequests({ match: { resource: "terraformmachines", verb: "patch" }, ms: 100 });
  const marked = machineCluster.marks();
  await machine.start();
  scenario.meanwhile?.(machineCluster);
  slow?.stop();
  const before = scenario.meanwhile ? machineCluster.marks() : marked;
  await rig.settle(scenario.meanwhile ? 100 : 0);
  return { rig, machineCluster, machine, before, [Symbol.asyncDispose]: () => rig[Symbol.asyncDispose]() };
}

function isHarmed(scenario: Scenario, cell: Cell): boolean {
  if (scenario.isHarmed) return scenario.isHarmed(cell);
  const { machineCluster, before } = cell;
  return machineCluster.isBusy() && machineCluster.marks().join() !== before.join();
}

describe.each(scenarios)("$name", (scenario) => {
  describe.each(STALE.map((stale, nth) => ({ stale, result: scenario.results[nth] ?? "" })))(
    "stale caches: $stale",
    ({ stale, result }) => {
      test(`returns ${result}, and removes the marks only after the Job has ended`, async () => {
        await using cell = await play(scenario, stale, true);
        const { rig, machineCluster, machine, before } = cell;
        expect(machine.results[0]).toBe(result);
        const wasBusy = machineCluster.isBusy();
        if (wasBusy) expect(machineCluster.marks()).toEqual(before);
        if (result === LAG || result === ACTIVE) expect(machineCluster.marks()).toEqual(before);
        if (result === DONE && stale === "none" && !wasBusy) expectCleared(machineCluster);

        rig.cluster.faults.delay(jobs, 0);
        rig.cluster.faults.delay(machines, 0);
        await rig.settle(6_000);
        if (wasBusy) expect(machineCluster.marks()).toEqual(before);
        machineCluster.finishAll();
        await rig.settle(75_000);
        expectCleared(machineCluster);
      });

      const harms = scenario.harm.includes(stale);
      test(`without the guard, it does ${harms ? "harm" : "no harm"}`, async () => {
        await using cell = await play(scenario, stale, false);
        expect(isHarmed(scenario, cell)).toBe(harms);
      });
    },
  );
});

/** There are no marks, and a deleted machine no longer exists. */
function expectCleared(machineCluster: MachineCluster): void {
  const machine = machineCluster.rig.cluster.objects.get(machines, "shop/m");
  expect(machineCluster.marks()).toEqual(machine === undefined ? [] : ["finalizer"]);
  expect(machine?.metadata.deletionTimestamp).toBeUndefined();
  if (machine) expect(machine.metadata.finalizers).toEqual([FINALIZER]);
}
