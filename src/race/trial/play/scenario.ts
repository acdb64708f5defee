// Makes the changes that a run consists of, identically with and without a delay: it applies the samples, runs the
// user's script or disturbs the program, and deletes the samples.
//
// Most races need a second reconcile while the cache still lacks the first one's write. So when the program creates a
// Job, we wait 200 ms and then "touch" the samples, by changing an annotation. A healthy cache has the Job by then. A
// delayed one doesn't, and a racy program creates the Job again.
//
// Each run has its own Scenario. Its write listeners are never removed, so each one checks whether it still applies.
import { compareText, pause, sleep } from "../../../library/base/index.ts";
import type { NotTried } from "../result.ts";
import type { ShortLife } from "./facts/facts.ts";
import { RunProblemError, SCENARIO_MS, scenarioFailed } from "./limits.ts";
import type { MirrorEntry, Mirror } from "../cluster/mirror.ts";
import type { RunPacer } from "./pace.ts";
import { pathOf, typeName } from "../cluster/paths.ts";
import type { RunRecorder, RunWrite } from "./recorder.ts";
import type { AppliedObject, Deletable, Samples } from "./samples.ts";
import type { Scene } from "./run-record.ts";
import type { SampleFile, TrialSetup } from "../setup.ts";

/** The parts of a run that its scenario acts on. */
export interface RunParts {
  /** The setup of the trial, with a signal that aborts at the end of the run. */
  readonly setup: TrialSetup;
  readonly scene: Scene;
  readonly number: number;
  readonly namespace: string;
  readonly mirror: Mirror;
  readonly recorder: RunRecorder;
  readonly samples: Samples;
  readonly pace: RunPacer;
  /**
   * Makes the change, waits for its effects, and records the state. If it `completesSamples`, the program is expected
   * to act.
   */
  readonly step: (name: string, change: () => Promise<void>, completesSamples: boolean) => Promise<void>;
}

/** How long after a write we touch the samples. A cache that isn't delayed has the write by then. */
const TOUCH_MS = 200;
/**
 * When to touch a new sample, as a share of the delay. By then, a delayed program hasn't seen the sample yet, and one
 * without a delay has finished with it.
 */
const EARLY_SHARE = 0.8;
/** The limit per step, because a program may react to each touch with a new object. */
const MAX_TOUCHES = 5;
/**
 * How soon we also delete a deleted child's replacement: late enough for a healthy cache to have it, but before the
 * step ends.
 */
const SUCCESSOR_MS = 1_000;

export class Scenario {
  readonly shortLives: ShortLife[] = [];
  readonly notTried: NotTried[] = [];
  readonly #parts: RunParts;
  #finishedSteps = 0;
  #touchesLeft = 0;
  #isTouchDue = false;
  #mayRaiseGeneration = false;

  constructor(parts: RunParts) {
    this.#parts = parts;
    parts.recorder.onWrite(({ actor, verb, resource }) => {
      if (actor !== "program") return;
      if (verb !== "changed") this.#touchSoon();
      if (parts.scene.child === undefined || (resource === parts.scene.child && verb !== "changed"))
        this.#raiseGenerationSoon();
    });
  }

  async play(): Promise<void> {
    const { setup, scene, samples } = this.#parts;
    const { startScenario } = setup;
    for (const [index, sample] of setup.samples.entries()) {
      const isLast = index === setup.samples.length - 1 && !startScenario;
      this.#mayRaiseGeneration = scene.raisesGeneration === true && scene.name !== "second-life";
      await this.#step(sample.name, () => this.#apply(sample), isLast);
      this.#mayRaiseGeneration = false;
    }
    if (scene.name === "competition")
      return await this.#step("the deletion of a child and its replacement", () => this.#deleteChild());
    if (startScenario) await this.#step("the scenario", () => this.#runScript(startScenario), true);
    const deleted = samples.applied.filter(({ type }) => type.kind !== "Namespace").toReversed();
    if (deleted.length > 0) await this.#step("the deletion", () => this.#delete(deleted));
    if (scene.name === "second-life") await this.#step("the recreation of the samples", () => this.#createAllAgain());
  }

  /** Refills the budget of touches, at the start of each step and whenever the program pauses. */
  renewTouches(): void {
    this.#touchesLeft = this.#parts.setup.startScenario ? 0 : MAX_TOUCHES;
  }

  async #step(name: string, change: () => Promise<void>, completesSamples = false): Promise<void> {
    this.renewTouches();
    await this.#parts.step(name, change, completesSamples);
    this.#touchesLeft = 0;
    this.#finishedSteps++;
  }

  async #apply(sample: SampleFile): Promise<void> {
    const { setup, scene, samples, number } = this.#parts;
    await samples.apply(sample);
    if (scene.name !== "second-life") return;
    // A touch that follows the program's write also reaches it after that write. Only an earlier touch can show it a
    // version of the sample without the write.
    await sleep(setup.clock, EARLY_SHARE * setup.delayMs, setup.signal);
    await samples.touch(number);
    if (scene.raisesGeneration) await this.#raiseGeneration();
  }

  /**
   * Recreates all deleted samples at once. By now, even a program that starts its caches lazily has them all running.
   */
  async #createAllAgain(): Promise<void> {
    for (const applied of this.#parts.samples.applied.filter(({ type }) => type.kind !== "Namespace"))
      await this.#createAgain(applied, `creating a ${applied.type.kind} again`);
  }

  /** Returns undefined if the sample can't be recreated, and notes that the `purpose` was not tried. */
  async #createAgain(applied: AppliedObject, purpose: string): Promise<AppliedObject | undefined> {
    const { samples, mirror } = this.#parts;
    const isRemoved = mirror.entries.get(applied.uid)?.removedAt !== undefined;
    const again = isRemoved ? await samples.createAgain(applied) : "it was not removed";
    if (typeof again !== "string") return again;
    this.notTried.push({ what: purpose, reason: again });
    return undefined;
  }

  /** Deletes the objects. Those with a finalizer go first and one by one, because their cleanup may need the others, such as a Secret. */
  async #delete(objects: readonly AppliedObject[]): Promise<void> {
    const { setup, scene, samples, pace } = this.#parts;
    const guarded = objects.filter((applied) => this.#hadFinalizer(applied));
    const oneOfEachKind = [...new Map(guarded.map((applied) => [applied.type.kind, applied])).values()];
    const shortLived = scene.name === "samples" && !setup.startScenario ? oneOfEachKind : [];
    const refused: AppliedObject[] = [];
    for (const applied of new Set([...guarded, ...objects])) {
      if (await samples.delete(applied)) refused.push(applied);
      if (guarded.includes(applied)) await pace.settle();
      if (shortLived.includes(applied)) await this.#playShortLife(applied);
    }
    // A webhook may protect an object for as long as another one uses it.
    for (const applied of refused) {
      await pace.settle();
      await this.#deleteOrNote(applied);
    }
  }

  async #deleteOrNote(object: Deletable): Promise<void> {
    const refusal = await this.#parts.samples.delete(object);
    if (refusal)
      this.notTried.push({ what: `deleting ${typeName(object.type)}`, reason: `it was rejected: ${refusal}` });
  }

  #hadFinalizer({ uid }: AppliedObject): boolean {
    return this.#parts.mirror.entries.get(uid)?.hadFinalizer === true;
  }

  async #runScript(start: NonNullable<TrialSetup["startScenario"]>): Promise<void> {
    const { recorder, namespace, pace } = this.#parts;
    this.notTried.push({
      what: "updating the samples while events are delayed, and deleting one early",
      reason: "--scenario replaces both steps, so also run a trial without it",
    });
    await using script = await start({ transport: recorder.transportFor("scenario"), namespace });
    await pace.until(() => script.end !== undefined, SCENARIO_MS);
    if (!script.end?.isSuccess) throw new RunProblemError(scenarioFailed(script));
  }

  /**
   * Recreates a deleted sample that had a finalizer, and deletes it again as soon as its first child is created. A
   * program whose cache lacks that child may remove the finalizer too early.
   */
  async #playShortLife(applied: AppliedObject): Promise<void> {
    const { recorder, pace } = this.#parts;
    const from = recorder.writes.length;
    // A touch would only add duplicates, which the earlier steps have already looked for.
    this.#touchesLeft = 0;
    const creating = this.#createAgain(applied, `deleting a ${applied.type.kind} while its children are being created`);
    let deletion: Promise<void> | undefined;
    const remove = (): Promise<void> => (deletion ??= creating.then((again) => again && this.#deleteOrNote(again)));
    recorder.onWrite(({ actor, verb }: RunWrite) => {
      if (actor === "program" && verb === "created" && !deletion)
        this.#inBackground(async () => (await this.#awaitHealthyCache()) && remove());
    });
    const again = await creating;
    if (again) {
      await pace.awaitQuiet();
      await remove();
      await pace.settle();
      this.shortLives.push({ owner: again.uid, from, to: recorder.writes.length });
    }
    this.renewTouches();
  }

  /**
   * Deletes a child, and then its replacement. We pick the child by name, because the creation order varies between
   * runs.
   */
  async #deleteChild(): Promise<void> {
    const { setup, scene, mirror, recorder } = this.#parts;
    const isChild = ({ actor, verb, resource }: RunWrite): boolean =>
      actor === "program" && verb === "created" && resource === scene.child;
    const children = recorder.writes.filter(isChild).flatMap(({ uid }) => mirror.entries.get(uid) ?? []);
    const [child] = children
      .filter(({ deletedAt }) => deletedAt === undefined)
      .toSorted((a, b) => compareText(stableName(a), stableName(b)));
    if (!child)
      return void this.notTried.push({
        what: "deleting a child",
        reason: "the controller does not keep any children that it watches",
      });
    const remove = (name: string): Promise<void> =>
      this.#deleteOrNote({ type: child.type, path: pathOf(child.type, child.object.metadata.namespace, name) });
    const until = this.#finishedSteps;
    let hasSuccessor = false;
    recorder.onWrite((write) => {
      if (hasSuccessor || this.#finishedSteps > until || !isChild(write)) return;
      hasSuccessor = true;
      const afterMs = Math.min(setup.delayMs / 2, SUCCESSOR_MS);
      this.#inBackground(async () => (await pause(setup.clock, afterMs, setup.signal)) && remove(write.name));
    });
    await remove(child.object.metadata.name);
  }

  /** Schedules a touch, unless one is already due or the budget is spent. Runs without a delay get the same touches. */
  #touchSoon(): void {
    if (this.#isTouchDue || this.#touchesLeft === 0) return;
    this.#isTouchDue = true;
    this.#touchesLeft--;
    this.#inBackground(async () => {
      if (await this.#awaitHealthyCache()) await this.#parts.samples.touch(this.#parts.number);
      this.#isTouchDue = false;
    });
  }

  /**
   * Increments the generation only once per sample, so that all runs see the same generations. A correct program may
   * act on each one, or skip some.
   */
  #raiseGenerationSoon(): void {
    if (!this.#mayRaiseGeneration) return;
    this.#mayRaiseGeneration = false;
    this.#inBackground(async () => (await this.#awaitHealthyCache()) && this.#raiseGeneration());
  }

  async #raiseGeneration(): Promise<void> {
    const { samples } = this.#parts;
    for (const applied of samples.custom) {
      if (await samples.raiseGeneration(applied)) continue;
      const what = `incrementing the generation of a ${applied.type.kind}`;
      this.notTried.push({ what, reason: "its CRD or a webhook does not allow an extra field" });
    }
  }

  #inBackground(work: () => Promise<unknown>): void {
    work().catch((error: unknown) => (this.#parts.mirror.failure ??= error));
  }

  /**
   * Waits until a healthy cache would have the last write, because acting sooner would make the baseline race too.
   * Returns false if the run has ended.
   */
  #awaitHealthyCache(): Promise<boolean> {
    const { clock, delayMs, signal } = this.#parts.setup;
    return pause(clock, Math.min(this.#parts.pace.slowness * TOUCH_MS, delayMs / 2), signal);
  }
}

function stableName({ object: { metadata } }: MirrorEntry): string {
  return metadata.generateName ?? metadata.name;
}
