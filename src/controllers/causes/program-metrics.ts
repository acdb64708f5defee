// Reads the standard client-go and controller-runtime metrics from Prometheus, to explain a controller that doesn't use
// our library. For example, they show whether a worker is stuck, or whether the queue has grown in the last ten
// minutes.
//
// We query all pods at once, and metricsOfWorkload() then picks out those of one controller.
import type { PromSeries } from "../../lag/targets/index.ts";
import { isPodOf } from "../process/elections.ts";
import type { AppsWorkload } from "../process/workloads.ts";

export const WINDOW_MINUTES = 10;

type ProgramMetricKey = "longestSeconds" | "depth" | "earlierDepth" | "reconciles" | "requests";

const QUERIES: Readonly<Record<ProgramMetricKey, readonly [metric: string, template: string]>> = {
  longestSeconds: ["workqueue_longest_running_processor_seconds", "max by (namespace, pod, name) (SERIES)"],
  depth: ["workqueue_depth", "sum by (namespace, pod, name) (SERIES)"],
  earlierDepth: ["workqueue_depth", `sum by (namespace, pod, name) (SERIES offset ${WINDOW_MINUTES}m)`],
  reconciles: ["controller_runtime_reconcile_total", `sum by (namespace, pod, controller, result) (INCREASE)`],
  requests: ["rest_client_requests_total", `sum by (namespace, pod, code) (INCREASE)`],
};

/**
 * Like `increase`, but counts a new series in full. The series for a status code appears only with its first request,
 * so `increase` alone would miss everything before its first scrape.
 */
const INCREASE = `(SERIES unless last_over_time(SERIES[1h] offset ${WINDOW_MINUTES}m)) or increase(SERIES[${WINDOW_MINUTES}m])`;

export interface MetricSample {
  readonly labels: PromSeries["labels"];
  readonly value: number;
}

/** The samples of all pods, or of those of one workload. */
export type ProgramMetrics = Readonly<Record<ProgramMetricKey, readonly MetricSample[]>>;

/** Queries the metrics of all pods. `selector` has label matchers without braces. Rejects if `query` does. */
export async function readProgramMetrics(
  query: (promql: string) => Promise<readonly PromSeries[]>,
  selector: string = "",
): Promise<ProgramMetrics> {
  const matchers = ['pod!=""', selector].filter(Boolean).join(",");
  const entries = Object.entries(QUERIES).map(async ([name, [metric, template]]) => {
    const series = await query(
      template.replace("INCREASE", INCREASE).replaceAll("SERIES", () => `${metric}{${matchers}}`),
    );
    return [name, series.map(({ labels, samples }) => ({ labels, value: samples.at(-1)?.[1] ?? 0 }))];
  });
  return Object.fromEntries(await Promise.all(entries)) as ProgramMetrics;
}

export function metricsOfWorkload(all: ProgramMetrics, workload: AppsWorkload): ProgramMetrics {
  const isOwn = ({ labels: { namespace, pod = "" } }: MetricSample): boolean =>
    namespace === workload.object.metadata.namespace && isPodOf(workload, pod);
  return Object.fromEntries(
    Object.entries(all).map(([name, samples]) => [name, samples.filter(isOwn)]),
  ) as unknown as ProgramMetrics;
}

export function missingMetrics(metrics: ProgramMetrics): readonly string[] {
  return (["longestSeconds", "depth", "reconciles", "requests"] as const)
    .filter((name) => metrics[name].length === 0)
    .map((name) => QUERIES[name][0]);
}
