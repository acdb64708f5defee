// Says which program a process belongs to. The recording rule in alerting/rules/identity.ts follows the same order, so the
// sidecar, `tune` and the alerts agree.
//
// The pod shop/orders-controller-manager-7d9f8b6c55-x2k4p belongs to the program with the id "shop/orders-controller-manager",
// whichever scrape job finds it. If it exports the name "orders", that's what people see, but the id stays the same.

type TargetLabels = Readonly<Record<string, string | undefined>>;

/** The random parts of a pod's name have no vowels, which tells them from words. */
const RANDOM = "[^-aeiouy]";

/**
 * Matches a pod's name, and captures its workload in exactly one of three groups. They're for a Deployment, for the
 * control plane's static pods, and for a StatefulSet, a DaemonSet or a Deployment whose hash was cut short. Other static
 * pods often end with a node name such as ip-10-0-1-23, which mustn't look like a StatefulSet of its own.
 */
export const WORKLOAD_IN_POD: string = [
  `(.+)-${RANDOM}{6,10}-${RANDOM}{5}`,
  "((?:kube|cloud)-(?:apiserver|controller-manager|scheduler))-.+",
  `(.+?)(?:(?:-[0-9]+){4}|-[0-9]+|-${RANDOM}{5,15})`,
].join("|");

const POD_NAME = new RegExp(`^(?:${WORKLOAD_IN_POD})$`);

/** Undefined if the name fits no pattern, as for a bare pod. */
export function workloadOfPod(pod: string): string | undefined {
  return POD_NAME.exec(pod)?.slice(1).find(Boolean);
}

export function programId(namespace: string, workload: string): string {
  return `${namespace}/${workload}`;
}

/** Returns what runs a scrape target, if its labels show the workload or the Service. */
export function workloadOfTarget({ pod = "", service }: TargetLabels): string | undefined {
  return workloadOfPod(pod) ?? service;
}

export function programIdOfTarget(labels: TargetLabels): string | undefined {
  const workload = workloadOfTarget(labels);
  return workload ? programId(labels["namespace"] ?? "", workload) : undefined;
}

/** These run as static pods or outside the cluster, so they have no workload object. Undefined for any other name. */
export function controlPlaneId(name: string): string | undefined {
  return name === "kube-controller-manager" || name === "kube-scheduler" ? programId("kube-system", name) : undefined;
}
