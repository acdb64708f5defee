import { Daemon, type DaemonOptions, freePort, requireTool } from "../../../real/harness/index.ts";

const FIRST_BACKOFF_SECONDS = 10;
const MAX_BACKOFF_SECONDS = 300;

/** A process of widget-operator that restarts like a container: immediately the first time, then with the kubelet's backoff. */
export class Replica implements AsyncDisposable {
  readonly pod: string;
  readonly address: string;
  #restarts = 0;
  readonly #options: DaemonOptions;
  readonly #timer: NodeJS.Timeout;
  #daemon: Daemon;
  #secondsToWait = 0;

  private constructor(address: string, options: DaemonOptions) {
    this.pod = options.name;
    this.address = address;
    this.#options = options;
    this.#daemon = new Daemon(options);
    this.#timer = setInterval(() => this.#restartIfDue(), 1_000);
  }

  static async start(deployment: string, args: readonly string[], directory: string): Promise<Replica> {
    const port = await freePort();
    const address = `127.0.0.1:${port}`;
    const name = `${deployment}-7c9d5b6f84-${port}`;
    const command = requireTool("widget-operator");
    const replica = new Replica(address, { name, command, directory, args: [...args, `--metrics=${address}`] });
    await replica.#daemon.whenReady(async () => (await fetch(`http://${address}/metrics`)).ok);
    return replica;
  }

  kill(): Promise<void> {
    return this.#daemon.kill();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    await this.kill();
  }

  #restartIfDue(): void {
    if (this.#daemon.running) return;
    this.#secondsToWait -= 1;
    if (this.#secondsToWait > 0) return;
    this.#daemon = new Daemon(this.#options);
    this.#secondsToWait = Math.min(FIRST_BACKOFF_SECONDS * 2 ** this.#restarts, MAX_BACKOFF_SECONDS);
    this.#restarts += 1;
  }
}
