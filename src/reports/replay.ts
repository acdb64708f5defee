// Replays a recording through the checks, on the recording's own clock.
//
// If a pod became unschedulable at 09:00 and nothing else happened for an hour, no line marks the moment when its
// finding crossed the threshold. So before applying each line, we step the clock up to it and evaluate whatever comes
// due on the way. Objects (`#advanceTo`) and controllers (`#checkUntil`) are stepped separately. All evaluation state
// ends with its recording, so findings start over in each part of a concatenated file.
import { messageOf, StalewatchError } from "../library/base/index.ts";
import { resources } from "../library/kube/index.ts";
import type { ControllersReport, ControllersQuery } from "../controllers/index.ts";
import type { Finding } from "../cluster/findings/index.ts";
import { evaluatedTypes, OfflineEvaluation } from "../jobs/index.ts";
import type { RemoteCacheStatus } from "../lag/index.ts";
import type { OwnerOptions } from "../cluster/objects/index.ts";
import {
  deletedNamespaceIn,
  isDigestLine,
  readRecording,
  type RecordedLine,
  recordedOwners,
  RecordedSource,
  type Recording,
  openTwice,
  type Unread,
  UnreadParts,
} from "../cluster/sources/index.ts";
import { type Reports, type FeatureOptions, Features } from "./reports.ts";
import { type ControllerTransition, ControllerTransitions, type ObjectTransition } from "./controller-transitions.ts";
import { type Transition, transitionOf } from "./transitions.ts";

/** How far the clock moves at a time between lines, unless the caller chooses otherwise. */
export const DEFAULT_STEP_MS = 10_000;
/**
 * How far into a gap we keep checking controllers. A recorder writes a line every few minutes, so stepping through more
 * of a gap would only waste time.
 */
const MAX_GAP_MS = 3_600_000;
/** The `limit` of the controllers query, if the options have none. */
const DEFAULT_LIMIT = 10;

export interface ReplayOptions extends Partial<OwnerOptions>, FeatureOptions, Partial<ControllersQuery> {
  /** Between events, due objects are evaluated at multiples of this many milliseconds after the start. */
  readonly stepMs: number;
  /** Wall time in milliseconds at which the replay ends, even after the end of the recording. Defaults to its end. */
  readonly until?: number | undefined;
}

/** Output of `stalewatch replay -o json`. */
export interface ReplayReport {
  readonly transitions: readonly Transition[];
  readonly final: readonly Finding[];
  /** Lag of the targets' caches when they were last scraped. */
  readonly caches: readonly RemoteCacheStatus[];
  /** What could not be read at some time. */
  readonly unread: readonly Unread[];
  /** `final` is as of the end of the recording, or of `until` if that is earlier. */
  readonly controllers: {
    readonly transitions: readonly ControllerTransition[];
    readonly objectTransitions: readonly ObjectTransition[];
    readonly final: ControllersReport;
  };
}

export interface ReplayResult {
  readonly report: ReplayReport;
  /** The last recording, as of the end of the replay. */
  readonly source: RecordedSource;
  /** The reports at the end. `controllers` ignores its query, and uses that in the options. */
  readonly reports: Reports;
  /** `BAD_RECORDING` or `RECORDING_TOO_NEW` if a line could not be used. The report then covers the lines before it. */
  readonly failure: StalewatchError | undefined;
  /** Wall time in milliseconds of the first line. */
  readonly startedAt: number;
}

/**
 * Runs the checks on a recording of watch events, by its clock, and returns how the findings change. Concatenated recordings are evaluated
 * in turn. Rejects with `BAD_RECORDING` or `RECORDING_TOO_NEW` if the first line cannot be used.
 */
export async function replayRecording(given: Recording, options: ReplayOptions): Promise<ReplayResult> {
  const { ownerRules = [], discoverOwners, until } = options;
  const [first, recording] = discoverOwners ? await openTwice(given) : [undefined, given];
  const found = first ? await recordedOwners(first, ownerRules) : [];
  const unread = new UnreadParts(ownerRules);
  const replay = new JoinedReplays({ ...options, ownerRules: [...ownerRules, ...found] }, unread);
  let startedAt: number | undefined;
  try {
    for await (const line of readRecording(recording, unread)) {
      if (until !== undefined && line.at > until) {
        return { ...replay.end({ isCut: true }), failure: undefined, startedAt: startedAt ?? line.at };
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
    return { ...replay.end(), failure: error, startedAt };
  }
  if (startedAt === undefined) throw new StalewatchError("BAD_RECORDING", `${recording.name} is empty`);
  return { ...replay.end(), failure: undefined, startedAt };
}

type ReplayEnd = Pick<ReplayResult, "report" | "source" | "reports">;

/** Nothing is known about the time between two recordings, so each one is evaluated on its own. */
class JoinedReplays {
  readonly #options: ReplayOptions;
  readonly #unread: UnreadParts;
  readonly #earlier: ReplayReport[] = [];
  #replay: Replay | undefined;
  #endedAt: number | undefined;

  constructor(options: ReplayOptions, unread: UnreadParts) {
    this.#options = options;
    this.#unread = unread;
  }

  apply(line: RecordedLine): void {
    if (this.#endedAt !== undefined && line.type === "END") return;
    if (this.#replay && this.#endedAt !== undefined) {
      this.#earlier.push(this.#replay.end({ until: this.#endedAt }).report);
      const [from, to] = [this.#endedAt, line.at].map((ms) => new Date(ms).toISOString());
      this.#unread.addRemark(`nothing was recorded from ${from} to ${to}, so findings start over at line ${line.line}`);
      this.#replay = undefined;
    }
    this.#replay ??= new Replay(line.at, this.#options, this.#unread);
    this.#replay.apply(line);
    this.#endedAt = line.type === "END" ? line.at : undefined;
  }

  /** `isCut`: the file continues after `until`. */
  end({ isCut = false }: { readonly isCut?: boolean } = {}): ReplayEnd {
    const { until } = this.#options;
    const replay = this.#replay ?? new Replay(until ?? 0, this.#options, this.#unread);
    const { report: last, ...ended } = replay.end({ isCut: isCut && this.#endedAt === undefined, until });
    const all = [...this.#earlier, last];
    const report = {
      ...last,
      transitions: all.flatMap(({ transitions }) => transitions),
      controllers: {
        ...last.controllers,
        transitions: all.flatMap(({ controllers }) => controllers.transitions),
        objectTransitions: all.flatMap(({ controllers }) => controllers.objectTransitions),
      },
    };
    return { ...ended, report };
  }
}

/** Drives the features with the lines of a recording and their clock. */
class Replay {
  readonly #stepMs: number;
  readonly #query: ControllersQuery;
  readonly #source: RecordedSource;
  readonly #evaluation: OfflineEvaluation;
  readonly #features: Features;
  readonly #transitions: Transition[] = [];
  readonly #controllers: ControllerTransitions;
  /** The time of the first line with objects for the checks. */
  #startedAt: number | undefined;
  /** When the controllers are checked next. */
  #checkAt: number;
  /** False until Jobs and pods, which nearly every check reads, have been listed, or the first step has passed. */
  #isEvaluating = false;

  constructor(at: number, options: ReplayOptions, unread: UnreadParts) {
    const { stepMs, namespaces = [], selector, limit = DEFAULT_LIMIT } = options;
    const source = (this.#source = new RecordedSource(at, options, unread));
    this.#stepMs = stepMs;
    this.#query = { namespaces, selector, limit };
    this.#checkAt = at + stepMs;
    this.#evaluation = new OfflineEvaluation(source.snapshot, {
      types: evaluatedTypes(source.ownerRules),
      thresholds: options.thresholds ?? [],
      cronTimeZone: options.cronTimeZone,
      hasUnreadPods: () => source.isUnlisted(resources.pods),
      onEvaluated: (before, after) => {
        const transition = transitionOf(before, after, source.now());
        if (transition) this.#transitions.push(transition);
      },
    });
    this.#features = new Features(source, () => this.#evaluation, options);
    this.#features.useControllers();
    this.#features.useCronJobs();
    this.#controllers = new ControllerTransitions(this.#features, this.#query);
  }

  /** Throws an error that says in a few words why the line cannot be used. */
  apply(line: RecordedLine): void {
    const source = this.#source;
    const { snapshot } = source;
    this.#checkUntil(line.at);
    // Digest lines don't start the steps, so that findings get the same times as in a release that skips them.
    if (!isDigestLine(line)) this.#startedAt ??= line.at;
    this.#advanceTo(line.at);
    const { knownTypes } = snapshot;
    const changes = source.apply(line);
    const deleted = deletedNamespaceIn(line);
    if (deleted !== undefined) this.#evaluation.forgetNamespace(deleted, source.now());
    if (isDigestLine(line)) return;
    if (this.#isEvaluating) this.#evaluation.apply(changes, source.now());
    // When a new type appears, reevaluate everything: until now, the checks couldn't tell if any such object exists.
    const isNewType = this.#isEvaluating && snapshot.knownTypes > knownTypes;
    const canStart = !this.#isEvaluating && [resources.jobs, resources.pods].every((type) => snapshot.knows(type));
    if (isNewType || canStart) this.#evaluateAll();
    this.#evaluation.advance(source.now());
  }

  /** `isCut`: the recording continues after `until`. */
  end({ isCut = false, until = this.#source.now() }: { isCut?: boolean; until: number | undefined }): ReplayEnd {
    const [source, features] = [this.#source, this.#features];
    source.end(isCut);
    const atEnd = !isCut && until > source.now() ? this.#endControllers(true) : undefined;
    if (!atEnd) this.#checkUntil(until);
    this.#startedAt ??= until;
    this.#advanceTo(until);
    if (!this.#isEvaluating) this.#evaluateAll();
    this.#evaluation.catchUp(source.now());
    while (!features.useCronJobs().advance());
    const final = atEnd ?? this.#endControllers(false);
    const report = {
      transitions: this.#transitions,
      final: features.findings({}),
      caches: source.caches.statuses(),
      unread: source.unread().list(),
      controllers: {
        transitions: this.#controllers.transitions,
        objectTransitions: this.#controllers.objectTransitions,
        final,
      },
    };
    const reports: Reports = {
      jobs: (query) => features.jobs(query),
      cronJobs: (query) => features.cronJobs(query),
      controllers: () => final,
    };
    return { report, source, reports };
  }

  #endControllers(isBeforeUntil: boolean): ControllersReport {
    const now = this.#source.now();
    this.#checkUntil(now);
    this.#controllers.update(now);
    const final = this.#features.controllers(this.#query);
    const message = `the recording ends at ${final.at}, so controllers are evaluated as of then`;
    const remarks = isBeforeUntil ? [{ what: "files", namespace: null, required: false, message }] : [];
    return { ...final, unread: [...final.unread, ...remarks] };
  }

  /** Checks the controllers at each step before `at`. */
  #checkUntil(at: number): void {
    const stepMs = this.#stepMs;
    const until = Math.min(at, this.#source.now() + MAX_GAP_MS);
    const isActive = (): boolean => !this.#source.digests.isEmpty || this.#controllers.hasOpenFindings;
    for (; isActive() && this.#checkAt < until; this.#checkAt += stepMs) {
      this.#advanceTo(this.#checkAt);
      this.#controllers.step(this.#checkAt);
    }
    this.#checkAt += Math.max(0, Math.ceil((at - this.#checkAt) / stepMs)) * stepMs;
  }

  /** Moves the clock to `at`, stopping to evaluate at each earlier step where something is due. */
  #advanceTo(at: number): void {
    const [source, stepMs, startedAt = at] = [this.#source, this.#stepMs, this.#startedAt];
    if (!this.#isEvaluating && at >= startedAt + stepMs) {
      source.setTime(startedAt + stepMs);
      this.#evaluateAll();
    }
    for (let { dueAt } = this.#evaluation; dueAt !== undefined; { dueAt } = this.#evaluation) {
      const step = startedAt + Math.ceil((Math.max(dueAt, source.now()) - startedAt) / stepMs) * stepMs;
      if (step >= at) break;
      source.setTime(step);
      this.#evaluation.advance(step);
    }
    source.setTime(Math.max(at, source.now()));
  }

  #evaluateAll(): void {
    this.#isEvaluating = true;
    this.#evaluation.evaluateAll(this.#source.now());
  }
}
