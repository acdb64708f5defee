import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Daemon, freePort } from "./daemon.ts";
import { packedProduct } from "./packed-product.ts";

export interface SidecarOptions {
  kubeconfig: string;
  args?: readonly string[];
  env?: Readonly<Record<string, string>>;
  /** Path of stalewatch.js. Defaults to that of the packed product. */
  bin?: string;
}

export interface Page {
  status: number;
  body: string;
}

/** Runs `stalewatch run` as a process. */
export class Sidecar implements AsyncDisposable {
  readonly metricsAddress: string;
  /** URLs of the listeners, without paths. */
  readonly urls: { readonly metrics: string; readonly health: string; readonly status: string };
  readonly #daemon: Daemon;
  readonly #directory: string;

  private constructor(daemon: Daemon, directory: string, ports: readonly [number, number, number]) {
    this.#daemon = daemon;
    this.#directory = directory;
    this.metricsAddress = `127.0.0.1:${ports[0]}`;
    const [metrics, health, status] = ports.map((port) => `http://127.0.0.1:${port}`) as [string, string, string];
    this.urls = { metrics, health, status };
  }

  /** Resolves when the sidecar listens. Its caches may not have synced yet. */
  static async start(options: SidecarOptions): Promise<Sidecar> {
    const directory = mkdtempSync(join(tmpdir(), "stalewatch-sidecar-"));
    const ports = [await freePort(), await freePort(), await freePort()] as const;
    const daemon = new Daemon({
      name: "stalewatch",
      command: process.execPath,
      directory,
      ...(options.env ? { env: options.env } : {}),
      args: [
        options.bin ?? packedProduct().bin,
        "run",
        `--kubeconfig=${options.kubeconfig}`,
        `--metrics-bind-address=127.0.0.1:${ports[0]}`,
        `--health-probe-bind-address=127.0.0.1:${ports[1]}`,
        `--status-bind-address=127.0.0.1:${ports[2]}`,
        ...(options.args ?? []),
      ],
    });
    const sidecar = new Sidecar(daemon, directory, ports);
    await daemon.whenReady(async () => (await sidecar.healthz()).status === 200, 90_000);
    return sidecar;
  }

  get running(): boolean {
    return this.#daemon.running;
  }

  get pid(): number {
    return this.#daemon.pid;
  }

  /** Standard output and standard error. */
  get log(): string {
    return readFileSync(this.#daemon.log, "utf8");
  }

  healthz(): Promise<Page> {
    return page(`${this.urls.health}/healthz`);
  }

  readyz(): Promise<Page> {
    return page(`${this.urls.health}/readyz?verbose`);
  }

  async metrics(): Promise<string> {
    return (await page(`${this.urls.metrics}/metrics`)).body;
  }

  async api<T>(name: string): Promise<T> {
    const { status, body } = await page(`${this.urls.status}/api/v1/${name}`);
    if (status !== 200) throw new Error(`/api/v1/${name}: ${status} ${body}`);
    return JSON.parse(body) as T;
  }

  /** Sends SIGTERM and returns the exit code. */
  async stop(): Promise<number | null> {
    await this.#daemon.kill("SIGTERM");
    return this.#daemon.exitCode;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** Returns the value of the only sample with this name and at least these labels. Throws if there is none, or more than one. */
export function sampleOf(page: string, name: string, labels: Readonly<Record<string, string>> = {}): number {
  const values = samplesOf(page, name, labels);
  if (values.length === 1) return values[0] as number;
  throw new Error(`expected one sample of ${name}${JSON.stringify(labels)}, got ${values.length}`);
}

export function samplesOf(page: string, name: string, labels: Readonly<Record<string, string>> = {}): number[] {
  const wanted = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
  return page
    .split("\n")
    .filter((line) => new RegExp(`^${name}[{ ]`).test(line) && wanted.every((pair) => line.includes(pair)))
    .map((line) => Number(line.slice(line.lastIndexOf(" ") + 1)));
}

async function page(url: string): Promise<Page> {
  const response = await fetch(url);
  return { status: response.status, body: await response.text() };
}
