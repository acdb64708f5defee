import { oneLine } from "../../runtime/base/index.ts";
import type { Series } from "../targets/index.ts";
import { measureHistory, type Scrape } from "./history.ts";
import {
  type Inputs,
  inputsFrom,
  type Measurement,
  resyncObjects,
  resyncReconcileSeconds,
  syncPeriod,
  valuesOf,
} from "../../runtime/tuning/index.ts";

/** Evaluates PromQL at a Unix time, which defaults to now. */
export type Query = (promql: string, atSeconds?: number) => Promise<readonly Series[]>;

export interface QueryOptions {
  readonly query: Query;
  /** Label matchers without braces, or "". */
  readonly selector: string;
}

/** Labels that distinguish controllers. Replicas of one controller differ only in `instance`. */
const IDENTITY = ["cluster", "namespace", "job"];
/** A week at 15 s. */
const MAX_SCRAPES = 40_320;

/** Names of the controllers whose queues Prometheus scrapes. */
export async function controllerNames({ query, selector }: QueryOptions): Promise<readonly string[]> {
  const series = await query(`count by (name) (workqueue_adds_total{${selector}})`);
  return series.flatMap(({ labels }) => labels["name"] ?? []).toSorted();
}

/** Measures a controller by its metrics. `given` inputs replace measured ones. Every window is a multiple of the scrape interval. */
export async function measureWithPrometheus(
  controller: string,
  given: Inputs,
  options: QueryOptions & { readonly historySeconds: number },
): Promise<Measurement> {
  const { query, selector, historySeconds } = options;
  const matching =
    (label: string) =>
    (metric: string, more = ""): string =>
      `${metric}{${[`${label}=${JSON.stringify(controller)}`, more, selector].filter(Boolean).join(",")}}`;
  const [ofQueue, ofController] = [matching("name"), matching("controller")];
  const refusal = (text: string): Measurement => ({ inputs: given, missing: [text] });

  const latest = await query(`timestamp(${ofQueue("workqueue_adds_total")})`);
  const identities = new Set(latest.map(identityOf));
  if (identities.size > 1) {
    const choices = [...identities]
      .slice(0, 5)
      .map((identity) => `'${oneLine(identity)}'`)
      .join(" or ");
    return refusal(`One controller: ${identities.size} have this name. Set --prometheus-selector to ${choices}.`);
  }
  const interval = await scrapeInterval(latest[0], (at) => query(`timestamp(${ofQueue("workqueue_adds_total")})`, at));
  if (interval === undefined)
    return refusal(
      "workqueue_adds_total. Let Prometheus scrape /metrics of the controller, and try again after two sync periods.",
    );

  const now = latest[0]?.samples[0]?.[0];
  const window = `[${Math.max(1, Math.min(Math.ceil(historySeconds / interval), MAX_SCRAPES)) * interval}s:${interval}s]`;
  const history = async (promql: string): Promise<readonly Series[]> => {
    const series = await query(`sum by (${IDENTITY.join(", ")}, instance) (${promql})${window}`, now);
    return series.filter((one) => identities.has(identityOf(one)));
  };
  const work = async (part: "sum" | "count"): Promise<readonly Series[]> => {
    const classic = await history(ofQueue(`workqueue_work_duration_seconds_${part}`));
    return classic.length > 0
      ? classic
      : await history(`histogram_${part}(${ofQueue("workqueue_work_duration_seconds")})`);
  };
  const gauge = async (promql: string): Promise<number | undefined> =>
    (await query(`max(${promql})`, now))[0]?.samples[0]?.[1];
  const input = async (name: keyof Inputs, metric: string): Promise<Inputs> =>
    inputsFrom(metric, { [name]: await gauge(ofController(metric)) });

  const period = await input("syncPeriodSeconds", syncPeriod.name);
  const isLibrary = period.syncPeriodSeconds !== undefined;
  const known: Inputs = {
    ...period,
    ...(await input("workers", "controller_runtime_max_concurrent_reconciles")),
    ...inputsFrom("workqueue_depth", {
      priorityQueue: (await gauge(ofQueue("workqueue_depth", 'priority!=""'))) !== undefined,
    }),
    ...(isLibrary && {
      ...inputsFrom(syncPeriod.name, { resync: "spread" }),
      ...(await input("objects", resyncObjects.name)),
      ...(await input("reconcileSeconds", resyncReconcileSeconds.name)),
    }),
    ...given,
  };
  const series = {
    adds: await history(ofQueue("workqueue_adds_total")),
    depth: await history(ofQueue("workqueue_depth")),
    reconciles: await work("count"),
    workSeconds: await work("sum"),
    errors: await history(ofController("controller_runtime_reconcile_errors_total")),
    changes: isLibrary
      ? await history(ofController("stalewatch_reconcile_triggers_total", 'trigger!~"resync|retry"'))
      : [],
    recoveredTriggers: isLibrary
      ? await history(ofController("stalewatch_recovered_triggers_total", 'trigger="resync"'))
      : [],
  };
  const absent =
    series.workSeconds.length === 0
      ? "workqueue_work_duration_seconds"
      : series.depth.length === 0 && "workqueue_depth";
  if (absent)
    return refusal(
      `${absent}. Check that the controller has reconciled something, and that no metric_relabel_configs drop the metric.`,
    );

  const measured = measureHistory(
    series.adds.map((adds) => scrapesOf(adds, series)),
    valuesOf(known),
  );
  // A counter that does not exist has measured nothing.
  const unmeasured = { errorShare: series.errors, recoveredTriggers: series.recoveredTriggers } as Readonly<
    Record<string, readonly Series[]>
  >;
  const inputs = Object.entries(measured.inputs).filter(([name]) => unmeasured[name]?.length !== 0);
  return { ...measured, inputs: { ...Object.fromEntries(inputs), ...known } };
}

function identityOf({ labels }: Series): string {
  return IDENTITY.flatMap((name) => (labels[name] === undefined ? [] : `${name}=${JSON.stringify(labels[name])}`)).join(
    ",",
  );
}

/** Asks for the times of the scrapes before the last one. Returns whole seconds. */
async function scrapeInterval(
  latest: Series | undefined,
  timestampsAt: (atSeconds: number) => Promise<readonly Series[]>,
): Promise<number | undefined> {
  const gaps: number[] = [];
  let at = latest?.samples[0]?.[1];
  while (at !== undefined && gaps.length < 3) {
    const before = sameInstance(await timestampsAt(at - 0.01), latest)?.samples[0]?.[1];
    if (before !== undefined) gaps.push(Math.max(1, Math.round(at - before)));
    at = before;
  }
  return gaps.toSorted((a, b) => a - b)[Math.floor((gaps.length - 1) / 2)];
}

function sameInstance(series: readonly Series[], other: Series | undefined): Series | undefined {
  return series.find(({ labels }) => labels["instance"] === other?.labels["instance"]);
}

/** Joins the series of one process by time. */
function scrapesOf(
  adds: Series,
  series: Readonly<Record<Exclude<keyof Scrape, "atSeconds">, readonly Series[]>>,
): readonly Scrape[] {
  const columns = Object.entries(series).map(
    ([name, all]) => [name, new Map(sameInstance(all, adds)?.samples)] as const,
  );
  return adds.samples.map(([atSeconds]) => {
    return {
      atSeconds,
      ...Object.fromEntries(columns.map(([name, values]) => [name, values.get(atSeconds) ?? 0])),
    } as Scrape;
  });
}
