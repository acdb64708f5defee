import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { LOW_PRIORITY, PriorityQueue } from "../../../../src/library/controller/index.ts";
import { ManualClock } from "../../telemetry/manual-clock.ts";

const AGING_MS = 10_000;
const SHARE = 10;
const trigger = { type: "update", at: 0 } as const;

test("no key waits forever: once aged, it leaves within ten steps for itself and for each older key", async () => {
  await fc.assert(
    fc.property(
      fc.array(
        fc.record({
          adds: fc.array(fc.integer({ min: -200, max: 50 }), { maxLength: 4 }),
          raise: fc.option(fc.nat(1_000)),
          ms: fc.integer({ min: 0, max: 1_500 }),
        }),
        { minLength: 50, maxLength: 400 },
      ),
      (rounds) => {
        const clock = new ManualClock();
        const queue = new PriorityQueue({ name: "flood", agingMs: AGING_MS, env: { clock } });
        const waiting = new Map<string, { since: number; leavesBy: number | undefined }>();
        let steps = 0;
        let added = 0;
        for (const { adds, raise, ms } of rounds) {
          // More keys arrive than the worker can take.
          for (const priority of [...adds, 0]) {
            added += 1;
            queue.add(`key-${added}`, { trigger, priority });
            waiting.set(`key-${added}`, { since: clock.monotonic(), leavesBy: undefined });
          }
          const raised = raise === null ? undefined : [...waiting.keys()][raise];
          if (raised) queue.add(raised, { trigger, priority: 50 });
          clock.advance(ms);
          let older = 0;
          for (const entry of waiting.values()) {
            if (clock.monotonic() - entry.since < AGING_MS) break;
            entry.leavesBy ??= steps + SHARE * (older + 1);
            older += 1;
          }
          const key = queue.tryGet()?.key ?? "";
          steps += 1;
          expect(waiting.delete(key)).toBe(true);
          queue.done(key);
          const due = [...waiting.values()].filter(({ leavesBy }) => leavesBy !== undefined && leavesBy <= steps);
          expect(due).toEqual([]);
        }
      },
    ),
    { numRuns: 100 },
  );
});

/**
 * One worker takes a second per reconcile. A change arrives every `everyMs`, while three objects of an initial list wait with low
 * priority. Returns how long those three waited. Objects that wait for more than ten minutes are missing.
 */
function waitsOfLowEntries(everyMs: number, agingMs: number): number[] {
  const clock = new ManualClock();
  const queue = new PriorityQueue({ name: "overload", agingMs, env: { clock } });
  const waits: number[] = [];
  for (const key of ["low-1", "low-2", "low-3"]) queue.add(key, { trigger, priority: LOW_PRIORITY });
  let changes = 0;
  for (let now = 0; now < 600_000; now += 1_000) {
    for (; changes * everyMs <= now; changes += 1) queue.add(`change-${changes}`, { trigger });
    const entry = queue.tryGet();
    if (entry?.priority === LOW_PRIORITY) waits.push(entry.queueMs);
    clock.advance(1_000);
    if (entry) queue.done(entry.key);
  }
  return waits;
}

describe("objects of an initial list, with a load of", () => {
  test("105 %, are reconciled within a minute", () => {
    const waits = waitsOfLowEntries(1_000 / 1.05, AGING_MS);
    expect(waits).toHaveLength(3);
    expect(Math.max(...waits)).toBeLessThan(60_000);
  });

  test("105 % and without aging, are never reconciled", () => {
    expect(waitsOfLowEntries(1_000 / 1.05, Number.MAX_VALUE)).toEqual([]);
  });

  test("90 % and without aging, are reconciled", () => {
    expect(waitsOfLowEntries(1_000 / 0.9, Number.MAX_VALUE)).toHaveLength(3);
  });
});

/** A queue with 1000 objects of an initial list, which have waited for a minute. */
function agedList() {
  const clock = new ManualClock();
  const queue = new PriorityQueue({ name: "start", env: { clock } });
  for (let index = 0; index < 1_000; index += 1) {
    queue.add(`listed-${index}`, { trigger, priority: LOW_PRIORITY });
  }
  clock.advance(60_000);
  return queue;
}

describe("a change, while all objects of an initial list are aged,", () => {
  test("is reconciled before them", () => {
    const queue = agedList();
    for (let taken = 0; taken < 25; taken += 1) queue.tryGet();
    queue.add("change", { trigger });
    const next = [queue.tryGet(), queue.tryGet()].map((entry) => entry?.key);
    expect(next).toContain("change");
  });

  test("leaves them one step in ten", () => {
    const queue = agedList();
    const listed: (string | undefined)[] = [];
    for (let taken = 0; taken < 100; taken += 1) {
      queue.add(`change-${taken}`, { trigger });
      const entry = queue.tryGet();
      if (entry?.priority === LOW_PRIORITY) listed.push(entry.key);
    }
    expect(listed).toEqual(Array.from({ length: 10 }, (_, index) => `listed-${index}`));
  });
});
