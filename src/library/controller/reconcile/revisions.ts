import { isRecord } from "../../base/index.ts";
import { keyOf, type ObjectMeta, type ObjectRef, type Resource } from "../../kube/index.ts";

/** What one write to an object has sent. */
export interface Sent {
  /** The JSON of the request: an object, or the operations of a JSON patch. */
  readonly body: unknown;
  /** The version that the write required. */
  readonly precondition?: string | undefined;
  readonly subresource?: "status" | undefined;
}

/** The versions that one reconcile has given one object. */
export class Revisions {
  /** From the last response. */
  metadata: ObjectMeta;
  /** The request that led to each version. */
  readonly sent: Map<string, Sent> = new Map();

  constructor(metadata: ObjectMeta) {
    this.metadata = metadata;
  }

  add(metadata: ObjectMeta, sent: Sent): void {
    this.metadata = metadata;
    // A later write with the same version has changed nothing.
    const { resourceVersion } = metadata;
    if (resourceVersion !== sent.precondition && !this.sent.has(resourceVersion)) this.sent.set(resourceVersion, sent);
  }

  /**
   * Updates a precondition that only this reconcile's own writes have outdated.
   *
   * Suppose that a reconcile reads version 5, patches the metadata (now 6), and then updates the status with version 5.
   * That would conflict, although the patch required version 5, which proves that nobody else wrote in between. So this
   * returns 6. It stops at a write to the same part of the object, because a body from before that write could undo it.
   */
  advance(precondition: string, subresource: Sent["subresource"]): string {
    let version = precondition;
    for (const [next, sent] of this.sent) {
      if (sent.precondition === version && sent.subresource !== subresource) version = next;
    }
    return version;
  }
}

/** Whether a request sets a field, such as `status.phase`. */
export function setsField({ body }: Sent, section: string, field: string | undefined): boolean {
  if (Array.isArray(body)) {
    return body.some((operation) => {
      if (!isRecord(operation) || operation["op"] === "test") return false;
      const [, first, second] = String(operation["path"]).split("/");
      return first === section && (field === undefined || second === undefined || second === field);
    });
  }
  const value = isRecord(body) ? body[section] : undefined;
  return field !== undefined && isRecord(value) ? value[field] !== undefined : value !== undefined;
}

/** Identifies an object among the writes of a reconcile. */
export function writtenKey({ group, resource }: Resource, ref: ObjectRef): string {
  return `${group}/${resource} ${keyOf(ref)}`;
}
