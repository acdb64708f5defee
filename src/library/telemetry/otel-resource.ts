import { hostname } from "node:os";
import { type Attributes, diag } from "@opentelemetry/api";
import {
  defaultResource,
  detectResources,
  envDetector,
  hostDetector,
  osDetector,
  type Resource,
  resourceFromAttributes,
  serviceInstanceIdDetector,
} from "@opentelemetry/resources";
import { podNamespace } from "../kube/index.ts";

/** Describes this process. Leaves out its arguments and its user, which the SDK would add: arguments can contain tokens. */
export function processResource(serviceName: string): Resource {
  const own = {
    "service.name": serviceName,
    "process.pid": process.pid,
    "process.runtime.name": "nodejs",
    "process.runtime.version": process.versions.node,
  };
  const configured = detectResources({ detectors: [envDetector] });
  return defaultResource()
    .merge(resourceFromAttributes(own))
    .merge(detectResources({ detectors: [serviceInstanceIdDetector, hostDetector, osDetector] }))
    .merge(resourceFromAttributes(identifyPod({ ...own, ...configured.attributes })))
    .merge(configured);
}

/**
 * Prometheus turns `service.instance.id` into the `instance` label, so with the SDK's random id, a crashing container would start new
 * series at every restart. OpenTelemetry's Kubernetes conventions use NAMESPACE.POD.CONTAINER instead. A process can't find out its
 * container's name, so the service name stands in for it, which still tells a controller from the sidecar in its pod.
 */
function identifyPod(known: Attributes): Attributes {
  const namespace = ownNamespace();
  if (!namespace) return {};
  const isInPod = Boolean(process.env["KUBERNETES_SERVICE_HOST"]);
  const pod = known["k8s.pod.name"] ?? (isInPod ? hostname() : undefined);
  if (!pod) return { "k8s.namespace.name": namespace };
  const container = known["k8s.container.name"] ?? known["service.name"];
  return {
    "k8s.namespace.name": namespace,
    "k8s.pod.name": pod,
    "service.instance.id": [namespace, pod, container].map(String).join("."),
  };
}

export function ownNamespace(): string | undefined {
  const configured = detectResources({ detectors: [envDetector] }).attributes["k8s.namespace.name"];
  try {
    return configured?.toString() ?? podNamespace();
  } catch {
    diag.warn("Cannot read the namespace of the pod. Set k8s.namespace.name in OTEL_RESOURCE_ATTRIBUTES.");
    return undefined;
  }
}
