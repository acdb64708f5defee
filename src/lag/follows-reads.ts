import {
  compareVersions,
  type ListerWatcher,
  probeVersion,
  type Resource,
  type Scope,
  versionsOf,
} from "../library/kube/index.ts";

/** The message for a cluster in which bookmarks do not confirm reads. It names no type, so that commands print it once. */
export const UNCONFIRMED: string =
  "lag has no upper bound while a type is idle, because watches do not advance after consistent reads: that requires Kubernetes 1.31 or newer, " +
  "and no HTTP proxy between Stalewatch and several API servers. Findings are not affected";

/**
 * Tests whether a consistent read also brings the API server's watch cache up to date. Only then can a bookmark confirm
 * a read.
 *
 * We read the latest version, and then ask the watch cache for its own over the same connection. If that is older, the
 * answer is no. The watch cache may also be current by coincidence, so callers should test several types. Rejects if
 * either list does.
 */
export async function followsReads(
  client: Pick<ListerWatcher, "list">,
  type: Resource,
  scope: Scope,
  signal: AbortSignal,
): Promise<boolean> {
  const [resource, options] = [versionsOf(type), { connection: "read test", signal }];
  const read = await probeVersion(client, resource, scope, options);
  const cached = await probeVersion(client, resource, scope, { ...options, resourceVersion: "0" });
  return compareVersions(cached, read) !== -1;
}
