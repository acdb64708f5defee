import { expect, it } from "vitest";
import { lostStatusRight } from "../../../src/controllers/process/lost-permission.ts";
import type { RbacLinks } from "../../../src/cluster/sources/index.ts";
import { withRevoked } from "../../../src/cluster/sources/links/status-rights.ts";
import { RoleIndex } from "../../../src/cluster/sources/links/roles.ts";
import { linkedIn } from "../linked.ts";
import { binding, clusterRole, grant } from "../roles.ts";
import { ago, deployment, program, widget } from "../small-dumps.ts";

const LOST = {
  cause: "forbidden",
  account: "ops/alpha",
  verb: "update",
  resource: "widgets/status",
  group: "example.com",
};

function role(name: string, resources: string, rule: object = {}): object {
  const rules = [{ apiGroups: ["example.com"], resources: resources.split(","), verbs: ["*"], ...rule }];
  return clusterRole(name, "", { rules });
}

function inNamespace(namespace: string, object: object): object {
  const { kind, metadata } = object as { kind: string; metadata: object };
  return { ...object, kind: kind.replace("Cluster", ""), metadata: { ...metadata, namespace } };
}

const group = (name: string): object => binding("more", "", { kind: "Group", name });
const NAMESPACED = [clusterRole("none", "gadgets"), binding("none", "other")].map((one) =>
  inNamespace("kube-system", one),
);
/** Shows that a dump has all roles. */
const WHOLE = { ...binding("viewer", "other"), metadata: { name: "cluster-admin", uid: "admin" } };
const ALPHA = [...program("alpha", "lock"), ...NAMESPACED, role("viewer", "widgets", { verbs: ["list"] })];
const OWN = [role("alpha", "widgets"), binding("alpha", "alpha")];
const WRITTEN = widget("a", { manager: "alpha" });
const MORE = role("more", "widgets/status");
const SIBLING = [deployment("beta"), ...grant("beta", "widgets/status")];

function lostIn(items: readonly object[], change?: (links: RbacLinks) => RbacLinks): object | undefined {
  const { process, objects, links } = linkedIn(items, change);
  return lostStatusRight(process, objects, links);
}

it.each([
  ["nothing else", [], LOST],
  ["a second role", [MORE, binding("more", "alpha")], undefined],
  ["a role that only reads it", [role("more", "widgets/status", { verbs: ["get"] }), binding("more", "alpha")], LOST],
  [
    "a role for single objects",
    [role("more", "widgets/status", { resourceNames: ["a"] }), binding("more", "alpha")],
    undefined,
  ],
  ["a role for each status", [role("more", "*/status", { apiGroups: ["*"] }), binding("more", "alpha")], undefined],
  ["a role in another group", [role("more", "*/status", { apiGroups: ["other.com"] }), binding("more", "alpha")], LOST],
  ["a RoleBinding", [MORE, inNamespace("shop", binding("more", "alpha"))], undefined],
  ["the role edit", [role("edit", "widgets/status"), binding("edit", "alpha")], undefined],
  ["a role that the dump lacks", [binding("more", "alpha")], undefined],
  ["a role for all accounts", [MORE, group("system:serviceaccounts")], undefined],
  ["a role for all users", [MORE, group("system:authenticated")], undefined],
  ["a role for its namespace", [MORE, group("system:serviceaccounts:ops")], undefined],
  ["a role for another namespace", [MORE, group("system:serviceaccounts:shop")], LOST],
  [
    "an aggregated role",
    [
      { ...MORE, metadata: { name: "more", labels: { part: "yes" } } },
      clusterRole("sum", "", { aggregationRule: { clusterRoleSelectors: [{ matchLabels: { part: "yes" } }] } }),
      binding("sum", "alpha"),
    ],
    undefined,
  ],
])("a role without the status, and %s", (_, more, expected) => {
  expect(lostIn([WRITTEN, ...ALPHA, ...OWN, ...more])).toEqual(expected);
});

it("needs a write of this program through the subresource", () => {
  const direct = JSON.parse(JSON.stringify(WRITTEN).replace('"subresource":"status",', "")) as object;
  expect(lostIn([direct, ...ALPHA, ...OWN])).toBeUndefined();
  expect(lostIn([widget("a", { manager: "gamma" }), ...ALPHA, ...OWN])).toBeUndefined();
});

it.each([
  ["71h", LOST],
  ["73h", undefined],
])("needs no write since the roles changed, %s ago", (changed, expected) => {
  const since = Date.parse(ago(changed));
  const dated = (links: RbacLinks): RbacLinks => ({ ...links, statusRights: { ...links.statusRights!, since } });
  expect(lostIn([WRITTEN, ...ALPHA, ...OWN], dated)).toEqual(expected);
});

it.each([
  ["all roles", [WHOLE], LOST],
  ["only some roles", [binding("viewer", "other")], undefined],
  ["all roles, of which its own is for other types", [WHOLE, ...grant("alpha", "gadgets/status")], undefined],
])("a program without its binding, in a dump with %s", (_, more, expected) => {
  expect(lostIn([WRITTEN, ...ALPHA, ...more])).toEqual(expected);
});

it.each([
  ["has no binding", [], "alpha", LOST],
  [
    "is allowed to update the finalizers",
    [...OWN, ...grant("alpha", "widgets/finalizers,gadgets/status").map(renamed)],
    "alpha",
    LOST,
  ],
  ["may only share its binary", [...OWN, ...grant("alpha", "gadgets/status").map(renamed)], "beta", undefined],
])("next to a sibling with the permission, the writer of the status %s", (_, more, name, expected) => {
  const items = [WRITTEN, ...ALPHA, WHOLE, ...SIBLING, ...more];
  expect(linkedIn(items).process.workload?.object.metadata.name).toBe(name);
  expect(lostIn(items)).toEqual(expected);
});

function renamed(object: object): object {
  const json = object as { kind: string };
  return json.kind === "ClusterRole" ? { ...json, metadata: { name: "second" } } : binding("second", "alpha");
}

it.each([
  ["widgets,widgets/finalizers", LOST],
  ["widgets", undefined],
])("with a field manager that names no program, and a role for %s", (resources, expected) => {
  expect(lostIn([widget("a"), ...ALPHA, role("alpha", resources), binding("alpha", "alpha")])).toEqual(expected);
});

it.each([
  ["no Lease, so that it has other credentials", role("lock", "configmaps", { apiGroups: [""] }), undefined],
  ["its Lease", role("lock", "leases", { apiGroups: ["coordination.k8s.io"], resourceNames: ["lock"] }), LOST],
])("a leading program whose account may write no status, and %s", (_, lock, expected) => {
  const index = new RoleIndex();
  for (const json of [lock, binding("lock", "alpha")])
    index.add({ group: "rbac.authorization.k8s.io", kind: json.kind }, json);
  const { leaseWriters } = index.statusRightsOf([]);
  const listed = (links: RbacLinks): RbacLinks => ({
    ...links,
    statusRights: { ...links.statusRights!, leaseWriters },
  });
  expect(lostIn([WRITTEN, ...ALPHA, WHOLE], listed)).toEqual(expected);
});

it.each([
  ["leads with a Lease in a namespace whose roles were listed", "2s", ["ops"], undefined],
  ["leads with a Lease in a namespace whose roles weren't listed", "2s", ["shop"], LOST],
  ["has stopped renewing its Lease", "1h", ["ops"], LOST],
])("a program that seems to have no permission for Leases, and %s", (_, renewed, namespaces, expected) => {
  const listed = (links: RbacLinks): RbacLinks => ({
    ...links,
    statusRights: { ...links.statusRights!, leaseWriters: [], namespaces },
  });
  const items = [WRITTEN, ...program("alpha", "lock", renewed), ...NAMESPACED, ...OWN];
  expect(lostIn(items, listed)).toEqual(expected);
});

it("keeps the program whose binding was deleted while the source watched", () => {
  const after = [widget("a"), ...ALPHA, WHOLE];
  const before = linkedIn([...after, ...grant("alpha", "widgets/status")]);
  const remembering = (links: RbacLinks): RbacLinks => withRevoked(links, before.links, [before.objects.waits.type]);
  expect(lostIn(after)).toBeUndefined();
  expect(lostIn(after, remembering)).toEqual(LOST);
  expect(linkedIn(after, remembering).process.link?.reasons).toEqual([
    "was allowed to write the status of widgets.example.com",
  ]);
});

it.each([
  ["*", "alpha"],
  ["other.com", undefined],
])("a role that names the status in the group %s links %s", (apiGroup, name) => {
  const { process } = linkedIn([widget("a"), deployment("alpha"), ...grant("alpha", "widgets/status", apiGroup)]);
  expect(process.workload?.object.metadata.name).toBe(name);
});
