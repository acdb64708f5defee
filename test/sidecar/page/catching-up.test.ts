import { expect, it } from "vitest";
import { VirtualClock } from "../../../src/library/base/index.ts";
import type { CacheView } from "../../../src/library/status/index.ts";
import { CatchingUp } from "../../../src/sidecar/page/catching-up.ts";

function cache(resource: string, state: CacheView["state"], lagUpperBoundSeconds: number | null): CacheView {
  return { group: "", resource, state, lagUpperBoundSeconds, informer: { synced: true } } as CacheView;
}

it("asks for no proof while no cache has been stale", () => {
  expect(new CatchingUp(new VirtualClock()).unconfirmed([cache("pods", "following", 80)])).toBeNull();
});

it.each([
  [80, "pods"],
  [5, null],
  [null, null],
])(
  "ten seconds after another cache was stale, treats a lag of up to %s s as unconfirmed: %s",
  async (upper, expected) => {
    const clock = new VirtualClock();
    const catchingUp = new CatchingUp(clock);
    catchingUp.unconfirmed([cache("jobs", "stalled", 100), cache("pods", "following", 70)]);
    await clock.advance(10_000);
    expect(catchingUp.unconfirmed([cache("jobs", "fresh", 1), cache("pods", "following", upper)])).toBe(expected);
  },
);
