import type { Env, MetricDefinition } from "../library/base/index.ts";
import type { ObjectRef } from "../library/kube/index.ts";

export const sidecarInfo: MetricDefinition<"sidecar_namespace" | "sidecar_name" | "sidecar_address"> = {
  name: "stalewatch_check_sidecar_info",
  type: "gauge",
  help: "Always 1. Carries the sidecar's Deployment name and its in-pod status page address, which alerts use to suggest a next step. Absent if either is missing.",
  labels: { sidecar_namespace: "open", sidecar_name: "open", sidecar_address: "open" },
  stability: "ALPHA",
};

/** The name of a Deployment, the hash of its template, and a generated suffix. */
const POD_OF_DEPLOYMENT = /^([-a-z\d]+)-[4-9bcdf]{6,10}-[b-df-hj-np-tv-xz24-9]{5}$/;

/** Exports the Deployment and not the pod, which may be gone when a user reads the notification. Returns the same as one label's value. */
export function publishLocation(meter: Env["meter"], pod: ObjectRef | undefined, url: string | undefined): string {
  const name = POD_OF_DEPLOYMENT.exec(pod?.name ?? "")?.[1];
  if (!pod?.namespace || !name || !url) return "";
  meter
    .gauge(sidecarInfo)
    .labels({ sidecar_namespace: pod.namespace, sidecar_name: name, sidecar_address: url })
    .set(1);
  const port = /^http:\/\/127\.0\.0\.1:(\d+)/.exec(url)?.[1];
  return port ? `${pod.namespace}/${name}:${port}` : "";
}
