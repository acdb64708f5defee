import { compareText, isRecord, messageOf, pluralize, recordsIn, stringsIn } from "../../library/base/index.ts";
import {
  defineResource,
  deniedVerbs,
  isOfKubernetes,
  type KubeClient,
  type KubeObject,
  type Resource,
} from "../../library/kube/index.ts";
import { eachNamespace } from "../../cluster/sources/index.ts";

interface RulesReview extends KubeObject {
  readonly spec: { readonly namespace: string };
  readonly status?: unknown;
}

const rulesReviews: Resource<RulesReview> = defineResource<RulesReview>({
  group: "authorization.k8s.io",
  version: "v1",
  kind: "SelfSubjectRulesReview",
  resource: "selfsubjectrulesreviews",
  namespaced: false,
});

/** A review needs a namespace. None can have this name, so the response has only the rules that hold in all of them. */
const NO_NAMESPACE = "all.namespaces";
const VERBS = ["list", "watch"];

/** Built-in types without a profile whose objects show that their controller has handled a change, a creation or a deletion. */
const CHECKABLE: ReadonlySet<string> = new Set([
  "horizontalpodautoscalers",
  "namespaces",
  "persistentvolumeclaims",
  "poddisruptionbudgets",
  "replicasets",
  "replicationcontrollers",
  "resourcequotas",
  "validatingadmissionpolicies",
]);

/** `hasStatus` is false for a type without the subresource. */
type NamedType = Pick<Resource, "group" | "resource"> & { readonly hasStatus?: boolean };

/**
 * Reports which `candidates`, the types without a profile, may not be listed and watched, so that their controllers go unchecked. Returns
 * the Helm values that allow it. Sends one SelfSubjectRulesReview per namespace, however many types there are.
 */
export async function examineCoverage(
  client: KubeClient,
  candidates: readonly NamedType[],
  { namespaces, signal }: { readonly namespaces: readonly string[]; readonly signal: AbortSignal },
): Promise<{ readonly message: string; readonly values?: string; readonly skipped?: true }> {
  const types = candidates.filter(({ group, resource }) => !isOfKubernetes(group) || CHECKABLE.has(resource));
  if (types.length === 0) return { message: "no other type has a status" };
  try {
    const scopes = eachNamespace(namespaces);
    const denied = new Set((await Promise.all(scopes.map((one) => deniedIn(client, types, one, signal)))).flat());
    const all = `${pluralize(types.length, "other type")} with a status`;
    if (denied.size === 0) return { message: `can list and watch ${all}` };
    const advice = adviceFor([...denied], namespaces);
    const isOptional = [...denied].every(({ group }) => isOfKubernetes(group));
    const optional = isOptional
      ? " No action is needed, because other types are enough to show whether the control plane is working."
      : "";
    const message = `cannot list or watch ${denied.size} of ${all}.${optional} To check their controllers too, ${advice} to your Helm values:`;
    return { message, values: helmValues([...denied]) };
  } catch (error) {
    return { message: `skipped the types without a profile: ${messageOf(error)}`, skipped: true };
  }
}

/** `rbac.installedTypes` adds only custom types, and only to a ClusterRole. */
function adviceFor(denied: readonly NamedType[], namespaces: readonly string[]): string {
  if (namespaces.length > 0) return "add the ones that you can read yourself";
  const hasCustomType = denied.some(({ group }) => !isOfKubernetes(group));
  const more = denied.some(({ hasStatus }) => hasStatus === false) ? " and rbac.typesWithoutSubresource=true" : "";
  return hasCustomType ? `set rbac.installedTypes=true${more}, or add these` : "add these";
}

async function deniedIn(
  client: KubeClient,
  types: readonly NamedType[],
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<readonly NamedType[]> {
  const spec = { namespace: namespace ?? NO_NAMESPACE };
  const { status } = await client.create(rulesReviews, { metadata: {}, spec }, { signal });
  if (!isRecord(status)) throw new Error("the permission review has no status");
  const rules = recordsIn(status["resourceRules"]);
  const denied = types.filter((type) => !VERBS.every((verb) => rules.some((rule) => allows(rule, verb, type))));
  const [first] = denied;
  if (!first || status["incomplete"] !== true) return denied;
  // The webhook of a cloud provider does not list what it allows. It usually knows users, and not service accounts.
  const { length } = await deniedVerbs(client, { ...first, verbs: VERBS, namespace }, signal);
  if (length > 0) return denied;
  throw new Error("the API server cannot list your permissions: run doctor in the sidecar's pod");
}

function allows(rule: Readonly<Record<string, unknown>>, verb: string, type: NamedType): boolean {
  const has = (field: string, value: string): boolean =>
    stringsIn(rule[field]).some((one) => one === value || one === "*");
  const { resourceNames: names } = rule;
  const isForAll = !Array.isArray(names) || names.length === 0;
  return isForAll && has("verbs", verb) && has("apiGroups", type.group) && has("resources", type.resource);
}

/** One rule per API group, the custom ones first. Names are quoted, because YAML reads some words as numbers or Booleans. */
function helmValues(types: readonly NamedType[]): string {
  const rules = [...Map.groupBy(types, ({ group }) => group)]
    .toSorted(([a], [b]) => Number(isOfKubernetes(a)) - Number(isOfKubernetes(b)) || compareText(a, b))
    .map(([group, members]) => {
      const names = members.map(({ resource }) => JSON.stringify(resource)).toSorted();
      return `    - {apiGroups: [${JSON.stringify(group)}], resources: [${names.join(", ")}], verbs: [list, watch]}\n`;
    });
  return `rbac:\n  extraRules:\n${rules.join("")}`;
}
