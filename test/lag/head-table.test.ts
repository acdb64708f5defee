import { describe, expect, it } from "vitest";
import { HeadTable } from "../../src/lag/index.ts";
import { followBusyType } from "./busy-type.ts";
import { trials } from "../trials.ts";

function startedTable(options?: ConstructorParameters<typeof HeadTable>[0]): HeadTable {
  const table = new HeadTable(options);
  table.read({ version: "100", sentAt: 0, respondedAt: 1, source: "list", newestBefore: table.newest });
  return table;
}

describe("a head table", () => {
  it("is empty before the first read", () => {
    const table = new HeadTable();
    expect(table.view()).toBeUndefined();
    expect(table.position).toBe(0n);
  });

  it.each([
    { asked: 90n, start: 90n },
    { asked: 100n, start: 100n },
    { asked: 110n, start: 100n },
    { asked: 0n, start: 100n },
  ])("starts at $start after it is extended from 100 to $asked", ({ asked, start }) => {
    const table = startedTable();
    expect(table.extendTo(asked)).toBe(start < 100n);
    expect(table.view()).toMatchObject({ start, position: start, reads: [{ version: 100n }] });
    expect(table.newest).toBe(100n);
  });

  it("starts at the read that shows a restore, even if it was extended before", () => {
    const table = startedTable();
    table.extendTo(40n);
    table.read({ version: "50", sentAt: 10, respondedAt: 11, source: "probe", newestBefore: table.newest });
    expect(table.view()).toMatchObject({ start: 50n, position: 50n });
  });

  it("records each event once, in order", () => {
    const table = startedTable();
    expect(table.event("110", 10)).toBe(true);
    expect(table.event("110", 20)).toBe(false);
    expect(table.event("105", 20)).toBe(false);
    expect(table.view()?.points).toMatchObject([{ first: 110n, firstArrival: 10, events: 1 }]);
    expect(table.lastEvent).toEqual({ version: "110", arrivedAt: 10 });
  });

  it.each(["", "0", "abc", "-5", "1.5", "0110"])("ignores the invalid version %j", (version) => {
    const table = startedTable();
    expect(table.event(version, 10)).toBe(false);
    table.bookmark(version);
    table.skipTo(version, 10);
    const read = { version, sentAt: 5, respondedAt: 6, source: "probe", newestBefore: table.newest } as const;
    expect(table.read(read)).toBe("invalid");
    expect(table.view()).toMatchObject({ position: 100n, points: [], reads: [{ version: 100n }] });
  });

  it("advances with a bookmark, which is not an event", () => {
    const table = startedTable();
    table.bookmark("120");
    table.bookmark("110");
    expect(table.position).toBe(120n);
    expect(table.lastEvent).toBeUndefined();
  });

  it("merges reads with the same version", () => {
    const table = startedTable();
    table.read({ version: "100", sentAt: 50, respondedAt: 60, source: "probe", newestBefore: table.newest });
    expect(table.view()?.reads).toEqual([{ version: 100n, sentAt: 50, respondedAt: 1, source: "probe" }]);
  });

  it("takes less than 2 MB with 2,000 events per second, and keeps tight bounds", () => {
    const minutes = trials({ quick: 10, full: 24 * 60 });
    const { events, bytes, wrong, states } = followBusyType(minutes / 60);
    expect(events).toBe(minutes * 120_000);
    expect(bytes).toBeGreaterThan(50_000);
    expect(bytes).toBeLessThan(2_000_000);
    expect(wrong).toEqual([]);
    expect(states).toBeGreaterThan(trials({ quick: 25, full: 1_000 }));
  });

  it("keeps at most as many points and reads as its limit", () => {
    const table = startedTable({ limit: 64 });
    for (let index = 1; index < 20_000; index += 1) {
      const at = index ** 2;
      table.event(String(100 + 2 * index), at);
      const version = String(101 + 2 * index);
      table.read({ version, sentAt: at, respondedAt: at + 1, source: "probe", newestBefore: table.newest });
      if (index % 7 === 0) table.skipTo(version, at + 2);
      const { points, reads } = table.view() ?? { points: [], reads: [] };
      if (points.length > 64 || reads.length > 64) expect([points.length, reads.length]).toEqual([]);
    }
  });
});
