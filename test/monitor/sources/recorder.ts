import { readFileSync } from "node:fs";
import { join } from "node:path";
import { whenAborted } from "../../../src/runtime/base/index.ts";
import { record, type RecordOptions } from "../../../src/monitor/sources/index.ts";
import { Discovery, type KubeClient, type Resource, resources } from "../../../src/runtime/kube/index.ts";
import type { VirtualClock } from "../../../src/testing/index.ts";
import { json, ScriptedTransport } from "../../runtime/kube/scripted-transport.ts";
import { folderOf } from "./files.ts";
import type { Line } from "./recordings.ts";

/** Answers of an API server that has only Jobs. */
export interface JobsOnly {
  /** Has this type in place of Jobs. */
  readonly resource?: Resource;
  readonly list: () => AsyncIterable<unknown>;
  readonly watch: (signal: AbortSignal) => AsyncIterable<unknown>;
}

export type More = Partial<Pick<RecordOptions, "namespaces" | "targets" | "path" | "onProblem">>;

/** Records until `stop` aborts, and returns the lines. */
export async function recordingOf(
  jobs: JobsOnly,
  clock: VirtualClock,
  stop: AbortSignal,
  more: More = {},
): Promise<readonly Line[]> {
  const path = more.path ?? join(folderOf({}), "r.ndjson");
  const isJobs = ({ resource }: Resource): boolean => resource === (jobs.resource ?? resources.jobs).resource;
  const client = {
    list: (resource: Resource) => (isJobs(resource) ? jobs.list() : nothing()),
    watch: (resource: Resource, { signal }: { signal: AbortSignal }) => {
      return isJobs(resource) ? jobs.watch(signal) : silence(signal);
    },
  } as unknown as KubeClient;
  const options = { namespaces: [], targets: [], targetIntervalMs: 1_000, path, onProblem: () => {} };
  const env = { clock, random: () => 0 };
  const transport = new ScriptedTransport(json({ items: [] }), json({ items: [] }));
  const discovery = new Discovery({ transport, env });
  await record({ ...options, client, discovery, ownerRules: [], discoverOwners: false, env, ...more }, stop);
  return linesIn(path);
}

/** A watch without events. */
export async function* silence(signal: AbortSignal): AsyncGenerator<readonly object[]> {
  await whenAborted(signal);
  yield [];
}

async function* nothing(): AsyncGenerator<object> {
  yield { items: [], resourceVersion: "1", last: true };
}

function linesIn(path: string): readonly Line[] {
  const lines = readFileSync(path, "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as Line);
}
