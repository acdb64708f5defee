import { mkdtempDisposableSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../test/real/harness/daemon.ts";
import { usageOf } from "../test/real/harness/process-usage.ts";
import { missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, compare } from "./benchmark.ts";
import { Child } from "./child.ts";
import { buildCommand } from "./load/built-sidecar.ts";
import { BusyCluster } from "./load/busy-cluster.ts";
import { type Exporter, WINDOW_SECONDS } from "./load/exporter.ts";
import { PEER, PEER_RESOURCES, startPeer } from "./load/kube-state-metrics.ts";

const EVENTS_PER_SECOND = 5;
/** Time for the first lists. One scrape follows, which is not measured. */
const WARM_UP_MS = 10_000;
const SCRAPES = 2;
/** What Prometheus 3 sends by default. */
const SCRAPE_HEADERS: Readonly<Record<string, string>> = {
  accept: [
    "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.6",
    "application/openmetrics-text;version=0.0.1;q=0.5",
    "text/plain;version=1.0.0;escaping=allow-utf-8;q=0.4",
    "text/plain;version=0.0.4;q=0.3",
    "*/*;q=0.2",
  ].join(","),
  "accept-encoding": "gzip",
};

interface SteadyUsage {
  readonly cpuMsPerSecond: number;
  readonly mib: number;
}

/** The sidecar as the package ships it and its peer watch the same 100 CronJobs, 500 Jobs and 1,000 pods, both with default flags. */
export const smallCluster: Benchmark = {
  name: "small-cluster",
  missing() {
    const missing = missingTools([PEER]);
    return missing.length > 0 ? missingLine(missing) : undefined;
  },
  async run() {
    using folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-bench-"));
    const command = buildCommand(folder.path);
    await using cluster = await BusyCluster.start({ cronJobs: 100, stuck: 0 });
    await cluster.changeRate(EVENTS_PER_SECOND);
    const { process: started, page } = await startPeer(cluster.kubeconfig, PEER_RESOURCES);
    await using peer = started;
    const address = `127.0.0.1:${await freePort()}`;
    await using sidecar = new Child(process.execPath, [
      command,
      "run",
      `--kubeconfig=${cluster.kubeconfig}`,
      `--metrics-bind-address=${address}`,
      "--health-probe-bind-address=127.0.0.1:0",
      "--status-bind-address=127.0.0.1:0",
    ]);
    const usages = Promise.all([
      steadyUsageOf({ pid: sidecar.pid, page: `http://${address}/metrics` }, "stalewatch_cronjob_runs_total{"),
      steadyUsageOf({ pid: peer.pid, page }, "kube_pod_info{"),
    ]);
    const [ours, theirs] = await Promise.race([usages, sidecar.failed, peer.failed]);
    return [
      compare({
        name: `small cluster: CPU per second, with a scrape every ${WINDOW_SECONDS} s`,
        unit: "ms",
        ours: ours.cpuMsPerSecond,
        peer: PEER,
        peerValue: theirs.cpuMsPerSecond,
        goal: 1,
      }),
      compare({
        name: "small cluster: memory",
        unit: "MiB",
        ours: ours.mib,
        peer: PEER,
        peerValue: theirs.mib,
        goal: 1.2,
      }),
    ];
  },
};

/** Measures whole intervals, each with a scrape in its middle. Every page must have the series, which shows that the exporter works. */
async function steadyUsageOf({ pid, page }: Exporter, series: string): Promise<SteadyUsage> {
  const scrape = async (): Promise<void> => {
    const text = await (await fetch(page, { headers: SCRAPE_HEADERS })).text();
    if (!text.includes(series))
      throw new Error(`${page} has no ${series}...}: run the benchmark on a less busy machine`);
  };
  await sleep(WARM_UP_MS);
  await scrape();
  const [began, before] = [performance.now(), cpuMsOf(pid)];
  for (let round = 0; round < SCRAPES; round += 1) {
    await sleep(WINDOW_SECONDS * 500);
    await Promise.all([scrape(), sleep(WINDOW_SECONDS * 500)]);
  }
  return {
    cpuMsPerSecond: ((cpuMsOf(pid) - before) * 1_000) / (performance.now() - began),
    mib: usageOf(pid).maximumResidentBytes / 2 ** 20,
  };
}

/** The scheduler counts nanoseconds per thread, while `usageOf` has steps of 10 ms. Node and Go keep their threads. */
function cpuMsOf(pid: number): number {
  return readdirSync(`/proc/${pid}/task`)
    .map((thread) => Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8"), 10) / 1e6)
    .reduce((sum, ms) => sum + ms, 0);
}
