import * as fc from "fast-check";
import { beforeEach, describe, expect, test } from "vitest";
import { Expectations } from "../../../src/library/patterns/index.ts";
import { VirtualClock } from "../../../src/testing/index.ts";
import { trials } from "../../trials.ts";

const KEY = "shop/export";
const FIVE_MINUTES = 5 * 60_000;

let clock: VirtualClock;
let expectations: Expectations;

beforeEach(() => {
  clock = new VirtualClock();
  expectations = new Expectations({ clock });
});

describe("creations", () => {
  test("of an unknown key are ignored", () => {
    expect(expectations.satisfied(KEY)).toBe(true);
    expectations.creationObserved(KEY, "a");
    expectations.created(KEY, "a");
    expect(expectations.size).toBe(0);
  });

  test("need a response and an event each", () => {
    expectations.expectCreations(KEY, 2);
    expectations.created(KEY, "a");
    expectations.created(KEY, "b");
    expectations.creationObserved(KEY, "a");
    expect(expectations.satisfied(KEY)).toBe(false);
    expectations.creationObserved(KEY, "b");
    expect(expectations.satisfied(KEY)).toBe(true);
    expect(expectations.size).toBe(0);
  });

  test("can be observed before the response", () => {
    expectations.expectCreations(KEY, 1);
    expectations.creationObserved(KEY, "a");
    expect(expectations.satisfied(KEY)).toBe(false);
    expectations.created(KEY, "a");
    expect(expectations.satisfied(KEY)).toBe(true);
  });

  test("are not fulfilled by the event of another object", () => {
    expectations.expectCreations(KEY, 1);
    expectations.creationObserved(KEY, "created-earlier");
    expectations.created(KEY, "a");
    expect(expectations.satisfied(KEY)).toBe(false);
  });

  test("count an event only once", () => {
    expectations.expectCreations(KEY, 2);
    expectations.created(KEY, "a");
    expectations.creationObserved(KEY, "a");
    expectations.creationObserved(KEY, "a");
    expectations.created(KEY, "b");
    expect(expectations.satisfied(KEY)).toBe(false);
  });

  test("that were rejected no longer count", () => {
    expectations.expectCreations(KEY, 2);
    expectations.creationFailed(KEY);
    expect(expectations.satisfied(KEY)).toBe(false);
    expectations.creationFailed(KEY);
    expect(expectations.satisfied(KEY)).toBe(true);
  });

  test("ignore an expectation of zero creations", () => {
    expectations.expectCreations(KEY, 0);
    expect(expectations.size).toBe(0);
  });
});

describe("deletions", () => {
  test("must be observed by UID", () => {
    expectations.expectDeletions(KEY, ["a", "b"]);
    expectations.deletionObserved(KEY, "c");
    expectations.deletionObserved(KEY, "a");
    expectations.deletionObserved(KEY, "a");
    expect(expectations.satisfied(KEY)).toBe(false);
    expectations.deletionObserved(KEY, "b");
    expect(expectations.satisfied(KEY)).toBe(true);
  });

  test("and creations must both be observed", () => {
    expectations.expectDeletions(KEY, ["a"]);
    expectations.expectCreations(KEY, 1);
    expectations.created(KEY, "b");
    expectations.creationObserved(KEY, "b");
    expect(expectations.satisfied(KEY)).toBe(false);
    expectations.deletionObserved(KEY, "a");
    expect(expectations.satisfied(KEY)).toBe(true);
  });
});

describe("finalizer removals", () => {
  test("are remembered by UID, and do not affect satisfied", () => {
    expectations.expectFinalizerRemovals(KEY, ["a"]);
    expect(expectations.satisfied(KEY)).toBe(true);
    expect(expectations.expectsFinalizerRemoval(KEY, "a")).toBe(true);
    expect(expectations.expectsFinalizerRemoval(KEY, "b")).toBe(false);
    expectations.finalizerRemovalObserved(KEY, "a");
    expect(expectations.expectsFinalizerRemoval(KEY, "a")).toBe(false);
    expect(expectations.size).toBe(0);
  });

  test("do not time out", async () => {
    expectations.expectFinalizerRemovals(KEY, ["a"]);
    await clock.advance(2 * FIVE_MINUTES);
    expectations.expectCreations(KEY, 1);
    expectations.creationFailed(KEY);
    expect(expectations.expectsFinalizerRemoval(KEY, "a")).toBe(true);
  });
});

describe("a lost event", () => {
  test("is ignored after five minutes", async () => {
    expectations.expectDeletions(KEY, ["a"]);
    await clock.advance(FIVE_MINUTES);
    expect(expectations.satisfied(KEY)).toBe(false);
    await clock.advance(1);
    expect(expectations.satisfied(KEY)).toBe(true);
  });

  test("times out five minutes after the last expectation, whatever the wall clock shows", async () => {
    expectations.expectDeletions(KEY, ["a"]);
    await clock.advance(FIVE_MINUTES);
    expectations.expectDeletions(KEY, ["b"]);
    clock.shiftWall(24 * 3_600_000);
    await clock.advance(FIVE_MINUTES);
    expect(expectations.satisfied(KEY)).toBe(false);
  });

  test("that arrives later does not fulfill a new expectation", async () => {
    expectations.expectCreations(KEY, 1);
    expectations.created(KEY, "lost");
    await clock.advance(FIVE_MINUTES + 1);
    expectations.expectCreations(KEY, 1);
    expectations.creationObserved(KEY, "lost");
    expectations.created(KEY, "a");
    expect(expectations.satisfied(KEY)).toBe(false);
    expectations.creationObserved(KEY, "a");
    expect(expectations.satisfied(KEY)).toBe(true);
  });

  test("has a configurable timeout", async () => {
    const short = new Expectations({ clock, timeoutMs: 10 });
    short.expectDeletions(KEY, ["a"]);
    await clock.advance(11);
    expect(short.satisfied(KEY)).toBe(true);
  });
});

test("forgets a deleted object", () => {
  expectations.expectDeletions(KEY, ["a"]);
  expectations.expectDeletions("shop/other", ["b"]);
  expectations.forget(KEY);
  expect(expectations.satisfied(KEY)).toBe(true);
  expect(expectations.satisfied("shop/other")).toBe(false);
  expect(expectations.size).toBe(1);
});

/** Remembers all calls for one key, and computes the result from them each time. */
class NaiveExpectations {
  #sent = 0;
  #failed = 0;
  #responded: string[] = [];
  #deletions: { uid: string; seen: boolean }[] = [];
  readonly #seen: Set<string> = new Set();
  #lastExpectation = Number.NEGATIVE_INFINITY;

  get isFulfilled(): boolean {
    const haveResponses = this.#sent === this.#responded.length + this.#failed;
    return (
      haveResponses && this.#responded.every((uid) => this.#seen.has(uid)) && this.#deletions.every(({ seen }) => seen)
    );
  }

  get pendingResponses(): number {
    return this.#sent - this.#failed - this.#responded.length;
  }

  satisfied(now: number): boolean {
    return this.isFulfilled || now - this.#lastExpectation > FIVE_MINUTES;
  }

  expect(now: number, { creations = 0, deletions = [] }: { creations?: number; deletions?: string[] }): void {
    if (this.satisfied(now)) {
      [this.#sent, this.#failed, this.#responded, this.#deletions] = [0, 0, [], []];
      this.#seen.clear();
    }
    this.#sent += creations;
    for (const uid of deletions) {
      if (!this.#deletions.some((deletion) => deletion.uid === uid && !deletion.seen))
        this.#deletions.push({ uid, seen: false });
    }
    this.#lastExpectation = now;
  }

  respond(uid: string): void {
    this.#responded.push(uid);
  }

  fail(): void {
    this.#failed += 1;
  }

  see(uid: string): void {
    this.#seen.add(uid);
  }

  seeGone(uid: string): void {
    for (const deletion of this.#deletions) deletion.seen ||= deletion.uid === uid;
  }
}

test("behaves like a naive model", async () => {
  const step = fc.oneof(
    fc.record({ do: fc.constant("create" as const), count: fc.integer({ min: 1, max: 3 }) }),
    fc.record({ do: fc.constant("answer" as const) }),
    fc.record({ do: fc.constant("fail" as const) }),
    // A high number is an event that arrives before the response.
    fc.record({ do: fc.constant("see" as const), nth: fc.nat(8) }),
    fc.record({ do: fc.constant("see stranger" as const), nth: fc.nat(2) }),
    fc.record({ do: fc.constant("delete" as const), nth: fc.nat(3) }),
    fc.record({ do: fc.constant("see deletion" as const), nth: fc.nat(3) }),
    fc.record({ do: fc.constant("wait" as const), ms: fc.constantFrom(1_000, FIVE_MINUTES - 500, FIVE_MINUTES + 1) }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: "max" }), (steps) => {
      let now = 0;
      const ours = new Expectations({
        clock: { now: () => 0, monotonic: () => now, setTimer: () => ({ cancel() {} }) },
      });
      const naive = new NaiveExpectations();
      let made = 0;
      let highestSeen = -1;
      for (const step of steps) {
        if (step.do === "create") {
          ours.expectCreations(KEY, step.count);
          naive.expect(now, { creations: step.count });
        } else if (step.do === "answer" && naive.pendingResponses > 0) {
          ours.created(KEY, `made-${made}`);
          naive.respond(`made-${made}`);
          made += 1;
        } else if (step.do === "fail" && naive.pendingResponses > Math.max(0, highestSeen - made + 1)) {
          // An object that was observed cannot fail.
          ours.creationFailed(KEY);
          naive.fail();
        } else if (step.do === "see" && step.nth < made + naive.pendingResponses) {
          ours.creationObserved(KEY, `made-${step.nth}`);
          naive.see(`made-${step.nth}`);
          highestSeen = Math.max(highestSeen, step.nth);
        } else if (step.do === "see stranger") {
          ours.creationObserved(KEY, `stranger-${step.nth}`);
        } else if (step.do === "delete") {
          ours.expectDeletions(KEY, [`old-${step.nth}`]);
          naive.expect(now, { deletions: [`old-${step.nth}`] });
        } else if (step.do === "see deletion") {
          ours.deletionObserved(KEY, `old-${step.nth}`);
          naive.seeGone(`old-${step.nth}`);
        } else if (step.do === "wait") now += step.ms;
        expect(ours.satisfied(KEY)).toBe(naive.satisfied(now));
        expect(ours.size).toBe(naive.isFulfilled ? 0 : 1);
      }
    }),
    { numRuns: trials({ quick: 200, full: 10_000 }) },
  );
});
