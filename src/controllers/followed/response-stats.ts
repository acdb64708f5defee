import { noAnswer } from "../../checks/index.ts";
import {
  BURST_MS,
  type Digest,
  MIN_GRACE_MS,
  awaitedReconcile,
  type ProfiledType,
} from "../../cluster/profiles/index.ts";

/** Only this many recent samples count, so the usual time follows a controller that gets faster or slower. */
const MAX_SAMPLES = 15;
/** This and `MAX_CONTROLLERS` bound the sets below, because their entries come from the cluster's objects. */
const MAX_FIELDS = 20;
const MAX_CONTROLLERS = 100;
/** A later write of the status is a new event, and not the reaction to the last change. */
const MAX_RESPONSE_MS = 3_600_000;
/**
 * The grace period for a type without a profile: its value while the usual time is unknown, and its limits afterward.
 */
const GRACE_MS = { unknown: 8 * 60_000, min: MIN_GRACE_MS, max: 30 * 60_000 };
/** A reaction may take this many times as long as usual. */
const MARGIN = 3;
/** A controller that usually reacts within this time needs no more than the threshold. */
const PROMPT_MS = 20_000;
/** A reaction within this time earns no more than the shortest grace period. */
const SHORT_MS = GRACE_MS.min / MARGIN;
/** Two times are alike if neither is more than this multiple of the other. */
const ALIKE = 1.5;
/** Deletions differ more than other changes, because they wait for what the object has created. */
const MIN_DELETION_MS = 7 * 60_000;

/** The time from the last change of a listed object to the last write of its status. The reaction may have come earlier. */
interface ListedReconcile {
  readonly changedAt: number;
  readonly tookMs: number;
}

/**
 * Learns from one type's objects how their controller shows that it has reacted, and how long that usually takes.
 *
 * Suppose that an operator without a profile needs four minutes to update `observedGeneration`, because it provisions a
 * database first. That mustn't look like a stopped controller. So its objects get a grace period of three times the
 * usual time, before the threshold even starts.
 *
 * Samples come from reactions that a watch delivers, and from the managedFields of listed objects, which are less
 * reliable. Newer samples push out older ones. The boolean facts below never turn false again.
 */
export class ResponseStats {
  /** Some object has an observed generation or a handled spec. */
  acknowledges = false;
  /** Some object has had a change acknowledged, and not only its creation. */
  acknowledgesChanges = false;
  /** Some object has been reconciled, and is not in progress. */
  finishesWork = false;
  /** Some object has had as many replicas in its status as in its spec. */
  countsReplicas = false;
  /** Some object names the time of its next run. */
  hasRuns = false;
  /** The fields whose status equals their spec in some object. */
  readonly copiedFields: Set<string> = new Set();
  /** The controllers that reconciled objects ask for. */
  readonly activeControllers: Set<string> = new Set();
  /** The field manager of the latest write of a status. */
  manager: string | undefined;
  readonly #type: ProfiledType;
  readonly #samples: number[] = [];
  readonly #listed: ListedReconcile[] = [];
  #shortestListedMs: number = Number.POSITIVE_INFINITY;
  #longestDeletionMs: number | undefined;
  #managerAt: number = Number.NEGATIVE_INFINITY;

  constructor(type: ProfiledType) {
    this.#type = type;
  }

  /** Learns from one state of an object. `isListed`: it comes from a list, so nothing else is known about its past. */
  observe(object: Digest, isListed: boolean): void {
    const { wanted, handled, run, statusWrite } = object;
    this.acknowledges ||= handled !== undefined;
    this.acknowledgesChanges ||= wanted === handled && wanted !== undefined && wanted !== 1;
    this.finishesWork ||= object.isReconciled && object.work === undefined;
    this.hasRuns ||= run !== undefined;
    this.countsReplicas ||= hasRightCount(object);
    this.#addCopied(object);
    this.#addController(object);
    if (statusWrite?.at !== undefined && statusWrite.at > this.#managerAt)
      [this.#managerAt, this.manager] = [statusWrite.at, statusWrite.managers.split("\n")[0]];
    if (isListed && object.isReconciled && awaitedReconcile(object) === undefined) this.#addListed(object);
  }

  #addCopied({ copies }: Digest): void {
    for (const field of copies?.equal ?? []) if (this.copiedFields.size < MAX_FIELDS) this.copiedFields.add(field);
  }

  #addController({ isReconciled, namedController }: Digest): void {
    if (!isReconciled || namedController === undefined) return;
    if (this.activeControllers.size < MAX_CONTROLLERS) this.activeControllers.add(namedController);
  }

  /**
   * Takes a sample from a listed object. Timers and later events move the time of the last write, so a single long time
   * proves nothing.
   */
  #addListed(object: Digest): void {
    const tookMs = responseTime(object);
    if (this.#writesStatusLast) return tookMs <= PROMPT_MS ? this.#addSample(tookMs) : undefined;
    // A controller rejects or skips an object faster than it does its work.
    if (object.state !== "active" || !(tookMs >= 0 && tookMs <= MAX_RESPONSE_MS)) return;
    this.#shortestListedMs = Math.min(this.#shortestListedMs, tookMs);
    if (this.#listed.push({ changedAt: object.specWrite?.at ?? 0, tookMs }) > MAX_SAMPLES) this.#listed.shift();
  }

  /**
   * Records how long a reaction took. It ignores one that was late enough for a finding, because one outage would
   * otherwise delay the report of the next. It also ignores a slow one that `wasQueued` behind other changes from the
   * same time, because a backlog would otherwise extend its own grace period.
   */
  addReconcile(tookMs: number, wasQueued = false): void {
    if (wasQueued && tookMs > PROMPT_MS) return;
    // Only the first reaction shows how long a controller works before it writes anything.
    const isFirstWork = this.#writesStatusLast && this.usualMs === undefined;
    if (isFirstWork || tookMs <= this.graceMs + noAnswer.thresholds.warningMs) this.#addSample(tookMs);
  }

  /** Records that the controller has removed its finalizer this long after the deletion. */
  addDeletion(tookMs: number): void {
    this.#longestDeletionMs = Math.max(this.#longestDeletionMs ?? 0, tookMs);
  }

  #addSample(tookMs: number): void {
    if (!(tookMs >= 0 && tookMs <= MAX_RESPONSE_MS)) return;
    if (this.#samples.push(tookMs) > MAX_SAMPLES) this.#samples.shift();
  }

  /**
   * How long a reaction usually takes, if we know. That's the lower median. For a controller that writes only after its
   * work, it's the shortest time, so that one slow handler doesn't excuse the others.
   */
  get usualMs(): number | undefined {
    const samples = [...this.#selectListedSamples(), ...this.#samples].slice(-MAX_SAMPLES);
    return this.#writesStatusLast && samples.length > 0 ? Math.min(...samples) : lowerMedian(samples);
  }

  /**
   * Returns the samples from listed objects that we can trust. A long time only counts if most objects show it, and
   * they weren't all changed or written in one burst.
   */
  #selectListedSamples(): readonly number[] {
    const median = lowerMedian(this.#listed.map(({ tookMs }) => tookMs)) ?? 0;
    const alike = this.#listed.filter(({ tookMs }) => tookMs <= ALIKE * median && median <= ALIKE * tookMs);
    const times = alike.map(({ changedAt }) => changedAt);
    const writes = alike.map(({ changedAt, tookMs }) => changedAt + tookMs);
    const isHabit = alike.length > this.#listed.length / 2 && areApart(times) && areApart(writes);
    if (isHabit) return alike.map(({ tookMs }) => tookMs);
    return this.#shortestListedMs <= SHORT_MS ? [this.#shortestListedMs] : [];
  }

  /** How long a deletion may take before the threshold starts. */
  get deletionGraceMs(): number {
    const { deletionMs, policy } = this.#type;
    if (policy.hasProfile || this.#longestDeletionMs === undefined) return deletionMs;
    return Math.min(deletionMs, Math.max(MIN_DELETION_MS, MARGIN * this.#longestDeletionMs));
  }

  /** Whether the controller writes nothing until it has finished its work. */
  get #writesStatusLast(): boolean {
    return this.#type.profile.handledSpec !== undefined;
  }

  /** Whether a silence of this length may still be work, because nothing shows how long that takes. */
  mayBeWork(silentMs: number): boolean {
    return this.#writesStatusLast && this.usualMs === undefined && silentMs < GRACE_MS.max;
  }

  /**
   * How long a reaction may take before the threshold starts. That's normally 0 with a profile, which names a field
   * that the controller writes at once.
   */
  get graceMs(): number {
    const { usualMs } = this;
    const learnedMs = Math.min(GRACE_MS.max, MARGIN * (usualMs ?? 0));
    if (!this.#type.policy.reactsAtOnce)
      return usualMs === undefined ? GRACE_MS.unknown : Math.max(GRACE_MS.min, learnedMs);
    return this.#writesStatusLast && (usualMs ?? 0) > PROMPT_MS ? learnedMs : 0;
  }
}

/** Returns the time from the last write of the spec to the reaction, or NaN without managedFields. A handled spec is in the metadata. */
function responseTime({ handled, specWrite, otherWrite, statusWrite }: Digest): number {
  const reaction = typeof handled === "string" ? otherWrite : statusWrite;
  return (reaction?.at ?? Number.NaN) - (specWrite?.at ?? Number.NaN);
}

function hasRightCount({ counts }: Digest): boolean {
  return counts !== undefined && counts.wanted > 0 && counts.current === counts.wanted;
}

function lowerMedian(values: readonly number[]): number | undefined {
  return values.toSorted((a, b) => a - b)[(values.length - 1) >> 1];
}

function areApart(times: readonly number[]): boolean {
  return Math.max(...times) - Math.min(...times) > BURST_MS;
}
