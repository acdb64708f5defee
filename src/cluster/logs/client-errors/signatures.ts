// The lines with which Kubernetes clients log that they cannot work. This table alone decides what counts as an error.
// Any program may use a client's words, so each row needs the whole form of the client's line: its message to the end,
// with the Lease, type or URL that it names. If a client has these in fields, the row has a `mark`.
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

/**
 * What a line proves, from the least to the most.
 * unrelated: it may have nothing to do with the controllers of the program.
 * claim: it may only repeat the text of an object, or the response of another service.
 * attempt: one attempt of the program has failed, and it will try again.
 * final: the client has given up, and writes this only once.
 * recovery: the client works again, so the earlier errors of this activity are over.
 */
export type LineTrust = "unrelated" | "claim" | "attempt" | "final" | "recovery";

export interface Signature {
  readonly activity: ClientActivity;
  /** Searches the program's own words. For a watch, a Lease, a panic and throttling, these lack the quotations. */
  readonly pattern: RegExp;
  /** A line that this row must decide. */
  readonly example: string;
  /** A line with some of the same words, about something else. This row must not match it. */
  readonly innocent: string;
  /** What only the client has in such a line, such as one of its fields. Searches the whole line. */
  readonly mark?: RegExp;
  /** A line that also matches this is routine, and no error. */
  readonly except?: RoutinePattern;
  /** What the line must have besides the words: a refusal that `refusalIn` reads, the name of an object, or the level of an error. */
  readonly needs?: "refusal" | "object" | "level";
  /** Defaults to `attempt`. */
  readonly trust?: LineTrust;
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

type SignatureRow = readonly [pattern: RegExp, example: string, innocent: string, more?: Partial<Signature>];

function rows(
  common: Omit<Signature, "pattern" | "example" | "innocent">,
  all: readonly SignatureRow[],
): readonly Signature[] {
  return all.map(([pattern, example, innocent, more]) => ({ ...common, pattern, example, innocent, ...more }));
}

/** The message ends with the pattern. Its error or its fields may follow, but no further word or path. */
function whole({ source }: RegExp): RegExp {
  return new RegExp(String.raw`(?:${source})(?![\w/-]|\.\w| +[\w/][\w./-]{0,300}(?![\w./=-]))`);
}

/** Matches the name of a field in the formats of klog, logfmt, JSON and Node's console. */
function field(name: string): string {
  return String.raw`\b${name}=|"${name}":|[{,] ${name}: `;
}

/** client-go names its file in the formats of klog, and has a field in any structured format. */
const OF_ELECTION = new RegExp(String.raw`\bleaderelection\.go:\d|${field("lock")}`);
/** The refusal of a list or a watch also shows that the line is about Kubernetes. */
const OF_REFLECTOR = new RegExp(String.raw`\breflector\.go:\d|${field("reflector")}| cannot (?:list|watch) resource `);

const FINAL = { trust: "final" } as const;
const RECOVERY = { trust: "recovery" } as const;

// prettier-ignore
const LEASES = rows({ activity: "lease", except: CONFLICT }, [
  // Our library
  [whole(/Cannot read or write lease/), "Cannot read or write lease",
    "Cannot read or write lease file /var/lib/dhcp/leases"],
  [whole(/Lost lease/), "Lost lease lease=ops/widgets identity=op-1",
    "Lost lease job=7", { mark: new RegExp(field("identity")) }],
  // client-go and controller-runtime
  [whole(/[Ss]uccessfully acquired lease [a-z\d-]{1,63}\/[\w.-]{1,253}/), "successfully acquired lease ops/widgets",
    "successfully acquired lease database/creds/app/x7", RECOVERY],
  [whole(/[Ss]uccessfully acquired lease/), '"Successfully acquired lease" lock="ops/widgets"',
    '"Successfully acquired lease" shard="7"', { ...RECOVERY, mark: OF_ELECTION }],
  [whole(/[Ff]ailed to renew lease [a-z\d-]{1,63}\/[\w.-]{1,253}/), "failed to renew lease ops/widgets: timed out",
    "failed to renew lease of the database password: timed out"],
  [whole(/[Ff]ailed to (?:renew|update) lease/), '"Failed to renew lease" lock="ops/widgets" err="timed out"',
    '"Failed to renew lease" secret="database/app" err="timed out"', { mark: OF_ELECTION }],
  [whole(/leader ?election lost/), "problem running manager: leader election lost",
    "leader election lost for partition 3 of the topic orders"],
  [whole(/Failed to update lock/), "Failed to update lock: i/o timeout",
    "Failed to update lock file /data/index.lock: i/o timeout"],
  [whole(/[Ee]rror retrieving (?:resource|lease) lock(?: [\w-]{0,63}\/[\w.-]{1,253})?/),
    "error retrieving resource lock ops/widget-reconciler: i/o timeout",
    "error retrieving resource lock of the storage account: i/o timeout"],
  [whole(/[Ee]rror initially creating (?:leader election record|lease lock)/),
    "error initially creating leader election record: i/o timeout",
    "error initially creating leader election record in ZooKeeper: i/o timeout"],
  // fabric8 and the Java Operator SDK
  [/Exception occurred while acquiring lock/,
    "Exception occurred while acquiring lock 'LeaseLock: ops - widgets (op-1)'",
    "Exception occurred while acquiring lock 'orders'", { mark: /\b(?:Lease|ConfigMap)Lock: / }],
  [/Exception occurred while renewing lock: /, "Exception occurred while renewing lock: timeout",
    "Exception occurred while renewing lock of message 7: timeout"],
  [whole(/Exception during leader election/), "Exception during leader election",
    "Exception during leader election of the brokers"],
  [whole(/No permission to lease resource/), "No permission to lease resource.",
    "No permission to lease resource gpu-7"],
  [/Stopped leading for identity: /, "Stopped leading for identity: op-1. Exiting.",
    "Stopped leading for identity provider sync"],
  // Kopf
  [whole(/Peering keep-alive for \S+ has failed/), "Peering keep-alive for default@shop has failed: timeout",
    "Peering keep-alive for 10.0.0.9 has failed twice", FINAL],
]);

/** client-go names a type of Go, or the group, version and kind. */
const TYPE_OF_REFLECTOR = /\*\w+\.[A-Z]\w*|[\w.-]{0,253}\/v\d\w*, (?:Kind|Resource)=\w+|<unspecified>/.source;
/** fabric8 names the path of a collection. */
const COLLECTION = /(?:[\w.-]{1,253}\/)?v\d\w*\/[\w./-]{1,400}/.source;
/** kube-rs continues with the error of its client. */
const KUBE_ERROR = /(?:\w*Error\b|(?:auth|\w+ tls) error)/.source;
/** Kopf counts its attempts. */
const KOPF_ATTEMPT = /Request attempt #\S{1,20} failed[^:]{0,80}: /.source;

// prettier-ignore
const WATCHES = rows({ activity: "watch", except: RELIST }, [
  // Our library
  [whole(/Watching resource types again/), "Watching resource types again",
    "Watching resource types again is not needed", RECOVERY],
  [whole(/Cannot watch resource types/), "Cannot watch resource types",
    "Cannot watch resource types of the cloud account", FINAL],
  // client-go and controller-runtime
  [new RegExp(`Failed to watch (?:${TYPE_OF_REFLECTOR})`), "Failed to watch *v1.Widget: EOF",
    "Failed to watch directory /etc/plugins: EOF"],
  [whole(/Failed to watch|\.go:\d+: Failed to watch [^:]{1,300}/),
    '"Failed to watch" err="EOF" reflector="informers.go:108"',
    '"Failed to watch" err="EOF" path="/etc/plugins"', { mark: OF_REFLECTOR }],
  [/[Ff]ailed to list \*\w+\.[A-Z]/, "failed to list *v1.Widget: EOF",
    "failed to list *all* buckets: EOF"],
  [whole(/timed out waiting for caches? to (?:be synced|sync)(?: for [^:]{1,300})?/),
    "timed out waiting for cache to be synced for Kind *v1.Widget",
    "timed out waiting for cache to sync with the CDN"],
  [whole(/[Uu]nable to sync caches(?: for [^:]{1,300})?/), "unable to sync caches for widget",
    "unable to sync caches with the CDN"],
  [whole(/[Ff]ailed to wait for [\w -]{0,80}caches? to sync(?: kind source| \S{1,200}(?=: ))?/),
    "failed to wait for widget caches to sync",
    "failed to wait for DNS caches to sync their zones"],
  [/if kind is a CRD, it should be installed/, "if kind is a CRD, it should be installed before calling Start",
    "if kind is a CRD, it is exported first"],
  [whole(/failed to get informer from cache/), "failed to get informer from cache",
    "failed to get informer from cache of news sources"],
  // fabric8, the Java Operator SDK and the official Java client
  [new RegExp(`[Ww]atch failed for ${COLLECTION}, will stop`),
    "listSyncAndWatch failed for example.com/v1/widgets, will stop",
    "watch failed for /etc/plugins, will stop", FINAL],
  [whole(/Fatal error in informer/), "Fatal error in informer: widgets. Stopping the operator",
    "Fatal error in informer plugin for the newsletter", FINAL],
  [new RegExp(`[Ww]atch failed for ${COLLECTION}, will retry|listSyncAndWatch failed for`),
    "watch failed for example.com/v1/widgets, will retry",
    "watch failed for /etc/plugins, will retry"],
  [whole(/Informer startup error|Couldn't start informer for \S+ resources/),
    "Informer startup error. Will periodically retry.",
    "Informer startup error count is 0"],
  [/#Reflector loop failed|Watch connection error received \d|#Watch connection get exception/,
    "Watch connection error received 3 times",
    "Watch connection error from ZooKeeper"],
  // kube-rs
  [new RegExp(`(?:failed to (?:perform initial object list|start watching object)|watch stream failed): ${KUBE_ERROR}`),
    "failed to start watching object: ServiceError: invalid peer certificate: Expired",
    "watch stream failed: rpc error: failed to start watching object /config"],
  [/error returned by apiserver during watch: /, "error returned by apiserver during watch: InternalError",
    "error returned by etcd during watch: InternalError"],
  [/watch(?:er| list| initlist|er watchevent) error (?:with )?403: (?:Api|ErrorResponse|Status)\b/,
    "watch initlist error with 403: Api",
    "bucket watcher error with 403: AccessDenied"],
  [/\b(?:InitialListFailed|WatchStartFailed|WatchFailed)\(/, "QueueError(InitialListFailed(Api))",
    "the mailbox is in the state InitialListFailed"],
  // Kopf
  [/[Ww]atcher for [\w.-]{1,400}@\S{1,63} has failed/, "Watcher for widgets.v1.example.com@none has failed: timeout",
    "Watcher for /etc/plugins has failed: timeout", FINAL],
  [new RegExp(String.raw`${KOPF_ATTEMPT}GET \S{1,400}[?&]watch=true`),
    "Request attempt #1/9 failed; will retry: GET https://10.0.0.1/api/v1/pods?watch=true -> TimeoutError()",
    "Request attempt 1 failed: GET https://tv.example.com/shows?watch=true -> TimeoutError()"],
  [/Unresolved resources cannot be served \(try creating their CRDs\)/,
    "Unresolved resources cannot be served (try creating their CRDs): widgets",
    "Unresolved resources cannot be served: logo.png"],
  // KubeOps
  [/watch loop for \S* exited unexpectedly and stopped watching/,
    "The watch loop for Widget exited unexpectedly and stopped watching.",
    "The reloader exited unexpectedly and stopped watching.", FINAL],
  [whole(/There was an error while watching the resource(?: [A-Z]\w*)?/),
    "There was an error while watching the resource Widget",
    "There was an error while watching the resource folder"],
  // The clients for Java and Python
  [COLLECTION_NOT_FOUND, "GET at: https://10.0.0.1/apis/example.com/v1/widgets. Message: Not Found.",
    "GET at: https://10.0.0.1/apis/example.com/v1/widgets/a. Message: Not Found."],
]);

// prettier-ignore
const PROCESS: readonly Signature[] = [
  ...rows({ activity: "panic" }, [
    [whole(/Observed a panic(?: in (?:reconciler|webhook))?/), "Observed a panic: runtime error",
      "Observed a panic button in room 7"],
    [/^(?:Reconciler error: )?panic: /, "panic: runtime error",
      "loaded the guide to panic: runtime errors"],
    [/http2?: panic serving \S+: /, "http: panic serving 10.0.0.7:51234: runtime error",
      "http: panic serving is handled by the middleware", { trust: "unrelated" }],
    [/^thread (?:'[^']{0,80}')? (?:\(\d+\) )?panicked at/, "thread 'tokio-runtime-worker' panicked at src/main.rs:9:5",
      "thread about users who panicked at the outage"],
  ]),
  ...rows({ activity: "throttled", except: DISCOVERY }, [
    [/Waited for \S+ due to client-side throttling/, "Waited for 2s due to client-side throttling",
      "the upload is slow due to client-side throttling"],
    [/Throttling request took \S+, request: /, "Throttling request took 2s, request: GET:https://10.0.0.1/api/v1/pods",
      "Throttling request took 2s for the billing API"],
    [whole(/Waited before sending request/), '"Waited before sending request" delay="1.1s"',
      "Waited before sending request to billing"],
  ]),
];

/** A rejected token. For pods/log, the same words mean that the kubelet rejects the API server. */
const NO_TOKEN = whole(/asked for the client to provide credentials(?! \( pods\/log)|Ran out of valid credentials/);
const TOO_MANY_REQUESTS = /the server has received too many requests|Too many requests, please try again later/;
/** The clients for Java, Python and Rust repeat the body of a response in an error of their own. */
const OF_CLIENT_ERROR =
  /Failure executing: |\bApi(?:Error: |Exception\b|\()|\bAPI\w*Error\b|kubernetes\.client\.|Request attempt #/;
const INVALID =
  / is invalid: (?<=\b[A-Z][\w.-]{1,300} \\*"[^"]{1,253}" is invalid: )\S{0,400}: |: field not declared in schema/;
/** Only the program writes a status, so no user is at fault. */
const INVALID_STATUS = /" is invalid: \[?status\.|\.status\.\S{1,200}: field not declared in schema/;

/** Any service may respond with 401. Only these show that the API server has: its Status, or the words of a Kubernetes client. */
// prettier-ignore
export const TOKEN_REJECTED: readonly Signature[] = rows({ activity: "request" }, [
  [/\bstatus\W{1,9}(?:Some\()?Failure\b.*\breason\W{1,9}Unauthorized/,
    '(401) {"status":"Failure","reason":"Unauthorized"}',
    '(401) {"status":"error","reason":"Unauthorized"}'],
  [/\breason\W{1,9}Unauthorized.*\bstatus\W{1,9}(?:Some\()?Failure\b/, "Status(reason=Unauthorized, status=Failure)",
    "Payment(reason=Unauthorized, status=Declined)"],
  [/\bAPIUnauthorizedError|\bkubernetes\.client\.[\w.]{0,40}Exception: .{0,400}Unauthorized/,
    "APIUnauthorizedError('Unauthorized')",
    "BillingAPIUnauthorizedError('Unauthorized')"],
  [/Failure executing: \w+ at: \S+ Message: Unauthorized/,
    "Failure executing: GET at: https://10.0.0.1/api. Message: Unauthorized.",
    "Failure executing: the query. Message: Unauthorized."],
  [NO_TOKEN, "the server has asked for the client to provide credentials",
    "the proxy has asked for the client to provide credentials for the registry"],
]);

// prettier-ignore
const REQUESTS: readonly Signature[] = [
  ...rows({ activity: "request", needs: "refusal", except: CANCELED }, [
    [/ cannot \w+ resource /, 'User "system:serviceaccount:ops:op" cannot create resource "pods" in API group ""',
      'User "alice" cannot create resource "bucket" in project "shop"'],
    [/cannot set blockOwnerDeletion|attempting to grant RBAC permissions/,
      'pods "a" is forbidden: cannot set blockOwnerDeletion',
      "we cannot set blockOwnerDeletion here, so the child gets a label"],
    [/failed calling webhook|conversion webhook for/, 'failed calling webhook "check.example.com": EOF',
      "failed calling webhook of the chat room: EOF"],
    [/could not find the requested resource|no matches for kind|not_found/,
      'no matches for kind "Gadget" in version "example.com/v1"',
      'no matches for kind "Gadget" in the catalog'],
  ]),
  ...TOKEN_REJECTED,
  ...rows({ activity: "request" }, [
    // A 401 that may be one of the API server, for which client-go has only the bare word
    [/^[^:]*: Unauthorized$|Message: Unauthorized|reason\W{1,6}Unauthorized/, "cannot update status: Unauthorized",
      "cannot update status: Unauthorized users are listed first"],
    [whole(/the server has received too many requests(?: and has asked us to try again later)?/),
      "the server has received too many requests and has asked us to try again later",
      "the server has received too many requests for invoices"],
    [/Too many requests, please try again later/, "ApiError: Too many requests, please try again later.",
      "billing: Too many requests, please try again later.", { mark: OF_CLIENT_ERROR }],
    [INVALID, 'Widget.example.com "a" is invalid: status.size: Required value',
      'Coupon "a" is invalid: it has expired'],
    // No connection: Kopf, the official Python client, kube-rs and fabric8
    [new RegExp(String.raw`${KOPF_ATTEMPT}.{0,500}\b(?:ClientConnector\w*|ConnectionTimeout|Timeout)Error\(`),
      "Request attempt #1/9 failed; will retry: PATCH https://10.0.0.1/api/v1/nodes/a -> ClientConnectorError(113)",
      "Request attempt 1 to billing -> ClientConnectorError(113)"],
    [/Max retries exceeded with url: \/(?:apis\/[\w.-]{1,253}\/v\d|api\/v1\/namespaces)/,
      "Max retries exceeded with url: /apis/apps/v1/deployments (Failed to establish a new connection)",
      "Max retries exceeded with url: /api/v1/query (Failed to establish a new connection)"],
    [/(?:ServiceError:|failed with error) client error \(Connect\)/, "ServiceError: client error (Connect)",
      "error sending request to billing: client error (Connect)"],
    [/KubernetesClientException: .{0,900}\b(?:Connect|ConnectTimeout|UnknownHost|NoRouteToHost|SSLHandshake)Exception/,
      "KubernetesClientException: Operation: [get] failed.: java.net.ConnectException",
      "BillingClientException: Operation: [get] failed.: java.net.ConnectException"],
  ]),
];

/** The error of a reconcile can repeat a spec, and that can imitate the words of a client. */
// prettier-ignore
export const FAILED_RECONCILES: readonly Signature[] = rows({ activity: "reconcile", except: CONFLICT, needs: "object" }, [
  // controller-runtime
  [/Reconciler error/, '"Reconciler error" err="no such size" namespace="shop" name="a"',
    '"Reconciler errors are counted" controller="widget"'],
  // Kopf
  [/failed (?:with an exception|temporarily|permanently)|due to an unexpected error/,
    "[ERROR] [shop/a] Handler 'create' failed permanently: no such size",
    "[INFO] The delivery to the mailbox failed permanently"],
  // The Java Operator SDK
  [/[Ee]rror during event processing|Exhausted retries for scope/,
    "Uncaught error during event processing ResourceID{name='a', namespace='shop'}",
    "Uncaught error during event processing of the topic orders"],
  // kube-rs, whose programs choose their own words
  [/(?<![\w./-])[Rr]econcil\w+ (?:for object \S+ )?(?:failed|error)|(?:[Ff]ailed|[Uu]nable) to reconcile/,
    "reconciler for object Widget.v1.example.com/a.shop failed: no such size",
    "the reconciler for object storage has not failed"],
]);

/** All signatures. The first that matches a line counts. */
// prettier-ignore
export const SIGNATURES: readonly Signature[] = [
  ...LEASES,
  ...WATCHES,
  ...PROCESS,
  ...REQUESTS,
  ...FAILED_RECONCILES,
  // A healthy log is full of these, so they raise nothing.
  ...rows({ activity: "other", except: CONFLICT, needs: "level", trust: "unrelated" }, [
    [/error|fail|exception/i, "ERROR cannot send the report: billing has failed",
      "INFO sent the report: nothing has failed"],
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
