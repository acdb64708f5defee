// Unmodified programs, with the objects that they answer and the healthy objects that only look unanswered.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import {
  ControllerManager,
  Daemon,
  eventually,
  type RealCluster,
  requireTool,
  type Tool,
} from "../../../real/harness/index.ts";

export interface Program {
  /** The label `program` of its alerts. */
  readonly name: string;
  /** The names of its rows. */
  readonly controllers: readonly string[];
  /** The resource types whose watches it needs. */
  readonly resources: readonly string[];
  readonly tools: readonly Tool[];
  /** Creates its CRDs, and objects in each healthy state that looks like silence. */
  install(cluster: RealCluster): Promise<void>;
  start(cluster: RealCluster, server: string): Promise<AsyncDisposable>;
  /** Gives each of its controllers something to answer: creates objects of this name, or changes them from revision 1 on. */
  ask(cluster: RealCluster, name: string, revision: number): Promise<void>;
}

export const APPS = "/apis/apps/v1/namespaces/default";
export const WIDGETS = "/apis/example.com/v1/namespaces/default/widgets";
const PODS = "/api/v1/namespaces/default/pods";
const SECRETS = "/apis/external-secrets.io/v1/namespaces/default";
const WORKLOADS = ["daemonset", "deployment", "statefulset"];
const containers = [{ name: "main", image: "example.test/main" }];

export function workload(name: string, spec: object = {}): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers } };
  return { metadata: { name }, spec: { selector: { matchLabels: labels }, template, ...spec } };
}

/** Ends with SIGTERM, so that a leader releases its lease. Throws with the log if the program exits before it logs `ready`. */
async function run(cluster: RealCluster, server: string, name: Tool, args: readonly string[], ready = "") {
  const kubeconfig = cluster.kubeconfig({ server });
  const daemon = new Daemon({
    name,
    command: requireTool(name),
    args: name === "kube-scheduler" ? [`--kubeconfig=${kubeconfig}`, ...args] : args,
    directory: cluster.directory,
    env: { KUBECONFIG: kubeconfig },
  });
  await daemon.whenReady(async () => daemon.tail(200).includes(ready), 180_000);
  return { [Symbol.asyncDispose]: () => daemon.kill("SIGTERM") };
}

function whenServed({ raw }: RealCluster, path: string): Promise<unknown> {
  return eventually(`${path} is served`, async () => (await raw.exchange("GET", path)).status === 200);
}

/** Creates a CRD that accepts any fields. Returns the path of its objects in the namespace `default`. */
export async function defineType(cluster: RealCluster, group: string, kind: string): Promise<string> {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  await cluster.raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: "Namespaced",
      names: { plural, kind },
      versions: [{ name: "v1", served: true, storage: true, subresources: { status: {} }, schema }],
    },
  });
  const path = `/apis/${group}/v1/namespaces/default/${plural}`;
  await whenServed(cluster, path);
  return path;
}

export function runKopf(cluster: RealCluster, server: string, file: string): Promise<AsyncDisposable> {
  return run(cluster, server, "kopf", ["run", join(import.meta.dirname, file), "--standalone", "-A"]);
}

export const controllerManager: Program = {
  name: "kube-controller-manager",
  controllers: WORKLOADS,
  resources: WORKLOADS.map((kind) => `${kind}s`),
  tools: [],
  async install({ raw }) {
    await raw.post(`${APPS}/deployments`, workload("paused", { paused: true }));
  },
  start: (cluster, server) =>
    ControllerManager.start(cluster, { server, controllers: [...WORKLOADS, "replicaset", "garbagecollector"] }),
  async ask({ raw }, name, revision) {
    for (const kind of WORKLOADS) {
      if (revision === 0) await raw.post(`${APPS}/${kind}s`, workload(name));
      else await raw.patch(`${APPS}/${kind}s/${name}`, { spec: { minReadySeconds: revision } });
    }
  },
};

export const scheduler: Program = {
  name: "kube-scheduler",
  controllers: ["default-scheduler"],
  resources: ["pods"],
  tools: ["kube-scheduler"],
  async install({ raw }) {
    await raw.post("/api/v1/nodes", { metadata: { name: "worker-1" }, status: { allocatable: { pods: "1000" } } });
    await raw.patch("/api/v1/nodes/worker-1", { spec: { taints: null } }); // no node controller removes not-ready
    const pods = {
      gated: { schedulingGates: [{ name: "example.test/gate" }] },
      unplaceable: { nodeSelector: { disk: "none" } },
      foreign: { schedulerName: "unknown" },
    };
    for (const [name, spec] of Object.entries(pods))
      await raw.post(PODS, { metadata: { name }, spec: { containers, ...spec } });
  },
  // The long lease survives a busy machine.
  start: (cluster, server) =>
    run(cluster, server, "kube-scheduler", [
      "--secure-port=0",
      "--leader-elect-lease-duration=60s",
      "--leader-elect-renew-deadline=50s",
    ]),
  async ask({ raw }, name, revision) {
    await raw.post(PODS, { metadata: { name: `${name}-pod-${revision}` }, spec: { containers } });
  },
};

export function widget(name: string, spec: object = {}): object {
  return { apiVersion: "example.com/v1", kind: "Widget", metadata: { name }, spec: { size: 0, ...spec } };
}

export const kopf: Program = {
  name: "widget",
  controllers: ["widget"],
  resources: ["widgets"],
  tools: ["kopf"],
  async install(cluster) {
    await defineType(cluster, "example.com", "Widget");
    const states = {
      excluded: { excluded: true },
      "excluded-later": {},
      retried: { error: "temporary" },
      "given-up": { error: "permanent" },
    };
    for (const [name, spec] of Object.entries(states)) await cluster.raw.post(WIDGETS, widget(name, spec));
  },
  start: (cluster, server) => runKopf(cluster, server, "widgets.py"),
  async ask({ raw }, name, revision) {
    if (revision === 0) await raw.post(WIDGETS, widget(name));
    else {
      await raw.patch(`${WIDGETS}/excluded-later`, { spec: { excluded: true } });
      await raw.patch(`${WIDGETS}/${name}`, { spec: { size: revision } });
    }
  },
};

function dataOf(revision: number): object {
  return { data: [{ secretKey: `key${revision}`, remoteRef: { key: "a" } }] };
}

function externalSecret(name: string, spec: object = {}): object {
  const usual = { refreshInterval: "15s", secretStoreRef: { name: "fake" }, ...dataOf(0) };
  return {
    apiVersion: "external-secrets.io/v1",
    kind: "ExternalSecret",
    metadata: { name },
    spec: { ...usual, ...spec },
  };
}

const SECRET_STATES = {
  failing: { secretStoreRef: { name: "missing" } },
  "no-interval": { refreshInterval: "0s" },
  "created-once": { refreshPolicy: "CreatedOnce" },
  "on-change": { refreshPolicy: "OnChange" },
  "other-class": { secretStoreRef: { name: "other-class" } },
};

export const externalSecrets: Program = {
  name: "external-secrets",
  controllers: ["external-secrets"],
  resources: ["externalsecrets"],
  tools: ["kubectl", "external-secrets"],
  async install(cluster) {
    const crds = `${requireTool("external-secrets")}.crds.yaml`;
    execFileSync(requireTool("kubectl"), [`--kubeconfig=${cluster.kubeconfig()}`, "create", "-f", crds]);
    // The program exits if discovery lacks one of the types that it indexes.
    for (const type of ["secretstores", "externalsecrets"])
      await eventually(`discovery has ${type}`, async () => {
        const { body } = await cluster.raw.exchange("GET", "/apis/external-secrets.io/v1");
        return body.includes(`"${type}"`);
      });
    const provider = { fake: { data: [{ key: "a", value: "b" }] } };
    for (const [name, spec] of Object.entries({ fake: {}, "other-class": { controller: "other" } })) {
      const type = { apiVersion: "external-secrets.io/v1", kind: "SecretStore" };
      await cluster.raw.post(`${SECRETS}/secretstores`, { ...type, metadata: { name }, spec: { provider, ...spec } });
    }
    for (const [name, spec] of Object.entries(SECRET_STATES))
      await cluster.raw.post(`${SECRETS}/externalsecrets`, externalSecret(name, spec));
  },
  start: (cluster, server) =>
    run(cluster, server, "external-secrets", ["--metrics-addr=127.0.0.1:0"], "Starting workers"),
  async ask({ raw }, name, revision) {
    if (revision === 0) await raw.post(`${SECRETS}/externalsecrets`, externalSecret(name));
    else {
      for (const changed of ["failing", "no-interval", "created-once", name])
        await raw.patch(`${SECRETS}/externalsecrets/${changed}`, { spec: dataOf(revision) });
    }
  },
};
