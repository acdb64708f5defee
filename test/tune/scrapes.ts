import type { QueueScrape } from "../../src/tune/index.ts";

/** The counters of a process that has just started. */
export const NOTHING: QueueScrape = {
  atSeconds: 0,
  adds: 0,
  reconciles: 0,
  workSeconds: 0,
  errors: 0,
  requestedRequeues: 0,
  delayedAdds: 0,
  resyncs: 0,
  requeues: 0,
  changes: 0,
  recoveredTriggers: 0,
  depth: 0,
};

/** Scrapes 30 s apart. `stepAt` returns the depth and the increases of the counters. By default, each add is reconciled in 50 ms. */
export function scrapes(count: number, stepAt: (at: number) => Partial<QueueScrape>): readonly QueueScrape[] {
  let last = NOTHING;
  return Array.from({ length: count }, (_, at) => {
    const given = stepAt(at);
    const { adds = 0, reconciles = adds, depth = 0 } = given;
    const step = Object.entries({ workSeconds: reconciles * 0.05, reconciles, ...given });
    const sums = Object.fromEntries(step.map(([name, value]) => [name, last[name as keyof QueueScrape] + value]));
    last = { ...last, ...sums, depth, atSeconds: at * 30 };
    return last;
  });
}
