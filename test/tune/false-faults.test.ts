// Replicas, restarts and gauges that make a working controller look broken. Each case has a twin that really is.
import { expect, it } from "vitest";
import { inputsFrom, recommend } from "../../src/library/tuning/index.ts";
import { measureWithPrometheus } from "../../src/tune/index.ts";

const NOW = 9_000;
const METRICS = {
  workqueue_adds_total: ({ done, depth = 0, active = 0, adds = done + depth + active }) => adds,
  workqueue_depth: ({ depth = 0 }) => depth,
  workqueue_work_duration_seconds_count: ({ done }) => done,
  workqueue_work_duration_seconds_sum: ({ done, takes = 0.01 }) => done * takes,
  workqueue_longest_running_processor_seconds: ({ age = 0 }) => age,
  workqueue_unfinished_work_seconds: ({ age = 0, active = 0 }) => age * active,
  controller_runtime_active_workers: ({ isClientGo, active = 0 }) => (isClientGo ? undefined : active),
  controller_runtime_max_concurrent_reconciles: ({ isClientGo, workers = 2 }) => (isClientGo ? undefined : workers),
  controller_runtime_reconcile_errors_total: () => 0,
  controller_runtime_reconcile_total: ({ done, polls }) => (polls ? done : 0),
  ack_outbound_api_requests_total: ({ done, polls }) => (polls ? done : undefined),
  process_start_time_seconds: ({ start = -90_000 }) => start,
  leader_election_master_status: ({ leader }) => leader,
  stalewatch_program_info: () => 1,
};

/** A target has `labels`, and a function `at` that returns its state at a time, or nothing if it isn't scraped then. */
async function tune(targets, { alerts = [], flags = {}, historySeconds = NOW } = {}) {
  const evaluate = (promql, now) => {
    if (promql.startsWith("ALERTS")) return alerts.map((labels) => ({ labels, samples: [[now, 1]] }));
    const metric = /(\w+)\{/.exec(promql)[1];
    if (!METRICS[metric] || /priority!|_over_time|container_/.test(promql)) return [];
    const range = Number(/\[(\d+)s[^[]*\]$/.exec(promql)?.[1] ?? 30);
    const times = Array.from({ length: range / 30 }, (_, nth) => now - range + 30 * (nth + 1));
    const matching = targets.filter(({ isOther }) => !isOther || metric === "stalewatch_program_info");
    const series = matching.map(({ labels, at }, nth) => ({
      labels: { instance: String(targets.indexOf(matching[nth])), ...labels },
      samples: times.flatMap((time) => {
        const value = time >= 0 && at(time) ? METRICS[metric](at(time)) : undefined;
        return value === undefined ? [] : [[time, promql.startsWith("timestamp") ? time : value]];
      }),
    }));
    const scraped = series.filter(({ samples }) => samples.length > 0);
    if (!/^(sum|max) by/.test(promql) || /\bpod\b/.test(promql)) return scraped;
    return [...Map.groupBy(scraped, ({ labels }) => labels.instance)].map(([instance, all]) => ({
      labels: { instance },
      samples: all.flatMap(({ samples }) => samples),
    }));
  };
  const options = { query: (promql, at = NOW) => Promise.resolve(evaluate(promql, at)), selector: "", historySeconds };
  return recommend("orders", await measureWithPrometheus("orders", inputsFrom("flag", flags), options));
}

const limitOf = async (...targets) => (await tune(targets.map((at) => ({ at })))).limit;
const calm = (time) => ({ done: time });
const standby = () => ({ done: 0, depth: 50, leader: 0 });
const lastOf = (starts, time) => starts.findLast((start) => start <= time);
const everyFourMinutes = (time) => 240 * Math.floor(time / 240);

function overloaded(time, start = -30, workers = 2) {
  const age = time - start;
  return { done: age * workers, takes: 1, depth: 100 + age, active: workers, workers, age: 0.5, start };
}

it.each([
  ["every key was reconciled", () => 1_000, null],
  ["keys keep arriving", (time) => time, "stuck-workers"],
])("with a depth but no running reconcile, if %s, the limit is known", async (_, adds, limit) => {
  const at = (time) => (time < 1_000 ? calm(time) : { done: 1_000, depth: 1, adds: adds(time) });
  expect(await limitOf(at)).toBe(limit);
});

it.each([
  [3, null],
  [120, "stuck-workers"],
])("after a slow cache sync, first reconciles of %i s have the limit %s", async (age, limit) => {
  const running = (time) => time > NOW - age && { active: 2, age: time - NOW + age };
  expect(await limitOf((time) => time > NOW - 240 && { done: 0, depth: 50, ...running(time) })).toBe(limit);
});

it.each([
  [30, null],
  [150, "not-started"],
])("%i s after the leader has left, a warm standby has the limit %s", async (seconds, limit) => {
  expect(await limitOf((time) => time <= NOW - seconds && { ...calm(time), leader: 1 }, standby)).toBe(limit);
});

it.each([
  [300, null],
  [1, "stuck-workers"],
])("if reconciles took %i s hours ago, one of 150 s has the limit %s", async (takes, limit) => {
  const at = (time) => ({
    done: 40,
    takes,
    workers: 1,
    ...(time > NOW - 150 && { depth: 3, active: 1, age: time - NOW + 150 }),
  });
  expect(await limitOf(at)).toBe(limit);
});

it.each([
  [1, null],
  [5, "stuck-workers"],
])("a client-go controller with %i long reconciles has the limit %s", async (active, limit) => {
  const running = (time) => time > NOW - 240 && { active, age: time - NOW + 240, depth: 1 };
  const at = (time) => ({ ...calm(Math.min(time, NOW - 150)), isClientGo: true, ...running(time) });
  expect(await limitOf(at)).toBe(limit);
});

it.each([
  ["standby", "workers"],
  ["leader", "restarts"],
])("if the %s keeps crashing, the limit is %s, with or without the alert", async (role, limit) => {
  const startOf = (own, time) => (own === role ? everyFourMinutes(time) : -30);
  const targets = [
    { at: (time) => ({ ...overloaded(time, startOf("leader", time)), leader: 1 }) },
    { at: (time) => ({ ...standby(), start: startOf("standby", time) }) },
  ];
  for (const alerts of [[], [{ alertname: "StalewatchControllerRestarting", program_id: "/" }]])
    expect((await tune(targets, { alerts })).limit).toBe(limit);
});

const STARTS = [-30, NOW - 560, NOW - 280];

it.each([
  [[1, 2, 4], "workers"],
  [[2, 2, 2], "restarts"],
])("after restarts with %j workers, the limit is %s", async (workers, limit) => {
  const at = (time) => overloaded(time, lastOf(STARTS, time), workers[STARTS.indexOf(lastOf(STARTS, time))]);
  expect(await limitOf(at)).toBe(limit);
});

it.each([
  ["bcd", "workers"],
  ["bbb", "restarts"],
])("if the pods %s use one address in turn, the limit is %s", async (pods, limit) => {
  const targets = [...new Set(pods)].map((pod) => ({
    labels: { instance: "node", pod: `orders-7d9f8b6c55-x2k4${pod}` },
    at: (time) => pods[STARTS.indexOf(lastOf(STARTS, time))] === pod && overloaded(time, lastOf(STARTS, time)),
  }));
  expect((await tune(targets)).limit).toBe(limit);
});

it.each([
  ["billing", { program: "shop" }, "workers"],
  ["shop", { program: "shop" }, "cache"],
  ["shop", { program: "target", exported_program: "shop" }, "cache"],
])("in a shared scrape job, an alert about %s gives %j the limit %s", async (program, labels, limit) => {
  const targets = [
    { labels: { program: "billing" }, at: calm, isOther: true },
    { labels, at: overloaded },
  ];
  const alerts = [{ alertname: "StalewatchWatchLagging", program_id: `/${program}` }];
  expect((await tune(targets, { alerts })).limit).toBe(limit);
});

it.each([
  ["a missed scrape", (time) => time !== NOW - 900 && calm(time), NOW, "met"],
  ["a short history", calm, 900, "met"],
  ["a restart", (time) => (time < NOW - 900 ? calm(time) : { done: 500, start: NOW - 900 }), NOW, "not-checked"],
  ["a long time as a standby", (time) => time > NOW - 900 && { done: 500 }, NOW, "not-checked"],
])("judges the budget of a polling controller after %s", async (_, state, historySeconds, result) => {
  const at = (time) => state(time) && { ...state(time), polls: true };
  const { goals } = await tune([{ at }], { flags: { callBudgetPerSecond: 5 }, historySeconds });
  expect(goals.find(({ name }) => name === "call-budget")).toMatchObject({ result });
});

it("gives no setting to a backlog whose workers have all exited", async () => {
  const exited = { ...overloaded(NOW - 600), active: 0, age: 0 };
  const at = (time) => (time > NOW - 600 ? exited : overloaded(time));
  expect(await tune([{ at }])).toMatchObject({ state: "not-working", apply: null });
});
