import { kubectl } from "../chart/tools.ts";
import { eventually, type Json } from "../harness/index.ts";
import { BUSYBOX, NODE_NAME, type NodeAccess } from "../harness/node/index.ts";

/** Only a saturated machine needs this long. */
export const PATIENCE = { timeoutMs: 120_000, everyMs: 250 };

/** Works until the kubelet stops it. As process 1, a shell without a trap would ignore SIGTERM. */
export const WORKS = "trap 'exit 143' TERM; sleep 7200 & wait";

/** Works until the test calls `exit`. */
export const AWAITS_EXIT =
  "trap 'exit 143' TERM; until [ -s /tmp/code ]; do sleep 0.2; done; sleep 1; exit $(cat /tmp/code)";

/** How a Job differs from one whose only container `main` succeeds immediately. */
export interface JobDraft {
  script?: string;
  /** More fields of the container, of the pod's spec, and of the Job's spec and metadata. */
  main?: object;
  pod?: object;
  spec?: object;
  metadata?: object;
  /** Containers beside `main`. */
  others?: object[];
}

export function container(name: string, script: string, more: object = {}): object {
  return { name, image: BUSYBOX, imagePullPolicy: "IfNotPresent", command: ["sh", "-c", script], ...more };
}

export function jobSpecOf({ script = "true", main, pod, spec, others = [] }: JobDraft): object {
  const containers = [container("main", script, main), ...others];
  return { template: { spec: { restartPolicy: "Never", containers, ...pod } }, ...spec };
}

/** A namespace in which pods run on a real node. */
export class NodeNamespace {
  readonly node: NodeAccess;
  readonly name: string;
  /** The paths of its resource types in the two API groups. */
  readonly core: string;
  readonly batch: string;

  private constructor(node: NodeAccess, name: string) {
    this.node = node;
    this.name = name;
    this.core = `/api/v1/namespaces/${name}`;
    this.batch = `/apis/batch/v1/namespaces/${name}`;
  }

  /** Resolves when the namespace accepts pods, and has the ConfigMap that each of them mounts. */
  static async create(node: NodeAccess, name: string, labels: object = {}): Promise<NodeNamespace> {
    const namespace = new NodeNamespace(node, name);
    await node.raw.post("/api/v1/namespaces", { metadata: { name, labels } });
    node.ownNamespaces.push(name);
    for (const object of ["serviceaccounts/default", "configmaps/kube-root-ca.crt"]) {
      await eventually(`${name} has ${object}`, () => node.raw.get(`${namespace.core}/${object}`), PATIENCE);
    }
    return namespace;
  }

  createJob(name: string, draft: JobDraft = {}): Promise<Json> {
    return this.node.raw.post(`${this.batch}/jobs`, { metadata: { name, ...draft.metadata }, spec: jobSpecOf(draft) });
  }

  async deleteJob(name: string): Promise<void> {
    await this.node.raw.delete(`${this.batch}/jobs/${name}`, { propagationPolicy: "Background" });
  }

  async jobs(): Promise<Json[]> {
    return (await this.node.raw.get(`${this.batch}/jobs`)).items ?? [];
  }

  async pods(): Promise<Json[]> {
    return (await this.node.raw.get(`${this.core}/pods`)).items ?? [];
  }

  async events(): Promise<Json[]> {
    return (await this.node.raw.get(`${this.core}/events`)).items ?? [];
  }

  /** Waits for a pod in this phase, and returns it. */
  podIn(phase: string, options: { except?: Json } = {}): Promise<Json> {
    const fits = (pod: Json): boolean =>
      pod["status"].phase === phase && pod.metadata.uid !== options.except?.metadata.uid;
    return eventually(`a pod in ${this.name} is ${phase}`, async () => (await this.pods()).find(fits), PATIENCE);
  }

  /** Gives the node to a pod whose scheduler does not exist. */
  async bind({ metadata: { name } }: Json): Promise<void> {
    await this.node.raw.post(`${this.core}/pods/${name}/binding`, { metadata: { name }, target: { name: NODE_NAME } });
  }

  /** Ends a container that runs `AWAITS_EXIT`. */
  async exit({ metadata }: Json, code: number): Promise<void> {
    await this.kubectl("exec", metadata.name, "--", "sh", "-c", `echo ${code} >/tmp/code`);
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return kubectl(this.node, "-n", this.name, ...args);
  }
}
