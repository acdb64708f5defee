import type { ListerWatcher, ListOptions, Scope } from "./api.ts";
import { ApiError } from "./errors.ts";
import type { Resource } from "./resource.ts";

/** A field selector for requests that need only a version. */
export const NO_OBJECTS = "metadata.name=stalewatch-test";

/**
 * The types that rejected a probe's selectors, such as PodCertificateRequests and some aggregated APIs. We don't try
 * those again.
 */
const withoutSelectors: WeakSet<Resource> = new WeakSet();

/**
 * Returns the current resourceVersion as cheaply as possible, or "" if the response is empty. Rejects like a list.
 *
 * `limit=1` isn't enough: with a label selector, the API server may read all 100,000 pods to find one that matches, and
 * before Kubernetes 1.31 it reads them from etcd. So we add a name and a namespace, which make it read a single key.
 * The scope's own selectors stay, because a permission can depend on them, as with `resourceNames`.
 */
export async function probeVersion(
  client: Pick<ListerWatcher, "list">,
  resource: Resource,
  scope: Scope,
  options: Omit<ListOptions, keyof Scope | "limit">,
): Promise<string> {
  const list = async (narrowed: Scope): Promise<string> => {
    const pages = client.list(resource, { ...scope, ...narrowed, ...options, limit: 1 });
    for await (const page of pages) return page.resourceVersion;
    return "";
  };
  const isAllNamespaces = resource.namespaced && !scope.namespace;
  const oneNamespace = isAllNamespaces ? { namespace: "default" } : {};
  if (withoutSelectors.has(resource)) return await list(oneNamespace);
  const hasName = /(?:^|,)\s*metadata\.name\s*=/.test(scope.fieldSelector ?? "");
  const terms = [scope.fieldSelector, !hasName && NO_OBJECTS, isAllNamespaces && "metadata.namespace=default"];
  try {
    return await list({ fieldSelector: terms.filter(Boolean).join(",") });
  } catch (thrown) {
    if (!(thrown instanceof ApiError && thrown.status === 400)) throw thrown;
    const version = await list(oneNamespace);
    withoutSelectors.add(resource);
    return version;
  }
}
