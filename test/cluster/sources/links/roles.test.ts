import { expect, it } from "vitest";
import { RoleIndex } from "../../../../src/cluster/sources/links/roles.ts";
import type { Json } from "../../../../src/library/base/index.ts";
import { binding, clusterRole } from "../../../controllers/roles.ts";

/** Returns how often a role's label is read while the permissions of that many bindings to `admin` are resolved. */
function labelReads(bindings: number): number {
  let reads = 0;
  const labels = new Proxy({ part: "yes" }, { get: (target, key) => ((reads += 1), Reflect.get(target, key)) });
  const index = new RoleIndex();
  const objects = [
    clusterRole("lock", "leases", { metadata: { name: "lock", labels } }, "coordination.k8s.io"),
    clusterRole("admin", "", { aggregationRule: { clusterRoleSelectors: [{ matchLabels: { part: "yes" } }] } }),
    ...Array.from({ length: bindings }, (_, at) => binding("admin", `team-${at}`)),
  ] as readonly (Json & { kind: string })[];
  for (const json of objects) index.add({ group: "rbac.authorization.k8s.io", kind: json.kind }, json);
  expect(index.statusRightsOf([]).leaseWriters).toHaveLength(bindings);
  return reads;
}

it("follows the aggregation of a role once, however many bindings it has", () => {
  expect(labelReads(50)).toBe(labelReads(1));
});
