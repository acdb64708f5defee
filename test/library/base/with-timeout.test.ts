import { describe, expect, it } from "vitest";
import { sleep, VirtualClock, withTimeout } from "../../../src/library/base/index.ts";

const timeoutError = (): Error => new Error("timed out");

describe("withTimeout", () => {
  it("settles like the call and cancels its timer", async () => {
    const clock = new VirtualClock();
    const limit = { clock, ms: 1_000, timeoutError };
    expect(await withTimeout(limit, () => Promise.resolve(5))).toBe(5);
    await expect(withTimeout(limit, () => Promise.reject(new Error("call failed")))).rejects.toThrow("call failed");
    expect(clock.waitingTimers).toBe(0);
  });

  it("rejects with the timeout error, even if the call rejects with another one", async () => {
    const clock = new VirtualClock();
    const call = (limited: AbortSignal): Promise<void> =>
      sleep(clock, 5_000, limited).catch(() => Promise.reject(new Error("aborted")));
    const timeout = expect(withTimeout({ clock, ms: 1_000, timeoutError }, call)).rejects.toThrow("timed out");
    await clock.advance(1_000);
    await timeout;
  });

  it("rejects with the signal's reason", async () => {
    const clock = new VirtualClock();
    const stop = new AbortController();
    const limit = { clock, ms: 1_000, signal: stop.signal, timeoutError };
    const stopped = expect(withTimeout(limit, (limited) => sleep(clock, 5_000, limited))).rejects.toThrow("stopped");
    stop.abort(new Error("stopped"));
    await stopped;
  });
});
