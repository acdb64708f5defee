import {
  compareVersions,
  type ListerWatcher,
  type ListOptions,
  probeOptions,
  type Resource,
  type Scope,
  versionsOf,
} from "../../runtime/kube/index.ts";

/** The same for all types, so that commands print it once. */
export const UNCONFIRMED: string =
  "lag has no upper bound while a type does not change, because watches do not follow consistent reads: that needs Kubernetes 1.31 or newer, " +
  "and no HTTP proxy between Stalewatch and several API servers. Findings are not affected";

/**
 * Returns whether a consistent read moves the watch cache that serves the next request on its connection. Only then does a bookmark confirm
 * the read. A cache that is up to date for another reason passes too, so test several types. Rejects like a list.
 */
export async function followsReads(
  client: Pick<ListerWatcher, "list">,
  type: Resource,
  scope: Scope,
  signal: AbortSignal,
): Promise<boolean> {
  const options = { ...probeOptions(type, scope), connection: "read test", signal };
  const read = await listVersion(client, versionsOf(type), options);
  const cached = await listVersion(client, versionsOf(type), { ...options, resourceVersion: "0" });
  return compareVersions(cached, read) !== -1;
}

/** Returns "" if the response is empty. */
export async function listVersion(
  client: Pick<ListerWatcher, "list">,
  resource: Resource,
  options: ListOptions,
): Promise<string> {
  for await (const page of client.list(resource, options)) return page.resourceVersion;
  return "";
}
