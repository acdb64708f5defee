import { existsSync, renameSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, type Env, fileProblem, pauseUntilTick, readTextSync } from "../../library/base/index.ts";
import { encodeState, MAX_STATE_BYTES, parseState, type SavedState } from "./format.ts";
import { SaveReport } from "./save-report.ts";
import type { SavedStates } from "./saved-states.ts";

const FILE = "observed-states.json";
/** An unreadable file gets this name. A later release may have written it, so we must not overwrite it. */
const UNREADABLE_FILE = "observed-states.unreadable.json";
/** Up to 0.9.0, the state went here while `FILE` couldn't be read. */
const SPARE_FILE = "observed-states.spare.json";
const SAVE_EVERY_MS = 10_000;

/**
 * Keeps the state in `--state-dir`. A crash loses up to 10 seconds.
 *
 * If the file or the folder is unusable, we log one line and start with an empty memory. A file that we couldn't read is
 * renamed, and never replaced.
 */
export class StateFile {
  readonly report: SaveReport;
  /** Whether an earlier process had left its state here. */
  readonly hasRestored: boolean;
  readonly #dir: string;
  readonly #states: SavedStates;
  readonly #clock: Clock;
  /** The file can neither be read nor renamed. */
  readonly #isBlocked: boolean;
  #saved: string | undefined;

  /** Reads the file, and hands its content to `states`. */
  constructor(dir: string, states: SavedStates, env: Pick<Env, "clock" | "log" | "meter">) {
    this.report = new SaveReport("directory", join(dir, FILE), env);
    this.#dir = dir;
    this.#states = states;
    this.#clock = env.clock;
    const own = this.#read(FILE);
    this.#isBlocked = !own && existsSync(join(dir, FILE));
    const saved = own ?? this.#read(SPARE_FILE);
    this.hasRestored = saved !== undefined;
    if (saved) states.adopt(saved);
  }

  /** Saves changes until the signal aborts, and once more then. */
  async run({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    do await this.#save();
    while (await pauseUntilTick(this.#clock, SAVE_EVERY_MS, signal));
    await this.#save();
  }

  /** Returns undefined if the file is missing, or can't be read. In that case, it's moved out of the way. */
  #read(name: string): SavedState | undefined {
    const path = join(this.#dir, name);
    // The first start. If the folder is missing, `#save` reports it.
    if (!existsSync(path)) return undefined;
    try {
      return parseState(readTextSync(path, MAX_STATE_BYTES), this.#clock.now());
    } catch (error) {
      this.report.unreadable(path, this.#moveAside(path), fileProblem(error));
      return undefined;
    }
  }

  /** Returns what has become of the file, as a clause. */
  #moveAside(path: string): string {
    const isTaken = existsSync(join(this.#dir, UNREADABLE_FILE));
    const name = isTaken ? `${UNREADABLE_FILE}.${this.#clock.now()}` : UNREADABLE_FILE;
    try {
      renameSync(path, join(this.#dir, name));
      return `which was renamed to ${name}`;
    } catch {
      return "so nothing is saved until you delete it and restart the sidecar";
    }
  }

  async #save(): Promise<void> {
    if (this.#isBlocked) {
      this.report.failed("an unreadable file is in the way");
      return;
    }
    const path = join(this.#dir, FILE);
    const { state, dropped } = this.#states.current();
    const text = encodeState(state);
    try {
      if (text !== this.#saved) {
        await writeFile(`${path}.new`, text, { mode: 0o600, flush: true });
        await rename(`${path}.new`, path);
        if (this.#saved === undefined) await rm(join(this.#dir, SPARE_FILE), { force: true });
      }
      this.#saved = text;
      this.report.saved(dropped);
    } catch (error) {
      this.report.failed(fileProblem(error));
    }
  }
}
