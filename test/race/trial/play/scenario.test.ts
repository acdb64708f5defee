import { describe, expect, it } from "vitest";
import { Scenario } from "../../../../src/race/trial/play/scenario.ts";
import { sleep, VirtualClock } from "../../../../src/library/base/index.ts";

const PODS = { group: "", version: "v1", resource: "pods" };
const STEP_MS = 5_000;

/** A sample such as `Task/a`, whose name is also its UID and its path. */
function appliedOf(text) {
  const [kind, name] = text.split("/");
  return { type: { group: "", kind, resource: `${kind.toLowerCase()}s` }, uid: name, path: name };
}

/**
 * Plays a scenario in which each step lasts 5 s after its change, and each other wait 1 s. `writes` are those of the program, by time.
 * `refusals` says how often an action such as `delete a` is refused. Returns the actions with their times.
 */
async function play({ objects = ["Task/a"], guarded = [], writes = {}, refusals = {}, ...options } = {}) {
  const { scene = { name: "samples" }, files = ["a.yaml"], slowness = 1, delayMs = 1_000, script } = options;
  const clock = new VirtualClock();
  const stop = new AbortController();
  const startedAt = clock.monotonic();
  const log: string[] = [];
  const steps = [];
  /** Returns whether the action is refused. */
  const act = (action) => {
    log.push(`${clock.monotonic() - startedAt} ${action}`);
    return action in refusals && refusals[action]-- > 0;
  };
  const applied = objects.map(appliedOf);
  const samples = {
    applied,
    custom: applied.filter(({ type }) => type.kind.endsWith("Task")),
    apply: async () => {},
    touch: async (number) => {
      if (act(`touch ${number}`)) throw new Error("connection lost");
    },
    raiseGeneration: async ({ path }) => !act(`raise ${path}`),
    delete: async ({ path }) => (act(`delete ${path.split("/").at(-1)}`) ? "in use" : undefined),
    createAgain: async (sample) => (act(`create ${sample.path}`) ? "taken" : { ...sample, uid: `${sample.uid}2` }),
  };
  const removedAt = options.isStuck ? undefined : 1n;
  const mirror = {
    entries: new Map(applied.map(({ uid }) => [uid, { hadFinalizer: guarded.includes(uid), removedAt }])),
  };
  const listeners = [];
  const recorder = { writes: [], onWrite: (listener) => listeners.push(listener), transportFor: (actor) => actor };
  for (const [ms, text] of Object.entries(writes)) {
    const [verb, resource, name, actor = "program"] = text.split(/[ /]/);
    clock.setTimer(() => {
      const write = { actor, verb, resource, name, uid: name };
      const metadata = { name, generateName: options.generateNames?.[name] };
      mirror.entries.set(name, { type: PODS, object: { metadata }, deletedAt: verb === "deleted" ? 1n : undefined });
      recorder.writes.push(write);
      for (const listener of listeners) listener(write);
    }, Number(ms));
  }
  const pace = {
    slowness,
    settle: () => sleep(clock, 1_000),
    awaitQuiet: () => sleep(clock, 1_000),
    until: async (isDone) => isDone() || (await sleep(clock, 1_000)),
  };
  const step = async (name, change, completesSamples) => {
    steps.push(completesSamples ? `${name}, then work` : name);
    await change();
    await sleep(clock, STEP_MS);
  };
  const startScenario =
    script &&
    (async ({ transport, namespace }) => {
      act(`start as ${transport} in ${namespace}`);
      return { ...script, log: () => ["last line"], [Symbol.dispose]: () => act("stop") };
    });
  const setup = { samples: files.map((name) => ({ name })), startScenario, delayMs, clock, signal: stop.signal };
  const scenario = new Scenario({ setup, scene, number: 7, namespace: "shop", mirror, recorder, samples, pace, step });
  clock.setTimer(() => stop.abort(), options.endsAt ?? 60_000);
  const [problem] = await Promise.all([
    scenario.play().catch((error) => error.problem ?? error),
    clock.advance(60_000),
  ]);
  const only = (verb) => log.filter((line) => line.split(" ")[1] === verb);
  const { notTried, shortLives } = scenario;
  return { notTried, shortLives, log, only, steps, problem, failure: mirror.failure };
}

const COMPETITION = { name: "competition", child: "pods" };
const compete = (writes, options = {}) => play({ scene: COMPETITION, writes, ...options });
const SUCCESS = { end: { isSuccess: true } };

describe("the steps", () => {
  it.each([
    [{ files: ["a.yaml", "b.yaml"] }, ["a.yaml", "b.yaml, then work", "the deletion"]],
    [{ objects: ["Namespace/a"] }, ["a.yaml, then work"]],
    [{ script: SUCCESS }, ["a.yaml", "the scenario, then work", "the deletion"]],
    [{ scene: COMPETITION }, ["a.yaml, then work", "the deletion of a child and its replacement"]],
  ])("with %j are %j", async (options, steps) => {
    expect(await play(options)).toMatchObject({ steps, problem: undefined });
  });
});

describe("a script", () => {
  it("replaces the touches and the early deletion of a copy", async () => {
    const { log, notTried } = await play({ script: SUCCESS, guarded: ["a"], writes: { 100: "created pods/p" } });
    expect(log).toEqual(["5000 start as scenario in shop", "5000 stop", "10000 delete a"]);
    expect(notTried).toMatchObject([{ reason: "--scenario replaces both steps, so also run a trial without it" }]);
  });

  it.each([
    [{ isSuccess: false, text: "has exited with 1" }, "has exited with 1", "5000 stop"],
    [undefined, "did not finish within 10m", "6000 stop"],
  ])("with the end %j ends the run", async (end, text, stop) => {
    const { problem, log } = await play({ script: { end } });
    expect([problem, log.at(-1)]).toEqual([{ kind: "scenario", text, log: ["last line"] }, stop]);
  });
});

describe("the samples are touched", () => {
  it.each([
    ["after a create", { 100: "created pods/p" }, [300]],
    ["after a deletion", { 100: "deleted pods/p" }, [300]],
    ["not after a change", { 100: "changed pods/p" }, []],
    ["not after a write of the scenario", { 100: "created pods/p scenario" }, []],
    ["once for writes that are close together", { 100: "created pods/p", 250: "created pods/q" }, [300]],
    [
      "at most five times per step",
      Object.fromEntries([100, 400, 700, 1_000, 1_300, 1_600, 5_100].map((ms) => [ms, `created pods/p${ms}`])),
      [300, 600, 900, 1_200, 1_500, 5_300],
    ],
  ])("%s", async (_, writes, times) => {
    expect((await play({ writes })).only("touch")).toEqual(times.map((ms) => `${ms} touch 7`));
  });

  it.each([
    ["later on a slow machine", { slowness: 2 }, ["500 touch 7"]],
    ["within half of the delay", { delayMs: 100 }, ["150 touch 7"]],
    ["not after the end of the run", { endsAt: 200 }, []],
  ])("%s", async (_, options, touches) => {
    expect((await play({ writes: { 100: "created pods/p" }, ...options })).only("touch")).toEqual(touches);
  });

  it("in the background, where an error ends the run", async () => {
    const { failure } = await play({ writes: { 100: "created pods/p" }, refusals: { "touch 7": 1 } });
    expect(failure).toEqual(new Error("connection lost"));
  });
});

describe("the generation of each custom sample", () => {
  const RAISING = { name: "samples", raisesGeneration: true };
  const OF_PODS = { ...RAISING, child: "pods" };

  it.each([
    ["is raised after any write if there is no main child", RAISING, { 100: "changed tasks/t" }, [300]],
    ["is raised after the create of a main child", OF_PODS, { 100: "created pods/p" }, [300]],
    ["stays after the change of a main child", OF_PODS, { 100: "changed pods/p" }, []],
    ["stays after the create of another child", OF_PODS, { 100: "created secrets/s" }, []],
    ["is raised once per file", RAISING, { 100: "created pods/p", 900: "created pods/q" }, [300]],
    ["stays after the last file", RAISING, { 5_100: "created pods/p" }, []],
    ["stays in other scenes", { name: "samples" }, { 100: "created pods/p" }, []],
  ])("%s", async (_, scene, writes, times) => {
    const { only, notTried } = await play({ objects: ["Task/a", "Secret/b"], scene, writes });
    expect([only("raise"), notTried]).toEqual([times.map((ms) => `${ms} raise a`), []]);
  });

  it("stays after the end of the run", async () => {
    expect((await play({ scene: RAISING, writes: { 100: "created pods/p" }, endsAt: 200 })).only("raise")).toEqual([]);
  });

  it("is listed as not tried if the field is dropped", async () => {
    const { notTried } = await play({ scene: RAISING, writes: { 100: "created pods/p" }, refusals: { "raise a": 1 } });
    expect(notTried).toMatchObject([{ what: "incrementing the generation of a Task" }]);
  });
});

describe("the deletion", () => {
  it("goes from the last sample to the first, and leaves namespaces", async () => {
    const { log } = await play({ objects: ["Namespace/n", "Task/a", "Secret/b"] });
    expect(log).toEqual(["5000 delete b", "5000 delete a"]);
  });

  it("begins with the samples that have a finalizer, one by one", async () => {
    const { log } = await play({
      objects: ["Task/a", "Task/b", "Secret/c", "Secret/d"],
      guarded: ["a", "b"],
      isStuck: true,
    });
    expect(log).toEqual(["5000 delete b", "6000 delete a", "7000 delete d", "7000 delete c"]);
  });

  it.each([
    [1, []],
    [2, [{ what: "deleting secrets", reason: "it was rejected: in use" }]],
  ])("that is refused %i times is repeated once, after the others", async (times, notTried) => {
    expect(await play({ objects: ["Task/a", "Secret/b"], refusals: { "delete b": times } })).toMatchObject({
      log: ["5000 delete b", "5000 delete a", "6000 delete b"],
      notTried,
    });
  });
});

describe("a deleted sample with a finalizer", () => {
  it.each([
    ["created pods/p", 6_300],
    ["changed pods/p", 7_000],
    ["created pods/p scenario", 7_000],
  ])("is recreated and deleted once more, without a touch, after `%s` at %i", async (write, ms) => {
    const { log, shortLives } = await play({ guarded: ["a"], writes: { 100: "changed tasks/t", 6_100: write } });
    expect(log).toEqual(["5000 delete a", "6000 create a", `${ms} delete a`]);
    expect(shortLives).toEqual([{ owner: "a2", from: 1, to: 2 }]);
  });

  it("is recreated only if it is the first of its kind", async () => {
    const { only } = await play({ objects: ["Task/a", "Task/b", "Task/c", "Secret/d"], guarded: ["b", "c", "d"] });
    expect(only("create")).toEqual(["6000 create d", "10000 create b"]);
  });

  it.each([
    ["after a script", { script: SUCCESS }, 0],
    ["in the scene that recreates all samples", { scene: { name: "second-life" } }, 1],
  ])("has no short life %s", async (_, options, creates) => {
    const { only, shortLives } = await play({ guarded: ["a"], ...options });
    expect([only("create").length, shortLives]).toEqual([creates, []]);
  });

  it.each([
    [{ refusals: { "create a": 1 } }, "taken"],
    [{ isStuck: true }, "it was not removed"],
  ])("is listed as not tried with %j", async (options, reason) => {
    const { only, notTried } = await play({ guarded: ["a"], ...options });
    expect(notTried).toEqual([{ what: "deleting a Task while its children are being created", reason }]);
    expect(only("delete")).toEqual(["5000 delete a"]);
  });
});

describe("the competition", () => {
  it.each([
    ["the first child by name", { 100: "created pods/q", 200: "created pods/p" }, "p"],
    ["no child that is gone", { 100: "created pods/q", 200: "created pods/p", 300: "deleted pods/p" }, "q"],
    ["no child of another type", { 100: "created pods/q", 200: "created secrets/p" }, "q"],
    ["no sample", { 100: "created pods/q", 200: "created pods/p scenario" }, "q"],
    ["no object that the controller has only changed", { 100: "created pods/q", 200: "changed pods/p" }, "q"],
  ])("deletes %s", async (_, writes, name) => {
    const { only, notTried } = await compete(writes);
    expect([only("delete"), notTried]).toEqual([[`5000 delete ${name}`], []]);
  });

  it("ignores the generated part of a name", async () => {
    const generateNames = { "p-z": "p-", "p-b-b": "p-b-" };
    const { only } = await compete({ 100: "created pods/p-b-b", 200: "created pods/p-z" }, { generateNames });
    expect(only("delete")).toEqual(["5000 delete p-z"]);
  });

  it.each([
    ["after half of the delay", { 5_100: "created pods/q" }, {}, ["5600 delete q"]],
    ["after at most a second", { 5_100: "created pods/q" }, { delayMs: 10_000 }, ["6100 delete q"]],
    ["only once", { 5_100: "created pods/q", 5_200: "created pods/r" }, {}, ["5600 delete q"]],
    ["only if it is of the same type", { 5_100: "created secrets/q" }, {}, []],
    ["only in the same step", { 10_100: "created pods/q" }, {}, []],
    ["not after the end of the run", { 5_100: "created pods/q" }, { endsAt: 5_200 }, []],
  ])("deletes the successor %s", async (_, writes, options, deletions) => {
    const { only } = await compete({ 100: "created pods/p", ...writes }, options);
    expect(only("delete")).toEqual(["5000 delete p", ...deletions]);
  });

  it("lists what it cannot try without a child", async () => {
    const { notTried } = await compete({}, { objects: ["Secret/a"] });
    expect(notTried.map(({ what }) => what)).toEqual(["deleting a child"]);
  });
});
