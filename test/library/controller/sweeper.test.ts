import { describe, expect, test } from "vitest";
import { seededRandom, sleep } from "../../../src/library/base/index.ts";
import { Controller, type ControllerOptions } from "../../../src/library/controller/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { jobFor, type Run, runs } from "./objects.ts";
import { Rig, type RigOptions } from "./rig.ts";
import { trials } from "../../trials.ts";

const { jobs } = resources;
const PERIOD_MS = 600_000;

async function sweeping(
  sweep: NonNullable<ControllerOptions<Run, never>["sweep"]>,
  more: RigOptions = {},
): Promise<Rig> {
  const rig = await Rig.make({ syncPeriod: PERIOD_MS, ...more });
  await rig.run(new Controller<Run>("runner", { for: runs, owns: [jobs], reconcile: () => {}, sweep }));
  return rig;
}

describe("a sweep", () => {
  test("runs once per sync period, ±10 %", async () => {
    const at: number[] = [];
    let startedAt = 0;
    await using rig = await sweeping(() => void at.push(rig.clock.monotonic()), { random: seededRandom(7) });
    startedAt = rig.clock.monotonic();
    const periods = trials({ quick: 30, full: 100 });
    await rig.settle(periods * PERIOD_MS);
    const gaps = at.map((time, nth) => time - (at[nth - 1] ?? startedAt));
    expect(Math.min(...gaps)).toBeGreaterThanOrEqual(0.9 * PERIOD_MS);
    expect(Math.max(...gaps)).toBeLessThanOrEqual(1.1 * PERIOD_MS);
    expect(Math.max(...gaps) - Math.min(...gaps)).toBeGreaterThan(0.15 * PERIOD_MS);
    expect(at.length).toBeGreaterThan(0.95 * periods);
  });

  test("does not log a Secret that the error of another client quotes", async () => {
    const error = 'HTTP-Code: 422 Body: {"kind":"Secret","data":"made-up-value"}';
    await using rig = await sweeping(({ log }) => log.warn("Cannot save", { error }));
    await rig.settle(1.1 * PERIOD_MS);
    expect(JSON.stringify(rig.lines)).toContain('"HTTP-Code: 422 [redacted]"');
  });

  test("can delete objects whose owner no longer exists", async () => {
    await using rig = await sweeping(async ({ cached, write }) => {
      const owners = new Set(
        cached(runs)
          .list()
          .map(({ metadata }) => metadata.uid),
      );
      for (const { metadata } of cached(jobs).list()) {
        const owner = metadata.ownerReferences?.[0];
        if (owner && !owners.has(owner.uid)) await write.delete(jobs, metadata, { uid: metadata.uid });
      }
    });
    const run = rig.createRun("export");
    for (const uid of [run.metadata.uid, "uid-of-deleted-run"]) {
      const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Run", name: "export", uid, controller: true }];
      const { spec } = jobFor(run);
      const metadata = { name: `of-${uid}`, namespace: "shop", ownerReferences };
      rig.cluster.objects.create(jobs, { metadata, spec });
    }
    await rig.settle(PERIOD_MS);
    expect(rig.jobs().map(({ metadata }) => metadata.name)).toEqual([`of-${run.metadata.uid}`]);
  });

  test("that fails is logged, and runs again", async () => {
    await using rig = await sweeping(() => {
      throw new Error("no list today");
    });
    await rig.settle(3 * PERIOD_MS);
    expect(rig.lines.filter(({ message }) => message === "Sweep failed")).toHaveLength(3);
    expect(rig.lines).toContainEqual(
      expect.objectContaining({ level: "error", controller: "runner", error: "no list today" }),
    );
  });

  test("never runs twice at the same time", async () => {
    let running = 0;
    let ended = 0;
    let maxRunning = 0;
    await using rig = await sweeping(async ({ signal }) => {
      running += 1;
      maxRunning = Math.max(maxRunning, running);
      await sleep(rig.clock, 3 * PERIOD_MS, signal);
      running -= 1;
      ended += 1;
    });
    await rig.settle(8 * PERIOD_MS);
    expect(maxRunning).toBe(1);
    expect(ended).toBe(2);
  });

  test("is disabled by a sync period of 0", async () => {
    let sweeps = 0;
    await using rig = await sweeping(() => void (sweeps += 1), { syncPeriod: 0 });
    await rig.settle(100 * PERIOD_MS);
    expect(sweeps).toBe(0);
  });

  test("in progress can finish at shutdown", async () => {
    let ended = 0;
    await using rig = await sweeping(async ({ signal }) => {
      await sleep(rig.clock, 10_000, signal);
      ended += 1;
    });
    await rig.settle(PERIOD_MS);
    expect(rig.status.sweeping).toBe(true);
    rig.stop.abort();
    await rig.settle(10_000);
    await rig.ended;
    expect(ended).toBe(1);
    expect(rig.clock.waitingTimers).toBe(0);
  });

  test("is aborted after the shutdown timeout", async () => {
    let aborted = false;
    await using rig = await sweeping(async ({ signal }) => {
      signal.addEventListener("abort", () => (aborted = true));
      await sleep(rig.clock, PERIOD_MS, signal);
    });
    await rig.settle(PERIOD_MS);
    rig.stop.abort();
    await rig.settle(29_999);
    expect(aborted).toBe(false);
    await rig.settle(1);
    await rig.ended;
    expect(aborted).toBe(true);
    expect(rig.lines).toContainEqual(expect.objectContaining({ level: "warn", running: "runner (sweep)" }));
  });
});
