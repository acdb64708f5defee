import { join } from "node:path";
import {
  clusterTools,
  ControllerManager,
  eventually,
  type Json,
  Kubelet,
  type PodStep,
  RealCluster,
  type Tool,
} from "../../../real/harness/index.ts";
import { kustomizeController, MANIFESTS, SLOW_FETCH_MS, sourceController } from "./flux.ts";
import { serveGit } from "./git-server.ts";
import { INADMISSIBLE, kueue } from "./kueue.ts";
import { Operator, WAIT } from "./operator.ts";

const PROGRAMS = [sourceController, kustomizeController, kueue];
const CONTROLLERS = ["deployment", "replicaset", "job", "garbagecollector", "serviceaccount"];

export const stageTools: readonly Tool[] = [
  ...clusterTools,
  "kubectl",
  "git",
  "unshare",
  ...PROGRAMS.map(({ name }) => name),
];

function planOfJobs({ metadata }: Json): readonly PodStep[] {
  return metadata.name.startsWith("long-") ? ["running"] : ["running", { seconds: 5 }, "succeeded"];
}

/** A cluster in which Flux and Kueue run, with objects in each healthy state that looks like silence. */
export class Stage implements AsyncDisposable {
  cluster!: RealCluster;
  readonly operators: Operator[] = [];
  readonly #stack = new AsyncDisposableStack();
  gitUrl = "";
  #revision = -1;

  async start(): Promise<void> {
    const stack = this.#stack;
    const cluster = stack.use(await RealCluster.start({ controllerManager: false }));
    this.cluster = cluster;
    stack.use(await ControllerManager.start(cluster, { controllers: CONTROLLERS }));
    for (const name of new Set(["apps", "batch", INADMISSIBLE, ...PROGRAMS.map(({ namespace }) => namespace)]))
      await cluster.raw.post("/api/v1/namespaces", { metadata: { name } });
    stack.use(new Kubelet(cluster, { namespace: "apps", plan: () => [{ waiting: "ContainerCreating" }] }));
    stack.use(new Kubelet(cluster, { namespace: "batch", plan: planOfJobs }));
    this.gitUrl = stack.use(await serveGit(join(cluster.directory, "git"), MANIFESTS, SLOW_FETCH_MS)).url;
    for (const program of PROGRAMS) this.operators.push(stack.use(await Operator.install(cluster, program)));
    await this.recover();
    for (const program of PROGRAMS) await program.populate(cluster, this.gitUrl);
    await this.ask();
    await this.whenReconciled();
    for (const [path, reason] of PROGRAMS.flatMap(({ states }) => Object.entries(states)))
      await this.#whenIn(path, reason);
  }

  /** Gives each program several things to reconcile. */
  async ask(): Promise<void> {
    this.#revision += 1;
    for (const program of PROGRAMS) await program.ask(this.cluster, this.#revision, this.gitUrl);
  }

  allReconcile({ program }: Operator): Promise<boolean[]> {
    return program.hasReconciled(this.cluster, this.#revision);
  }

  async whenReconciled(): Promise<void> {
    for (const operator of this.operators) {
      const isReconciled = async (): Promise<boolean> => !(await this.allReconcile(operator)).includes(false);
      await eventually(`${operator.program.name} has answered`, isReconciled, WAIT);
    }
  }

  async recover(): Promise<void> {
    await Promise.all(this.operators.map((operator) => operator.recover()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }

  async #whenIn(path: string, reason: string | undefined): Promise<void> {
    const check = async (): Promise<true> => {
      const found = await this.cluster.raw.get(path);
      const conditions: { reason: string }[] = (found.items ?? [found]).flatMap(
        ({ status }) => status?.conditions ?? [],
      );
      if (reason === undefined ? conditions.length === 0 : conditions.some((one) => one.reason === reason)) return true;
      throw new Error(JSON.stringify(conditions));
    };
    await eventually(`${path} shows ${reason ?? "nothing"}`, check, WAIT);
  }
}
