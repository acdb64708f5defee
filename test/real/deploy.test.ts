import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { isOfKubernetes } from "../../src/library/kube/index.ts";
import type { DoctorResult } from "../../src/cli/doctor/index.ts";
import {
  type ClusterAccess,
  clusterTools,
  describeReal,
  eventually,
  type Json,
  type Rule,
  sharedCluster,
  stalewatch,
} from "./harness/index.ts";

const NAMESPACE = "stalewatch";
const manifest = join(import.meta.dirname, "../../deploy/stalewatch.yaml");
const COLLECTIONS: Readonly<Record<string, string>> = {
  Namespace: "/api/v1/namespaces",
  ServiceAccount: `/api/v1/namespaces/${NAMESPACE}/serviceaccounts`,
  ConfigMap: `/api/v1/namespaces/${NAMESPACE}/configmaps`,
  NetworkPolicy: `/apis/networking.k8s.io/v1/namespaces/${NAMESPACE}/networkpolicies`,
  Service: `/api/v1/namespaces/${NAMESPACE}/services`,
  Deployment: `/apis/apps/v1/namespaces/${NAMESPACE}/deployments`,
  Role: `/apis/rbac.authorization.k8s.io/v1/namespaces/${NAMESPACE}/roles`,
  RoleBinding: `/apis/rbac.authorization.k8s.io/v1/namespaces/${NAMESPACE}/rolebindings`,
  ClusterRole: "/apis/rbac.authorization.k8s.io/v1/clusterroles",
  ClusterRoleBinding: "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
};

/** The part of a Role or ClusterRole that is tried one rule at a time. */
interface Role {
  readonly path: string;
  readonly rules: readonly Rule[];
}

describeReal("deploy/stalewatch.yaml on a cluster with RBAC", clusterTools, () => {
  let access: ClusterAccess;
  let token: string;
  const made: string[] = [];

  beforeAll(async () => {
    access = sharedCluster();
  });
  afterAll(async () => {
    for (const path of made.toReversed()) await access.raw.delete(path);
  });

  async function apply(objects: readonly Json[]): Promise<void> {
    for (const object of objects) {
      const collection = COLLECTIONS[object["kind"] as string] as string;
      await access.raw.post(collection, object);
      made.push(`${collection}/${object.metadata.name}`);
    }
    token = await access.serviceAccountToken(NAMESPACE, "stalewatch", 3_600);
  }

  function kubeconfig(): string {
    return access.kubeconfig({ credentials: { token }, namespace: NAMESPACE });
  }

  async function diagnoses(): Promise<readonly DoctorResult[]> {
    const { stdout } = await stalewatch("doctor", "--metrics-secure", `--kubeconfig=${kubeconfig()}`, "-o", "json");
    return JSON.parse(stdout) as DoctorResult[];
  }

  async function denied(): Promise<readonly DoctorResult[]> {
    return (await diagnoses()).filter(({ ok }) => !ok);
  }

  test("grants the permissions that the sidecar needs, and no others", async () => {
    const objects = parseAllDocuments(readFileSync(manifest, "utf8")).map((document) => document.toJS() as Json);
    await apply(objects);
    await eventually("doctor reports no missing permission", async () => (await denied()).length === 0);
    const roles: Role[] = objects
      .filter(({ kind, metadata }) => kind === "ClusterRole" && metadata.name === "stalewatch")
      .map(({ metadata, rules }) => ({
        path: `${COLLECTIONS["ClusterRole"]}/${metadata.name}`,
        rules: rules as Rule[],
      }));
    expect(roles).toHaveLength(1);
    for (const { path, rules } of roles) {
      for (const [index, rule] of rules.entries()) {
        // A custom resource is needed only if it is installed.
        if (rule.apiGroups?.some((group) => !isOfKubernetes(group))) continue;
        for (const verb of rule.verbs) {
          const less = rules.with(index, { ...rule, verbs: rule.verbs.filter((other) => other !== verb) });
          await access.raw.patch(path, { rules: less.filter(({ verbs }) => verbs.length > 0) });
          await eventually(`doctor misses ${verb} on ${String(rule.resources)}`, async () => {
            // A type without a profile is only a remark, and so are roles.
            return (await diagnoses()).some(({ ok, message, values = "" }) =>
              ok
                ? rule.resources?.some(
                    (resource) =>
                      values.includes(`"${resource}"`) || (values.includes("readRoles") && message.includes(resource)),
                  )
                : message.includes(` ${verb} `) && rule.resources?.some((resource) => message.includes(resource)),
            );
          });
        }
      }
      await access.raw.patch(path, { rules });
    }
    await eventually("doctor reports no missing permission again", async () => (await denied()).length === 0);
  });
});
