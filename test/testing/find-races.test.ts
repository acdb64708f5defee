import { Controller, KubeClient, Manager, type ReconcileContext, resources } from "stalewatch";
import { findRaces, type FindRacesOptions, type RaceResult } from "stalewatch/testing";
import { describe, expect, it, vi } from "vitest";
import { noopLog, sleep } from "../../src/library/base/index.ts";
import { EVERY_SECOND, JOB_SPEC, managerOf, RACES, type Reconcile, TASK, TASKS, tasks } from "../race/controllers.ts";

function trial(reconcile: Reconcile, hasGate: boolean, more: Partial<FindRacesOptions> = {}): Promise<RaceResult> {
  return findRaces({
    program: ({ cluster, env, signal }) =>
      managerOf(reconcile, hasGate, { cluster, env: { ...env, log: noopLog } }).run({ signal }),
    types: [TASKS],
    samples: [TASK],
    ...more,
  });
}

function differencesOf({ races }: RaceResult): readonly string[] {
  return races.flatMap(({ delayed, differences }) => differences.map(({ message }) => `${delayed}: ${message}`));
}

function createJob({ write }: Pick<ReconcileContext, "write">, name: string): Promise<unknown> {
  return write.create(resources.jobs, { metadata: { name }, spec: JOB_SPEC });
}

const fixedName: Reconcile = async (context) => {
  if (context.cached(resources.jobs).ownedBy(context.object).length === 0) await createJob(context, "a");
};

/** With late Tasks, it waits for its own first write, and so never sees the first generation. */
const jobPerGeneration: Reconcile = async (context) => {
  const { object, cached, write } = context;
  const name = `${object.metadata.name}-${object.metadata.generation}`;
  if (!object.status?.phase) await write.patchStatus(object, { phase: "Pending" });
  else if (!cached(resources.jobs).get(`default/${name}`)) await createJob(context, name);
};

it("neither accuses a controller that runs one Job per generation, nor logs the end of its runs", async () => {
  using warn = vi.spyOn(console, "warn");
  const program: FindRacesOptions["program"] = ({ signal, ...run }) =>
    managerOf(jobPerGeneration, true, run).run({ signal });
  expect(differencesOf(await trial(jobPerGeneration, true, { program, resource: "tasks" }))).toEqual([]);
  expect(warn).not.toHaveBeenCalled();
});

/** Takes the generation that it has handled from a write's response, which may already have the next one. */
const missesLastGeneration: Reconcile = async (context) => {
  const { object, cached, write } = context;
  const name = `${object.metadata.name}-${object.metadata.generation}`;
  if (object.status?.phase === `Ran${object.metadata.generation}`) return;
  if (!cached(resources.jobs).get(`default/${name}`)) await createJob(context, name);
  const stored = await write.patchStatus(object, { phase: "Running" });
  await write.patchStatus(stored, { phase: `Ran${stored.metadata.generation}` });
};

it("accuses a controller that runs the first generation's Job, but not the last one's", async () => {
  expect(differencesOf(await trial(missesLastGeneration, true, { resource: "tasks" }))).toEqual([
    "tasks.example.com: after sample 1, remaining jobs.batch/a-2: 0 instead of 1",
  ]);
});

const marksFailure =
  (recovers: boolean): Reconcile =>
  async (context) => {
    const { object, cached, write, now } = context;
    const phase = object.status?.phase;
    const [job] = cached(resources.jobs).ownedBy(object);
    const mayRecover = recovers && now() - Date.parse(object.metadata.creationTimestamp ?? "") > 20_000;
    if (phase === undefined) {
      await createJob(context, "a");
      await write.patchStatus(object, { phase: "Running" });
    } else if (phase === "Failed" && !mayRecover) {
      throw new Error("is tried again with backoff");
    } else if (!job || job.status.succeeded) {
      await write.patchStatus(object, { phase: job ? "Done" : "Failed" });
    }
  };

/** It starts again unless its cache shows its write within half a second. */
const needsFreshCache: Reconcile = async ({ object, write, now }) => {
  const { phase = "" } = object.status ?? {};
  if (phase === "Done") return;
  const isFresh = now() - Number(phase) < 500;
  await write.patchStatus(object, { phase: isFresh ? "Done" : String(now()) });
};

const needsSettings: Reconcile = async ({ object, live, write }) => {
  const { deletionTimestamp, finalizers } = object.metadata;
  if (finalizers && !deletionTimestamp) return;
  if (deletionTimestamp && !(await live.get(resources.configMaps, { namespace: "default", name: "settings" }))) return;
  const body = { metadata: { finalizers: deletionTimestamp ? null : ["example.com/a"] } };
  await write.patch(tasks, object.metadata, { type: "merge", body });
};

const heartbeat: Reconcile = async (context) => {
  const { object, write, now, requeue } = context;
  const annotations = { seen: new Date(Math.floor(now() / 1_000) * 1_000).toISOString() };
  await fixedName(context);
  await write.patch(tasks, object.metadata, { type: "merge", body: { metadata: { annotations } } });
  return requeue.after(EVERY_SECOND);
};

const crashing: FindRacesOptions["program"] = ({ cluster, env, signal }) => {
  const crash = Promise.withResolvers<never>();
  const created = new Set<string>();
  const reconcile: Reconcile = async (context) => {
    if (context.cached(resources.jobs).ownedBy(context.object).length > 0) return;
    if (created.has(context.key)) return crash.reject(new Error("nil pointer"));
    await createJob(context, "a");
    created.add(context.key);
  };
  const manager = managerOf(reconcile, false, { cluster, env: { ...env, log: noopLog } });
  return Promise.race([manager.run({ signal }), crash.promise]);
};

const createAndTouch: FindRacesOptions["scenario"] = async ({ cluster, env }) => {
  const client = new KubeClient({ transport: cluster.transport, env });
  const { metadata } = await client.create(tasks, { metadata: { name: "a", namespace: "default" } });
  await sleep(env.clock, 100);
  await client.patch(tasks, metadata, { type: "merge", body: { metadata: { labels: { touched: "yes" } } } });
};

const idle: Reconcile = () => Promise.resolve();
const prolific: Reconcile = async ({ write }) => {
  const create = () => write.create(resources.configMaps, { metadata: { generateName: "a-" } });
  for (;;) await create();
};
const restless: Reconcile = async ({ object, write, now, requeue }) => {
  const labels = { second: String(Math.floor(now() / 1_000)) };
  await write.patch(tasks, object.metadata, { type: "merge", body: { metadata: { labels } } });
  return requeue.after(EVERY_SECOND);
};

describe("findRaces", () => {
  it.each([
    ["duplicate", expect.stringMatching(/^jobs.batch: created jobs.batch\/a-\*: \d instead of 1$/)],
    ["finalizer", "jobs.batch: let tasks.example.com/a go while one of its children was still there: jobs.batch/a"],
    ["twice", "tasks.example.com: created jobs.batch/a: 2 instead of 1"],
  ] as const)("finds the race %s, and none with the gate", async (name, difference) => {
    expect(differencesOf(await trial(RACES[name], false))[0]).toEqual(difference);
    expect(await trial(RACES[name], true)).toEqual({
      races: [],
      delaySeconds: 1,
      delayed: ["jobs.batch", "tasks.example.com"],
      unchanged: [],
      unstable: [],
      unconfirmed: [],
      alsoTried: expect.arrayContaining([expect.stringMatching(/^responses to writes of jobs.batch/)]),
      runs: expect.toSatisfy((runs: number) => runs === 13 || runs === 14),
      exercised: expect.arrayContaining([expect.objectContaining({ resource: "jobs.batch" })]),
      samples: [expect.objectContaining({ name: "a", failed: false })],
      lastingErrors: [],
      provesNothing: false,
      notTried: name === "twice" ? [expect.objectContaining({ what: "deleting a child" })] : [],
    });
  });

  it.each([
    [true, 1],
    [false, 0],
  ])("for a finalizer that deletes a child, and waits until it is gone (%s), finds %i races", async (waits, races) => {
    const deleting: Reconcile = async (context) => {
      const { object, cached, write } = context;
      if (!object.metadata.deletionTimestamp) return await RACES.finalizer(context);
      const jobs = cached(resources.jobs).ownedBy(object);
      for (const { metadata } of jobs)
        await write.delete(resources.jobs, metadata, { propagationPolicy: "Background" });
      if (waits && jobs.length > 0) return undefined;
      return await RACES.finalizer({ ...context, cached: () => ({ ownedBy: () => [] }) });
    };
    expect((await trial(deleting, false, { resource: "jobs", try: ["late"] })).races).toHaveLength(races);
  });

  it("reports for an early finalizer that the trial deleted the owner early", async () => {
    const [race] = (await trial(RACES.finalizer, false, { resource: "jobs", try: ["late"] })).races;
    expect(race?.harm).toContain("The trial deleted the owner just after");
    expect(race?.cause).toMatch(/^the controller changed tasks.example.com\/a \(metadata.finalizers\), while/);
    expect(race?.timeline.map(({ text }) => text)).toContain(
      "the watch reported that the scenario deleted tasks.example.com/a",
    );
  });

  it("reports how it came about, and what helps", async () => {
    const { races } = await trial(RACES.duplicate, false, { resource: "jobs", delayMs: 3_000 });
    const [first] = /a-\w+$/.exec(races[0]?.timeline[0]?.text ?? "") ?? [];
    expect(races[0]?.timeline).toEqual([
      { seconds: 0, text: `the controller created jobs.batch/${first}` },
      { seconds: 0.2, text: "the watch reported that the scenario touched tasks.example.com/a" },
      {
        seconds: 0.2,
        text: expect.stringMatching(/^before that was delivered, the controller created jobs.batch\/a-/),
      },
      { seconds: 3, text: `the watch delivered jobs.batch/${first}` },
    ]);
    expect(races[0]?.cures.join("\n")).toMatch(/gate[^]*fixed name/);
  });

  it("takes a refused duplicate as no harm", async () => {
    expect(differencesOf(await trial(fixedName, false))).toEqual([]);
  });

  it("counts objects together whose names the program makes up", async () => {
    let serial = 0;
    const reconcile: Reconcile = async (context) => {
      if (context.cached(resources.jobs).ownedBy(context.object).length === 0) await createJob(context, `n${++serial}`);
    };
    expect(differencesOf(await trial(reconcile, false))[0]).toMatch(/created jobs.batch\/\*: \d instead of 1/);
    expect(differencesOf(await trial(reconcile, true))).toEqual([]);
  });

  describe("with a Task that is marked as failed because its Job seems to be missing", () => {
    it("reports the final state", async () => {
      expect(differencesOf(await trial(marksFailure(false), false, { resource: "jobs" }))).toEqual([
        "jobs.batch: after sample 1, tasks.example.com/a lacks phase=Done",
        "jobs.batch: after sample 1, tasks.example.com/a has phase=Failed",
      ]);
    });

    it("waits for a program that corrects it later", async () => {
      expect(differencesOf(await trial(marksFailure(true), false, { resource: "jobs" }))).toEqual([]);
    });
  });

  it("takes a program as correct that gets no further only while events are late", async () => {
    expect(differencesOf(await trial(needsFreshCache, false, { resource: "tasks" }))).toEqual([]);
  });

  it("does not count the children of a child that is restored for a deleted owner", async () => {
    const program: FindRacesOptions["program"] = ({ cluster, env, signal }) => {
      const options = { cluster, env: { ...env, log: noopLog } };
      const children = new Controller("children", {
        for: resources.jobs,
        reconcile: ({ write, object }) =>
          write.create(resources.configMaps, { metadata: { name: object.metadata.uid } }).then(
            () => {},
            () => {},
          ),
      });
      return Promise.all([
        managerOf(fixedName, true, options).run({ signal }),
        new Manager({ controllers: [children], ...options }).run({ signal }),
      ]);
    };
    expect(differencesOf(await trial(fixedName, true, { program, resource: "tasks" }))).toEqual([]);
  });

  it("leaves an object that a finalizer needs until that has run", async () => {
    const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" } };
    expect(differencesOf(await trial(needsSettings, true, { samples: [TASK, settings], resource: "tasks" }))).toEqual(
      [],
    );
    expect(differencesOf(await trial(needsSettings, true, { samples: [settings, TASK], resource: "tasks" }))).toEqual(
      [],
    );
  });

  it("takes a heartbeat that changes only a time as settled", async () => {
    expect(differencesOf(await trial(heartbeat, true))).toEqual([]);
  });

  it("sets aside what differs between runs without a delay", async () => {
    const runs = new Set<AbortSignal>();
    const result = await findRaces({
      program: ({ cluster, env, signal }) => {
        const isOdd = runs.add(signal).size % 2 === 1;
        const reconcile: Reconcile = async (context) => {
          await fixedName(context);
          if (isOdd) await context.write.create(resources.configMaps, { metadata: { name: "a" } });
        };
        return managerOf(reconcile, true, { cluster, env: { ...env, log: noopLog } }).run({ signal });
      },
      types: [TASKS],
      samples: [TASK],
    });
    expect(result).toMatchObject({ races: [], unstable: ["created configmaps/*", "remaining configmaps/*"] });
  });

  it("does not count a difference that it cannot repeat", async () => {
    let runs = 0;
    const program: FindRacesOptions["program"] = ({ cluster, env, signal }) =>
      managerOf(RACES.duplicate, ++runs !== 3, { cluster, env: { ...env, log: noopLog } }).run({ signal });
    expect(await trial(RACES.duplicate, true, { program, resource: "jobs" })).toMatchObject({
      races: [],
      unconfirmed: [expect.stringContaining("created jobs.batch/a-*")],
    });
  });

  it("finds a crash that happens only with a delay", async () => {
    const result = await trial(fixedName, false, { program: crashing, scenario: createAndTouch, samples: [] });
    expect(differencesOf(result)).toEqual(["jobs.batch: the controller has failed (nil pointer)"]);
  });

  it("changes an object with a second sample, and removes the fields that it lacks", async () => {
    const seen = new Set<string>();
    const reconcile: Reconcile = async (context) => {
      seen.add(JSON.stringify(context.object.metadata.labels));
      await fixedName(context);
    };
    const samples = [{ a: "1" }, { b: "2" }].map((labels) => ({ ...TASK, metadata: { name: "a", labels } }));
    await trial(reconcile, true, { samples, resource: "jobs" });
    expect([...seen]).toEqual(['{"a":"1"}', '{"b":"2"}']);
  });

  describe("proves nothing", () => {
    it.each<[string, Reconcile, Partial<FindRacesOptions>, RegExp]>([
      ["writes nothing", idle, {}, /did not write anything/],
      ["creates without end", prolific, {}, /limit of 500 created objects/],
      ["never settles", restless, {}, /never settles/],
      [
        "does not start",
        idle,
        { program: () => Promise.reject(new Error("no flag")) },
        /no flag.*before its first request/,
      ],
      ["does not connect", idle, { program: ({ env, signal }) => sleep(env.clock, 3_600_000, signal) }, /no request/],
      ["does not watch the type", fixedName, { resource: "pods" }, /does not watch pods.*it watches jobs.batch, tasks/],
      [
        "writes nothing whose response could be late",
        fixedName,
        { resource: "tasks", try: ["answers"] },
        /does not write any tasks/,
      ],
      [
        "has a scenario that fails",
        fixedName,
        { scenario: () => Promise.reject(new Error("typo")) },
        /scenario has failed \(typo\)/,
      ],
    ])("if the program %s", async (_, reconcile, more, message) => {
      await expect(trial(reconcile, true, more)).rejects.toMatchObject({
        code: "RACE_INCONCLUSIVE",
        message: expect.stringMatching(message),
      });
    });

    it.each([
      [{ ...TASK, kind: "Other" }, /does not serve the Other of example.com\/v1 in sample 1/],
      [{ apiVersion: "batch/v1", kind: "Job", metadata: { name: "a" } }, /rejected the Job in sample 1/],
    ])("if a sample is refused", async (sample, message) => {
      await expect(trial(fixedName, true, { samples: [sample] })).rejects.toMatchObject({
        code: "RACE_SAMPLE",
        message: expect.stringMatching(message),
      });
    });
  });
});

/** Each Task claims the same ConfigMap twice a second, unless it has it already. */
const claimsSettings: Reconcile = async ({ object, live, write, requeue }) => {
  const { name, deletionTimestamp, finalizers } = object.metadata;
  if (!finalizers || deletionTimestamp) {
    const body = { metadata: { finalizers: deletionTimestamp ? null : ["example.com/a"] } };
    return void (await write.patch(tasks, object.metadata, { type: "merge", body }));
  }
  const settings = await live.get(resources.configMaps, { namespace: "default", name: "settings" });
  if (settings && settings.data?.["owner"] !== name)
    await write.patch(resources.configMaps, settings.metadata, { type: "merge", body: { data: { owner: name } } });
  return requeue.after(EVERY_SECOND, 500);
};

describe("a program whose objects fight over a ConfigMap", () => {
  const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" } };

  it("is tried if there is only one of them", async () => {
    const result = await trial(claimsSettings, true, { samples: [settings, TASK] });
    expect(result).toMatchObject({ races: [], delayed: ["tasks.example.com"] });
  });

  it("names the object that keeps changing if the samples do", async () => {
    const samples = [settings, TASK, { ...TASK, metadata: { name: "b" } }];
    await expect(trial(claimsSettings, true, { samples })).rejects.toThrow("keeps changing configmaps/settings");
  });
});
