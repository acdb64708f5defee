import { formatTime } from "../../library/base/index.ts";
import { type KubeObject, resources } from "../../library/kube/index.ts";
import type { EmbeddedCluster } from "../embedded-cluster.ts";

export interface EventText {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
  /** The part of the object that the Event is about, such as `spec.containers{main}`. */
  readonly fieldPath?: string;
}

/** Records an Event as client-go does: a repeated Event increases the count of the first one. */
export function recordEvent(
  cluster: EmbeddedCluster,
  component: string,
  kind: "Job" | "Pod",
  about: KubeObject,
  { type, reason, message, fieldPath }: EventText,
): void {
  const { name, namespace = "default", uid, resourceVersion } = about.metadata;
  const now = formatTime(cluster.clock.now());
  const [repeated] = cluster.objects.where(resources.events, (event) => {
    const isSamePart = event.involvedObject?.uid === uid && event.involvedObject.fieldPath === fieldPath;
    return isSamePart && event.reason === reason && event.message === message;
  });
  if (repeated) {
    const count = (repeated.count ?? 1) + 1;
    cluster.objects.patch(resources.events, repeated.metadata, { count, lastTimestamp: now });
    return;
  }
  const apiVersion = kind === "Job" ? "batch/v1" : "v1";
  cluster.objects.create(resources.events, {
    metadata: { generateName: `${name}.`, namespace },
    involvedObject: { kind, namespace, name, uid, apiVersion, resourceVersion, ...(fieldPath && { fieldPath }) },
    type,
    reason,
    message,
    source: { component },
    reportingComponent: component,
    firstTimestamp: now,
    lastTimestamp: now,
    count: 1,
  });
}
