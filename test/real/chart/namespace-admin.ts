import { ControllerManager, eventually, type RealCluster } from "../harness/index.ts";

const apiGroup = "rbac.authorization.k8s.io";

/** Creates a namespace. Returns the kubeconfig of a user who has Kubernetes' role `admin` there, and nothing else. */
export async function namespaceAdmin(cluster: RealCluster, namespace: string): Promise<string> {
  const name = `${namespace}-admin`;
  await cluster.raw.post("/api/v1/namespaces", { metadata: { name: namespace } });
  await cluster.raw.post(`/apis/${apiGroup}/v1/namespaces/${namespace}/rolebindings`, {
    metadata: { name },
    roleRef: { apiGroup, kind: "ClusterRole", name: "admin" },
    subjects: [{ apiGroup, kind: "User", name }],
  });
  // The role is empty until a controller has filled it from `edit`, and that from `view`, which alone has pods/log.
  await using _ = await ControllerManager.start(cluster, { controllers: ["clusterrole-aggregation"] });
  const isFilled = async (): Promise<boolean> =>
    JSON.stringify(await cluster.raw.get(`/apis/${apiGroup}/v1/clusterroles/admin`)).includes('"pods/log"');
  await eventually("the role admin has its rules", isFilled, { timeoutMs: 120_000 });
  return cluster.kubeconfig({ credentials: cluster.authority.issue(name) });
}
