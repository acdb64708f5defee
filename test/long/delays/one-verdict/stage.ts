import { join } from "node:path";
import { type Monitoring, scrapeJobs, startMonitoring } from "../../../real/alerts/monitoring.ts";
import {
  ClusterAccess,
  ControllerManager,
  Daemon,
  DelayingProxy,
  eventually,
  freePort,
  Jaeger,
  RealCluster,
  requireTool,
  Sidecar,
  WITH_PACKED_LIBRARY,
} from "../../../real/harness/index.ts";
import { createObjects } from "./workload.ts";

/** A program whose cache the scene judges. Its name is that of its target, and of its job in Prometheus. */
export interface Program {
  readonly name: string;
  readonly kind: "library" | "go" | "kubernetes";
  /** The plural name of the cache's type. */
  readonly resource: string;
  /** A twin has a label selector, and is never delayed. */
  readonly isTwin: boolean;
}

export const PROGRAMS: readonly Program[] = [
  { name: "machines", kind: "library", resource: "jobs", isTwin: false },
  { name: "reports", kind: "go", resource: "jobs", isTwin: false },
  { name: "fleet", kind: "go", resource: "jobs", isTwin: false },
  { name: "kube-controller-manager", kind: "kubernetes", resource: "pods", isTwin: false },
  { name: "gold-machines", kind: "library", resource: "jobs", isTwin: true },
  { name: "gold-reports", kind: "go", resource: "jobs", isTwin: true },
];

const SELECTOR = "tier=gold";
const CONTROLLERS = ["cronjob", "garbage-collector", "job", "serviceaccount"].map((name) => `${name}-controller`);

const METRONOME_LATENCY_MS = 300;

interface Running {
  readonly daemon: Daemon;
  /** HOST:PORT. */
  readonly metrics: string;
  /** Only a controller of the library has a page. */
  readonly page?: string;
}

export interface Stage {
  readonly cluster: RealCluster;
  /** They deliver the judged caches to the programs that are no twins. */
  readonly proxies: readonly DelayingProxy[];
  /** Delivers the Jobs to kube-controller-manager. */
  readonly managerJobs: DelayingProxy;
  /** All programs but kube-controller-manager, by name. */
  readonly running: Readonly<
    Record<"machines" | "reports" | "fleet" | "gold-machines" | "gold-reports" | "metronome", Running>
  >;
  readonly sidecar: Sidecar;
  /** Gets the traces of machines and fleet. */
  readonly jaeger: Jaeger;
  readonly monitoring: Monitoring;
}

/** Starts a control plane, the programs, and Stalewatch, Prometheus and Alertmanager with their defaults and in real time. */
export async function startStage(stack: AsyncDisposableStack): Promise<Stage> {
  const cluster = stack.use(await RealCluster.start({ controllerManager: false }));
  const jobs = stack.use(await DelayingProxy.start(cluster, { resource: "jobs", delayMs: 0 }));
  const managerJobs = stack.use(await DelayingProxy.start(cluster, { resource: "jobs", delayMs: 0 }));
  const behindManagerJobs = new ClusterAccess({ server: managerJobs.server, directory: cluster.directory });
  const pods = stack.use(await DelayingProxy.start(behindManagerJobs, { resource: "pods", delayMs: 0 }));
  const slow = stack.use(await DelayingProxy.start(cluster, { resource: [], delayMs: 0 }));
  slow.responseDelayMs = METRONOME_LATENCY_MS;

  const controllerManager = stack.use(
    await ControllerManager.start(cluster, { controllers: CONTROLLERS, server: pods.server, newest: true }),
  );
  await createObjects(cluster);
  const jaeger = stack.use(await Jaeger.start());
  const running = {
    machines: await startLibrary(cluster, "machines", "machines.ts", jobs.server, {
      scope: { namespace: "machines" },
      jaeger,
    }),
    reports: await startOperator(cluster, "reports", jobs.server, ""),
    fleet: await startFleet(cluster, jobs.server, jaeger),
    "gold-machines": await startLibrary(cluster, "gold-machines", "machines.ts", cluster.server, {
      scope: { labelSelector: SELECTOR },
    }),
    "gold-reports": await startOperator(cluster, "gold-reports", cluster.server, SELECTOR),
    metronome: await startLibrary(cluster, "metronome", "metronome.ts", slow.server),
  };
  for (const { daemon } of Object.values(running)) stack.use(daemon);
  for (const { daemon, metrics } of Object.values(running))
    await daemon.whenReady(async () => (await fetch(`http://${metrics}/metrics`)).ok, 120_000);

  const addresses = Object.fromEntries(Object.entries(running).map(([name, { metrics }]) => [name, metrics]));
  const sidecar = stack.use(await startSidecar(cluster, addresses, controllerManager.url));
  const config = prometheusConfig(cluster, { ...addresses, stalewatch: sidecar.metricsAddress }, controllerManager.url);
  const monitoring = stack.use(await startMonitoring({ config }, 1));
  await eventually(
    "Prometheus knows that the cache of each program is healthy",
    async () => {
      const caches = await monitoring.prometheus.query('stalewatch_cache_state{state=~"fresh|following"} == 1');
      return PROGRAMS.every(({ name, resource }) =>
        caches.some(({ metric }) => metric["target"] === name && metric["resource"] === resource),
      );
    },
    { timeoutMs: 180_000, everyMs: 1_000 },
  );
  return { cluster, proxies: [jobs, pods], managerJobs, running, sidecar, jaeger, monitoring };
}

async function freeAddress(): Promise<string> {
  return `127.0.0.1:${await freePort()}`;
}

function tracingTo({ endpoint }: Jaeger, service: string): Record<string, string> {
  return { OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, OTEL_SERVICE_NAME: service };
}

async function startLibrary(
  cluster: ClusterAccess,
  name: string,
  file: string,
  server: string,
  { scope = {}, jaeger }: { scope?: object; jaeger?: Jaeger } = {},
): Promise<Running> {
  const metrics = await freeAddress();
  const status = await freeAddress();
  const daemon = new Daemon({
    name,
    directory: cluster.directory,
    command: process.execPath,
    args: [WITH_PACKED_LIBRARY, join(import.meta.dirname, file)],
    env: {
      KUBECONFIG: cluster.kubeconfig({ server }),
      OTEL_SERVICE_NAME: name,
      METRICS: metrics,
      STATUS: status,
      SCOPE: JSON.stringify(scope),
      ...(jaeger && tracingTo(jaeger, name)),
    },
  });
  return { daemon, metrics, page: `http://${status}/` };
}

async function startOperator(cluster: ClusterAccess, name: string, server: string, selector: string): Promise<Running> {
  const metrics = await freeAddress();
  const args = [
    `--name=${name}`,
    `--selector=${selector}`,
    `--kubeconfig=${cluster.kubeconfig({ server })}`,
    `--metrics-bind-address=${metrics}`,
  ];
  const daemon = new Daemon({ name, directory: cluster.directory, command: requireTool("job-operator"), args });
  return { daemon, metrics };
}

async function startFleet(cluster: ClusterAccess, server: string, jaeger: Jaeger): Promise<Running> {
  const metrics = await freeAddress();
  const daemon = new Daemon({
    name: "fleet",
    directory: cluster.directory,
    command: requireTool("fleet-operator"),
    args: [`--kubeconfig=${cluster.kubeconfig({ server })}`, `--metrics-bind-address=${metrics}`],
    env: tracingTo(jaeger, "fleet"),
  });
  return { daemon, metrics };
}

/** Sets only addresses and credentials. */
function startSidecar(
  cluster: ClusterAccess,
  addresses: Readonly<Record<string, string>>,
  controllerManagerUrl: string,
): Promise<Sidecar> {
  const { authority, admin } = cluster;
  const args = [
    // The metronome is no target, because each scrape resets its histogram of the event loop's delay.
    ...PROGRAMS.filter(({ name }) => name in addresses).map(({ name }) => `--target=${name}=http://${addresses[name]}`),
    `--target=kube-controller-manager=${controllerManagerUrl}`,
    `--target-ca-file=${authority.ca.certFile}`,
    `--target-cert-file=${admin.certFile}`,
    `--target-key-file=${admin.keyFile}`,
  ];
  return Sidecar.start({ kubeconfig: cluster.kubeconfig(), args });
}

/** With these intervals, Grafana's `$__rate_interval` is a minute. */
function prometheusConfig(
  { authority, admin }: ClusterAccess,
  addresses: Readonly<Record<string, string>>,
  controllerManagerUrl: string,
): object {
  const tls = { ca_file: authority.ca.certFile, cert_file: admin.certFile, key_file: admin.keyFile };
  const secure = { "kube-controller-manager": new URL(controllerManagerUrl).host };
  const jobs = [scrapeJobs(addresses), scrapeJobs(secure, { scheme: "https", tls_config: tls })];
  return {
    global: { scrape_interval: "15s", evaluation_interval: "15s" },
    scrape_configs: jobs.flatMap((job) => job.scrape_configs),
  };
}
