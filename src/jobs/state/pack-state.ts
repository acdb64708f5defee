// Fits the state into a ConfigMap. If it's too large even when compressed, the least useful entries are left out.
import { gzipSync } from "node:zlib";
import { workloadOf } from "../../cluster/objects/index.ts";
import { encodeState, type SavedState } from "./format.ts";
import type { LimitedState } from "./saved-states.ts";

export interface PackedState extends LimitedState {
  readonly bytes: Buffer;
}

export function packState(whole: SavedState, maxBytes: number): PackedState {
  const bytes = gzipSync(encodeState(whole));
  if (bytes.length <= maxBytes) return { state: whole, dropped: 0, bytes };
  const entries = byUsefulness(whole);
  let packed: PackedState = { state: whole, dropped: 0, bytes };
  let count = entries.length;
  while (packed.bytes.length > maxBytes && count > 0) {
    count = Math.floor(count * Math.min(0.9, maxBytes / packed.bytes.length));
    const state = withOnly(new Set(entries.slice(0, count)), whole);
    packed = { state, dropped: entries.length - count, bytes: gzipSync(encodeState(state)) };
  }
  return packed;
}

/** Open alerts come first, then what may lead to one, then ages, and last the runs of healthy work. */
function byUsefulness({ states, failures, workloads, runs }: SavedState): readonly object[] {
  const failuresOf = Map.groupBy(failures, ({ job }) => workloadOf(job).key);
  const open = workloads.filter(({ alerts }) => alerts.length > 0);
  const newest = runs.toReversed();
  return [
    ...new Set([
      ...open.flatMap((record) => [record, ...(failuresOf.get(record.key)?.slice(-1) ?? [])]),
      ...failures.toReversed(),
      ...workloads,
      ...newest.filter((record) => record.failures.length > 0 || record.recent.some(({ hasFailed }) => hasFailed)),
      ...states,
      ...newest,
    ]),
  ];
}

function withOnly(
  kept: ReadonlySet<object>,
  { installedMs, states, failures, workloads, runs }: SavedState,
): SavedState {
  const isKept = (entry: object): boolean => kept.has(entry);
  return {
    installedMs,
    states: states.filter(isKept),
    failures: failures.filter(isKept),
    workloads: workloads.filter(isKept),
    runs: runs.filter(isKept),
  };
}
