import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type ClusterAccess, Daemon, requireTool, WITH_PACKED_LIBRARY } from "../../../real/harness/index.ts";

export interface Terms {
  /** Namespace of the Lease and the ConfigMap. */
  readonly namespace: string;
  readonly name: string;
  readonly leaseDurationMs: number;
  readonly renewDeadlineMs: number;
  readonly retryPeriodMs: number;
}

/** An event that a candidate reported. `at` is wall time in milliseconds. */
export interface Report {
  readonly at: number;
  readonly what: string;
}

/** A process that runs for election, with our code or with client-go. */
export class Candidate implements AsyncDisposable {
  readonly identity: string;
  readonly #daemon: Daemon;

  private constructor(identity: string, daemon: Daemon) {
    this.identity = identity;
    this.#daemon = daemon;
  }

  /** `server` can be that of a `Cable`. */
  static ours(access: ClusterAccess, terms: Terms, identity: string, server: string = access.server): Candidate {
    const task = { ...terms, identity, kubeconfig: access.kubeconfig({ server }) };
    const args = [WITH_PACKED_LIBRARY, fileURLToPath(new URL("./elector.ts", import.meta.url)), JSON.stringify(task)];
    const { directory } = access;
    return new Candidate(identity, new Daemon({ name: identity, command: process.execPath, args, directory }));
  }

  static clientGo(access: ClusterAccess, terms: Terms, identity: string): Candidate {
    const args = Object.entries({
      kubeconfig: access.kubeconfig(),
      namespace: terms.namespace,
      name: terms.name,
      identity,
      "lease-duration": `${terms.leaseDurationMs}ms`,
      "renew-deadline": `${terms.renewDeadlineMs}ms`,
      "retry-period": `${terms.retryPeriodMs}ms`,
    }).map(([flag, value]) => `--${flag}=${value}`);
    const { directory } = access;
    return new Candidate(identity, new Daemon({ name: identity, command: requireTool("elector"), args, directory }));
  }

  get running(): boolean {
    return this.#daemon.running;
  }

  get exitCode(): number | null {
    return this.#daemon.exitCode;
  }

  /** Returns the events that our candidate has reported so far. */
  reports(what?: string): Report[] {
    const lines = readFileSync(this.#daemon.log, "utf8").split("\n").slice(0, -1);
    const sayings = lines.filter((line) => line.startsWith("{")).map((line) => JSON.parse(line) as Report);
    return sayings.filter((saying) => what === undefined || saying.what === what);
  }

  /** Waits until our candidate has loaded its modules and runs for election. */
  whenStarted(): Promise<void> {
    return this.#daemon.whenReady(() => Promise.resolve(this.reports("started").length > 0));
  }

  get log(): string {
    return readFileSync(this.#daemon.log, "utf8");
  }

  signal(signal: "SIGSTOP" | "SIGCONT"): void {
    process.kill(this.#daemon.pid, signal);
  }

  kill(): Promise<void> {
    return this.#daemon.kill("SIGKILL");
  }

  /** Resolves when the process has exited. */
  stop(): Promise<void> {
    return this.#daemon.kill("SIGTERM");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
  }
}
