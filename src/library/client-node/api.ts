import type { Scope } from "../kube/index.ts";

/** An object as the models of client-node describe it. */
export interface ListedObject {
  metadata?: { name?: string; namespace?: string; uid?: string; resourceVersion?: string };
}

/** What `makeInformer` of client-node returns. */
export interface ClientNodeInformer<T> {
  on(verb: "add" | "update" | "delete", callback: (object: T) => void): void;
  on(verb: "error" | "connect", callback: (error?: unknown) => void): void;
  off(verb: "add" | "update" | "delete", callback: (object: T) => void): void;
  off(verb: "error" | "connect", callback: (error?: unknown) => void): void;
  list(): readonly T[];
}

/** An informer of the application, which also starts it and restarts it after an error. */
export interface InformerSource<T extends ListedObject = ListedObject> {
  readonly informer: ClientNodeInformer<T>;
  /** The list function that you passed to `makeInformer`. Called only after a write without a response, a long wait for the informer, or repeated errors. */
  readonly list: () => Promise<{ items: readonly T[]; metadata?: { resourceVersion?: string } }>;
  /** Its resource type, such as `resources.jobs`. `resource` is the plural, and `namespaced` follows from its objects. */
  readonly resource: {
    readonly group: string;
    readonly version: string;
    readonly kind: string;
    readonly resource: string;
    readonly namespaced?: boolean;
  };
  /** The namespace and the selectors of the informer. Without them, a write outside of them delays the next reconcile by 90 s. */
  readonly scope?: Scope;
}

/** An `InformerSource` of client-node 0.x, whose list function returns the list as `body`. */
export interface InformerSourceV0<T extends ListedObject = ListedObject> extends Omit<InformerSource<T>, "list"> {
  readonly list: () => Promise<{ body: { items: readonly T[]; metadata?: { resourceVersion?: string } } }>;
}

/** What `informerSource` returns. Read the objects from its `informer`, and do not change them. */
export interface BuiltSource<T extends ListedObject = ListedObject> extends InformerSource<T> {
  readonly informer: ClientNodeInformer<T> & {
    get(name: string, namespace?: string): T | undefined;
    list(namespace?: string): readonly T[];
  };
}

/** A source whose type is named as in a manifest. Pass the plural as `resource` only if it is irregular. */
export type SourceByKind<S> = Omit<S, "resource"> & {
  readonly resource: { readonly apiVersion: string; readonly kind: string; readonly resource?: string };
};
