import { omitUndefined, StalewatchError } from "../base/index.ts";
import type { Resource, Scope } from "../kube/index.ts";

/** Also matches the old form with `/watch/`, which may end in a name. */
const PATH =
  /^\/*(?:api|apis\/(?<group>[a-z\d.-]+))\/(?<version>[a-z][a-z\d-]*)(?<watch>\/watch)?(?:\/namespaces\/(?<namespace>[^/]*))?\/(?<resource>[a-z\d-]+)(?:\/(?<name>[^/]+))?\/?$/;

export interface WatchPath extends Pick<Resource, "group" | "version" | "resource" | "watchPath" | "maxWatchSeconds"> {
  readonly scope: Scope;
}

/** Reads a path as client-node's `Watch` would send it, with any selectors in its query. Throws `BAD_ARGUMENTS`. */
export function parseWatchPath(path: string, labelSelector?: string, fieldSelector?: string): WatchPath {
  const [pathname = "", query] = path.split(/\?(.*)/s);
  const { group = "", version, watch, namespace, resource, name } = PATH.exec(pathname)?.groups ?? {};
  if (!version || !resource || (name && !watch)) {
    throw new StalewatchError(
      "BAD_ARGUMENTS",
      `makeInformer cannot watch ${pathname}, which is not the path of a list`,
      "use a path like /api/v1/pods or /apis/batch/v1/namespaces/shop/jobs. For one object, add ?fieldSelector=metadata.name=NAME",
    );
  }
  const parameters = new URLSearchParams(query);
  const byName = name && `metadata.name=${decodeURIComponent(name)}`;
  const scope = omitUndefined({
    namespace: namespace || undefined,
    labelSelector: allOf(labelSelector ?? parameters.get("labelSelector")),
    fieldSelector: allOf(fieldSelector ?? parameters.get("fieldSelector"), byName),
  });
  // A Role can allow /api/v1/watch/namespaces/shop, whereas the same watch with a field selector needs a ClusterRole.
  const watchPath = name && pathname.replace(/^\/*/, "/");
  return { group, version, resource, watchPath, maxWatchSeconds: timeoutIn(parameters), scope };
}

/** A program that sets a timeout may expect a `connect` event that often. */
function timeoutIn(parameters: URLSearchParams): number | undefined {
  const seconds = Number(parameters.get("timeoutSeconds"));
  return seconds > 0 ? seconds : undefined;
}

/** Returns undefined if there's nothing to select by. */
function allOf(...selectors: (string | null | undefined)[]): string | undefined {
  return selectors.filter(Boolean).join(",") || undefined;
}
