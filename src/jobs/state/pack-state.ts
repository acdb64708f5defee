// Fits the state into a ConfigMap. If it's too large even when compressed, the least useful entries are left out.
import { gzipSync } from "node:zlib";
import { workloadOf } from "../../cluster/objects/index.ts";
import { byPriority } from "../../problems/index.ts";
import { JOB_PROBLEMS, savedAlert } from "../alerts/workload-alert.ts";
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

/** Open problems come first, each with its evidence. Then what may lead to one, then ages, and last the runs of healthy work. */
function byUsefulness({ problems, states, failures, workloads, runs }: SavedState): readonly object[] {
  const evidence = new Map<string | undefined, readonly object[]>(workloads.map((record) => [record.key, [record]]));
  const lastFailures = new Map(failures.map((failure) => [workloadOf(failure.job).key, failure]));
  for (const [key, failure] of lastFailures) evidence.set(key, [...(evidence.get(key) ?? []), failure]);
  const sorted = byPriority(problems);
  const open = sorted.filter(({ severity }) => severity !== undefined);
  const newest = runs.toReversed();
  return [
    ...new Set([
      ...open.flatMap((problem) => {
        const alert = problem.kind === JOB_PROBLEMS ? savedAlert.restore(problem.detail) : undefined;
        return [problem, ...(evidence.get(alert?.workload) ?? [])];
      }),
      ...failures.toReversed(),
      ...sorted,
      ...workloads,
      ...newest.filter((record) => record.failures.length > 0 || record.recent.some(({ hasFailed }) => hasFailed)),
      ...states,
      ...newest,
    ]),
  ];
}

function withOnly(
  kept: ReadonlySet<object>,
  { installedMs, problems, states, failures, workloads, runs }: SavedState,
): SavedState {
  const isKept = (entry: object): boolean => kept.has(entry);
  return {
    installedMs,
    problems: problems.filter(isKept),
    states: states.filter(isKept),
    failures: failures.filter(isKept),
    workloads: workloads.filter(isKept),
    runs: runs.filter(isKept),
  };
}
