// Compiles a profile into a function that reduces an object to its digest (see digest.ts).
//
// Suppose that a profile only says where the controller acknowledges a generation. We then read just that field, and
// don't guess whether a reconciled object is paused or failing. If a profile doesn't say how the controller reacts at
// all, conventions.ts fills in the gaps. The paths are parsed once per type, because the reader runs on every watch
// event.
import { createHash } from "node:crypto";
import { compareText, isRecord, type Json, omitUndefined, StalewatchError } from "../../library/base/index.ts";
import { isOfKubernetes, type ObjectMeta } from "../../library/kube/index.ts";
import { annotationNames } from "../objects/index.ts";
import {
  invalidInterval,
  matcherOf,
  millisecondsOf,
  nextRun,
  parseInterval,
  parsePath,
  parseTest,
  type Path,
  checkDepth,
  type FieldTest,
  scalarText,
  timestampMs,
  timesAt,
} from "../expressions/index.ts";
import { KOPF_RETRY, KOPF_SPEC, scheduler } from "./built-in.ts";
import { MAX_NAME_LENGTH } from "./conditions.ts";
import {
  downSinceIn,
  hasWrittenStatus,
  isPaused,
  nextTimeIn,
  observedGenerationIn,
  obstacleIn,
  referredKindIn,
  unhandledRequestIn,
  workIn,
} from "./conventions.ts";
import { failsAsWhole } from "./faults.ts";
import { type Digest, GARBAGE_COLLECTOR, type ScheduledRun } from "./digest.ts";
import type { Profile, ProfileSchedule } from "./profile.ts";
import { rareFieldsIn } from "./rare-fields.ts";
import { workloadFactsIn } from "./workload-facts.ts";
import { latestRequestAt, type LatestWrites, latestWrites } from "./writes.ts";

/** The keys of the labels that a digest keeps. Labels take memory, and only thresholds and selectors read them. */
export type KeptLabels = readonly string[] | "all";

/** Reduces an object, which must have `metadata`, to its digest. Throws `DecodeError` if a field of the profile is nested too deeply. */
export type DigestReader = (json: Json, labels: KeptLabels) => Digest;

/** Compiles a profile, with the conventions for what it leaves open. `group` is not a pattern. Throws `BAD_PROFILE` or `BAD_DURATION`. */
export function digestReader(profile: Profile, group: string): DigestReader {
  const controller = pathOrNothing(profile.controllerFrom);
  const replicas = pathOrNothing(profile.replicas);
  const retryAt = pathOrNothing(
    profile.retryAt ?? (isAssumed(profile) && !isOfKubernetes(group) ? KOPF_RETRY : undefined),
  );
  const progress = (profile.progress ?? []).map((text) => parsePath(text));
  const stateOf = stateReader(profile, group);
  const acknowledgement = acknowledgementReader(profile);
  const deletion = deletionReader(profile);
  const activity = activityReader(profile);
  const runOf = profile.schedule ? runReader(profile.schedule) : promisedRun;
  return (json, labels) => {
    const metadata = json["metadata"] as Json;
    const writes = latestWrites(metadata["managedFields"]);
    const { wanted, handled, isReconciled } = withStatusAsReaction(acknowledgement(json, writes), writes);
    const retries = timesAt(retryAt, json);
    const state = stateOf(json, retries.length > 0, isReconciled);
    const scheduled = state === "active" ? runOf(json, writes) : undefined;
    const retry =
      retries.length > 0 && state === "failing"
        ? { name: "retry", dueAt: Math.min(...retries), lastAt: undefined }
        : undefined;
    const { deletedAt, hasFinalizer, finalizer, isGarbage } = deletion(json);
    const { work, request, refersTo } = activity(json, writes);
    const counters = progress.map((path) => path(json));
    const wantedPods = replicas(json).find((count) => typeof count === "number");
    const digest: Digest = {
      metadata: keptMetadata(metadata, labels),
      controller: isGarbage ? GARBAGE_COLLECTOR : controller(json).find((name) => typeof name === "string"),
      state,
      createdAt: timestampMs(metadata["creationTimestamp"]),
      deletedAt,
      hasFinalizer,
      wanted,
      handled,
      isReconciled: isReconciled || state === "failing",
      run: retry ?? (typeof scheduled === "object" ? scheduled : undefined),
      specWrite: writes.specWrite,
      otherWrite: writes.otherWrite,
      statusWrite: writes.statusWrite,
      progress: counters.some(({ length }) => length > 0) ? hashOf(counters) : undefined,
      replicas: wantedPods,
      problem: typeof scheduled === "string" ? scheduled : undefined,
      work,
      request,
      finalizer,
      obstacle: finalizer === undefined ? undefined : obstacleIn(json),
      refersTo,
      downSince: wantedPods ? downSinceIn(json, writes.statusWrite?.at) : undefined,
      workload: profile.replicas === undefined ? undefined : workloadFactsIn(json),
    };
    return Object.assign(digest, rareFieldsIn(json, digest, profile, isAssumed(profile)));
  };
}

/** Whether the conventions apply, because the profile doesn't say how to tell that an object was reconciled. */
export function isAssumed({ acknowledges, handledSpec, reconciled }: Profile): boolean {
  return (acknowledges ?? handledSpec ?? reconciled) === undefined;
}

type StateReader = (json: Json, hasRetry: boolean, isReconciled: boolean) => Digest["state"];

function stateReader(profile: Profile, group: string): StateReader {
  const testOf = (tests: readonly string[] | undefined, convention: (json: Json) => boolean): typeof convention =>
    tests === undefined && isAssumed(profile) ? convention : anyOf(tests);
  const foreign = anyOf(profile.foreign);
  const paused = testOf(profile.paused, (json) => isPaused(json, group));
  const failing = testOf(profile.failing, failsAsWhole);
  return (json, hasRetry, isReconciled) => {
    if (foreign(json)) return "foreign";
    // Whatever keeps the scheduler from handling a pod no longer matters once it has handled it.
    if (paused(json) && !(profile === scheduler && isReconciled)) return "paused";
    // Few controllers touch an object that was created suspended, whatever its profile says about later changes.
    if (!isReconciled && !isOfKubernetes(group) && isPaused(json, group)) return "paused";
    return hasRetry || failing(json) ? "failing" : "active";
  };
}

type Acknowledgement = Pick<Digest, "wanted" | "handled" | "isReconciled">;

/**
 * Treats a status write as the acknowledgement if the type has no status subresource. Writing the status then raises
 * the generation too, so `observedGeneration` would always look one behind.
 */
function withStatusAsReaction(read: Acknowledgement, { specWrite, statusWrite }: LatestWrites): Acknowledgement {
  if (typeof read.handled !== "number" || statusWrite?.at === undefined || statusWrite.isToStatus) return read;
  const changedAt = specWrite ? (specWrite.at ?? Number.POSITIVE_INFINITY) : 0;
  // A user who applies an object together with its status has not reconciled it.
  const isReaction = statusWrite.at >= changedAt && statusWrite.managers !== specWrite?.managers;
  return isReaction ? { ...read, handled: read.wanted } : read;
}

function acknowledgementReader(profile: Profile): (json: Json, writes: LatestWrites) => Acknowledgement {
  if (isAssumed(profile)) return assumedReader(profile);
  const read = profile.handledSpec === undefined ? generationReader(profile) : copyReader(profile.handledSpec);
  const isReconciled = anyOf(profile.reconciled);
  return (json) => {
    const [wanted, handled] = read(json);
    return { wanted, handled, isReconciled: handled !== undefined || isReconciled(json) };
  };
}

function assumedReader({ group }: Profile): (json: Json, writes: LatestWrites) => Acknowledgement {
  const readKopfCopy = copyReader(KOPF_SPEC);
  const isKopf = parseTest(KOPF_SPEC.replace(/\.spec$/, ""));
  return (json, { statusWrite }) => {
    if (isKopf(json)) {
      const [wanted, handled] = readKopfCopy(json);
      return { wanted, handled, isReconciled: true };
    }
    const handled = observedGenerationIn(json);
    // Most Services, for example, never get a status.
    const isReconciled = statusWrite !== undefined || isOfKubernetes(group) || hasWrittenStatus(json);
    return { wanted: handled === undefined && isReconciled ? undefined : generationOf(json), handled, isReconciled };
  };
}

type WantedAndHandled = (json: Json) => readonly [Digest["wanted"], Digest["handled"]];

/**
 * For controllers such as Kopf, which store a copy of the last handled spec instead of a generation. Compares hashes.
 */
function copyReader(handledSpec: string): WantedAndHandled {
  const copy = parsePath(handledSpec);
  // The copy of an object without a spec has none either.
  const holder = parsePath(handledSpec.replace(/\.spec(?=\}?$)/, ""));
  return (json) => [hashOf(json["spec"] ?? {}), holder(json).length > 0 ? hashOf(copy(json)[0] ?? {}) : undefined];
}

function generationReader({ acknowledges = [] }: Profile): WantedAndHandled {
  const paths = acknowledges.map((text) => parsePath(text));
  if (paths.length === 0) return () => [undefined, undefined];
  return (json) => {
    // Flux defaults `observedGeneration` to -1, which means that nothing has been handled yet.
    const seen = paths
      .flatMap((path) => path(json))
      .map((value) => Number.parseInt(scalarText(value) ?? "", 10))
      .filter((number) => number > 0);
    return [generationOf(json), seen.toSorted((a, b) => b - a)[0]];
  };
}

function generationOf(json: Json): number | undefined {
  const { generation } = json["metadata"] as Json;
  return typeof generation === "number" ? generation : undefined;
}

type Deletion = Pick<Digest, "deletedAt" | "hasFinalizer" | "finalizer"> & { readonly isGarbage?: boolean };

function deletionReader({ finalizers = [], fieldSelector }: Profile): (json: Json) => Deletion {
  const patterns = finalizers.map(matcherOf);
  return ({ metadata, spec }) => {
    const { deletionTimestamp, finalizers: all } = metadata as Json;
    const names = asArray(all).map((name) => scalarText(name) ?? "");
    const own = names.find((name) => patterns.some((matches) => matches(name)));
    const deletion = { deletedAt: timestampMs(deletionTimestamp), hasFinalizer: own !== undefined };
    // With a field selector, an object may leave the watch before its deletion ends.
    if (deletion.deletedAt === undefined || fieldSelector !== undefined) return deletion;
    const others = names.filter((name) => name !== "foregroundDeletion" && name !== "orphan");
    // A Namespace keeps its own finalizers in the spec.
    const finalizer = own ?? others[0] ?? names[0] ?? scalarText(asArray(isRecord(spec) && spec["finalizers"])[0]);
    const isGarbage = names.length > 0 && others.length === 0 && own === undefined;
    return { ...deletion, finalizer: finalizer?.slice(0, MAX_NAME_LENGTH), isGarbage };
  };
}

type DigestActivity = Pick<Digest, "work" | "request" | "refersTo">;

/** Reads work and requests. Skips Kubernetes' own types, which use the same words for lasting states, such as a Pending claim. */
function activityReader(profile: Profile): (json: Json, writes: LatestWrites) => DigestActivity {
  if (isOfKubernetes(profile.group)) return () => ({});
  const [isWorking, isRequested] = [anyOf(profile.working), anyOf(profile.requested)];
  const timeouts = (profile.timeout ?? ["spec.timeout"]).map((text) => parseInterval(text));
  return (json, { statusWrite }) => {
    const found = isWorking(json) ? { name: "an operation", at: undefined, isPhase: false } : workIn(json);
    const work = found && {
      name: found.name,
      isPhase: found.isPhase,
      at: Math.max(found.at ?? 0, statusWrite?.at ?? 0) || undefined,
      timeoutMs: timeouts.map((interval) => millisecondsOf(interval(json)[0] ?? 0)).find((ms) => ms > 0),
    };
    const value = unhandledRequestIn(json);
    const request = (value !== undefined || isRequested(json)) && {
      at: latestRequestAt((json["metadata"] as Json)["managedFields"]) ?? timestampMs(value),
    };
    return { work, request: request || undefined, refersTo: referredKindIn(json) };
  };
}

/** Reads a time such as `status.nextRunTime`. Ignores one that had already passed when the controller wrote the status. */
function promisedRun(json: Json, { statusWrite }: LatestWrites): ScheduledRun | undefined {
  const [field, dueAt] = nextTimeIn(json) ?? [];
  if (field === undefined || dueAt === undefined || dueAt < (statusWrite?.at ?? 0)) return undefined;
  return { name: "run", dueAt, lastAt: undefined, field };
}

/** Compiles a schedule. The reader returns the next run, or an error message if the object's interval is invalid. */
function runReader({
  name,
  every,
  last,
  due,
  unless,
}: ProfileSchedule): (json: Json) => ScheduledRun | string | undefined {
  if ((due === undefined) === (every === undefined || last === undefined)) {
    throw new StalewatchError(
      "BAD_PROFILE",
      `the schedule "${name}" is incomplete`,
      "set either due, or every and last",
    );
  }
  const [isExempt, dueAt] = [anyOf(unless), pathOrNothing(due)];
  const lastPaths = [last ?? []].flat().map((text) => parsePath(text));
  const lastAt = (json: unknown): readonly unknown[] => lastPaths.flatMap((path) => path(json));
  const interval = every === undefined ? pathOrNothing(every) : parseInterval(every);
  return (json) => {
    if (isExempt(json)) return undefined;
    const [dueMs] = timesAt(dueAt, json);
    if (dueMs !== undefined) return { name, dueAt: dueMs, lastAt: undefined };
    const run = nextRun(json, interval, lastAt);
    return run === "invalid" ? invalidInterval(every ?? "") : run && { name, ...run };
  };
}

function keptMetadata(metadata: Json, keys: KeptLabels): ObjectMeta {
  const { name, namespace, uid, resourceVersion, labels, annotations } = metadata as Partial<ObjectMeta>;
  const silence = annotations?.[annotationNames.silence];
  const kept = omitUndefined({
    labels: keys === "all" ? labels : pickLabels(labels, keys),
    annotations: typeof silence === "string" ? { [annotationNames.silence]: silence } : undefined,
  });
  return { name, namespace, uid, resourceVersion, ...kept } as ObjectMeta;
}

function pickLabels(labels: ObjectMeta["labels"], keys: readonly string[]): ObjectMeta["labels"] {
  const entries = Object.entries(labels ?? {}).filter(([key]) => keys.includes(key));
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

/** Returns a short hash that doesn't depend on the order of keys. */
function hashOf(value: unknown): string {
  const text = JSON.stringify(checkDepth(value, "a field of its profile"), (_, part: unknown) =>
    isRecord(part) ? Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => compareText(a, b))) : part,
  );
  return createHash("sha256").update(text).digest("base64").slice(0, 10);
}

function pathOrNothing(text: string | undefined): Path {
  return text === undefined ? Object.assign(() => [], { text: "", steps: [] }) : parsePath(text);
}

function anyOf(texts: readonly string[] = []): FieldTest {
  const tests = texts.map((text) => parseTest(text));
  return (json) => tests.some((test) => test(json));
}

function asArray(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
