import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Daemon, freePort } from "./daemon.ts";
import type { Sample } from "./prometheus.ts";
import { requireTool } from "./suites.ts";

/** A sample to store. "stale" ends its series. */
export interface Point {
  readonly labels: Readonly<Record<string, string>>;
  readonly atSeconds: number;
  readonly value: number | "stale";
}

/** A VictoriaMetrics server that responds with all that was written before, and its vmalert. */
export class VictoriaMetrics implements AsyncDisposable {
  readonly url: string;
  readonly #directory: string = mkdtempSync(join(tmpdir(), "stalewatch-victoria-"));
  readonly #daemon: Daemon;
  #writes = 0;

  private constructor(address: string) {
    this.url = `http://${address}`;
    this.#daemon = this.#run("victoria-metrics", [
      `-httpListenAddr=${address}`,
      "-storageDataPath=data",
      "-memory.allowedBytes=300MB",
      "-search.disableCache",
      "-search.maxQueueDuration=1m",
    ]);
  }

  static async start(): Promise<VictoriaMetrics> {
    const server = new VictoriaMetrics(`127.0.0.1:${await freePort()}`);
    await server.#daemon.whenReady(async () => (await fetch(`${server.url}/health`)).ok);
    return server;
  }

  /** Starts vmalert with a rule file. Throws with its log if it refuses the file. */
  async startVmalert(rules: object, alertmanagerUrl: string, flags: readonly string[] = []): Promise<Daemon> {
    const address = `127.0.0.1:${await freePort()}`;
    writeFileSync(join(this.#directory, "rules.yml"), JSON.stringify(rules));
    const vmalert = this.#run("vmalert", [
      `-httpListenAddr=${address}`,
      "-rule=rules.yml",
      "-evaluationInterval=5s",
      `-datasource.url=${this.url}`,
      `-remoteWrite.url=${this.url}`,
      `-notifier.url=${alertmanagerUrl}`,
      ...flags,
    ]);
    await vmalert.whenReady(async () => (await fetch(`http://${address}/health`)).ok);
    return vmalert;
  }

  /** Uses remote write, the only format that has stale markers. */
  async write(points: readonly Point[]): Promise<void> {
    for (let from = 0; from < points.length; from += 20_000) {
      const body = snappy(Buffer.concat(points.slice(from, from + 20_000).map(timeSeries)));
      const response = await fetch(`${this.url}/api/v1/write`, { method: "POST", body });
      if (!response.ok) throw new Error(await response.text());
    }
    await (await fetch(`${this.url}/internal/force_flush`)).text();
    this.#writes++;
  }

  /** Runs an instant query as vmalert does. Throws with the message of the server if it is invalid. */
  async query(query: string, atSeconds: number): Promise<Sample[]> {
    // The server remembers for some seconds which series a filter matches. A new filter that matches all finds new series at once.
    const filter = `{write!="${this.#writes}"}`;
    const body = new URLSearchParams({ query, time: `${atSeconds}`, step: "5m", "extra_filters[]": filter });
    const response = await fetch(`${this.url}/api/v1/query`, { method: "POST", body });
    const reply = (await response.json()) as { data?: { result: Sample[] }; error?: string };
    if (reply.data === undefined) throw new Error(reply.error);
    return reply.data.result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #run(name: "victoria-metrics" | "vmalert", args: readonly string[]): Daemon {
    return new Daemon({ name, command: requireTool(name), directory: this.#directory, args });
  }
}

const STALE_NAN = 0x7ff0000000000002n;

/** One entry of a WriteRequest in protobuf. */
function timeSeries({ labels, atSeconds, value }: Point): Buffer {
  const double = Buffer.alloc(8);
  if (value === "stale") double.writeBigUInt64LE(STALE_NAN);
  else double.writeDoubleLE(value);
  const pairs = Object.entries(labels)
    .filter(([, text]) => text !== "")
    .map(([name, text]) => field(1, field(1, Buffer.from(name)), field(2, Buffer.from(text))));
  return field(1, ...pairs, field(2, Buffer.of(0x09), double, Buffer.of(0x10), varint(atSeconds * 1_000)));
}

function field(number: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  return Buffer.concat([Buffer.of((number << 3) | 2), varint(content.length), content]);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Buffer.from([...bytes, rest]);
}

/** A block with one literal, which compresses nothing. */
function snappy(data: Buffer): Uint8Array<ArrayBuffer> {
  const tag = Buffer.of(63 << 2, 0, 0, 0, 0);
  tag.writeUInt32LE(data.length - 1, 1);
  return new Uint8Array(Buffer.concat([varint(data.length), tag, data]));
}
