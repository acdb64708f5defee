import type { Env } from "../base/index.ts";
import type { OwnerReference, Resource, Scope } from "../kube/index.ts";
import type { ApplicationRegistry } from "../telemetry/index.ts";

/** An object as the models of client-node describe it. */
export interface ListedObject {
  metadata?: { name?: string; namespace?: string; uid?: string; resourceVersion?: string };
}

/** The objects of an informer whose list function has no type, like client-node's `KubernetesObject`. */
export interface InformerObject {
  apiVersion?: string;
  kind?: string;
  metadata?: NonNullable<ListedObject["metadata"]> & {
    generateName?: string;
    generation?: number;
    creationTimestamp?: Date;
    deletionTimestamp?: Date;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
    finalizers?: string[];
    ownerReferences?: OwnerReference[];
  };
}

/** Lists an informer's objects. With client-node 0.x, it returns the list as `body`. */
export type ListFunction<T> = () => PromiseLike<{ items: readonly T[] } | { body: { items: readonly T[] } }>;

/** What `makeInformer` returns. It has the events and methods of client-node's informer. */
export interface ClientNodeInformer<T> {
  /** `change` stands for the other three. A handler that throws is logged and counted, and the others still run. */
  on(verb: "add" | "update" | "delete" | "change", callback: (object: T) => void): void;
  /** `error` means that a list or a new watch has failed, which the informer retries by itself. `connect` announces each new connection. */
  // oxlint-disable-next-line typescript/no-explicit-any -- As in client-node, so that existing handlers compile.
  on(verb: "error" | "connect", callback: (error?: any) => void): void;
  off(verb: "add" | "update" | "delete" | "change", callback: (object: T) => void): void;
  // oxlint-disable-next-line typescript/no-explicit-any -- See `on`.
  off(verb: "error" | "connect", callback: (error?: any) => void): void;
  /**
   * Resolves once the handlers have received the first list, or a request has failed. If the informer is already running, it only waits for the retry after an error.
   * Rejects with `BAD_ARGUMENTS` if the path and the list function are about different types, or with a `KUBECONFIG_` error.
   */
  start(): Promise<void>;
  /** Ends the events and closes the watch, unless a running controller needs it. The objects stay, and `start` continues from them. */
  stop(): Promise<void>;
  get(name: string, namespace?: string): T | undefined;
  list(namespace?: string): readonly T[];
  /** Returns the resourceVersion of the cache, or "" before the first list. */
  latestResourceVersion(): string;
}

/** An informer takes the options that it doesn't set from its `InformerController`, if it has one. */
export interface MakeInformerOptions {
  /** Your prom-client registry, such as `register`, which gets the metrics. Without it, only OTLP can export them. */
  registry?: ApplicationRegistry;
  /** Name of the program in alerts and dashboards. Defaults to `OTEL_SERVICE_NAME`. */
  program?: string;
  /**
   * How often each cache is compared with the API server, to find events that its watch has lost. Caches with over 5,000 objects are
   * audited less often. 0 turns audits off. Defaults to "10m".
   */
  auditEvery?: string | number;
  /** Your own logger or tracer, instead of the defaults. */
  env?: Partial<Omit<Env, "meter">>;
}

/** What `informerSource` returns. Read the objects from its `informer`, and do not change them. */
export interface BuiltSource<T extends ListedObject = ListedObject> {
  readonly informer: ClientNodeInformer<T>;
  readonly resource: Resource;
  readonly scope: Scope;
}

/** The result of `makeInformer` or of `informerSource`. */
export type InformerSource<T extends ListedObject = ListedObject> =
  | ClientNodeInformer<T>
  | Pick<BuiltSource<T>, "informer">;
