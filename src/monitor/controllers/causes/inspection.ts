import type { ContainerLog, NoLog } from "../../findings/index.ts";
import type { ProgramLog } from "../../logs/index.ts";
import type { ProgramMetrics } from "./program-metrics.ts";

type LogReader = (namespace: string, log: ContainerLog) => Promise<ProgramLog | NoLog>;

const MAX_LOGS = 20;

/** The logs and metrics of programs, which only a command reads. It notes which logs an answer needs, and has them for the next one. */
export class Inspection {
  /** The rows that are inspected even without a finding. */
  named: ReadonlySet<string> = new Set();
  /** A text says why they were not read. */
  metrics: ProgramMetrics | string | undefined;
  readonly #wanted: Map<string, readonly [string, ContainerLog]> = new Map();
  readonly #logs: Map<string, ProgramLog | NoLog> = new Map();
  #hasRead = false;

  /** Undefined unless `readLogs` was called. */
  logOf(namespace: string, log: ContainerLog): ProgramLog | NoLog | undefined {
    const key = JSON.stringify([namespace, log]);
    if (this.#hasRead) return this.#logs.get(key) ?? "Skipped";
    if (this.#wanted.size < MAX_LOGS) this.#wanted.set(key, [namespace, log]);
    return undefined;
  }

  async readLogs(read: LogReader): Promise<void> {
    await Promise.all(
      Array.from(this.#wanted, async ([key, [namespace, log]]) => this.#logs.set(key, await read(namespace, log))),
    );
    this.#hasRead = true;
  }
}
