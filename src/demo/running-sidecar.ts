import { Sidecar, type SidecarOptions } from "../sidecar/index.ts";

export type SidecarUrls = Readonly<Record<"metrics" | "health" | "status", string>>;

const FREE_PORT = "http://127.0.0.1:0";

/** The sidecar of the demo. It keeps its addresses over a restart, so that an open page follows it. */
export class RunningSidecar {
  readonly #failed: AbortController = new AbortController();
  #urls: SidecarUrls = { metrics: FREE_PORT, health: FREE_PORT, status: FREE_PORT };
  #stopped: AbortController | undefined;
  #running: Promise<void> | undefined;
  readonly #program: string;

  /** `program` is how the reader starts Stalewatch in a shell. */
  constructor(program: string) {
    this.#program = program;
  }

  /** Aborts if the sidecar fails. */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  /** Replaces the sidecar that runs. */
  async start(options: Omit<SidecarOptions, `${string}BindAddress`>): Promise<SidecarUrls> {
    await this.stop();
    const sidecar = new Sidecar(
      {
        ...options,
        metricsBindAddress: new URL(this.#urls.metrics).host,
        healthProbeBindAddress: new URL(this.#urls.health).host,
        statusBindAddress: new URL(this.#urls.status).host,
      },
      this.#program,
    );
    this.#stopped = new AbortController();
    this.#running = sidecar.run({ signal: this.#stopped.signal }).catch((error: unknown) => this.#failed.abort(error));
    const { metrics = "", health = "", status = "" } = await sidecar.whenListening();
    return (this.#urls = { metrics, health, status });
  }

  async stop(): Promise<void> {
    this.#stopped?.abort();
    await this.#running;
  }
}
