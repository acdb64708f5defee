import { readdirSync, readFileSync } from "node:fs";
import { get } from "node:http";
import { samplesOf } from "../../test/real/harness/sidecar.ts";

/** A process that watches the cluster. */
export interface Exporter {
  readonly pid: number;
  /** URL of its metrics about the cluster. */
  readonly page: string;
  /** URL of its metrics about itself. */
  readonly telemetryPage: string;
  /** URLs of its liveness and readiness probes. */
  readonly probes: readonly string[];
}

/** What Prometheus 3 sends by default. */
const SCRAPE_HEADERS: Readonly<Record<string, string>> = {
  accept: [
    "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.6",
    "application/openmetrics-text;version=0.0.1;q=0.5",
    "text/plain;version=1.0.0;escaping=allow-utf-8;q=0.4",
    "text/plain;version=0.0.4;q=0.3",
    "*/*;q=0.2",
  ].join(","),
  "accept-encoding": "gzip",
};

/** Returns the milliseconds from the request to the last byte. */
export function scrape({ page }: Exporter): Promise<number> {
  const start = performance.now();
  return new Promise((resolve, reject) => {
    get(page, { headers: SCRAPE_HEADERS }, (response) => {
      if (response.statusCode !== 200) reject(new Error(`${page} responded with ${response.statusCode}`));
      response.resume().once("end", () => resolve(performance.now() - start));
    }).once("error", reject);
  });
}

/** Like the kubelet, it opens a connection for each probe. */
export function probe(url: string): Promise<void> {
  return new Promise((resolve, reject) => {
    get(url, { agent: false, headers: { "user-agent": "kube-probe/1.34", accept: "*/*" } }, (response) => {
      if (response.statusCode !== 200) reject(new Error(`${url} responded with ${response.statusCode}`));
      response.resume().once("end", resolve);
    }).once("error", reject);
  });
}

/** The scheduler counts nanoseconds per thread, while `usageOf` has steps of 10 ms. Node and Go keep their threads. */
export function cpuMsOf({ pid }: Exporter): number {
  return sumOverThreads(pid, "schedstat", /^(\d+)/) / 1e6;
}

/** Counts how often any of its threads has gone to sleep. */
export function wakeUpsOf({ pid }: Exporter): number {
  return sumOverThreads(pid, "status", /^voluntary_ctxt_switches:\s+(\d+)/m);
}

/** Counts the garbage collections of its whole heap. Go has no others. */
export async function fullCollectionsOf({ telemetryPage }: Exporter): Promise<number> {
  const text = await (await fetch(telemetryPage)).text();
  const ofNode = samplesOf(text, "nodejs_gc_duration_seconds_count", { kind: "major" });
  return ofNode[0] ?? samplesOf(text, "go_gc_duration_seconds_count")[0] ?? 0;
}

function sumOverThreads(pid: number, file: string, pattern: RegExp): number {
  return readdirSync(`/proc/${pid}/task`)
    .map((thread) => Number(pattern.exec(readFileSync(`/proc/${pid}/task/${thread}/${file}`, "utf8"))?.[1]))
    .reduce((sum, value) => sum + value, 0);
}
