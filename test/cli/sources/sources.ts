import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { main } from "../../../src/cli/index.ts";
import { recordCluster } from "../../../src/cluster/sources/index.ts";
import { resolveEnv } from "../../../src/library/base/index.ts";
import { apiVersionOf, Discovery, KubeClient, type Resource, resources } from "../../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf, jsonList } from "../../cluster/sources/files.ts";
import { memoryTerminal } from "../memory-terminal.ts";

/** Starts a recorder. The returned function ends it, and resolves with the path of its file. */
export async function startRecorder(cluster: EmbeddedCluster): Promise<() => Promise<string>> {
  const path = join(folderOf({}), "recording.ndjson");
  const env = resolveEnv({ clock: cluster.clock });
  const connection = { transport: cluster.transport(), env };
  const clients = { client: new KubeClient(connection), discovery: new Discovery(connection) };
  const options = { namespaces: [], targets: [], targetIntervalMs: 60_000, ownerRules: [], discoverOwners: false };
  const stop = new AbortController();
  const recording = recordCluster({ ...clients, ...options, path, env, onProblem: expect.unreachable }, stop.signal);
  await expect.poll(() => statSync(path).size, { interval: 1 }).toBeGreaterThan(0);
  return async () => {
    stop.abort();
    await cluster.settle();
    await recording;
    return path;
  };
}

const { jobs, cronJobs, pods, events, leases, deployments } = resources;

/** Returns the path of a file with the output of `kubectl get -A -o json --show-managed-fields`. */
export function dump(cluster: EmbeddedCluster): string {
  const items = [jobs, cronJobs, pods, events, leases, deployments, resources.namespaces].flatMap((type: Resource) =>
    cluster.objects.list(type).map((object) => ({ ...object, apiVersion: apiVersionOf(type), kind: type.kind })),
  );
  const path = join(folderOf({}), "dump.json");
  writeFileSync(path, jsonList(items));
  return path;
}

/** Returns the first report of a command. */
export async function reportOf(argv: readonly string[]): Promise<unknown> {
  const terminal = memoryTerminal();
  const stop = new AbortController();
  const out = (text: string): void => {
    terminal.out(text);
    stop.abort();
  };
  const code = await main([...argv, "-o", "json"], { terminal: { ...terminal, out }, signal: stop.signal });
  expect(code, `${argv.join(" ")}: ${terminal.stderr()}`).toBe(0);
  return JSON.parse(terminal.stdout());
}
