// Says what a refusal of the API server means for a program, and what cures it.
import { changes, identifier, type NextStep, shell } from "../../findings/index.ts";
import type { FailedWebhook, Forbidden, NotServed, Refusal } from "../../profiles/index.ts";
import type { Process } from "../process/processes.ts";
import { typeOf } from "../process/workloads.ts";
import type { Explanation } from "./explanation.ts";
import { accountOf } from "./refusals.ts";

/** Explains the first. The others show in how many namespaces a permission is missing. */
export function explainRefusal([refusal, ...others]: readonly [Refusal, ...Refusal[]], process: Process): Explanation {
  const { workload } = process;
  const restart = workload
    ? [
        changes.restartWorkload(
          workload.object,
          typeOf(workload),
          "If it has not tried again a few minutes after the repair",
        ),
      ]
    : [];
  const { text, next } = describe(refusal, others, process);
  return { cause: refusal.cause, text, next: [...next, ...restart] };
}

function describe(refusal: Refusal, others: readonly Refusal[], process: Process): Explanation {
  if (refusal.cause === "webhook-failed") return describeWebhook(refusal);
  if (refusal.cause === "type-not-served") return describeType(refusal);
  const { verb, resource, group, namespace } = refusal;
  const isElsewhereToo = others.some(
    (other) =>
      other.cause === "forbidden" &&
      other.verb === verb &&
      other.resource === resource &&
      other.group === group &&
      other.namespace !== namespace,
  );
  return describePermission(refusal, isElsewhereToo ? undefined : namespace, process);
}

function describePermission(
  { account, verb, resource, group }: Forbidden,
  namespace: string | undefined,
  process: Process,
): Explanation {
  const [home = "", name = ""] = account.split("/");
  const [plural = "", subresource] = resource.split("/");
  const type = group === "" ? plural : `${plural}.${group}`;
  const whole = subresource === undefined ? type : `${type}/${subresource}`;
  // A cache needs both.
  const verbs = verb === "list" || verb === "watch" ? ["list", "watch"] : [verb];
  const scope = namespace === undefined ? "--all-namespaces" : shell`-n ${namespace}`;
  const part = subresource === undefined ? "" : shell` --subresource=${subresource}`;
  const check = {
    text: "Check that the permission is still missing: this then prints no.",
    command: `${shell`kubectl auth can-i ${verb} ${type} --as=system:serviceaccount:${home}:${name}`}${part} ${scope}`,
  };
  const rule = `{apiGroups: ["${group}"], resources: ["${resource}"], verbs: ["${verbs.join('", "')}"]}`;
  const add = { text: `Add this rule to its role, where that comes from: ${rule}.` };
  // Anyone who can write a status or cause a line in a log can name an account.
  const isVerified = account === accountOf(process);
  const serviceAccount = { metadata: { namespace: home, name, uid: "", resourceVersion: "" } };
  const grant = isVerified ? [changes.grantPermission(serviceAccount, { verbs, resource: whole, namespace })] : [];
  const where = namespace === undefined ? "" : ` in namespace ${namespace}`;
  return {
    text: `ServiceAccount ${account} lacks the permission to ${verb} ${whole}${where}`,
    next: [check, add, ...grant],
  };
}

const WEBHOOK_PROBLEMS = {
  certificate: ", because it does not trust its certificate",
  unreachable: ", because nothing answers there",
};
const WEBHOOK_COLUMNS = "KIND:.kind,NAME:.metadata.name,WEBHOOKS:.webhooks[*].name";

function describeWebhook({ webhook, service, problem }: FailedWebhook): Explanation {
  const [namespace = "", name = ""] = service?.split("/") ?? [];
  const remedy =
    problem === "certificate"
      ? "Its caBundle must be the CA of the Service's certificate: check what injects it, such as cert-manager."
      : "Repair the program behind it, or remove the webhook if that was uninstalled.";
  const isConversion = webhook.startsWith("conversion.");
  const find: NextStep = isConversion
    ? {
        text: `Read the conversion webhook in the CRDs of its group. ${remedy}`,
        command: `kubectl get crds -o custom-columns='NAME:.metadata.name,SERVICE:.spec.conversion.webhook.clientConfig.service.name'`,
      }
    : {
        text: `Find the configuration that has the webhook. ${remedy}`,
        command: `kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations -o custom-columns='${WEBHOOK_COLUMNS}'`,
      };
  const endpoints = {
    text: "Check that its Service has endpoints.",
    command: shell`kubectl -n ${namespace} get endpointslices -l kubernetes.io/service-name=${name}`,
  };
  const ofService = service === undefined ? "" : ` of Service ${service}`;
  return {
    text: `the API server cannot call webhook ${webhook}${ofService}${problem ? WEBHOOK_PROBLEMS[problem] : ""}`,
    next: service === undefined || problem === "certificate" ? [find] : [endpoints, find],
  };
}

function describeType({ name, group }: NotServed): Explanation {
  return {
    text: `it needs ${name}.${group}, which the API server does not serve`,
    next: [
      {
        text: "Check which types and versions of that group are served.",
        command: shell`kubectl api-resources --api-group=${identifier(group)}`,
      },
      {
        text: "Install the CRD from the release that the program comes from. If the CRD was deleted, its objects are gone too.",
      },
    ],
  };
}
