// Writes a finding's text and next steps for a missing permission, a failing webhook, or a type that the API server
// doesn't serve. grant.ts decides whether the steps may include a command that grants the permission.
import { identifier, type NextStep, shell } from "../../cluster/findings/index.ts";
import type {
  AdmissionDenial,
  FailedWebhook,
  RbacDenial,
  UnservedType,
  ApiRefusal,
} from "../../cluster/profiles/index.ts";
import type { ControllerProcess } from "../process/processes.ts";
import { restartStep } from "../process/workloads.ts";
import type { CauseText } from "./cause-text.ts";
import { adviseGrant } from "./grant.ts";
import { kubectlNameOf } from "./permissions.ts";
import { type RefusalReport, SOURCES } from "./report.ts";

/** Explains the first report. Another report of the same missing permission may justify more advice. */
export function explainReports(
  reports: readonly [RefusalReport, ...RefusalReport[]],
  process: ControllerProcess,
): CauseText {
  const [{ refusal, source }] = reports;
  if (refusal.cause === "forbidden") {
    const same = reports.filter((report) => isSamePermission(report.refusal, refusal));
    return withRestart(describePermission(same as [RefusalReport<RbacDenial>], process), process);
  }
  const explanation = describeOther(refusal);
  const said = { ...explanation, text: `${SOURCES[source]} says that ${explanation.text}` };
  // For a child workload, it was a built-in controller that got refused, so restarting this program wouldn't help.
  return source === "child" ? said : withRestart(said, process);
}

function describeOther(refusal: Exclude<ApiRefusal, RbacDenial>): CauseText {
  if (refusal.cause === "denied") return describeDenial(refusal);
  return refusal.cause === "webhook-failed" ? describeWebhook(refusal) : describeType(refusal);
}

const DENIALS = {
  finalizers: {
    text: "it is not allowed to set blockOwnerDeletion, which requires permission to update the owner's finalizers",
    step: "Compare its role with the operator's own manifests. Restore the rule for update on TYPE/finalizers only if they include it.",
  },
  escalation: {
    text: "it is not allowed to create a role or a binding that grants permissions it doesn't have",
    step: "Compare its role with the operator's own manifests, and restore the rules that are missing. Do not grant escalate or bind.",
  },
};

function describeDenial({ rule }: AdmissionDenial): CauseText {
  const { text, step } = DENIALS[rule];
  return { cause: "forbidden", text, next: [{ text: step }] };
}

export function explainMissingType(type: UnservedType, process: ControllerProcess): CauseText {
  return withRestart(describeType(type), process);
}

function withRestart(explanation: CauseText, process: ControllerProcess): CauseText {
  const { workload } = process;
  const restart = workload ? [restartStep(workload, "If it has not retried a few minutes after the fix")] : [];
  return { ...explanation, next: [...explanation.next, ...restart] };
}

/** Whether both refusals are about the same permission, whatever their namespaces. */
function isSamePermission(other: ApiRefusal, { account, verb, resource, group }: RbacDenial): boolean {
  if (other.cause !== "forbidden") return false;
  return other.account === account && other.verb === verb && other.resource === resource && other.group === group;
}

function describePermission(
  reports: readonly [RefusalReport<RbacDenial>, ...RefusalReport<RbacDenial>[]],
  process: ControllerProcess,
): CauseText {
  const { report, steps } = adviseGrant(reports, process);
  const { account, verb, namespace } = report.refusal;
  const [home = "", name = ""] = account.split("/");
  const whole = kubectlNameOf(report.refusal);
  const [type = "", subresource] = whole.split("/");
  const scope = namespace === undefined ? "--all-namespaces" : shell`-n ${namespace}`;
  const part = subresource === undefined ? "" : shell` --subresource=${subresource}`;
  const check = {
    text: "Confirm that the permission is still missing. This should print no.",
    command: `${shell`kubectl auth can-i ${verb} ${type} --as=system:serviceaccount:${home}:${name}`}${part} ${scope}`,
  };
  const others = reports.some(({ refusal }) => refusal.namespace !== namespace) ? " and elsewhere" : "";
  const where = namespace === undefined ? "" : ` in namespace ${namespace}${others}`;
  return {
    cause: "forbidden",
    text: `${SOURCES[report.source]} says that ServiceAccount ${account} lacks the permission to ${verb} ${whole}${where}`,
    next: [check, ...steps],
  };
}

const WEBHOOK_PROBLEMS = {
  certificate: ", because it does not trust its certificate",
  expired: ", because its certificate has expired",
  unreachable: ", because it does not respond",
};
const WEBHOOK_REMEDIES = {
  certificate:
    "Its caBundle must contain the CA that signed the Service's certificate. Check whatever injects the bundle, such as cert-manager.",
  expired: "Renew its Service's certificate, and check that the webhook server has loaded the new one.",
  unreachable: "Fix the webhook server, or remove the webhook if it was uninstalled.",
};
const WEBHOOK_COLUMNS = "KIND:.kind,NAME:.metadata.name,WEBHOOKS:.webhooks[*].name";

export function describeWebhook({ webhook, service, problem }: FailedWebhook): CauseText {
  const [namespace = "", name = ""] = service?.split("/") ?? [];
  const remedy = WEBHOOK_REMEDIES[problem ?? "unreachable"];
  const isConversion = webhook.startsWith("conversion.");
  const find: NextStep = isConversion
    ? {
        text: `Look up the conversion webhook in that API group's CRDs. ${remedy}`,
        command: `kubectl get crds -o custom-columns='NAME:.metadata.name,SERVICE:.spec.conversion.webhook.clientConfig.service.name'`,
      }
    : {
        text: `Find the configuration that defines the webhook. ${remedy}`,
        command: `kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations -o custom-columns='${WEBHOOK_COLUMNS}'`,
      };
  const endpoints = {
    text: "Check that its Service has endpoints.",
    command: shell`kubectl -n ${namespace} get endpointslices -l kubernetes.io/service-name=${name}`,
  };
  const serviceText = service === undefined ? "" : ` of Service ${service}`;
  const isAboutCertificate = problem === "certificate" || problem === "expired";
  return {
    cause: "webhook-failed",
    text: `the API server cannot call webhook ${webhook}${serviceText}${problem ? WEBHOOK_PROBLEMS[problem] : ""}`,
    next: service === undefined || isAboutCertificate ? [find] : [endpoints, find],
  };
}

function describeType({ name, group }: UnservedType): CauseText {
  return {
    cause: "type-not-served",
    text: `it needs ${name}.${group}, which the API server does not serve`,
    next: [
      {
        text: "Check which types and versions of that group are served.",
        command: shell`kubectl api-resources --api-group=${identifier(group)}`,
      },
      {
        text: "Install the CRD from the operator's release. If the CRD was deleted, its objects are gone too.",
      },
    ],
  };
}
