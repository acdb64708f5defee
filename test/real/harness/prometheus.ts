import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Daemon, freePort } from "./daemon.ts";
import { requireTool } from "./suites.ts";

export interface PrometheusOptions {
  /** HOST:PORT of each target. Scraped every second. */
  targets?: readonly string[];
  /** Labels that Prometheus adds to all samples, as service discovery does in a cluster. */
  labels?: Readonly<Record<string, string>>;
  /** File with the token to send. Then the targets use HTTPS with any certificate. */
  tokenFile?: string;
  /** Defaults to Prometheus 2. */
  tool?: "prometheus" | "prometheus-3";
  /** Starts Prometheus 3, which then stores only the native form of histograms that have one. */
  nativeHistograms?: boolean;
  /** The content of a rule file. */
  rules?: object;
  /** Replaces sections of the configuration. */
  config?: object;
  args?: readonly string[];
}

export interface Sample {
  metric: Record<string, string>;
  /** Seconds since the epoch, and the value as text. */
  value: [number, string];
}

/** A Prometheus server. */
export class Prometheus implements AsyncDisposable {
  readonly url: string;
  readonly #daemon: Daemon;
  readonly #directory: string;

  private constructor(daemon: Daemon, directory: string, url: string) {
    this.#daemon = daemon;
    this.#directory = directory;
    this.url = url;
  }

  static async start(options: PrometheusOptions): Promise<Prometheus> {
    const directory = mkdtempSync(join(tmpdir(), "stalewatch-prometheus-"));
    const address = `127.0.0.1:${await freePort()}`;
    const config = {
      global: { scrape_interval: "1s", evaluation_interval: "1s" },
      rule_files: options.rules ? ["rules.yml"] : [],
      scrape_configs: [
        {
          job_name: "stalewatch",
          ...(options.nativeHistograms && { scrape_native_histograms: true }),
          static_configs: [{ targets: options.targets, labels: options.labels }],
          ...(options.tokenFile === undefined ? {} : securely(options.tokenFile)),
        },
      ],
      ...options.config,
    };
    writeFileSync(join(directory, "rules.yml"), JSON.stringify(options.rules ?? {}));
    writeFileSync(join(directory, "prometheus.yml"), JSON.stringify(config)); // YAML is a superset of JSON
    const daemon = new Daemon({
      name: "prometheus",
      command: requireTool(options.nativeHistograms ? "prometheus-3" : (options.tool ?? "prometheus")),
      directory,
      args: [
        `--config.file=${join(directory, "prometheus.yml")}`,
        `--storage.${options.args?.includes("--enable-feature=agent") ? "agent" : "tsdb"}.path=data`,
        `--web.listen-address=${address}`,
        ...(options.args ?? []),
      ],
    });
    const prometheus = new Prometheus(daemon, directory, `http://${address}`);
    await daemon.whenReady(async () => (await fetch(`${prometheus.url}/-/ready`)).ok);
    return prometheus;
  }

  query(expression: string): Promise<Sample[]> {
    return queryPrometheus(this.url, expression);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** Runs an instant query. Throws with the message of Prometheus if it is invalid. */
export async function queryPrometheus(url: string, expression: string): Promise<Sample[]> {
  const response = await fetch(`${url}/api/v1/query?query=${encodeURIComponent(expression)}`);
  const reply = (await response.json()) as { data?: { result: Sample[] }; error?: string };
  if (reply.data === undefined) throw new Error(`${reply.error}: ${expression}`);
  return reply.data.result;
}

/** The configuration in docs/install.md. */
function securely(tokenFile: string): object {
  return {
    scheme: "https",
    authorization: { credentials_file: tokenFile },
    tls_config: { insecure_skip_verify: true },
  };
}

/** Returns the output of `promtool check metrics`. Empty if there are no problems. */
export function lintMetrics(page: string): string {
  const { status, stdout, stderr } = spawnSync(requireTool("promtool"), ["check", "metrics"], { input: page });
  const said = `${String(stdout)}${String(stderr)}`.trim();
  return status === 0 ? said : said || `promtool exited with ${status}`;
}
