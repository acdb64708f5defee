import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream";
import { expect, onTestFinished } from "vitest";
import { resolveEnv, type Transport, whenAborted } from "../../../../src/library/base/index.ts";
import { recordCluster, type RecordOptions } from "../../../../src/cluster/sources/index.ts";
import { Discovery, KubeClient, type Resource, resources } from "../../../../src/library/kube/index.ts";
import type { EmbeddedCluster, VirtualClock } from "../../../../src/testing/index.ts";
import { json, ScriptedTransport } from "../../../library/kube/scripted-transport.ts";
import { folderOf } from "../files.ts";
import type { Line } from "./recordings.ts";

/** Responses of an API server that has only Jobs. */
export interface JobsOnly {
  /** Has this type in place of Jobs. */
  readonly resource?: Resource;
  /** By default, the list is empty at version 10. */
  readonly list?: () => AsyncIterable<unknown>;
  readonly watch: (signal: AbortSignal) => AsyncIterable<unknown>;
}

const DEFAULTS = {
  namespaces: [],
  targets: [],
  targetIntervalMs: 1_000,
  ownerRules: [],
  discoverOwners: false,
  onProblem: () => {},
};

/** Records until `stop` aborts, and returns the lines. */
export async function recordingOf(
  jobs: JobsOnly,
  clock: VirtualClock,
  stop: AbortSignal,
  more: Partial<RecordOptions> = {},
): Promise<readonly Line[]> {
  const path = more.path ?? join(folderOf({}), "r.ndjson");
  const isJobs = ({ resource }: Resource): boolean => resource === (jobs.resource ?? resources.jobs).resource;
  const client = {
    list: (resource: Resource) => (isJobs(resource) ? (jobs.list?.() ?? emptyList("10")) : emptyList("1")),
    watch: (resource: Resource, { signal }: { signal: AbortSignal }) => {
      return isJobs(resource) ? jobs.watch(signal) : silence(signal);
    },
  } as unknown as KubeClient;
  const env = { clock, random: () => 0 };
  const transport = new ScriptedTransport(json({ items: [] }), json({ items: [] }));
  const discovery = new Discovery({ transport, env });
  await recordCluster({ ...DEFAULTS, client, discovery, path, env, ...more }, stop);
  return linesIn(path);
}

/** Records an embedded cluster until `end`. */
export async function startRecorder(
  cluster: EmbeddedCluster,
  more: Partial<RecordOptions> = {},
  connect: () => Transport = () => cluster.transport(),
): Promise<{ path: string; end: () => Promise<void> }> {
  // The recorder must not wait for the disk: meanwhile, the virtual clock would advance.
  const highWaterMark = getDefaultHighWaterMark(false);
  setDefaultHighWaterMark(false, 2 ** 30);
  onTestFinished(() => setDefaultHighWaterMark(false, highWaterMark));
  const path = join(folderOf({}), "r.ndjson");
  const env = more.env ?? resolveEnv({ clock: cluster.clock });
  const client = new KubeClient({ transport: connect(), env });
  const discovery = new Discovery({ transport: connect(), env });
  const stop = new AbortController();
  const recording = recordCluster({ ...DEFAULTS, client, discovery, path, env, ...more }, stop.signal);
  await expect.poll(() => statSync(path).size).toBeGreaterThan(0);
  const end = async (): Promise<void> => {
    stop.abort();
    await cluster.settle();
    await recording;
  };
  return { path, end };
}

/** A watch without events. */
export async function* silence(signal: AbortSignal): AsyncGenerator<readonly object[]> {
  await whenAborted(signal);
  yield [];
}

export async function* emptyList(resourceVersion: string): AsyncGenerator<object> {
  yield { items: [], resourceVersion, last: true };
}

export function linesIn(path: string): readonly Line[] {
  const lines = readFileSync(path, "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as Line);
}
