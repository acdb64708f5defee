import { describe, expect, it } from "vitest";
import { renderRanking } from "../../src/cli/tables/ranking.ts";
import { renderDetails, renderRecommendation } from "../../src/cli/tables/tune.ts";
import { measureWithPrometheus, type PromQuery, rankControllers } from "../../src/tune/index.ts";
import { recommend, type Recommendation } from "../../src/library/tuning/index.ts";

/** By metric: the increase per second of a counter, or the value of a gauge. A function gets the number of the scrape. */
type Metrics = Readonly<Record<string, number | ((at: number) => number) | undefined>>;

const LIMITER = "rest_client_rate_limiter_duration_seconds_sum";
const CALLS = "rest_client_request_duration_seconds_sum";
const WORKERS = "controller_runtime_max_concurrent_reconciles";
const WORK = "workqueue_work_duration_seconds_sum";
const ERRORS = "controller_runtime_reconcile_errors_total";
const READ_WAITS = "controller_runtime_client_consistency_wait_duration_seconds_sum";
const SKIPS = "stale_sync_skips_total";

/** Five workers that wait for an external system, and a queue that stands. */
const OVERLOADED: Metrics = {
  workqueue_adds_total: 12,
  workqueue_depth: 274,
  workqueue_work_duration_seconds_count: 12,
  [WORK]: 5,
  [WORKERS]: 5,
  [ERRORS]: 0,
  [LIMITER]: 0,
  [CALLS]: 0.3,
  rest_client_requests_total: 20,
  process_cpu_seconds_total: 0.05,
  go_sched_gomaxprocs_threads: 2,
};
const THROTTLED: Metrics = { [LIMITER]: 4.46, [CALLS]: 4.76 };

const one = (samples: [number, number][], name = "orders"): Awaited<ReturnType<PromQuery>>[number] => ({
  labels: { name, controller: name, job: "shop", pod: "shop-0" },
  samples,
});

function metricOf(promql: string, metrics: Metrics): readonly [string, Metrics[string]] {
  const name = /code="(\d+)"|(PATCH)/.exec(promql)?.slice(1).find(Boolean) ?? /(\w+)[{[]/.exec(promql)?.[1] ?? "";
  return [name, (/name=|instance, name\)/.test(promql) ? undefined : metrics[`process ${name}`]) ?? metrics[name]];
}

/** Scrapes 30 s apart. `"process METRIC"` is a sum over all queues, and a status code or PATCH selects among the requests. */
function prometheus(changes: Metrics, scrapes = 20, names = ["orders"]): PromQuery {
  const metrics = { ...OVERLOADED, ...changes };
  const now = (scrapes - 1) * 30;
  return (promql, time = now) => {
    if (promql.includes("stalewatch_check"))
      return Promise.resolve(names.includes("jobs") ? [one([[time, 1]], "jobs")] : []);
    const all = (samples: [number, number][]) => Promise.resolve(names.map((name) => one(samples, name)));
    if (promql.startsWith("last_over_time")) return all([[time, 1]]);
    if (promql.startsWith("timestamp")) return all([[time, time - (time % 30)]]);
    if (promql.endsWith("[1200s]"))
      return all([
        [time - 30, 1],
        [time, 1],
      ]);
    const [name, metric] = metricOf(promql, metrics);
    if (metric === undefined || promql.includes("priority!")) return Promise.resolve([]);
    const valueAt = (at: number): number => (typeof metric === "number" ? metric : metric(at));
    const window = Number(/\[(\d+)s:30s\]/.exec(promql)?.[1]);
    if (!window) return all([[time, valueAt(scrapes - 1)]]);
    if (window / 30 > 30_000) return Promise.reject(new Error("too many points"));
    let sum = 0;
    const samples = Array.from({ length: scrapes }, (_, at): [number, number] => {
      sum += 30 * valueAt(at);
      return [at * 30, name === "workqueue_depth" || name === WORKERS ? valueAt(at) : sum];
    }).filter(([at]) => at <= time && at >= time - window);
    return samples.length > 0 ? all(samples) : Promise.resolve([]);
  };
}

async function tune(changes: Metrics, scrapes = 20, name = "orders"): Promise<Recommendation> {
  const options = { query: prometheus(changes, scrapes), selector: "", historySeconds: 30 * 86_400 };
  const advice = recommend(name, await measureWithPrometheus(name, {}, options));
  expect(renderRecommendation(advice, true)).not.toMatch(/NaN|undefined|null|Infinity/);
  return advice;
}

/** A resync adds nothing to a full queue. */
const PERIOD: unknown = expect.stringContaining("A sync period that is too short");

describe("a controller whose cache is 45 s late", () => {
  /** One worker, a new object every 30 s, and a read that waits in each reconcile. */
  const readYourWrites: Metrics = {
    workqueue_adds_total: 1 / 30,
    workqueue_depth: (at) => 3 + Math.floor(at / 3),
    workqueue_work_duration_seconds_count: 1 / 45,
    [WORK]: 1,
    [WORKERS]: 1,
    [CALLS]: 0.001,
    process_cpu_seconds_total: 0,
    [READ_WAITS]: 0.999,
  };
  const skipping: Metrics = {
    workqueue_depth: 0,
    [WORK]: 0.01,
    [SKIPS]: 0.69 * 12,
    stale_sync_wait_seconds_count: 1,
    stale_sync_wait_seconds_sum: 45,
  };

  it("gets no workers, unlike one whose reconciles are that slow for another reason", async () => {
    const advice = await tune(readYourWrites);
    expect(advice).toMatchObject({ limit: "cache", workers: null, apply: null, workerTime: { cache: 0.999 } });
    expect(renderDetails(advice).replaceAll(/\s+/g, " ")).toMatch(
      /^Limit: cache \(more workers do not help\).* 45s per reconcile\..*stalewatch lag.*Time in reconciles: 100% cache;/,
    );
    expect(await tune({ ...readYourWrites, [READ_WAITS]: 0 })).toMatchObject({
      limit: "workers",
      decision: "add-workers",
    });
  });

  it("is limited by it even if reads time out", async () => {
    expect((await tune({ ...readYourWrites, [ERRORS]: 1 / 45 })).limit).toBe("cache");
  });

  it("differs from one whose short reconciles mostly wait for a healthy cache", async () => {
    const short = { workqueue_adds_total: 500, workqueue_work_duration_seconds_count: 500 };
    expect((await tune({ ...short, [READ_WAITS]: 4.6 })).limit).toBe("workers");
  });

  it("is limited by it although its skips leave the queue empty, unless the waits are short", async () => {
    expect(await tune(skipping)).toMatchObject({
      limit: "cache",
      reasons: [expect.stringMatching(/^69% of the reconciles are skipped.* A wait takes 45s\.$/), expect.any(String)],
    });
    expect((await tune({ ...skipping, stale_sync_wait_seconds_sum: 0.005 })).limit).toBeNull();
  });

  it.each([
    ["45 s", "cache", 0.1, 45],
    ["30 s", null, 0.1, 30],
    ["45 s, but only twice", null, 0.0035, 45],
  ])("with few skips, each of which waits %s, has the limit %s", async (_, limit, perSecond, seconds) => {
    const waits = {
      stale_sync_wait_seconds_count: perSecond,
      stale_sync_wait_seconds_sum: perSecond * seconds * 0.999,
    };
    expect((await tune({ ...skipping, ...waits, [SKIPS]: perSecond })).limit).toBe(limit);
  });

  it("is limited by it as long as the lag lasts", async () => {
    expect((await tune({ ...skipping, [SKIPS]: (at) => (at < 100 ? 0 : 8) }, 120)).limit).toBe("cache");
    expect((await tune({ ...skipping, [SKIPS]: (at) => (at < 100 ? 8 : 0) }, 120)).limit).toBeNull();
  });

  it("is found by the counter of its own queue in kube-controller-manager", async () => {
    const skips = { replicaset_controller_stale_sync_skips_total: 8 };
    expect((await tune(skips, 20, "replicaset")).limit).toBe("cache");
    expect((await tune(skips, 20, "job")).limit).toBe("workers");
  });

  const [WAITED, WAITING] = ["stale_sync_wait_seconds_sum", "stalewatch_longest_stale_sync_wait_seconds"];
  it.each<[string, string, number, readonly string[]]>([
    ["whose waits were long", WAITED, 0.5, ["jobs.batch"]],
    ["for which it still waits", WAITING, 0.5, ["jobs.batch"]],
    ["and a second one that is late too", WAITED, 300, ["jobs.batch", "pods"]],
    ["of kube-controller-manager", "job_controller_stale_sync_skips_total", 0, ["jobs.batch"]],
  ])("names the cache %s", async (_, metric, ofPods, staleCaches) => {
    const byType = [
      { labels: { job: "shop", controller: "job", resource: "pods" }, samples: [[0, ofPods] as const] },
      { labels: { job: "shop", controller: "job", group: "batch", resource: "jobs" }, samples: [[0, 900] as const] },
    ];
    const others = prometheus(skipping, 20, ["job"]);
    const query: PromQuery = (promql, at) =>
      promql.includes("controller, group, resource)")
        ? Promise.resolve(promql.includes(`${metric}{`) ? byType : [])
        : others(promql, at);
    const ranking = await rankControllers({}, { query, selector: "", historySeconds: 600 });
    const names = staleCaches.join(", ");
    expect(ranking.controllers).toMatchObject([{ limit: "cache", staleCaches }]);
    expect(ranking.controllers[0]?.reasons.at(-1)).toContain(` of ${names}. See the lag`);
    expect(renderRanking(ranking)).toContain(`check the cache of ${names}: stalewatch lag`);
  });

  it("is ranked with a pointer to the cache", async () => {
    const ranking = await rankControllers({}, { query: prometheus(readYourWrites), selector: "", historySeconds: 600 });
    expect(renderRanking(ranking)).toMatch(/^orders +cache .* find the stale cache: stalewatch lag$/m);
  });
});

describe("an overloaded controller", () => {
  it.each<[string, string, Metrics, Metrics]>([
    ["waits for tokens", "rate-limiter", THROTTLED, { [LIMITER]: 0.4, [CALLS]: 0.7 }],
    [
      "has no metric of waits, and makes 20 calls per second",
      "rate-limiter",
      { [LIMITER]: undefined },
      { rest_client_requests_total: 17 },
    ],
    ["waits for slow calls", "api-server", { [CALLS]: 4.8 }, { rest_client_requests_total: 200 }],
    ["is rejected", "api-server", { 429: 2 }, { 429: 0.2 }],
    ["uses its cores", "cpu", { process_cpu_seconds_total: 1.9 }, { go_sched_gomaxprocs_threads: 8 }],
    [
      "reaches its CPU limit",
      "cpu",
      { container_cpu_cfs_throttled_periods_total: 0.9 },
      { container_cpu_cfs_throttled_periods_total: 0.1 },
    ],
    ["waits for its own writes", "cache", { [READ_WAITS]: 4.6 }, { [READ_WAITS]: 2 }],
    ["skips reconciles", "cache", { [SKIPS]: 8 }, { [SKIPS]: 2 }],
    ["fails", "errors", { [ERRORS]: 6 }, { [ERRORS]: 1 }],
    ["has conflicts", "errors", { 409: 8 }, { 409: 1 }],
  ])("that %s is limited by %s, and its twin by its workers", async (_, limit, metrics, twin) => {
    const advice = await tune(metrics);
    expect(advice.limit).toBe(limit);
    expect(advice.apply).toEqual(
      limit === "rate-limiter" ? expect.stringMatching(/^QPS: 100, Burst: 200 [^\n]*$/) : null,
    );
    expect(advice.workers ?? 5).toBe(5);
    expect(await tune({ ...metrics, ...twin })).toMatchObject({
      limit: "workers",
      decision: "add-workers",
      apply: expect.stringMatching(/^MaxConcurrentReconciles: 22 /),
    });
  });

  it("gets the flags of kube-controller-manager, which exports neither workers nor errors", async () => {
    const advice = await tune({ ...THROTTLED, [WORKERS]: undefined, [ERRORS]: undefined, 409: 8 }, 20, "deployment");
    expect(advice).toMatchObject({ workers: 5, workerTime: { rateLimiter: 0.892, apiServer: 0.06, cpu: 0.01 } });
    expect(renderRecommendation(advice, true)).toMatch(
      /\n {2}--kube-api-qps=100 --kube-api-burst=200 [^]*\nRaise the client's rate limit/,
    );
  });

  it.each([
    ["deployment", 400, 2_000],
    ["garbage_collector_attempt_to_delete", 400, 1_000],
    ["namespace", 400, 100],
    ["namespace", 20, 100],
  ])("named %s, at %d calls per second, gets --kube-api-qps=%d", async (name, calls, qps) => {
    const { apply } = await tune({ ...THROTTLED, [WORKERS]: undefined, rest_client_requests_total: calls }, 20, name);
    expect(apply).toContain(`--kube-api-qps=${qps} --kube-api-burst=${2 * qps} `);
  });

  it.each([
    [["v1.31.4-eks-2d5f260"], null],
    [["v1.32.0", "v1.31.4"], null],
    [["v1.32.0"], "--concurrent-daemonset-syncs=9  # kube-controller-manager"],
    [["v0.0.0-master"], "# Only with Kubernetes 1.32 or newer: --concurrent-daemonset-syncs=9"],
  ])("for DaemonSets in %j gets %s", async (versions, apply) => {
    const others = prometheus({ [WORKERS]: undefined, [WORK]: 2, rest_client_requests_total: 1, [CALLS]: 0 }, 20, [
      "daemonset",
    ]);
    const builds = versions.map((version) => ({ labels: { job: "shop", git_version: version }, samples: [] }));
    const query: PromQuery = (promql, at) =>
      promql.startsWith("kubernetes_build_info") ? Promise.resolve(builds) : others(promql, at);
    const ranking = await rankControllers({}, { query, selector: "", historySeconds: 3_600 });
    expect(ranking.controllers).toMatchObject([{ limit: "workers", apply }]);
    expect(renderRanking(ranking)).toContain(apply ? "workers: 2 -> 9" : "workers are at their maximum");
    expect(ranking.controllers.map(renderDetails).join("")).toMatch(
      apply ? /^Workers: 2 -> 9/ : /^Workers: 2, which is the maximum[^]*upgrade to\s+1\.32/,
    );
  });

  it.each([
    ["manager", "manager", "cpu"],
    ["manager", "exporter", "workers"],
    ["proxy-operator", "proxy-operator", "cpu"],
    ["kube-rbac-proxy", "manager", "cpu"],
    ["kube-rbac-proxy", "kube-rbac-proxy", "workers"],
    ["kube-rbac-proxy", "idle", "workers"],
    ["oauth-proxy", "manager", "cpu"],
  ])(
    "that is scraped through the container %s, while %s is throttled, has the limit %s",
    async (container, throttled, limit) => {
      const others = prometheus({});
      const kubelet = (value: number, pod = "shop-0") => ({
        labels: { pod, container: throttled },
        samples: [[0, value] as const],
      });
      const query: PromQuery = async (promql, at) => {
        if (promql.includes("container_cpu_usage")) return [kubelet(throttled === "idle" ? 0.001 : 0.05)];
        if (promql.includes("container_cpu_")) return [kubelet(0.95), kubelet(0.95, "other-0")];
        return (await others(promql, at)).map(({ labels, samples }) => ({ labels: { ...labels, container }, samples }));
      };
      const measurement = await measureWithPrometheus("orders", {}, { query, selector: "", historySeconds: 3_600 });
      expect(recommend("orders", measurement).limit).toBe(limit);
    },
  );

  it("gets no higher rate limit if the API server rejects calls", async () => {
    expect(await tune({ ...THROTTLED, 429: 2 })).toMatchObject({ limit: "api-server", apply: null });
  });

  it("isn't taken for throttled because a process with busier controllers makes 20 calls per second", async () => {
    expect((await tune({ [LIMITER]: undefined, [`process ${WORK}`]: 50 })).limit).toBe("workers");
  });

  it.each([
    ["orders", 20, "rate-limiter"],
    ["orders", 50, "workers"],
    ["externalsecret", 50, "rate-limiter"],
  ])("named %s, with %i calls per second and no metric for waits, is limited by %s", async (name, calls, limit) => {
    const query = prometheus({ [LIMITER]: undefined, rest_client_requests_total: calls }, 20, [name]);
    const measurement = await measureWithPrometheus(name, {}, { query, selector: "", historySeconds: 3_600 });
    expect(recommend(name, measurement).limit).toBe(limit);
  });

  it("is not blamed for the waits of a busier controller in its process", async () => {
    expect(await tune({ ...THROTTLED, [`process ${WORK}`]: 50 })).toMatchObject({
      limit: "workers",
      notRuledOut: [expect.stringContaining("other controllers in the process"), PERIOD],
    });
  });

  it.each([
    [17, [expect.stringContaining("A client rate limit of about 17")]],
    [0.5, []],
  ])(
    "without the client's durations and with %d calls per second says what it cannot rule out",
    async (calls, notRuledOut) => {
      const metrics = { [LIMITER]: undefined, [CALLS]: undefined, rest_client_requests_total: calls };
      expect(await tune(metrics)).toMatchObject({ limit: "workers", notRuledOut: [...notRuledOut, PERIOD] });
    },
  );

  it("needs three minutes, and says when those are over", async () => {
    expect(await tune(THROTTLED, 5)).toMatchObject({ limit: null, state: "catching-up", askAgainSeconds: 60 });
    expect(await tune(THROTTLED, 7)).toMatchObject({ limit: "rate-limiter", state: "overloaded" });
  });

  it("gets advice after a long calm, and none once the queue is empty", async () => {
    const since = { ...THROTTLED, workqueue_depth: (at: number) => (at < 180 ? 0 : 274) };
    expect(await tune(since, 200)).toMatchObject({ limit: "rate-limiter", load: { headroom: 0, isBacklogged: true } });
    expect((await tune({ ...THROTTLED, workqueue_depth: (at) => (at < 195 ? 274 : 0) }, 200)).limit).toBeNull();
  });

  it("is not one that works off its first list", async () => {
    const listing = {
      workqueue_adds_total: (at: number) => (at ? 0 : 300),
      workqueue_depth: (at: number) => 8_640 - 360 * at,
    };
    expect((await tune(listing)).limit).toBeNull();
  });

  it.each([
    [
      true,
      "period",
      { apply: null, recommendedSeconds: 600, guesses: [{ seconds: 120 }, { flag: "--repair-within" }] },
    ],
    [false, "workers", { apply: expect.stringMatching(/^MaxConcurrentReconciles: /) }],
  ])("with jumps of the adds (%s) is limited by its %s", async (jumps, limit, advice) => {
    const report = await tune(
      {
        workqueue_adds_total: (at) => (at === 0 ? 54 : !jumps ? 12 : at % 4 ? 0 : 48),
        workqueue_depth: (at) => 1_260 - (jumps ? 360 * (at % 4) : 0),
      },
      24,
    );
    expect(report).toMatchObject({ limit, ...advice });
  });
});

const CALM: Metrics = { workqueue_depth: 0, [WORK]: 1 };

it.each([
  [900, 0.2],
  [9, 0.8],
])("with three reconciles that have run for %i s, the headroom is %d", async (seconds, headroom) => {
  const running = {
    workqueue_longest_running_processor_seconds: seconds,
    workqueue_unfinished_work_seconds: 3 * seconds,
  };
  expect((await tune({ ...CALM, ...running })).load?.headroom).toBe(headroom);
});

it("does not take a standby for an idle controller", async () => {
  const idle = { workqueue_adds_total: 0, workqueue_depth: 0, workqueue_work_duration_seconds_count: 0, [WORK]: 0 };
  expect(await tune({ ...idle, leader_election_master_status: 0 })).toMatchObject({
    load: null,
    missing: [expect.stringContaining("Only a standby")],
  });
  expect((await tune({ ...idle, leader_election_master_status: 1 })).load?.headroom).toBe(1);
});

it("joins a history of more points than VictoriaMetrics allows in one query", async () => {
  expect((await tune(CALM, 30_100)).inputs.historySeconds?.value).toBe(30_100 * 30);
});

it("leaves out internal queues and those of the sidecar", async () => {
  const query = prometheus(CALM, 20, ["orders", "jobs", "DynamicCABundle-client-ca-bundle"]);
  const ranking = await rankControllers({}, { query, selector: "", historySeconds: 3_600 });
  expect(ranking.leftOut).toEqual(["DynamicCABundle-client-ca-bundle", "jobs"]);
  expect(renderRanking(ranking)).toMatch(/^0 of 1 controller needs a change\.\n[^]*\n1 controller keeps up/);
});

describe("a controller that exports its sync period", () => {
  it.each([
    ["the library, which also exports triggers", { stalewatch_reconcile_triggers_total: 1 }, "spread"],
    ["the library whose triggers are dropped", { stalewatch_sync_period_objects: 10 }, "spread"],
    ["go/stalewatch", {}, undefined],
  ])("is recognized as one of %s", async (_, more, resync) => {
    const query = prometheus({ stalewatch_sync_period_seconds: 120, ...more });
    const { inputs } = await measureWithPrometheus("orders", {}, { query, historySeconds: 3_600 });
    expect([inputs.syncPeriodSeconds.value, inputs.resync?.value]).toEqual([120, resync]);
  });
});
