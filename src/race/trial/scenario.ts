// The changes that a run makes to the cluster, which are the same with and without a delay.
import { pause } from "../../runtime/base/index.ts";
import type { NotTried } from "./answer.ts";
import type { ShortLife } from "./facts.ts";
import { ProgramProblem, SCENARIO_MS, scenarioFailed } from "./limits.ts";
import type { Mirror } from "./mirror.ts";
import type { Pace } from "./pace.ts";
import type { Recorder, Write } from "./recorder.ts";
import type { Applied, Samples } from "./samples.ts";
import type { TrialSetup } from "./setup.ts";

/** The parts of a run that its scenario acts on. */
export interface Stage {
  /** Its signal aborts at the end of the run. */
  readonly setup: TrialSetup;
  readonly namespace: string;
  readonly mirror: Mirror;
  readonly recorder: Recorder;
  readonly samples: Samples;
  readonly pace: Pace;
  /** Makes the change, waits for its effects, and notes the state. After a change that `completesSamples`, the program must have work. */
  readonly step: (name: string, change: () => Promise<void>, completesSamples?: boolean) => Promise<void>;
}

/** After a write, a healthy cache has it by then. */
const TOUCH_MS = 200;
/** In each step. A program may answer each touch with a new object. */
const MAX_TOUCHES = 5;

export class Scenario {
  readonly shortLives: ShortLife[] = [];
  readonly notTried: NotTried[] = [];
  readonly #stage: Stage;
  #touchesLeft = 0;
  #isTouchDue = false;

  constructor(stage: Stage) {
    this.#stage = stage;
    stage.recorder.onWrite(({ actor, verb }) => {
      if (actor === "program" && verb !== "changed") this.#touchSoon();
    });
  }

  async play(): Promise<void> {
    const { setup, samples } = this.#stage;
    const { startScenario } = setup;
    for (const [index, sample] of setup.samples.entries()) {
      const isLast = index === setup.samples.length - 1 && !startScenario;
      await this.#step(sample.name, () => samples.apply(sample), isLast);
    }
    if (startScenario) await this.#step("the scenario", () => this.#runScript(startScenario), true);
    else await this.#cutLivesShort();
    const deleted = samples.applied.filter(({ type }) => type.kind !== "Namespace").toReversed();
    if (deleted.length > 0) await this.#step("the deletion", () => this.#delete(deleted));
  }

  async #step(name: string, change: () => Promise<void>, completesSamples = false): Promise<void> {
    this.#touchesLeft = this.#stage.setup.startScenario ? 0 : MAX_TOUCHES;
    await this.#stage.step(name, change, completesSamples);
    this.#touchesLeft = 0;
  }

  /** Objects with a finalizer go first and one by one, because their cleanup may need the others, such as a Secret. */
  async #delete(objects: readonly Applied[]): Promise<void> {
    const { samples, pace } = this.#stage;
    const guarded = objects.filter((applied) => this.#hadFinalizer(applied));
    for (const applied of guarded) {
      await samples.delete(applied);
      await pace.settle();
    }
    for (const applied of objects) if (!guarded.includes(applied)) await samples.delete(applied);
  }

  #hadFinalizer({ uid }: Applied): boolean {
    return this.#stage.mirror.lives.get(uid)?.hadFinalizer === true;
  }

  async #runScript(start: NonNullable<TrialSetup["startScenario"]>): Promise<void> {
    const { recorder, namespace, pace } = this.#stage;
    this.notTried.push({
      what: "touching the samples while events are late, and deleting a copy early",
      reason: "the scenario replaces both, so also run a trial without it",
    });
    await using script = await start({ transport: recorder.transportFor("scenario"), namespace });
    await pace.until(() => script.end !== undefined, SCENARIO_MS);
    if (!script.end?.isSuccess) throw new ProgramProblem(scenarioFailed(script));
  }

  /** A finalizer goes too early only if its object is deleted while the cache lacks a child. */
  async #cutLivesShort(): Promise<void> {
    const { recorder, samples, pace } = this.#stage;
    const guarded = samples.applied.filter((applied) => this.#hadFinalizer(applied));
    for (const [kind, [original]] of Map.groupBy(guarded, ({ type }) => type.kind)) {
      const from = recorder.writes.length;
      const copying = this.#copy(original as Applied, "-brief", `deleting a ${kind} while it gets its children`);
      let deletion: Promise<void> | undefined;
      const remove = (): Promise<void> => (deletion ??= copying.then((copy) => copy && samples.delete(copy)));
      recorder.onWrite(({ actor, verb }: Write) =>
        actor === "program" && verb === "created" && !deletion ? this.#awaitHealthyCache().then(remove) : undefined,
      );
      const copy = await copying;
      await pace.settle();
      if (!deletion) await remove().then(() => pace.settle());
      this.shortLives.push({ owner: copy?.uid ?? "", from, to: recorder.writes.length });
    }
  }

  /** Returns undefined if the API server refuses the copy, and notes that the `purpose` was not tried. */
  async #copy(original: Applied, suffix: string, purpose: string): Promise<Applied | undefined> {
    const copy = await this.#stage.samples.copy(original, suffix);
    if (!("refusal" in copy)) return copy;
    this.notTried.push({ what: purpose, reason: `the API server has refused a copy of the sample: ${copy.refusal}` });
    return undefined;
  }

  /** Most races need a second reconcile while the cache lacks the write of the first. Runs without a delay get the same touches. */
  #touchSoon(): void {
    if (this.#isTouchDue || this.#touchesLeft === 0) return;
    const { samples, mirror } = this.#stage;
    this.#isTouchDue = true;
    this.#touchesLeft--;
    const touch = async (): Promise<void> => {
      if (await this.#awaitHealthyCache()) await samples.touch();
      this.#isTouchDue = false;
    };
    touch().catch((error: unknown) => (mirror.failure ??= error));
  }

  /** Any sooner, a race would show without a delay too, and be set aside. Returns false if the run has ended. */
  #awaitHealthyCache(): Promise<boolean> {
    const { clock, delayMs, signal } = this.#stage.setup;
    return pause(clock, Math.min(this.#stage.pace.slowness * TOUCH_MS, delayMs / 2), signal);
  }
}
