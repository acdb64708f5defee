import type { ListerWatcher, ListOptions, Scope } from "./api.ts";
import { ApiError } from "./errors.ts";
import type { Resource } from "./resource.ts";

/** A field selector for requests that need only a version. */
export const NO_OBJECTS = "metadata.name=stalewatch-test";

/** Types that have rejected the selectors of a probe, such as PodCertificateRequests and some aggregated APIs. */
const withoutSelectors: WeakSet<Resource> = new WeakSet();

/**
 * Returns the resourceVersion of a list that has next to no objects, or "" if the response is empty. Needs the same permission as a list of
 * the scope, whose selectors it ignores. Rejects like a list.
 *
 * A name and a namespace make the API server read a single key. With any other selector, it may read all objects of the type to find one
 * that matches, and before Kubernetes 1.31 it reads them from etcd.
 */
export async function probeVersion(
  client: Pick<ListerWatcher, "list">,
  resource: Resource,
  { namespace }: Scope,
  options: Omit<ListOptions, keyof Scope | "limit">,
): Promise<string> {
  const list = async (scope: Scope): Promise<string> => {
    for await (const page of client.list(resource, { ...scope, ...options, limit: 1 })) return page.resourceVersion;
    return "";
  };
  const isAllNamespaces = resource.namespaced && !namespace;
  const within = resource.namespaced ? { namespace: namespace || "default" } : {};
  if (withoutSelectors.has(resource)) return await list(within);
  try {
    return await list(
      isAllNamespaces
        ? { fieldSelector: `${NO_OBJECTS},metadata.namespace=default` }
        : { ...within, fieldSelector: NO_OBJECTS },
    );
  } catch (thrown) {
    if (!(thrown instanceof ApiError && thrown.status === 400)) throw thrown;
    const version = await list(within);
    withoutSelectors.add(resource);
    return version;
  }
}
