import { seededRandom } from "../../src/library/base/index.ts";
import { type Env, Manager } from "stalewatch";
import { jobRunner } from "../../examples/job-runner/job-runner.ts";
import { KillableTransport } from "./killable-transport.ts";
import type { Infrastructure } from "./infrastructure.ts";

export interface ProcessOptions {
  leaderElection?: true;
  /** Turns off the feature gate, so that only `LagGuard` protects from stale caches. */
  gateOff?: true;
  seed?: number;
  driftDefaultInterval?: string;
}

/** One process that runs the example controller. */
export class RunnerProcess {
  readonly transport: KillableTransport;
  /** Resolves with the error of `Manager.run`, if any. */
  readonly ended: Promise<unknown>;
  readonly #stop: AbortController = new AbortController();
  readonly #manager: Manager;

  constructor(infra: Infrastructure, { leaderElection, gateOff, seed = 1, driftDefaultInterval }: ProcessOptions = {}) {
    const transport = new KillableTransport(infra.cluster.transport(), () => this.#stop.abort());
    const env: Partial<Env> = { clock: infra.clock, random: seededRandom(seed) };
    this.transport = transport;
    this.#manager = new Manager({
      controllers: [jobRunner({ driftDefaultInterval })],
      cluster: { ...infra.cluster.connect(), transport },
      syncPeriod: "2m",
      env,
      ...(leaderElection && {
        leaderElection: { lease: { namespace: "default", name: "job-runner" } },
      }),
      ...(gateOff && { featureGates: "StaleControllerConsistencyTerraformRun=false" }),
    });
    this.ended = this.#manager.run({ signal: this.#stop.signal }).catch((error: unknown) => error);
  }

  get isReconciling(): boolean {
    return this.#manager.status().state === "running";
  }

  /** Acts like SIGTERM. */
  stop(): Promise<unknown> {
    this.#stop.abort();
    return this.ended;
  }

  /** Acts like SIGKILL. */
  kill(): Promise<unknown> {
    this.transport.kill();
    return this.ended;
  }
}
