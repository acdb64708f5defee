// Starts real programs with every flag that `stalewatch tune` prints for them, each at its largest value.
import { spawnSync } from "node:child_process";
import { afterAll, beforeAll, expect, test } from "vitest";
import { connectPrometheus } from "../../../src/cli/clients/prometheus.ts";
import { measureWithPrometheus } from "../../../src/tune/index.ts";
import { inputsFrom, type Pressure, recommend, type Values } from "../../../src/library/tuning/index.ts";
import {
  clusterTools,
  ControllerManager,
  describeReal,
  eventually,
  freePort,
  kubernetesMinor,
  OLDER_VERSIONS,
  Prometheus,
  RealCluster,
  requireTool,
  useKubernetes,
} from "../../real/harness/index.ts";
import { CONTROLLER_MANAGER_RATE_LIMIT } from "../delays/tune/overloads.ts";

/** The largest inputs that the command takes, for the workers and the rate limit, and then for the period. */
const WORKLOADS: readonly Partial<Values>[] = [
  {
    objects: 1e9,
    reconcileSeconds: 60,
    changesPerSecond: 1e6,
    callsPerReconcile: 1e6,
    syncPeriodSeconds: 60,
    repairWithinSeconds: 120,
    kubeApiQps: 20,
  },
  { objects: 16_000, reconcileSeconds: 1, syncPeriodSeconds: 60, kubeApiQps: 1e6, externalDrift: false },
];
/** Only a measured wait for the rate limiter leads to a burst. */
const THROTTLED: Pressure = {
  isOverloaded: true,
  awaitsResyncs: false,
  seconds: 600,
  depth: 1e9,
  firstList: undefined,
  busyWorkers: 5,
  addsPerSecond: 1e6,
  reconcilesPerSecond: 1e6,
  process: { inLimiter: 5, requestsPerSecond: 1e6 },
};
const WORKER_FLAGS = [
  "cron-job",
  "deployment",
  "endpoint",
  "gc",
  "horizontal-pod-autoscaler",
  "job",
  "namespace",
  "replicaset",
  "resource-quota",
  "service-endpoint",
  "statefulset",
  "ttl-after-finished",
].map((name) => `--concurrent-${name}-syncs`);
const DAEMON_SETS = "--concurrent-daemonset-syncs";
const PATIENCE = { timeoutMs: 120_000, everyMs: 1_000 };

function valueOf(flag: string): number {
  return Number.parseFloat(flag.split("=")[1] ?? "");
}

function nameOf(flag: string): string {
  return flag.replace(/=.*/, "");
}

/** Of each flag in the advice for these queues of `program`, the largest. `versions` are what is known about the program. */
function largestFlags(program: string, queues: readonly string[], versions: readonly (number | undefined)[]): string[] {
  const measurements = [
    ...WORKLOADS.map((values) => ({ inputs: inputsFrom("flag", values) })),
    { inputs: inputsFrom("flag", { kubeApiQps: 1e6 }), pressure: THROTTLED },
  ].flatMap((known) => versions.map((minor) => ({ ...known, missing: [], kubernetesMinor: minor })));
  const flags = queues
    .flatMap((queue) => measurements.flatMap((measurement) => recommend(queue, measurement).apply?.split("\n") ?? []))
    .filter((line) => line.includes(program))
    .flatMap((line) => line.replace(/#.*/, "").match(/\S+/g) ?? [])
    .toSorted((a, b) => valueOf(a) - valueOf(b));
  return [...new Map(flags.map((flag) => [nameOf(flag), flag])).values()];
}

function errorOf(cluster: RealCluster, flag: string): string {
  const args = [`--kubeconfig=${cluster.kubeconfig()}`, "--secure-port=0", flag];
  return spawnSync(requireTool("kube-controller-manager"), args, { encoding: "utf8", timeout: 30_000 }).stderr;
}

for (const version of [...OLDER_VERSIONS, "newest"]) {
  describeReal(`kube-controller-manager ${version}`, [...clusterTools, "prometheus"], () => {
    const { program } = CONTROLLER_MANAGER_RATE_LIMIT;
    let cluster: RealCluster;
    if (version !== "newest") useKubernetes(version);
    beforeAll(async () => {
      cluster = await RealCluster.start({ controllerManager: false });
    }, 300_000);
    afterAll(() => cluster.stop());

    /** Returns its queues, and the version that `tune` finds. */
    async function observe(): Promise<{ queues: string[]; minor: number }> {
      const port = await freePort();
      await using _manager = await ControllerManager.start(cluster, { port });
      const job = { job_name: "manager", static_configs: [{ targets: [`127.0.0.1:${port}`] }] };
      await using prometheus = await Prometheus.start({
        config: { scrape_configs: [{ ...job, ...program.scrapeConfig(cluster) }] },
      });
      await using connection = await connectPrometheus({ prometheus: prometheus.url });
      const query = (promql: string, at?: number) => connection.query(promql, at);
      const options = { query, selector: "", historySeconds: 60 };
      const minor = await eventually(
        "tune finds the version",
        async () => (await measureWithPrometheus("daemonset", {}, options)).kubernetesMinor,
        PATIENCE,
      );
      const queues = await eventually(
        "Prometheus has a queue for each flag",
        async () => {
          const names = (await prometheus.query("workqueue_adds_total")).map(({ metric }) => metric["name"] ?? "");
          const flags = largestFlags("kube-controller-manager", names, [minor]).map(nameOf);
          expect(flags).toEqual(expect.arrayContaining(WORKER_FLAGS));
          return names;
        },
        PATIENCE,
      );
      return { queues, minor };
    }

    test("starts and works with the largest value of every flag", { timeout: 600_000 }, async () => {
      const { queues, minor } = await observe();
      expect(minor).toBe(kubernetesMinor());
      const args = largestFlags("kube-controller-manager", queues, [minor, undefined]);
      expect(new Set(args.map(nameOf))).toEqual(
        new Set([
          ...WORKER_FLAGS,
          ...(minor >= 32 ? [DAEMON_SETS] : []),
          "--kube-api-qps",
          "--kube-api-burst",
          "--min-resync-period",
        ]),
      );
      expect(args).toContain("--min-resync-period=24h");

      await using manager = await ControllerManager.start(cluster, { args });
      await cluster.raw.post(program.collection("default"), program.object("shop"));
      const replicaSets = "/apis/apps/v1/namespaces/default/replicasets";
      await eventually(
        "it has created a ReplicaSet",
        async () => (await cluster.raw.exchange("GET", replicaSets)).body.includes("shop-"),
        PATIENCE,
      );
      await eventually(
        "all queues are back",
        async () => {
          const metrics = await manager.metrics();
          return queues.every((queue) => metrics.includes(`name="${queue}"`));
        },
        PATIENCE,
      );
    });

    test("exits with the flags that the advice avoids", () => {
      expect(errorOf(cluster, "--concurrent-service-endpoint-syncs=51")).toContain("must not be more than 50");
      expect(errorOf(cluster, `${DAEMON_SETS}=0`)).toContain(
        kubernetesMinor() < 32 ? "unknown flag" : "must be greater than 0",
      );
    });
  });
}

describeReal("Cluster API", ["cluster-api"], () => {
  test("parses the largest value of every flag", () => {
    const queues = ["", "set", "deployment", "pool", "healthcheck"].map((kind) => `machine${kind}`);
    const args = largestFlags("Cluster API", queues, [undefined]);
    expect(args).toHaveLength(queues.length + 3);
    // It reports the first flag that it rejects.
    const { stdout, stderr } = spawnSync(requireTool("cluster-api"), [...args, "--last"], { encoding: "utf8" });
    expect(stdout + stderr).toContain("unknown flag: --last");
  });
});
