import type { InformerHandler } from "../../library/cache/index.ts";
import { isUndecodable, type KubeObject } from "../../library/kube/index.ts";

/** Wraps an informer handler so that it gets no undecodable object, except in a deletion. The new state replaces an undecodable `old`. */
export function skipUndecodable<T extends KubeObject>(handler: InformerHandler<T>): InformerHandler<T> {
  return (event) => {
    if (event.type !== "delete" && isUndecodable(event.object)) return;
    handler(event.type === "update" && isUndecodable(event.old) ? { ...event, old: event.object } : event);
  };
}
