// A Go controller in virtual time, and a Prometheus that responds to the queries of `tune` about it. It shares no formula with the product.
import { measureWithPrometheus } from "../../src/tune/index.ts";
import { KeyedHeap } from "../../src/library/base/index.ts";
import { inputsFrom, recommend } from "../../src/library/tuning/index.ts";

const SCRAPE_SECONDS = 30;
const PRECEDENCE = ["change", "first_list", "requeue", "resync"];
const OWN_WRITE = "origin=own_write group=example.com resource=orders";
const SPEC = "origin=spec group=example.com resource=orders";
const NOISE = "origin=event group= resource=configmaps";

/**
 * `setup` has `objects` with their `seconds` and `interval`, the `intervals` by name, `workers`, `period`, `changesPerSecond`, the `limit`
 * of an external API in calls per second, `hasPriorities`, `prefersRequeues`, `dropsResyncs` and `hasPackage`.
 * An object that `loops` writes its status in each reconcile, and one that `fails` counts an error.
 * Every `noiseSeconds`, an unrelated ConfigMap enqueues all objects.
 * At each of the minutes in `pushes`, all objects change. Beyond `contendsFrom` running reconciles, each further one slows all of them down.
 * With `cloudCalls`, each reconcile makes that many calls, which the counter of ACK counts if the process `isAck`, and cloud_calls_total otherwise.
 * If it `neverSyncs`, no worker starts. From the minute `deadlocksAt` on, no reconcile ends. If it `crashes`, it keeps its address across restarts.
 * Between the two minutes in `blocked`, reconciles don't end, and between those in `failing`, they all fail.
 * Until the minute `slowUntil`, they take five times as long.
 * With `countsCalls`, each reconcile counts as one call to the API server, and the process exports its CPU time.
 */
class Process {
  now = 0;
  timers = new KeyedHeap();
  queues = [new Set(), new Set()];
  counters = new Map();
  running = 0;
  nextCall = 0;
  useless = 0;
  changeWaits = [];

  constructor(setup, random) {
    this.setup = setup;
    this.random = random;
    this.objects = setup.objects.map((object) => ({ ...object }));
    for (const object of this.objects) this.add(object, "first_list");
    if (!setup.dropsResyncs) this.after(2 * setup.period, () => this.resync());
    if (setup.changesPerSecond) this.change();
    if (setup.noiseSeconds) this.noise();
    for (const minute of setup.pushes ?? [])
      this.after(60 * minute, () => this.objects.forEach((object) => this.add(object, "change", SPEC)));
  }

  after(seconds, run) {
    this.timers.set(run, this.now + seconds);
    return run;
  }

  count(series, value = 1) {
    this.counters.set(series, (this.counters.get(series) ?? 0) + value);
  }

  observe(histogram, value, labels = "") {
    this.count(`${histogram}_sum${labels}`, value);
    this.count(`${histogram}_count${labels}`);
  }

  resync() {
    for (const object of this.objects) this.add(object, "resync");
    this.after(this.setup.period, () => this.resync());
  }

  noise() {
    this.after(this.setup.noiseSeconds, () => {
      for (const object of this.objects) this.add(object, "change", NOISE);
      this.noise();
    });
  }

  change() {
    this.after(-Math.log(1 - this.random()) / this.setup.changesPerSecond, () => {
      this.add(this.objects[Math.floor(this.random() * this.objects.length)], "change", SPEC);
      this.change();
    });
  }

  add(object, cause, origin) {
    if (origin && (!object.origin || object.origin === OWN_WRITE)) object.origin = origin;
    if (!object.cause) this.count("workqueue_adds_total");
    else if (PRECEDENCE.indexOf(object.cause) <= PRECEDENCE.indexOf(cause)) return;
    Object.assign(object, { cause, since: this.now });
    if (!object.isRunning) this.enqueue(object);
  }

  enqueue(object) {
    const isPreferred = object.cause === "change" || (this.setup.prefersRequeues && object.cause === "requeue");
    const isLow = this.setup.hasPriorities && !isPreferred;
    if (!isLow) this.queues[1].delete(object);
    this.queues[Number(Boolean(isLow))].add(object);
  }

  start(object) {
    const { cause, since, due, interval, origin } = object;
    this.timers.delete(object.timer);
    if (due !== undefined)
      this.count(`requeues_total interval=${interval} outcome=${due <= this.now ? "fired" : "superseded"}`);
    if (due <= this.now) this.observe("requeue_lateness_seconds", this.now - due, ` interval=${interval}`);
    Object.assign(object, {
      cause: undefined,
      origin: undefined,
      due: undefined,
      isRunning: true,
      startedAt: this.now,
    });
    this.running += 1;
    this.nextCall = Math.max(this.now, this.nextCall + 1 / (this.setup.limit ?? Infinity));
    const slowness = this.now < 60 * this.setup.slowUntil ? 5 : 1;
    const contention = Math.max(1, this.running / (this.setup.contendsFrom ?? Infinity)) ** 1.6;
    if (this.setup.cloudCalls)
      this.count(this.setup.isAck ? "ack_outbound_api_requests_total" : "cloud_calls_total", this.setup.cloudCalls);
    const usualSeconds =
      this.nextCall - this.now + contention * slowness * object.seconds * (0.8 + 0.4 * this.random());
    const wait = this.now - since;
    this.observe("workqueue_queue_duration_seconds", wait);
    if (this.now >= 60 * this.setup.deadlocksAt) return;
    const [blocksFrom, blocksUntil] = (this.setup.blocked ?? []).map((minute) => 60 * minute);
    const seconds = usualSeconds + (this.now >= blocksFrom ? Math.max(0, blocksUntil - this.now) : 0);
    this.after(seconds, () => {
      const labels = `cause=${cause} interval=${cause === "requeue" ? interval : ""}`;
      this.count(`stalewatch_work_reconciles_total ${labels}`);
      this.count(`stalewatch_work_seconds_total ${labels}`, seconds);
      this.count(`stalewatch_work_wait_seconds_total ${labels}`, wait);
      this.observe("workqueue_work_duration_seconds", seconds);
      if (this.fails(object)) this.count("controller_runtime_reconcile_errors_total");
      if (this.setup.countsCalls) this.count("rest_client_requests_total");
      if (origin) this.count(`stalewatch_change_reconciles_total ${origin}`);
      if (origin) this.count(`stalewatch_change_seconds_total ${origin}`, seconds);
      if (origin === OWN_WRITE || origin === NOISE) this.useless += 1;
      if (origin === OWN_WRITE) object.streak = (object.streak ?? 0) + 1;
      if (cause === "change") this.changeWaits.push(wait);
      if (cause === "first_list") this.listedAt = this.now;
      if (since <= this.listedAt) this.changeWaitsOfStart = this.changeWaits.length;
      if (object.loops) this.write(object);
      this.end(Object.assign(object, { isRunning: false, took: seconds }));
    });
  }

  fails(object) {
    return object.fails || this.setup.failing?.filter((minute) => 60 * minute < this.now).length === 1;
  }

  write(object) {
    this.count("writes");
    this.add(object, "change", OWN_WRITE);
  }

  end(object) {
    this.running -= 1;
    if (object.cause) this.enqueue(object);
    const length = this.setup.intervals[object.interval];
    if (!length) return;
    this.count("controller_runtime_reconcile_total");
    this.count(`requeues_total interval=${object.interval} outcome=fired`, 0);
    this.observe("requeue_delay_seconds", length, ` interval=${object.interval}`);
    object.due = this.now + length;
    object.timer = this.after(length, () => this.add(object, "requeue"));
  }

  runUntil(end) {
    for (;;) {
      for (const queue of this.queues) {
        for (const object of queue) {
          if (this.running >= this.setup.workers || this.setup.neverSyncs) break;
          queue.delete(object);
          this.start(object);
        }
      }
      const next = this.timers.peek();
      if (!next || next.order > end) return void (this.now = end);
      this.now = next.order;
      this.timers.pop();
      next.key();
    }
  }

  scrape() {
    const reconciled = this.objects.filter(({ took }) => took);
    const all = Object.entries({
      workqueue_work_duration_seconds_sum: 0,
      workqueue_work_duration_seconds_count: 0,
      workqueue_queue_duration_seconds_sum: 0,
      workqueue_queue_duration_seconds_count: 0,
      "stalewatch_work_reconciles_total cause=change interval=": 0,
      "stalewatch_work_wait_seconds_total cause=change interval=": 0,
      "stalewatch_work_reconciles_total cause=resync interval=": 0,
      writes: 0,
      urgent: this.queues[0].size,
      controller_runtime_reconcile_errors_total: 0,
      ...(this.setup.countsCalls && { process_cpu_seconds_total: 0 }),
      ...Object.fromEntries(this.counters),
      workqueue_longest_running_processor_seconds: Math.max(
        0,
        ...this.objects.map(({ isRunning, startedAt }) => (isRunning ? this.now - startedAt : 0)),
      ),
      stalewatch_write_loop_objects: this.objects.filter(({ streak }) => streak >= 12).length,
      workqueue_depth: this.queues[0].size + this.queues[1].size,
      controller_runtime_active_workers: this.running,
      controller_runtime_max_concurrent_reconciles: this.setup.workers,
      stalewatch_sync_period_seconds: this.setup.period,
      ...Object.fromEntries(
        Object.entries(this.setup.intervals).map(([name, length]) => [
          `requeue_interval_seconds interval=${name}`,
          length,
        ]),
      ),
      stalewatch_sync_period_estimated_objects: reconciled.length,
      stalewatch_sync_period_estimated_reconcile_seconds:
        reconciled.reduce((sum, { took }) => sum + took, 0) / reconciled.length,
    });
    return Object.fromEntries(all.filter(([name]) => this.setup.hasPackage || !/^(stalewatch|requeue)/.test(name)));
  }
}

export class SimulatedController {
  scrapes = [];
  /** The labels of the firing alerts. */
  alerts = [];

  constructor(random) {
    this.random = random;
  }

  /**
   * Restarts the controller. Returns the busy share of its workers in the second half of the time, and whether the queue drained then.
   * `useless` counts the reconciles per second that only loops and noise triggered.
   */
  run(setup, minutes = 40) {
    this.setup = setup;
    const process = new Process(setup, this.random);
    const startedAt = this.scrapes.length * SCRAPE_SECONDS;
    const offset = SCRAPE_SECONDS * this.random();
    for (let at = offset; at < minutes * 60; at += SCRAPE_SECONDS) {
      process.runUntil(at);
      this.scrapes.push({ ...process.scrape(), ...(setup.crashes && { process_start_time_seconds: startedAt }) });
    }
    const half = this.scrapes.slice(-minutes - 1);
    const work = half.at(-1).workqueue_work_duration_seconds_sum - half[0].workqueue_work_duration_seconds_sum;
    const busy = work / (minutes * SCRAPE_SECONDS * setup.workers);
    const drains = busy < 0.95 && half.some((scrape) => scrape.workqueue_depth === 0);
    const changeWait = process.changeWaits.reduce((sum, wait) => sum + wait, 0) / process.changeWaits.length;
    const calls = (half.at(-1).cloud_calls_total - half[0].cloud_calls_total) / (minutes * SCRAPE_SECONDS);
    const worstWait = process.changeWaits.slice(process.changeWaitsOfStart).reduce((a, b) => Math.max(a, b), 0);
    const steadyWaits = process.changeWaits.slice(process.changeWaitsOfStart);
    const steadyWait = steadyWaits.reduce((sum, wait) => sum + wait, 0) / steadyWaits.length;
    return { busy, drains, steadyWait, useless: process.useless / (minutes * 60), changeWait, worstWait, calls };
  }

  /** Prometheus lacks the metrics that match `dropped`. */
  async tune(flags = {}, dropped = /^$/, historySeconds = 604_800) {
    const { callsQuery, name = "orders", ...values } = flags;
    const query = (promql, at) =>
      Promise.resolve(this.evaluate(promql, at).filter(({ labels }) => !dropped.test(labels["__name__"] ?? promql)));
    const options = { query, selector: "", historySeconds, callsQuery };
    return recommend(name, await measureWithPrometheus(name, inputsFrom("flag", values), options));
  }

  evaluate(promql, at = (this.scrapes.length - 1) * SCRAPE_SECONDS) {
    const index = Math.floor(at / SCRAPE_SECONDS);
    const scrape = this.scrapes[index] ?? {};
    if (promql.startsWith("timestamp"))
      return index < 0 ? [] : [{ labels: {}, samples: [[at, index * SCRAPE_SECONDS]] }];
    if (promql.startsWith("ALERTS")) return this.alerts.map((labels) => ({ labels, samples: [[at, 1]] }));
    const names = /^(\w+)\{[^}]*\}\[\d+s:/.exec(promql)?.[1];
    if (/^requeue_interval_seconds.*\}$/.test(promql)) return intervalsIn(scrape, at);
    if (names) {
      const pattern = new RegExp(`^(${names})( |$)`);
      return Object.keys(scrape)
        .filter((key) => pattern.test(key))
        .map((key) => ({
          labels: Object.fromEntries(`__name__=${key}`.split(" ").map((label) => label.split("="))),
          samples: this.scrapes.flatMap((one, nth) => (key in one ? [[nth * SCRAPE_SECONDS, one[key]]] : [])),
        }));
    }
    const metric = seriesIn(promql);
    if (promql.includes("code=")) return [];
    if (!(metric in scrape) || (promql.includes("priority!=") && !this.setup.hasPriorities)) return [];
    const history = this.scrapes.map((one, nth) => [nth * SCRAPE_SECONDS, one[metric] ?? 0]);
    if (promql.includes("max_over_time"))
      return [{ labels: {}, samples: [[at, Math.max(...history.slice(-20).map(([, value]) => value))]] }];
    return [{ labels: {}, samples: promql.endsWith("]") ? history : [history[index]] }];
  }
}

function intervalsIn(scrape, at) {
  return Object.entries(scrape)
    .filter(([key]) => key.startsWith("requeue_interval_seconds"))
    .map(([key, length]) => ({ labels: { interval: key.split("=")[1] }, samples: [[at, length]] }));
}

function seriesIn(promql) {
  if (promql.includes("PATCH")) return "writes";
  if (promql.includes("priority!~")) return "urgent";
  const metric = /(\w+)\{/.exec(promql)[1];
  const cause = /cause="(\w+)"/.exec(promql)?.[1];
  return cause ? `${metric} cause=${cause} interval=` : metric;
}

export function objectsOf(count, seconds, interval) {
  return Array.from({ length: count }, () => ({ seconds, interval }));
}

/** The setup with the longer intervals of a recommendation. */
export function withIntervals(setup, { intervals }) {
  const next = { ...setup, intervals: { ...setup.intervals } };
  for (const { cause, name, recommendedSeconds } of intervals) {
    if (cause === "resyncs") next.period = recommendedSeconds;
    else if (name) next.intervals[name] = recommendedSeconds;
    else
      for (const [each, length] of Object.entries(setup.intervals))
        next.intervals[each] = Math.max(length, recommendedSeconds);
  }
  return next;
}
