import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { systemClock, type Transport } from "../src/runtime/base/index.ts";
import { EmbeddedCluster } from "../src/testing/index.ts";
import { kubeconfigFor } from "../src/testing/transport/http-listener.ts";
import { withLogs } from "../test/monitor/logs/kubelet.ts";
import { addOperator, logAt, ordinaryLine, registerRoles } from "../test/monitor/logs/operators.ts";
import { usageOf } from "../test/real/harness/process-usage.ts";
import { type Benchmark, compare, type Comparison, limit, NO_GOAL } from "./benchmark.ts";
import { BuiltSidecar } from "./load/built-sidecar.ts";
import { cpuMsOf, scrape } from "./load/exporter.ts";

const OPERATORS = 50;
const LINES_PER_SECOND = 100;
/** The sidecar lists the roles and the pods, and reads each log for the first time. */
const WARM_UP_MINUTES = 2;
const MINUTES = 3;
const MIB = 2 ** 20;

/**
 * Two sidecars as the package ships them watch the same 50 healthy operators, each with a type of its own and 100 lines of JSON per second.
 * One has `--controller-logs`. Both are scraped every 30 seconds. The API server and the kubelet are simulated.
 */
export const controllerLogs: Benchmark = { name: "controller-logs", run: measure };

async function measure(): Promise<Comparison[]> {
  await using cluster = await EmbeddedCluster.start({ clock: systemClock });
  registerRoles(cluster);
  for (let index = 0; index < OPERATORS; index += 1) addOperator(cluster, `operator-${index}`);
  await using reading = await CountingServer.start(cluster);
  await using plain = await CountingServer.start(cluster);
  const size = { cronJobs: 0, stuck: 0 };
  await using withFlag = await BuiltSidecar.start({ kubeconfig: reading.kubeconfig, size }, ["--controller-logs"]);
  await using without = await BuiltSidecar.start({ kubeconfig: plain.kubeconfig, size });
  const sidecars = [withFlag, without];

  await scrapeFor(WARM_UP_MINUTES, sidecars);
  for (const server of [reading, plain]) server.reset();
  const cpuBefore = sidecars.map(cpuMsOf);
  await scrapeFor(MINUTES, sidecars);
  const cpu = sidecars.map((one, index) => (cpuMsOf(one) - (cpuBefore[index] ?? 0)) / (MINUTES * 60));
  const memory = sidecars.map(({ pid }) => usageOf(pid).maximumResidentBytes / MIB);
  const figures = [
    versus("controller logs: CPU per second", "ms", cpu),
    versus("controller logs: maximum resident memory", "MiB", memory),
    versus("controller logs: requests per minute", "", [reading.requests / MINUTES, plain.requests / MINUTES]),
    limit("controller logs: requests for logs per minute", "", reading.logRequests / MINUTES, 120),
    limit("controller logs: bytes of logs per minute", "MiB", reading.logBytes / MINUTES / MIB, 16),
  ];
  const read = (await withFlag.controllers()).controllers.filter(({ log }) => log).length;
  if (read !== OPERATORS) throw new Error(`the sidecar has read ${read} of ${OPERATORS} logs`);
  return figures;
}

function versus(
  name: string,
  unit: string,
  [ours = Number.NaN, peerValue = Number.NaN]: readonly number[],
): Comparison {
  return compare({ name, unit, ours, peer: "without logs", peerValue, goal: NO_GOAL });
}

async function scrapeFor(minutes: number, sidecars: readonly BuiltSidecar[]): Promise<void> {
  for (let round = 0; round < 2 * minutes; round += 1) await Promise.all([sleep(30_000), ...sidecars.map(scrape)]);
}

/** Serves the cluster and the logs of its pods to one sidecar. */
class CountingServer implements AsyncDisposable {
  requests = 0;
  logRequests = 0;
  logBytes = 0;
  readonly #folder: string = mkdtempSync(join(tmpdir(), "stalewatch-bench-"));
  readonly kubeconfig: string = join(this.#folder, "kubeconfig");
  readonly #server: Server = createServer((request, response) => {
    this.#answer(request, response).catch(() => response.destroy());
  });
  readonly #transport: Transport;

  private constructor(cluster: EmbeddedCluster) {
    const writer = { from: systemClock.now() - 3_600_000, everyMs: 1_000 / LINES_PER_SECOND, textAt: ordinaryLine };
    this.#transport = withLogs((_, path) => {
      const text = logAt(writer, path, systemClock);
      this.logRequests += 1;
      this.logBytes += text.length;
      return text;
    }, cluster.transport());
  }

  static async start(cluster: EmbeddedCluster): Promise<CountingServer> {
    const counting = new CountingServer(cluster);
    await once(counting.#server.listen(0, "127.0.0.1"), "listening");
    const { port } = counting.#server.address() as AddressInfo;
    writeFileSync(counting.kubeconfig, kubeconfigFor(`http://127.0.0.1:${port}`));
    return counting;
  }

  reset(): void {
    this.requests = 0;
    this.logRequests = 0;
    this.logBytes = 0;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await this.#server[Symbol.asyncDispose]();
    rmSync(this.#folder, { recursive: true });
  }

  async #answer(
    { url: path = "", headers: { accept = "" } }: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    this.requests += 1;
    const closed = new AbortController();
    response.on("close", () => closed.abort());
    const { signal } = closed;
    const answer = await this.#transport.exchange({
      method: "GET",
      path,
      headers: { accept },
      pool: "requests",
      signal,
    });
    response.writeHead(answer.status, answer.headers).flushHeaders();
    await pipeline(answer.body, response);
  }
}
