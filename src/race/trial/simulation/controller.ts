// The parts that the simulated controllers share.
import { type Clock, formatTime, type Json, pause, recordsIn } from "../../../library/base/index.ts";
import { type Api, fieldsAt, type WholeObject } from "../cluster/api.ts";
import type { Mirror, MirrorEntry } from "../cluster/mirror.ts";
import { type ApiType, pathOf } from "../cluster/paths.ts";

/** How long a controller takes to react. */
export const START_MS = 200;
/**
 * How long a simulated Job runs. It must be shorter than the quiet time, or a step would end before it finishes.
 */
export const TASK_MS = 1_000;

export interface SimulatorOptions {
  /** While it returns false, a Job that is due to end keeps running. */
  readonly mayEndJob?: () => boolean;
  /**
   * The types that the program controls itself. All runs share one set, because a delayed program would reveal that too
   * late.
   */
  readonly managedTypes: Set<string>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Is called for each change that the mirror sees. */
export type SimulatedController = (entry: MirrorEntry) => void;

/**
 * One run's cluster, as its simulated controllers use it.
 *
 * They're called for every change, so the same pod comes up many times. `once` makes sure that each piece of work only
 * starts once, by remembering its key until the run ends.
 */
export class SimulatedCluster {
  readonly api: Api;
  readonly mirror: Mirror;
  readonly options: SimulatorOptions;
  readonly #started: Set<string> = new Set();

  constructor(api: Api, mirror: Mirror, options: SimulatorOptions) {
    this.api = api;
    this.mirror = mirror;
    this.options = options;
  }

  /** In RFC 3339. */
  now(): string {
    return formatTime(this.options.clock.now());
  }

  /** Returns false if the run has ended. */
  pause(ms: number): Promise<boolean> {
    return pause(this.options.clock, ms, this.options.signal);
  }

  mayEndJob(): boolean {
    return this.options.mayEndJob?.() ?? true;
  }

  /** Does the work in the background. Its error ends the run. */
  start(work: () => Promise<unknown>): void {
    work().catch((error: unknown) => (this.mirror.failure ??= error));
  }

  /** Starts the work, unless some with the same key was started before. */
  once(key: string, work: () => Promise<unknown>): void {
    if (this.#started.has(key)) return;
    this.#started.add(key);
    this.start(work);
  }

  async writeStatus(type: ApiType, object: WholeObject, status: Json): Promise<void> {
    // Ignore these failures: the program may have deleted the object, or written a status that conflicts with ours.
    await this.api.require("PATCH", `${pathTo(type, object)}/status`, { status }, 404, 409, 422);
  }
}

export function pathTo(type: ApiType, { metadata }: WholeObject): string {
  return pathOf(type, metadata.namespace, metadata.name);
}

export function condition(type: string, now: string, reason?: string, status: string = "True"): Json {
  return { type, status, reason, lastTransitionTime: now };
}

export function conditionsOf(object: WholeObject): readonly Json[] {
  return recordsIn(fieldsAt(object, "status")["conditions"]);
}

export function hasCondition(object: WholeObject, type: unknown): boolean {
  return conditionsOf(object).some((each) => each["type"] === type && each["status"] === "True");
}

/** Returns these conditions, and those of other types that the object has: a patch replaces the whole list. */
export function withOtherConditions(object: WholeObject, conditions: readonly Json[]): readonly Json[] {
  const others = conditionsOf(object).filter(({ type }) => !conditions.some((each) => each["type"] === type));
  return [...others, ...conditions];
}
