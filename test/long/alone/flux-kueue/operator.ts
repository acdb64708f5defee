import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { kubectl } from "../../../real/chart/tools.ts";
import {
  Daemon,
  DelayingProxy,
  eventually,
  type Json,
  type RealCluster,
  requireTool,
  type Tool,
} from "../../../real/harness/index.ts";

/** Of `no-answer`. Like the default, it is longer than a Lease of 35 s and the 30 s until that is reported. */
export const THRESHOLD_SECONDS = 75;

/** The objects that `ask` creates and changes. */
export const ASKED = ["first", "second"];

/** An unmodified program, with the names that its own manifests use. */
export interface Program {
  readonly name: Tool;
  readonly namespace: string;
  readonly deployment: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly lease: string;
  /** The API group of its own types. */
  readonly group: string;
  /** Its arguments, and the files of its container below /etc and /run. */
  container(cluster: RealCluster): Promise<{ args: readonly string[]; files?: Readonly<Record<string, string>> }>;
  /** Creates failing, suspended and slow objects. */
  populate(cluster: RealCluster, gitUrl: string): Promise<void>;
  /** Creates the objects in `ASKED`, or changes them from revision 1 on. */
  ask(cluster: RealCluster, revision: number, gitUrl: string): Promise<void>;
  /** For each thing that `ask` has asked, whether the program has reconciled it. */
  hasReconciled(cluster: RealCluster, revision: number): Promise<boolean[]>;
  /** Changes an object whose work takes longer than the threshold, while that work is in progress. */
  disturb?(cluster: RealCluster): Promise<void>;
  /** Restarts work that a fault has cut off, whose next try may be many minutes away. */
  retry?(cluster: RealCluster): Promise<void>;
  /** By the path of an object or a list: a reason that its conditions show after `populate`, or undefined for no conditions. */
  readonly states: Readonly<Record<string, string | undefined>>;
}

export const WAIT = { timeoutMs: 300_000, everyMs: 1_000 } as const;

/** True if the object has this condition for its current generation. */
export function shows(object: Json, type: string, status = "True"): boolean {
  const { generation } = object.metadata as { generation?: number };
  const conditions: Record<string, unknown>[] = object["status"]?.conditions ?? [];
  return conditions.some(
    (one) => one["type"] === type && one["status"] === status && one["observedGeneration"] === generation,
  );
}

// Leader election takes its identity from the host name and its namespace from a file, so each process gets those of its pod.
const ENTER_POD = 'hostname "$1" && mount --bind "$2/run" /run && mount --bind "$2/etc" /etc && shift 2 && exec "$@"';

/** A program that runs as the pod of a Deployment. Reports the pod's status as a kubelet would, so the Deployment follows the process. */
export class Operator implements AsyncDisposable {
  readonly program: Program;
  /** The plural names of its own types. */
  readonly resources: readonly string[];
  readonly #cluster: RealCluster;
  readonly #proxy: DelayingProxy;
  readonly #pod: string;
  #daemon: Daemon | undefined;
  #restarts = 0;

  private constructor(program: Program, resources: string[], cluster: RealCluster, proxy: DelayingProxy, pod: string) {
    this.program = program;
    this.resources = resources;
    this.#cluster = cluster;
    this.#proxy = proxy;
    this.#pod = pod;
  }

  /** Creates its CRDs and its Deployment. The namespace must exist. */
  static async install(cluster: RealCluster, program: Program): Promise<Operator> {
    const { name, namespace, deployment, labels } = program;
    const created = await kubectl(cluster, "create", "--output=name", "-f", `${requireTool(name)}.crds.yaml`);
    const crds = created.trim().split("\n");
    await kubectl(cluster, "wait", "--for=condition=Established", "--timeout=120s", ...crds);
    const resources = crds.map((crd) => crd.replace(/^.*\/([^.]+)\..*$/, "$1"));

    const containers = [{ name: "manager", image: `example.test/${name}` }];
    const template = { metadata: { labels }, spec: { nodeName: "test-node", containers } };
    await cluster.raw.post(`/apis/apps/v1/namespaces/${namespace}/deployments`, {
      metadata: { name: deployment, labels },
      spec: { selector: { matchLabels: labels }, template },
    });
    const findPod = async (): Promise<Json | undefined> => {
      const { items = [] } = await cluster.raw.get(`/api/v1/namespaces/${namespace}/pods`);
      return items.find(({ metadata }) => metadata.name.startsWith(deployment));
    };
    const pod = await eventually(`${deployment} has a pod`, findPod, WAIT);
    const proxy = await DelayingProxy.start(cluster, { resource: resources, delayMs: 0 });
    return new Operator(program, resources, cluster, proxy, pod.metadata.name);
  }

  /** Resolves when the new process leads. After `stop`, it first waits for the old lease to expire. */
  async start(): Promise<void> {
    const { name, namespace } = this.program;
    const { directory } = this.#cluster;
    const { args, files } = await this.program.container(this.#cluster);
    const root = join(directory, this.#pod);
    const all = {
      "/etc/hostname": this.#pod,
      "/run/secrets/kubernetes.io/serviceaccount/namespace": namespace,
      ...files,
    };
    for (const [path, content] of Object.entries(all)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), content);
    }
    const previous = (await this.#lease())?.holderIdentity;
    const pod = ["--map-root-user", "--mount", "--uts", "sh", "-c", ENTER_POD, "sh", this.#pod, root];
    this.#daemon = new Daemon({
      name,
      command: requireTool("unshare"),
      args: [...pod, requireTool(name), ...args],
      directory,
      env: {
        KUBECONFIG: this.#cluster.kubeconfig({ server: this.#proxy.server }),
        RUNTIME_NAMESPACE: namespace,
        TMPDIR: root,
      },
    });
    await this.#report(true);
    await this.#daemon.whenReady(async () => (await this.#lease())?.holderIdentity !== previous, WAIT.timeoutMs);
  }

  /** Kills the process, which leaves its lease to expire. The pod is then in CrashLoopBackOff. */
  async stop(): Promise<void> {
    await this.#daemon?.kill();
    this.#restarts += 1;
    await this.#report(false);
  }

  /** Holds back the watches of its own types. Its other requests work. */
  freeze(): void {
    this.#proxy.delayMs = 3_600_000;
  }

  /** Ends `freeze` or `stop`. */
  async recover(): Promise<void> {
    if (this.#proxy.delayMs > 0) {
      this.#proxy.delayMs = 0;
      this.#proxy.cut();
    }
    if (!this.#daemon?.running) await this.start();
  }

  /** What the process, the Lease and the Deployment say. They must agree. */
  async signsOfLife(): Promise<Record<"runs" | "leads" | "isAvailable", boolean>> {
    const { namespace, deployment } = this.program;
    const { holderIdentity = "", renewTime = "", leaseDurationSeconds = 0 } = (await this.#lease()) ?? {};
    const { status } = await this.#cluster.raw.get(`/apis/apps/v1/namespaces/${namespace}/deployments/${deployment}`);
    return {
      runs: this.#daemon?.running === true,
      leads:
        holderIdentity.startsWith(`${this.#pod}_`) && Date.parse(renewTime) + leaseDurationSeconds * 1_000 > Date.now(),
      isAvailable: status.availableReplicas === 1,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon?.kill();
    await this.#proxy.stop();
  }

  async #lease(): Promise<{ holderIdentity: string; renewTime: string; leaseDurationSeconds: number } | undefined> {
    const { namespace, lease } = this.program;
    const { items = [] } = await this.#cluster.raw.get(`/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`);
    return items.find(({ metadata }) => metadata.name === lease)?.["spec"];
  }

  async #report(ready: boolean): Promise<void> {
    const { name, namespace } = this.program;
    const path = `/api/v1/namespaces/${namespace}/pods/${this.#pod}`;
    const { metadata } = await this.#cluster.raw.get(path);
    const now = new Date().toISOString().replace(/\.\d+Z$/, "Z");
    const container = {
      name: "manager",
      image: `example.test/${name}`,
      imageID: "",
      ready,
      restartCount: this.#restarts,
      state: ready ? { running: { startedAt: now } } : { waiting: { reason: "CrashLoopBackOff" } },
      ...(this.#restarts > 0 && { lastState: { terminated: { exitCode: 137, reason: "Error", finishedAt: now } } }),
    };
    const conditions = [
      { type: "PodScheduled", status: "True", lastTransitionTime: metadata.creationTimestamp },
      { type: "Ready", status: ready ? "True" : "False", lastTransitionTime: now },
    ];
    const status = {
      phase: "Running",
      startTime: metadata.creationTimestamp,
      conditions,
      containerStatuses: [container],
    };
    await this.#cluster.raw.patch(`${path}/status?fieldManager=kubelet`, { status });
  }
}
