// One line for each wording of `signatures.ts`. The rows of that table have one example each, but most match several wordings.
import { describe, expect, it } from "vitest";
import { type ClientError, clientErrorsIn } from "../../../../src/cluster/logs/client-errors/client-errors.ts";
import type { ClientObstacle } from "../../../../src/cluster/logs/client-errors/signatures.ts";

const errorsIn = (...lines: readonly string[]) => clientErrorsIn(lines.map((text) => ({ at: 1_000, text })));

const API = "https://10.0.0.1/apis/example.com/v1";
const USER = '"system:serviceaccount:ops:op"';
const FORBIDDEN = `User ${USER} cannot create resource "pods" in API group ""`;
const FABRIC8 = "io.fabric8.kubernetes.client.KubernetesClientException: Operation: [get] failed.: java.net.";
const KOPF = `Request attempt #1/9 failed; will retry: PATCH ${API}/widgets/a ->`;
const JAVA_OBJECT = "ResourceID{name='a', namespace='shop'}";
const RUST_OBJECT = "object.ref=Widget.v1.example.com/a.shop";

const PLAIN = { trust: "attempt" };

// prettier-ignore
describe.each<[string, Partial<ClientError>, string[]]>([
  ["a failed election", { activity: "lease" }, [
    "Cannot read or write lease",
    '{"level":"error","message":"Lost lease","lease":"ops/widgets","identity":"op-1","why":"it has expired"}',
    "failed to renew lease ops/widgets: context deadline exceeded",
    "problem running manager: leader election lost",
    "leaderelection lost",
    "Failed to update lock: etcdserver: request timed out",
    'E0310 11:59:00.000000 1 leaderelection.go:497] "Failed to update lease" err="EOF" lock="ops/widgets"',
    '{"level":"info","logger":"leaderelection","msg":"Failed to renew lease","lock":"ops/widgets","err":"EOF"}',
    '2026-03-10T11:59:00Z\tERROR\tleaderelection\tFailed to update lease\t{"lock": "ops/widgets", "error": "EOF"}',
    'time=2026-03-10T11:59:00Z level=ERROR msg="Failed to update lease" lock=ops/widgets err=EOF',
    '{"level":"info","msg":"failed to renew lease ops/1f2e.example.com: timed out waiting for the condition\\n"}',
    'E0310 11:59:00.000000 1 leaderelection.go:465] "Error initially creating lease lock" err="EOF" lock="ops/widgets"',
    "error retrieving resource lock ops/widgets: EOF",
    "Error retrieving lease lock",
    "error initially creating leader election record: EOF",
    "Exception occurred while acquiring lock 'LeaseLock: ops - widgets (op-1)' retrying...",
    "Exception occurred while renewing lock: LeaseLock: ops - widgets (op-1)",
    "Exception during leader election",
    "No permission to lease resource.",
    "Stopped leading for identity: op-1. Exiting.",
  ]],
  ["an election that has stopped", { activity: "lease", trust: "final" }, [
    "Peering keep-alive for default@shop has failed: timeout",
  ]],
  ["a won election", { activity: "lease", trust: "recovery" }, [
    "successfully acquired lease ops/widgets",
    '{"level":"info","msg":"Successfully acquired lease","lock":"ops/widgets"}',
  ]],
  ["a failed watch", { activity: "watch" }, [
    "Failed to watch *v1.Widget: EOF",
    "Failed to watch example.com/v1, Kind=Widget: EOF",
    "Failed to watch /v1, Resource=pods: EOF",
    "Failed to watch *unstructured.Unstructured: EOF",
    'E0310 11:59:00.000000 1 reflector.go:158] "Unhandled Error" err="informers.go:106: Failed to watch widgets: EOF"',
    '{"level":"error","msg":"Failed to watch","reflector":"informers.go:108","type":"*v1.Widget","error":"EOF"}',
    '2026-03-10T11:59:00Z\tERROR\tFailed to watch\t{"reflector": "informers.go:108", "error": "EOF"}',
    "failed to list *v1.Widget: EOF",
    "failed to wait for widget caches to sync kind source: *v1.Widget: EOF",
    "timed out waiting for cache to be synced for Kind *v1.Widget",
    "timed out waiting for caches to sync",
    "unable to sync caches for widget",
    "failed to wait for widget caches to sync",
    "if kind is a CRD, it should be installed before calling Start",
    "failed to get informer from cache",
    "watch failed for example.com/v1/widgets, will retry",
    "listSyncAndWatch failed for example.com/v1/widgets",
    "Informer startup error. Will periodically retry.",
    "Couldn't start informer for widgets.example.com/v1 resources",
    "class V1Widget#Reflector loop failed unexpectedly",
    "Watch connection error received 3 times",
    "class V1Widget#Watch connection get exception Connection reset",
    "failed to perform initial object list: HyperError: EOF",
    "failed to start watching object: ApiError: EOF",
    "watch stream failed: Error reading events stream: connection reset",
    "failed to perform initial object list: auth error: EOF",
    "failed to perform initial object list: rustls tls error: EOF",
    "error returned by apiserver during watch: InternalError",
    "watcher error 403: Api",
    "watch list error with 403: Api",
    "watch initlist error with 403: Api",
    "watcher watchevent error 403: Api",
    "QueueError(InitialListFailed(Api))",
    "QueueError(WatchStartFailed(Api))",
    "QueueError(WatchFailed(Api))",
    `Request attempt #1/9 failed; will retry: GET ${API}/widgets?watch=true -> TimeoutError()`,
    "Unresolved resources cannot be served (try creating their CRDs): widgets",
    "There was an error while watching the resource Widget",
    `Failure executing: GET at: ${API}/widgets. Message: Not Found.`,
  ]],
  ["a watch that has stopped", { activity: "watch", trust: "final" }, [
    "Cannot watch resource types",
    "listSyncAndWatch failed for example.com/v1/widgets, will stop",
    "Fatal error in informer: widgets",
    "Watcher for widgets.v1.example.com@none has failed: timeout",
    "The watch loop for V1Widget exited unexpectedly and stopped watching.",
  ]],
  ["a watch that works again", { activity: "watch", trust: "recovery" }, [
    "Watching resource types again",
  ]],
  ["a panic", { activity: "panic" }, [
    "Observed a panic: runtime error",
    "Observed a panic in reconciler: runtime error",
    "thread 'main' (7) panicked at src/main.rs:9:5:",
    "panic: assignment to entry in nil map",
    '{"level":"error","msg":"Reconciler error","error":"panic: assignment to entry in nil map [recovered]"}',
    '{"level":"fatal","msg":"panic: assignment to entry in nil map"}',
    "thread 'tokio-runtime-worker' panicked at src/main.rs:9:5",
  ]],
  ["a panic outside the controllers", { activity: "panic", trust: "unrelated" }, [
    "http: panic serving 10.0.0.7:51234: runtime error",
    "http2: panic serving 10.0.0.7:51234: runtime error",
  ]],
  ["throttling", { activity: "throttled" }, [
    "Waited for 2s due to client-side throttling, not priority and fairness",
    `Throttling request took 1.04s, request: GET:${API}/widgets`,
    'I0310 11:59:00.000000 1 request.go:752] "Waited before sending request" delay="1.1s"',
  ]],
  ["a missing permission", { activity: "request", refusal: expect.objectContaining({ cause: "forbidden" }) }, [
    FORBIDDEN,
  ]],
  ["a denial by admission", { activity: "request", refusal: expect.objectContaining({ cause: "denied" }) }, [
    'pods "a" is forbidden: cannot set blockOwnerDeletion if an ownerReference refers to a resource',
    `user ${USER} (groups=["system:serviceaccounts"]) is attempting to grant RBAC permissions not currently held`,
  ]],
  ["a failed webhook", { activity: "request", refusal: expect.objectContaining({ cause: "webhook-failed" }) }, [
    'failed calling webhook "check.example.com": EOF',
    "conversion webhook for example.com/v1, Kind=Widget failed: EOF",
  ]],
  ["a missing type", { activity: "request", refusal: { cause: "type-not-served", name: "gadgets", group: "example.com" } }, [
    "the server could not find the requested resource (post gadgets.example.com)",
    'no matches for kind "gadgets" in version "example.com/v1"',
    'Skipping {"count":1,"resources":["gadgets.v1.example.com"],"reason":"not_found"}',
  ]],
  ["a token that the API server rejects", { activity: "request", obstacle: "unauthorized", trust: "attempt" }, [
    '(401) {"status":"Failure","reason":"Unauthorized"}',
    'Api(Status { status: Some(Failure), code: 401, reason: "Unauthorized" })',
    "Status(reason=Unauthorized, status=Failure)",
    "APIUnauthorizedError(None, None)",
    "kubernetes.client.exceptions.ApiException: (401) Unauthorized",
    "Failure executing: GET at: https://10.0.0.1/api. Message: Unauthorized.",
    "the server has asked for the client to provide credentials (get pods)",
    "LoginError: Ran out of valid credentials.",
  ]],
  ["a token that any service may have rejected", { activity: "request", obstacle: "unauthorized", trust: "claim" }, [
    "cannot update status: Unauthorized",
    '{"level":"warn","msg":"cannot update status: Unauthorized"}',
    "billing: Message: Unauthorized.",
    "billing answered with reason=Unauthorized",
  ]],
  ["an overloaded API server", { activity: "request", obstacle: "overloaded" }, [
    "the server has received too many requests and has asked us to try again later",
    `Failure executing: GET at: ${API}/widgets/a. Message: Too many requests, please try again later.`,
    'ApiError: "Too many requests, please try again later.": Failed to parse error data',
    "APIClientError('Too many requests, please try again later.', None)",
  ]],
  ["an invalid object", { activity: "request", obstacle: "invalid" }, [
    'Service "a" is invalid: spec.ports: Required value',
    ".spec.colour: field not declared in schema",
  ]],
  ["an invalid status", { activity: "request", obstacle: "invalid-status" }, [
    'Widget.example.com "a" is invalid: status.size: Required value',
    'Widget.example.com "a" is invalid: [status.size: Required value, status.url: Required value]',
    ".status.url: field not declared in schema",
  ]],
  ["a request without a connection", { activity: "request", obstacle: "unreachable" }, [
    `${KOPF} ClientConnectorError(113)`,
    `${KOPF} ClientConnectorDNSError(-2)`,
    `${KOPF} ConnectionTimeoutError('Connection timeout to host')`,
    `${KOPF} TimeoutError()`,
    "Max retries exceeded with url: /apis/apps/v1/deployments",
    "Max retries exceeded with url: /api/v1/namespaces/shop/pods",
    "ServiceError: client error (Connect)",
    "failed with error client error (Connect)",
    `${FABRIC8}ConnectException`,
    `${FABRIC8}ConnectTimeoutException`,
    `${FABRIC8}UnknownHostException`,
    `${FABRIC8}NoRouteToHostException`,
  ]],
  ["a request to an untrusted API server", { activity: "request", obstacle: "untrusted" }, [
    `${FABRIC8.replace("java.net.", "javax.net.ssl.")}SSLHandshakeException: PKIX path building failed`,
  ]],
  ["a failed reconcile", { activity: "reconcile", subjects: ["shop/a"] }, [
    '"Reconciler error" err="no such size" namespace="shop" name="a"',
    "[ERROR] [shop/a] Handler 'create' failed with an exception. Will retry.",
    "[ERROR] [shop/a] Handler 'create' failed temporarily: no such size",
    "[ERROR] [shop/a] Handler 'create' failed permanently: no such size",
    "[ERROR] [shop/a] Throttling for 1 seconds due to an unexpected error: KeyError()",
    `Uncaught error during event processing ${JAVA_OBJECT}`,
    `Exhausted retries for scope ${JAVA_OBJECT}`,
    "reconciler for object Widget.v1.example.com/a.shop failed: no such size",
    `${RUST_OBJECT} reconcile failed: no such size`,
    `${RUST_OBJECT} Reconciliation error: no such size`,
    `${RUST_OBJECT} failed to reconcile`,
    `${RUST_OBJECT} Unable to reconcile`,
  ]],
  ["an error in unknown words", { activity: "other", trust: "unrelated" }, [
    "ERROR cannot send the report",
    "FATAL billing has failed",
    "SEVERE billing has thrown an exception",
  ]],
])("%s", (_, expected, lines) => {
  it.each(lines)("is found in %s", (line) => {
    expect(errorsIn(line)).toMatchObject([{ ...PLAIN, ...expected }]);
  });
});

// prettier-ignore
describe.each<[ClientObstacle | undefined, string[]]>([
  ["undecodable", [
    "quantities must match the regular expression",
    'parsing time "soon" as "2006-01-02T15:04:05Z07:00"',
    "illegal base64 data at input byte 4",
    "error unmarshaling JSON",
    "json: cannot unmarshal string into Go struct field",
    "unable to decode an event from the watch stream",
    "Cannot deserialize value of type `int`",
    "SerdeError(Error(missing field))",
    'time: invalid duration "soon"',
    'time: unknown unit "d" in duration "1d"',
    'time: missing unit in duration "1"',
  ]],
  ["untrusted", [
    "x509: certificate signed by unknown authority",
    "[SSL: CERTIFICATE_VERIFY_FAILED]",
    "PKIX path building failed",
    "invalid peer certificate: Expired",
    "InvalidCertificate(UnknownIssuer)",
    "ClientConnectorCertificateError()",
  ]],
  ["unreachable", [
    "dial tcp 10.0.0.1:443: i/o timeout",
    "Connection refused",
    "net/http: TLS handshake timeout",
    "Client.Timeout exceeded while awaiting headers",
    "Cannot connect to host 10.0.0.1:443",
    "tcp connect error",
    "dns error",
  ]],
  ["not-found", ["the server could not find the requested resource", "404 page not found"]],
  ["unsynced", ["timed out waiting for cache to be synced", "failed waiting for Informer to sync", "unable to sync caches"]],
  [undefined, ["EOF", "the server has asked for the client to provide credentials ( pods/log a)"]],
])("the obstacle of a watch is %s", (obstacle, reasons) => {
  it.each(reasons)("for %s", (reason) => {
    expect(errorsIn(`Failed to watch *v1.Widget: ${reason}`)).toMatchObject([{ activity: "watch", obstacle }]);
  });
});

describe("routine is not an error:", () => {
  it.each([
    ["Failed to watch *v1.Widget: ", "too old resource version: 1 (9)"],
    ["Failed to watch *v1.Widget: ", "The resourceVersion for the provided list is too old"],
    ["watch stream failed: ApiError: ", "code: 410"],
    ["watch stream failed: ApiError: ", "status=410"],
    ["watch stream failed: ApiError: ", 'reason: "Expired"'],
    ["Failed to watch *v1.Widget: ", "context canceled"],
    ["Failed to update lock: ", "the object has been modified"],
    ["Failed to update lock: ", "context canceled"],
    ["Failed to update lock", " optimistically: EOF"],
    ["[ERROR] [shop/a] Handler 'create' failed temporarily: ", "the object has been modified"],
    ["ERROR cannot save: ", "the object has been modified"],
    ['failed calling webhook "check.example.com": ', "context canceled"],
    ["Throttling request took 1s, request: GET:https://10.0.0.1/apis", "?timeout=32s"],
  ])("%s%s", (error, routine) => {
    expect(errorsIn(error)).toHaveLength(1);
    expect(errorsIn(error + routine)).toEqual([]);
  });
});

it.each([
  ["a failed reconcile without an object", "Reconciler error: no such size"],
  ["a refusal without the user", 'it cannot create resource "pods"'],
  ["a warning in unknown words", "WARN billing has failed"],
  ["a line whose only sign of an error is its level", "E0310 11:59:00.000000 1 main.go:1] we cannot find resource a"],
  ["a panic in the middle of a message", "loaded the guide to panic: first steps"],
  ["an invalid value that is not an object", "the coupon is invalid: too old"],
])("ignores %s", (_, line) => {
  expect(errorsIn(line)).toEqual([]);
});
