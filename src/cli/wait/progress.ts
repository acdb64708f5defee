import { oneLine } from "../../library/base/index.ts";
import { type Outage, resources } from "../../library/kube/index.ts";
import { pluralOf, type Unread } from "../../cluster/sources/index.ts";
import { formatAge } from "../output.ts";
import { excerptLines } from "../tables/log.ts";
import { note, type Terminal, warn } from "../terminal.ts";
import { type JobState, stepOf } from "./steps.ts";

/** What is known at one moment. */
export interface Look {
  readonly jobs: readonly JobState[];
  readonly unread: readonly Unread[];
  readonly outage: Outage | undefined;
}

const ELAPSED_WIDTH = 7;
/** We don't mention a watch that reconnects within this time. */
const GAP_MS = 5_000;
const JOBS = pluralOf(resources.jobs);

/**
 * Prints a line whenever a Job moves to another step, and when a resource type can't be read (a gap).
 *
 * A Job that waits ten minutes for a node gets one line, because we remember its last step. Each type's gap and each
 * Job's log excerpt are printed at most once per command, even if they recur.
 */
export class Progress {
  readonly #terminal: Terminal;
  readonly #startedAt: number;
  readonly #steps: Map<string, string> = new Map();
  /** The Jobs whose excerpt was printed. */
  readonly #quoted: Set<string> = new Set();
  /** The elapsed time at which each current gap began. */
  #gaps: ReadonlyMap<string, number> = new Map();
  readonly #printedGaps: Set<string> = new Set();
  #unread: readonly Unread[] = [];
  #isInOutage = false;

  /** `startedAt` is wall time in milliseconds. */
  constructor(terminal: Terminal, startedAt: number) {
    this.#terminal = terminal;
    this.#startedAt = startedAt;
  }

  print(look: Look, elapsedMs: number): void {
    const { jobs, unread, outage } = look;
    if (outage && !this.#isInOutage) warn(this.#terminal, `still waiting: ${outage.message}`);
    if (!outage && this.#isInOutage) note(this.#terminal, "the API server is available again");
    this.#isInOutage = outage !== undefined;
    this.#gaps = new Map(outage ? [] : unread.map(({ what }) => [what, this.#gaps.get(what) ?? elapsedMs]));
    this.#unread = unread;
    this.printLastingGaps(elapsedMs);
    for (const state of jobs) {
      const step = stepOf(state, this.#startedAt);
      if (this.#steps.get(state.name) === step) continue;
      this.#steps.set(state.name, step);
      const job = state.otherParty === undefined ? state.name : `${state.name} (of ${state.otherParty})`;
      this.#terminal.out(`${formatAge(elapsedMs).padEnd(ELAPSED_WIDTH)} ${oneLine(`job/${job}: ${step}`)}\n`);
      this.#printExcerpt(state);
    }
  }

  /**
   * Prints the log excerpt of the first failure only, because a Job may retry many times. The final report shows the
   * last one.
   */
  #printExcerpt({ name, outcome, failedLog }: JobState): void {
    const addsToStep = (failedLog?.excerpt?.length ?? 0) > 1;
    if (outcome || !addsToStep || this.#quoted.has(name)) return;
    this.#quoted.add(name);
    for (const line of excerptLines(failedLog)) this.#terminal.out(`${" ".repeat(ELAPSED_WIDTH)} ${line}\n`);
  }

  /** Prints the gaps that have lasted for `GAP_MS`. */
  printLastingGaps(elapsedMs: number): void {
    this.printGaps(elapsedMs - GAP_MS);
  }

  /** Prints the current gaps that began at or before this elapsed time. */
  printGaps(begunByMs: number): void {
    for (const { what, message } of this.#unread) {
      const sinceMs = this.#gaps.get(what);
      if (sinceMs === undefined || sinceMs > begunByMs || this.#printedGaps.has(what)) continue;
      // While we can't even read the Jobs, don't add notes about the types that only explain them.
      if (what !== JOBS && this.#gaps.has(JOBS)) continue;
      this.#printedGaps.add(what);
      (what === JOBS ? warn : note)(this.#terminal, message);
    }
  }
}
