import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { pauseUntilTick, sleep, systemClock, VirtualClock } from "../../../src/library/base/index.ts";

describe("sleep", () => {
  test("resolves after the delay", async () => {
    const clock = new VirtualClock();
    let isOver = false;
    void sleep(clock, 1_000).then(() => (isOver = true));
    await clock.advance(999);
    expect(isOver).toBe(false);
    await clock.advance(1);
    expect(isOver).toBe(true);
  });

  test("rejects with the signal's reason and cancels its timer", async () => {
    const clock = new VirtualClock();
    const stop = new AbortController();
    const slept = sleep(clock, 1_000, stop.signal);
    const reason = new Error("stop");
    stop.abort(reason);
    await expect(slept).rejects.toBe(reason);
    expect(clock.waitingTimers).toBe(0);
  });

  test("rejects immediately if the signal has aborted", async () => {
    const clock = new VirtualClock();
    await expect(sleep(clock, 1_000, AbortSignal.abort("stop"))).rejects.toBe("stop");
    expect(clock.waitingTimers).toBe(0);
  });
});

describe("systemClock", () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  test("fires a timer once, after its delay", () => {
    const run = vi.fn();
    systemClock.setTimer(run, 1_000);
    vi.advanceTimersByTime(999);
    expect(run).not.toHaveBeenCalled();
    vi.advanceTimersByTime(10_000);
    expect(run).toHaveBeenCalledOnce();
  });

  test("accepts a negative delay", () => {
    const run = vi.fn();
    systemClock.setTimer(run, -5);
    vi.advanceTimersByTime(0);
    expect(run).toHaveBeenCalledOnce();
  });

  test("supports longer delays than Node", () => {
    const run = vi.fn();
    const days = 40 * 86_400_000;
    systemClock.setTimer(run, days);
    vi.advanceTimersByTime(days - 1);
    expect(run).not.toHaveBeenCalled();
    vi.advanceTimersByTime(1);
    expect(run).toHaveBeenCalledOnce();
  });

  test.each([1_000, 40 * 86_400_000])("does not fire a canceled timer of %d ms", (delay) => {
    const run = vi.fn();
    const timer = systemClock.setTimer(run, delay);
    vi.advanceTimersByTime(delay - 1);
    timer.cancel();
    timer.cancel();
    vi.advanceTimersByTime(delay);
    expect(run).not.toHaveBeenCalled();
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe("pauseUntilTick", () => {
  test("ends the pauses of tasks that started at different times together", async () => {
    const clock = new VirtualClock();
    const { signal } = new AbortController();
    const ends: number[] = [];
    for (const intervalMs of [5_000, 5_000, 10_000]) {
      await clock.advance(700);
      void pauseUntilTick(clock, intervalMs, signal).then(() => ends.push(clock.monotonic()));
    }
    await clock.advance(10_000);
    expect(ends).toEqual([5_000, 5_000, 10_000]);
  });

  test("does not end twice at one tick if a timer fires early", async () => {
    const clock = new VirtualClock();
    await clock.advance(4_999 - clock.monotonic());
    let hasEnded = false;
    void pauseUntilTick(clock, 5_000, new AbortController().signal).then(() => (hasEnded = true));
    await clock.advance(5_000);
    expect(hasEnded).toBe(false);
    await clock.advance(1);
    expect(hasEnded).toBe(true);
  });
});
