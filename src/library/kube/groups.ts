/** The groups below k8s.io that kube-apiserver serves, apart from those below apiserver.k8s.io. */
const OWN_GROUPS: ReadonlySet<string> = new Set(
  [
    "admissionregistration",
    "apiextensions",
    "apiregistration",
    "authentication",
    "authorization",
    "certificates",
    "coordination",
    "discovery",
    "events",
    "networking",
    "node",
    "rbac.authorization",
    "resource",
    "scheduling",
    "storage",
    "storagemigration",
  ].map((name) => `${name}.k8s.io`),
);

/**
 * Whether kube-apiserver itself has the group. That of a custom resource always has a dot.
 * Many custom resources are below k8s.io too, such as those of the Gateway API.
 */
export function isOfKubernetes(group: string): boolean {
  return !group.includes(".") || OWN_GROUPS.has(group) || group.endsWith(".apiserver.k8s.io");
}
