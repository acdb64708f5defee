import { isRecord, StalewatchError } from "../base/index.ts";
import type { ObjectMeta, Time } from "./objects.ts";
import { type Resource, resourceName } from "./resource.ts";

/** The response of each subresource. Only a scale is stored, so the others have no usable metadata. */
export interface Subresources {
  /** For `get`, `patch` and `update`. `spec.replicas` is absent if it is zero. */
  scale: { metadata: ObjectMeta; spec: { replicas?: number }; status: { replicas: number; selector?: string } };
  /** For `create`, which rejects with `isTooManyRequests` if a PodDisruptionBudget blocks the eviction. */
  eviction: { metadata: never; status: "Success" };
  /** For `create`. The token is not enumerable, so logs and copies of the response lack it. */
  token: { metadata: never; status: { token: string; expirationTimestamp: Time } };
}

const TYPES = {
  scale: { apiVersion: "autoscaling/v1", kind: "Scale" },
  eviction: { apiVersion: "policy/v1", kind: "Eviction" },
  token: { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest" },
} as const;

/** Returns a subresource as a resource type, for live reads and writes. Its objects have the name of the object that they belong to. */
export function subresourceOf<N extends keyof Subresources>(parent: Resource, name: N): Resource<Subresources[N]> {
  if (!Object.hasOwn(TYPES, name)) {
    throw new StalewatchError(
      "BAD_ARGUMENTS",
      `unknown subresource "${name}" of ${resourceName(parent)}`,
      'use "scale", "eviction" or "token", or write with the option { subresource: "status" }',
    );
  }
  const { group, version, kind, resource, namespaced } = parent;
  return { group, version, kind, resource, namespaced, protobuf: false, subresource: { name, type: TYPES[name] } };
}

/** Keeps the token of a TokenRequest out of JSON and `console.log`. */
export function hideToken(response: unknown): void {
  const status = isRecord(response) ? response["status"] : undefined;
  if (isRecord(status)) Object.defineProperty(status, "token", { enumerable: false });
}
