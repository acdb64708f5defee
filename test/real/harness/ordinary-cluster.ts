import type { ApiServerOptions } from "./api-server.ts";
import { ControllerManager } from "./controller-manager.ts";
import { eventually, freePort } from "./daemon.ts";
import { RealCluster } from "./real-cluster.ts";

const API_SERVERS = 3;
const MORE_GROUPS = 200;
const BROKEN = { group: "metrics.k8s.io", version: "v1beta1" };
const LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
const WAIT = { timeoutMs: 180_000, everyMs: 500 };

export interface OrdinaryClusterOptions extends Pick<ApiServerOptions, "proxiesEtcd"> {
  /** Controllers that kube-controller-manager does not run. */
  without?: readonly string[];
}

export interface OrdinaryCluster extends AsyncDisposable {
  /** Its `server` is the load balancer. */
  readonly cluster: RealCluster;
  readonly manager: ControllerManager;
  /** Kills the manager and releases its lease. After `meanwhile`, another process starts at the same URL. */
  restartManager(meanwhile: () => Promise<void>): Promise<void>;
}

/**
 * Starts a control plane like those in production: three API servers behind a load balancer, 200 API groups of operators, an aggregated API
 * without a server, and a kube-controller-manager with leader election.
 */
export async function startOrdinaryCluster(options: OrdinaryClusterOptions = {}): Promise<OrdinaryCluster> {
  const { without = [], ...ofApiServers } = options;
  await using stack = new AsyncDisposableStack();
  const cluster = stack.use(
    await RealCluster.start({
      ...ofApiServers,
      apiServers: API_SERVERS,
      checksServiceAccounts: true,
      controllerManager: false,
    }),
  );
  await addGroups(cluster);
  await addBrokenApi(cluster);
  // The simulated kubelet uses a node that does not exist. The first controller would delete its pods.
  const controllers = ["*", ...["pod-garbage-collector-controller", ...without].map((name) => `-${name}`)];
  const managerOptions = { controllers, leaderElect: true, leaseSeconds: 90, port: await freePort() };
  const manager = await ControllerManager.start(cluster, managerOptions);
  let running = manager;
  stack.defer(() => running.kill());
  const restartManager = async (meanwhile: () => Promise<void>): Promise<void> => {
    await running.kill();
    await cluster.raw.patch(LEASE, { spec: { holderIdentity: "" } });
    await meanwhile();
    running = await ControllerManager.start(cluster, managerOptions);
  };
  const account = "/api/v1/namespaces/default/serviceaccounts/default";
  await eventually("the controllers run", () => cluster.raw.get(account), WAIT);
  const all = stack.move();
  return { cluster, manager, restartManager, [Symbol.asyncDispose]: () => all.disposeAsync() };
}

async function addGroups({ raw, apiServers }: RealCluster): Promise<void> {
  const groups = Array.from({ length: MORE_GROUPS }, (_, index) => `operator-${index}.example.com`);
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  for (const group of groups) {
    await raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
      metadata: { name: `gadgets.${group}` },
      spec: {
        group,
        scope: "Namespaced",
        names: { plural: "gadgets", kind: "Gadget" },
        versions: [{ name: "v1", served: true, storage: true, subresources: { status: {} }, schema }],
      },
    });
  }
  for (const server of apiServers) {
    const servesAll = async (): Promise<boolean> => {
      const served = await server.raw.get<{ groups: { name: string }[] }>("/apis");
      return served.groups.filter(({ name }) => groups.includes(name)).length === groups.length;
    };
    await eventually("each API server has all groups", servesAll, WAIT);
  }
}

async function addBrokenApi({ raw, apiServers }: RealCluster): Promise<void> {
  const { group, version } = BROKEN;
  await raw.post("/apis/apiregistration.k8s.io/v1/apiservices", {
    metadata: { name: `${version}.${group}` },
    spec: {
      ...BROKEN,
      groupPriorityMinimum: 100,
      versionPriority: 100,
      insecureSkipTLSVerify: true,
      service: { namespace: "kube-system", name: "metrics-server" },
    },
  });
  for (const server of apiServers) {
    const fails = async (): Promise<boolean> =>
      (await server.raw.exchange("GET", `/apis/${group}/${version}`)).status === 503;
    await eventually("each API server has the broken API", fails, WAIT);
  }
}
