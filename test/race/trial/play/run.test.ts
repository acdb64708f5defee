import { describe, expect, it } from "vitest";
import { Api } from "../../../../src/race/trial/cluster/api.ts";
import { runOnce } from "../../../../src/race/trial/play/run.ts";
import { VirtualClock } from "../../../../src/library/base/index.ts";
import { openEmbedded } from "../../../../src/testing/trial-cluster.ts";

const CORE = "/api/v1/namespaces/default";
const SAMPLE = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } };
const DELAY = { lateness: "late", resource: "secrets", ms: 1_000 };
const DELAYED = { purpose: "delayed", delay: DELAY };

const create = (api) => api.send("POST", `${CORE}/secrets`, { metadata: { generateName: "s-" } });
const createInvalid = (api) => api.send("POST", `${CORE}/secrets`, { metadata: {} });
const change = (api) => api.send("PATCH", `${CORE}/configmaps/a`, { data: { seen: "yes" } });
const exec = (_, { onRefusal }) => onRefusal({ method: "POST", path: `${CORE}/pods/p/exec` }, "no exec");
const fail = (_, __, { mirror }) => (mirror.failure = new Error("connection lost"));
const createPod = (restartPolicy) => (api) =>
  api.send("POST", `${CORE}/pods`, {
    metadata: { name: "p" },
    spec: { restartPolicy, containers: [{ name: "main", image: "a" }] },
  });

/**
 * Plays a run whose program watches Secrets and takes `actions`, by the time since its start. The sample is applied at 1000.
 * A create is followed by a touch after 200 ms. A step ends 2 s after its last change, at the next multiple of 200 ms.
 */
async function play(actions, { plan, conditions, cluster, program, startProgram } = {}) {
  const clock = new VirtualClock();
  const startedAt = clock.monotonic();
  const waits: string[] = [];
  const setup = {
    openCluster: async () => ({ ...(await openEmbedded([], clock)), ...cluster }),
    async startProgram(access, direct) {
      const request = { method: "GET", path: `${CORE}/secrets?watch=true`, headers: { "user-agent": "mine" } };
      await access.transport.exchange(request);
      const api = new Api(access.transport, clock);
      for (const [ms, action] of Object.entries(actions)) clock.setTimer(() => action(api, access, direct), Number(ms));
      await startProgram?.(access, direct);
      return { log: () => ["last line"], output: () => [], [Symbol.dispose]: () => {}, ...program };
    },
    samples: [{ name: "a.yaml", objects: [SAMPLE] }],
    delayMs: DELAY.ms,
    clock,
    signal: new AbortController().signal,
  };
  const defaults = { number: 1, slowness: 1, attempt: 1, awaitsCreate: true, managedTypes: new Set() };
  const running = runOnce(
    setup,
    { scene: { name: "samples" }, purpose: "baseline", ...plan },
    { ...defaults, patienceFor: () => 0, onBreak: () => {}, onWait: (text) => waits.push(text), ...conditions },
  );
  const [run] = await Promise.all([running, clock.advance(300_000)]);
  return { ...run, waits, stepEnds: run.stepEnds.map((at) => at - startedAt) };
}

const lagsOf = ({ events }) => events.map(({ arrivedAt, deliveredAt }) => deliveredAt - arrivedAt);

describe("the record of a run", () => {
  it("has the actions of the program, and the states at the end of each step", async () => {
    const notTried = [{ what: "a webhook", reason: "none" }];
    const run = await play({ 1_100: create }, { program: { notTried } });
    expect(run.facts.map(({ kind, name, step }) => [kind, name, step?.name, step?.position])).toEqual([
      ["created", "s-*", undefined, undefined],
      ["remains", "a", "a.yaml", 0],
      ["remains", "s-*", "a.yaml", 0],
      ["remains", "s-*", "the deletion", 1],
    ]);
    expect(run).toMatchObject({ finishedSteps: [0, 1], stepEnds: [3_400, 5_400], durations: [2_300, 2_000] });
    expect(run).toMatchObject({ problem: undefined, waitedMs: 0, hasWaitedForTimer: false, waits: [], notTried });
    expect(run).toMatchObject({ headers: { "user-agent": "mine" }, watched: new Map([["secrets", true]]) });
  });

  it.each([
    [undefined, { isEmbedded: false, lacks: undefined }],
    [(log) => `what ${log[0]} names`, { isEmbedded: true, lacks: "what last line names" }],
  ])("says whether the cluster is embedded, and what it lacks: %#", async (lacks, expected) => {
    expect(await play({ 1_100: create }, { cluster: { lacks } })).toMatchObject(expected);
  });

  it("has the requests that the proxy has refused", async () => {
    const { refusals } = await play({ 1_100: create, 1_200: exec });
    expect(refusals).toMatchObject([{ subject: "pods/exec", status: 405, message: "no exec" }]);
  });

  it.each([
    ["baseline", { kind: "idle" }],
    ["control", { kind: "idle" }],
    ["delayed", undefined],
  ])("of the purpose %s without a write has the problem %j", async (purpose, problem) => {
    const run = await play({}, { plan: { purpose, delay: DELAY }, conditions: { awaitsCreate: false } });
    expect(run.problem).toEqual(problem);
  });

  it("has the end of the program as its problem, and as a fact", async () => {
    const run = await play({}, { program: { end: { text: "has exited" } } });
    expect(run).toMatchObject({ problem: { kind: "ended" }, facts: [{ kind: "crashed" }], finishedSteps: [] });
  });
});

describe("a run", () => {
  it.each([
    ["delayed", [1_000]],
    ["control", [0]],
  ])("of the purpose %s delays events by %j", async (purpose, lags) => {
    expect(lagsOf(await play({ 1_100: create }, { plan: { purpose, delay: DELAY } }))).toEqual(lags);
  });

  it("lets each step last as long as the plan asks", async () => {
    const { durations } = await play({ 1_200: create }, { plan: { leastDurations: [5_000, 3_000] } });
    expect(durations).toEqual([5_000, 3_000]);
  });

  it.each([
    [false, "Running"],
    [true, "Pending"],
  ])("in a cluster that is shared: %s leaves a pod with restartPolicy Never %s", async (isShared, expected) => {
    let phase;
    const read = async (api) => (phase = (await api.require("GET", `${CORE}/pods/p`)).status.phase);
    await play({ 1_100: createPod("Never"), 3_000: read }, { cluster: { isShared } });
    expect(phase).toBe(expected);
  });

  it.each([
    [false, 201, ["other"]],
    [true, 404, []],
  ])("in a cluster that is shared: %s returns %i for a Lease in a new namespace, and mirrors %j", async (...row) => {
    const [isShared, ...expected] = row;
    const seen = [];
    const elsewhere = async (api, _, { mirror }) => {
      const metadata = { name: "other" };
      const lease = await api.send("POST", "/apis/coordination.k8s.io/v1/namespaces/other/leases", { metadata });
      await api.send("POST", "/api/v1/namespaces/kube-system/secrets", { metadata });
      await create(api);
      const names = [...mirror.entries.values()].map(({ object }) => object.metadata.name);
      seen.push(
        lease.status,
        names.filter((name) => name === "other"),
      );
    };
    await play({ 1_100: elsewhere }, { cluster: { isShared } });
    expect(seen).toEqual(expected);
  });

  it("rejects with an error of the cluster", async () => {
    await expect(play({ 100: fail })).rejects.toThrow("connection lost");
  });

  it("ends the requests of the program before it stops the program", async () => {
    let transport;
    let outcome;
    const stop = async () => (outcome = await create(new Api(transport, new VirtualClock())).catch(({ name }) => name));
    const startProgram = (access) => ({ transport } = access);
    await play({ 1_100: create }, { startProgram, program: { [Symbol.asyncDispose]: stop } });
    expect(outcome).toBe("AbortError");
  });

  it("ends its own requests if the program cannot start", async () => {
    let api;
    const startProgram = (_, direct) => {
      ({ api } = direct);
      throw new Error("no such file");
    };
    await expect(play({}, { startProgram })).rejects.toThrow("no such file");
    await expect(create(api)).rejects.toMatchObject({ name: "AbortError" });
  });
});

describe("the step of the last sample", () => {
  const TIMER = ["nothing has been created yet, so waiting up to 1m5s for a timer"];

  it.each([
    ["a create that follows a change", { 1_100: change, 2_100: create }, 4_600, 2_500, false, []],
    ["a first write that takes long", { 15_100: create }, 17_400, 2_300, false, []],
    ["a create that is refused", { 5_100: createInvalid }, 5_400, 200, false, []],
    ["a create after a pause", { 1_100: change, 10_100: create }, 12_400, 2_300, false, TIMER],
    ["a create from a timer", { 1_100: change, 20_100: create }, 22_400, 2_300, true, TIMER],
    ["a timer for 65 s", { 1_100: change }, 68_400, 200, false, TIMER],
  ])("waits for %s, and its duration begins there", async (_, actions, ...expected) => {
    const { stepEnds, durations, hasWaitedForTimer, waits } = await play(actions);
    expect([stepEnds[0], durations[0], hasWaitedForTimer, waits]).toEqual(expected);
  });

  it("begins its duration at the first of several creates", async () => {
    const { stepEnds, durations } = await play({ 1_050: change, 1_100: create, 1_150: create });
    expect(stepEnds[0] - durations[0]).toBe(1_100);
  });

  it.each([
    [1, { 1_100: change }, 3_200],
    [1, {}, 16_200],
    [2, {}, 32_200],
  ])("with slowness %i waits only for a write once a run has had no create: %#", async (slowness, actions, end) => {
    const { stepEnds, waits } = await play(actions, { conditions: { awaitsCreate: false, slowness } });
    expect([stepEnds[0], waits]).toEqual([end, []]);
  });
});
/** The baseline has two Secrets. The first step would end at 4200. */
const awaitingSecret = (patienceMs) => ({
  plan: DELAYED,
  conditions: {
    patienceFor: ({ facts }) =>
      facts.filter(({ kind, resource }) => kind === "remains" && resource === "secrets").length < 2 ? patienceMs : 0,
  },
});

describe("a state that differs", () => {
  it("is given time without the delay, which returns in the next step", async () => {
    const run = await play({ 1_100: create, 6_100: create, 9_100: create }, awaitingSecret(5_000));
    expect(run).toMatchObject({ waitedMs: 2_000, stepEnds: [8_400, 12_200], waits: [] });
    expect(lagsOf(run)).toEqual([1_000, 0, 1_000]);
  });

  it.each([
    [5_000, []],
    [10_000, ["the state differs, so waiting up to 10s for a retry"]],
  ])("is given %i ms only once if that does not correct it", async (waitedMs, waits) => {
    const run = await play({ 1_100: create }, awaitingSecret(waitedMs));
    expect(run).toMatchObject({ waitedMs, stepEnds: [4_400 + waitedMs, 6_600 + waitedMs], waits });
  });
});

it.each([
  [["created"], 13_400],
  [["created", "deleted"], 61_400],
])("a control that awaits %j, and creates after 10 s, ends its step of a minute at %i", async (awaited, endsAt) => {
  const plan = { purpose: "control", leastDurations: [60_000], awaited: [awaited] };
  const conditions = { awaitsCreate: false, deviationsIn: ({ facts }) => facts.map(({ kind }) => kind) };
  const { stepEnds } = await play({ 1_100: change, 11_100: create }, { plan, conditions });
  expect(stepEnds[0]).toBe(endsAt);
});
