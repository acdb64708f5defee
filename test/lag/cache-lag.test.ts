import { describe, expect, it } from "vitest";
import { CacheLag, HeadTable, type LagStatus } from "../../src/lag/index.ts";
import { VirtualClock } from "../../src/testing/index.ts";

const ms = (seconds: number): number => seconds * 1_000;

/** Returns a cache next to a head table that the test fills. Times are seconds since the start. */
function rig({ keepsReads = true, isRelistable = false, isTruncated = false, lagBudgetMs = 30_000 } = {}) {
  const clock = new VirtualClock();
  const table = new HeadTable({ keepsReads });
  const head = {
    table,
    unreliableReason: undefined as string | undefined,
    probeIntervalMs: 30_000,
    probes: 0,
    covered: [] as bigint[],
    probe: (): void => void (head.probes += 1),
    cover: (versionOf: (newest: bigint) => bigint): void => void head.covered.push(versionOf(table.newest)),
  };
  const lag = new CacheLag({ head, scope: "all", lagBudgetMs, isRelistable, isTruncated, clock });
  return {
    head,
    read: (version: number | string, sentAt: number, respondedAt = sentAt) =>
      table.read({
        version: String(version),
        sentAt: ms(sentAt),
        respondedAt: ms(respondedAt),
        source: "probe",
        newestBefore: table.newest,
      }),
    event: (version: number, at: number) => table.event(String(version), ms(at)),
    observe: (version: number | string, at: number, lists = 1): LagStatus => {
      lag.observe({ version: String(version), lists, sentAt: ms(at), receivedAt: ms(at) });
      return lag.status();
    },
    status: () => lag.status(),
  };
}

describe("the state of a cache", () => {
  it("is fresh within the budget and lagging above it", () => {
    const { read, event, observe } = rig();
    read(100, 0);
    event(110, 5);
    const fresh = observe(110, 20);
    expect(fresh).toMatchObject({ state: "fresh", lowerBoundMs: 0, upperBoundMs: 20_000, headVersion: "110" });
    expect(fresh.message).toBeUndefined();
    read(110, 30);
    event(120, 31);
    const lagging = { state: "lagging", lowerBoundMs: 31_000, upperBoundMs: 32_000, eventsBehind: 1 };
    expect(observe(110, 62)).toMatchObject(lagging);
    const message = "the lag may be up to 32s: set --probe-interval at least 3s below --lag-budget";
    expect(observe(120, 62)).toMatchObject({ state: "unknown", lowerBoundMs: 0, upperBoundMs: 32_000, message });
  });

  it.each([
    [3_000, "set --lag-budget at least 3s above --probe-interval"],
    [4_000, "set --probe-interval at least 3s below --lag-budget"],
  ])("with a budget of %i ms, has advice that can be followed", (lagBudgetMs, advice) => {
    const { read, observe } = rig({ lagBudgetMs });
    read(100, 0);
    expect(observe(100, 5)).toMatchObject({ state: "unknown", message: `the lag may be up to 5s: ${advice}` });
  });

  it("is unknown if the budget is between the bounds", () => {
    const { read, event, observe } = rig();
    read(100, 0);
    event(110, 5);
    const message = "the lag is between 29s and 34s, which may exceed --lag-budget";
    expect(observe(100, 34)).toMatchObject({ state: "unknown", lowerBoundMs: 29_000, upperBoundMs: 34_000, message });
  });

  it.each(["", "0"])("is never_synced at the version %j", (version) => {
    const { read, observe } = rig();
    read(100, 0);
    const status = observe(version, 1);
    expect(status.state).toBe("never_synced");
    expect([status.lowerBoundMs, status.upperBoundMs]).toEqual([undefined, undefined]);
  });

  it("is unknown if its version is not a number", () => {
    const { read, observe } = rig();
    read(100, 0);
    expect(observe("abc", 1)).toMatchObject({ state: "unknown", message: 'resourceVersion "abc" is not a number' });
  });

  it("is unknown while the head watch is unreliable", () => {
    const { head, read, observe } = rig();
    expect(observe(100, 1)).toMatchObject({ state: "unknown", message: "the API server has not responded yet" });
    read(100, 0);
    head.unreliableReason = "forbidden";
    const status = observe(100, 1);
    expect(status).toMatchObject({ state: "unknown", message: "forbidden" });
    expect(status.lowerBoundMs).toBeUndefined();
    head.unreliableReason = undefined;
    expect(observe(100, 1).state).toBe("fresh");
  });

  it("is never fresh without probes, but lagging if that is certain", () => {
    const { read, event, observe } = rig({ keepsReads: false });
    read(100, 0);
    const message = "no upper bound, because --probe-interval is 0";
    expect(observe(100, 10)).toMatchObject({ state: "unknown", message, lowerBoundMs: 0 });
    event(110, 20);
    expect(observe(100, 60)).toMatchObject({ state: "lagging", lowerBoundMs: 40_000, upperBoundMs: undefined });
  });

  it("is stalled if its version has not changed for 90 s, although there were changes", () => {
    const { read, event, observe } = rig();
    read(100, 0);
    observe(100, 1);
    event(110, 5);
    expect(observe(100, 94).state).toBe("lagging");
    expect(observe(100, 96).state).toBe("stalled");
    event(120, 97);
    event(130, 98);
    expect(observe(110, 200).state).toBe("lagging");
  });

  it.each([
    [true, 35],
    [false, 45],
  ])(
    "is stalled sooner after the head watch was dead: if it can be relisted (%s), after %s s",
    (isRelistable, after) => {
      const { head, read, event, observe } = rig({ isRelistable });
      Object.assign(head, { probeIntervalMs: undefined, liveness: { wasDeadAfter: () => true } });
      read(100, 0);
      observe(100, 1);
      event(110, 110);
      expect(observe(100, 110 + after - 1).state).toBe("lagging");
      expect(observe(100, 110 + after).state).toBe("stalled");
    },
  );

  it("takes reads into account that returned after the observation", () => {
    const { read, observe, status } = rig();
    read(100, 0);
    expect(observe(100, 40).state).toBe("unknown");
    read(100, 39, 41);
    expect(status()).toMatchObject({
      state: "fresh",
      upperBoundMs: 1_000,
      confirmedBy: "probe",
      confirmedAgoMs: 1_000,
    });
  });
});

describe("a cache after a restore", () => {
  it("is in state rewind until its version decreases", () => {
    const { read, event, observe } = rig();
    read(100, 0);
    event(150, 5);
    expect(observe(150, 6).state).toBe("fresh");
    expect(read(120, 10)).toBe("rewind");
    const rewind = observe(150, 11);
    expect(rewind.state).toBe("rewind");
    expect([rewind.lowerBoundMs, rewind.upperBoundMs, rewind.eventsBehind]).toEqual([undefined, undefined, undefined]);
    event(160, 20);
    expect(observe(150, 21).state).toBe("rewind"); // the new history has passed this version
    expect(observe(160, 22).state).toBe("rewind");
    read(165, 23);
    expect(observe(125, 24).state).toBe("fresh");
  });

  it("is in state rewind until it has relisted, even if its version increases", () => {
    const { read, event, observe } = rig();
    read(100, 0);
    event(150, 5);
    observe(150, 6);
    read(120, 10);
    event(160, 20);
    expect(observe(160, 21).state).toBe("rewind");
    expect(observe(160, 21, 2)).toMatchObject({ state: "fresh", lowerBoundMs: 0 });
  });

  it("is not in state rewind if it relisted while the head watch was unreliable", () => {
    const { head, read, event, observe } = rig();
    read(100, 0);
    event(150, 5);
    observe(150, 6);
    head.unreliableReason = "connection lost";
    observe(155, 10, 2);
    read(125, 11);
    head.unreliableReason = undefined;
    event(155, 12);
    read(155, 13);
    expect(observe(155, 14, 2).state).toBe("fresh");
  });

  it("is unknown until the next read if it notices the restore before the head watch", () => {
    const { head, read, event, observe } = rig();
    read(100, 0);
    event(150, 5);
    observe(150, 6);
    expect(observe(125, 10)).toMatchObject({ state: "unknown", message: expect.stringContaining("decreased") });
    expect(head.probes).toBe(1);
    expect(read(120, 11)).toBe("rewind");
    expect(observe(125, 12).state).toBe("fresh");
  });

  it("is evaluated again if the next read shows no restore", () => {
    const { read, event, observe } = rig();
    read(100, 0);
    event(150, 5);
    observe(150, 6);
    observe(125, 10);
    read(150, 11);
    expect(observe(125, 50)).toMatchObject({ state: "lagging", lowerBoundMs: 45_000 });
  });

  it("is not in state rewind if its version was below the restored one", () => {
    const { read, event, observe } = rig();
    read(100, 0);
    observe(100, 1);
    event(150, 5);
    read(120, 10);
    event(130, 11);
    expect(observe(110, 12).state).not.toBe("rewind");
  });
});

describe("a version that the API server has not reached", () => {
  it.each([
    { isRelistable: false, state: "unknown", message: expect.stringContaining("a different cluster") },
    { isRelistable: true, state: "rewind" },
  ])("leads to the state $state after a later read, if the cache is relistable: $isRelistable", (expected) => {
    const { isRelistable, ...status } = expected;
    const { read, observe } = rig({ isRelistable });
    read(100, 0);
    expect(observe(150, 1).state).toBe("fresh");
    read(110, 2);
    expect(observe(150, 3)).toMatchObject(status);
    read(150, 4);
    if (!isRelistable) expect(observe(150, 5).state).toBe("fresh");
  });

  it("is normal for a cache that receives changes before the head watch", () => {
    const { read, observe } = rig();
    read(100, 0);
    observe(110, 1);
    read(115, 2);
    expect(observe(120, 3).state).toBe("fresh");
  });
});

it("extends the head table to a new cache, and again after a relist", () => {
  const { head, read, observe } = rig();
  read(100, 0);
  observe("", 1, 0);
  observe(90, 2);
  observe(90, 3);
  observe(95, 4, 2);
  expect(head.covered).toEqual([90n, 95n]);
});

it.each([
  ["1234", "1300", "1234"],
  ["999999999999999", "1000000000000005", "999999999999999"],
  ["3", "999999999999999", "1000000000000003"],
  ["999999999999990", "7000000000000002", "6999999999999990"],
  ["5", "7000000000000002", "7000000000000005"],
  ["5", "5", "5"],
])("completes the truncated version %s to the one closest to %s", (truncated, newest, version) => {
  const { head, read, observe } = rig({ isTruncated: true });
  read(newest, 0);
  observe(truncated, 1);
  expect(head.covered).toEqual([BigInt(version)]);
});
