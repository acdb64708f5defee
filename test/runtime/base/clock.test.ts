import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { sleep, systemClock, VirtualClock } from "../../../src/runtime/base/index.ts";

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
