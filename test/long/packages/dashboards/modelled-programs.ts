// The series of modelled programs, for setups that would take too long or be too large to run.
import type { FleetSeries } from "../../../../bench/fleet/series.ts";
import { OWN_CACHE_STATES } from "../../../../src/library/controller/metrics.ts";

type Labels = Readonly<Record<string, string>>;
type Values = FleetSeries["at"];
type Add = (name: string, labels: Labels, at: Values | number) => void;

export type Fault =
  | "down"
  | "removed"
  | "crashing"
  | "no leader"
  | "failing"
  | "stopped"
  | "hung"
  | "backlog"
  | "stalled"
  | "forbidden"
  | "lagging";

export interface ModelledProgram {
  readonly name: string;
  readonly namespace: string;
  readonly kind: "controller-runtime" | "client-go" | "library";
  readonly controllers: readonly string[];
  readonly job?: string;
  readonly cluster?: string;
  /** Affects its first controller. */
  readonly fault?: Fault | undefined;
  /** Its process started when the fault begins, as after a rollout. */
  readonly isNew?: boolean;
  /** Defaults to 30. */
  readonly minutesAgo?: number;
}

const WORKERS = 2;

/** A counter, from its rate per second in each minute. */
function counter(rate: (seconds: number) => number): Values {
  const totals = new Map<number, number>();
  const totalAt = (seconds: number): number => {
    if (seconds < -7_200) return 1_000;
    if (!totals.has(seconds)) totals.set(seconds, totalAt(seconds - 60) + 60 * rate(seconds));
    return totals.get(seconds) ?? 0;
  };
  return totalAt;
}

export function seriesOfProgram(program: ModelledProgram, endSeconds: number): FleetSeries[] {
  const { name, namespace, kind, controllers, job = `${name}-metrics`, cluster, fault, minutesAgo = 30 } = program;
  const pod = `${name}-6d8f7c9b5d-x2k4q`;
  const target = { ...(cluster && { cluster }), namespace, job, pod, instance: `${namespace}.${pod}:8443` };
  const age = (seconds: number): number => seconds + 60 * minutesAgo;
  const has = (seconds: number, ...faults: readonly Fault[]): boolean =>
    age(seconds) > 0 && faults.some((one) => one === fault);
  const all: FleetSeries[] = [
    {
      labels: { __name__: "up", ...target },
      at: (now) => (has(now, "removed") ? undefined : Number(!has(now, "down"))),
    },
  ];
  const add: Add = (metric, labels, at) => {
    const value = typeof at === "number" ? () => at : at;
    all.push({
      labels: { __name__: metric, ...target, ...labels },
      at: (now) => (has(now, "down", "removed") ? undefined : value(now)),
    });
  };
  add("process_start_time_seconds", {}, (now) => {
    if (program.isNew) return age(now) >= 0 ? endSeconds + now - age(now) : undefined;
    return endSeconds + (has(now, "crashing") ? now - (age(now) % 180) : -86_400);
  });
  add("process_resident_memory_bytes", {}, (now) => (30 + 4 * name.length + Math.sin(now / 300)) * 2 ** 20);
  add(
    "process_cpu_seconds_total",
    {},
    counter(() => name.length / 1_000),
  );
  add(
    "rest_client_requests_total",
    { code: "200", method: "GET" },
    counter(() => name.length / 20),
  );
  add("leader_election_master_status", { name }, (now) => Number(!has(now, "no leader")));
  if (kind === "library") add("stalewatch_program_info", { program: name }, 1);
  for (const [index, controller] of controllers.entries()) {
    const is = (now: number, ...faults: readonly Fault[]): boolean => index === 0 && has(now, ...faults);
    const usual = (now: number): number =>
      (0.1 + ((name.length + index) % 7) / 20) * (1 + Math.sin(now / 400 + name.length) / 4);
    const finished = (now: number): number => (is(now, "stopped") || has(now, "no leader") ? 0 : usual(now));
    const errors = (now: number): number => (is(now, "failing") ? 0.6 : 0.004) * finished(now);
    const depth = (now: number): number => (is(now, "backlog", "stopped") ? Math.round(25 + age(now) / 12) : 0);
    const work = (now: number): number => (is(now, "backlog") ? 0.99 * WORKERS : 0.2 * finished(now));
    const own = { controller };
    const queue = { name: controller, ...(kind !== "client-go" && own) };
    add("workqueue_depth", queue, depth);
    add("workqueue_adds_total", queue, counter(usual));
    add("workqueue_retries_total", queue, counter(errors));
    add("workqueue_longest_running_processor_seconds", queue, (now) => (is(now, "hung") ? age(now) : 0));
    add("workqueue_work_duration_seconds_count", queue, counter(finished));
    add("workqueue_work_duration_seconds_sum", queue, counter(work));
    add("workqueue_queue_duration_seconds_count", queue, counter(finished));
    add(
      "workqueue_queue_duration_seconds_sum",
      queue,
      counter((now) => (finished(now) > 0 ? depth(now) + usual(now) ** 2 / 9 : 0)),
    );
    if (kind === "client-go") continue;
    add("controller_runtime_max_concurrent_reconciles", own, WORKERS);
    const results = {
      error: errors,
      success: (now: number) => 0.7 * (finished(now) - errors(now)),
      requeue_after: (now: number) => 0.3 * (finished(now) - errors(now)),
    };
    for (const [result, rate] of Object.entries(results))
      add("controller_runtime_reconcile_total", { ...own, result }, counter(rate));
    if (kind !== "library") continue;
    const reasonAt = (now: number): string | undefined => {
      if (is(now, "stalled")) return "silent";
      if (is(now, "forbidden")) return "forbidden";
      return is(now, "lagging") ? "late" : undefined;
    };
    add("requeues_total", { ...own, interval: "Poll", outcome: "fired" }, counter(results.requeue_after));
    add(
      "stalewatch_corrected_reads_total",
      own,
      counter((now) => usual(now) / 10),
    );
    addCache(add, controller, reasonAt, age);
  }
  return all;
}

function addCache(
  add: Add,
  controller: string,
  reasonAt: (now: number) => string | undefined,
  age: (now: number) => number,
): void {
  const type = { group: "example.com", resource: `${controller}s` };
  const cache = { ...type, name: "main", version: "v1" };
  const stateAt = (now: number): string => {
    const reason = reasonAt(now);
    if (reason === undefined) return "ok";
    return reason === "late" ? "lagging" : "stalled";
  };
  add(
    "stale_sync_skips_total",
    { ...type, controller },
    counter((now) => (reasonAt(now) ? 0.2 : 0.005)),
  );
  add(
    "store_resource_version",
    cache,
    counter((now) => (stateAt(now) === "stalled" ? 0 : 1.5)),
  );
  add(
    "stalewatch_cache_missing_write_seconds",
    cache,
    (now) => ({ stalled: age(now), lagging: 45 })[stateAt(now)] ?? 0,
  );
  add("stalewatch_cache_late_write_seconds", cache, (now) => (stateAt(now) === "lagging" ? 45 : 0));
  for (const state of OWN_CACHE_STATES)
    add("stalewatch_own_cache_state", { ...cache, state }, (now) => Number(stateAt(now) === state));
  const reason = reasonAt(0);
  if (reason)
    add("stalewatch_own_cache_stale_info", { ...cache, state: stateAt(0), reason }, (now) =>
      reasonAt(now) ? 1 : undefined,
    );
}
