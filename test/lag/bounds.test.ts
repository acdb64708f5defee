// Includes counterexamples to simpler rules. Times are seconds.
import { describe, expect, it } from "vitest";
import { type CacheObservation, HeadTable, lagBounds, type LagBounds, type ReadSource } from "../../src/lag/index.ts";

function head(options?: ConstructorParameters<typeof HeadTable>[0]) {
  const table = new HeadTable(options);
  const read = (version: number, sent: number, responded = sent, source: ReadSource = "probe"): string =>
    table.read({
      version: String(version),
      sentAt: sent * 1_000,
      respondedAt: responded * 1_000,
      source,
      newestBefore: table.newest,
    });
  const event = (version: number, arrived: number): boolean => table.event(String(version), arrived * 1_000);
  const bookmark = (version: number): void => table.bookmark(String(version));
  const lag = (version: number, at: number, more: Partial<CacheObservation> = {}): LagBounds => {
    const view = table.view();
    if (!view) throw new Error("no read yet");
    return lagBounds(view, {
      version: BigInt(version),
      sentAt: at * 1_000,
      receivedAt: at * 1_000,
      scope: "all",
      ...more,
    });
  };
  return { table, read, event, bookmark, lag };
}

const big = (last: number): string => `90071992547409930000${last}`;

describe("lag bounds", () => {
  it("are zero and the age of the last confirmed read if the cache is at the head", () => {
    const { read, event, lag } = head();
    read(100, 0);
    event(110, 1);
    read(112, 5);
    event(115, 6);
    expect(lag(115, 8)).toMatchObject({
      lowerBoundMs: 0,
      upperBoundMs: 3_000,
      eventsBehind: 0,
      confirmedBy: { version: 112n },
    });
  });

  it("are the arrival of the first missing event and the last read without it", () => {
    const { read, event, lag } = head();
    read(100, 0);
    event(110, 10);
    event(120, 12);
    read(125, 15);
    expect(lag(105, 40)).toMatchObject({ lowerBoundMs: 30_000, upperBoundMs: 40_000, eventsBehind: 2 });
    expect(lag(110, 40)).toMatchObject({ lowerBoundMs: 28_000, upperBoundMs: 40_000, eventsBehind: 1 });
  });

  it("use a read with the event that returned before the event arrived", () => {
    const { read, event, lag } = head();
    read(100, 0);
    read(110, 4, 5); // the event was committed, but arrives five seconds later
    event(110, 10);
    expect(lag(105, 40)).toMatchObject({ lowerBoundMs: 35_000, upperBoundMs: 40_000 });
  });

  it("include the duration of the scrape", () => {
    const { read, event, lag } = head();
    read(100, 0);
    event(110, 10);
    expect(lag(105, 20, { receivedAt: 23_000 })).toMatchObject({ lowerBoundMs: 10_000, upperBoundMs: 23_000 });
  });

  it("have no upper bound below the start of the table, or without reads", () => {
    const { read, event, lag } = head();
    read(100, 0);
    event(110, 10);
    expect(lag(99, 20)).toMatchObject({ lowerBoundMs: 10_000, upperBoundMs: undefined, eventsBehind: undefined });
    const unread = head({ keepsReads: false });
    unread.read(100, 0);
    unread.event(110, 10);
    expect(unread.lag(105, 20)).toMatchObject({ lowerBoundMs: 10_000, upperBoundMs: undefined, eventsBehind: 1 });
  });

  it("are never negative", () => {
    const { read, event, lag } = head();
    read(100, 0, 1);
    event(110, 30);
    expect(lag(105, 20)).toMatchObject({ lowerBoundMs: 0, upperBoundMs: 20_000 });
    expect(lag(200, 20)).toMatchObject({ lowerBoundMs: 0, upperBoundMs: 20_000 });
  });

  it("count events with versions above 2^53", () => {
    const { table } = head();
    table.read({ version: big(1), sentAt: 0, respondedAt: 0, source: "list", newestBefore: 0n });
    table.event(big(3), 1_000);
    table.event(big(4), 2_000);
    const view = table.view();
    expect(
      view && lagBounds(view, { version: BigInt(big(3)), sentAt: 3_000, receivedAt: 3_000, scope: "all" }),
    ).toMatchObject({ lowerBoundMs: 1_000, eventsBehind: 1 });
  });
});

describe("a counterexample", () => {
  // A probe returns the latest version of all types. It proves nothing until the head watch has reached that version.
  it("a dead watch next to a recent probe", () => {
    const { read, bookmark, lag } = head();
    read(100, 0);
    bookmark(100);
    read(140, 39);
    // The watch has not reached 140, so an event from 39 s ago may be missing.
    expect(lag(100, 40)).toMatchObject({ lowerBoundMs: 0, upperBoundMs: 40_000 });
    bookmark(140);
    expect(lag(100, 40)).toMatchObject({ lowerBoundMs: 0, upperBoundMs: 1_000 });
  });

  // The API server may be far beyond the version of a bookmark that has just arrived.
  it("a delayed bookmark", () => {
    const { read, event, bookmark, lag } = head();
    read(240, 0);
    // Sent at 5 s and delayed by 20 s, as is event 260, which was committed at 6 s.
    bookmark(250);
    // The arrival of the bookmark at 25 s would mean a lag of at most 1 s.
    const truth = 20_000;
    expect(lag(250, 26).upperBoundMs).toBeGreaterThanOrEqual(truth);
    event(260, 26);
    expect(lag(250, 26).upperBoundMs).toBeGreaterThanOrEqual(truth);
  });

  // The arrival of one event does not prove that the next one was committed later.
  it("two delayed events", () => {
    const { read, event, lag } = head();
    read(100, 0);
    // Committed at 1 s and 2 s. The arrival of 101 does not mean that the API server was at 101.
    event(101, 30);
    event(102, 30);
    expect(lag(101, 31).upperBoundMs).toBeGreaterThanOrEqual(29_000);
  });

  // The bounds describe the time of the scrape, not the present.
  it("a cache that catches up after its scrape", () => {
    const { read, event, lag } = head();
    read(100, 0);
    event(110, 10);
    // The bounds describe 11 s, even if they are requested at 60 s.
    expect(lag(105, 11)).toMatchObject({ lowerBoundMs: 1_000, upperBoundMs: 11_000 });
  });

  // A newer event may concern an object that the cache does not select.
  it("a filtered cache", () => {
    const { read, event, lag } = head();
    read(100, 0);
    event(110, 10); // the cache does not select this object
    expect(lag(105, 40, { scope: "unknown" })).toMatchObject({
      lowerBoundMs: 0,
      upperBoundMs: 40_000,
      eventsBehind: undefined,
    });
  });

  // The cache may be missing the first or the last of the merged events, so the range must cover both.
  it("a merged point", () => {
    const { table, read, event, lag } = head({ limit: 4 });
    read(100, 0);
    event(101, 1);
    read(101, 2);
    for (let second = 3; second < 40; second += 1) event(100 + second, second);
    const [merged] = table.view()?.points ?? [];
    expect(merged).toMatchObject({ first: 101n, notBefore: 0 });
    expect(merged?.events).toBeGreaterThan(2);
    // The first missing event arrived at 3 s. The merged point only has the arrival of its last event.
    const { lowerBoundMs, upperBoundMs } = lag(101, 100);
    expect(lowerBoundMs).toBeLessThanOrEqual(97_000);
    expect(lowerBoundMs).toBeGreaterThan(0);
    expect(upperBoundMs).toBeGreaterThanOrEqual(97_000);
    expect(table.view()?.points.length).toBeLessThanOrEqual(4);
  });

  // No events may have arrived only because the API server no longer has them.
  it("a gap", () => {
    const { table, read, event, lag } = head();
    read(100, 0);
    event(110, 10);
    read(150, 29);
    table.skipTo("150", 30_000);
    expect(lag(110, 40)).toMatchObject({ lowerBoundMs: 0, upperBoundMs: 40_000, eventsBehind: undefined });
    event(160, 35);
    expect(lag(110, 40)).toMatchObject({ lowerBoundMs: 5_000, upperBoundMs: 40_000, eventsBehind: undefined });
    expect(lag(150, 40)).toMatchObject({ lowerBoundMs: 5_000, upperBoundMs: 11_000, eventsBehind: 1 });
  });

  it("a restore", () => {
    const { table, read, event, lag } = head();
    read(100, 0);
    event(150, 10);
    expect(read(120, 20)).toBe("rewind");
    expect(table.rewinds).toBe(1);
    // Event 150 no longer exists. Observations from before the restore prove nothing.
    expect(lag(120, 30)).toMatchObject({ lowerBoundMs: 0, upperBoundMs: 10_000 });
    expect(lag(120, 19)).toMatchObject({ lowerBoundMs: 0, upperBoundMs: undefined });
  });

  it("a restore below the last bookmark", () => {
    const { table, read, bookmark } = head();
    read(100, 0);
    bookmark(150);
    expect(read(125, 20)).toBe("rewind");
    expect(table.position).toBe(125n);
    expect(read(125, 30)).toBe("kept");
  });

  it("a restore that new writes have passed before the next read", () => {
    const { table, read, event, lag } = head();
    read(100, 0);
    event(150, 10);
    // Restored to 120 at 12 s. At the next read, the new history is at 160: nothing shows the restore.
    expect(read(160, 20)).toBe("kept");
    expect(table.rewinds).toBe(0);
    event(165, 21);
    // The bounds are right for caches of the new history.
    expect(lag(160, 30)).toMatchObject({ lowerBoundMs: 9_000, upperBoundMs: 10_000 });
  });

  it("a read from before a restore that returns after it", () => {
    const { table, read, event, lag } = head();
    read(100, 0);
    event(150, 10);
    const newestBefore = table.newest;
    read(120, 20);
    // 158 was reached by the history that no longer exists.
    const outdated = { version: "158", sentAt: 19_000, respondedAt: 21_000, source: "probe", newestBefore } as const;
    expect(table.read(outdated)).toBe("outdated");
    event(158, 30);
    expect(lag(120, 40)).toMatchObject({ lowerBoundMs: 10_000, upperBoundMs: 20_000 });
    expect(table.rewinds).toBe(1);
  });

  // The lower version does not mean a restore.
  it("two concurrent reads that return in reverse order", () => {
    const { table, read, lag } = head();
    read(100, 0);
    const both = table.newest;
    table.read({ version: "120", sentAt: 2_000, respondedAt: 3_000, source: "list", newestBefore: both });
    const outdated = {
      version: "110",
      sentAt: 1_000,
      respondedAt: 4_000,
      source: "probe",
      newestBefore: both,
    } as const;
    expect(table.read(outdated)).toBe("kept");
    expect(lag(120, 5)).toMatchObject({ upperBoundMs: 3_000 });
  });

  it("two concurrent reads, of which the later one returns less", () => {
    const { table, read, lag } = head();
    read(100, 0);
    const both = table.newest;
    table.read({ version: "110", sentAt: 2_000, respondedAt: 3_000, source: "probe", newestBefore: both });
    table.read({ version: "120", sentAt: 1_000, respondedAt: 4_000, source: "probe", newestBefore: both });
    // At 2 s the API server was at most at 110, and therefore below 120.
    expect(lag(120, 5)).toMatchObject({ upperBoundMs: 3_000 });
  });
});
