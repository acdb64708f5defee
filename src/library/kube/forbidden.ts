/** Admission rejects a write with 403 too, and only the message shows why. The first match counts: a webhook or policy can quote any text. */
const ADMISSION: readonly (readonly [cause: RegExp, remedy: string])[] = [
  [/admission webhook "[^"]*" denied/, "change the object as this webhook requires, or ask its owner for an exception"],
  [/ValidatingAdmissionPolicy '/, "change the object as this policy requires, or ask its owner for an exception"],
  [/violates PodSecurity/, "change the pod as listed, or the namespace's pod-security.kubernetes.io/enforce label"],
  [/exceeded quota: /, "delete objects that count toward this ResourceQuota, or raise it"],
  [/failed quota: /, "set the requests and limits that this ResourceQuota requires"],
  [/status unknown for quota: /, "retry when the usage of this ResourceQuota has been calculated"],
  [/(?:usage|ratio) per (?:Container|Pod|PersistentVolumeClaim) is/, "stay within the LimitRange of the namespace"],
  [/because it is being terminated/, "do not create objects in this namespace, because it is being deleted"],
  [
    /cannot set blockOwnerDeletion/,
    `allow "update" on the finalizers subresource of the owner's resource type, or create it with { owner: false }`,
  ],
  [/attempting to grant RBAC permissions/, "grant only permissions that this user has"],
  // Every authorizer's denial starts with the user.
  [/ is forbidden: (?!User ")/, "fix the problem that admission control reports"],
];

/** Returns the remedy for the message of a 403, or undefined if the request lacks a permission. */
export function admissionRemedy(verb: string, message: string): string | undefined {
  // Reads do not pass admission control.
  if (verb === "get" || verb === "list" || verb === "watch") return undefined;
  return ADMISSION.find(([cause]) => cause.test(message))?.[1];
}
