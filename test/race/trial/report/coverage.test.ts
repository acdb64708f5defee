// What a trial says that it has tried, and what it does for a program that is slow or needs more than the samples.
import { resources } from "stalewatch";
import { findRaces } from "stalewatch/testing";
import { describe, expect, it } from "vitest";
import { renderTrial } from "../../../../src/cli/tables/race.ts";
import { Api } from "../../../../src/race/trial/index.ts";
import { noopLog, sleep } from "../../../../src/library/base/index.ts";
import { EVERY_SECOND, JOB_SPEC, managerOf, RACES, TASK, TASKS } from "../../controllers.ts";

/** `before` runs at each start of the program, with a client of its own. */
function trial(reconcile, more = {}, before = async () => {}) {
  return findRaces({
    async program({ cluster, env, signal }) {
      const api = new Api(cluster.transport, env.clock, signal);
      await before(api, (ms) => sleep(env.clock, ms, signal));
      const withApi = (context) => reconcile(context, api);
      await managerOf(withApi, false, { cluster, env: { ...env, log: noopLog } }).run({ signal });
    },
    types: [TASKS],
    samples: [TASK],
    resource: "jobs",
    try: ["late"],
    ...more,
  });
}

const ageOf = ({ object, now }) => now() - Date.parse(object.metadata.creationTimestamp);
const createJob = ({ write }) => write.create(resources.jobs, { metadata: { name: "a" }, spec: JOB_SPEC });
const correct = async (context) =>
  void (context.cached(resources.jobs).ownedBy(context.object)[0] ?? (await createJob(context)));
const onlyStatus = async ({ object, write }) =>
  void (object.status ?? (await write.patchStatus(object, { phase: "Seen" })));

/** Has its race only in a second stage, which begins after some seconds. */
const racyAfter = (ms, firstStage) => async (context) => {
  await firstStage(context);
  return ageOf(context) < ms ? context.requeue.after(EVERY_SECOND) : await RACES.duplicate(context);
};

const withHarmlessRefusals = async (context, api) => {
  const named = { metadata: { generateName: "a-" } };
  await api.require("POST", "/api/v1/namespaces/default/configmaps?dryRun=All", named);
  await api.send("POST", "/api/v1/namespaces/default/secrets?dryRun=All", {});
  await api.send("POST", "/api/v1/namespaces/missing/events", named);
  await api.send("POST", "/api/v1/namespaces", { metadata: { name: "default" } });
  await correct(context);
};

const createSettings = ({ write }) => write.create(resources.configMaps, { metadata: { name: "a" } }).catch(() => {});

const correctAfter = (ms) => async (context) => {
  await onlyStatus(context);
  return ageOf(context) < ms ? context.requeue.after(EVERY_SECOND) : await correct(context);
};

let starts = 0;
const createCertificate = (api) =>
  api.require("POST", "/api/v1/namespaces/default/secrets", { metadata: { name: "tls" } });

describe("a pass", () => {
  it("says what the program has done, and what was left out", async () => {
    expect(renderTrial(await trial(correct))).toBe(
      [
        "No race found in 3 runs. Delayed by 1s, one at a time: jobs.batch.",
        "Without a delay, the controller created 1 jobs.batch.",
        "State that the samples reached: tasks.example.com/a: no phase and no conditions",
        "Not tried:",
        "- the delay kinds answers: another kind was chosen",
        "- delaying tasks.example.com: another type was chosen",
        "- anything after a pause of over 15s: if the controller resumes after RequeueAfter or another timer, set --settle higher than that interval",
        "The trial covers only this scenario, and cannot see effects outside the cluster.\n",
      ].join("\n"),
    );
  });

  it("names --settle only if it is not set and no race is reported", async () => {
    const pass = await trial(correct);
    const found = await trial(RACES.duplicate);
    const accepted = { ...found, races: found.races.map((race) => ({ ...race, accepted: true })) };
    const texts = [renderTrial(pass), renderTrial(accepted), renderTrial(pass, 6_000), renderTrial(found)];
    expect(texts.map((text) => text.includes("--settle"))).toEqual([true, true, false, false]);
  });

  it("ends by saying that the program has created nothing, apart from its certificate", async () => {
    expect(renderTrial(await trial(onlyStatus, { resource: "tasks" }, createCertificate))).toMatch(
      /\nThe controller did not create anything.*\n$/,
    );
  });

  it("does not compare the contents of an object that was there before", async () => {
    const result = await trial(correct, {}, (api) =>
      api.require("PATCH", "/api/v1/namespaces/default", { metadata: { labels: { [`start-${++starts}`]: "yes" } } }),
    );
    expect(result).toMatchObject({ runs: 3, unstable: [], unconfirmed: [] });
  });

  it("names the touches that a scenario replaces", async () => {
    const { races, notTried } = await trial(RACES.duplicate, { scenario: async () => {} });
    expect([races, notTried[0].what]).toEqual([[], expect.stringMatching(/^updating the samples/)]);
  });

  it("does not take a deletion in the foreground for the removal of a finalizer", async () => {
    const maps = "/api/v1/namespaces/default/configmaps";
    // The child stays only if the cache lacks the Job, but it is the garbage collector that lets its owner go.
    const reconcile = async (context, api) => {
      await correct(context).catch(() => {});
      if (!context.object.metadata.annotations || (await api.send("GET", `${maps}/child`)).status === 200) return;
      const { metadata } = await api.require("POST", maps, { metadata: { name: "owner" } });
      const isStale = context.cached(resources.jobs).ownedBy(context.object).length === 0;
      const owners = [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid: metadata.uid }];
      const root = (await api.require("GET", "/api/v1/namespaces/default")).metadata;
      const namespace = { apiVersion: "v1", kind: "Namespace", name: "default", uid: root.uid };
      const ownerReferences = [namespace, ...(isStale ? owners : [])];
      await api.require("POST", maps, { metadata: { name: "child", ownerReferences } });
      await api.require("DELETE", `${maps}/owner`, { propagationPolicy: "Foreground" });
    };
    expect(await trial(reconcile)).toMatchObject({ races: [], unconfirmed: [] });
  });

  it("does not count dry runs, Events or refused duplicates", async () => {
    const { races, exercised, notTried } = await trial(withHarmlessRefusals);
    expect([races, exercised.map(({ resource }) => resource), notTried.length]).toEqual([[], ["jobs.batch"], 2]);
  });
});

describe("the surroundings", () => {
  it.each([
    [
      "POST",
      "/api/v1/namespaces/missing/configmaps",
      /rejected every attempt to create configmaps: .*"missing" not found/,
    ],
    ["GET", "/logs", /needs GET \/logs, which the embedded API server lacks/],
  ])("that refuse %s %s end the trial", async (method, path, message) => {
    const reconcile = async (context, api) => {
      await onlyStatus(context);
      await api.send(method, path, method === "POST" ? { metadata: { name: "a" } } : undefined);
    };
    await expect(trial(reconcile, { resource: "tasks" })).rejects.toThrow(message);
  });

  it.each([
    ["GET", "/version/", undefined],
    ["POST", "/apis/coordination.k8s.io/v1/namespaces/operator/leases", { metadata: { name: "a" } }],
  ])("answer %s %s", async (method, path, body) => {
    expect(await trial(correct, {}, (api) => api.require(method, path, body))).toMatchObject({ runs: 3 });
  });
});

/** Notes in its status that it has seen its Job run, which only a late cache can miss. */
const notingTheStart = (isSticky) => async (context, api) => {
  const { object, cached, write } = context;
  const [job] = cached(resources.jobs).ownedBy(object);
  if (!job) {
    const wasRefused = await createJob(context).then(
      () => false,
      () => true,
    );
    if (wasRefused && isSticky) await write.patchStatus(object, { phase: "Lost" });
    return;
  }
  const { status } = await api.require("GET", "/apis/batch/v1/namespaces/default/jobs/a");
  if (!object.status && status.active) await write.patchStatus(object, { phase: "Started" });
};

it.each([
  ["has only missed that its Job ran", false, 0],
  ["has also taken its own Job for a duplicate", true, 1],
])("a late program that %s (%s) has %i races", async (_, isSticky, races) => {
  expect((await trial(notingTheStart(isSticky), { delayMs: 2_000 })).races).toHaveLength(races);
});

describe("time", () => {
  it("is given to a first create that comes on a timer", async () => {
    expect((await trial(racyAfter(45_000, onlyStatus))).races).toHaveLength(1);
  });

  it.each([
    [45_000, true],
    [10_000, false],
  ])("is saved by leaving out the further runs if the first create comes after %i ms: %s", async (ms, isLeftOut) => {
    const { alsoTried, notTried } = await trial(correctAfter(ms), { resource: undefined, try: undefined });
    expect(alsoTried.length === 0).toBe(isLeftOut);
    expect(notTried.some(({ reason }) => reason.includes("has to wait for a timer"))).toBe(isLeftOut);
  });

  it.each([
    ["by default", {}, 0, 1],
    ["not with a shorter settleMs", { settleMs: 2_000 }, 0, 0],
    ["with settleMs", { settleMs: 7_000 }, 0, 1],
    ["with a program that starts slowly", {}, 20_000, 1],
  ])("is given to a second stage after 5 seconds %s: %j", async (_, more, startMs, races) => {
    const result = await trial(racyAfter(5_000, createSettings), { ...more, resource: undefined }, (_api, wait) =>
      wait(startMs),
    );
    expect(result.races).toHaveLength(races);
  });

  it("is doubled for a program that has not started in time", async () => {
    let count = 0;
    expect(await trial(correct, {}, (_, wait) => wait(++count > 2 ? 45_000 : 0))).toMatchObject({
      races: [],
      runs: 4,
    });
  });

  it.each([3, 4, 5])("does not accuse a program that creates an object every %i seconds", async (seconds) => {
    let lastAt;
    const reconcile = async ({ write, now, requeue }) => {
      if (now() - lastAt >= seconds * 1_000) {
        lastAt = now();
        await write.create(resources.configMaps, { metadata: { generateName: "report-" } });
      }
      return requeue.after(EVERY_SECOND);
    };
    const result = await trial(reconcile, { resource: undefined }, async () => void (lastAt = -Infinity));
    expect(result.races).toEqual([]);
  });
});
