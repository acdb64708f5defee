import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { resolveEnv, systemClock, type Transport } from "../src/runtime/base/index.ts";
import { Discovery, KubeClient, metadataOf } from "../src/runtime/kube/index.ts";
import { HeadSet } from "../src/monitor/lag/index.ts";
import { MetricsEndpoint, Targets } from "../src/monitor/targets/index.ts";
import { EmbeddedCluster, VirtualClock } from "../src/testing/index.ts";
import { type Benchmark, compare, type Comparison } from "./benchmark.ts";

const TYPES = 60;
/**
 * A new kube-controller-manager exports 4,000 lines in total. After a long time in a large cluster, it has more clients and verbs, each
 * with histograms.
 */
const SHORT_LINES = 2_300;
const LONG_LINES = 15_300;
const WARM_PAGES = 50;
const PAGES = 100;
const INTERVAL_MS = 50;
const PERIOD_MS = 15_000;
const PERIODS = 40;

/** Measures how expensive it is to scrape and evaluate a target with 60 caches, and how many lists that takes. */
export const targets: Benchmark = {
  name: "targets",
  async run() {
    return [
      await pageFigure("of a new controller manager", SHORT_LINES),
      await pageFigure("from 1.5 MB", LONG_LINES),
      compare({
        name: `lists per resource type and --probe-interval, ${TYPES} types`,
        unit: "lists",
        ours: await listsPerType(),
        peer: "limit",
        peerValue: 1,
        goal: 1,
      }),
    ];
  },
};

async function pageFigure(what: string, lines: number): Promise<Comparison> {
  const name = `scraping ${TYPES} caches ${what}`;
  return compare({ name, unit: "ms CPU", ours: await cpuOfPage(lines), peer: "limit", peerValue: 15, goal: 1 });
}

function typeAt(at: number) {
  return { group: "bench.test", version: "v1", kind: `Kind${at}`, resource: `kind${at}s`, namespaced: true };
}

const types = Array.from({ length: TYPES }, (_, at) => typeAt(at));

/** Returns the metrics of kube-controller-manager 1.37, with `lines` additional lines of histograms. */
function pageText(version: string, lines: number): string {
  const stores = types.map(
    ({ group, resource }) =>
      `informer_store_resource_version{group="${group}",name="kube-controller-manager",resource="${resource}",version="v1"} ${version}`,
  );
  const queues = Array.from({ length: 54 }, (_, at) => [
    ...["depth", "adds_total", "retries_total", "unfinished_work_seconds", "longest_running_processor_seconds"].map(
      (name) => `workqueue_${name}{name="queue${at}"} ${at}`,
    ),
    ...["queue", "work"].flatMap((name) => [
      ...Array.from({ length: 11 }, (_unused, le) => {
        return `workqueue_${name}_duration_seconds_bucket{name="queue${at}",le="1e-0${le}"} ${le}`;
      }),
      `workqueue_${name}_duration_seconds_sum{name="queue${at}"} 0.15503329500000002`,
      `workqueue_${name}_duration_seconds_count{name="queue${at}"} 15`,
    ]),
  ]);
  const others = Array.from({ length: lines }, (_, at) => {
    return `rest_client_request_duration_seconds_bucket{host="127.0.0.1:6443",verb="GET",le="${at}"} ${at}`;
  });
  return `process_start_time_seconds 1.79e+09\n${[...stores, ...queues.flat(), ...others].join("\n")}\n`;
}

/** CPU time of this thread in milliseconds. Another thread serves the page. */
async function cpuOfPage(lines: number): Promise<number> {
  await using cluster = await EmbeddedCluster.start({ clock: systemClock });
  for (const kind of types) cluster.register(kind);
  const env = resolveEnv();
  const client = new KubeClient({ transport: cluster.transport(), env });
  const heads = new HeadSet({ client, probeIntervalMs: 0, env });
  const server = await PageServer.start(pageText(cluster.currentVersion(), lines));
  const source = new MetricsEndpoint({ url: server.url });
  const kcm = { name: "kcm", address: server.url.href, source };
  const discovery = new Discovery({ transport: cluster.transport(), env });
  const evaluated = new Targets({ heads, env, discovery, targets: [kcm], intervalMs: INTERVAL_MS });
  const stop = new AbortController();
  const running = [discovery.run(stop), heads.run(stop), evaluated.run(stop)];
  await server.answered(WARM_PAGES);
  const before = process.threadCpuUsage();
  await server.answered(WARM_PAGES + PAGES);
  const { user, system } = process.threadCpuUsage(before);
  if (evaluated.caches().length !== TYPES) throw new Error("the target was not scraped");
  stop.abort();
  await Promise.all(running);
  await server.stop();
  return (user + system) / 1_000 / PAGES;
}

async function listsPerType(): Promise<number> {
  const clock = new VirtualClock();
  await using cluster = await EmbeddedCluster.start({ clock });
  for (const kind of types) cluster.register(kind);
  let lists = 0;
  const inner = cluster.transport();
  const transport: Transport = {
    exchange: (request) => {
      if (request.path.includes("limit=1")) lists += 1;
      return inner.exchange(request);
    },
    close: () => inner.close(),
  };
  const env = resolveEnv({ clock });
  const heads = new HeadSet({ client: new KubeClient({ transport, env }), probeIntervalMs: PERIOD_MS, env });
  for (const kind of types) heads.get(metadataOf(kind));
  const stop = new AbortController();
  const running = heads.run(stop);
  await cluster.settle({ advance: PERIOD_MS });
  lists = 0;
  await cluster.settle({ advance: PERIODS * PERIOD_MS });
  stop.abort();
  await cluster.settle();
  await running;
  return lists / TYPES / PERIODS;
}

/** Serves a page from another thread and counts the requests. */
class PageServer {
  readonly url: URL;
  readonly #worker: Worker;
  #answers = 0;

  private constructor(worker: Worker, port: number) {
    this.#worker = worker;
    this.url = new URL(`http://127.0.0.1:${port}/metrics`);
    worker.on("message", () => {
      this.#answers += 1;
    });
  }

  static async start(page: string): Promise<PageServer> {
    const script = `
      const { parentPort, workerData } = require("node:worker_threads");
      const server = require("node:http").createServer((_, response) => {
        response.setHeader("content-type", "text/plain; version=0.0.4");
        response.end(workerData, () => parentPort.postMessage(0));
      });
      server.listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));
    `;
    const worker = new Worker(script, { eval: true, workerData: page });
    const [port] = (await once(worker, "message")) as [number];
    return new PageServer(worker, port);
  }

  async answered(times: number): Promise<void> {
    while (this.#answers < times) await once(this.#worker, "message");
  }

  async stop(): Promise<void> {
    await this.#worker.terminate();
  }
}
