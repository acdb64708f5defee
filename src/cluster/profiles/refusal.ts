// Recognizes an API server error in free text, such as a condition's message, an Event or a log line.
//
// Suppose that an operator logs `User "system:serviceaccount:shop:operator" cannot list resource "jobs" in API group
// "batch"`. We extract the account, the verb and the resource, which is enough to say which permission is missing. The
// text may contain secrets, so we only keep the parts that match the pattern of a name.
import { omitUndefined } from "../../library/base/index.ts";

/** Why the API server has rejected a request of a controller: RBAC, admission, a broken webhook, or a type that it does not serve. */
export type ApiRefusal = RbacDenial | AdmissionDenial | FailedWebhook | UnservedType;

export interface RbacDenial {
  readonly cause: "forbidden";
  /** A ServiceAccount, as NAMESPACE/NAME. */
  readonly account: string;
  readonly verb: string;
  /** May end with a subresource, as in `widgets/status`. */
  readonly resource: string;
  readonly group: string;
  /** Missing for a request for the whole cluster. */
  readonly namespace?: string;
}

/** An admission check has refused a write, because of a permission that the message does not name in the usual words. */
export interface AdmissionDenial {
  readonly cause: "denied";
  /** finalizers: it may not update those of an owner. escalation: a role would grant more than the program has. */
  readonly rule: "finalizers" | "escalation";
  /** A ServiceAccount, as NAMESPACE/NAME. */
  readonly account?: string;
}

export interface FailedWebhook {
  readonly cause: "webhook-failed";
  readonly webhook: string;
  /** As NAMESPACE/NAME. */
  readonly service?: string;
  readonly problem?: "certificate" | "expired" | "unreachable";
}

export interface UnservedType {
  readonly cause: "type-not-served";
  /** The plural or the kind. */
  readonly name: string;
  readonly group: string;
}

/** `at` is wall time in milliseconds. */
export type DatedRefusal = ApiRefusal & { readonly at?: number | undefined };

/** Only this many characters of a message are searched, which bounds the time that the patterns can take. */
const MAX_SEARCHED = 4_000;
const NAME = "[a-z0-9][a-z0-9.-]{0,252}";

const FORBIDDEN = new RegExp(
  `User "system:serviceaccount:(${NAME}):(${NAME})" cannot (get|list|watch|create|update|patch|delete|deletecollection) ` +
    `resource "(${NAME}(?:/[a-z]{1,30})?)" in API group "(${NAME})?"(?: in the namespace "(${NAME})")?`,
);
const ESCALATION = new RegExp(
  `user "system:serviceaccount:(${NAME}):(${NAME})" \\(groups=[^)]{0,500}\\) is attempting to grant RBAC permissions`,
);
const WEBHOOK = new RegExp(`failed calling webhook "(${NAME})"|conversion webhook for (${NAME})/`);
const SERVICE = /https:\/\/([a-z0-9-]{1,63})\.([a-z0-9-]{1,63})\.svc\b/;
const UNREACHABLE =
  /connection refused|no endpoints available|not found|deadline exceeded|timeout exceeded|no route to host/i;
const NO_RESOURCE = new RegExp(`could not find the requested resource \\([a-z]+ ([a-z0-9]{1,63})\\.(${NAME})[ )]`);
/**
 * The Java and Python clients quote the URL. A 404 for a collection, with no object name, means that the type is
 * missing.
 */
export const COLLECTION_NOT_FOUND: RegExp = new RegExp(
  `/apis/(?<group>${NAME})/v\\w{1,20}/(?:namespaces/${NAME}/)?(?<name>[a-z0-9]{1,63})(?:\\?\\S{0,500})?\\.? (?:Message: (?:Not Found|404)|-> APINotFoundError)`,
);
/** Matches the structured log line with the reason `not_found`, which lists the missing types in `resources`. */
const OF_LIBRARY = new RegExp(
  `"resources":\\["([a-z0-9]{1,63})\\.v\\w{1,20}\\.(${NAME})"[^\\]]*\\],"reason":"not_found"`,
);
const NO_KIND = new RegExp(`no matches for kind "(\\w{1,63})" in (?:version|group) "(${NAME})[/"]`);

/** Finds an error of the API server in a condition, an Event or a line of a log. Keeps only valid names, and none of the text. */
export function refusalIn(message: string): ApiRefusal | undefined {
  // Loggers escape quotes, some of them twice.
  const text = message.slice(0, MAX_SEARCHED).replaceAll(/\\+(?:"|u0022)/g, '"');
  return forbiddenIn(text) ?? deniedIn(text) ?? failedWebhookIn(text) ?? notServedIn(text);
}

function forbiddenIn(text: string): RbacDenial | undefined {
  const [, accountNamespace, account, verb = "", resource, group = "", namespace] = FORBIDDEN.exec(text) ?? [];
  // A controller still works if it can't write Events, so that denial explains nothing.
  if (resource === undefined || (resource === "events" && verb !== "list" && verb !== "watch")) return undefined;
  const request = { verb, resource, group, ...omitUndefined({ namespace }) };
  return { cause: "forbidden", account: `${accountNamespace}/${account}`, ...request };
}

function deniedIn(text: string): AdmissionDenial | undefined {
  if (text.includes("is forbidden: cannot set blockOwnerDeletion")) return { cause: "denied", rule: "finalizers" };
  const [, namespace, name] = ESCALATION.exec(text) ?? [];
  return name === undefined ? undefined : { cause: "denied", rule: "escalation", account: `${namespace}/${name}` };
}

function failedWebhookIn(text: string): FailedWebhook | undefined {
  const match = WEBHOOK.exec(text);
  if (!match) return undefined;
  const rest = text.slice(match.index);
  const [, name, namespace] = SERVICE.exec(rest) ?? [];
  const service = name === undefined ? undefined : `${namespace}/${name}`;
  const webhook = match[1] ?? `conversion.${match[2]}`;
  return { cause: "webhook-failed", webhook, ...omitUndefined({ service, problem: classifyWebhookError(rest) }) };
}

function classifyWebhookError(text: string): FailedWebhook["problem"] {
  if (text.includes("x509: certificate has expired")) return "expired";
  if (text.includes("x509: ")) return "certificate";
  return UNREACHABLE.test(text) ? "unreachable" : undefined;
}

function notServedIn(text: string): UnservedType | undefined {
  const [, first, second] = NO_RESOURCE.exec(text) ?? NO_KIND.exec(text) ?? OF_LIBRARY.exec(text) ?? [];
  const { name = first, group = second } = COLLECTION_NOT_FOUND.exec(text)?.groups ?? {};
  return name === undefined || group === undefined ? undefined : { cause: "type-not-served", name, group };
}
