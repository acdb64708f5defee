import { join } from "node:path";
import { kubectl } from "../../chart/tools.ts";
import { Daemon, eventually, freePort, type Json, requireTool } from "../../harness/index.ts";
import { NODE_ADDRESS, type NodeAccess, REGISTRIES } from "../../harness/node/index.ts";
import { NodeNamespace, PATIENCE } from "../node-namespace.ts";
import { apply, whenEstablished } from "./manifests.ts";

export interface OperatorNames {
  readonly name: string;
  /** The namespace and the name of its Deployment. */
  readonly namespace: string;
  readonly deployment: string;
  /** The namespace of its objects. No other operator uses it. */
  readonly objectNamespace: string;
}

/** The Deployment of an operator, with one pod and one container. It reaches the API server through watch-proxy.ts. */
export class Workload implements AsyncDisposable {
  readonly node: NodeAccess;
  readonly image: string;
  readonly #operator: OperatorNames;
  readonly #manifests: readonly Json[];
  readonly #proxy: Daemon;

  private constructor(node: NodeAccess, operator: OperatorNames, manifests: readonly Json[], proxy: Daemon) {
    this.node = node;
    this.image = `${REGISTRIES.working}/${operator.name}:test`;
    this.#operator = operator;
    this.#manifests = manifests;
    this.#proxy = proxy;
  }

  /** Applies the manifests with the image that has the name of the operator. Resolves when the pod is ready. */
  static async start(node: NodeAccess, operator: OperatorNames, manifests: readonly Json[]): Promise<Workload> {
    await NodeNamespace.create(node, operator.namespace);
    await NodeNamespace.create(node, operator.objectNamespace);
    const port = await freePort();
    const workload = new Workload(node, operator, manifests, await startProxy(node, operator.name, port));
    const { spec } = manifests.find(({ kind }) => kind === "Deployment") as Json;
    // A rolling update would keep the old pod while the new one fails.
    spec.strategy = { type: "Recreate" };
    const [container] = spec.template.spec.containers;
    container.image = workload.image;
    container.env = [
      ...(container.env ?? []),
      { name: "KUBERNETES_SERVICE_HOST", value: NODE_ADDRESS },
      { name: "KUBERNETES_SERVICE_PORT", value: String(port) },
    ];
    const crds = manifests.filter(({ kind }) => kind === "CustomResourceDefinition");
    await apply(node, crds);
    await whenEstablished(node, ...crds.map(({ metadata }) => metadata.name));
    await apply(
      node,
      manifests.filter((manifest) => !crds.includes(manifest)),
    );
    await workload.whenReady();
    return workload;
  }

  /** Returns the objects of this kind, as they were installed. */
  manifestsOf(kind: string): Json[] {
    return this.#manifests.filter((manifest) => manifest["kind"] === kind);
  }

  /** Returns the status of the container. Throws while there is not exactly one pod. */
  async container(): Promise<Json> {
    const { items = [] } = await this.node.raw.get(`/api/v1/namespaces/${this.#operator.namespace}/pods`);
    const [pod] = items;
    if (!pod || items.length > 1) throw new Error(`${this.#operator.name} has ${items.length} pods`);
    return pod["status"].containerStatuses[0] as Json;
  }

  async whenReady(): Promise<void> {
    const isReady = async (): Promise<boolean> => (await this.container())["ready"] === true;
    await eventually(`${this.#operator.name} is ready`, isReady, PATIENCE);
  }

  log(): Promise<string> {
    return this.#kubectl("logs", `deployment/${this.#operator.deployment}`, "--tail=500");
  }

  /** Resolves when the old pod is gone. */
  async restart(): Promise<void> {
    await this.#kubectl("delete", "pods", "--all");
  }

  /** Changes the container with `kubectl set`. Resolves when no pod has the old settings. */
  async set(subject: "image" | "resources", value: string): Promise<void> {
    const pods = (await this.#kubectl("get", "pods", "--output=name")).trim().split("\n");
    const output = await this.#kubectl("set", subject, `deployment/${this.#operator.deployment}`, value);
    if (output.includes("updated")) await this.#kubectl("wait", "--for=delete", "--timeout=120s", ...pods);
  }

  async whenRolledOut(): Promise<void> {
    await this.#kubectl("rollout", "status", `deployment/${this.#operator.deployment}`, "--timeout=120s");
  }

  async freezeWatches(): Promise<void> {
    const before = this.#proxy.tail(1);
    process.kill(this.#proxy.pid, "SIGUSR2");
    await eventually("the proxy has frozen the watches", () => this.#proxy.tail(1) !== before);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#proxy.kill();
  }

  #kubectl(...args: readonly string[]): Promise<string> {
    return kubectl(this.node, "-n", this.#operator.namespace, ...args);
  }
}

async function startProxy(node: NodeAccess, operator: string, port: number): Promise<Daemon> {
  const name = `${operator}-proxy`;
  const { certFile, keyFile } = node.authority.issue(name, "stalewatch", [NODE_ADDRESS]);
  const network = `--net=/proc/${await node.pidOf("kubelet")}/ns/net`;
  const program = [process.execPath, join(import.meta.dirname, "watch-proxy.ts")];
  const settings = [NODE_ADDRESS, String(port), node.server, node.authority.ca.certFile, certFile, keyFile];
  const args = [network, "--", ...program, ...settings];
  const proxy = new Daemon({ name, command: requireTool("nsenter"), args, directory: node.directory });
  await proxy.whenReady(async () => proxy.tail().includes("listening"));
  return proxy;
}
