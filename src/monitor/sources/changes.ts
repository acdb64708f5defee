import type { InformerHandler } from "../../runtime/cache/index.ts";
import { isUndecodable, type KubeObject } from "../../runtime/kube/index.ts";

/** Keeps the undecodable states of Jobs, CronJobs or pods from a handler, except in deletions. */
export function skipUndecodable<T extends KubeObject>(handler: InformerHandler<T>): InformerHandler<T> {
  return (event) => {
    if (event.type !== "delete" && isUndecodable(event.object)) return;
    handler(event.type === "update" && isUndecodable(event.old) ? { ...event, old: event.object } : event);
  };
}
