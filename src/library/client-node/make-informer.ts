// The two ways to create an informer. They differ in what describes the objects: a path and a list function as in
// client-node, or a resource type and a scope. healing-informer.ts has the rest.
import { requireKnownOptions, StalewatchError } from "../base/index.ts";
import { auditEveryMsOf } from "../controller/index.ts";
import {
  apiVersionOf,
  type AuthenticatingKubeConfig,
  type KubeConfigLike,
  type KubeObject,
  project,
  type Resource,
  type Scope,
} from "../kube/index.ts";
import type {
  BuiltSource,
  ClientNodeInformer,
  InformerObject,
  ListedObject,
  ListFunction,
  MakeInformerOptions,
} from "./api.ts";
import { ApplicationList } from "./application-list.ts";
import { cachedForm } from "./cached-form.ts";
import { connectAsApplication, connectAsManager } from "./connections.ts";
import { HealingInformer } from "./healing-informer.ts";
import type { InformerTarget } from "./informer-run.ts";
import { isRegistry } from "./settings.ts";
import { SharedFields } from "./shared-fields.ts";
import { parseWatchPath } from "./watch-path.ts";

type ResourceType = Pick<Resource, "group" | "version" | "kind" | "resource"> & { readonly namespaced?: boolean };

/** By `group/resource`, so that one informer per namespace needs no more memory than one for all. */
const sharedFields: Map<string, SharedFields> = new Map();

/**
 * Replaces client-node's `makeInformer`. The informer restarts by itself, replaces a frozen watch, finds lost events and exports its
 * state. `path` may have a `fieldSelector` or a `labelSelector` in its query. As in client-node 0.22, the last argument
 * may also be a field selector. Throws `BAD_ARGUMENTS`.
 */
export function makeInformer<T extends ListedObject = InformerObject>(
  kubeConfig: AuthenticatingKubeConfig,
  path: string,
  list: ListFunction<T>,
  labelSelector?: string,
  more: MakeInformerOptions | string = {},
): ClientNodeInformer<T> {
  const [options, fieldSelector]: [MakeInformerOptions, string?] = typeof more === "string" ? [{}, more] : [more];
  const isValid =
    typeof kubeConfig?.getCurrentCluster === "function" && typeof path === "string" && typeof list === "function";
  if (!isValid || typeof (labelSelector ?? "") !== "string" || !isRegistry(options.registry))
    throw new StalewatchError(
      "BAD_ARGUMENTS",
      `invalid arguments to makeInformer for ${typeof path === "string" ? path : "an invalid path"}`,
      "call makeInformer(kubeConfig, path, listFunction, labelSelector, { registry }), with undefined for no selector",
    );
  const known = { registry: true, program: true, auditEvery: true, env: true } as const;
  requireKnownOptions(options, known, { code: "BAD_ARGUMENTS", owner: `makeInformer for ${path}` });
  auditEveryMsOf(options.auditEvery, "BAD_ARGUMENTS");
  const connect = connectAsApplication(kubeConfig);
  // Only the `KubeConfig` of client-node 0.x has this method.
  const rejectsFailedStart = "applyToRequest" in kubeConfig;
  const target = { ...targetOfPath(path, list, labelSelector, fieldSelector), connect, rejectsFailedStart };
  return new HealingInformer<T>(target, options);
}

/** A path names no kind, and may not show whether its type has namespaces. The resource learns both from its objects. */
export function targetOfPath(
  path: string,
  list: ListFunction<unknown>,
  labelSelector?: string,
  fieldSelector?: string,
): Omit<InformerTarget, "connect"> {
  const { scope, ...type } = parseWatchPath(path, labelSelector, fieldSelector);
  const fields = sharedFields.getOrInsertComputed(`${type.group}/${type.resource}`, () => new SharedFields());
  const resource = {
    ...type,
    kind: "",
    namespaced: scope.namespace !== undefined,
    protobuf: false,
    parseEvent: (text: string): unknown => fields.parseEvent(text),
    read(object: Record<string, unknown>): KubeObject {
      fields.shareIn(object);
      const cached = cachedForm(object);
      if (resource.kind === "" && typeof object["kind"] === "string") resource.kind = object["kind"];
      resource.namespaced ||= Boolean(cached.metadata.namespace);
      return cached;
    },
  };
  return { resource, scope, list: new ApplicationList({ path, list, resource, scope }) };
}

/**
 * Builds the informer of a resource type, in place of a `Watch`. Pass the result as `for` or in `owns`: the controller starts the informer
 * and stops it. Its objects are plain JSON, as those of a `Watch` are. Throws `BAD_ARGUMENTS`.
 */
export function informerSource<T extends ListedObject = ListedObject>(
  kubeConfig: KubeConfigLike,
  resource: Pick<Resource, "group" | "version" | "kind" | "resource"> & { readonly namespaced?: boolean },
  scope: Scope = {},
): BuiltSource<T> {
  const parts = [resource?.group, resource?.version, resource?.kind, resource?.resource];
  if (typeof kubeConfig?.getClusters !== "function" || parts.some((part) => typeof part !== "string"))
    throw new StalewatchError(
      "BAD_ARGUMENTS",
      "informerSource needs a KubeConfig and a resource type",
      "call informerSource(kubeConfig, { group, version, kind, resource })",
    );
  const known = { namespace: true, labelSelector: true, fieldSelector: true } as const;
  requireKnownOptions(scope, known, { code: "BAD_ARGUMENTS", owner: `informerSource of ${resource.resource}` });
  const informer = new HealingInformer<T>({ ...targetOfType(resource, scope), connect: connectAsManager(kubeConfig) });
  return { informer, resource: informer.resource, scope };
}

export function targetOfType(
  { group, version, kind, resource, namespaced = true }: ResourceType,
  scope: Scope,
): Omit<InformerTarget, "connect"> {
  // The items of a list lack these fields, which client-node's `Watch` includes.
  const type = { apiVersion: apiVersionOf({ group, version }), kind };
  const read = (object: Record<string, unknown>): KubeObject => cachedForm({ ...type, ...project(object, {}) });
  return { resource: { group, version, kind, resource, namespaced, protobuf: false, read }, scope };
}
