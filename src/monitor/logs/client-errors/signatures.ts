// The words with which Kubernetes clients say that they cannot work. Levels say nothing: a healthy log is full of errors.
import { COLLECTION_NOT_FOUND } from "../../profiles/index.ts";

/**
 * watch: it cannot list, watch or fill its cache. lease: it cannot get or renew its Lease. request: another request was refused.
 * panic: its code has failed. throttled: its requests wait for a rate limit. reconcile: it has failed for one object.
 */
export type Activity = "watch" | "lease" | "request" | "panic" | "throttled" | "reconcile";

/** Why a watch, an election or a request fails, unless the API server has named a missing permission, a webhook or a type. */
export type Obstacle =
  | "unauthorized"
  | "overloaded"
  | "undecodable"
  | "untrusted"
  | "unreachable"
  | "not-found"
  | "unsynced";

export interface Signature {
  readonly activity: Activity;
  readonly pattern: RegExp;
  /** The client writes this once, and does not try again. */
  readonly isLasting?: true;
  /** The earlier errors of this activity are over. */
  readonly isRecovery?: true;
}

/** The first that matches counts. */
export const SIGNATURES: readonly Signature[] = [
  // Our library
  { activity: "watch", pattern: /Watching resource types again/, isRecovery: true },
  { activity: "watch", pattern: /Cannot watch resource types/, isLasting: true },
  { activity: "lease", pattern: /Cannot read or write lease|Lost lease/ },
  // client-go and controller-runtime
  { activity: "lease", pattern: /[Ss]uccessfully acquired lease/, isRecovery: true },
  { activity: "lease", pattern: /[Ff]ailed to renew lease|leader ?election lost/ },
  { activity: "lease", pattern: /[Ff]ailed to update (?:lock|lease)(?! optimistically)/ },
  {
    activity: "lease",
    pattern: /[Ee]rror (?:retrieving|initially creating) (?:resource|lease|leader election) (?:lock|record)/,
  },
  { activity: "watch", pattern: /Failed to watch\b|[Ff]ailed to list \*\w/ },
  { activity: "watch", pattern: /timed out waiting for caches? to (?:be )?sync|[Uu]nable to sync caches/ },
  { activity: "watch", pattern: /[Ff]ailed to wait for [\w -]{0,80}caches? to sync/ },
  { activity: "watch", pattern: /if kind is a CRD, it should be installed|failed to get informer from cache/ },
  { activity: "panic", pattern: /Observed a panic|^(?:Reconciler error: )?panic: |http2?: panic serving/ },
  { activity: "throttled", pattern: /client-side throttling|Throttling request took|Waited before sending request/ },
  // fabric8, the Java Operator SDK and the official Java client
  { activity: "watch", pattern: /[Ww]atch failed for \S+, will stop/, isLasting: true },
  { activity: "watch", pattern: /listSyncAndWatch failed for|Informer startup error|Couldn't start informer for/ },
  { activity: "watch", pattern: /Reflector loop failed|[Ww]atch connection (?:error|get exception)/ },
  { activity: "lease", pattern: /Exception occurred while (?:acquiring|renewing) lock/ },
  // kube-rs
  { activity: "watch", pattern: /failed to perform initial object list|failed to start watching object/ },
  { activity: "watch", pattern: /watch stream failed|during watch: |watch(?:er| list| initlist) error (?:with )?403/ },
  { activity: "watch", pattern: /\b(?:InitialListFailed|WatchStartFailed|WatchFailed)\b/ },
  { activity: "panic", pattern: /^thread .{0,40}panicked at/ },
  // Kopf
  { activity: "watch", pattern: /[Ww]atcher for \S+ has failed/, isLasting: true },
  { activity: "watch", pattern: /Request attempt .{0,60}failed.{0,400}[?&]watch=true/ },
  { activity: "watch", pattern: /Unresolved resources cannot be served/ },
  // KubeOps
  { activity: "watch", pattern: /exited unexpectedly and stopped watching/, isLasting: true },
  { activity: "watch", pattern: /error while watching the resource/ },
  { activity: "watch", pattern: new RegExp(COLLECTION_NOT_FOUND.source.replaceAll(/\?<\w+>/g, "?:")) },
];

/** controller-runtime, Kopf and the Java Operator SDK. */
export const FAILED_RECONCILE: RegExp =
  /^Reconciler error|failed (?:with an exception|temporarily)|Error during event processing/;

/** For a log, it is the kubelet that rejects the API server. */
const NO_TOKEN = /asked for the client to provide credentials(?! \( pods\/log)|Ran out of valid credentials/;
const TOO_MANY_REQUESTS = /the server has received too many requests|Too many requests, please try again later/;

/** Any service may answer 401. Only these show that the API server has: its Status, or the words of a Kubernetes client. */
export const TOKEN_REJECTED: readonly RegExp[] = [
  /^(?=.*\bstatus\W{1,9}(?:Some\()?Failure\b).*\breason\W{1,9}Unauthorized/,
  /APIUnauthorizedError|\bkubernetes\.client\.[\w.]{0,40}Exception: .{0,400}Unauthorized/,
  /Failure executing: \w+ at: \S+ Message: Unauthorized/,
  NO_TOKEN,
];

/** A 401 that may be one of the API server, for which client-go has only the bare word. */
const BARE_UNAUTHORIZED = /^[^:]*: Unauthorized$|Message: Unauthorized|reason\W{1,6}Unauthorized/;

export const REJECTED_REQUEST: readonly RegExp[] = [...TOKEN_REJECTED, BARE_UNAUTHORIZED, TOO_MANY_REQUESTS];

/** client-go names a type here. A program that watches a bucket or a key names that. */
export const OTHER_WATCH: RegExp = /Failed to watch [A-Za-z]+[ :]/;

/** The first that matches counts. */
export const OBSTACLES: readonly (readonly [Obstacle, RegExp])[] = [
  ["unauthorized", /Unauthorized/],
  ["unauthorized", NO_TOKEN],
  ["overloaded", TOO_MANY_REQUESTS],
  ["undecodable", /quantities must match|parsing time|illegal base64|error unmarshaling/],
  ["undecodable", /cannot unmarshal|unable to decode|[Dd]eserializ|SerdeError|time: (?:invalid|unknown|missing) /],
  ["untrusted", /x509: |CERTIFICATE_VERIFY_FAILED|PKIX path/],
  ["unreachable", /dial tcp|[Cc]onnection refused|Cannot connect to host|TLS handshake timeout|Client\.Timeout/],
  ["not-found", /could not find the requested resource/],
  ["unsynced", /caches? to (?:be )?sync|Informer to sync|sync caches/],
];

/** A client lists or tries again after these, a standby loses races for the Lease, and discovery is always throttled. */
export const ROUTINE: RegExp =
  /too old resource version|\bExpired\b|the object has been modified|context canceled|throttling.*timeout=32s|timeout=32s.*throttling/;

/** Matches each line that may be an error, so that the others cost one search. */
export const MAY_MATTER: RegExp =
  /fail|error|forbidden|unauthorized|credentials|panic|throttl|too many requests|watch|lease\b|election|to (?:be )?sync|sync caches|informer|exception|should be installed|cannot be served|not found|no matches for kind|could not find/i;
