import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { type Notification, startReceivers } from "../../../real/alerts/receivers.ts";
import {
  type ClusterAccess,
  Daemon,
  packedProduct,
  persistently,
  Prometheus,
  requireTool,
  usageOf,
  WITH_PACKED_LIBRARY,
} from "../../../real/harness/index.ts";

export const MINUTE_MS = 60_000;
export const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

export function versionOfWidgets(name: string, served: boolean = true): object {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  return { name, served, storage: name === "v2", schema };
}

/** The programs read v1. The tests write v2, which is the stored version. */
export async function installWidgets({ raw }: ClusterAccess, group: string): Promise<void> {
  const names = { kind: "Widget", plural: "widgets" };
  const spec = { group, names, scope: "Namespaced", versions: [versionOfWidgets("v1"), versionOfWidgets("v2")] };
  await raw.post(CRDS, { metadata: { name: `widgets.${group}` }, spec });
}

export interface ProgramOptions {
  readonly cluster: ClusterAccess;
  /** Its scrape job and its namespace. */
  readonly name: string;
  readonly group: string;
  readonly port: number;
  /** The first one is `--mode`. */
  readonly flags: readonly string[];
}

/** One process of a widget-operator, in Go or in TypeScript. */
export class Program implements AsyncDisposable {
  readonly options: ProgramOptions;
  #daemon: Daemon | undefined;

  constructor(options: ProgramOptions) {
    this.options = options;
  }

  get log(): string {
    return this.#daemon ? readFileSync(this.#daemon.log, "utf8") : "";
  }

  get widgets(): string {
    return `/apis/${this.options.group}/v2/namespaces/${this.options.name}/widgets`;
  }

  async install(): Promise<void> {
    const { cluster, name } = this.options;
    await persistently(() => cluster.raw.post("/api/v1/namespaces", { metadata: { name } }));
    await this.create("first");
  }

  /** Also restarts it. */
  async start(kubeconfig: string): Promise<void> {
    await this.#daemon?.kill();
    const { cluster, name, group, port, flags } = this.options;
    const isGo = /plain|default/.test(flags[0] ?? "");
    const file = flags.includes("--twin") ? "twin-operator.ts" : "widget-operator.ts";
    const script = isGo ? [] : [WITH_PACKED_LIBRARY, join(import.meta.dirname, file)];
    this.#daemon = new Daemon({
      name: `${name}-${port}`,
      directory: cluster.directory,
      command: isGo ? requireTool("widget-operator") : process.execPath,
      args: [...script, ...flags, `--group=${group}`, `--namespace=${name}`, `--metrics=127.0.0.1:${port}`],
      env: { KUBECONFIG: kubeconfig },
    });
    await this.#daemon.whenReady(async () => (await this.metrics()) !== "", 5 * MINUTE_MS);
  }

  async metrics(): Promise<string> {
    return (
      await fetch(`http://127.0.0.1:${this.options.port}/metrics`, { signal: AbortSignal.timeout(MINUTE_MS) })
    ).text();
  }

  create(name: string, fields: object = {}): Promise<void> {
    const { cluster, group } = this.options;
    const widget = { apiVersion: `${group}/v2`, kind: "Widget", metadata: { name }, ...fields };
    return persistently(() => cluster.raw.post(this.widgets, widget));
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#daemon) process.kill(this.#daemon.pid, signal);
  }

  get peakBytes(): number {
    return this.#daemon ? usageOf(this.#daemon.pid).maximumResidentBytes : 0;
  }

  get cpuSeconds(): number {
    return this.#daemon ? usageOf(this.#daemon.pid).cpuSeconds : 0;
  }

  hasSeen(name: string): boolean {
    return this.log.includes(`reconciled ${name}\n`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon?.kill();
  }
}

export interface Monitoring {
  readonly prometheus: Prometheus;
  readonly notifications: readonly Notification[];
}

function shipped(file: string): { receivers: object[] } {
  return parse(readFileSync(join(packedProduct().project, "node_modules/stalewatch/alerts", file), "utf8"));
}

/** Starts Prometheus and Alertmanager with the shipped files, and intervals of 30 s. */
export async function monitor(stack: AsyncDisposableStack, programs: readonly Program[]): Promise<Monitoring> {
  const { alertmanager, notifications } = stack.use(await startReceivers(shipped("alertmanager.yaml")));
  const targets = programs.map(({ options: { name, port } }) => ({
    targets: [`127.0.0.1:${port}`],
    labels: { job: name, namespace: name },
  }));
  const config = {
    global: { scrape_interval: "30s", scrape_timeout: "30s", evaluation_interval: "30s" },
    scrape_configs: [{ job_name: "programs", static_configs: targets }],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [new URL(alertmanager.url).host] }] }] },
  };
  const prometheus = stack.use(await Prometheus.start({ rules: shipped("controller.rules.yaml"), config }));
  console.log(`Prometheus: ${prometheus.url}`);
  return { prometheus, notifications };
}
