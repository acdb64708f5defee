import { pause, sleep } from "../../runtime/base/index.ts";
import { Api } from "./api.ts";
import type { Outcome } from "./compare.ts";
import { deedsOf, type Fact, type History, ownersThatWentFirst, type ShortLife, stateOf, type Step } from "./facts.ts";
import {
  MAX_CREATES,
  NO_REQUEST_MS,
  type Problem,
  ProgramProblem,
  scenarioFailed,
  START_MS,
  STEP_MS,
} from "./limits.ts";
import { Mirror } from "./mirror.ts";
import { typeName } from "./paths.ts";
import { type Delay, Recorder, type Write } from "./recorder.ts";
import { type Applied, Samples } from "./samples.ts";
import type { Started, TrialCluster, TrialSetup } from "./setup.ts";
import { simulate } from "./simulation.ts";

export interface RunPlan {
  readonly delay?: Delay;
  /** For each step, so that a program that polls gets as far as in another run. */
  readonly leastDurations?: readonly number[];
  /** How long a step continues without the delay while it `isBehind`: after a conflict, a correct program may try again only much later. */
  readonly patience?: { readonly ms: number; readonly isBehind: (outcome: Outcome) => boolean };
}

export interface RunRecord extends Outcome, Pick<Recorder, "writes" | "held" | "watched" | "userAgent"> {
  readonly durations: readonly number[];
  /** Why the run has ended early. */
  readonly problem: Problem | undefined;
  readonly log: readonly string[];
  readonly lacks: string | undefined;
}

const POLL_MS = 200;
/** A step ends when nothing has changed for this long. */
const QUIET_MS = 2_000;
/** A step that lasts longer than this, and than twenty times the delay, continues without the delay. */
const LIFT_AFTER_MS = 20_000;
/** The program has started when it has begun no further watch for this long. */
const WATCHES_MS = 1_000;
/** Some programs take long from their first watch to their first reconcile. */
const FIRST_WRITE_MS = 15_000;
/** After a write, a healthy cache has it by then. */
const TOUCH_MS = 200;
/** In each step. A program may answer each touch with a new object. */
const MAX_TOUCHES = 5;

/** Runs the program and the scenario once, in a new cluster or namespace. */
export async function runOnce(setup: TrialSetup, plan: RunPlan): Promise<RunRecord> {
  await using cluster = await setup.openCluster();
  using run = new Run(setup, plan, cluster);
  return await run.play();
}

class Run implements Disposable {
  readonly #setup: TrialSetup;
  readonly #plan: RunPlan;
  readonly #cluster: TrialCluster;
  readonly #stop: AbortController = new AbortController();
  readonly #signal: AbortSignal;
  readonly #mirror: Mirror;
  readonly #recorder: Recorder;
  readonly #samples: Samples;
  readonly #states: Fact[] = [];
  readonly #finishedSteps: number[] = [];
  readonly #durations: number[] = [];
  readonly #shortLives: ShortLife[] = [];
  #program: Started | undefined;
  /** When the program has seen the last change. */
  #activeUntil = 0;
  #patienceMs: number;
  #touchesLeft = 0;
  #isTouchDue = false;

  constructor(setup: TrialSetup, plan: RunPlan, cluster: TrialCluster) {
    const { clock } = setup;
    const signal = AbortSignal.any([setup.signal, this.#stop.signal]);
    const api = new Api(cluster.transport, clock, signal);
    this.#setup = setup;
    this.#plan = plan;
    this.#cluster = cluster;
    this.#signal = signal;
    this.#patienceMs = plan.patience?.ms ?? 0;
    this.#mirror = new Mirror(api, cluster.isShared ? cluster.namespace : undefined, signal);
    this.#recorder = new Recorder(cluster.transport, this.#mirror, plan.delay, clock, signal);
    this.#samples = new Samples(new Api(this.#recorder.transportFor("scenario"), clock, signal), cluster);
    if (!cluster.isShared) simulate(api, this.#mirror, clock, signal);
    const written = new Set<string>();
    this.#mirror.onChange(({ type, object }) => {
      if (written.has(object.metadata.uid)) this.#noteChange(typeName(type));
    });
    this.#recorder.onWrite((write) => {
      if (!written.has(write.uid)) this.#noteChange(write.resource);
      written.add(write.uid);
      if (write.actor === "program" && write.verb !== "changed") this.#touchSoon();
    });
  }

  async play(): Promise<RunRecord> {
    const { writes, held, watched } = this.#recorder;
    const { namespace } = this.#cluster;
    await using program = await this.#setup.startProgram({
      transport: this.#recorder.transportFor("program"),
      namespace,
    });
    this.#program = program;
    // A program may wait for its requests before it ends.
    using _requests = { [Symbol.dispose]: (): void => this.#stop.abort() };
    let problem: Problem | undefined;
    try {
      await this.#awaitStart();
      await this.#playScenario();
    } catch (error) {
      if (!(error instanceof ProgramProblem)) throw error;
      problem = error.problem;
    }
    const { facts, finishedSteps } = this.#outcome([]);
    const write = writes.findLast(({ actor }) => actor === "program");
    const ofProblem: readonly Fact[] = problem
      ? [{ kind: problem.kind === "ended" ? "crashed" : "endless", write }]
      : [];
    return {
      facts: [...facts, ...ofProblem],
      finishedSteps,
      writes: [...writes],
      held,
      watched,
      userAgent: this.#recorder.userAgent,
      durations: this.#durations,
      problem,
      log: program.log(),
      lacks: this.#cluster.lacks?.(program.log()),
    };
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #awaitStart(): Promise<void> {
    const recorder = this.#recorder;
    if (!(await this.#until(() => recorder.userAgent !== undefined, NO_REQUEST_MS)))
      throw new ProgramProblem({ kind: "silent" });
    // A watch that starts with the list is late too.
    const waitMs = Math.max(WATCHES_MS, this.#plan.delay?.ms ?? 0);
    const hasStarted = (): boolean => recorder.watched.size > 0 && this.#now() - recorder.lastWatchAt >= waitMs;
    if (!(await this.#until(hasStarted, START_MS + waitMs))) throw new ProgramProblem({ kind: "unwatched" });
    recorder.noteChangesFromNow();
  }

  async #playScenario(): Promise<void> {
    const { samples, startScenario } = this.#setup;
    for (const [index, sample] of samples.entries()) {
      const isLast = index === samples.length - 1 && !startScenario;
      await this.#step(sample.name, () => this.#samples.apply(sample), isLast);
    }
    if (startScenario) await this.#step("the scenario", () => this.#runScenario(startScenario), true);
    else await this.#cutLivesShort();
    const deleted = this.#samples.applied.filter(({ type }) => type.kind !== "Namespace").toReversed();
    if (deleted.length === 0) return;
    await this.#step("the deletion", () => this.#delete(deleted));
  }

  /** Objects with a finalizer go first and one by one, because their cleanup may need the others, such as a Secret. */
  async #delete(objects: readonly Applied[]): Promise<void> {
    const guarded = objects.filter((applied) => this.#hadFinalizer(applied));
    for (const applied of guarded) {
      await this.#samples.delete(applied);
      await this.#settle();
    }
    for (const applied of objects) if (!guarded.includes(applied)) await this.#samples.delete(applied);
  }

  #hadFinalizer({ uid }: Applied): boolean {
    return this.#mirror.lives.get(uid)?.hadFinalizer === true;
  }

  async #runScenario(start: NonNullable<TrialSetup["startScenario"]>): Promise<void> {
    await using scenario = await start({
      transport: this.#recorder.transportFor("scenario"),
      namespace: this.#cluster.namespace,
    });
    await this.#until(() => scenario.end !== undefined, 10 * STEP_MS);
    if (!scenario.end?.isSuccess) throw new ProgramProblem(scenarioFailed(scenario));
  }

  /** A finalizer goes too early only if its object is deleted while the cache lacks a child. */
  async #cutLivesShort(): Promise<void> {
    const { writes } = this.#recorder;
    const guarded = this.#samples.applied.filter((applied) => this.#hadFinalizer(applied));
    for (const [original] of Map.groupBy(guarded, ({ type }) => type.kind).values()) {
      const from = writes.length;
      const copying = this.#samples.copy(original as Applied);
      let deletion: Promise<void> | undefined;
      const remove = (): Promise<void> => (deletion ??= copying.then((copy) => copy && this.#samples.delete(copy)));
      this.#recorder.onWrite(({ actor, verb }: Write) =>
        actor === "program" && verb === "created" && !deletion ? this.#awaitHealthyCache().then(remove) : undefined,
      );
      const copy = await copying;
      await this.#settle();
      if (!deletion) await remove().then(() => this.#settle());
      this.#shortLives.push({ owner: copy?.uid ?? "", from, to: writes.length });
    }
  }

  async #step(name: string, change: () => Promise<void>, needsWrite = false): Promise<void> {
    const step = { position: this.#finishedSteps.length, name };
    const startedAt = this.#now();
    const { leastDurations = [], patience } = this.#plan;
    this.#touchesLeft = this.#setup.startScenario ? 0 : MAX_TOUCHES;
    await change();
    if (needsWrite)
      await this.#until(() => this.#recorder.writes.some(({ actor }) => actor === "program"), FIRST_WRITE_MS);
    await this.#settle(startedAt + (leastDurations[this.#durations.length] ?? 0));
    const hasCaughtUp = (): boolean => !patience?.isBehind(this.#outcome([step]));
    if (!hasCaughtUp()) {
      this.#recorder.isDelayLifted = true;
      // What stays behind in one step would use up the time of each later one.
      if (!(await this.#until(hasCaughtUp, this.#patienceMs, 5 * POLL_MS))) this.#patienceMs = 0;
      await this.#settle();
    }
    this.#touchesLeft = 0;
    this.#recorder.isDelayLifted = false;
    this.#states.push(...stateOf(this.#history(), step));
    this.#finishedSteps.push(step.position);
    this.#durations.push(this.#now() - startedAt);
  }

  /** Waits until the writes stop. What is wrong only while events are late ends with the delay, and is not a race. */
  async #settle(notBefore = 0): Promise<void> {
    const delayMs = this.#plan.delay?.ms ?? 0;
    const quietFrom = this.#now();
    const isQuiet = (): boolean =>
      this.#recorder.writesInProgress === 0 &&
      this.#now() >= Math.max(notBefore, quietFrom + POLL_MS, this.#activeUntil + QUIET_MS);
    if (await this.#until(isQuiet, Math.max(notBefore - quietFrom, LIFT_AFTER_MS, 20 * delayMs))) return;
    const wasLifted = this.#recorder.isDelayLifted;
    this.#recorder.isDelayLifted = true;
    if (!(await this.#until(isQuiet, STEP_MS))) throw new ProgramProblem({ kind: "restless" });
    this.#recorder.isDelayLifted = wasLifted;
  }

  /** Returns false after `limitMs`. Throws if the run cannot continue. */
  async #until(isDone: () => boolean, limitMs: number, everyMs: number = POLL_MS): Promise<boolean> {
    const deadline = this.#now() + limitMs;
    for (; ; await sleep(this.#setup.clock, everyMs, this.#signal)) {
      const end = this.#program?.end;
      if (this.#mirror.failure !== undefined) throw this.#mirror.failure;
      if (end) throw new ProgramProblem({ kind: "ended", text: end.text });
      if (this.#recorder.creates >= MAX_CREATES) throw new ProgramProblem({ kind: "prolific" });
      if (isDone()) return true;
      if (this.#now() >= deadline) return false;
    }
  }

  /** Most races need a second reconcile while the cache lacks the write of the first. Runs without a delay get the same touches. */
  #touchSoon(): void {
    if (this.#isTouchDue || this.#touchesLeft === 0) return;
    this.#isTouchDue = true;
    this.#touchesLeft--;
    const touch = async (): Promise<void> => {
      if (await this.#awaitHealthyCache()) await this.#samples.touch();
      this.#isTouchDue = false;
    };
    touch().catch((error: unknown) => (this.#mirror.failure ??= error));
  }

  /** Any sooner, a race would show without a delay too, and be set aside. Returns false if the run has ended. */
  #awaitHealthyCache(): Promise<boolean> {
    return pause(this.#setup.clock, Math.min(TOUCH_MS, this.#setup.delayMs / 2), this.#signal);
  }

  #noteChange(resource: string): void {
    this.#activeUntil = Math.max(this.#activeUntil, this.#now() + this.#recorder.delayOf(resource));
  }

  /** `openSteps` count as finished now. */
  #outcome(openSteps: readonly Step[]): Outcome {
    const history = this.#history();
    const states = [...this.#states, ...openSteps.flatMap((step) => stateOf(history, step))];
    return {
      facts: [...deedsOf(history), ...ownersThatWentFirst(history), ...states],
      finishedSteps: openSteps.length > 0 ? openSteps.map(({ position }) => position) : this.#finishedSteps,
    };
  }

  #history(): History {
    const { namespace } = this.#cluster;
    return { mirror: this.#mirror, writes: this.#recorder.writes, shortLives: this.#shortLives, namespace };
  }

  #now(): number {
    return this.#setup.clock.monotonic();
  }
}
