// What Prometheus scrapes on one day of the story, once a minute.
import type { Labels, Series } from "../../../alerting/evaluate.ts";
import {
  BY_SERVICE,
  DAY,
  type Day,
  type Happening,
  isDuring,
  type Period,
  type Program,
  PROGRAMS,
  REPLACES_PODS,
} from "./story.ts";

type Kind = Happening["kind"];
/** For a counter, the increase in that minute. */
type ValueAt = (minute: number) => number | undefined;
type Metric = readonly [name: string, labels: Labels, at: ValueAt];
/** Returns for how many minutes one of these things has been happening, or undefined if none is. */
type AgeOf = (minute: number, ...kinds: readonly Kind[]) => number | undefined;

interface Target {
  readonly labels: Labels;
  readonly life: Period;
  readonly responds: (minute: number) => boolean;
  readonly metrics: readonly Metric[];
}

function agesIn({ faults, routine }: Day, program?: string): AgeOf {
  const own = [...faults, ...routine].filter((one) => one.program === undefined || one.program === program);
  return (minute, ...kinds) => {
    const current = own.find((one) => kinds.includes(one.kind) && isDuring(one, minute));
    return current && minute - current.from;
  };
}

/** Returns when each generation of a program's pods exists. In a rollout, the new pods start two minutes before the old ones end. */
function generations({ faults, routine }: Day, program: string): Period[] {
  const changes = [...faults, ...routine]
    .filter((one) => one.program === program)
    .flatMap(({ kind, from, until }) => {
      if (kind === "rollout") return [{ oldEnds: until, newStarts: from }];
      if (kind === "drain" || kind === "scaled to zero") return [{ oldEnds: from, newStarts: until }];
      return REPLACES_PODS.has(kind) ? [{ oldEnds: until, newStarts: until }] : [];
    })
    .toSorted((a, b) => a.oldEnds - b.oldEnds);
  const starts = [0];
  for (const { newStarts } of changes) starts.push(Math.max(newStarts, starts.at(-1) ?? 0));
  const lives = starts.map((from, index) => ({ from, until: changes[index]?.oldEnds ?? DAY + 1 }));
  return lives.filter(({ from, until }) => from < until);
}

/** Returns why a library calls its cache stale. It notices a fault after a minute or two. */
function staleReason(ageOf: AgeOf, minute: number): string | undefined {
  if ((ageOf(minute, "outage", "blip") ?? 0) >= 1) return "unreachable";
  if (ageOf(minute, "forbidden") !== undefined) return "forbidden";
  if ((ageOf(minute, "frozen watch", "stale API server") ?? 0) >= 2) return "silent";
  // Stalled for six minutes, and ok for four.
  return (ageOf(minute, "flapping watch") ?? 0) % 10 >= 2 && (ageOf(minute, "flapping watch") ?? 0) % 10 < 8
    ? "silent"
    : undefined;
}

function libraryMetrics({ name }: Program, ageOf: AgeOf): Metric[] {
  const cache = { name, group: "batch", resource: "jobs" };
  const waits = { controller: name, group: "batch", resource: "jobs" };
  const reasonAt = (minute: number): string | undefined => staleReason(ageOf, minute);
  const missing: ValueAt = (minute) => 60 * (ageOf(minute, "frozen watch", "stale API server") ?? 0);
  const failures = (reason: string): Metric => [
    "stalewatch_list_failures_total",
    { group: "batch", resource: "jobs", purpose: "cache", reason },
    (minute) => (reasonAt(minute) === reason ? 2 : 0),
  ];
  return [
    ["stalewatch_program_info", { program: name }, () => 1],
    ["stalewatch_own_cache_state", { ...cache, state: "ok" }, (minute) => Number(!reasonAt(minute))],
    ["stalewatch_own_cache_state", { ...cache, state: "stalled" }, (minute) => Number(!!reasonAt(minute))],
    ...["unreachable", "forbidden", "silent"].map((reason): Metric => [
      "stalewatch_own_cache_stale_info",
      { ...cache, state: "stalled", reason },
      (minute) => (reasonAt(minute) === reason ? 1 : undefined),
    ]),
    ["stalewatch_cache_missing_write_seconds", cache, missing],
    ["stalewatch_cache_late_write_seconds", cache, missing],
    ["stalewatch_longest_stale_sync_wait_seconds", waits, (minute) => (missing(minute) ?? 0) % 300],
    ["stale_sync_skips_total", waits, (minute) => (missing(minute) ? 6 : 0.2)],
    failures("unreachable"),
    failures("forbidden"),
  ];
}

function controllerMetrics(name: string, ageOf: AgeOf, works: (minute: number) => boolean): Metric[] {
  const queue = { name, controller: name };
  const has = (minute: number, ...kinds: Kind[]): boolean => ageOf(minute, ...kinds) !== undefined;
  const finished = (minute: number): number => (works(minute) && !has(minute, "stuck workers") ? 20 : 0);
  const failedShare = (minute: number): number => {
    if (has(minute, "outage", "blip")) return 1;
    return has(minute, "failing") ? 0.5 : 0.01;
  };
  const errors: ValueAt = (minute) => finished(minute) * failedShare(minute);
  const successes: ValueAt = (minute) => finished(minute) * (1 - failedShare(minute));
  const whileWorking = (kinds: Kind[], value: (age: number) => number): ValueAt => {
    return (minute) => (works(minute) && has(minute, ...kinds) ? value(ageOf(minute, ...kinds) ?? 0) : 0);
  };
  return [
    ["controller_runtime_max_concurrent_reconciles", { controller: name }, () => 1],
    ["controller_runtime_reconcile_total", { controller: name, result: "error" }, errors],
    ["controller_runtime_reconcile_total", { controller: name, result: "success" }, successes],
    ["workqueue_depth", queue, whileWorking(["stuck workers", "overloaded"], () => 40)],
    ["workqueue_adds_total", queue, finished],
    ["workqueue_work_duration_seconds_count", queue, finished],
    [
      "workqueue_work_duration_seconds_sum",
      queue,
      (minute) => finished(minute) * (has(minute, "overloaded") ? 3 : 0.1),
    ],
    ["workqueue_longest_running_processor_seconds", queue, whileWorking(["stuck workers"], (age) => 60 * age)],
    ["rest_client_requests_total", { code: "200" }, (minute) => (has(minute, "outage", "blip") ? 0 : 30)],
    ["rest_client_requests_total", { code: "<error>" }, (minute) => (has(minute, "outage", "blip") ? 30 : 0)],
  ];
}

function targetsOf(program: Program, day: Day): Target[] {
  const { name, namespace, library, replicas = 1 } = program;
  const ageOf = agesIn(day, name);
  const isElected = library !== "typescript";
  // A program that loses its lease exits. Without the API server, it then crashes every few minutes, and never leads.
  const crashAge = (minute: number): number | undefined =>
    isElected ? ageOf(minute, "crash loop", "outage", "blip") : undefined;
  const lives = generations(day, name);
  return lives.flatMap((life, generation) => {
    const responds = (minute: number): boolean => {
      const isStarting = minute === life.from && minute > 0;
      // It runs for 40 minutes, and is then away for two.
      const hasCrashed = (ageOf(minute, "slow crash loop") ?? 2) % 42 < 2;
      return !isStarting && !hasCrashed && ageOf(minute, "dead") === undefined && (crashAge(minute) ?? 3) % 4 === 3;
    };
    const starts: number[] = [];
    for (let minute = life.from; minute < life.until; minute++) {
      const hasRestarted = responds(minute) && !responds(minute - 1);
      starts[minute] = hasRestarted ? minute : (starts[minute - 1] ?? life.from - 1);
    }
    const predecessorEnds = lives[generation - 1]?.until ?? 0;
    return Array.from({ length: replicas }).flatMap((_, replica) => {
      const leads = (minute: number): boolean =>
        replica === 0 && minute >= predecessorEnds && crashAge(minute) === undefined;
      const metrics: Metric[] = [
        ["process_start_time_seconds", {}, (minute) => 60 * (starts[minute] ?? 0)],
        ...controllerMetrics(name, ageOf, leads),
        ...(library ? libraryMetrics(program, ageOf) : []),
      ];
      if (isElected) metrics.push(["leader_election_master_status", { name }, (minute) => Number(leads(minute))]);
      const pod = `${name}-7d9f8b6c${generation}-x2k4${replica}`;
      return program.jobs.map((job) => {
        const labels = { namespace, job, instance: pod, ...(job === BY_SERVICE ? { service: name } : { pod }) };
        return { labels, life, responds, metrics };
      });
    });
  });
}

/** The sidecar knows each lease, and measures the API server's cache and that of "backup". While it is cut off, it keeps its findings. */
function sidecarOf(day: Day): Target {
  const ageOf = agesIn(day);
  const cutOffFor = (minute: number): number | undefined => ageOf(minute, "outage", "blip", "sidecar cut off");
  const leases = PROGRAMS.filter(({ library }) => library !== "typescript").map(({ name, namespace }): Metric => {
    const ownAge = agesIn(day, name);
    const lease = { namespace, owner_kind: "Lease", owner_name: name, check: "stale-lock", reason: "LeaseNotRenewed" };
    const since: ValueAt = (minute) => {
      const lastLook = minute - (cutOffFor(minute) ?? 0);
      const age = ownAge(lastLook, "dead", "crash loop") ?? 0;
      return age >= 2 ? 60 * (lastLook - age) : undefined;
    };
    return ["stalewatch_stuck_since_timestamp_seconds", { ...lease, severity: "critical" }, since];
  });
  const measured = (cache: Labels, state: string, ageAt: (minute: number) => number | undefined): Metric[] => {
    const lag = (minute: number): number => (cutOffFor(minute) === undefined ? 60 * (ageAt(minute) ?? 0) : 0);
    return [
      [
        "stalewatch_cache_state",
        { ...cache, state },
        (minute) => Number(lag(minute) > (state === "stalled" ? 90 : 30)),
      ],
      ["stalewatch_cache_lag_lower_bound_seconds", cache, lag],
    ];
  };
  const backupAge = agesIn(day, "backup");
  const watchCache = { target: "apiserver", name: "watch-cache", resource: "pods" };
  const backupCache = { target: "backup", name: "backup", resource: "jobs" };
  const metrics: Metric[] = [
    ["stalewatch_check_threshold_seconds", { check: "image-pull" }, () => 300],
    ["stalewatch_installed_timestamp_seconds", {}, () => 0],
    ["stalewatch_api_server_unreachable_seconds", {}, (minute) => 60 * ((cutOffFor(minute) ?? -0.5) + 0.5)],
    ...leases,
    ...PROGRAMS.flatMap(({ name, namespace }): Metric[] => {
      const id = { program_id: `${namespace}/${name}` };
      const ownAge = agesIn(day, name);
      return [
        ["stalewatch_controller_lease_info", { ...id, namespace, owner_name: name }, () => 1],
        [
          "stalewatch_controller_removed_info",
          id,
          (minute) => (ownAge(minute, "scaled to zero") === undefined ? undefined : 1),
        ],
      ];
    }),
    ["stalewatch_target_program_info", { target: "backup", program: "backup", program_id: "data/backup" }, () => 1],
    ...measured(watchCache, "lagging", (minute) => ageOf(minute, "stale API server")),
    ...measured(backupCache, "stalled", (minute) => backupAge(minute, "forbidden", "stale API server")),
  ];
  const labels = { job: "stalewatch", instance: "sidecar" };
  return { labels, life: { from: 0, until: DAY + 1 }, responds: () => true, metrics };
}

/** Writes the values in the notation of promtool. A series that ends gets a stale marker, but not while Prometheus is down. */
function samplesOf(valueAt: ValueAt, restart: Period): string {
  let wasPresent = false;
  const values = Array.from({ length: DAY + 1 }, (_, minute) => {
    const value = valueAt(minute);
    if (isDuring(restart, minute)) return "_";
    const absent = wasPresent ? "stale" : "_";
    wasPresent = value !== undefined;
    return value ?? absent;
  });
  return values.join(" ");
}

function cumulative(increaseAt: ValueAt): ValueAt {
  let total = 0;
  return (minute) => Math.floor((total += increaseAt(minute) ?? 0));
}

export function seriesOfDay(day: Day, restart: Period): Series[] {
  const targets = [sidecarOf(day), ...PROGRAMS.flatMap((program) => targetsOf(program, day))];
  return targets.flatMap(({ labels, life, responds, metrics }, index) => {
    const isScraped = (minute: number): boolean => responds(minute) && !day.isLost(index, minute);
    const sampled = (metric: string, own: Labels, valueAt: ValueAt): Series => {
      const samples = samplesOf((minute) => (isDuring(life, minute) ? valueAt(minute) : undefined), restart);
      return { metric, labels: { ...labels, ...own }, value: undefined, samples };
    };
    const all = metrics.map(([metric, own, at]) => {
      const valueAt = /_(?:total|count|sum)$/.test(metric) ? cumulative(at) : at;
      return sampled(metric, own, (minute) => {
        const value = valueAt(minute);
        return isScraped(minute) ? value : undefined;
      });
    });
    const up = sampled("up", {}, (minute) => Number(isScraped(minute)));
    return [up, ...all].filter(({ samples = "" }) => /\d/.test(samples));
  });
}
