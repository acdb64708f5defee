// What the main loop of a trial reports while it plays its runs, and how it ends after a failure.
import { describe, expect, it } from "vitest";
import { renderTrial } from "../../../src/cli/tables/race.ts";
import { Api, runTrial } from "../../../src/race/trial/index.ts";
import { sleep, StalewatchError, VirtualClock } from "../../../src/library/base/index.ts";
import { openEmbedded } from "../../../src/testing/index.ts";

const CORE = "/api/v1/namespaces/default";
const SAMPLE = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } };
const UNKNOWN = { apiVersion: "example.com/v1", kind: "Unknown", metadata: { name: "a" } };

/** A program that watches ConfigMaps and Secrets, and calls `act` at the first ConfigMap. */
async function startProgram(transport, clock, act) {
  const watch = (type) => transport.exchange({ method: "GET", path: `${CORE}/${type}?watch=true`, headers: {} });
  const [{ body }] = [await watch("configmaps"), await watch("secrets")];
  const events = body[Symbol.asyncIterator]();
  events.next().then(
    () => act(new Api(transport, clock)),
    () => {},
  );
}

/** `act` gets a client, the description of the run and the clock. `before` gets the number of a run, and returns how the program fails to start. */
async function play(act, { before = () => undefined, signal = new AbortController().signal } = {}) {
  const clock = new VirtualClock();
  const seen = { progress: [], runs: [], races: [], notes: [], waits: [], isRunning: true };
  const setup = {
    openCluster: () => openEmbedded([], clock),
    async startProgram({ transport }) {
      const description = seen.progress.at(-1);
      const end = before(seen.runs.length + 1);
      if (!end) await startProgram(transport, clock, (api) => act(api, description, clock));
      return { end, log: () => [], output: () => [], async [Symbol.asyncDispose]() {} };
    },
    samples: [{ name: "a.yaml", objects: [SAMPLE, UNKNOWN], isUnlisted: true }],
    delayMs: 100,
    settleMs: 200,
    latenesses: ["late"],
    note: (message) => seen.notes.push(message),
    clock,
    signal,
  };
  const listener = {
    onProgress: (text) => seen.progress.push(text),
    onRun({ plan, waitedMs }, number, description) {
      seen.runs.push(`run ${number}: ${description}`);
      seen.waits.push(`${plan.purpose} ${waitedMs}`);
    },
    onRace: (type) => seen.races.push(`${type} after ${seen.runs.length} runs`),
    onInterrupt: (soFar) => (seen.soFar = soFar),
  };
  const trial = runTrial(setup, listener)
    .catch((error) => error)
    .finally(() => (seen.isRunning = false));
  while (seen.isRunning) await clock.advance(1_000);
  return { ...seen, outcome: await trial };
}

const createSecret = (api) => api.send("POST", `${CORE}/secrets`, { metadata: { generateName: "a-" } });

async function duplicates(api, description) {
  await createSecret(api);
  if (description.includes("secrets delayed")) await createSecret(api);
}

const failsFirst = (number) => (number === 1 ? { text: "exited with 1" } : undefined);

it("describes each run, announces a race once, and gives each note once", async () => {
  const { progress, runs, races, notes } = await play(duplicates, { before: failsFirst });
  expect(progress).toEqual([
    "run 1: without a delay",
    "run 2: without a delay, again, because the controller did not start",
    "run 3: without a delay, again",
    "run 4: secrets delayed by 100ms (then about 1 more run)",
    "run 5: secrets delayed by 100ms, to reproduce a difference (then about 1 more run)",
    "run 6: without a delay, for longer than the delayed runs (then about 1 more run)",
    "run 7: configmaps delayed by 100ms",
  ]);
  expect(runs).toEqual(progress.map((text) => text.split(" (")[0]));
  expect(races).toEqual(["secrets after 6 runs"]);
  expect(notes).toEqual([expect.stringContaining("skipping an object")]);
});

it("waits for a first create only until one run has had none", async () => {
  const { progress } = await play((api) => api.send("PATCH", `${CORE}/configmaps/a`, { data: { a: "b" } }));
  expect(progress.filter((text) => text.includes("nothing has been created yet"))).toEqual([
    expect.stringMatching(/^run 1:/),
  ]);
});

it("waits for a first create in each run if it comes on a timer", async () => {
  const { runs, progress } = await play(async (api, _, clock) => {
    await api.send("PATCH", `${CORE}/configmaps/a`, { data: { a: "b" } });
    await sleep(clock, 3_000);
    await createSecret(api);
  });
  expect(progress.filter((text) => text.includes("nothing has been created yet"))).toHaveLength(runs.length);
});

it("waits for the correction of a state only in a delayed run", async () => {
  const { waits } = await play(async (api, description, clock) => {
    // A value counts only with a write while an event is held.
    await createSecret(api);
    await sleep(clock, 10);
    const data = {
      late: btoa(String(description.includes("secrets delayed by 100ms ("))),
      random: btoa(description),
    };
    return api.send("POST", `${CORE}/secrets`, { metadata: { name: "a" }, data });
  });
  // Four repetitions lack the state, and the last run is that of the other type.
  expect(waits).toEqual(["baseline 0", "baseline 0", "delayed 5000", ...Array.from({ length: 5 }, () => "delayed 0")]);
});

function interruptIn(run) {
  const stop = new AbortController();
  const act = (api, description) => (description.startsWith(`run ${run}:`) ? stop.abort() : createSecret(api));
  return play(act, { signal: stop.signal });
}

describe("an interrupted trial", () => {
  it.each([
    [2, [], "delaying any type"],
    [4, ["secrets"], "delaying configmaps"],
  ])("reports in run %i what it has", async (run, delayed, what) => {
    const { soFar } = await interruptIn(run);
    expect(soFar).toMatchObject({ races: [], runs: run - 1, delayed, unfinished: { reason: "it was interrupted" } });
    expect(soFar.exercised).toEqual([{ resource: "secrets", created: 1, changed: 0, deleted: 0 }]);
    expect(soFar.notTried[0]).toEqual({ what, reason: "the trial ended early: it was interrupted" });
    expect(renderTrial(soFar)).toMatch(/^The trial is unfinished, with no race so far in \d runs?\./);
  });

  it("has no result in its first run, but passes on what there is of that", async () => {
    const { soFar, runs } = await interruptIn(1);
    expect([soFar, runs]).toEqual([undefined, ["run 1: without a delay, unfinished"]]);
  });
});

async function outcomeOf(error, isInterrupted = false) {
  const stop = new AbortController();
  const before = (number) => {
    if (number < 6) return;
    if (isInterrupted) stop.abort();
    throw error;
  };
  return (await play(duplicates, { before, signal: stop.signal })).outcome;
}

describe("a failure after a race", () => {
  const failure = new StalewatchError("RACE_CLUSTER", "etcd has exited");

  it("keeps the race if the cluster has failed", async () => {
    expect(await outcomeOf(failure)).toMatchObject({ races: [{ delayed: "secrets" }], runs: 5 });
  });

  it("marks the result as unfinished", async () => {
    expect((await outcomeOf(failure)).unfinished).toEqual({ reason: "etcd has exited", log: [] });
    expect((await play(duplicates)).outcome).not.toHaveProperty("unfinished");
  });

  it("marks the result as unfinished if the program no longer starts", async () => {
    const end = { isSuccess: false, text: "exited with code 1" };
    const { outcome } = await play(duplicates, { before: (number) => (number < 6 ? undefined : end) });
    expect(outcome.unfinished.reason).toContain(end.text);
  });

  it("is thrown if the user has interrupted the trial", async () => {
    expect(await outcomeOf(failure, true)).toBe(failure);
  });

  it("is thrown if it is a bug", async () => {
    expect(await outcomeOf(new TypeError("a bug"))).toBeInstanceOf(TypeError);
  });
});
