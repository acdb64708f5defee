// Runs a trial in a cluster that other people use, and cleans up after each run.
//
// Suppose that the operator adds a finalizer to a sample, and creates a ClusterRole. By the time we clean up, it has
// stopped, so the namespace would hang in Terminating. We therefore remove the finalizers that the run added, and no
// others, and delete the namespace and the ClusterRole. confinement.ts records what those are. Whatever we can't remove
// is reported to the user instead of failing the trial.
import { randomBytes } from "node:crypto";
import {
  type Json,
  messageOf,
  noopLog,
  oneLine,
  recordsIn,
  sleep,
  StalewatchError,
  systemClock,
} from "../../library/base/index.ts";
import { type Cluster, loadCluster } from "../../library/kube/index.ts";
import { Api, type ApiType, isObject, pathOf, type TrialCluster, typeName, type WholeObject } from "../trial/index.ts";
import { Confinement, type CreatedObject } from "./confinement.ts";
import { installTypes } from "./custom-types.ts";

const NAMESPACES: ApiType = { group: "", version: "v1", resource: "namespaces" };
const NAMESPACE_PREFIX = "stalewatch-race-";
/**
 * Kubernetes's own finalizers, which we never remove, even if a sample added them. They protect volumes and load
 * balancers.
 */
const FINALIZERS_OF_KUBERNETES = /^(?:[\w.-]+\.)?kubernetes\.io\/|^customresourcecleanup\./;
/** How long we wait for deleted objects to disappear, before we report them as left behind. */
const REMOVAL_MS = 30_000;
const POLL_MS = 250;

/** Gives each run a namespace of its own. */
export class ExistingCluster implements AsyncDisposable {
  readonly #cluster: Cluster;
  /** Has no abort signal, because it must still clean up after an interruption. */
  readonly #api: Api;
  readonly #note: (message: string) => void;
  readonly #noted: Set<string> = new Set();
  readonly #namespaces: CreatedObject[] = [];

  private constructor(cluster: Cluster, note: (message: string) => void) {
    this.#cluster = cluster;
    this.#api = new Api(cluster.transport, systemClock);
    this.#note = note;
  }

  static async open(context: string, note: (message: string) => void): Promise<ExistingCluster> {
    const cluster = await loadCluster({ context, env: { log: noopLog } });
    if (cluster.contextName === context) return new ExistingCluster(cluster, note);
    // In a pod without a kubeconfig, `loadCluster` falls back to the pod's own cluster, which the user didn't ask for.
    await cluster.close();
    const message = `no kubeconfig has the context "${oneLine(context)}"`;
    throw new StalewatchError("RACE_CLUSTER", message, "set KUBECONFIG to a file that has it");
  }

  async openRun(types: readonly Json[], signal: AbortSignal): Promise<TrialCluster> {
    if (this.#namespaces.length === 0) await this.#noteOtherTrials();
    const name = `${NAMESPACE_PREFIX}${randomBytes(4).toString("hex")}`;
    const created = await this.#api.require("POST", pathOf(NAMESPACES), { metadata: { name } });
    const namespace = { type: NAMESPACES, name, uid: isObject(created) ? created.metadata.uid : "" };
    this.#namespaces.push(namespace);
    const transport = new Confinement(this.#api, name, (request) =>
      this.#noteOnce(`refused ${request}, which is not part of the run: the trial does not cover it`),
    );
    const remove = (): Promise<void> => this.#removeRun(transport, namespace);
    try {
      const kept = await installTypes(new Api(transport, systemClock, signal), types);
      if (kept.length > 0)
        this.#noteOnce(`using the cluster's own definition of ${kept.join(", ")}, not the one from --crd`);
    } catch (error) {
      await remove();
      throw error;
    }
    return { transport, namespace: name, isShared: true, [Symbol.asyncDispose]: remove };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#awaitRemoval(this.#namespaces);
    await this.#cluster.close();
  }

  async #noteOtherTrials(): Promise<void> {
    const { body } = await this.#api.send("GET", pathOf(NAMESPACES));
    for (const { metadata } of recordsIn(body["items"]).filter(isObject)) {
      if (!metadata.name.startsWith(NAMESPACE_PREFIX) || metadata.deletionTimestamp !== undefined) continue;
      const remedy =
        "If that trial was killed, delete the namespace and the CustomResourceDefinitions that it installed";
      this.#note(`namespace ${metadata.name} belongs to another trial. ${remedy}`);
    }
  }

  #noteOnce(message: string): void {
    if (!this.#noted.has(message)) this.#note(message);
    this.#noted.add(message);
  }

  /** Removes the namespace, cluster-scoped objects and finalizers of a run. The program has stopped, so it cannot remove its own. */
  async #removeRun(confinement: Confinement, namespace: CreatedObject): Promise<void> {
    await confinement.close();
    for (const type of confinement.uncertain)
      this.#noteOnce(
        `a write to ${type} got no response, so the run may have left an object behind: check the newest objects of that type`,
      );
    for (const type of confinement.written.values())
      await this.#attempt(typeName(type), () => this.#release(type, namespace.name, confinement));
    // Delete in reverse order, so that objects go before their CRDs.
    const created = [...confinement.created.values()].toReversed();
    for (const object of [namespace, ...created])
      await this.#attempt(typeAndName(object), () => this.#delete(object, confinement));
    // The next run uses the same names.
    await this.#awaitRemoval(created);
  }

  async #release(type: ApiType, namespace: string, confinement: Confinement): Promise<void> {
    const { body } = await this.#api.send("GET", pathOf(type, namespace));
    for (const object of recordsIn(body["items"]).filter(isObject))
      await this.#removeOwnFinalizers(type, object, confinement);
  }

  /**
   * Removes only the finalizers that the run added. Other controllers need theirs, for example to delete a load
   * balancer.
   */
  async #removeOwnFinalizers(type: ApiType, object: WholeObject, confinement: Confinement): Promise<void> {
    const { namespace, name, uid, resourceVersion, finalizers: all = [] } = object.metadata;
    const own = confinement.finalizers.get(uid);
    const finalizers = all.filter((finalizer) => !own?.has(finalizer) || FINALIZERS_OF_KUBERNETES.test(finalizer));
    for (const finalizer of finalizers.filter((each) => !FINALIZERS_OF_KUBERNETES.test(each)))
      this.#noteOnce(`leaving the finalizer ${finalizer} of ${typeName(type)} to its controller`);
    if (finalizers.length === all.length) return;
    const path = pathOf(type, namespace, name);
    // With the resourceVersion, the patch cannot drop a finalizer that was just added.
    const response = await this.#api.require("PATCH", path, { metadata: { resourceVersion, finalizers } }, 404, 409);
    if (response["code"] !== 409) return;
    const changed = await this.#api.require("GET", path, undefined, 404);
    if (isObject(changed)) await this.#removeOwnFinalizers(type, changed, confinement);
  }

  async #delete({ type, name, uid }: CreatedObject, confinement: Confinement): Promise<void> {
    const options = { propagationPolicy: "Background", preconditions: { uid } };
    const left = await this.#api.require("DELETE", pathOf(type, undefined, name), options, 404, 409);
    if (isObject(left)) await this.#removeOwnFinalizers(type, left, confinement);
  }

  async #awaitRemoval(objects: readonly CreatedObject[]): Promise<void> {
    const deadline = systemClock.monotonic() + REMOVAL_MS;
    for (const object of objects) {
      await this.#attempt(typeAndName(object), async () => {
        for (; ; await sleep(systemClock, POLL_MS)) {
          const left = await this.#api.require("GET", pathOf(object.type, undefined, object.name), undefined, 404);
          if (!isObject(left) || left.metadata.uid !== object.uid) return;
          if (systemClock.monotonic() > deadline) throw new Error("it is still there");
        }
      });
    }
  }

  async #attempt(what: string, removal: () => Promise<void>): Promise<void> {
    await removal().catch((error: unknown) => this.#note(`could not remove ${what}: ${messageOf(error)}`));
  }
}

function typeAndName({ type, name }: CreatedObject): string {
  return `${typeName(type)}/${name}`;
}
