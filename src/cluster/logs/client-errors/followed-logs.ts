import { type Clock, pause, type Transport } from "../../../library/base/index.ts";
import type { NoLog } from "../../findings/index.ts";
import { type ControllerLogs, keyOfRun, type WantedLog, type ProgramLog, wantedByRun } from "./controller-logs.ts";
import { FollowedLog } from "./followed-log.ts";
import { forEachLimited } from "../reading/for-each-limited.ts";

/** SECURITY.md states these limits. */
const ROUND_MS = 30_000;
const REQUESTS_PER_ROUND = 60;
const BYTES_PER_ROUND = 8 * 2 ** 20;
const MAX_BYTES_PER_LOG = 4 * 2 ** 20;
const CONCURRENT_READS = 8;
const TIMEOUT_MS = 10_000;
const MAX_LOGS = 500;

/** The number of rounds from one request for a log to the next. */
const ROUNDS = { troubled: 1, healthy: 2, forbidden: 20 } as const;
/** How long we keep a log that is no longer wanted, because a controller may be without a pod for a moment. */
const FORGET_AFTER_ROUNDS = 6;
/** A troubled controller gets this many times as many bytes as a healthy one. */
const TROUBLED_WEIGHT = 4;

interface FollowedLogsOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  /** Logs are read only there. Empty means all. */
  readonly namespaces: readonly string[];
  /** Returns the logs that the evaluation of controllers needs now. */
  readonly wantedLogs: () => readonly WantedLog[];
  /** Called when what is known about a pod is probably outdated. */
  readonly onOutdatedPod: (namespace: string, name: string) => void;
}

interface PolledLog {
  readonly log: FollowedLog;
  /** The last round in which `wantedLogs` returned it. */
  wantedIn: number;
  readIn: number;
}

/**
 * Polls controllers' logs for the sidecar, in rounds with a fixed budget of requests and bytes.
 *
 * With forty operators, of which one has stopped reconciling, that one's log is read every round and gets a larger
 * share of the bytes. The others are read every second round, and a log that we're forbidden to read is retried every
 * ten minutes. A log is forgotten `FORGET_AFTER_ROUNDS` rounds after it was last wanted.
 */
export class FollowedLogs implements ControllerLogs {
  readonly #options: FollowedLogsOptions;
  readonly #slots: Map<string, PolledLog> = new Map();
  #round = 0;

  constructor(options: FollowedLogsOptions) {
    this.#options = options;
  }

  logOf(wanted: WantedLog): ProgramLog | NoLog | undefined {
    if (this.#isExcluded(wanted)) return "Excluded";
    const slot = this.#slots.get(keyOfRun(wanted));
    return !slot && this.#slots.size >= MAX_LOGS ? "Skipped" : slot?.log.result;
  }

  /** Reads logs until the signal aborts. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const { clock } = this.#options;
    let nextAt = clock.monotonic() + ROUND_MS;
    while (await pause(clock, Math.max(0, nextAt - clock.monotonic()), signal)) {
      nextAt = clock.monotonic() + ROUND_MS;
      this.#round += 1;
      this.#updateSlots();
      await this.#read(this.#due(), signal);
    }
  }

  #isExcluded({ namespace }: WantedLog): boolean {
    const { namespaces } = this.#options;
    return namespaces.length > 0 && !namespaces.includes(namespace);
  }

  #updateSlots(): void {
    const wantedLogs = wantedByRun(this.#options.wantedLogs().filter((wanted) => !this.#isExcluded(wanted)));
    for (const [key, { wantedIn }] of this.#slots) {
      if (!wantedLogs.has(key) && this.#round - wantedIn > FORGET_AFTER_ROUNDS) this.#slots.delete(key);
    }
    for (const [key, wanted] of wantedLogs) {
      const slot = this.#slots.get(key);
      if (slot) {
        slot.log.wanted = wanted;
        slot.wantedIn = this.#round;
      } else if (this.#slots.size < MAX_LOGS) {
        this.#slots.set(key, { log: new FollowedLog(wanted), wantedIn: this.#round, readIn: 0 });
      }
    }
  }

  /**
   * Returns this round's logs, most overdue first so that none starves. Only half of the healthy logs are read in each
   * round, which spreads them over both rounds' byte budgets.
   */
  #due(): readonly PolledLog[] {
    const current = [...this.#slots.values()].filter(({ wantedIn }) => wantedIn === this.#round);
    const allowed = current.filter((slot) => slot.log.result !== "Forbidden" || dueIn(slot) <= this.#round);
    const routine = allowed.filter(
      ({ log, readIn }) => readIn > 0 && !log.wanted.isTroubled && log.result !== "Forbidden",
    );
    const count = Math.min(REQUESTS_PER_ROUND, allowed.length - Math.floor(routine.length / 2));
    return allowed.toSorted((a, b) => dueIn(a) - dueIn(b) || weightOf(b) - weightOf(a)).slice(0, count);
  }

  /** Reads the quietest logs first, so that the bytes they don't use go to the busier ones. */
  async #read(slots: readonly PolledLog[], signal: AbortSignal): Promise<void> {
    const { transport, clock, onOutdatedPod } = this.#options;
    const ordered = slots.toSorted((a, b) => a.log.bytes - b.log.bytes);
    let bytesLeft = BYTES_PER_ROUND;
    let weightLeft = slots.reduce((sum, slot) => sum + weightOf(slot), 0);
    await forEachLimited(ordered, CONCURRENT_READS, async (slot) => {
      if (signal.aborted) return;
      const { log } = slot;
      const share = Math.min(MAX_BYTES_PER_LOG, Math.floor((bytesLeft * weightOf(slot)) / weightLeft));
      bytesLeft -= share;
      weightLeft -= weightOf(slot);
      slot.readIn = this.#round;
      await log.read(share, { transport, clock, timeoutMs: TIMEOUT_MS, signal });
      bytesLeft += share - log.bytes;
      if (log.mayHaveEnded) onOutdatedPod(log.wanted.namespace, log.wanted.log.pod);
    });
  }
}

/** The round in which the log should be read next. */
function dueIn({ log, readIn }: PolledLog): number {
  if (readIn === 0) return 0;
  if (log.result === "Forbidden") return readIn + ROUNDS.forbidden;
  return readIn + (log.wanted.isTroubled ? ROUNDS.troubled : ROUNDS.healthy);
}

function weightOf({ log }: PolledLog): number {
  return log.wanted.isTroubled ? TROUBLED_WEIGHT : 1;
}
