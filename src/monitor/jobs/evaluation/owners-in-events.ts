import { type DeepReadonly, groupVersionOf, type KubeObject, resources } from "../../../runtime/kube/index.ts";
import { jobNotCreated, rejectedJobIn } from "../../checks/index.ts";
import {
  genericOwner,
  isBuiltIn,
  ownerResource,
  type OwnerRules,
  type Snapshot,
  typeKey,
} from "../../objects/index.ts";
import type { EvaluatedType } from "./evaluated-types.ts";

export interface OwnerInEvent {
  readonly type: EvaluatedType;
  readonly object: DeepReadonly<KubeObject>;
}

/** A dump may lack a custom resource, and contain its event that it cannot create a Job. Leaves out the types of `known`. */
export function ownersInEvents(snapshot: Snapshot, known: readonly OwnerRules[]): readonly OwnerInEvent[] {
  const evaluated = new Set(
    known.filter((rules) => snapshot.knows(ownerResource(rules))).map(({ resource }) => typeKey(resource)),
  );
  const owners = new Map<string, OwnerInEvent>();
  for (const event of snapshot.listDecodable(resources.events)) {
    const { apiVersion = "", kind = "", namespace = "", name = "", uid } = event.involvedObject ?? {};
    if (uid === undefined || rejectedJobIn(event) === undefined) continue;
    const { group, version } = groupVersionOf(apiVersion);
    if (isBuiltIn(group) || evaluated.has(typeKey({ group, kind }))) continue;
    const rules = genericOwner({ group, version, kind, resource: `${kind.toLowerCase()}s`, namespaced: true });
    const resource = ownerResource(rules);
    const order = [{ stage: "any", applies: () => true, checks: [jobNotCreated(rules)], final: true }];
    owners.set(uid, {
      type: { resource, order, reads: [] },
      object: { metadata: { namespace, name, uid, resourceVersion: "" } },
    });
  }
  return [...owners.values()];
}
