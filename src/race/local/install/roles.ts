// Reads what the role bindings of an installation allow a pod to do.
import { type Json, recordsIn } from "../../../library/base/index.ts";
import { isOfKubernetes } from "../../../library/kube/index.ts";
import { fieldsAt } from "../../trial/index.ts";
import { readName, valueAt, wordsAt } from "./objects.ts";

const WRITES: ReadonlySet<string> = new Set(["create", "update", "patch", "delete", "deletecollection", "*"]);

/** Returns the subjects of role bindings that name the account of the pod. */
export function subjectsFor(objects: readonly Json[], pod: Json): readonly Json[] {
  const account = valueAt(pod, "spec", "serviceAccountName");
  const subjects = objects.flatMap((object) => recordsIn(object["subjects"]));
  return subjects.filter(({ kind, name }) => kind === "ServiceAccount" && name === account);
}

/** Whether the roles of the pod may be those of the controller under test. A database has a role too, to find its peers or elect a leader. */
export function mayBeController(objects: readonly Json[], pod: Json, hasCustomTypes: boolean): boolean {
  return mayHaveRule(objects, pod, hasCustomTypes ? coversCustomType : allowsWrites);
}

/** Whether the pod may write anything but Events and Leases. */
export function mayWrite(objects: readonly Json[], pod: Json): boolean {
  return mayHaveRule(objects, pod, allowsWrites);
}

/** A role with unknown rules may allow anything, except for the built-in `view`. */
function mayHaveRule(objects: readonly Json[], pod: Json, isWanted: (rule: Json) => boolean): boolean {
  const bindings = objects.filter((object) => subjectsFor([object], pod).length > 0);
  return bindings.some((binding) => {
    const { kind, name } = fieldsAt(binding, "roleRef");
    const roles = objects.filter((object) => object["kind"] === kind && readName(object) === name);
    if (roles.length === 0 || roles.some((role) => "aggregationRule" in role)) return name !== "view";
    return roles.flatMap((role) => recordsIn(role["rules"])).some(isWanted);
  });
}

function coversCustomType(rule: Json): boolean {
  return wordsAt(rule, "apiGroups").some((group) => group === "*" || !isOfKubernetes(group));
}

function allowsWrites(rule: Json): boolean {
  const isForObjects = wordsAt(rule, "resources").some((resource) => resource !== "events" && resource !== "leases");
  return isForObjects && wordsAt(rule, "verbs").some((verb) => WRITES.has(verb));
}
