import { version, withTimeout } from "../../library/base/index.ts";
import { type DeepReadonly, type Job, KubeClient, resources } from "../../library/kube/index.ts";
import { apiTimeout } from "../../cluster/sources/index.ts";
import type { WaitContext, WaitRequest } from "./request.ts";

/** Asks the API server, because a cache may be behind. Needs only the permission to list. */
export function findJob(
  name: string,
  { namespace, requestTimeoutMs: ms }: Pick<WaitRequest, "namespace" | "requestTimeoutMs">,
  { cluster, signal, env }: WaitContext,
): Promise<DeepReadonly<Job> | undefined> {
  const client = new KubeClient({ transport: cluster.transport, userAgent: `stalewatch/${version}`, env });
  return withTimeout({ clock: env.clock, ms, signal, timeoutError: () => apiTimeout(cluster) }, async (limited) => {
    const pages = client.list(resources.jobs, { namespace, fieldSelector: `metadata.name=${name}`, signal: limited });
    for await (const { items } of pages) {
      const job = items.find(({ metadata }) => metadata.name === name);
      if (job) return job;
    }
    return undefined;
  });
}
