import { expect, test } from "vitest";
import {
  type Inputs,
  inputsFrom,
  recommend,
  type Recommendation,
  type Values,
} from "../../../src/library/tuning/index.ts";

function advice(controller: string, values: Partial<Values>, measured: Inputs = {}): Recommendation {
  const inputs = { ...inputsFrom("flag", values), ...measured };
  return recommend(controller, { inputs, missing: [] });
}

const RESYNCS = { objects: 2_000, reconcileSeconds: 0.04, syncPeriodSeconds: 30, externalDrift: false };
const POLLS = { objects: 300, reconcileSeconds: 0.02, syncPeriodSeconds: 3_600, requeueAfterSeconds: 60 };
const BUCKET = "managed/bucket.s3.aws.upbound.io";

test.each([
  [{}, "10 * time.Minute"],
  [{ syncPeriodSeconds: 0 }, "10 * time.Hour"],
  [{ objects: 100, syncPeriodSeconds: 1 }, "20 * time.Second"],
  [{ objects: 1, repairWithinSeconds: 0.55 }, "500 * time.Millisecond"],
])("controller-runtime has no flag for its period, so it gets Go: %j", (values, duration) => {
  expect(advice("orders", { ...RESYNCS, ...values }).apply).toBe(
    `SyncPeriod: ptr.To(${duration})  // controller-runtime's cache.Options`,
  );
});

test.each([
  ["job", "flag", /^--min-resync-period=10m /],
  ["job", "inferred", /^--min-resync-period=10m /],
  ["job", "exported", /^SyncPeriod: /],
  ["orders", "inferred", /^# Set the resync period of its informers to 10m/],
])("%s with workers of the origin %s gets %s", (controller, origin, line) => {
  expect(advice(controller, RESYNCS, inputsFrom(origin, { workers: 1 })).apply).toMatch(line);
});

test.each([
  ["orders", "MaxConcurrentReconciles: 8", "QPS: 73, Burst: 146"],
  ["cronjob", "--concurrent-cron-job-syncs=8", "--kube-api-qps=73"],
  ["machineset", "--machineset-concurrency=8", "--kube-api-qps=73"],
  ["externalsecret", "--concurrent=8", "--client-qps=73"],
  ["imagerepository", "--concurrent=8"],
  ["kustomization", "--concurrent=8"],
  ["app_reconciliation_queue", "--status-processors=8", "ARGOCD_K8S_CLIENT_QPS=73"],
  ["composite/xbuckets", "--max-reconcile-rate=8"],
])("%s gets its own settings for workers and the client", (controller, ...lines) => {
  const { apply } = advice(controller, { ...POLLS, objects: 3_000, reconcileSeconds: 0.1, kubeApiQps: 10 });
  expect(apply?.replaceAll(/ {2}.*/g, "").split("\n")).toEqual(lines);
});

test.each([
  ["certificates-issuing", undefined, /^--concurrent-workers=8 /],
  ["bucket", "ack", /^--reconcile-default-max-concurrent-syncs=8 /],
  ["ResourceGroupController", "azure-service-operator", /^MAX_CONCURRENT_RECONCILES=8 /],
  ["bucket", undefined, /^MaxConcurrentReconciles: 8 /],
] as const)("%s of the program %s gets %s", (controller, program, line) => {
  const inputs = inputsFrom("flag", { ...POLLS, objects: 3_000, reconcileSeconds: 0.1 });
  expect(recommend(controller, { inputs, missing: [], program }).apply).toMatch(line);
});

test.each([
  ["helmrelease", undefined],
  ["bucket", "ack"],
  ["ResourceGroupController", "azure-service-operator"],
] as const)("%s of the program %s doesn't get a sync period as its interval", (controller, program) => {
  const inputs = inputsFrom("flag", { objects: 2_000, reconcileSeconds: 2, requeueAfterSeconds: 300 });
  const { apply, intervals } = recommend(controller, { inputs, missing: [], program });
  const settings = apply?.split("\n");
  expect(settings).toEqual([expect.stringMatching(/concurrent.*=20 /i)]);
  expect(intervals[0]?.apply).toMatch(/^\S+ ?(2h|7200) /);
});

test("a Crossplane provider handles no more objects than its --max-reconcile-rate allows", () => {
  // 70 % of 10 reconciles per second, for polls and resyncs.
  const limited = advice(BUCKET, POLLS);
  expect(limited).toMatchObject({ decision: "keep", mostObjects: 412 });
  expect(limited.reasons.join(" ")).toContain("600 objects every 1m");
  expect(advice(BUCKET, { ...POLLS, workersLimitRate: false }).mostObjects).toBeGreaterThan(20_000);

  const many = { ...POLLS, objects: 1_000 };
  expect(advice(BUCKET, many)).toMatchObject({
    drains: false,
    apply: "--max-reconcile-rate=25  # Crossplane provider",
  });
  expect(advice(BUCKET, { ...many, workers: 25 })).toMatchObject({ decision: "keep", drains: true });
});

test("the limit on reconciles also holds for few objects, which are otherwise simulated", () => {
  const few = { ...POLLS, objects: 50, requeueAfterSeconds: 2, syncPeriodSeconds: 60 };
  expect(advice(BUCKET, few).drains).toBe(false);
  expect(advice(BUCKET, { ...few, workersLimitRate: false }).drains).toBe(true);
});

test("kube-controller-manager's client only has a rate limit if the user says so", () => {
  const busy = { objects: 1_000, reconcileSeconds: 0.001, syncPeriodSeconds: 43_200, changesPerSecond: 30 };
  expect(advice("job", { ...busy, callsPerReconcile: 1 })).toMatchObject({ decision: "keep" });
  expect(advice("job", { ...busy, callsPerReconcile: 1, kubeApiQps: 20 }).apply).toMatch(/^--kube-api-qps=43 /);
  expect(advice("job", { ...busy, callsPerReconcile: 1, kubeApiQps: 43 })).toMatchObject({ decision: "keep" });
});

const SLOW = { objects: 15_000, reconcileSeconds: 0.5, workers: 2, syncPeriodSeconds: 240, repairWithinSeconds: 300 };

test.each([
  ["endpoint_slice", {}, 50, "--concurrent-service-endpoint-syncs=50  # kube-controller-manager", "at least 5.6m"],
  ["endpoint_slice", { workers: 50 }, 50, null, "accepts at most 50 workers"],
  ["endpoint_slice", { workers: 50, syncPeriodSeconds: 3_600 }, 50, null, "accepts at most 50 workers"],
  ["endpoint_slice", { workers: 50, changesPerSecond: 100 }, 50, null, "no period is safe"],
  ["endpoint", {}, 70, "--concurrent-endpoint-syncs=70  # kube-controller-manager", "4m is safe"],
  [
    "job",
    { objects: 1e9 },
    1_000,
    "--concurrent-job-syncs=1000  # kube-controller-manager",
    "the advice is capped at 1000",
  ],
])("%s with %j gets %d workers", (controller, values, workers, apply, reason) => {
  const report = advice(controller, { ...SLOW, ...values });
  expect(report).toMatchObject({ decision: "add-workers", limit: "workers", workers, apply });
  expect(report.reasons.join(" ")).toContain(reason);
});

test.each([
  ["endpoint", true],
  ["endpoint_slice", false],
])("a longer period for %s names more workers as an alternative: %s", (controller, isNamed) => {
  const { reasons } = advice(controller, { ...SLOW, repairWithinSeconds: 86_400 });
  expect(reasons.join(" ").includes("With 70 workers")).toBe(isNamed);
});

test.each([
  [undefined, "# Only with Kubernetes 1.32 or newer: --concurrent-daemonset-syncs=70"],
  [31, null],
  [32, "--concurrent-daemonset-syncs=70  # kube-controller-manager"],
])("the workers for DaemonSets in minor version %s are set by %s", (kubernetesMinor, apply) => {
  for (const workers of [undefined, 1, 2]) {
    const inputs = inputsFrom("flag", { ...SLOW, workers });
    expect(recommend("daemonset", { inputs, missing: [], kubernetesMinor }).apply).toBe(apply);
  }
});

test.each([
  ["endpoint", 926],
  ["garbage_collector_attempt_to_delete", 463],
  ["namespace", 47],
])("926 calls per second of %s need --kube-api-qps=%d", (controller, kubeApiQps) => {
  const calling = { ...SLOW, objects: 20_000, reconcileSeconds: 0.02, workers: 10, callsPerReconcile: 5 };
  expect(advice(controller, { ...calling, kubeApiQps: 20 }).apply).toMatch(
    new RegExp(`^--kube-api-qps=${kubeApiQps} `),
  );
  expect(advice(controller, { ...calling, kubeApiQps })).toMatchObject({
    decision: "keep",
    inputs: { kubeApiQps: { value: kubeApiQps } },
  });
});

test("each refresh of external-secrets counts against its --client-qps", () => {
  const refreshes = { objects: 3_000, reconcileSeconds: 0.005, requeueAfterSeconds: 60 };
  expect(advice("externalsecret", { ...refreshes, kubeApiQps: 50 }).apply).toBe("--client-qps=72  # external-secrets");
  expect(advice("externalsecret", { ...refreshes, kubeApiQps: 72 })).toMatchObject({ decision: "keep" });
});

test.each([
  ["requeue-round", { objects: 120, changesPerSecond: 0, reconcileSeconds: 0.08 }],
  ["inferred", { objects: 60, changesPerSecond: 2, reconcileSeconds: 0.001 }],
])("the reconcile after a status write of external-secrets belongs to its refresh: %s", (origin, values) => {
  const measured = inputsFrom(origin, { ...values, changeSeconds: 0.08, requeueAfterSeconds: 30 });
  const report = advice("externalsecret", { kubeApiQps: 50 }, measured);
  expect(report).toMatchObject({ inputs: { objects: { value: 60 } }, mostObjects: 131 });
  expect(report.reasons[1]).toContain("the shortest safe requeue interval is 14s");
  expect(advice("orders", {}, measured).mostObjects).toBeGreaterThan(250);
});

test.each([
  [BUCKET, 0.2],
  ["orders", 0.98],
])("with 8 reconciles per second and 10 nearly idle workers, %s has a headroom of %d", (controller, headroom) => {
  const rest = { seconds: 120, endedSecondsAgo: null, errorShare: 0, isBacklogged: false, parts: [] };
  const load = { ...rest, workers: 10, busyWorkers: 0.2, hangingWorkers: 0, reconcilesPerSecond: 8 };
  for (const inputs of [{}, inputsFrom("flag", { ...POLLS, workers: 10 })])
    expect(recommend(controller, { inputs, missing: [], load }).load?.headroom).toBe(headroom);
});

test("a Crossplane provider gets one value for its workers and its client", () => {
  const { apply, workers } = advice(BUCKET, { ...POLLS, objects: 1_000, kubeApiQps: 50, callsPerReconcile: 10 });
  expect(apply).toBe(`--max-reconcile-rate=${workers}  # Crossplane provider`);
  expect(workers).toBeGreaterThan(45);
});

test("Crossplane's interval is a flag", () => {
  const { intervals } = advice("composite/xbuckets", { ...POLLS, objects: 3_000, reconcileSeconds: 0.1 });
  expect(intervals[0]?.apply).toMatch(/^--poll-interval=/);
});

test("cert-manager gets neither a period nor a rate limit, and says that it doesn't use a given one", () => {
  const busy = { objects: 20_000, reconcileSeconds: 0.05, callsPerReconcile: 4, changesPerSecond: 10, kubeApiQps: 20 };
  expect(advice("certificates-issuing", busy)).toMatchObject({
    decision: "keep",
    apply: null,
    recommendedSeconds: null,
    notes: [expect.stringContaining("--kube-api-qps isn't used")],
  });
});
