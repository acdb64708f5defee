// Decides whether the next steps for a missing RBAC permission may include a command that grants it.
//
// The evidence may be forged, because a tenant can write Events, and often controls text that a condition or a log
// repeats. If we trusted an Event that says "cannot list secrets", the person on call might paste a command that hands
// out every Secret. So we offer a command only if the account is really the controller's, the permission is an ordinary
// one (see permissions.ts), and the report is trustworthy for that scope. If only the account is certain, we show the
// rule with a warning. Otherwise we advise against granting anything.
import { changes, type NextStep } from "../../cluster/findings/index.ts";
import type { RbacDenial } from "../../cluster/profiles/index.ts";
import type { ControllerProcess } from "../process/processes.ts";
import { accountOf } from "../process/proof.ts";
import { dangerOf, kubectlNameOf } from "./permissions.ts";
import { type RefusalReport, SOURCES } from "./report.ts";

export interface GrantAdvice {
  readonly report: RefusalReport<RbacDenial>;
  /** What the steps offer: a kubectl command, only the RBAC rule, or nothing because the ServiceAccount is uncertain. */
  readonly gives: "command" | "rule" | "nothing";
  readonly steps: readonly NextStep[];
}

/** Returns the steps for one missing permission, based on the first report that justifies the most specific advice. */
export function adviseGrant(
  reports: readonly [RefusalReport<RbacDenial>, ...RefusalReport<RbacDenial>[]],
  process: ControllerProcess,
): GrantAdvice {
  const all = reports.map((report) => adviseOnReport(report, process)) as [GrantAdvice, ...GrantAdvice[]];
  return all.find(({ gives }) => gives === "command") ?? all.find(({ gives }) => gives === "rule") ?? all[0];
}

function adviseOnReport(report: RefusalReport<RbacDenial>, process: ControllerProcess): GrantAdvice {
  const { refusal, source } = report;
  // Don't ask for proof of the account if the report comes from RBAC: the proof would be the very rule that was lost.
  const caveat = source === "roles" ? undefined : checkAccount(report, process);
  if (caveat !== undefined)
    return { report, gives: "nothing", steps: [{ text: `Don't grant anything yet: ${caveat}.` }] };
  const { group, resource, namespace } = refusal;
  const verbs = source === "roles" ? WRITE_VERBS : neededVerbs(refusal);
  const rule = `{apiGroups: ${yamlList([group])}, resources: ${yamlList([resource])}, verbs: ${yamlList(verbs)}}`;
  const objection = dangerOf(refusal) ?? checkScope(report);
  if (objection !== undefined) {
    const text = `Restore this rule only if the operator's own manifests include it: ${rule}. Be careful: ${objection}.`;
    return { report, gives: "rule", steps: [{ text }] };
  }
  const [home = "", name = ""] = refusal.account.split("/");
  const account = { metadata: { namespace: home, name, uid: "", resourceVersion: "" } };
  const steps = [
    { text: `Add this rule to its role's manifest: ${rule}.` },
    changes.grantPermission(account, { verbs, resource: kubectlNameOf(refusal), namespace }),
  ];
  return { report, gives: "command", steps };
}

const HOW_TO_PROVE = "set workload to NAMESPACE/NAME in a profile";

function checkAccount(report: RefusalReport<RbacDenial>, { workload, proof }: ControllerProcess): string | undefined {
  const { refusal, source } = report;
  const { account, namespace } = refusal;
  if (account !== accountOf(workload))
    return `only ${SOURCES[source]} links ServiceAccount ${account} to this controller. Find out which account the controller runs as`;
  if (proof === "cluster") return undefined;
  // The workload may be a tenant's, so its text counts only for the namespace that it comes from.
  const origin = source === "log" ? workload?.object.metadata.namespace : report.namespace;
  const staysAtOrigin = namespace !== undefined && namespace === origin;
  if (staysAtOrigin && (source === "log" || proof === "namespace")) return undefined;
  return proof === "namespace"
    ? `only a RoleBinding links ServiceAccount ${account} to this controller, and the admin of any namespace can create one. If it is the right account, ${HOW_TO_PROVE}`
    : `only a name links ServiceAccount ${account} to this controller, and anyone can choose a name. If it is the right account, let Stalewatch read the roles, or ${HOW_TO_PROVE}`;
}

function checkScope({ refusal, source, namespace, isOfClient }: RefusalReport<RbacDenial>): string | undefined {
  if (source === "roles") return "someone may have removed the rule on purpose";
  if (isOfClient || (namespace !== undefined && refusal.namespace === namespace)) return undefined;
  return source === "log"
    ? "a user may have put this error into the log"
    : `a user may have put this error into ${SOURCES[source]}`;
}

const CACHE_VERBS: readonly string[] = ["list", "watch"];
/** We advise both, because the roles don't show which of them the program uses. */
const WRITE_VERBS: readonly string[] = ["update", "patch"];
const ELECTION_VERBS: readonly string[] = ["get", "create", "update"];

/**
 * Returns every verb that an informer or a leader election needs. A refusal names only the first request that failed,
 * so granting just that verb would lead to the next refusal.
 */
function neededVerbs(refusal: RbacDenial): readonly string[] {
  if (isOfCache(refusal)) return CACHE_VERBS;
  return isOfElection(refusal) ? ELECTION_VERBS : [refusal.verb];
}

export function isOfCache({ verb }: RbacDenial): boolean {
  return CACHE_VERBS.includes(verb);
}

export function isOfElection({ verb, resource, group, namespace }: RbacDenial): boolean {
  const isLease = resource === "leases" && group === "coordination.k8s.io";
  return isLease && namespace !== undefined && ELECTION_VERBS.includes(verb);
}

function yamlList(texts: readonly string[]): string {
  return `[${texts.map((text) => JSON.stringify(text)).join(", ")}]`;
}
