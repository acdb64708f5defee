// Chooses the next steps when the API server rejects a Job's pod, so that the pod never exists.
//
// Suppose that a Job's `FailedCreate` event says "failed calling webhook". `rejectedBy` tells us who rejected the pod,
// and the rest of the message narrows down the advice: renew a certificate after an x509 error, or else check the
// endpoints of the webhook's Service.
import { type NextStep, quoted, shell } from "../../findings/index.ts";
import { readQuota, rejectedBy, requiredResources, violations } from "../job/rejected-pods.ts";
import { changeTemplate, inNamespace, type MessageRule, stepsByRules, type PodOrJob } from "./rule.ts";

/**
 * Returns the next steps for a pod that the API server rejects. `message` comes from the Job's `FailedCreate` event.
 */
export function admissionSteps(message: string, subject: PodOrJob): readonly NextStep[] {
  const { by, name, words } = rejectedBy(message);
  const { namespace = "" } = (subject.pod ?? subject.job).metadata;
  switch (by) {
    case "quota":
      return [chooseQuotaStep(subject, namespace, name, words)];
    case "serviceAccount":
      return [
        {
          text: `Create ServiceAccount ${quoted(name)}, or correct its name where the Job is defined.`,
          command: inNamespace(subject)`get serviceaccounts`,
        },
      ];
    case "webhookFailed":
      return [chooseWebhookStep(message)];
    case "webhookDenied":
      return [changeTemplate(subject, "Fix what the webhook rejects"), WEBHOOKS];
    case "policy":
      return [
        {
          text: `Change the pod template so that it meets policy ${quoted(name)}, or exempt the Job.`,
          command: shell`kubectl get ${policyKind(message)} ${name} -o yaml`,
        },
      ];
    case "podSecurity":
      return [
        changeContainers(
          subject,
          `Correct ${quoted(violations(words).replaceAll(/ != \w+/g, "")) || "the securityContext"}`,
          words,
        ),
        {
          text: "Check the namespace's Pod Security labels.",
          command: shell`kubectl get namespace ${namespace} --show-labels`,
        },
      ];
    case "limitRange":
      return [
        {
          text: name
            ? "Keep the pod's requests and limits within the LimitRange, or change it."
            : "In the pod template, set a limit that is at least as high as the request, or raise the LimitRange's default.",
          command: inNamespace(subject)`describe limitrange`,
        },
        changeTemplate(subject, "Change the requests or limits"),
      ];
    case "forbidden":
      return (
        stepsByRules(FORBIDDEN, words, subject) ?? [
          changeTemplate(subject, "Create what is missing, or correct the field"),
        ]
      );
    default:
      return [{ text: "Check the API server's health.", command: "kubectl get --raw '/readyz?verbose'" }];
  }
}

function chooseQuotaStep(subject: PodOrJob, namespace: string, quota: string, words: string): NextStep {
  const required = requiredResources(words);
  if (required) return changeContainers(subject, `Set ${quoted(required)}`, words);
  return { ...readQuota(namespace, quota), ...(words.includes("to match these scopes") && { text: ADD_SCOPE }) };
}

/**
 * Matches the container names in a Pod Security message (`containers "a", "b" must set`) or in a quota message (`must
 * specify limits.cpu for: a,b`).
 */
const CONTAINERS = /containers? ((?:"[\w-]+"(?:, )?)+)| for: ([\w,-]+)/g;

/**
 * Returns a step that names the containers to change. Pod Security and quotas see the pod after mutating webhooks have
 * run, so they may complain about an injected container that isn't in the template.
 */
function changeContainers(subject: PodOrJob, change: string, words: string): NextStep {
  const names = [
    ...new Set([...words.matchAll(CONTAINERS)].flatMap(([, a, b]) => (a ?? b ?? "").match(/[\w-]+/g) ?? [])),
  ];
  if (names.length === 0) return changeTemplate(subject, change);
  const step = changeTemplate(
    subject,
    `${change} of ${names.length > 1 ? "containers" : "container"} ${quoted(names.join(", "))}`,
  );
  return { ...step, text: `${step.text} If a container isn't listed there, a webhook is injecting it.` };
}

const ADD_SCOPE =
  "Add a ResourceQuota with this scope, or remove the pod template field that requires one, such as priorityClassName.";

function createClass(kind: string, name: string): readonly NextStep[] {
  const text = `Create ${kind} ${quoted(name)}, or correct its name where the Job is defined.`;
  return [{ text, command: shell`kubectl get ${`${kind.toLowerCase()}es`}` }];
}

/** Rules for the remaining "forbidden" messages. The first match wins. */
const FORBIDDEN: readonly MessageRule[] = [
  [/no PriorityClass with name (\S+) was found/, (_, name) => createClass("PriorityClass", name)],
  [/RuntimeClass "([^"]+)" not found/, (_, name) => createClass("RuntimeClass", name)],
  [
    /security context constraint/,
    (subject) => [
      changeTemplate(subject, "Remove what the security context constraints forbid, such as a fixed runAsUser,"),
      {
        text: "Or let the pod's ServiceAccount use a constraint that allows it. Anyone who can create pods in its namespace can then use that constraint too.",
        command: "kubectl get securitycontextconstraints",
      },
    ],
  ],
  [
    /namespace (\S+) because it is being terminated/,
    (_, name) => [
      {
        text: "Run the Job in another namespace, or find out why this one is still terminating.",
        command: shell`kubectl describe namespace ${name}`,
      },
    ],
  ],
  [
    /node label selector (?:labels )?conflicts? with its (?:namespace|project)/,
    (subject) => [changeTemplate(subject, "Use a nodeSelector that the namespace allows")],
  ],
  [/^\[?((?:spec|metadata)\.[\w.[\]/-]+): /, (subject, field) => [changeTemplate(subject, `Correct ${quoted(field)}`)]],
];

/** Only the message of a ValidatingAdmissionPolicy names its kind. */
function policyKind(message: string): string {
  return message.includes("ValidatingAdmissionPolicy '") ? "validatingadmissionpolicy" : "mutatingadmissionpolicy";
}

const WEBHOOKS: NextStep = {
  text: "Find the webhook's configuration.",
  command: "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o yaml",
};

/**
 * Picks the advice for a webhook that can't be called. If it runs in the cluster, the URL in the event names its
 * Service.
 */
function chooseWebhookStep(message: string): NextStep {
  if (message.includes("x509:")) {
    return { ...WEBHOOKS, text: "Renew the webhook's certificate, or correct the caBundle in its configuration." };
  }
  if (/service "[^"]*" not found/.test(message)) {
    return { ...WEBHOOKS, text: "Restore the webhook's Service, or delete its configuration if it was uninstalled." };
  }
  const [, service, namespace] = /https:\/\/([a-z0-9-]+)\.([a-z0-9-]+)\.svc\b/.exec(message) ?? [];
  if (service === undefined || namespace === undefined) return WEBHOOKS;
  return {
    text: "Check that the webhook's Service has endpoints.",
    command: shell`kubectl -n ${namespace} get endpointslices -l kubernetes.io/service-name=${service}`,
  };
}
