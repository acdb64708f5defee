/** The groups without a dot, such as `apps`, and those below k8s.io that kube-apiserver serves. */
const OWN_GROUPS =
  /^(?:[^.]*|(?:admissionregistration|api(?:extensions|registration)|.+\.apiserver|auth(?:entication|orization)|certificates|coordination|discovery|events|networking|node|rbac\.authorization|resource|scheduling|storage|storagemigration)\.k8s\.io)$/;

/**
 * Whether kube-apiserver itself has the group.
 * Many custom resources are below k8s.io too, such as those of the Gateway API.
 */
export function isOfKubernetes(group: string): boolean {
  return OWN_GROUPS.test(group);
}
