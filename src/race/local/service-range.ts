// Chooses the range from which the API server of a trial gives Services their addresses.
import { isRecord } from "../../library/base/index.ts";

/** It is reserved for documentation, so a program that calls a Service reaches nothing in the user's network. */
export const UNROUTED_RANGE = "192.0.2.0/24";
/** The range of envtest. It may be in use in the user's network. */
export const ENVTEST_RANGE = "10.0.0.0/24";

const IN_ENVTEST_RANGE = /^10\.0\.0\.\d{1,3}$/;
const IN_UNROUTED_RANGE = /^192\.0\.2\.\d{1,3}$/;
const CLUSTER_IP_FIELD = /clusterIPs?$/i;

/** Returns the range of envtest only if the objects need it: they fix a `clusterIP` in it, and none in the other. */
export function serviceRangeFor(objects: readonly unknown[]): string {
  const addresses = clusterIPsIn(objects);
  const needsEnvtestRange = addresses.some((address) => IN_ENVTEST_RANGE.test(address));
  const needsUnroutedRange = addresses.some((address) => IN_UNROUTED_RANGE.test(address));
  return needsEnvtestRange && !needsUnroutedRange ? ENVTEST_RANGE : UNROUTED_RANGE;
}

/** Searches at any depth, because a custom resource may hold the template of a Service. */
function clusterIPsIn(value: unknown, field: string = ""): readonly string[] {
  if (typeof value === "string") return CLUSTER_IP_FIELD.test(field) ? [value] : [];
  if (Array.isArray(value)) return value.flatMap((item) => clusterIPsIn(item, field));
  return isRecord(value) ? Object.entries(value).flatMap(([name, child]) => clusterIPsIn(child, name)) : [];
}
