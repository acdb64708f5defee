import { posix } from "node:path";
import type { Cluster, LoadClusterOptions } from "./api.ts";
import { loadCluster } from "./cluster.ts";
import { ApiError } from "./errors.ts";
import { intercepted } from "./intercept.ts";
import { collectionPath } from "./requests.ts";
import type { Resource } from "./resource.ts";

export const NEVER_READS_SECRETS = "Stalewatch never reads Secrets";

/** `/api/v1/secrets`, or below it, in all namespaces or in one. */
const SECRETS = /^\/+api\/[^/]+\/(?:watch\/)?(?:namespaces\/[^/]+\/)?secrets(?:\/|$)/;

/** Decides for the whole package what reads a Secret. Decodes the path, as the API server does. */
function readsSecrets(path: string): boolean {
  const [encoded = ""] = path.split("?");
  const decoded = encoded.replaceAll(/%([\da-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return SECRETS.test(posix.normalize(decoded));
}

/** Lets a command reject the type with an error that names where the user has set it. */
export function isSecret(type: Pick<Resource, "group" | "version" | "resource">): boolean {
  return readsSecrets(collectionPath(type));
}

/**
 * Like `loadCluster`, for the sidecar and the commands: a request that would read a Secret fails before it is sent, however they learned
 * the resource type.
 */
export async function loadClusterWithoutSecrets(options: LoadClusterOptions): Promise<Cluster> {
  const cluster = await loadCluster(options);
  return intercepted(cluster, async (request) => {
    if (!readsSecrets(request.path)) return await cluster.transport.exchange(request);
    throw new ApiError({ status: 403, reason: "Forbidden", message: NEVER_READS_SECRETS });
  });
}
