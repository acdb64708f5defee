import { expect, it } from "vitest";
import type { Terminal } from "../../src/cli/index.ts";
import { command } from "../../src/cli/commands/lag.ts";
import { readSettings } from "../../src/cli/flags/settings.ts";
import { type LagWatch, watchLag } from "../../src/cli/lag-watch.ts";
import { VirtualClock } from "../../src/library/base/index.ts";
import type { CacheView } from "../../src/library/status/index.ts";
import { memoryTerminal } from "./memory-terminal.ts";

interface Case extends Partial<Pick<LagWatch, "forMs" | "awaitsBound">> {
  /** How the cache differs from one that is unknown, and whose upper bound grows. */
  readonly at?: (seconds: number) => Partial<CacheView>;
  readonly terminal?: Partial<Terminal>;
  readonly interruptedAt?: number;
}

async function watch({ at, terminal: more, interruptedAt = 200, ...options }: Case) {
  const clock = new VirtualClock();
  const terminal = { ...memoryTerminal(), interactive: true, isOutputTerminal: true, ...more };
  const stop = new AbortController();
  const startedAt = clock.monotonic();
  const caches = (): readonly CacheView[] => {
    const seconds = (clock.monotonic() - startedAt) / 1_000;
    const cache = { state: "unknown", lagLowerBoundSeconds: 0, lagUpperBoundSeconds: seconds, ...at?.(seconds) };
    return [cache as CacheView];
  };
  const defaults = { forMs: undefined, awaitsBound: () => false };
  const watched = watchLag({ ...defaults, ...options, caches, terminal, clock, signal: stop.signal });
  await clock.advance(interruptedAt * 1_000);
  stop.abort();
  return { seconds: (await watched) / 1_000, err: terminal.stderr() };
}

it.each<[string, number, Case]>([
  ["the upper bound of an unknown cache grows", 120, {}],
  ["its lower bound grows", 120, { at: (seconds) => ({ lagLowerBoundSeconds: seconds, lagUpperBoundSeconds: null }) }],
  ["its bounds do not grow", 30, { at: () => ({ lagUpperBoundSeconds: 40 }) }],
  ["it cannot get a bound", 30, { at: () => ({ lagUpperBoundSeconds: null }) }],
  ["it awaits a bound", 120, { at: () => ({ lagUpperBoundSeconds: null }), awaitsBound: () => true }],
  ["it is following", 30, { at: () => ({ state: "following" }) }],
  ["it turns out to lag", 45, { at: (seconds) => (seconds < 45 ? {} : { state: "lagging" }) }],
  ["the user interrupts", 50, { interruptedAt: 50 }],
  ["the user has set the time", 30, { forMs: 30_000 }],
  ["the result goes to a pipe", 30, { terminal: { isOutputTerminal: false } }],
  ["the progress goes to a pipe", 30, { terminal: { interactive: false } }],
])("if %s, lag watches for %i seconds", async (_, expected, options) => {
  const { seconds, err } = await watch(options);
  expect(seconds).toBe(expected);
  expect(err.includes("Measuring for up to 1m30s more: 1 cache may be stale")).toBe(expected > 30);
});

it.each([
  [{}, undefined],
  [{ STALEWATCH_FOR: "30s" }, 30_000],
])("the environment %j sets the time to %s", async (env, expected) => {
  expect((await readSettings(command.flags, { options: {}, env })).forMs).toBe(expected);
});
