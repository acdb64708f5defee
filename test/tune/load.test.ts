import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { measureHistory, type QueueScrape } from "../../src/tune/index.ts";
import { inputsFrom, recommend, type Recommendation, type Values } from "../../src/library/tuning/index.ts";
import { NOTHING, scrapes } from "./scrapes.ts";

const adviceFor = (history: readonly QueueScrape[], known: Partial<Values> = {}): Recommendation =>
  recommend("orders", measureHistory([history], { workers: 1, ...known }));
const only = (...causes: string[]): object[] => [{ causes, share: 1 }];

const waves = (requestedRequeues: number, from = 5): readonly QueueScrape[] =>
  scrapes(200, (at) => (at % 10 === 1 ? { adds: 100, requestedRequeues } : {})).slice(from);

const hanging = (depth: number): readonly QueueScrape[] =>
  scrapes(10, (at) => ({ adds: at ? 0 : depth, reconciles: 0, depth }));

describe("a recording of external-secrets", () => {
  // One scrape per second, with 21 objects and a refreshInterval of 15s. From the 126th scrape on, their store fails.
  const [names = [], ...rows] = readFileSync(new URL("external-secrets.csv", import.meta.url), "utf8")
    .trim()
    .split("\n")
    .map((line) => line.split(","));
  const recording = rows.map((row, atSeconds) => ({
    ...NOTHING,
    ...Object.fromEntries(names.map((name, at) => [name, Number(row[at])])),
    atSeconds,
  }));
  const healthy = recording.slice(0, 124);

  it("shows the refresh interval, and no period", () => {
    const { inputs, load, missing, notes } = adviceFor(healthy);
    // The interval is exact to one scrape.
    expect([14, 15]).toContain(inputs.requeueAfterSeconds?.value);
    expect(inputs.syncPeriodSeconds).toBeUndefined();
    expect({ missing, notes, largest: load?.largest }).toEqual({ missing: [], notes: [], largest: "requeues" });
  });

  it("needs no two periods of history", () => {
    expect(adviceFor(healthy, { syncPeriodSeconds: 36_000 })).toMatchObject({ missing: [], notes: [] });
  });

  it("contradicts a wrong --requeue-after", () => {
    expect(adviceFor(healthy, { requeueAfterSeconds: 16 }).notes).toEqual([]);
    expect(adviceFor(healthy, { requeueAfterSeconds: 60 }).notes).toEqual([
      expect.stringMatching(/requeues after 1[45]s/),
    ]);
  });

  it.each([145, 190])("has retries as its load at scrape %i", (end) => {
    expect(adviceFor(recording.slice(0, end)).load?.largest).toBe("retries");
  });
});

describe("waves that come within one scrape", () => {
  it("are resyncs if no reconcile requeues", () => {
    expect(adviceFor(waves(0))).toMatchObject({ syncPeriodSeconds: 300, notes: [], load: { parts: only("resyncs") } });
  });

  it("can also be requeues if all do", () => {
    expect(adviceFor(waves(100))).toMatchObject({
      notes: [expect.stringContaining("do not show whether those are resyncs or requeues")],
      load: { largest: null, parts: only("resyncs", "requeues") },
    });
  });

  it.each([
    [{ syncPeriodSeconds: 300 }, "resyncs"],
    [{ syncPeriodSeconds: 36_000 }, "requeues"],
    [{ requeueAfterSeconds: 300 }, "requeues"],
  ])("with %o are %s", (known, cause) => {
    expect(adviceFor(waves(100), known)).toMatchObject({ notes: [], load: { parts: only(cause) } });
  });

  it("are requeues if the first comes one interval after the first list", () => {
    expect(adviceFor(waves(100, 0))).toMatchObject({
      syncPeriodSeconds: null,
      inputs: { requeueAfterSeconds: { value: 300 } },
    });
  });
});

describe("a steady load", () => {
  it.each<[Partial<QueueScrape>, object[]]>([
    [{}, only("changes")],
    [{ errors: 60 }, only("retries")],
    [{ requestedRequeues: 60 }, only("requeues", "changes")],
    [{ delayedAdds: 60 }, only("requeues", "retries", "changes")],
    [{ depth: 500 }, only("resyncs", "changes")],
  ])("with %o has the parts %j, and no interval", (more, parts) => {
    const { load, inputs } = adviceFor(scrapes(200, () => ({ adds: 60, ...more })));
    expect(load?.parts).toEqual(parts);
    expect([inputs.requeueAfterSeconds, inputs.syncPeriodSeconds]).toEqual([undefined, undefined]);
  });

  it("has no interval if it varies by chance", () => {
    let seed = 1;
    const history = scrapes(600, () => {
      seed = (seed * 48_271) % 2_147_483_647;
      return { adds: seed % 40, requestedRequeues: seed % 40 };
    });
    expect(adviceFor(history).inputs.requeueAfterSeconds).toBeUndefined();
  });

  it("of the library is split by its triggers", () => {
    const history = scrapes(200, () => ({ adds: 100, resyncs: 10, requeues: 40, changes: 70, errors: 20 }));
    expect(adviceFor(history, { resync: "spread" }).load?.parts).toEqual([
      { causes: ["requeues"], share: 0.4 },
      { causes: ["changes"], share: 0.3 },
      { causes: ["retries"], share: 0.2 },
      { causes: ["resyncs"], share: 0.1 },
    ]);
  });

  it("is known after a few scrapes, with the time until the rest is", () => {
    expect(adviceFor(scrapes(10, () => ({ adds: 300, errors: 30 })))).toMatchObject({
      missing: [expect.stringContaining("Try again in 55m")],
      waitSeconds: 3_300,
      load: { utilization: 0.5, headroom: 0.5, errorShare: 0.1 },
    });
  });

  it("is that of the new process if that hangs in its first list", () => {
    const stuck = scrapes(130, (at) => ({ adds: at ? 0 : 500, reconciles: 0, depth: 500 }));
    const later = stuck.map((scrape) => ({ ...scrape, atSeconds: scrape.atSeconds + 6_000 }));
    expect(adviceFor([...scrapes(200, () => ({ adds: 60 })), ...later]).load?.headroom).toBe(0);
  });

  it("leaves no headroom if keys wait and no reconcile ends", () => {
    expect([0, 500].map((depth) => adviceFor(hanging(depth)).load?.headroom)).toEqual([1, 0]);
  });
});

it.each([10, 210])("counts no key of the first list as a change if the first scrape sees %i of 210", (seen) => {
  // Two workers finish 20 keys per scrape, and resyncs need 105% of that.
  const history = scrapes(130, (at) => {
    if (at === 0) return { adds: seen, reconciles: 0, depth: seen };
    const changes = Math.min(20, Math.max(0, 230 - 20 * at));
    return { adds: at === 1 ? 230 - seen : 20, reconciles: 20, workSeconds: 60, changes, depth: 210 };
  });
  const known = { resync: "spread", workers: 2, objects: 210, reconcileSeconds: 3, syncPeriodSeconds: 300 } as const;
  const measured = measureHistory([history], known);
  const { load } = recommend("orders", { ...measured, inputs: { ...measured.inputs, ...inputsFrom("flag", known) } });
  expect(load?.headroom).toBe(-0.05);
});

const loadOf = (...instances: (readonly QueueScrape[])[]): Recommendation["load"] =>
  recommend("orders", measureHistory(instances, { workers: 1 })).load;

describe("several replicas", () => {
  const overloaded = scrapes(200, (at) => ({ adds: at ? 600 : 1_100, reconciles: 600, depth: 500 }));

  it("have the load of the leader, also during its first list", () => {
    const leader = scrapes(10, (at) => ({ adds: at ? 0 : 9_000, reconciles: at ? 600 : 0, depth: 9_000 - 600 * at }));
    const standby = scrapes(10, () => ({}));
    expect(loadOf(standby, leader)).toMatchObject({ headroom: 0, isBacklogged: true, reconcilesPerSecond: 20 });
  });

  it("have the load of the busiest if all work", () => {
    const calm = scrapes(200, () => ({ adds: 6 }));
    expect(loadOf(calm, overloaded)).toMatchObject({ headroom: 0, isBacklogged: true, seconds: 3_600 });
  });

  it("do not have the backlog of a warm standby if the leader misses a scrape", () => {
    const leader = scrapes(199, () => ({ adds: 300 }));
    const standby = scrapes(200, (at) => ({ adds: at ? 0 : 500, reconciles: 0, depth: 500 }));
    expect(loadOf(standby, leader)?.headroom).toBeCloseTo(0.5, 1);
  });
});

it("has no load and no advice if only a standby is still scraped", () => {
  const instances = [scrapes(150, () => ({ adds: 60 })), scrapes(200, () => ({}))];
  expect(recommend("orders", measureHistory(instances, { workers: 1, objects: 100 }))).toMatchObject({
    load: null,
    missing: [expect.stringMatching(/25m ago.* leader/)],
  });
});
