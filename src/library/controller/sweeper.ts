import { type Env, errorFields, FieldsLog, inSpan, pause, spanFields } from "../base/index.ts";
import { spanError } from "../kube/index.ts";
import type { SweepContext } from "./api.ts";
import { Rejections } from "./reconcile/rejections.ts";

export interface SweeperOptions {
  readonly controller: string;
  readonly sweep: (context: SweepContext) => Promise<void> | void;
  readonly periodMs: number;
  readonly access: Pick<SweepContext, "cached" | "live" | "write">;
  readonly caughtUp: (signal: AbortSignal) => Promise<boolean>;
  readonly env: Env;
}

/** Calls a controller's sweep function once per period, varied by ±10 % so that controllers do not all sweep at the same time. */
export class Sweeper {
  readonly #options: SweeperOptions;
  readonly #stop: AbortController = new AbortController();
  #sweeping = false;

  constructor(options: SweeperOptions) {
    this.#options = options;
  }

  get sweeping(): boolean {
    return this.#sweeping;
  }

  /** Sweeps until `stop` is called, then resolves after the last sweep. `signal` aborts a sweep in progress. */
  async run(signal: AbortSignal): Promise<void> {
    const { periodMs, env } = this.#options;
    while (await pause(env.clock, periodMs * (0.9 + 0.2 * env.random()), this.#stop.signal)) await this.#sweep(signal);
  }

  stop(): void {
    this.#stop.abort();
  }

  async #sweep(signal: AbortSignal): Promise<void> {
    const { controller, sweep, access, env } = this.#options;
    const span = env.tracer.startSpan(`${controller} sweep`);
    const rejections = new Rejections();
    const log = new FieldsLog(env.log, { controller, ...spanFields(span.context) }, (value) =>
      rejections.redact(value),
    );
    this.#sweeping = true;
    try {
      const caughtUp = (): Promise<boolean> => this.#options.caughtUp(signal);
      await inSpan(span, async () => sweep({ ...access, caughtUp, now: () => env.clock.now(), signal, span, log }));
    } catch (error) {
      span.fail(spanError(error));
      log.error("Sweep failed", errorFields(error));
    } finally {
      this.#sweeping = false;
      span.end();
    }
  }
}
