import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ControllersReport } from "../../../../src/controllers/index.ts";
import { type Monitoring, scrapeJobs, startMonitoring } from "../../../real/alerts/monitoring.ts";
import {
  clusterTools,
  DelayingProxy,
  eventually,
  type Json,
  Kubelet,
  type PodStep,
  RealCluster,
  Sidecar,
  type Tool,
} from "../../../real/harness/index.ts";
import type { Program } from "./programs.ts";

export type Row = ControllersReport["controllers"][number];

export interface StageOptions {
  readonly programs: readonly Program[];
  /** Runs the rules and Alertmanager as shipped, with a scrape every 30 s. Otherwise their durations are shortened. */
  readonly realTime: boolean;
}

export interface Observer {
  readonly sidecar: Sidecar;
  readonly monitoring: Monitoring;
}

export const WAIT = { timeoutMs: 420_000, everyMs: 1_000 } as const;

/** The objects that `ask` creates and changes. Silence is critical only if several wait. */
const ASKED = ["first", "second"];

export function toolsOf({ programs }: StageOptions): Tool[] {
  return [...clusterTools, "prometheus", "prometheus-alertmanager", ...programs.flatMap(({ tools }) => tools)];
}

/** Leaves the scheduling to kube-scheduler. */
function plan(pod: Json): readonly PodStep[] {
  return pod["spec"].nodeName ? ["running"] : [];
}

/** A cluster whose programs watch through a proxy, a sidecar with the default thresholds and no target, and its alerts. */
export class Stage implements AsyncDisposable {
  cluster!: RealCluster;
  proxy!: DelayingProxy;
  sidecar!: Sidecar;
  monitoring!: Monitoring;
  readonly #programs: readonly Program[];
  readonly #stack = new AsyncDisposableStack();
  readonly #running = new Map<Program, AsyncDisposable>();
  #revision = 0;

  constructor(programs: readonly Program[]) {
    this.#programs = programs;
  }

  /** The CRDs are installed after the sidecar has started. */
  async start({ realTime }: StageOptions): Promise<void> {
    const stack = this.#stack;
    this.cluster = stack.use(await RealCluster.start());
    await this.cluster.killControllerManager();
    const resource = this.#programs.flatMap(({ resources }) => resources);
    this.proxy = stack.use(await DelayingProxy.start(this.cluster, { resource, delayMs: 0 }));
    this.sidecar = stack.use(await this.startSidecar());
    this.startKubelet("default");
    for (const program of this.#programs) await program.install(this.cluster);
    stack.defer(() => this.stopPrograms());
    await this.startPrograms();
    await this.until("all types are watched", ({ status }) => status !== "unknown");
    await this.ask();
    await this.whenAnswered();
    const global = { scrape_interval: "30s", evaluation_interval: "30s" };
    const config = { ...scrapeJobs({ stalewatch: this.sidecar.metricsAddress }), ...(realTime && { global }) };
    this.monitoring = stack.use(await startMonitoring({ config }, realTime ? 1 : undefined));
  }

  startSidecar(thresholds: readonly object[] = []): Promise<Sidecar> {
    const profiles = join(this.cluster.directory, "kopf.yaml");
    writeFileSync(profiles, "- { group: example.com, resource: widgets, like: kopf }");
    const args = [`--controllers=${profiles}`];
    if (thresholds.length > 0) {
      const path = join(this.cluster.directory, "thresholds.yaml");
      writeFileSync(path, JSON.stringify(thresholds));
      args.push(`--thresholds=${path}`);
    }
    return Sidecar.start({ kubeconfig: this.cluster.kubeconfig(), args });
  }

  /** Starts the programs that do not run. */
  async startPrograms(): Promise<void> {
    for (const program of this.#programs)
      if (!this.#running.has(program)) this.#running.set(program, await program.start(this.cluster, this.proxy.server));
  }

  async stopPrograms(programs: readonly Program[] = this.#programs): Promise<void> {
    for (const program of programs) {
      await this.#running.get(program)?.[Symbol.asyncDispose]();
      this.#running.delete(program);
    }
  }

  /** Runs the pods of a namespace once kube-scheduler has placed them. */
  startKubelet(namespace: string): void {
    this.#stack.use(new Kubelet(this.cluster, { namespace, plan }));
  }

  /** Gives each controller two things to answer. Returns the names of the objects that wait. */
  async ask(): Promise<string[]> {
    const revision = this.#revision++;
    for (const name of ASKED) for (const program of this.#programs) await program.ask(this.cluster, name, revision);
    return ASKED.flatMap((name) => [name, `${name}-pod-${revision}`]);
  }

  /** Waits until the row of each controller of the programs has this property. Returns their answer. */
  until(what: string, holds: (row: Row) => boolean, sidecar: Sidecar = this.sidecar): Promise<ControllersReport> {
    const names = this.#programs.flatMap(({ controllers }) => controllers);
    const check = async (): Promise<ControllersReport> => {
      const answer = await sidecar.api<ControllersReport>("controllers");
      const controllers = answer.controllers.filter(({ name }) => names.includes(name));
      if (controllers.filter(holds).length === names.length) return { ...answer, controllers };
      throw new Error(JSON.stringify(controllers.filter((row) => !holds(row))));
    };
    return eventually(what, check, WAIT);
  }

  /** Objects that a program ignores on purpose keep waiting. */
  async whenAnswered(sidecar: Sidecar = this.sidecar): Promise<void> {
    await this.until(
      "all have answered",
      ({ status, waitingObjects }) =>
        ["ok", "pending", "info"].includes(status) &&
        waitingObjects.every(({ name }) => ["excluded", "other-class"].includes(name)),
      sidecar,
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
