// Remembers how repeated custom runs have ended, in the same record that Jobs have.
//
// A Velero Schedule stays enabled while all its Backups fail, so only the runs show the problem. Those with the same
// parent belong together, and we call that their schedule. Its record outlives deleted runs until its last result expires.
import { expectedWithinMs, RecordOfRuns } from "../../cluster/objects/index.ts";
import type { Digest, Parent } from "../../cluster/profiles/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import type { Waits } from "../followed/waits.ts";
import { hasEnded } from "./object-failures.ts";

export interface Schedule {
  readonly parent: Parent;
  readonly record: RecordOfRuns;
  /** The finished run that was created last, and the same among the failed ones. */
  readonly latest: Digest;
  readonly failed: Digest | undefined;
}

/** The schedules of one type of run. */
export class Schedules {
  /** By the key of their records, which is also the ID of their problem. */
  readonly #schedules: Map<string, Schedule> = new Map();
  readonly #waits: Waits;
  #runsOnce = false;

  constructor(waits: Waits) {
    this.#waits = waits;
  }

  /** Call this after `Waits.set`. */
  set(object: Digest, old: Digest | undefined): void {
    const isNews = this.#runsOnce !== this.#waits.runsOnce;
    this.#runsOnce = this.#waits.runsOnce;
    if (isNews) for (const run of this.#waits.objects()) this.#add(run, undefined);
    else this.#add(object, old);
  }

  #add(run: Digest, old: Digest | undefined): void {
    const { parent, metadata, createdAt, fault, succeededAt } = run;
    const hasFailed = this.#hasFailed(run);
    if (!parent || createdAt === undefined || hasFailed === undefined || (old && this.#hasFailed(old) === hasFailed))
      return;
    const key = [pluralOf(this.#waits.type), metadata.namespace, parent.name].join("/");
    const { record = new RecordOfRuns(key), latest, failed } = this.#schedules.get(key) ?? {};
    const endMs = succeededAt ?? fault?.at ?? createdAt;
    // A failed run can be retried in place.
    const isRetry = !hasFailed && record.failures.some(({ job }) => job === metadata.name);
    const times = { createdMs: isRetry ? endMs : createdAt, endMs, laterFromMs: Math.max(createdAt + 1, endMs) };
    record.addCustom({ job: metadata.name, ...times, hasFailed, isRemembered: true });
    const newer = (other: Digest | undefined): Digest => (other && (other.createdAt ?? 0) > createdAt ? other : run);
    this.#schedules.set(key, { parent, record, latest: newer(latest), failed: hasFailed ? newer(failed) : failed });
  }

  /** Undefined unless the object is a run with a result. In any other type, no success could end the problem. */
  #hasFailed(run: Digest): boolean | undefined {
    if (!this.#runsOnce) return undefined;
    if (run.succeededAt !== undefined) return false;
    return run.fault && (hasEnded(run, this.#waits) || undefined);
  }

  get isEmpty(): boolean {
    return this.#schedules.size === 0;
  }

  /** Also forgets those whose last run has been deleted and has expired. */
  at(now: number): readonly Schedule[] {
    for (const [key, { latest, record }] of this.#schedules)
      if (!this.#waits.get(latest.metadata.uid) && now >= expiryOf(record)) this.#schedules.delete(key);
    return [...this.#schedules.values()];
  }
}

/** Returns when the last result stops counting, wall time in milliseconds. */
export function expiryOf(record: RecordOfRuns): number {
  return (record.recent.at(-1)?.endMs ?? 0) + expectedWithinMs(undefined, record);
}
