import { existsSync, renameSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import {
  type Clock,
  type Env,
  fileProblem,
  isRecord,
  type Log,
  pauseUntilTick,
  readTextSync,
} from "../../library/base/index.ts";
import type { ObservedState } from "../../cluster/findings/index.ts";
import type { SavedRuns } from "../../cluster/objects/index.ts";
import type { ObservedStates } from "./observed-states.ts";
import type { KeptFailure } from "./run-memory.ts";
import { failuresIn, withoutSecrets } from "./saved-failures.ts";
import { runsIn, savedWorkload, workloadsIn } from "./saved-workloads.ts";
import type { WorkloadRecord } from "./workloads.ts";

const FILE = "observed-states.json";
/** An unreadable file gets this name. A later release may have written it, so we must not overwrite it. */
const UNREADABLE_FILE = "observed-states.unreadable.json";
/** Up to 0.9.0, the state went here while `FILE` couldn't be read. */
const SPARE_FILE = "observed-states.spare.json";
const VERSION = 1;
const SAVE_EVERY_MS = 10_000;
/** Limits the states to about 2 MB. Each CronJob has four. */
const MAX_SAVED = 20_000;
/** Far above the states and the failed Jobs that are saved. */
const MAX_FILE_BYTES = 256 << 20;

/** UID of the object, name and token of the state, and since when it was observed (wall time in milliseconds). */
type SavedState = readonly [uid: string, name: string, token: string, sinceMs: number];

/** What the alerts need to stay the same after a restart. */
export interface SavedHistory {
  readonly installedMs: number | undefined;
  readonly workloads: readonly WorkloadRecord[];
  readonly runs: readonly SavedRuns[];
}

const NO_HISTORY: SavedHistory = { installedMs: undefined, workloads: [], runs: [] };

interface StateFile {
  readonly states: Map<string, ObservedStates>;
  readonly failures: readonly KeptFailure[];
  readonly history: SavedHistory;
}

export interface SavedStatesOptions {
  /** A folder that survives a restart of the process. */
  readonly dir: string;
  readonly env: Pick<Env, "clock" | "log">;
}

/**
 * Saves what the sidecar has learned by watching, so that a restart doesn't reset its findings and alerts.
 *
 * Suppose that a Job has made no progress for 25 minutes when the sidecar restarts. The API has no timestamp for that,
 * so without this file, its age would start again at zero. Such a state is saved as a UID, a time, and hashes of its
 * name and its value (the token). The file also holds the failed Jobs that a TTL or a program removes (without
 * termination messages), the workload records, and the installation time.
 *
 * A saved time only counts if the first evaluation after the restart finds the same object in the same state. A state
 * that ended and began again meanwhile has another token, and starts at zero. A crash loses up to 10 seconds.
 *
 * If the file or the folder is unusable, we log one line and start with an empty memory. A file that we couldn't read is
 * renamed, and never replaced.
 */
export class SavedStates {
  readonly #clock: Clock;
  readonly #log: Log;
  /** Undefined if no file may be written. */
  readonly #path: string | undefined;
  readonly #unread: string[] = [];
  /** States from the file, of objects that have not been evaluated yet. */
  readonly #earlier: Map<string, ObservedStates>;
  readonly #sources: (() => Iterable<ObservedStates>)[] = [];
  /** Failures from the file that no evaluator has taken. */
  #earlierFailures: readonly KeptFailure[];
  readonly #failureSources: (() => Iterable<KeptFailure>)[] = [];
  /** As the file had it. */
  readonly earlierHistory: SavedHistory;
  #history: () => SavedHistory = () => this.earlierHistory;
  #saved: string | undefined;
  #problem: string | undefined;

  constructor({ dir, env }: SavedStatesOptions) {
    this.#clock = env.clock;
    this.#log = env.log;
    const path = join(dir, FILE);
    const own = this.#read(path);
    const isBlocked = !own && existsSync(path);
    const saved = own ?? this.#read(join(dir, SPARE_FILE));
    this.#path = isBlocked ? undefined : path;
    this.#earlier = saved?.states ?? new Map();
    this.#earlierFailures = saved?.failures ?? [];
    this.earlierHistory = saved?.history ?? NO_HISTORY;
  }

  /** Returns one line for each file that cannot be read or written. */
  notes(): readonly string[] {
    const unsaved =
      this.#problem === undefined
        ? []
        : [`cannot save to ${this.#path}, so ages and deleted Jobs will be lost on restart: ${this.#problem}`];
    return [...this.#unread, ...unsaved];
  }

  /** Returns the saved states of an object once: if its first evaluation does not find them, they have ended. */
  take(uid: string): ObservedStates | undefined {
    const states = this.#earlier.get(uid);
    this.#earlier.delete(uid);
    return states;
  }

  /** Returns the saved failures of a namespace, or of all. From now on, saves the `current` ones in their place. */
  takeFailures(namespace: string | undefined, current: () => Iterable<KeptFailure>): readonly KeptFailure[] {
    this.#failureSources.push(current);
    const isTaken = ({ job }: KeptFailure): boolean => namespace === undefined || job.metadata.namespace === namespace;
    const taken = this.#earlierFailures.filter(isTaken);
    this.#earlierFailures = this.#earlierFailures.filter((failure) => !isTaken(failure));
    return taken;
  }

  /** From now on, saves the `current` history. */
  followHistory(current: () => SavedHistory): void {
    this.#history = current;
  }

  addSource(current: () => Iterable<ObservedStates>): void {
    this.#sources.push(current);
  }

  /** Saves changes until the signal aborts, and once more then. */
  async run({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    while (!signal.aborted) {
      await this.#save();
      await pauseUntilTick(this.#clock, SAVE_EVERY_MS, signal);
    }
    await this.#save();
  }

  /** Returns undefined if the file is missing, or can't be read. In that case, it's moved out of the way. */
  #read(path: string): StateFile | undefined {
    // The first start. If the folder is missing, `#save` logs it.
    if (!existsSync(path)) return undefined;
    try {
      return parseStateFile(readTextSync(path, MAX_FILE_BYTES), this.#clock.now());
    } catch (error) {
      this.#log.warn("Ignoring saved ages", { file: path, error: fileProblem(error) });
      this.#unread.push(`cannot read ${path}, ${moveAside(path, this.#clock.now())}: ${fileProblem(error)}`);
      return undefined;
    }
  }

  async #save(): Promise<void> {
    if (this.#path === undefined) return;
    const current = this.#sources.flatMap((source) => [...source()]);
    // Above the limit, the states of objects that no longer exist are dropped first.
    const lines = [...current, ...this.#earlier.values()].flatMap(linesOf).slice(0, MAX_SAVED);
    const failedJobs = this.#failureSources.flatMap((source) => Array.from(source(), withoutSecrets));
    const { installedMs, workloads, runs } = this.#history();
    const text = JSON.stringify({
      version: VERSION,
      states: lines,
      ...(failedJobs.length > 0 && { failedJobs }),
      ...(workloads.length > 0 && { workloads: workloads.map(savedWorkload) }),
      ...(runs.length > 0 && { runs }),
      installedMs,
    });
    if (text === this.#saved) return;
    try {
      await writeFile(`${this.#path}.new`, text, { mode: 0o600, flush: true });
      await rename(`${this.#path}.new`, this.#path);
      if (this.#saved === undefined) await rm(join(dirname(this.#path), SPARE_FILE), { force: true });
      this.#saved = text;
      this.#problem = undefined;
    } catch (error) {
      const problem = fileProblem(error);
      if (problem !== this.#problem) this.#log.warn("Cannot save ages", { file: this.#path, error: problem });
      this.#problem = problem;
    }
  }
}

/** Returns what has become of the file, as a clause. */
function moveAside(path: string, now: number): string {
  const isTaken = existsSync(join(dirname(path), UNREADABLE_FILE));
  const name = isTaken ? `${UNREADABLE_FILE}.${now}` : UNREADABLE_FILE;
  try {
    renameSync(path, join(dirname(path), name));
    return `which was renamed to ${name}`;
  } catch {
    return "so nothing is saved until you delete it and restart the sidecar";
  }
}

function linesOf({ uid, states }: ObservedStates): readonly SavedState[] {
  return Array.from(states, ([name, { token, sinceMs }]) => [uid, name, token, sinceMs] as const);
}

/** Throws an error if the text has another format. Ignores times after `now`, which a wrong clock has left. */
function parseStateFile(text: string, now: number): StateFile {
  const saved: unknown = JSON.parse(text);
  if (!isRecord(saved) || saved["version"] !== VERSION || !Array.isArray(saved["states"])) {
    throw new Error(`it does not have format version ${VERSION}`);
  }
  const byUid = new Map<string, { readonly uid: string; readonly states: Map<string, ObservedState> }>();
  for (const line of saved["states"]) {
    if (!isLine(line)) throw new Error("it contains an invalid state");
    const [uid, name, token, sinceMs] = line;
    if (sinceMs > now) continue;
    const { states } = byUid.get(uid) ?? { states: new Map<string, ObservedState>() };
    byUid.set(uid, { uid, states: states.set(name, { token, sinceMs }) });
  }
  const { installedMs, failedJobs = [], workloads = [], runs = [] } = saved;
  const history = {
    installedMs: typeof installedMs === "number" ? installedMs : undefined,
    workloads: workloadsIn(workloads, now),
    runs: runsIn(runs),
  };
  return { states: byUid, failures: failuresIn(failedJobs), history };
}

function isLine(value: unknown): value is SavedState {
  if (!Array.isArray(value) || value.length !== 4) return false;
  return value.slice(0, 3).every((text) => typeof text === "string") && Number.isSafeInteger(value[3]);
}
