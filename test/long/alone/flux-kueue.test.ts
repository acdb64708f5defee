// Two sidecars see the same faults, one with the built-in profiles and one without. Both must notify.
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { describeReal, eventually, pause } from "../../real/harness/index.ts";
import { timeRepository, whenSlowIsReady } from "./flux-kueue/flux.ts";
import { Observer } from "./flux-kueue/observer.ts";
import { type Operator, WAIT } from "./flux-kueue/operator.ts";
import { Stage, stageTools } from "./flux-kueue/stage.ts";

/** Covers a lease or an interval with its timeout, the threshold, and the delay of a notification. */
const OBSERVED_MS = 150_000;
/** How much longer a missing notification may take on a busy machine. */
const GRACE_MS = 60_000;
const SETUP_MS = 900_000;

const ALL = ["kueue", "kustomize-controller", "source-controller"];

interface Fault {
  readonly state: "frozen" | "stopped";
  readonly of: readonly string[];
  readonly changes: boolean;
  /** The programs that leave a trace. */
  readonly notifies: readonly string[];
  /** Without profiles, a program that still runs has a notification for each of these types instead. */
  readonly types?: readonly string[];
}

const FAULTS: Readonly<Record<string, Fault>> = {
  // The other two write nothing unless something changes.
  "frozen, without changes": {
    state: "frozen",
    of: ALL,
    changes: false,
    notifies: ["kustomize-controller"],
    types: ["kustomization"],
  },
  "frozen, with changes": {
    state: "frozen",
    of: ALL,
    changes: true,
    notifies: ALL,
    types: ["clusterqueue", "gitrepository", "kustomization", "workload"],
  },
  "stopped, without changes": { state: "stopped", of: ALL, changes: false, notifies: ALL },
  "stopped, with changes": { state: "stopped", of: ALL, changes: true, notifies: ALL },
  // kustomize-controller then waits for artifacts, which is not its fault.
  "only source-controller stopped": {
    state: "stopped",
    of: ["source-controller"],
    changes: false,
    notifies: ["source-controller"],
  },
};

describeReal("Flux and Kueue", [...stageTools, "prometheus", "prometheus-alertmanager"], () => {
  const stack = new AsyncDisposableStack();
  const stage = stack.use(new Stage());
  let profiled: Observer;
  let general: Observer;

  const expectLife = async (isAlive: (operator: Operator) => boolean): Promise<void> => {
    for (const operator of stage.operators) {
      const lives = isAlive(operator);
      expect(await operator.signsOfLife(), operator.program.name).toEqual({
        runs: lives,
        leads: lives,
        isAvailable: lives,
      });
    }
  };
  const record = async (name: string): Promise<void> => {
    for (const [title, observer] of Object.entries({ "with profiles": profiled, "without profiles": general })) {
      expect(await observer.isScraped()).toBe(true);
      const lines = [...observer.alerts().map(({ text }) => text), ...(await observer.problems())];
      console.log([`${name}, ${title}:`, ...lines].join("\n  "));
    }
  };

  beforeAll(async () => {
    await stage.start();
    profiled = stack.use(await Observer.start(stage, { profiles: true }));
    general = stack.use(await Observer.start(stage, { profiles: false }));
  }, SETUP_MS);

  beforeEach(async () => {
    await stage.recover();
    for (const { program } of stage.operators) await program.retry?.(stage.cluster);
    await stage.ask();
    await stage.whenReconciled();
    const isQuiet = async (): Promise<true> => {
      expect([await profiled.problems(), await general.problems()]).toEqual([[], []]);
      return true;
    };
    await eventually("the problems of the last fault have ended", isQuiet, WAIT);
    await Promise.all([profiled.listen(), general.listen()]);
  }, SETUP_MS);

  afterAll(() => stack.disposeAsync());

  test("healthy, with failing, suspended, slow and queued objects: no notification", async () => {
    for (const { program } of stage.operators) await program.disturb?.(stage.cluster);
    await stage.ask();
    const problems = new Set<string>();
    for (const end = performance.now() + OBSERVED_MS; performance.now() < end; await pause(2_000))
      for (const problem of await profiled.problems()) problems.add(problem.replaceAll(/\b(\d+[ms])+\b/g, "…"));
    await stage.whenReconciled();
    await expectLife(() => true);
    await record("healthy");
    expect.soft([...problems]).toEqual([]);
    expect.soft(profiled.alerts()).toEqual([]);
    // General rules must be quiet for a healthy program that they do not know.
    expect.soft(general.alerts()).toEqual([]);
  });

  test("the time until Ready agrees with the test's own clock", async () => {
    await whenSlowIsReady(stage.cluster);
    await pause(2_000);
    const [secondsBefore, countBefore] = await profiled.timeUntilReady("GitRepository");
    const own = await timeRepository(stage.cluster, stage.gitUrl);
    await pause(2_000);
    const [seconds, count] = await profiled.timeUntilReady("GitRepository");
    console.log(`until Ready: ${own.join(" s and ")} s by the test, ${seconds - secondsBefore} s in the histogram`);
    expect(count - countBefore).toBe(own.length);
    expect(Math.abs(seconds - secondsBefore - own.reduce((a, b) => a + b))).toBeLessThan(2);
  });

  test.for(Object.entries(FAULTS))(
    "%s: one notification for each program that leaves a trace",
    async ([name, fault]) => {
      const faulty = stage.operators.filter(({ program }) => fault.of.includes(program.name));
      for (const operator of faulty) {
        if (fault.state === "frozen") operator.freeze();
        else await operator.stop();
      }
      if (fault.changes) await stage.ask();
      await pause(OBSERVED_MS);
      const { notifies, types = notifies } = fault;
      const isComplete = (): boolean => hasNotified(profiled, notifies) && hasNotified(general, types);
      for (const end = performance.now() + GRACE_MS; !isComplete() && performance.now() < end;) await pause(1_000);

      await expectLife((operator) => fault.state === "frozen" || !faulty.includes(operator));
      if (fault.changes) for (const operator of faulty) expect(await stage.allReconcile(operator)).not.toContain(true);
      await record(name);
      // The team whose Jobs Kueue ignores hears of that too.
      const ofJobs = types.includes("workload") ? ["StalewatchJobsBlocked"] : [];
      expect.soft(subjectsOf(profiled)).toEqual([...ofJobs, ...notifies]);
      expect.soft(subjectsOf(general)).toEqual([...ofJobs, ...types]);
      // Without a profile, silence alone must not page.
      const severities = new Set(general.alerts().map(({ severity }) => severity));
      expect.soft([...severities]).toEqual([fault.state === "frozen" ? "warning" : "critical"]);
    },
  );
});

function subjectsOf(observer: Observer): string[] {
  return observer
    .alerts()
    .map(({ about }) => about)
    .toSorted();
}

function hasNotified(observer: Observer, subjects: readonly string[]): boolean {
  return subjects.every((subject) => subjectsOf(observer).includes(subject));
}
