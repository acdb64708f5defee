import { createReadStream } from "node:fs";
import { messageOf, oneLine, StalewatchError } from "../../runtime/base/index.ts";
import { resources } from "../../runtime/kube/index.ts";
import type { ControllersAnswer, Surroundings } from "../controllers/index.ts";
import type { TargetCacheStatus } from "../targets/index.ts";
import { evaluatedTypes, OfflineEvaluation, recordedTypes, type Unread, UnreadParts } from "../jobs/index.ts";
import type { Finding } from "../findings/index.ts";
import { type OwnerOptions, Snapshot } from "../objects/index.ts";
import type { Bytes } from "../sources/dump/bytes.ts";
import type { Recording } from "../sources/dump/format.ts";
import { RecordedCaches } from "../sources/recording/recorded-caches.ts";
import { RecordedObjects, recordedOwners } from "../sources/recording/recorded-objects.ts";
import { type RecordedLine, readRecording } from "../sources/recording/format.ts";
import {
  type ControllerTransition,
  ReplayedControllers,
  type ReplayedControllersOptions,
} from "./controller-transitions.ts";
import { type Transition, transitionOf } from "./transitions.ts";
import { twice } from "../sources/recording/twice.ts";

export const DEFAULT_STEP_MS = 10_000;
/** A recorder writes a line every few minutes. After a longer gap, further steps would only take time. */
const MAX_GAP_MS = 3_600_000;

export interface ReplayOptions extends Partial<OwnerOptions>, ReplayedControllersOptions {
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
  /** `final` is as of the end of the recording, or of `until` if that is earlier. */
  readonly controllers: { readonly transitions: readonly ControllerTransition[]; readonly final: ControllersAnswer };
}

/** The objects and findings at the end of a replay. */
interface ReplayState {
  /** Wall time in milliseconds. */
  readonly now: number;
  readonly snapshot: Snapshot;
  readonly evaluation: OfflineEvaluation;
  readonly unread: UnreadParts;
}

export interface Replayed {
  readonly answer: ReplayAnswer;
  readonly state: ReplayState;
  /** `BAD_RECORDING` or `RECORDING_TOO_NEW` if a line could not be used. The answer then covers the lines before it. */
  readonly failure: StalewatchError | undefined;
  /** Wall time in milliseconds of the first line. */
  readonly startedAt: number;
}

/**
 * Evaluates a recording, or several joined ones in turn. Rejects with `BAD_RECORDING` or `RECORDING_TOO_NEW` if its first line cannot be
 * used.
 */
export async function replayRecording(source: string | Recording, options: ReplayOptions): Promise<Replayed> {
  const { ownerRules = [], discoverOwners, until } = options;
  const given = typeof source === "string" ? recordingAt(source) : source;
  const [first, recording] = discoverOwners ? await twice(given) : [undefined, given];
  const found = first ? await recordedOwners(first, ownerRules) : [];
  const unread = new UnreadParts(ownerRules);
  const replay = new JoinedReplays({ ...options, ownerRules: [...ownerRules, ...found] }, unread);
  let startedAt: number | undefined;
  try {
    for await (const line of readRecording(recording, unread)) {
      if (until !== undefined && line.at > until) {
        return {
          answer: replay.end({ isCut: true }),
          state: replay.state,
          failure: undefined,
          startedAt: startedAt ?? line.at,
        };
      }
      try {
        replay.apply(line);
      } catch (error) {
        const message = `cannot use ${recording.name} line ${line.line}: ${messageOf(error)}`;
        throw new StalewatchError("BAD_RECORDING", message, "", { cause: error });
      }
      startedAt ??= line.at;
    }
  } catch (error) {
    if (!(error instanceof StalewatchError) || startedAt === undefined) throw error;
    unread.addFile(error.message);
    return { answer: replay.end(), state: replay.state, failure: error, startedAt };
  }
  if (startedAt === undefined) throw new StalewatchError("BAD_RECORDING", `${recording.name} is empty`);
  return { answer: replay.end(), state: replay.state, failure: undefined, startedAt };
}

function recordingAt(path: string): Recording {
  const reopen = (): Bytes => createReadStream(path);
  return { name: oneLine(path), bytes: reopen(), reopen };
}

/** Nothing is known about the time between two recordings, so each one is evaluated on its own. */
class JoinedReplays {
  readonly #options: ReplayOptions;
  readonly #unread: UnreadParts;
  readonly #earlier: Pick<ReplayAnswer, "transitions" | "controllers">[] = [];
  #replay: Replay;
  #endedAt: number | undefined;

  constructor(options: ReplayOptions, unread: UnreadParts) {
    this.#options = options;
    this.#unread = unread;
    this.#replay = new Replay(options, unread);
  }

  get state(): ReplayState {
    return this.#replay.state;
  }

  apply(line: RecordedLine): void {
    if (this.#endedAt !== undefined && line.type === "END") return;
    if (this.#endedAt !== undefined) {
      this.#earlier.push(this.#replay.end({ until: this.#endedAt }));
      const [from, to] = [this.#endedAt, line.at].map((ms) => new Date(ms).toISOString());
      this.#unread.addRemark(
        `nothing was recorded from ${from} to ${to}, so findings are raised again from line ${line.line} on`,
      );
      this.#replay = new Replay(this.#options, this.#unread);
    }
    this.#replay.apply(line);
    this.#endedAt = line.type === "END" ? line.at : undefined;
  }

  /** `isCut`: the file continues after `until`. */
  end({ isCut = false }: { readonly isCut?: boolean } = {}): ReplayAnswer {
    const last = this.#replay.end({ isCut: isCut && this.#endedAt === undefined, until: this.#options.until });
    const all = [...this.#earlier, last];
    return {
      ...last,
      transitions: all.flatMap(({ transitions }) => transitions),
      controllers: { ...last.controllers, transitions: all.flatMap(({ controllers }) => controllers.transitions) },
    };
  }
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
  #controllers: ReplayedControllers | undefined;
  /** When the controllers are checked next. */
  #lookAt = 0;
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

  get state(): ReplayState {
    return { now: this.#now, snapshot: this.#snapshot, evaluation: this.#evaluation, unread: this.#unread };
  }

  /** Throws an error that says in a few words why the line cannot be used. */
  apply(line: RecordedLine): void {
    const controllers = this.#lookUntil(line.at);
    if (line.type === "PROFILES" || "resource" in line) {
      // The steps of the other findings are those of a release that skips these lines.
      if (this.#startedAt === undefined) this.#now = line.at;
      else this.#advanceTo(line.at);
      controllers.apply(line, line.at);
      return;
    }
    this.#advanceTo(line.at);
    this.#caches.apply(line);
    const { knownTypes } = this.#snapshot;
    const changes = this.#objects.apply(line);
    controllers.observe(changes);
    if (this.#isEvaluating) this.#evaluation.apply(changes, this.#now);
    // Until now, the checks did not know whether any object of the type exists.
    const isNewType = this.#isEvaluating && this.#snapshot.knownTypes > knownTypes;
    const canStart =
      !this.#isEvaluating && [resources.jobs, resources.pods].every((type) => this.#snapshot.knows(type));
    if (isNewType || canStart) this.#evaluateAll();
    this.#evaluation.advance(this.#now);
  }

  /** `isCut`: the recording continues after `until`. */
  end({
    isCut = false,
    until = this.#now,
  }: {
    readonly isCut?: boolean;
    readonly until: number | undefined;
  }): ReplayAnswer {
    this.#objects.end();
    // The recording lacks the later answers of controllers, so they would all look silent.
    const atEnd = !isCut && until > this.#now ? this.#endControllers(true) : undefined;
    if (!atEnd) this.#lookUntil(until);
    this.#advanceTo(until);
    if (!this.#isEvaluating) this.#evaluateAll();
    this.#evaluation.catchUp(this.#now);
    return {
      transitions: this.#transitions,
      final: this.#evaluation.answer({ now: this.#now }).findings,
      caches: this.#caches.answers(),
      unread: this.#unread.list(),
      controllers: atEnd ?? this.#endControllers(false),
    };
  }

  #endControllers(isBeforeUntil: boolean): ReplayAnswer["controllers"] {
    const controllers = this.#lookUntil(this.#now);
    controllers.look(this.#now);
    const message = `the recording ends at ${new Date(this.#now).toISOString()}, so controllers are evaluated as of then`;
    const final = controllers.answer(this.#now, this.#unread.list());
    const remarks = isBeforeUntil ? [{ what: "files", namespace: null, required: false, message }] : [];
    return { transitions: controllers.transitions, final: { ...final, unread: [...final.unread, ...remarks] } };
  }

  /** Looks at the controllers at each step before `at`. */
  #lookUntil(at: number): ReplayedControllers {
    const { stepMs } = this.#options;
    if (!this.#controllers) {
      const around = (now: number): Omit<Surroundings, "leases"> => {
        return { findings: this.#evaluation.findings(now), processes: this.#caches.processes(now) };
      };
      this.#controllers = new ReplayedControllers(at, { snapshot: this.#snapshot, around }, this.#options);
      this.#lookAt = at + stepMs;
    }
    const until = Math.min(at, this.#now + MAX_GAP_MS);
    for (; this.#controllers.isActive && this.#lookAt < until; this.#lookAt += stepMs) {
      if (this.#startedAt !== undefined) this.#advanceTo(this.#lookAt);
      this.#controllers.step(this.#lookAt);
    }
    this.#lookAt += Math.max(0, Math.ceil((at - this.#lookAt) / stepMs)) * stepMs;
    return this.#controllers;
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
