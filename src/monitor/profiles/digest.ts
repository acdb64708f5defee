import { createHash } from "node:crypto";
import { compareText, isRecord, type Json, omitUndefined, StalewatchError } from "../../runtime/base/index.ts";
import type { KubeObject, ObjectMeta } from "../../runtime/kube/index.ts";
import {
  annotationNames,
  invalidInterval,
  matcherOf,
  nextRun,
  parseInterval,
  parsePath,
  parseTest,
  type Path,
  shallow,
  type Test,
  textOf,
  timeIn,
  timesAt,
} from "../objects/index.ts";
import type { Profile, ProfileSchedule } from "./profile.ts";

/** All that Stalewatch keeps of an object with a profile. It contains nothing of the spec but a hash. Times are wall time in milliseconds. */
export interface Digest extends KubeObject {
  /** The controller that the object names, if its profile has `controllerFrom`. */
  readonly controller: string | undefined;
  readonly state: "active" | "failing" | "paused" | "foreign";
  readonly createdAt: number | undefined;
  readonly deletedAt: number | undefined;
  /** It has a finalizer of the controller. */
  readonly hasFinalizer: boolean;
  /** The generation, or a hash of the spec. Undefined if the controller acknowledges no changes. */
  readonly wanted: number | string | undefined;
  /** The last `wanted` that the controller has acknowledged. */
  readonly handled: number | string | undefined;
  /** The controller has reconciled it at least once. */
  readonly isReconciled: boolean;
  readonly run: Run | undefined;
  /** The latest write to the spec, and to anything else. Undefined without managedFields. */
  readonly specWrite: Write | undefined;
  readonly otherWrite: Write | undefined;
  /** A hash of the profile's `progress`. */
  readonly progress: string | undefined;
  readonly replicas: number | undefined;
  /** Why a field of the profile cannot be read. */
  readonly problem: string | undefined;
}

/** The next run of a schedule, or the next retry. */
export interface Run {
  readonly name: string;
  readonly dueAt: number;
  readonly lastAt: number | undefined;
}

export interface Write {
  /** Those with the same second, separated by newlines. */
  readonly managers: string;
  /** Whole seconds. Undefined if a manager has no time, as after `kubectl scale`. */
  readonly at: number | undefined;
}

/** The keys of the labels that a digest keeps. Labels take memory, and only thresholds and selectors read them. */
export type KeptLabels = readonly string[] | "all";

/** The JSON must have `metadata`. Throws `DecodeError` if a field of the profile is nested too deeply. */
export type DigestReader = (json: Json, labels: KeptLabels) => Digest;

/** Throws `BAD_PROFILE` or `BAD_DURATION`. */
export function digestReader(profile: Profile): DigestReader {
  const [controller, replicas, retryAt] = [profile.controllerFrom, profile.replicas, profile.retryAt].map(
    pathOrNothing,
  ) as [Path, Path, Path];
  const finalizers = (profile.finalizers ?? []).map(matcherOf);
  const progress = (profile.progress ?? []).map((text) => parsePath(text));
  const isReconciled = anyOf(profile.reconciled);
  const stateOf = stateReader(profile);
  const acknowledgement = acknowledgementReader(profile);
  const runOf = profile.schedule ? runReader(profile.schedule) : (): undefined => undefined;
  return (json, labels) => {
    const metadata = json["metadata"] as Json;
    const [wanted, handled] = acknowledgement(json);
    const retries = timesAt(retryAt, json);
    const state = stateOf(json, retries.length > 0);
    const scheduled = state === "active" ? runOf(json) : undefined;
    const retry =
      retries.length > 0 && state === "failing"
        ? { name: "retry", dueAt: Math.min(...retries), lastAt: undefined }
        : undefined;
    const { specWrite, otherWrite } = latestWrites(metadata["managedFields"]);
    return {
      metadata: keptMetadata(metadata, labels),
      controller: controller(json).find((name) => typeof name === "string"),
      state,
      createdAt: timeIn(metadata["creationTimestamp"]),
      deletedAt: timeIn(metadata["deletionTimestamp"]),
      hasFinalizer: listOf(metadata["finalizers"]).some((name) =>
        finalizers.some((matches) => matches(textOf(name) ?? "")),
      ),
      wanted,
      handled,
      isReconciled: handled !== undefined || state === "failing" || isReconciled(json),
      run: retry ?? (typeof scheduled === "object" ? scheduled : undefined),
      specWrite,
      otherWrite,
      progress: progress.length > 0 ? hashOf(progress.map((path) => path(json))) : undefined,
      replicas: replicas(json).find((count) => typeof count === "number"),
      problem: typeof scheduled === "string" ? scheduled : undefined,
    };
  };
}

function stateReader(profile: Profile): (json: Json, hasRetry: boolean) => Digest["state"] {
  const [isForeign, isPaused, isFailing] = [anyOf(profile.foreign), anyOf(profile.paused), anyOf(profile.failing)];
  return (json, hasRetry) => {
    if (isForeign(json)) return "foreign";
    if (isPaused(json)) return "paused";
    return hasRetry || isFailing(json) ? "failing" : "active";
  };
}

function acknowledgementReader(profile: Profile): (json: Json) => readonly [Digest["wanted"], Digest["handled"]] {
  if (profile.handledSpec !== undefined) {
    const copy = parsePath(profile.handledSpec);
    // The copy of an object without a spec has none either.
    const holder = parsePath(profile.handledSpec.replace(/\.spec(?=\}?$)/, ""));
    return (json) => [hashOf(json["spec"] ?? {}), holder(json).length > 0 ? hashOf(copy(json)[0] ?? {}) : undefined];
  }
  const paths = (profile.acknowledges ?? []).map((text) => parsePath(text));
  if (paths.length === 0) return () => [undefined, undefined];
  return (json) => {
    const { generation } = json["metadata"] as Json;
    // Flux has the default -1.
    const seen = paths
      .flatMap((path) => path(json))
      .map((value) => Number.parseInt(textOf(value) ?? "", 10))
      .filter((number) => number > 0);
    return [typeof generation === "number" ? generation : undefined, seen.length > 0 ? Math.max(...seen) : undefined];
  };
}

/** The reader returns a text if the interval is invalid. */
function runReader({ name, every, last, due, unless }: ProfileSchedule): (json: Json) => Run | string | undefined {
  if ((due === undefined) === (every === undefined || last === undefined)) {
    throw new StalewatchError(
      "BAD_PROFILE",
      `the schedule "${name}" is incomplete`,
      "set either due, or every and last",
    );
  }
  const [isExempt, dueAt, lastAt] = [anyOf(unless), pathOrNothing(due), pathOrNothing(last)];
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

export type LatestWrites = Pick<Digest, "specWrite" | "otherWrite">;

export function latestWrites(managedFields: unknown): LatestWrites {
  const entries = listOf(managedFields).filter(isRecord);
  return {
    specWrite: latestWrite(entries.filter(ownsSpec)),
    otherWrite: latestWrite(entries.filter((entry) => !ownsSpec(entry))),
  };
}

function ownsSpec({ fieldsV1 }: Json): boolean {
  return isRecord(fieldsV1) && "f:spec" in fieldsV1;
}

function latestWrite(entries: readonly Json[]): Write | undefined {
  if (entries.length === 0) return undefined;
  const times = entries.map(({ time }) => timeIn(time) ?? Number.POSITIVE_INFINITY);
  const at = Math.max(...times);
  const names = entries.filter((_, index) => times[index] === at).map(({ manager }) => textOf(manager) ?? "");
  return { managers: [...new Set(names)].join("\n"), at: Number.isFinite(at) ? at : undefined };
}

/** Ignores the order of keys. */
function hashOf(value: unknown): string {
  const text = JSON.stringify(shallow(value, "a field of its profile"), (_, part: unknown) =>
    isRecord(part) ? Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => compareText(a, b))) : part,
  );
  return createHash("sha256").update(text).digest("base64").slice(0, 10);
}

function pathOrNothing(text: string | undefined): Path {
  return text === undefined ? Object.assign(() => [], { text: "", steps: [] }) : parsePath(text);
}

function anyOf(texts: readonly string[] = []): Test {
  const tests = texts.map((text) => parseTest(text));
  return (json) => tests.some((test) => test(json));
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
