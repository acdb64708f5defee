import { isRecord, type Log, oncePerKey } from "../base/index.ts";
import { keyOf } from "../kube/index.ts";

/** Where an application names the objects to reconcile. */
export type Origin = "enqueue" | "map";

/** Returns the key for a work queue, or undefined if the target names no object. The type checker does not check plain JavaScript. */
export function keyOfTarget(target: unknown): string | undefined {
  if (typeof target === "string") return /^(?:[^/]+\/)?[^/]+$/.test(target) ? target : undefined;
  if (!isRecord(target)) return undefined;
  const { namespace, name } = target;
  if (name === "" || !isText(name)) return undefined;
  if (!namespace) return String(name);
  return isText(namespace) ? keyOf({ namespace: String(namespace), name: String(name) }) : undefined;
}

/** A name may consist of digits, so an application may have it as a number. */
function isText(value: unknown): value is string | number {
  return typeof value === "string" || typeof value === "number";
}

/** Logs the first invalid reference of each origin. An event handler may have one for every event, such as for a Job without an owner. */
export function invalidReferenceLog(controller: string, log: Log): (origin: Origin) => void {
  const remedy = 'use object.metadata, { namespace, name } or a key such as "namespace/name"';
  return oncePerKey((origin: Origin) => {
    log.warn("Ignoring invalid reference to an object to reconcile", { controller, origin, remedy });
  });
}
