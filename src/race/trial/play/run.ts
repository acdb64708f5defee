// Plays one run: starts the program in a clean cluster, steps through the scenario, and returns the record.
//
// Suppose that a step applies a sample. We wait until the program's writes stop, and compare the objects with the
// baseline. If the sample isn't Ready although it should be, we lift the delay and give the program time to correct
// that. Only then do we record the step's state, because a problem that heals by itself isn't a race.
//
// A run's state ends with it. What later runs need to know reaches them through `RunConditions`.
import { formatDuration } from "../../../library/base/index.ts";
import { Api } from "../cluster/api.ts";
import { type RunFacts, sampleStates, type Fact, type RunState, type RunStep } from "./facts/facts.ts";
import { findFacts } from "./facts/kinds.ts";
import { withLeaseNamespaces } from "./lease-namespaces.ts";
import {
  LISTEN_MS,
  RESUMING_MS,
  FIRST_PATIENCE_MS,
  LAST_PATIENCE_MS,
  type RunProblem,
  RunProblemError,
} from "./limits.ts";
import { Mirror } from "../cluster/mirror.ts";
import { type Pauses, RunPacer, POLL_MS } from "./pace.ts";
import { RunRecorder } from "./recorder.ts";
import { appliedDelayOf, hasTriedToCreate, type RunPlan, type RunRecord, programWrites } from "./run-record.ts";
import { Samples } from "./samples.ts";
import { Scenario } from "./scenario.ts";
import type { RunAccess, StartedProgram, TrialCluster, TrialSetup } from "../setup.ts";
import { addNamespaceDefaults, simulate, withNamespaceDefaults } from "../simulation/index.ts";
import { withChangedFields } from "./changed-fields.ts";
import { namespaceAdvice } from "./sample-namespace.ts";

/** What a run learns from the earlier ones. */
export interface RunConditions {
  readonly number: number;
  readonly slowness: number;
  /** Which attempt to start the program this is: 1, plus the failed starts directly before this run. */
  readonly attempt: number;
  /**
   * Whether to wait for the program's first create, which a timer may trigger. False if the first run waited in vain.
   */
  readonly awaitsCreate: boolean;
  /** Whether to listen after the samples for work that follows a pause. */
  readonly listens: boolean;
  /** How long the program must do no work for a step to end, if an earlier run has seen it pause. */
  readonly pauseMs: number | undefined;
  /** Returns how long a step waits for the program to correct this outcome. */
  readonly patienceFor: (outcome: RunFacts) => number;
  /** Returns the keys of the deviations of this outcome from the baseline. */
  readonly deviationsIn: (outcome: RunFacts) => readonly string[];
  /**
   * The workload types that the program manages itself, which therefore get no simulated pods. All runs add to this
   * set.
   */
  readonly managedTypes: Set<string>;
  readonly onWait: (description: string) => void;
  /** Receives the partial record of a run that throws or is interrupted. */
  readonly onBreak: (run: RunRecord) => void;
}

/** With `holdsTasks`, a Job only ends after this share of the quiet time, so the step outlasts it. */
const QUIET_SHARE = 0.65;
/**
 * How long to wait for the first write, because some programs are slow to get from their first watch to a reconcile.
 */
const FIRST_WRITE_MS = 15_000;

/** Starts the program in a clean cluster or namespace, plays the scenario once, and returns the record. A step ends when writes stop. */
export async function runOnce(setup: TrialSetup, plan: RunPlan, conditions: RunConditions): Promise<RunRecord> {
  await using cluster = await setup.openCluster();
  using run = new TrialRun(setup, plan, conditions, cluster);
  return await run.play();
}

/**
 * Whether to add the objects that a real namespace has by default. We don't on the embedded API server, because small
 * programs written for it often treat every ConfigMap as a sample.
 */
function getsDefaults({ isShared, lacks }: TrialCluster): boolean {
  return !isShared && lacks === undefined;
}

class TrialRun implements Disposable {
  readonly #setup: TrialSetup;
  readonly #plan: RunPlan;
  readonly #conditions: RunConditions;
  readonly #cluster: TrialCluster;
  readonly #stop: AbortController = new AbortController();
  readonly #api: Api;
  readonly #mirror: Mirror;
  readonly #recorder: RunRecorder;
  readonly #samples: Samples;
  readonly #pace: RunPacer;
  readonly #scenario: Scenario;
  readonly #states: Fact[] = [];
  readonly #stepEnds: number[] = [];
  readonly #durations: number[] = [];
  #samplesAtEnd: Pick<RunRecord, "samples" | "samplesEndedAt"> = { samples: [], samplesEndedAt: 0 };
  #pauses: Pauses | undefined;
  #namespaceAdvice: string | undefined;
  #waitedMs = 0;
  #hasWaitedForTimer = false;
  /** The longest wait in this run that didn't lead to a correction. Later steps don't repeat such a wait. */
  #waitedInVainMs = 0;

  constructor(trialSetup: TrialSetup, plan: RunPlan, conditions: RunConditions, cluster: TrialCluster) {
    const signal = AbortSignal.any([trialSetup.signal, this.#stop.signal]);
    const setup = { ...trialSetup, signal };
    const { clock } = setup;
    const { namespace, isShared } = cluster;
    const plain = new Api(cluster.transport, clock, signal);
    const api = getsDefaults(cluster) ? new Api(withNamespaceDefaults(plain), clock, signal) : plain;
    const mirror = new Mirror(api, isShared ? namespace : undefined, signal);
    const upstream = isShared ? cluster.transport : withLeaseNamespaces(api);
    const recorder = new RunRecorder(upstream, mirror, appliedDelayOf(plan), clock, signal);
    const scenarioApi = new Api(recorder.transportFor("scenario"), clock, signal);
    const samples = new Samples(scenarioApi, cluster, setup.note, setup.installed);
    const pace = new RunPacer(setup, mirror, recorder, conditions.slowness);
    const mayEndJob = (): boolean => !plan.holdsTasks || pace.isQuietForShare(QUIET_SHARE);
    if (!isShared) simulate(api, mirror, { mayEndJob, managedTypes: conditions.managedTypes, clock, signal });
    this.#setup = setup;
    this.#plan = plan;
    this.#conditions = conditions;
    this.#cluster = cluster;
    this.#api = api;
    this.#mirror = mirror;
    this.#recorder = recorder;
    this.#samples = samples;
    this.#pace = pace;
    this.#scenario = new Scenario({
      setup,
      scene: plan.scene,
      number: conditions.number,
      namespace,
      mirror,
      recorder,
      samples,
      pace,
      step: this.#step.bind(this),
    });
  }

  async play(): Promise<RunRecord> {
    if (getsDefaults(this.#cluster)) await addNamespaceDefaults(this.#api);
    const recorder = this.#recorder;
    const access: RunAccess = {
      transport: recorder.transportFor("program"),
      namespace: this.#cluster.namespace,
      ended: this.#stop.signal,
      onRefusal: (request, message) => recorder.refusals.add({ ...request, headers: {} }, 405, { message }),
      onRestart: () => recorder.watched.clear(),
    };
    await using program = await this.#setup.startProgram(access, { api: this.#api, mirror: this.#mirror });
    this.#pace.program = program;
    // Abort the requests before we stop the program, because it may wait for them before it exits.
    using _requests = { [Symbol.dispose]: (): void => this.#stop.abort() };
    try {
      return this.#record(program, await this.#playToEnd());
    } catch (error) {
      this.#conditions.onBreak(this.#record(program, undefined));
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  #record(program: StartedProgram, problem: RunProblem | undefined): RunRecord {
    const recorder = this.#recorder;
    const log = program.log();
    const writes = withChangedFields(recorder.writes, this.#mirror);
    return {
      plan: this.#plan,
      facts: [...findFacts({ ...this.#history(), writes, problem }), ...this.#states],
      finishedSteps: [...this.#stepEnds.keys()],
      stepEnds: this.#stepEnds,
      writes,
      conflicts: [...recorder.conflicts],
      events: [...recorder.events],
      refusals: recorder.refusals.all,
      watched: new Map(recorder.watched),
      headers: recorder.headers,
      startMs: this.#pace.startMs,
      durations: this.#durations,
      waitedMs: this.#waitedMs,
      ...this.#samplesAtEnd,
      pauses: this.#pauses,
      namespaceAdvice: this.#namespaceAdvice,
      hasWaitedForTimer: this.#hasWaitedForTimer,
      notTried: [...(program.notTried ?? []), ...this.#scenario.notTried],
      problem,
      log,
      output: program.output(),
      isEmbedded: this.#cluster.lacks !== undefined,
      lacks: this.#cluster.lacks?.(log),
    };
  }

  async #playToEnd(): Promise<RunProblem | undefined> {
    try {
      await this.#pace.awaitStart(this.#conditions.attempt);
      await this.#scenario.play();
    } catch (error) {
      if (error instanceof RunProblemError) return error.problem;
      throw error;
    }
    // In a delayed run, doing nothing isn't an error. It shows up as a difference in the states.
    const isIdle = !this.#recorder.writes.some(({ actor }) => actor === "program");
    return this.#plan.purpose !== "delayed" && isIdle ? { kind: "idle" } : undefined;
  }

  async #step(name: string, change: () => Promise<void>, completesSamples: boolean): Promise<void> {
    const pace = this.#pace;
    const step = { position: this.#stepEnds.length, name };
    const changedAt = pace.now();
    await change();
    const firstCreateAt = completesSamples ? await this.#awaitWork() : undefined;
    // The wait for the program's timer varies, so leave it out of the duration that later runs have to match.
    const startedAt = Math.max(changedAt, firstCreateAt ?? 0);
    await this.#settle(step, startedAt + (this.#plan.leastDurations?.[step.position] ?? 0), completesSamples);
    const listenedMs = completesSamples ? await this.#listen() : 0;
    await this.#awaitCorrection(step);
    if (completesSamples) this.#samplesAtEnd = { samples: sampleStates(this.#history()), samplesEndedAt: pace.now() };
    this.#states.push(...findFacts(this.#history(), step));
    this.#stepEnds.push(pace.now());
    this.#durations.push(pace.now() - startedAt - listenedMs);
  }

  /**
   * Waits until the program has finished and `notBefore` has passed. A control may end sooner, once it shows all the
   * deviations that it's looking for.
   */
  async #settle(step: RunStep, notBefore: number, completesSamples: boolean): Promise<void> {
    const pace = this.#pace;
    const awaited = this.#plan.awaited?.[step.position] ?? [];
    const showsAll = (): boolean => {
      const shown = this.#conditions.deviationsIn(this.#outcomeAtEndOf(step));
      return awaited.every((key) => shown.includes(key));
    };
    for (;;) {
      await pace.settle(awaited.length > 0 ? 0 : notBefore);
      if (completesSamples || this.#hasCustomSample()) await this.#outlastPauses();
      if (pace.now() >= notBefore || showsAll()) return;
      await pace.until(showsAll, notBefore - pace.now(), 5 * POLL_MS);
    }
  }

  #hasCustomSample(): boolean {
    return this.#samples.custom.some(({ uid }) => this.#mirror.entries.get(uid)?.removedAt === undefined);
  }

  async #outlastPauses(): Promise<void> {
    const { pauseMs } = this.#conditions;
    // Allow twice the usual time, because a delay can add pauses.
    if (pauseMs !== undefined)
      await this.#pace.outlastPauses(pauseMs, 2 * RESUMING_MS, () => this.#scenario.renewTouches());
  }

  /** Waits in case the program resumes after a pause, and returns how long that took. */
  async #listen(): Promise<number> {
    if (!this.#conditions.listens) return 0;
    const from = this.#pace.now();
    this.#conditions.onWait(`listening for ${formatDuration(LISTEN_MS)}, in case the controller resumes after a pause`);
    this.#pauses = await this.#pace.outlastPauses(LISTEN_MS, RESUMING_MS, () => this.#scenario.renewTouches());
    return this.#pace.now() - from;
  }

  /** Returns the time of the program's first create, or the end of the wait for it. */
  async #awaitWork(): Promise<number | undefined> {
    const pace = this.#pace;
    const hasTried = (): boolean =>
      hasTriedToCreate({ writes: this.#recorder.writes, refusals: this.#recorder.refusals.all });
    await pace.until(() => programWrites(this.#recorder).length > 0 || hasTried(), pace.slowness * FIRST_WRITE_MS);
    if (!hasTried()) this.#adviseOnNamespace();
    if (!this.#conditions.awaitsCreate) return undefined;
    if (!hasTried()) await pace.settle();
    if (!hasTried()) {
      this.#conditions.onWait(
        `nothing has been created yet, so waiting up to ${formatDuration(LAST_PATIENCE_MS)} for a timer`,
      );
      if (this.#namespaceAdvice !== undefined) this.#setup.note?.(this.#namespaceAdvice);
      const from = pace.now();
      this.#hasWaitedForTimer = (await pace.until(hasTried, LAST_PATIENCE_MS)) && pace.now() - from > LISTEN_MS;
    }
    return programWrites(this.#recorder).find(({ verb }) => verb === "created")?.sentAt ?? pace.now();
  }

  #adviseOnNamespace(): void {
    // In an existing cluster, each sample goes into the namespace of the run.
    if (this.#cluster.isShared) return;
    const scope = { namespace: this.#pace.program?.namespace, watched: this.#recorder.watchedNamespaces };
    this.#namespaceAdvice = namespaceAdvice(this.#samples.custom, this.#cluster.namespace, scope);
  }

  /** Lifts the delay while the state differs from that of the baseline, and gives the program time to correct it. */
  async #awaitCorrection(step: RunStep): Promise<void> {
    const pace = this.#pace;
    const patienceMs = (): number => this.#conditions.patienceFor(this.#outcomeAtEndOf(step));
    const limitMs = patienceMs();
    if (limitMs > 0) {
      const from = pace.now();
      this.#recorder.isDelayLifted = true;
      if (limitMs > Math.max(FIRST_PATIENCE_MS, this.#waitedInVainMs))
        this.#conditions.onWait(`the state differs, so waiting up to ${formatDuration(limitMs)} for a retry`);
      const isOver = (): boolean => patienceMs() <= Math.max(pace.now() - from, this.#waitedInVainMs);
      await pace.until(isOver, LAST_PATIENCE_MS, 5 * POLL_MS);
      this.#waitedMs = Math.max(this.#waitedMs, pace.now() - from);
      this.#waitedInVainMs = Math.max(this.#waitedInVainMs, patienceMs());
      await pace.settle();
    }
    this.#recorder.isDelayLifted = false;
  }

  /** Returns the outcome if the step ended now, without the states of earlier steps. */
  #outcomeAtEndOf(step: RunStep): RunFacts {
    const history = this.#history();
    return { facts: [...findFacts(history), ...findFacts(history, step)], finishedSteps: [step.position] };
  }

  #history(): RunState {
    const { namespace } = this.#cluster;
    const { writes, events } = this.#recorder;
    return { mirror: this.#mirror, writes, events, shortLives: this.#scenario.shortLives, namespace };
  }
}
