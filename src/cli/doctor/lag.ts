import type { KubeClient } from "../../library/kube/index.ts";
import { followsReads, UNCONFIRMED } from "../../lag/index.ts";
import { requiredTypes } from "../../cluster/sources/index.ts";

/** Returns a remark if this API server limits how well cache lag can be measured. Skips unlistable types, which other checks report. */
export async function limitOfLag(
  client: KubeClient,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  const scope = namespace === undefined ? {} : { namespace };
  for (const type of requiredTypes) {
    if (!(await followsReads(client, type, scope, signal).catch(() => true))) return UNCONFIRMED;
  }
  return undefined;
}
