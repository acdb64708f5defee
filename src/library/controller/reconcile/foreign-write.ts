import type { ObjectRef, Resource } from "../../kube/index.ts";

/** A write that another client than the library's sends. */
export interface ForeignWrite {
  readonly verb: "create" | "update" | "patch" | "delete" | "deletecollection";
  readonly resource: Resource;
  readonly ref: Partial<ObjectRef>;
  /** The JSON of the request, if it is known. */
  readonly body?: unknown;
  readonly subresource?: string;
}
