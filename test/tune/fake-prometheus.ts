import type { RequestListener } from "node:http";
import type { QueueScrape } from "../../src/tune/index.ts";

/** The time of the last of 200 scrapes, in seconds. */
export const NOW: number = 199 * 30;

export type Queue = readonly [name: string, job: string, history: readonly QueueScrape[]];

const METRICS: Readonly<Record<string, keyof QueueScrape>> = {
  workqueue_adds_total: "adds",
  workqueue_depth: "depth",
  workqueue_work_duration_seconds_count: "reconciles",
  workqueue_work_duration_seconds_sum: "workSeconds",
  controller_runtime_reconcile_errors_total: "errors",
};

/** The samples of one queue in the response to a query. */
export function samplesOf(
  query: string,
  at: number,
  history: readonly QueueScrape[],
): readonly (readonly [number, number])[] {
  const last = history.findLast(({ atSeconds }) => atSeconds <= at)?.atSeconds ?? -Infinity;
  if (/stalewatch_|^ALERTS|^count by .*_(?:calls|requests)_|^\w+\{.*:\d+s\]$/.test(query)) return [];
  if (/^workqueue_adds_total\{.*\]$/.test(query))
    return history.filter(({ atSeconds }) => atSeconds <= at).map(({ atSeconds, adds }) => [atSeconds, adds]);
  if (query.includes("longest_running")) return [];
  if (query.includes("_over_time")) return [[at, last]];
  if (/^(timestamp|count)/.test(query)) return at - last < 300 ? [[at, last]] : [];
  if (query.includes("max_concurrent_reconciles")) return [[at, 1]];
  if (query.includes("priority!")) return [];
  const counter = METRICS[/^sum .*\((\w+)\{/.exec(query)?.[1] ?? ""];
  return counter ? history.map((scrape) => [scrape.atSeconds, scrape[counter] ?? 0]) : [];
}

/** Responds to the queries of `tune` about these queues. */
export function fakePrometheus(queues: readonly Queue[]): RequestListener {
  return ({ url = "" }, response) => {
    const parameters = new URL(url, "http://a").searchParams;
    const query = parameters.get("query") ?? "";
    const matches = (label: string, value: string): boolean =>
      (new RegExp(`(?:${label})="(.*?)"`).exec(query)?.[1] ?? value) === value;
    const result = queues
      .filter(([name, job]) => matches("name|controller", name) && matches("job", job))
      .map(([name, job, history]) => ({
        metric: { name, job, ...(query.includes("controller") && { controller: name }) },
        values: samplesOf(query, Number(parameters.get("time") ?? NOW), history),
      }))
      .filter(({ values }) => values.length > 0);
    response.end(JSON.stringify({ data: { result } }));
  };
}
