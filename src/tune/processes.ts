// Finds the work queues in Prometheus, and which of them run in the same process.
//
// Suppose that one scrape job covers two operators, each with several controllers. The `job` label would lump them
// together, so we group by `instance`. A standby may export some of its leader's queues too, so each queue is only
// assigned once.
import { oneLine } from "../library/base/index.ts";
import type { Missing } from "../library/tuning/index.ts";
import type { PromSeries } from "../lag/targets/index.ts";
import { controllerMatchers, identityLabels, identityNames, matchersOf } from "./identity.ts";
import type { PromQuery } from "./reader.ts";

export interface QueryOptions {
  readonly query: PromQuery;
  /** Label matchers without braces, or "". */
  readonly selector: string;
  readonly historySeconds: number;
  /** Defaults to `cluster`. */
  readonly clusterLabel?: string | undefined;
  /** PromQL for the controller's calls to an external API. */
  readonly callsQuery?: string | undefined;
}

export interface ScrapedQueue {
  readonly name: string;
  /** The labels that distinguish it from other controllers of this name. */
  readonly labels: Readonly<Record<string, string>>;
  /** Label matchers that select no other controller of this name. */
  readonly selector: string;
}

export function keyOf({ name, labels }: Pick<ScrapedQueue, "name" | "labels">): string {
  return JSON.stringify([name, labels]);
}

/** One queue for all the replicas of each controller. */
function queuesIn(series: readonly PromSeries[], { selector, clusterLabel }: QueryOptions): readonly ScrapedQueue[] {
  const matchersFor = controllerMatchers(series, identityNames(series, clusterLabel));
  const queues = series.flatMap((one) => {
    const { name } = one.labels;
    const labels = identityLabels(one, clusterLabel);
    return name ? { name, labels, selector: [matchersFor(one), selector].filter(Boolean).join(",") } : [];
  });
  return [...new Map(queues.map((queue) => [keyOf(queue), queue])).values()];
}

/** The queues that Prometheus has scraped within the history. With `marker`, only those of processes that export this metric. */
export async function findQueues(options: QueryOptions, marker?: string): Promise<readonly ScrapedQueue[]> {
  const { query, selector, historySeconds, clusterLabel } = options;
  const ever = (metric: string): string => `last_over_time(${metric}{${selector}}[${Math.ceil(historySeconds)}s])`;
  const marked = marker ? ` and on (${identityNames([], clusterLabel).join(", ")}, instance) ${ever(marker)}` : "";
  return queuesIn(await query(`${ever("workqueue_adds_total")}${marked}`), options);
}

/** Returns a function that replaces `program` in a queue's labels with the name that its process exports, if there is one. */
export async function exportedNames({
  query,
  selector,
  clusterLabel,
}: QueryOptions): Promise<(labels: ScrapedQueue["labels"]) => ScrapedQueue["labels"]> {
  const series = await query(`stalewatch_program_info{${selector}}`);
  const byProgram = Map.groupBy(series, (one) => JSON.stringify(identityLabels(one, clusterLabel)));
  return (labels) => {
    // Prometheus renames the exported label if the target has one of that name.
    const all = byProgram
      .get(JSON.stringify(labels))
      ?.map((one) => one.labels["exported_program"] ?? one.labels["program"]);
    const [program, other] = new Set(all);
    return program && !other ? { ...labels, program } : labels;
  };
}

/**
 * Returns the names of the controllers that are being scraped. If `wanted` isn't among them, also includes those seen
 * earlier in the history.
 */
export async function controllerNames(wanted: string, options: QueryOptions): Promise<readonly string[]> {
  const series = await options.query(`count by (name) (workqueue_adds_total{${options.selector}})`);
  const names = series.flatMap(({ labels }) => labels["name"] ?? []);
  const earlier = names.includes(wanted) ? [] : await findQueues(options);
  return [...new Set([...names, ...earlier.map(({ name }) => name)])].toSorted();
}

/** Says that Prometheus has no queue at all. */
export function missingQueues({ selector, historySeconds }: QueryOptions): Missing {
  return { reason: "queues", selector: oneLine(selector), seconds: historySeconds };
}

/**
 * Returns the queues of each process that's being scraped. A queue with replicas goes to the process with the most
 * queues, which is the leader.
 */
export async function findProcesses(options: QueryOptions): Promise<readonly (readonly ScrapedQueue[])[]> {
  const series = await options.query(`timestamp(workqueue_adds_total{${options.selector}})`);
  const target = [...identityNames(series, options.clusterLabel), "instance"];
  const byTarget = Map.groupBy(series, ({ labels }) => matchersOf(target, labels));
  const processes: ScrapedQueue[][] = [];
  const taken = new Set<string>();
  for (const targetControllers of [...byTarget.values()].toSorted((a, b) => b.length - a.length)) {
    const queues = queuesIn(targetControllers, options).filter((queue) => !taken.has(keyOf(queue)));
    for (const queue of queues) taken.add(keyOf(queue));
    processes.push(queues);
  }
  return processes;
}

/**
 * Resyncs may always use 1% of a worker, so a controller that uses less than half of that never needs a longer period.
 */
const QUIET_WORKERS = 0.005;

/** Returns the names of the queues that are almost idle, and whose resyncs never found a missed change. */
export async function quietQueues({ query, selector }: QueryOptions): Promise<ReadonlySet<string | undefined>> {
  // A long range dilutes the work of a recently started process, and a short one misses a rare resync.
  const quiet = ["5m", "1h", "1d"].map(
    (range) => `max by (name) (rate(workqueue_work_duration_seconds_sum{${selector}}[${range}])) < ${QUIET_WORKERS}`,
  );
  const recovered = `label_replace(stalewatch_recovered_triggers_total{${selector}} > 0, "name", "$1", "controller", "(.+)")`;
  const series = await query(`${quiet.join(" and ")} unless on (name) ${recovered}`);
  return new Set(series.map(({ labels }) => labels["name"]));
}
