import { expect, it } from "vitest";
import { isOfKubernetes } from "../../../src/library/kube/index.ts";

it.each([
  ["", "example.com"],
  ["apps", "apps.openshift.io"],
  ["networking.k8s.io", "gateway.networking.k8s.io"],
  ["storage.k8s.io", "snapshot.storage.k8s.io"],
  ["scheduling.k8s.io", "scheduling.x-k8s.io"],
  ["authentication.k8s.io", "authentication.k8s.io.example.com"],
  ["authorization.k8s.io", "authorization.openshift.io"],
  ["flowcontrol.apiserver.k8s.io", "autoscaling.k8s.io"],
])("the group %j is built in, and %j is not", (builtIn, custom) => {
  expect(isOfKubernetes(builtIn)).toBe(true);
  expect(isOfKubernetes(custom)).toBe(false);
});
