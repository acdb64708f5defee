import { expect, test } from "vitest";
import { isForbidden, resources } from "stalewatch";
import { Rig } from "../controller/rig.ts";

const forbidden = (why: string): string => `pods "a" is forbidden: ${why}`;

test.each([
  [forbidden("exceeded quota: pods, requested: pods=1, used: pods=2, limited: pods=2"), "ResourceQuota, or raise it"],
  [forbidden("failed quota: compute: must specify limits.cpu for: main"), "set the requests and limits"],
  [forbidden("status unknown for quota: compute, resources: pods"), "has been calculated"],
  [forbidden("maximum cpu usage per Container is 1, but limit is 2"), "LimitRange"],
  [forbidden('violates PodSecurity "restricted:latest": runAsNonRoot != true'), "pod-security.kubernetes.io/enforce"],
  [forbidden("ValidatingAdmissionPolicy 'images' with binding 'images' denied request: no tag"), "this policy"],
  ['admission webhook "check.example.com" denied the request: exceeded quota: teams', "this webhook"],
  [forbidden("unable to create new content in namespace shop because it is being terminated"), "being deleted"],
  [
    forbidden("cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on"),
    "finalizers subresource",
  ],
  [forbidden('user "a" (groups=[]) is attempting to grant RBAC permissions not currently held'), "grant only"],
  [forbidden("no PriorityClass with name high was found"), "admission control"],
  [
    forbidden('User "a" cannot create resource "pods" in API group "" in the namespace "shop"'),
    "add to a Role in shop",
  ],
])("the remedy fits the cause: %s", async (message, remedy) => {
  await using rig = await Rig.make();
  rig.cluster.faults.failRequests({ match: { verb: "create" }, status: 403, reason: "Forbidden", message });
  const error = await rig.client
    .create(resources.pods, { metadata: { name: "a", namespace: "shop" } })
    .catch((thrown: unknown) => thrown);
  expect(isForbidden(error)).toBe(true);
  expect(String(error)).toContain(message);
  expect(String(error)).toContain(remedy);
  expect(String(error).includes("Role")).toBe(remedy.includes("Role"));
});

test.each([
  [{}, "jobs"],
  [{ subresource: "status" }, "jobs/status"],
] as const)("a write with the options %j needs a rule for %s", async (options, resource) => {
  await using rig = await Rig.make();
  const job = { namespace: "shop", name: "a" };
  rig.cluster.objects.create(resources.jobs, { metadata: job, spec: {} });
  const live = await rig.client.get(resources.jobs, job);
  for (const verb of ["update", "patch"] as const) {
    rig.cluster.faults.failRequests({ match: { verb }, status: 403, reason: "Forbidden", message: "denied" });
  }
  const patched = rig.client.patch(resources.jobs, job, { type: "merge", body: {} }, options);
  await expect(patched).rejects.toThrow(`resources: ["${resource}"], verbs: ["patch"]`);
  const updated = live && rig.client.update(resources.jobs, live, options);
  await expect(updated).rejects.toThrow(`resources: ["${resource}"], verbs: ["update"]`);
});
