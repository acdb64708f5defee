import { describe, expect, test } from "vitest";
import { sleep, VirtualClock } from "../../../src/library/base/index.ts";

describe("time", () => {
  test("advances only on request, and by the requested amount", async () => {
    const clock = new VirtualClock({ startMs: 1_000_000 });
    const started = clock.monotonic();
    await new Promise((resolve) => setImmediate(resolve));
    expect(clock.monotonic()).toBe(started);
    await clock.advance(1_234);
    expect(clock.monotonic()).toBe(started + 1_234);
    expect(clock.now()).toBe(1_001_234);
  });

  test("keeps timers and monotonic time when the wall clock is shifted", async () => {
    const clock = new VirtualClock({ startMs: 1_000_000 });
    const started = clock.monotonic();
    let fired = false;
    clock.setTimer(() => (fired = true), 100);
    clock.shiftWall(-60_000);
    expect(clock.now()).toBe(940_000);
    expect(clock.monotonic()).toBe(started);
    await clock.advance(99);
    expect(fired).toBe(false);
    await clock.advance(1);
    expect(fired).toBe(true);
  });
});

describe("timers", () => {
  test("fire in order and on time", async () => {
    const clock = new VirtualClock();
    const started = clock.monotonic();
    const story: string[] = [];
    for (const delay of [30, 10, 20]) {
      clock.setTimer(() => story.push(`${delay} at ${clock.monotonic() - started}`), delay);
    }
    await clock.advance(100);
    expect(story).toEqual(["10 at 10", "20 at 20", "30 at 30"]);
  });

  test("do not fire early or after cancellation", async () => {
    const clock = new VirtualClock();
    const fired: string[] = [];
    clock.setTimer(() => fired.push("late"), 101);
    clock.setTimer(() => fired.push("cancelled"), 50).cancel();
    await clock.advance(100);
    expect(fired).toEqual([]);
    expect(clock.waitingTimers).toBe(1);
  });

  test("run after all promises that earlier timers resolved", async () => {
    const clock = new VirtualClock();
    const story: string[] = [];
    const chain = async (name: string): Promise<void> => {
      await sleep(clock, 10);
      for (let step = 0; step < 5; step += 1) await Promise.resolve();
      story.push(`${name} slept`);
      await sleep(clock, 10);
      story.push(`${name} slept again at ${clock.monotonic()}`);
    };
    const started = clock.monotonic();
    void chain("a");
    clock.setTimer(() => story.push("timer"), 11);
    await clock.advance(20);
    expect(story).toEqual(["a slept", "timer", `a slept again at ${started + 20}`]);
  });

  test("without a delay fire without an advance", async () => {
    const clock = new VirtualClock();
    let fired = false;
    clock.setTimer(() => (fired = true), 0);
    await clock.advance(0);
    expect(fired).toBe(true);
  });

  test("without a delay that never end throw an error instead of blocking", async () => {
    const clock = new VirtualClock();
    const again = (): void => void clock.setTimer(again, 0);
    again();
    await expect(clock.advance(1)).rejects.toMatchObject({ code: "TIMER_LOOP" });
  });

  test("fire in order for concurrent calls of advance", async () => {
    const clock = new VirtualClock();
    const started = clock.monotonic();
    await Promise.all([clock.advance(10), clock.advance(10)]);
    expect(clock.monotonic()).toBe(started + 20);
  });
});
