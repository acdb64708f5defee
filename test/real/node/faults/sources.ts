import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Finding } from "../../../../src/cluster/findings/index.ts";
import { eventually, packedProduct, Sidecar, stalewatch } from "../../harness/index.ts";
import type { NodeAccess } from "../../harness/node/index.ts";
import { deployedPermissions } from "../../stuck-jobs/findings.ts";
import { PATIENCE } from "../node-namespace.ts";

export const SOURCES = ["list", "dump", "sidecar", "recording"] as const;

export type Reports = Record<(typeof SOURCES)[number], readonly Finding[]>;

/** Starts a sidecar and a recorder, which `running` stops. Returns a function that asks each source for all findings, with these flags. */
export async function startSources(
  node: NodeAccess,
  running: AsyncDisposableStack,
  ...flags: readonly string[]
): Promise<() => Promise<Reports>> {
  const name = `stalewatch-${randomUUID()}`;
  const kubeconfig = node.kubeconfig({ credentials: await node.user(name, deployedPermissions()) });
  const sidecar = running.use(await Sidecar.start({ kubeconfig, args: flags }));
  const recording = join(node.directory, `${name}.ndjson`);
  const args = [packedProduct().bin, "record", `--kubeconfig=${node.kubeconfig()}`, "-o", recording];
  const recorder = spawn(process.execPath, args, { stdio: "ignore" });
  const ended = once(recorder, "exit");
  running.defer(async () => void (recorder.kill(), await ended));
  await eventually("the sidecar is ready", async () => (await sidecar.readyz()).status === 200, PATIENCE);
  return async () => ({
    list: await findingsOf(`--kubeconfig=${kubeconfig}`, "--request-timeout=2m", ...flags),
    dump: await findingsOf("-f", await dump(node, name), `--at=${new Date().toISOString()}`, ...flags),
    sidecar: (await sidecar.api<{ findings: Finding[] }>("jobs?all")).findings,
    recording: await findingsOf("-f", recording, ...flags),
  });
}

async function dump(node: NodeAccess, name: string): Promise<string> {
  const file = join(node.directory, `${name}.json`);
  const lists = await Promise.all(DUMPED.map(async (path) => JSON.stringify(await node.raw.get(path))));
  writeFileSync(file, lists.join("\n"));
  return file;
}

const DUMPED = [
  "/apis/batch/v1/cronjobs",
  "/apis/batch/v1/jobs",
  "/api/v1/pods",
  "/api/v1/events",
  "/api/v1/nodes",
  "/apis/coordination.k8s.io/v1/leases",
];

async function findingsOf(...source: readonly string[]): Promise<Finding[]> {
  const { code, stdout, stderr } = await stalewatch("jobs", ...source, "-A", "--all", "-o", "json");
  if (code !== 0) throw new Error(`stalewatch jobs exited with ${code}: ${stderr}`);
  return (JSON.parse(stdout) as { findings: Finding[] }).findings;
}
