import type { DeepReadonly, Lease } from "../../library/kube/index.ts";
import { leaseClassOf } from "../../cluster/objects/index.ts";
import { endsWithWords, type ParsedName, parseLeaseName } from "./names.ts";
import { MAX_NAME_START, type AppsWorkload, type Workloads } from "./workloads.ts";

/** A Lease for leader election. */
export interface Election {
  readonly lease: DeepReadonly<Lease>;
  /** The workload whose pod holds it, or held it. */
  readonly workload: AppsWorkload | undefined;
}

/** Returns the Leases for leader election, each with its workload: found by the holder's pod name, or else by the Lease's name. */
export function electionsAmong(leases: readonly DeepReadonly<Lease>[], workloads: Workloads): readonly Election[] {
  return leases
    .filter((lease) => leaseClassOf(lease) === "election")
    .map((lease) => ({ lease, workload: findByHolder(lease, workloads) ?? findByLeaseName(lease, workloads) }));
}

/**
 * Finds the workload whose pod holds a Lease. A holder such as `widget-operator-7d4b9c8f6d-x2k9p_<uuid>` starts with
 * the pod's name, which starts with the workload's. So we cut it at each dash, and try the longest prefix first.
 */
function findByHolder({ metadata, spec }: DeepReadonly<Lease>, workloads: Workloads): AppsWorkload | undefined {
  const holder = spec.holderIdentity ?? "";
  const dashes = Array.from(holder.slice(0, MAX_NAME_START).matchAll(/-/g), ({ index }) => index);
  for (const length of [MAX_NAME_START, ...dashes.toReversed()]) {
    const fits = workloads.called(holder.slice(0, length)).filter((one) => !one.isDeleted && isPodOf(one, holder));
    const near = fits.find(({ object }) => object.metadata.namespace === metadata.namespace);
    if (fits.length > 0) return near ?? (fits.length === 1 ? fits[0] : undefined);
  }
  return undefined;
}

interface NamedWorkload {
  readonly kind: string;
  readonly object: { readonly metadata: { readonly name: string } };
}

/** What follows the name of the workload in that of its pod. A program may append its own text. */
const POD_ENDINGS: Readonly<Record<string, RegExp>> = {
  Deployment: /^[\da-f]{1,10}-[a-z\d]{5}(?![a-z\d])/,
  DaemonSet: /^[a-z\d]{5}(?![a-z\d])/,
  StatefulSet: /^\d+(?![a-z\d])/,
};
/** The ending of a pod name that Kubernetes has truncated, which may have removed the end of the hash and the last dash. */
const CUT_ENDING = /^[a-z\d]{5}(?![a-z\d])/;

export function isPodOf({ kind, object }: NamedWorkload, holder: string): boolean {
  const start = `${object.metadata.name}-`;
  if (!holder.startsWith(start.slice(0, MAX_NAME_START))) return false;
  if (POD_ENDINGS[kind]?.test(holder.slice(start.length))) return true;
  const hash = holder.slice(start.length, MAX_NAME_START);
  return kind !== "StatefulSet" && /^[\da-f]{0,10}$/.test(hash) && CUT_ENDING.test(holder.slice(MAX_NAME_START));
}

/** The fallback for a released Lease, which has no holder, and for a pod on the host network, whose identity is the node's name. */
function findByLeaseName({ metadata, spec }: DeepReadonly<Lease>, workloads: Workloads): AppsWorkload | undefined {
  // The holder looks like a Deployment's pod, but no workload matched it. So that Deployment is gone, and we mustn't
  // guess another.
  if (/-[\da-f]{8,10}-[a-z\d]{5}(?![a-z\d])/.test(spec.holderIdentity?.split("_")[0] ?? "")) return undefined;
  const letters = parseLeaseName(metadata.name).words.join("");
  const test = { endings: [letters], fits: ({ words }: ParsedName) => endsWithWords(words, letters) };
  const near = workloads
    .fitting(test)
    .filter(({ isDeleted, object }) => !isDeleted && object.metadata.namespace === metadata.namespace);
  return near.length === 1 ? near[0] : undefined;
}
