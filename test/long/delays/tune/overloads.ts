// Real controllers, each overloaded in one way. All limits come from sleeping or from token buckets, so a busy machine hardly moves them.
import { randomInt } from "node:crypto";
import {
  type ClusterAccess,
  ControllerManager,
  Daemon,
  DelayingProxy,
  type RealCluster,
  requireTool,
} from "../../../real/harness/index.ts";

/** One of two programs, and the objects that it reconciles. */
interface Program {
  readonly controller: string;
  readonly collection: (namespace: string) => string;
  readonly object: (name: string) => object;
  /** Of two flags with the same name, the last one holds. */
  readonly start: (place: Place, flags: readonly string[]) => Promise<AsyncDisposable>;
  /** What Prometheus needs besides the address. */
  readonly scrapeConfig: (cluster: ClusterAccess) => object;
  /** Turns the settings in the output of `tune` into flags. */
  readonly flagsIn: (output: string) => readonly string[];
}

interface Place {
  readonly cluster: ClusterAccess;
  readonly server: string;
  readonly namespace: string;
  readonly port: number;
}

export interface Overload {
  readonly name: string;
  readonly program: Program;
  readonly flags: readonly string[];
  readonly objects: number;
  readonly changesPerSecond: number;
  /** By how much the API server's responses are late. */
  readonly responseDelayMs?: number;
  /** The settings that `tune` can only guess. */
  readonly given?: readonly string[];
  /** What `tune` must find. */
  readonly limit: string;
  /** The flag that it must change, if a flag helps. */
  readonly remedy?: string;
  /** For how long the queue must then be mostly empty. */
  readonly drainedSeconds?: number;
}

const KUBE_CONTROLLER_MANAGER: Program = {
  controller: "deployment",
  collection: (namespace) => `/apis/apps/v1/namespaces/${namespace}/deployments`,
  object: (name) => ({
    metadata: { name },
    spec: {
      replicas: 0,
      selector: { matchLabels: { name } },
      template: {
        metadata: { labels: { name } },
        spec: { containers: [{ name: "main", image: "example.test/main" }] },
      },
    },
  }),
  start: ({ cluster, server, port }, args) =>
    ControllerManager.start(cluster, { controllers: ["deployment-controller"], server, port, args }),
  scrapeConfig: ({ admin }) => ({
    scheme: "https",
    tls_config: { insecure_skip_verify: true, cert_file: admin.certFile, key_file: admin.keyFile },
  }),
  flagsIn: (output) => output.match(/--(?:kube-api-\w+|concurrent-[\w-]+|min-resync-period)=\w+/g) ?? [],
};

/** The fields that `tune` prints for controller-runtime, and the flags of resync-peer that set them. */
const FIELDS: readonly (readonly [RegExp, (value: string, unit: string) => string])[] = [
  [/\bQPS: ([\d.]+)/g, (qps) => `--kube-api-qps=${qps}`],
  [/\bBurst: (\d+)/g, (burst) => `--kube-api-burst=${burst}`],
  [/\bMaxConcurrentReconciles: (\d+)/g, (workers) => `--workers=${workers}`],
  [
    /\bSyncPeriod: ptr\.To\((\d+) \* time\.(H|Min|S)/g,
    (count, unit) => `--sync-period=${count}${unit.charAt(0).toLowerCase()}`,
  ],
];

const CONTROLLER_RUNTIME: Program = {
  controller: "orders",
  collection: (namespace) => `/api/v1/namespaces/${namespace}/configmaps`,
  object: (name) => ({ metadata: { name } }),
  start: ({ cluster, server, namespace, port }, flags) =>
    Promise.resolve(
      new Daemon({
        name: `resync-peer-${namespace}`,
        directory: cluster.directory,
        env: { KUBECONFIG: cluster.kubeconfig({ server }) },
        command: requireTool("resync-peer"),
        args: [`--namespaces=${namespace}`, `--metrics-bind-address=127.0.0.1:${port}`, ...flags],
      }),
    ),
  scrapeConfig: () => ({}),
  flagsIn: (output) =>
    FIELDS.flatMap(([field, flag]) =>
      Array.from(output.matchAll(field), ([, value = "", unit = ""]) => flag(value, unit)),
    ),
};

/** A change needs at least two requests, so changes need twice the limit. */
export const CONTROLLER_MANAGER_RATE_LIMIT: Overload = {
  name: "kube-controller-manager, by its rate limit",
  program: KUBE_CONTROLLER_MANAGER,
  flags: ["--kube-api-qps=4", "--kube-api-burst=4"],
  objects: 60,
  changesPerSecond: 4,
  limit: "rate limiter",
  remedy: "--kube-api-qps",
};

/** The workers finish 2 reconciles per second. */
export const WORKERS: Overload = {
  name: "controller-runtime, by its workers",
  program: CONTROLLER_RUNTIME,
  flags: ["--workers=2", "--reconcile-time=1s"],
  objects: 80,
  changesPerSecond: 3.5,
  limit: "workers",
  remedy: "--workers",
};

/** A resync takes 10.5 s. After a start, the first one comes after two periods. */
export const PERIOD: Overload = {
  name: "controller-runtime, by its period",
  program: CONTROLLER_RUNTIME,
  flags: ["--workers=10", "--reconcile-time=0.5s", "--sync-period=7s"],
  objects: 210,
  changesPerSecond: 0,
  given: ["--sync-period=7s", "--external-drift=false"],
  limit: "period",
  remedy: "--sync-period",
  drainedSeconds: 150,
};

/** The limit allows 2 reconciles per second. The workers could do many more. */
export const RATE_LIMIT: Overload = {
  name: "controller-runtime, by its rate limit",
  program: CONTROLLER_RUNTIME,
  flags: ["--workers=4", "--reconcile-time=50ms", "--api-calls=2", "--kube-api-qps=4", "--kube-api-burst=4"],
  objects: 80,
  changesPerSecond: 3.5,
  limit: "rate limiter",
  remedy: "--kube-api-qps",
};

/** The same program and load, without the rate limit. The API server's responses allow 2 reconciles per second. */
export const SLOW_API_SERVER: Overload = {
  name: "controller-runtime, by a slow API server",
  program: CONTROLLER_RUNTIME,
  flags: ["--workers=4", "--reconcile-time=50ms", "--api-calls=2"],
  objects: 80,
  changesPerSecond: 3.5,
  responseDelayMs: 1_000,
  limit: "API server",
};

/** Returns a proxy if the overload needs one. */
export async function proxyFor(cluster: ClusterAccess, overload: Overload): Promise<DelayingProxy | undefined> {
  if (overload.responseDelayMs === undefined) return undefined;
  const proxy = await DelayingProxy.start(cluster, { resource: [], delayMs: 0 });
  proxy.responseDelayMs = overload.responseDelayMs;
  return proxy;
}

/** Annotates random objects by the clock, so that neither a slow response nor a late timer lowers the rate. */
export function keepChanging(
  { raw }: RealCluster,
  collection: string,
  names: readonly string[],
  perSecond: number,
): AsyncDisposable & { perSecond(): number } {
  const from = performance.now();
  const seconds = (): number => (performance.now() - from) / 1_000;
  const requests: Promise<void>[] = [];
  let written = 0;
  const change = async (): Promise<void> => {
    const patch = { metadata: { annotations: { change: String(requests.length) } } };
    await raw.patch(`${collection}/${names[randomInt(names.length)]}`, patch);
    written += 1;
  };
  const timer = setInterval(() => {
    while (requests.length < seconds() * perSecond) requests.push(change().catch(console.error));
  }, 50);
  return {
    perSecond: () => written / seconds(),
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await Promise.all(requests);
    },
  };
}
