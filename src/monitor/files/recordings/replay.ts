import { messageOf, oneLine, StalewatchError } from "../../../runtime/base/index.ts";
import { resources } from "../../../runtime/kube/index.ts";
import type { TargetCacheStatus } from "../../targets/index.ts";
import {
  type CheckOptions,
  evaluatedTypes,
  OfflineEvaluation,
  recordedTypes,
  type Unread,
  UnreadParts,
} from "../../evaluation/index.ts";
import type { Finding } from "../../findings/index.ts";
import { type OwnerOptions, Snapshot } from "../../objects/index.ts";
import { RecordedCaches } from "./recorded-caches.ts";
import { RecordedObjects, recordedOwners } from "./recorded-objects.ts";
import { type RecordedLine, readRecording } from "./format.ts";

export interface ReplayOptions extends Partial<OwnerOptions>, CheckOptions {
  /** Between events, due objects are evaluated at multiples of this many milliseconds after the start. */
  readonly stepMs: number;
  /** Wall time in milliseconds at which the replay ends, even after the end of the recording. Defaults to its end. */
  readonly until?: number | undefined;
}

/** Output of `stalewatch replay -o json`. */
export interface ReplayAnswer {
  readonly transitions: readonly Transition[];
  /** Findings at the end. */
  readonly final: readonly Finding[];
  /** Lag of the targets' caches when they were last scraped. */
  readonly caches: readonly TargetCacheStatus[];
  /** What could not be read at some time. */
  readonly unread: readonly Unread[];
}

/** A change of a finding that is not pending. */
interface Transition {
  /** RFC 3339 with milliseconds. */
  readonly at: string;
  readonly change: "raised" | "escalated" | "changed" | "cleared";
  /** After the change; before it if `cleared`. */
  readonly finding: Finding;
}

export interface Replayed {
  readonly answer: ReplayAnswer;
  /** `BAD_RECORDING` or `RECORDING_TOO_NEW` if a line could not be used. The answer then covers the lines before it. */
  readonly failure: StalewatchError | undefined;
  /** Wall time in milliseconds of the first line. */
  readonly startedAt: number;
}

/** Evaluates a recording. Rejects with `BAD_RECORDING` or `RECORDING_TOO_NEW` if its first line cannot be used. */
export async function replayRecording(path: string, options: ReplayOptions): Promise<Replayed> {
  const { ownerRules = [], discoverOwners, until } = options;
  const found = discoverOwners ? await recordedOwners(path, ownerRules) : [];
  const unread = new UnreadParts(ownerRules);
  const replay = new Replay({ ...options, ownerRules: [...ownerRules, ...found] }, unread);
  let startedAt: number | undefined;
  try {
    for await (const line of readRecording(path)) {
      if (until !== undefined && line.at > until) {
        startedAt ??= line.at;
        break;
      }
      try {
        replay.apply(line);
      } catch (error) {
        const message = `cannot use ${oneLine(path)} line ${line.line}: ${messageOf(error)}`;
        throw new StalewatchError("BAD_RECORDING", message, "", { cause: error });
      }
      startedAt ??= line.at;
      if (line.type === "END") break;
    }
  } catch (error) {
    if (!(error instanceof StalewatchError) || startedAt === undefined) throw error;
    unread.addFile(error.message);
    return { answer: replay.end(), failure: error, startedAt };
  }
  if (startedAt === undefined) throw new StalewatchError("BAD_RECORDING", `${oneLine(path)} is empty`);
  return { answer: replay.end(), failure: undefined, startedAt };
}

/** Drives the evaluation with the lines of a recording and their clock. */
class Replay {
  readonly #options: ReplayOptions;
  readonly #snapshot: Snapshot = new Snapshot();
  readonly #objects: RecordedObjects;
  readonly #unread: UnreadParts;
  readonly #caches: RecordedCaches = new RecordedCaches();
  readonly #evaluation: OfflineEvaluation;
  readonly #transitions: Transition[] = [];
  #startedAt: number | undefined;
  #now = 0;
  /** False until the types are listed that nearly every check reads. */
  #isEvaluating = false;

  constructor(options: ReplayOptions, unread: UnreadParts) {
    this.#unread = unread;
    this.#options = options;
    this.#objects = new RecordedObjects(this.#snapshot, recordedTypes(options), unread);
    this.#evaluation = new OfflineEvaluation(this.#snapshot, {
      types: evaluatedTypes(options.ownerRules ?? []),
      thresholds: options.thresholds ?? [],
      cronTimeZone: options.cronTimeZone,
      hasUnreadPods: () => this.#objects.isUnlisted(resources.pods),
      onEvaluated: (before, after) => {
        const transition = transitionOf(before, after, this.#now);
        if (transition) this.#transitions.push(transition);
      },
    });
  }

  /** Throws an error that says in a few words why the line cannot be used. */
  apply(line: RecordedLine): void {
    this.#advanceTo(line.at);
    this.#caches.apply(line);
    const { knownTypes } = this.#snapshot;
    const changes = this.#objects.apply(line);
    if (this.#isEvaluating) this.#evaluation.apply(changes, this.#now);
    // Until now, the checks did not know whether any object of the type exists.
    const isNewType = this.#isEvaluating && this.#snapshot.knownTypes > knownTypes;
    const canStart =
      !this.#isEvaluating && [resources.jobs, resources.pods].every((type) => this.#snapshot.knows(type));
    if (isNewType || canStart) this.#evaluateAll();
    this.#evaluation.advance(this.#now);
  }

  end(): ReplayAnswer {
    this.#advanceTo(this.#options.until ?? this.#now);
    if (!this.#isEvaluating) this.#evaluateAll();
    this.#evaluation.advance(this.#now);
    this.#objects.end();
    return {
      transitions: this.#transitions,
      final: this.#evaluation.answer({ now: this.#now }).findings,
      caches: this.#caches.answers(),
      unread: this.#unread.list(),
    };
  }

  /** Evaluates what is due before `at`, at the steps. */
  #advanceTo(at: number): void {
    this.#startedAt ??= at;
    const { stepMs } = this.#options;
    const firstStep = this.#startedAt + stepMs;
    if (!this.#isEvaluating && at >= firstStep) {
      this.#now = firstStep;
      this.#evaluateAll();
    }
    for (let { dueAt } = this.#evaluation; dueAt !== undefined; { dueAt } = this.#evaluation) {
      const steps = Math.ceil((Math.max(dueAt, this.#now) - this.#startedAt) / stepMs);
      const step = this.#startedAt + steps * stepMs;
      if (step >= at) break;
      this.#now = step;
      this.#evaluation.advance(step);
    }
    this.#now = Math.max(at, this.#now);
  }

  #evaluateAll(): void {
    this.#isEvaluating = true;
    this.#evaluation.evaluateAll(this.#now);
  }
}

const RANK = { info: 0, warning: 1, critical: 2 } as const;

function transitionOf(before: Finding | undefined, after: Finding | undefined, now: number): Transition | undefined {
  const was = before?.state === "pending" ? undefined : before;
  const is = after?.state === "pending" ? undefined : after;
  if (!was && !is) return undefined;
  const at = new Date(now).toISOString();
  if (!is) return was && { at, change: "cleared", finding: was };
  if (!was) return { at, change: "raised", finding: is };
  if (!isSameProblem(was, is)) return { at, change: "changed", finding: is };
  if (was.severity === is.severity) return undefined;
  return { at, change: RANK[is.severity] > RANK[was.severity] ? "escalated" : "changed", finding: is };
}

/** A Job may take the name of one whose failure is still reported. */
function isSameProblem(a: Finding, b: Finding): boolean {
  return a.object.uid === b.object.uid && a.check === b.check && a.reason === b.reason && a.state === b.state;
}
