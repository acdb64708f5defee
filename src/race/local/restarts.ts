import { type Clock, type ExchangeRequest, sleep, type Transport } from "../../library/base/index.ts";
import { Api, isSuccess, type OutputLine, parsePath, pathOf, type StartedProgram, typeName } from "../trial/index.ts";
import type { Subprocess } from "./subprocess.ts";

/** How many times we restart the program in one run. */
const MAX_RESTARTS = 3;
/** Within this time of the first start, a restart is so cheap that we try one after any exit. */
const EARLY_MS = 5_000;
/** The pause before a restart, which lets the pod's mounted files catch up with the program's last writes. */
const PAUSE_MS = 200;

type Process = Pick<Subprocess, "ended" | "log" | "output" | typeof Symbol.asyncDispose>;

/**
 * Restarts a program that exits during startup, as the kubelet would.
 *
 * Some operators write their webhook certificate to a Secret, and then exit in order to load it. We restart if that may
 * help: the exit was early or clean, or the process wrote something new. Once the samples are about to be applied,
 * `stopRestarts` is called, and any exit ends the run.
 */
export class RestartingProgram implements StartedProgram {
  end: StartedProgram["end"];
  /** The program must send its requests through this. */
  readonly transport: Pick<Transport, "exchange"> = { exchange: (request) => this.#exchange(request) };
  readonly #upstream: Transport;
  readonly #clock: Clock;
  readonly #processes: Process[] = [];
  /**
   * The methods and paths of all accepted writes in this run. A process that only repeats them is making no progress.
   */
  readonly #writes: Set<string> = new Set();
  readonly #leases: Set<string> = new Set();
  #mayRestart = true;
  #isDisposed = false;

  constructor(upstream: Transport, clock: Clock) {
    this.#upstream = upstream;
    this.#clock = clock;
  }

  /** Starts the first process at once. Without `onRestart`, that is the only one. */
  async run(start: () => Process, onRestart: (() => void) | undefined): Promise<void> {
    const startedAt = this.#clock.monotonic();
    while (!this.#isDisposed) {
      const earlierWrites = this.#writes.size;
      const child = start();
      this.#processes.push(child);
      const end = await child.ended;
      const isEarly = this.#clock.monotonic() - startedAt < EARLY_MS;
      const mayHelp = isEarly || end.isSuccess || this.#writes.size > earlierWrites;
      if (!onRestart || !mayHelp || !this.#mayRestart || this.#processes.length > MAX_RESTARTS) {
        this.end = end;
        return;
      }
      onRestart();
      await child[Symbol.asyncDispose]();
      await this.#releaseLeases();
      await sleep(this.#clock, PAUSE_MS);
    }
  }

  stopRestarts(): void {
    this.#mayRestart = false;
  }

  log(): readonly string[] {
    return this.#processes.at(-1)?.log() ?? [];
  }

  output(): readonly OutputLine[] {
    return this.#processes.flatMap((child, index) => {
      const lines = child.output();
      const notice = { at: lines.at(-1)?.at ?? 0, text: "(the controller exited, and is being restarted)" };
      return index < this.#processes.length - 1 ? [...lines, notice] : lines;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stopRestarts();
    this.#isDisposed = true;
    await this.#processes.at(-1)?.[Symbol.asyncDispose]();
  }

  async #exchange(request: ExchangeRequest): ReturnType<Transport["exchange"]> {
    const response = await this.#upstream.exchange(request);
    const path = request.method !== "GET" && isSuccess(response) ? parsePath(request.path) : undefined;
    if (!path) return response;
    const target = pathOf(path, path.namespace, path.name);
    if (typeName(path) !== "leases.coordination.k8s.io") this.#writes.add(`${request.method} ${target}`);
    else if (path.name !== undefined) this.#leases.add(target);
    return response;
  }

  /** Deletes the Leases that the last process wrote, because the next one would otherwise wait for them to expire. */
  async #releaseLeases(): Promise<void> {
    const api = new Api(this.#upstream, this.#clock);
    await Promise.allSettled(Array.from(this.#leases, (path) => api.send("DELETE", path)));
    this.#leases.clear();
  }
}
