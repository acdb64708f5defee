// The patterns with which Kubernetes clients log that they cannot work. This table alone decides which lines of a log count as errors.
import { COLLECTION_NOT_FOUND } from "../../profiles/index.ts";

/**
 * watch: it cannot list, watch or fill its cache. lease: it cannot get or renew its Lease. request: another request has failed.
 * panic: its code has failed. throttled: its requests wait for a rate limit. reconcile: it has failed for one object.
 * other: an error in words that Stalewatch does not know.
 */
export type ClientActivity = "watch" | "lease" | "request" | "panic" | "throttled" | "reconcile" | "other";

/** Why a watch, an election or a request fails, unless the API server has named a missing permission, a webhook or a type. */
export type ClientObstacle =
  | "unauthorized"
  | "overloaded"
  | "invalid-status"
  | "invalid"
  | "undecodable"
  | "untrusted"
  | "unreachable"
  | "not-found"
  | "unsynced";

export interface Signature {
  readonly activity: ClientActivity;
  /** Searches the program's own words. For a watch, a Lease, a panic and throttling, these lack the quotations. */
  readonly pattern: RegExp;
  /** A line that this row must decide. */
  readonly example: string;
  /** A line that also matches this is routine, and no error. */
  readonly except?: RoutinePattern;
  /** What the line must have besides the words: a refusal that `refusalIn` reads, the name of an object, or the level of an error. */
  readonly needs?: "refusal" | "object" | "level";
  /** The client writes this once, and does not try again. */
  readonly isLasting?: true;
  /** The earlier errors of this activity are over. */
  readonly isRecovery?: true;
  /** The line may have nothing to do with the controllers of the program. */
  readonly isUnrelated?: true;
}

interface RoutinePattern {
  readonly pattern: RegExp;
  /** Makes the example of a row routine when it is appended. */
  readonly example: string;
}

/** A client lists again after 410, and ends its watches when it stops. */
const RELIST: RoutinePattern = {
  pattern:
    /too old resource version|resourceVersion for the provided \w+ is too old|\b(?:code|status)\W{1,3}410\b|\breason\W{1,6}Expired|context canceled/,
  example: ": too old resource version: 1 (9): Expired",
};
/** A standby loses races for the Lease, and a reconcile tries again after a conflict. */
const CONFLICT: RoutinePattern = {
  pattern: /the object has been modified|context canceled/,
  example: ": the object has been modified",
};
/** A program that stops cancels its requests. */
const CANCELED: RoutinePattern = { pattern: /context canceled/, example: ": context canceled" };
/** Discovery is always throttled. */
const DISCOVERY: RoutinePattern = {
  pattern: /timeout=32s/,
  example: ", request: GET:https://10.0.0.1/apis?timeout=32s",
};

type SignatureRow = readonly [pattern: RegExp, example: string, more?: Partial<Signature>];

function rows(common: Omit<Signature, "pattern" | "example">, all: readonly SignatureRow[]): readonly Signature[] {
  return all.map(([pattern, example, more]) => ({ ...common, pattern, example, ...more }));
}

const LASTING = { isLasting: true } as const;
const RECOVERY = { isRecovery: true } as const;

// prettier-ignore
const LEASES = rows({ activity: "lease", except: CONFLICT }, [
  // Our library
  [/Cannot read or write lease|Lost lease/, "Cannot read or write lease"],
  // client-go and controller-runtime
  [/[Ss]uccessfully acquired lease/, "successfully acquired lease ops/widgets", RECOVERY],
  [/[Ff]ailed to renew lease|leader ?election lost/, "failed to renew lease ops/widgets: timed out"],
  [/[Ff]ailed to update (?:lock|lease)(?! optimistically)/, "Failed to update lock: i/o timeout"],
  [/[Ee]rror (?:retrieving|initially creating) (?:resource|lease|leader election) (?:lock|record)/, "error retrieving resource lock ops/widget-reconciler: i/o timeout"],
  // fabric8 and the Java Operator SDK
  [/Exception occurred while (?:acquiring|renewing) lock|Exception during leader election/, "Exception during leader election"],
  [/No permission to lease resource|Stopped leading for identity/, "Stopped leading for identity: op-1. Exiting."],
  // Kopf
  [/Peering keep-alive for \S+ has failed/, "Peering keep-alive for default@shop has failed: timeout", LASTING],
]);

// prettier-ignore
const WATCHES = rows({ activity: "watch", except: RELIST }, [
  // Our library
  [/Watching resource types again/, "Watching resource types again", RECOVERY],
  [/Cannot watch resource types/, "Cannot watch resource types", LASTING],
  // client-go and controller-runtime
  [/Failed to watch\b|[Ff]ailed to list \*\w/, "Failed to watch *v1.Widget: EOF"],
  [/timed out waiting for caches? to (?:be )?sync|[Uu]nable to sync caches/, "unable to sync caches for widget"],
  [/[Ff]ailed to wait for [\w -]{0,80}caches? to sync/, "failed to wait for widget caches to sync"],
  [/if kind is a CRD, it should be installed|failed to get informer from cache/, "failed to get informer from cache"],
  // fabric8, the Java Operator SDK and the official Java client
  [/[Ww]atch failed for \S+, will stop|Fatal error in informer/, "listSyncAndWatch failed for example.com/v1/widgets, will stop", LASTING],
  [/[Ww]atch failed for \S+, will retry|listSyncAndWatch failed for/, "watch failed for example.com/v1/widgets, will retry"],
  [/Informer startup error|Couldn't start informer for/, "Informer startup error. Will periodically retry."],
  [/Reflector loop failed|[Ww]atch connection (?:error|get exception)/, "Watch connection error received 3 times"],
  // kube-rs
  [/failed to perform initial object list|failed to start watching object/, "failed to start watching object: invalid peer certificate: Expired"],
  [/watch stream failed|during watch: /, "watch stream failed: connection reset"],
  [/watch(?:er| list| initlist|er watchevent) error (?:with )?403/, "watch initlist error with 403: Api"],
  [/\b(?:InitialListFailed|WatchStartFailed|WatchFailed)\b/, "QueueError(InitialListFailed(Api))"],
  // Kopf
  [/[Ww]atcher for \S+ has failed/, "Watcher for widgets.v1.example.com@none has failed: timeout", LASTING],
  [/Request attempt .{0,60}failed.{0,400}[?&]watch=true/, "Request attempt #1/9 failed; will retry: GET https://10.0.0.1/api/v1/pods?watch=true -> TimeoutError()"],
  [/Unresolved resources cannot be served/, "Unresolved resources cannot be served (try creating their CRDs): widgets"],
  // KubeOps
  [/exited unexpectedly and stopped watching/, "The watcher exited unexpectedly and stopped watching", LASTING],
  [/error while watching the resource/, "There was an error while watching the resource Widget"],
  // The clients for Java and Python
  [COLLECTION_NOT_FOUND, "GET at: https://10.0.0.1/apis/example.com/v1/widgets. Message: Not Found."],
]);

// prettier-ignore
const PROCESS: readonly Signature[] = [
  ...rows({ activity: "panic" }, [
    [/Observed a panic|^(?:Reconciler error: )?panic: /, "Observed a panic: runtime error"],
    [/http2?: panic serving/, "http: panic serving 10.0.0.7:51234: runtime error", { isUnrelated: true }],
    [/^thread .{0,40}panicked at/, "thread 'tokio-runtime-worker' panicked at src/main.rs:9:5"],
  ]),
  ...rows({ activity: "throttled", except: DISCOVERY }, [
    [/client-side throttling|Throttling request took|Waited before sending request/, "Waited for 2s due to client-side throttling"],
  ]),
];

/** A rejected token. For pods/log, the same words mean that the kubelet rejects the API server. */
const NO_TOKEN = /asked for the client to provide credentials(?! \( pods\/log)|Ran out of valid credentials/;
const TOO_MANY_REQUESTS = /the server has received too many requests|Too many requests, please try again later/;
const INVALID = / is invalid: (?<=\b[A-Z][\w.-]{1,300} \\*"[^"]{1,253}" is invalid: )|: field not declared in schema/;
/** Only the program writes a status, so no user is at fault. */
const INVALID_STATUS = /" is invalid: \[?status\.|\.status\.\S{1,200}: field not declared in schema/;

/** Any service may answer 401. Only these show that the API server has: its Status, or the words of a Kubernetes client. */
// prettier-ignore
export const TOKEN_REJECTED: readonly Signature[] = rows({ activity: "request" }, [
  [/\bstatus\W{1,9}(?:Some\()?Failure\b.*\breason\W{1,9}Unauthorized/, '(401) {"status":"Failure","reason":"Unauthorized"}'],
  [/\breason\W{1,9}Unauthorized.*\bstatus\W{1,9}(?:Some\()?Failure\b/, "Status(reason=Unauthorized, status=Failure)"],
  [/APIUnauthorizedError|\bkubernetes\.client\.[\w.]{0,40}Exception: .{0,400}Unauthorized/, "APIUnauthorizedError('Unauthorized')"],
  [/Failure executing: \w+ at: \S+ Message: Unauthorized/, "Failure executing: GET at: https://10.0.0.1/api. Message: Unauthorized."],
  [NO_TOKEN, "the server has asked for the client to provide credentials"],
]);

// prettier-ignore
const REQUESTS: readonly Signature[] = [
  ...rows({ activity: "request", needs: "refusal", except: CANCELED }, [
    [/ cannot \w+ resource /, 'User "system:serviceaccount:ops:op" cannot create resource "pods" in API group ""'],
    [/cannot set blockOwnerDeletion|attempting to grant RBAC permissions/, 'pods "a" is forbidden: cannot set blockOwnerDeletion'],
    [/failed calling webhook|conversion webhook for/, 'failed calling webhook "check.example.com": EOF'],
    [/could not find the requested resource|no matches for kind|not_found/, 'no matches for kind "Gadget" in version "example.com/v1"'],
  ]),
  ...TOKEN_REJECTED,
  ...rows({ activity: "request" }, [
    // A 401 that may be one of the API server, for which client-go has only the bare word
    [/^[^:]*: Unauthorized$|Message: Unauthorized|reason\W{1,6}Unauthorized/, "cannot update status: Unauthorized"],
    [TOO_MANY_REQUESTS, "the server has received too many requests"],
    [INVALID, 'Widget.example.com "a" is invalid: status.size: Required value'],
    // No connection: Kopf, the official Python client, kube-rs and fabric8
    [/Request attempt .{0,500}\b(?:ClientConnector\w*|ConnectionTimeout|Timeout)Error\(/, "Request attempt #1/9 failed; will retry: PATCH https://10.0.0.1/api/v1/namespaces/a -> ClientConnectorError(113)"],
    [/Max retries exceeded with url: \/(?:apis\/[\w.-]{1,253}\/v\d|api\/v1\/namespaces)/, "Max retries exceeded with url: /apis/apps/v1/deployments (Failed to establish a new connection)"],
    [/(?:ServiceError:|failed with error) client error \(Connect\)/, "ServiceError: client error (Connect)"],
    [/KubernetesClientException: .{0,900}\b(?:Connect|ConnectTimeout|UnknownHost|NoRouteToHost|SSLHandshake)Exception/, "KubernetesClientException: Operation: [get] failed.: java.net.ConnectException"],
  ]),
];

/** The error of a reconcile can repeat a spec, and that can imitate the words of a client. */
// prettier-ignore
export const FAILED_RECONCILES: readonly Signature[] = rows({ activity: "reconcile", except: CONFLICT, needs: "object" }, [
  // controller-runtime
  [/Reconciler error/, '"Reconciler error" err="no such size" namespace="shop" name="a"'],
  // Kopf
  [/failed (?:with an exception|temporarily|permanently)|due to an unexpected error/, "[ERROR] [shop/a] Handler 'create' failed permanently: no such size"],
  // The Java Operator SDK
  [/[Ee]rror during event processing|Exhausted retries for scope/, "Uncaught error during event processing ResourceID{name='a', namespace='shop'}"],
  // kube-rs, whose programs choose their own words
  [/(?<![\w./-])[Rr]econcil\w+ (?:for object \S+ )?(?:failed|error)|(?:[Ff]ailed|[Uu]nable) to reconcile/, "reconciler for object Widget.v1.example.com/a.shop failed: no such size"],
]);

/** All signatures. The first that matches a line counts. */
export const SIGNATURES: readonly Signature[] = [
  ...LEASES,
  ...WATCHES,
  ...PROCESS,
  ...REQUESTS,
  ...FAILED_RECONCILES,
  // A healthy log is full of these, so they raise nothing.
  ...rows({ activity: "other", except: CONFLICT, needs: "level", isUnrelated: true }, [
    [/error|fail|exception/i, "ERROR cannot send the report: billing has failed"],
  ]),
];

/** The patterns for why a request has failed. The first that matches counts. */
// prettier-ignore
export const OBSTACLES: readonly (readonly [ClientObstacle, pattern: RegExp, example: string])[] = [
  ["unauthorized", /Unauthorized/, "Unauthorized"],
  ["unauthorized", NO_TOKEN, "Ran out of valid credentials"],
  ["overloaded", TOO_MANY_REQUESTS, "Too many requests, please try again later"],
  ["invalid-status", INVALID_STATUS, ".status.url: field not declared in schema"],
  ["invalid", INVALID, 'Service "a" is invalid: spec.ports: Required value'],
  ["undecodable", /quantities must match|parsing time|illegal base64|error unmarshaling/, "illegal base64 data"],
  ["undecodable", /cannot unmarshal|unable to decode|[Dd]eserializ|SerdeError|time: (?:invalid|unknown|missing) /, "Cannot deserialize value"],
  ["untrusted", /x509: |CERTIFICATE_VERIFY_FAILED|PKIX path|invalid peer certificate|InvalidCertificate|CertificateError/, "invalid peer certificate: Expired"],
  ["unreachable", /dial tcp|[Cc]onnection refused|TLS handshake timeout|Client\.Timeout/, "dial tcp 10.0.0.1:443: i/o timeout"],
  ["unreachable", /Cannot connect to host|ClientConnector|TimeoutError\(|Max retries exceeded/, "ClientConnectorDNSError(-2)"],
  ["unreachable", /client error \(Connect\)|(?:tcp connect|dns) error|\b(?:Connect|ConnectTimeout|UnknownHost|NoRouteToHost)Exception/, "java.net.UnknownHostException"],
  ["not-found", /could not find the requested resource|404 page not found/, "ApiError: 404 page not found"],
  ["unsynced", /caches? to (?:be )?sync|Informer to sync|sync caches/, "failed waiting for Informer to sync"],
];

/** A stack trace names its exception in such a line. The client for Python prints the Status in one more. */
export const EXCEPTION_LINE: RegExp =
  /^(?:Caused by: )?(?:[\w$]{1,60}\.){0,20}\w{0,80}(?:Exception|[Ee]rror)(?::|$)|^HTTP response body: /;

/** Matches each line that a row can match, in any format, so that the others cost one search. */
export const FAST_FILTER: RegExp = new RegExp(SIGNATURES.map(({ pattern }) => withoutAnchors(pattern)).join("|"), "i");

/** In a line, other text may come before and after the message, and between the message and its error. */
function withoutAnchors({ source }: RegExp): string {
  return source.replaceAll(/(?<=^|\|)\^(?:\[\^:\]\*: )?|\$(?=\||$)/g, "");
}
