// Runs the blocks of docs/prometheus.md as printed, but with free ports.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { parse, stringify } from "yaml";
import { codeBlocks, read, root } from "../../docs/markdown.ts";
import { Daemon, freePort, requireTool } from "../../real/harness/index.ts";
import { queryPrometheus, type Sample } from "../../real/harness/prometheus.ts";

const BLOCKS = codeBlocks(read("docs/prometheus.md"));

export class PrometheusGuide implements AsyncDisposable {
  readonly #parent = mkdtempSync(join(tmpdir(), "stalewatch-guide-"));
  readonly #folder = join(this.#parent, "monitoring");
  readonly #daemons: Daemon[] = [];
  readonly #ports: Readonly<Record<string, number>>;
  #prometheus: Daemon;
  readonly #webhook: Daemon;

  private constructor(ports: Readonly<Record<string, number>>) {
    this.#ports = ports;
    mkdirSync(this.#folder);
    symlinkSync(root, join(this.#parent, "stalewatch"));
    symlinkSync(requireTool("prometheus"), join(this.#parent, "prometheus"));
    symlinkSync(requireTool("prometheus-alertmanager"), join(this.#parent, "alertmanager"));
    this.#save("prometheus.yml");
    this.#prometheus = this.#start("prometheus");
    this.#start("alertmanager");
    this.#webhook = this.#start("node");
  }

  /** Follows steps 2 and 3, with the ports that the demo has printed. */
  static async start(sidecar: number, controller: number): Promise<PrometheusGuide> {
    const free = { 9090: await freePort(), 9093: await freePort(), 5001: await freePort() };
    return new PrometheusGuide({ ...free, METRICS_PORT: sidecar, CONTROLLER_PORT: controller, 8443: controller });
  }

  query(expression: string): Promise<Sample[]> {
    return queryPrometheus(`http://127.0.0.1:${this.#ports["9090"]}`, expression);
  }

  notifications(): string {
    return readFileSync(this.#webhook.log, "utf8");
  }

  /** Follows step 5, with the controller of the demo as the reader's own. */
  async keepOnlyController(): Promise<void> {
    const path = join(this.#folder, "prometheus.yml");
    const replacements = parse(this.#withPorts(BLOCKS.find(({ text }) => text.startsWith("scrape_configs:")).text));
    writeFileSync(path, stringify({ ...parse(readFileSync(path, "utf8")), ...replacements }));
    this.#save("test.rules.yml");
    const print = BLOCKS.find(({ text }) => text.includes("--controller-only"));
    execFileSync("sh", ["-ec", print.text], { cwd: this.#folder, env: this.#environment() });
    await this.#prometheus.kill("SIGTERM");
    this.#prometheus = this.#start("prometheus");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const daemon of this.#daemons) await daemon.kill();
    rmSync(this.#parent, { recursive: true });
  }

  #save(name: string): void {
    writeFileSync(join(this.#folder, name), this.#withPorts(BLOCKS.find(({ file }) => file === name).text));
  }

  /** Runs the block that ends with this program. */
  #start(program: string): Daemon {
    const start = new RegExp(`^${program} `, "m");
    const block = BLOCKS.find(({ language, text }) => language === "sh" && start.test(text));
    const script = this.#withPorts(block.text).replace(start, "exec $&");
    const env = this.#environment();
    const daemon = new Daemon({ name: program, command: "sh", args: ["-ec", script], directory: this.#folder, env });
    this.#daemons.push(daemon);
    return daemon;
  }

  #environment(): Record<string, string> {
    return { PATH: [this.#parent, dirname(process.execPath), process.env["PATH"]].join(delimiter) };
  }

  #withPorts(text: string): string {
    return text.replaceAll(/\b(?:\d{4}|[A-Z]+_PORT)\b/g, (port) => String(this.#ports[port] ?? port));
  }
}
