import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  clusterTools,
  describeReal,
  eventually,
  pause,
  RealCluster,
  Sidecar,
  usageOf,
} from "../../../real/harness/index.ts";
import { forEach, jobNames, jobSpec } from "../../../real/jobs.ts";
import { type Attack, attacks } from "./attacks.ts";
import { printTable, type Table } from "./table.ts";

/** They make /metrics and /api/v1/jobs large. */
const JOBS = 6_000;
const ATTACK_MS = 10_000;
const GOAL = { memoryBytes: 512 * 1_000_000, healthMs: 100 };

interface Result {
  readonly memoryBytes: number;
  /** Median duration of a health check. A failed one counts as a minute. */
  readonly healthMs: number;
}

async function measure(cluster: RealCluster, attack: Attack): Promise<Result> {
  const target = createServer(attack.target).listen(0, "127.0.0.1");
  await once(target, "listening");
  const args = attack.target
    ? [`--target=evil=http://127.0.0.1:${(target.address() as AddressInfo).port}`, "--target-interval=2500ms"]
    : [];
  // Node's defaults in a container of 512 MiB. The image allows a larger heap, but the executable and the package do not.
  const env = { NODE_OPTIONS: "--max-old-space-size=256 --max-semi-space-size=1" };
  await using sidecar = await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args, env });
  const hasFound = async (): Promise<boolean> =>
    (await sidecar.api<{ findings: object[] }>("jobs")).findings.length === JOBS;
  await eventually("all stuck Jobs are found", hasFound, { timeoutMs: 600_000, everyMs: 3_000 });

  const probe = spawn(process.execPath, [
    join(import.meta.dirname, "health-probe.ts"),
    `${sidecar.urls.health}/healthz`,
  ]);
  const over = AbortSignal.timeout(ATTACK_MS);
  const [otherMemory] = await Promise.all([attack.run?.(sidecar, over), pause(ATTACK_MS)]);
  probe.stdin.end();
  const times = JSON.parse(await text(probe.stdout)) as number[];
  target.closeAllConnections();
  target.close();
  const healthMs = times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)] ?? Infinity;
  return { memoryBytes: Math.max(usageOf(sidecar.pid).maximumResidentBytes, otherMemory ?? 0), healthMs };
}

/** Defines one test per attack. Prints a table of the results. */
export function attackTable(): void {
  describeReal(`a sidecar with ${JOBS} stuck Jobs under attack`, clusterTools, () => {
    const table: Table = [["attack", "memory", "median of /healthz", "goals met"]];
    let cluster: RealCluster;
    beforeAll(async () => {
      cluster = await RealCluster.start({ controllerManager: false });
      await forEach(jobNames(JOBS), (name) => storeStuckJob(cluster, name));
    });
    afterAll(async () => {
      await cluster?.stop();
      printTable(table);
    });

    test.each(attacks)("$name", async (attack) => {
      const { memoryBytes, healthMs } = await measure(cluster, attack);
      const healthLimitMs = attack.healthMs ?? GOAL.healthMs;
      const isMet = memoryBytes <= GOAL.memoryBytes && healthMs <= healthLimitMs;
      const memory = `${Math.round(memoryBytes / 1_000_000)} MB`;
      table.push([attack.name, memory, `${Math.round(healthMs)} ms`, isMet ? "yes" : "NO"]);
      expect.soft(memoryBytes).toBeLessThanOrEqual(GOAL.memoryBytes);
      expect.soft(healthMs).toBeLessThanOrEqual(healthLimitMs);
    });
  });
}

/** Stores a Job that no controller has started for an hour. */
async function storeStuckJob(cluster: RealCluster, name: string): Promise<void> {
  const creationTimestamp = new Date(Date.now() - 3_600_000).toISOString().replace(/\.\d+/, "");
  await cluster.writeToEtcd(`jobs/default/${name}`, {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace: "default", uid: randomUUID(), creationTimestamp },
    spec: jobSpec,
  });
}
