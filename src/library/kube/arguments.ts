import { isRecord, requireKnownOptions, StalewatchError } from "../base/index.ts";
import type { DeleteCollectionOptions, ListOptions, Scope, WatchOptions, Writer } from "./api.ts";
import { type Resource, resourceName } from "./resource.ts";
import { parseFieldSelector } from "./selectors.ts";

type MethodName = keyof Writer | "cached" | "list" | "get" | "patchStatus" | "apply" | "applyStatus";

interface Method {
  /** A correct call, for the error message. */
  readonly call: string;
  /** Checks the arguments after the resource type. */
  readonly accepts: (...args: readonly unknown[]) => boolean;
}

const isRef = (ref: unknown): boolean => isRecord(ref) && typeof ref["name"] === "string";
const hasMetadata = (object: unknown): boolean => isRecord(object) && isRecord(object["metadata"]);
const isStatusWrite = (object: unknown, status: unknown): boolean => hasMetadata(object) && isRecord(status);
const isPatch = (patch: unknown): boolean =>
  isRecord(patch) && /^(merge|apply|json|strategic)$/.test(String(patch["type"])) && typeof patch["body"] === "object";

const METHODS: Readonly<Record<MethodName, Method>> = {
  cached: { call: "cached(resource)", accepts: () => true },
  list: { call: "list(resource, { namespace })", accepts: () => true },
  get: { call: "get(resource, object.metadata)", accepts: isRef },
  create: { call: "create(resource, { metadata: { name }, spec })", accepts: hasMetadata },
  update: { call: "update(resource, object)", accepts: hasMetadata },
  patch: {
    call: 'patch(resource, object.metadata, { type: "merge", body })',
    accepts: (ref, patch) => isRef(ref) && isPatch(patch),
  },
  patchStatus: { call: "patchStatus(object, { phase })", accepts: isStatusWrite },
  apply: {
    call: "apply(resource, { metadata: { name }, spec })",
    accepts: (draft) => isRecord(draft) && isRef(draft["metadata"]),
  },
  applyStatus: { call: "applyStatus(object, { phase })", accepts: isStatusWrite },
  delete: { call: "delete(resource, object.metadata)", accepts: isRef },
  deleteCollection: { call: "deleteCollection(resource, { namespace, labelSelector })", accepts: isRecord },
};

/** For users without a type checker: throws `BAD_ARGUMENTS` with a correct call. */
export function requireArguments(method: MethodName, resource: unknown, ...args: readonly unknown[]): void {
  const { call, accepts } = METHODS[method];
  if (isRecord(resource) && typeof resource["resource"] === "string" && accepts(...args)) return;
  throw new StalewatchError("BAD_ARGUMENTS", `invalid arguments to ${method}`, `call ${call}`);
}

const SCOPE = { namespace: true, labelSelector: true, fieldSelector: true } as const;
const OPTIONS = {
  cache: SCOPE,
  deleteCollection: {
    ...SCOPE,
    all: true,
    propagationPolicy: true,
    gracePeriodSeconds: true,
    dryRun: true,
    beforeSend: true,
    signal: true,
  },
  list: {
    ...SCOPE,
    limit: true,
    resourceVersion: true,
    resourceVersionMatch: true,
    isFinal: true,
    connection: true,
    beforeSend: true,
    signal: true,
  },
  watch: {
    ...SCOPE,
    resourceVersion: true,
    sendInitialEvents: true,
    timeoutSeconds: true,
    idleTimeoutMs: true,
    onOpen: true,
    connection: true,
    signal: true,
  },
} as const satisfies {
  cache: Record<keyof Scope, true>;
  deleteCollection: Record<keyof DeleteCollectionOptions, true>;
  list: Record<keyof ListOptions, true>;
  watch: Record<Exclude<keyof WatchOptions, "scan">, true>;
};

/**
 * For users without a type checker: throws `BAD_ARGUMENTS` for an unknown option, such as `namespaces`, and for a selection that is not a
 * string. Otherwise, a cache, list or watch would contain all objects, or none.
 */
export function requireSelection(
  what: "cache" | "list" | "watch" | "deleteCollection",
  resource: Resource,
  options: Scope,
): void {
  const owner = `${what} of ${resourceName(resource)}`;
  if (resource.subresource) {
    throw new StalewatchError(
      "BAD_ARGUMENTS",
      `${owner} is not supported for the subresource ${resource.subresource.name}`,
      "use the resource type itself",
    );
  }
  requireKnownOptions<Scope>(options, OPTIONS[what], { code: "BAD_ARGUMENTS", owner });
  const { namespace, labelSelector, fieldSelector } = options;
  for (const [name, value] of Object.entries({ namespace, labelSelector, fieldSelector })) {
    if (value === undefined || typeof value === "string") continue;
    throw new StalewatchError("BAD_ARGUMENTS", `${owner} has an invalid ${name}`, "use a string");
  }
}

/** Throws `BAD_ARGUMENTS` if a missing, empty or ignored option would delete more objects than the caller expects. */
export function requireLimitedDelete(resource: Resource, options: DeleteCollectionOptions): void {
  const { namespace, ...rest } = options;
  requireSelection("deleteCollection", resource, namespace === undefined ? rest : { ...rest, namespace });
  const owner = `deleteCollection of ${resourceName(resource)}`;
  if (namespace && !resource.namespaced) {
    throw new StalewatchError(
      "BAD_ARGUMENTS",
      `${owner} has a namespace, but the type is cluster-scoped`,
      "remove the namespace",
    );
  }
  const { labelSelector = "", fieldSelector = "", all } = options;
  if (all === true || labelSelector.trim() !== "" || parseFieldSelector(fieldSelector).length > 0) return;
  throw new StalewatchError(
    "BAD_ARGUMENTS",
    `${owner} would delete all objects`,
    "set a labelSelector or fieldSelector, or pass { all: true }",
  );
}
