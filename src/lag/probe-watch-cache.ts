import type { Clock } from "../library/base/index.ts";
import type { Resource, Scope } from "../library/kube/index.ts";
import { type HeadClient, HeadReader } from "./head-reader.ts";
import { HeadTable } from "./head-table.ts";

interface ProbeOptions {
  readonly client: HeadClient;
  readonly resource: Resource;
  readonly scope: Scope;
  readonly clock: Clock;
}

/** Asks once whether the API server's watch cache of a type is behind etcd. Rejects like a list. */
export async function isWatchCacheBehind(options: ProbeOptions, signal: AbortSignal): Promise<boolean> {
  const reader = new HeadReader({ ...options, table: new HeadTable() });
  const request = { source: "probe", connection: `probe of ${options.resource.resource}`, signal } as const;
  await reader.compare(await reader.read(request), request);
  return reader.watchCache.isBehind;
}
