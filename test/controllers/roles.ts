// Roles and bindings for small dumps. ServiceAccounts are in the namespace `ops`.
const API = "rbac.authorization.k8s.io/v1";

export function clusterRole(name: string, resources: string, more: object = {}, group = "example.com"): object {
  const rules = [{ apiGroups: [group], resources: resources.split(","), verbs: ["patch"] }];
  return { apiVersion: API, kind: "ClusterRole", metadata: { name, uid: `role-${name}` }, rules, ...more };
}

export function binding(role: string, account: string, subject: object = {}): object {
  return {
    apiVersion: API,
    kind: "ClusterRoleBinding",
    metadata: { name: `${role}-${account}`, uid: `${role}-${account}` },
    roleRef: { kind: "ClusterRole", name: role },
    subjects: [{ kind: "ServiceAccount", namespace: "ops", name: account, ...subject }],
  };
}

/** Lets the account write these resources. */
export function grant(account: string, resources: string, group?: string): readonly object[] {
  return [clusterRole(account, resources, {}, group), binding(account, account)];
}
