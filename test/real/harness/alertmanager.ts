import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Daemon, freePort } from "./daemon.ts";
import { requireTool } from "./suites.ts";

/** An Alertmanager without peers. */
export class Alertmanager implements AsyncDisposable {
  readonly url: string;
  readonly #daemon: Daemon;
  readonly #directory: string = mkdtempSync(join(tmpdir(), "stalewatch-alertmanager-"));

  private constructor(config: object, address: string) {
    writeFileSync(join(this.#directory, "config.yaml"), JSON.stringify(config));
    this.url = `http://${address}`;
    this.#daemon = new Daemon({
      name: "alertmanager",
      command: requireTool("prometheus-alertmanager"),
      directory: this.#directory,
      args: [
        "--config.file=config.yaml",
        "--storage.path=data",
        "--cluster.listen-address=",
        `--web.listen-address=${address}`,
      ],
    });
  }

  static async start(config: object): Promise<Alertmanager> {
    const alertmanager = new Alertmanager(config, `127.0.0.1:${await freePort()}`);
    await alertmanager.#daemon.whenReady(async () => (await fetch(`${alertmanager.url}/-/ready`)).ok);
    return alertmanager;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
