import { version, withTimeout } from "../../library/base/index.ts";
import { type DeepReadonly, type Job, KubeClient, type ListOptions, resources } from "../../library/kube/index.ts";
import { apiTimeout } from "../../cluster/sources/index.ts";
import type { WaitContext, WaitRequest } from "./request.ts";

type Request = Pick<WaitRequest, "namespace" | "requestTimeoutMs">;

export async function findJob(
  name: string,
  request: Request,
  context: WaitContext,
): Promise<DeepReadonly<Job> | undefined> {
  const jobs = await findJobs({ fieldSelector: `metadata.name=${name}` }, request, context);
  return jobs.find(({ metadata }) => metadata.name === name);
}

/** Asks the API server, because a cache may be behind. Needs only the permission to list. */
export function findJobs(
  selectors: Pick<ListOptions, "fieldSelector" | "labelSelector">,
  { namespace, requestTimeoutMs: ms }: Request,
  { cluster, signal, env }: WaitContext,
): Promise<readonly DeepReadonly<Job>[]> {
  const client = new KubeClient({ transport: cluster.transport, userAgent: `stalewatch/${version}`, env });
  return withTimeout({ clock: env.clock, ms, signal, timeoutError: () => apiTimeout(cluster) }, async (limited) => {
    const pages = await Array.fromAsync(client.list(resources.jobs, { ...selectors, namespace, signal: limited }));
    return pages.flatMap(({ items }) => items);
  });
}
