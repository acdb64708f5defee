import { type Clock, type ExchangeRequest, sleep, type Transport } from "../../library/base/index.ts";
import { Api, isSuccess, type OutputLine, parsePath, pathOf, type StartedProgram, typeName } from "../trial/index.ts";
import type { Subprocess } from "./subprocess.ts";

const MAX_RESTARTS = 3;
/** Until then, another start costs so little that it needs no reason. */
const EARLY_MS = 5_000;
/** Lets the files of the pod follow what the program has written last. */
const PAUSE_MS = 200;

type Process = Pick<Subprocess, "ended" | "log" | "output" | typeof Symbol.asyncDispose>;

/** Starts a program again that exits before the samples, as the kubelet would. Some exit to load their certificate. */
export class RestartingProgram implements StartedProgram {
  end: StartedProgram["end"];
  /** The program must send its requests through this. */
  readonly transport: Pick<Transport, "exchange"> = { exchange: (request) => this.#exchange(request) };
  readonly #upstream: Transport;
  readonly #clock: Clock;
  readonly #processes: Process[] = [];
  /** The methods and paths of the accepted writes. A program that only repeats them gets no further. */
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

  /** Otherwise the next process would wait in each run until the Lease of the last one expires. */
  async #releaseLeases(): Promise<void> {
    const api = new Api(this.#upstream, this.#clock);
    await Promise.allSettled(Array.from(this.#leases, (path) => api.send("DELETE", path)));
    this.#leases.clear();
  }
}
