import { expect, it } from "vitest";
import { writeOf } from "../../../src/library/client-node/write-request.ts";

it.each([
  ["POST", "/apis/batch/v1/namespaces/a/jobs", "create batch/jobs a/"],
  ["PUT", "/k8s/clusters/c/apis/example.com/v1beta1/namespaces/a/reports/b/status", "update example.com/reports a/b"],
  ["PATCH", "/api/v1/nodes/b?fieldManager=x", "patch /nodes /b"],
  ["PUT", "/api/v1/namespaces/a/finalize", "update /namespaces /a"],
  ["DELETE", "/api/v1/namespaces/a", "delete /namespaces /a"],
  ["DELETE", "/api/v1/namespaces/api/pods/v1", "delete /pods api/v1"],
  [
    "DELETE",
    "/apis/rbac.authorization.k8s.io/v1/clusterroles/a%3Ab",
    "delete rbac.authorization.k8s.io/clusterroles /a:b",
  ],
  ["DELETE", "/api/v1/namespaces/a/pods", "deletecollection /pods a/"],
  ["POST", "/api/v1/namespaces/a/pods/b/eviction", "delete /pods a/b"],
  ["POST", "/api/v1/namespaces/a/pods/b/proxy", undefined],
  ["GET", "/api/v1/namespaces/a/pods/b", undefined],
  ["POST", "/api/v1/namespaces/a/pods?dryRun=All", undefined],
  ["DELETE", "/api/v1/namespaces/a/pods/dry", undefined],
])("%s %s is %s", (method, path, expected) => {
  const body = path.endsWith("/dry") ? '{"dryRun":["All"]}' : undefined;
  const write = writeOf({
    getHttpMethod: () => method,
    getUrl: () => `https://cluster.test${path}`,
    getBody: () => body,
  });
  const { group, resource } = write?.resource ?? {};
  expect(write && `${write.verb} ${group}/${resource} ${write.ref.namespace ?? ""}/${write.ref.name ?? ""}`).toBe(
    expected,
  );
});
