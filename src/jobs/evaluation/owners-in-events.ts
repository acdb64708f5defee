import {
  type DeepReadonly,
  groupVersionOf,
  isOfKubernetes,
  type KubeObject,
  resources,
} from "../../library/kube/index.ts";
import { jobNotCreated, rejectedJobName } from "../../checks/index.ts";
import {
  genericOwner,
  ownerResource,
  type OwnerRules,
  type ClusterSnapshot,
  typeKey,
} from "../../cluster/objects/index.ts";
import type { EvaluatedType } from "./evaluated-types.ts";

export interface OwnerInEvent {
  readonly type: EvaluatedType;
  readonly object: DeepReadonly<KubeObject>;
}

/**
 * Returns stand-ins for custom resources that appear in a dump only through their Events.
 *
 * Suppose that a dump has no Backup objects, but has an Event that says that a Backup's Job was rejected. There is
 * neither a Job nor an owner to attach the finding to, so we make up the owner from the Event's reference. Skips
 * built-in types, and the types in `known` that the dump does contain.
 */
export function ownersInEvents(snapshot: ClusterSnapshot, known: readonly OwnerRules[]): readonly OwnerInEvent[] {
  const evaluated = new Set(
    known.filter((rules) => snapshot.knows(ownerResource(rules))).map(({ resource }) => typeKey(resource)),
  );
  const owners = new Map<string, OwnerInEvent>();
  for (const event of snapshot.listDecodable(resources.events)) {
    const { apiVersion = "", kind = "", namespace = "", name = "", uid } = event.involvedObject ?? {};
    if (uid === undefined || rejectedJobName(event) === undefined) continue;
    const { group, version } = groupVersionOf(apiVersion);
    if (isOfKubernetes(group) || evaluated.has(typeKey({ group, kind }))) continue;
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
