import { get } from "node:http";
import { createInterface } from "node:readline";
import { eventually, freePort } from "../../test/real/harness/daemon.ts";
import { requireTool, type Tool } from "../../test/real/harness/suites.ts";
import { Child } from "../child.ts";
import type { BusyCluster } from "./busy-cluster.ts";
import type { Exporter } from "./exporter.ts";

export const PEER: Tool = "kube-state-metrics";
/** The types that a BusyCluster has objects of. */
export const PEER_RESOURCES: readonly string[] = ["jobs", "cronjobs", "pods", "nodes", "namespaces"];
const PEER_START_MS = 600_000;
/** Like a Prometheus server, because each scrape needs memory. */
const PEER_LOOK_MS = 15_000;

/** A running kube-state-metrics, and the URLs of its metrics about the cluster and about itself. */
export interface Peer {
  readonly process: Child;
  readonly page: string;
  readonly telemetryPage: string;
}

/** Starts kube-state-metrics for these resource types. The caller stops the process. */
export async function startPeer(kubeconfig: string, resources: readonly string[]): Promise<Peer> {
  const [port, telemetryPort] = [await freePort(), await freePort()];
  const process = new Child(requireTool(PEER), [
    `--kubeconfig=${kubeconfig}`,
    `--resources=${resources.join(",")}`,
    "--server-write-timeout=5m", // on a busy machine, a page takes more than the default minute
    "--legacy_stderr_threshold_behavior=false",
    "--stderrthreshold=ERROR",
    "--host=127.0.0.1",
    `--port=${port}`,
    "--telemetry-host=127.0.0.1",
    `--telemetry-port=${telemetryPort}`,
  ]);
  return {
    process,
    page: `http://127.0.0.1:${port}/metrics`,
    telemetryPage: `http://127.0.0.1:${telemetryPort}/metrics`,
  };
}

/** Starts kube-state-metrics, and calls `measure` when a page has all Jobs and pods. */
export async function measurePeer<T>(cluster: BusyCluster, measure: (peer: Exporter) => T | Promise<T>): Promise<T> {
  const { process, page } = await startPeer(cluster.kubeconfig, PEER_RESOURCES);
  await using peer = process;
  const { jobs, pods } = cluster.objects;
  const isReady = async (): Promise<boolean> => (await objectsOn(page)) === jobs + pods;
  await eventually("kube-state-metrics serves all objects", isReady, {
    timeoutMs: PEER_START_MS,
    everyMs: PEER_LOOK_MS,
  });
  // Without await, the peer would be stopped first.
  return await Promise.race([measure({ pid: peer.pid, page }), peer.failed]);
}

/** Returns the number of Jobs and pods on a page of kube-state-metrics. */
function objectsOn(page: string): Promise<number> {
  return new Promise((resolve, reject) => {
    get(page, (response) => {
      let objects = 0;
      createInterface({ input: response })
        .on("line", (line) => {
          if (line.startsWith("kube_job_info{") || line.startsWith("kube_pod_info{")) objects += 1;
        })
        .once("error", reject)
        .once("close", () => resolve(objects));
    }).once("error", reject);
  });
}
