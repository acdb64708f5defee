// Finds the lines in which the Kubernetes client of a program says that it cannot work. Errors about single objects are normal.
import { COLLECTION_NOT_FOUND, type Refusal, refusalIn } from "../profiles/index.ts";
import { recordOf } from "./log-record.ts";

export interface TimedLine {
  /** Wall time in milliseconds. */
  readonly at: number;
  readonly text: string;
}

export interface ClientError extends TimedLine {
  /** watch: it cannot list, watch or fill its cache. lease: it cannot get or renew its Lease. request: another request was refused. */
  readonly activity: "watch" | "lease" | "request";
  readonly refusal: Refusal | undefined;
  /** The client writes this once, and has not written since that it has recovered. */
  readonly isLasting: boolean;
}

const MAX_SEARCHED = 4_000;

const LIBRARY = { fails: /Cannot watch resource types/, recovers: /Watching resource types again/ };

const CANNOT_WATCH: readonly RegExp[] = [
  // client-go and controller-runtime
  /Failed to watch\b|[Ff]ailed to list \*\w/,
  /timed out waiting for caches? to (?:be )?sync|[Ff]ailed to wait for [\w -]{0,80}caches? to sync|[Uu]nable to sync caches/,
  /if kind is a CRD, it should be installed|failed to get informer from cache/,
  // fabric8, Java Operator SDK and the official Java client
  /listSyncAndWatch failed for|Informer startup error|Couldn't start informer for|Reflector loop failed|[Ww]atch connection (?:error|get exception)/,
  // kube-rs
  /failed to perform initial object list|failed to start watching object|watch stream failed|during watch: |\b(?:InitialListFailed|WatchStartFailed|WatchFailed)\b|watch(?:er| list| initlist) error (?:with )?403/,
  // Kopf
  /[Ww]atcher for \S+ has failed|Request attempt .{0,60}failed.{0,400}[?&]watch=true|Not enough permissions to (?:list|watch)|Unresolved resources cannot be served/,
  // KubeOps
  /error while watching the resource/,
  LIBRARY.fails,
  COLLECTION_NOT_FOUND,
];

const CANNOT_LEAD: readonly RegExp[] = [
  /[Ff]ailed to renew lease|[Ee]rror (?:retrieving|initially creating) (?:resource|lease|leader election) (?:lock|record)|[Ff]ailed to update (?:lock|lease)(?! optimistically)|leader ?election lost/,
  /Exception occurred while (?:acquiring|renewing) lock|Error retrieving resource lock/,
  /Cannot read or write lease|Lost lease/,
];

/** A client lists or tries again after these, and a standby loses races for the Lease. */
const ROUTINE = /too old resource version|\bExpired\b|the object has been modified|context canceled/;

/** It repeats the message, and would push it out of a shortened line. */
const STATUS_OF_FABRIC8 = / Received status: Status\(.*/;

export function clientErrorsIn(lines: readonly TimedLine[]): readonly ClientError[] {
  const recoveredIndex = lines.findLastIndex(({ text }) => LIBRARY.recovers.test(text));
  return lines.flatMap(({ at, text: whole }, index) => {
    const line = whole.slice(0, MAX_SEARCHED);
    const isLasting = LIBRARY.fails.test(line);
    if (ROUTINE.test(line) || (isLasting && index < recoveredIndex)) return [];
    const refusal = refusalIn(line);
    const activity = activityIn(line, refusal);
    return activity
      ? { at, text: recordOf(whole).text.replace(STATUS_OF_FABRIC8, ""), activity, refusal, isLasting }
      : [];
  });
}

const MAX_KEPT = 300;

/** Bounds a list of errors, oldest first. */
export function keptErrors(errors: readonly ClientError[]): readonly ClientError[] {
  return errors.slice(-MAX_KEPT);
}

function activityIn(line: string, refusal: Refusal | undefined): ClientError["activity"] | undefined {
  if (CANNOT_LEAD.some((pattern) => pattern.test(line))) return "lease";
  if (CANNOT_WATCH.some((pattern) => pattern.test(line))) return "watch";
  return refusal && "request";
}
