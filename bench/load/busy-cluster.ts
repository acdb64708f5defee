import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Child } from "../child.ts";
import type { Punctuality } from "./run-starter.ts";
import type { ClusterSize } from "./runs.ts";

/** With less, the server spends a fifth of its time on garbage, and can hardly make 1,000 events per second. */
const SERVER_OPTIONS: readonly string[] = ["--min-semi-space-size=64", "--max-semi-space-size=64"];

interface Objects {
  readonly jobs: number;
  readonly pods: number;
}

/** What a cluster has besides its Jobs. */
export interface Surroundings {
  /** They exist and are renewed while the rate is above 0, in addition to its events. */
  readonly leaderLeases?: number;
  readonly hasTls?: boolean;
}

/** Totals since the start. */
export interface Progress extends Punctuality {
  readonly events: number;
}

export interface ExpiredJob {
  readonly name: string;
  /** Wall time in milliseconds. */
  readonly writtenAt: number;
}

/** An embedded cluster in its own process, with Jobs and pods that change; see server.ts. */
export class BusyCluster implements AsyncDisposable {
  readonly size: ClusterSize;
  readonly kubeconfig: string;
  readonly objects: Objects;
  readonly #process: Child;
  readonly #folder: string;

  private constructor(size: ClusterSize, process: Child, folder: string, kubeconfig: string, objects: Objects) {
    this.size = size;
    this.#process = process;
    this.#folder = folder;
    this.kubeconfig = kubeconfig;
    this.objects = objects;
  }

  static async start(size: ClusterSize, surroundings: Surroundings = {}): Promise<BusyCluster> {
    const folder = mkdtempSync(join(tmpdir(), "stalewatch-load-"));
    const kubeconfig = join(folder, "kubeconfig");
    const process = Child.scriptWith(
      SERVER_OPTIONS,
      "load/server.ts",
      kubeconfig,
      JSON.stringify(size),
      JSON.stringify(surroundings),
    );
    return new BusyCluster(size, process, folder, kubeconfig, await process.next<Objects>());
  }

  /** Sets the number of events per second. Returns the number of events so far. First lets the runs in progress take their steps. */
  async changeRate(perSecond: number): Promise<number> {
    this.#process.send(`rate ${perSecond}`);
    return (await this.#process.next<{ events: number }>()).events;
  }

  progress(): Promise<Progress> {
    this.#process.send("progress");
    return this.#process.next();
  }

  /** Makes a healthy Job stuck. */
  expireJob(): Promise<ExpiredJob> {
    this.#process.send("expire");
    return this.#process.next();
  }

  /** Makes the Jobs of `expireJob` healthy again. */
  async restoreJobs(): Promise<void> {
    this.#process.send("restore");
    await this.#process.next();
  }

  /** Ends all watches so that they cannot resume. */
  async forceRelists(): Promise<void> {
    this.#process.send("relist");
    await this.#process.next();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process[Symbol.asyncDispose]();
    rmSync(this.#folder, { recursive: true });
  }
}
