// A watch's states, and every transition between them. `Reflector` and `WatchRenewals` do the work of each state and ask this file what
// comes next. `WatchRestarts` and `Retries` choose the delays.
//
// | state | what happens | next state |
// |---|---|---|
// | listing | The list completes. | watching |
// | listing, checking | The request fails. | backing-off, then the same again |
// | listing, checking | An optional type isn't served. | backing-off, then listing |
// | watching | It ends after delivering events, or has to fetch a damaged event again. | watching |
// | watching | It has been quiet for 30 to 35 s. | still watching, during a renewal (see the end of this file) |
// | watching | It fails, or ends without having delivered anything. | checking, after a backoff if it failed or ended early |
// | watching | The type can't be watched. | backing-off, then listing |
// | watching | Its version has expired, watches from that version keep failing, or it has skipped a damaged event. | listing |
// | checking | The API server's version is older than ours, as after a restore of etcd. | listing |
// | checking | It isn't. | watching |
// | watching, checking | A caller asks for a list, for example after an audit. | listing |
import { compareVersions, type KubeObject } from "../kube/index.ts";
import type { RelistRequest } from "./api.ts";
import type { CompleteList } from "./list.ts";
import type { RelistReason } from "./metrics.ts";
import type { Restart } from "./watch-restarts.ts";

/** What the reflector is doing. In each state, `version` is the last resourceVersion received. */
export type State<T extends KubeObject> = Listing | Watching<T> | Checking | BackingOff;

/** Replaces the contents of the cache. */
export interface Listing {
  readonly name: "listing";
  readonly version: string;
  readonly reason: RelistReason | "first";
}

/** Follows the changes until the watch ends. */
export interface Watching<T extends KubeObject> {
  readonly name: "watching";
  readonly version: string;
  /** The rest of a WatchList. Without it, a new watch starts. */
  readonly stream?: CompleteList<T>["watch"];
  /** An earlier watch has skipped a damaged event, so a list must follow this one. */
  readonly hasSkipped?: boolean;
}

/** Reads the API server's version. A watch doesn't show that it has gone back, because a version from the future is silently accepted. */
export interface Checking {
  readonly name: "checking";
  readonly version: string;
  /** The status still shows this state. */
  readonly after: "watching" | "backing-off";
}

/** Never leads directly to `Watching`: meanwhile, the API server may be restored, or a replica with an older state may take over. */
export interface BackingOff {
  readonly name: "backing-off";
  readonly delayMs: number;
  readonly next: Listing | Checking;
}

/** How far a running watch has come. */
export interface Progress {
  version: string;
  hasSkipped: boolean;
}

export const FIRST_STATE: Listing = { name: "listing", version: "", reason: "first" };

export function afterList<T extends KubeObject>({ version, watch }: CompleteList<T>): Watching<T> {
  return { name: "watching", version, stream: watch };
}

/** `written` is the newest version that this process had written before the check. A restore may undo only what the cache still lacks. */
export function afterCheck<T extends KubeObject>({ version }: Checking, serverVersion: string, written = ""): State<T> {
  const undone = [version, written].find((known) => compareVersions(serverVersion, known) === -1);
  return undone ? { name: "listing", version: undone, reason: "rewind" } : { name: "watching", version };
}

/** Backs off before `next`, unless there is no delay. After a failed list or check, that is the same state again. */
export function delayed(next: Listing | Checking, delayMs: number): Listing | Checking | BackingOff {
  return delayMs > 0 ? { name: "backing-off", delayMs, next } : next;
}

/** For a type that isn't served, or can't be watched. Its lists are routine, so they don't count as relists. */
export function afterUnwatchedType<T extends KubeObject>({ version }: { version: string }, delayMs: number): State<T> {
  return delayed({ name: "listing", version, reason: "first" }, delayMs);
}

export function afterBackoff({ next }: BackingOff): Listing | Checking {
  return next.name === "checking" ? { ...next, after: "backing-off" } : next;
}

/** The reflector has closed the watch itself, so the next one simply continues. */
export function afterClosedWatch<T extends KubeObject>(progress: Progress): Watching<T> {
  return { name: "watching", ...progress };
}

/** `wasSilent` means that the watch stopped sending or never began, as one from a future version does. */
export function afterWatch<T extends KubeObject>(
  { version, hasSkipped }: Progress,
  { delayMs = 0, relist }: Restart,
  { wasSilent, request }: { wasSilent: boolean; request: RelistRequest | undefined },
): State<T> {
  const reason = request ?? relist ?? (hasSkipped ? "decode_error" : undefined);
  if (reason) return delayed({ name: "listing", version, reason }, delayMs);
  if (wasSilent || delayMs > 0) return delayed({ name: "checking", version, after: "watching" }, delayMs);
  return { name: "watching", version };
}

/** A requested list replaces the next watch or check, but doesn't shorten a backoff. */
export function afterRequest<T extends KubeObject>(next: State<T>, request: RelistRequest | undefined): State<T> {
  if (!request || next.name === "listing" || next.name === "backing-off") return next;
  return { name: "listing", version: next.version, reason: request };
}

/**
 * The states of a renewal, which looks for a replacement of a quiet watch. The old watch stays open meanwhile, and cancels the renewal as
 * soon as it delivers a new version.
 *
 * A new watch that is silent may be healthy or late, so the first one is a `trial` with a short timeout. If it ends on time and the old
 * watch is suspect, a `successor` gets the usual timeout. `resting` is the pause after a failed trial.
 */
export type Renewing = "trial" | "resting" | "successor";

/**
 * How a renewal ends. With `missed_changes` and `quiet`, the new watch takes over. With `kept`, the old one stays. With `ended`, it ends
 * without a replacement, and `afterWatch` decides what follows.
 */
export type Renewed = "missed_changes" | "quiet" | "kept" | "ended";

/** What a new watch does first. Bookmarks don't count. `silence` comes after its headers, and `no_response` instead of them. */
export type FirstSign = "change" | "end" | "expired" | "failure" | "silence" | "no_response";

/** Whether the API server has said what follows the version that the watch started from. */
export function isConclusive(sign: FirstSign): boolean {
  return sign === "change" || sign === "end" || sign === "expired";
}

/** `isExpired` means that no new watch can start at this version, as is usual for Events after a few minutes. */
export function afterQuiet({ hasSkipped }: Progress, isExpired: boolean): Renewing | Renewed {
  // A new watch would meet the damaged event again, and the list that repairs it is waiting for this watch to end.
  if (hasSkipped) return "ended";
  return isExpired ? "kept" : "trial";
}

export function afterRest(): Renewing {
  return "trial";
}

export interface WatchFacts {
  readonly sendsBookmarks: boolean;
  /** The old watch may be frozen, although it has missed no change. */
  readonly isSuspect: boolean;
}

export function afterNewWatch(
  state: "trial" | "successor",
  sign: FirstSign,
  { sendsBookmarks, isSuspect }: WatchFacts,
): Renewing | Renewed {
  if (sign === "change") return "missed_changes";
  // Bookmarks keep the version of a working watch from expiring. That of a frozen one expires quickly if its type is busy.
  if (sign === "expired") return sendsBookmarks ? "ended" : "kept";
  if (state === "successor") return sign === "silence" ? "quiet" : "kept";
  if (sign === "end") return isSuspect ? "successor" : "kept";
  return sign === "failure" ? "resting" : "trial";
}

/** What is known about a watch when it ends. */
export interface Outcome {
  isEmpty: boolean;
  /** A reflector without renewals has ended it, because its bookmarks had stopped. */
  isIdle?: boolean;
  failure?: unknown;
}
