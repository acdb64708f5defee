import type { Env, ExchangeRequest, ExchangeResponse, Random, Transport } from "../../../src/library/base/index.ts";
import {
  type ControllerStatus,
  type ManagedController,
  ControllerGroup,
  type ControllerGroupOptions,
} from "../../../src/library/controller/index.ts";
import { type Job, KubeClient, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { type Run, runs } from "./objects.ts";
import { type LogLine, recordingLog, RecordingMeter, RecordingTracer } from "./recording.ts";

export interface RigOptions extends Omit<ControllerGroupOptions, "controllers"> {
  /** Records spans. Defaults to false. */
  traced?: boolean;
  /** Always returns 0.5 by default. */
  random?: Random;
}

/** A group of controllers on an embedded cluster in virtual time. Records metrics, spans, log lines and requests. There is no resync by default. */
export class Rig implements AsyncDisposable {
  readonly clock: VirtualClock = new VirtualClock();
  readonly meter: RecordingMeter = new RecordingMeter();
  readonly tracer: RecordingTracer = new RecordingTracer();
  readonly lines: LogLine[] = [];
  readonly cluster: EmbeddedCluster;
  readonly env: Partial<Env>;
  readonly client: KubeClient;
  readonly stop: AbortController = new AbortController();
  readonly #requests: ExchangeRequest[] = [];
  readonly #options: RigOptions;
  #manager: ControllerGroup | undefined;
  #running: Promise<void> = Promise.resolve();

  private constructor(cluster: EmbeddedCluster, clock: VirtualClock, options: RigOptions) {
    this.cluster = cluster;
    this.clock = clock;
    this.#options = options;
    const log = recordingLog(this.lines);
    this.env = {
      clock,
      random: options.random ?? (() => 0.5),
      meter: this.meter,
      log,
      ...(options.traced && { tracer: this.tracer }),
    };
    this.client = new KubeClient({ transport: recordingRequests(cluster.transport(), this.#requests), env: this.env });
  }

  static async make(options: RigOptions = {}): Promise<Rig> {
    const clock = new VirtualClock();
    const cluster = await EmbeddedCluster.start({ clock });
    cluster.register({ ...runs, subresources: ["status"] });
    return new Rig(cluster, clock, options);
  }

  /** Starts a ControllerGroup and waits for its first reconciles. */
  async run(...controllers: ManagedController[]): Promise<void> {
    const { traced: _traced, random: _random, ...options } = this.#options;
    this.#manager = new ControllerGroup({ controllers, syncPeriod: 0, ...options });
    this.#running = this.#manager.run({ signal: this.stop.signal, client: this.client, env: this.env });
    this.#running.catch(() => {});
    await this.settle();
  }

  get manager(): ControllerGroup {
    if (!this.#manager) throw new Error("run a manager first");
    return this.#manager;
  }

  /** Settles like `ControllerGroup.run`. */
  get ended(): Promise<void> {
    return this.#running;
  }

  settle(advance = 0): Promise<void> {
    return this.cluster.settle({ advance });
  }

  /** Status of the first controller. */
  get status(): ControllerStatus {
    const [status] = this.manager.status().controllers;
    if (!status) throw new Error("there is no controller");
    return status;
  }

  createRun(
    name: string,
    more: { approved?: boolean; annotations?: Record<string, string>; finalizers?: string[] } = {},
  ): Run {
    const { approved = true, ...metadata } = more;
    return this.cluster.objects.create(runs, {
      metadata: { name, namespace: "shop", ...metadata },
      spec: { approved },
    });
  }

  jobs(): Job[] {
    return this.cluster.objects.list(resources.jobs);
  }

  /** Returns the requests since the last call, without watches. */
  takeRequests(): string[] {
    const taken = this.#requests.splice(0);
    return taken.filter(({ pool }) => pool !== "watches").map(({ method, path }) => `${method} ${path}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop.abort();
    const ended = Promise.allSettled([this.#running]);
    // Reconciles that never end are aborted after the shutdown timeouts.
    await this.clock.advance(60_000);
    await ended;
    await this.cluster[Symbol.asyncDispose]();
  }
}

function recordingRequests(transport: Transport, requests: ExchangeRequest[]): Transport {
  return {
    exchange(request: ExchangeRequest): Promise<ExchangeResponse> {
      requests.push(request);
      return transport.exchange(request);
    },
    close: () => transport.close(),
  };
}
