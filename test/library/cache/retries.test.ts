import { expect, it } from "vitest";
import { Retries } from "../../../src/library/cache/retries.ts";
import { ApiError } from "../../../src/library/kube/index.ts";
import { recordingEnv } from "../kube/recording-env.ts";

const DOWN = new ApiError({ status: 0, reason: "Unreachable", message: "the connection was closed" });
const THROTTLED = new ApiError({
  status: 429,
  reason: "TooManyRequests",
  message: "initializing",
  retryAfterMs: 1_000,
});

/** Returns the last delay of a cache that meets these errors. Without an error, its watch delivers an event. */
function lastDelay(...steps) {
  const retries = new Retries({ client: {}, env: recordingEnv().env });
  return steps.map((error) => (error ? retries.delayAfter(error) : retries.delivered())).at(-1);
}

const OUTAGE = [DOWN, DOWN, DOWN, DOWN];

it("retries soon after the first 429 of an API server that is back, and again after its next restart", () => {
  expect(lastDelay(...OUTAGE, THROTTLED)).toBeLessThanOrEqual(1_600);
  expect(lastDelay(...OUTAGE, THROTTLED, undefined, ...OUTAGE, THROTTLED)).toBeLessThanOrEqual(1_600);
});

it.each([
  ["stays away", [...OUTAGE, DOWN]],
  ["keeps throttling", OUTAGE.map(() => THROTTLED).concat(THROTTLED)],
  ["alternates between both", [THROTTLED, DOWN, THROTTLED, DOWN, THROTTLED]],
])("backs off from an API server that %s", (_, errors) => {
  expect(lastDelay(...errors)).toBeGreaterThanOrEqual(12_000);
});
