// Simulates a random history of an API server, a head watch, a cache and its scrapes. Uses monotonic milliseconds and no promises, so that
// thousands of histories run within seconds.
import { type Clock, type Random, seededRandom } from "../../src/library/base/index.ts";
import { CacheLag, HeadTable, type HeadView, type ReadSource } from "../../src/lag/index.ts";
import type { Arrival, Scrape, SimulationResult, Traits } from "./simulated-scrape.ts";
import { SimulatedServer } from "./simulated-server.ts";

export const BUDGET_MS = 30_000;
const LIMITS = { full: 2_048, small: 256, tiny: 8 } as const;
/** Start of the head watch, unless it starts with the first scrape. Exceeds the longest delay. */
const EARLIEST_MS = -700_000;
const SPAN_MS = 240_000;
const SCRAPES = 8;
const SLOT_MS = (SPAN_MS - 6_000) / SCRAPES;

export function simulate(seed: number): SimulationResult {
  return new Simulation(seededRandom(seed)).run();
}

class Simulation {
  readonly #random: Random;
  readonly #traits: Traits;
  readonly #probes: boolean;
  readonly #restoredAt: number;
  readonly #outageMs: number;
  /** Lag of each API server. */
  readonly #replicas: readonly number[];
  readonly #headBase: number;
  readonly #cacheBase: number;
  readonly #wallSteps: readonly { readonly at: number; readonly byMs: number }[];
  readonly #server: SimulatedServer;
  readonly #table: HeadTable;
  readonly #full: HeadTable;
  readonly #lag: CacheLag;
  readonly #steps: { readonly at: number; readonly run: () => void }[] = [];
  readonly #arrivals: Arrival[] = [];
  readonly #scrapes: Scrape[] = [];
  #now = EARLIEST_MS;
  #isUnreliable = 0;
  #unnecessaryProbes = 0;
  #unreliableReason: string | undefined;
  #lastVersion = "";

  constructor(random: Random) {
    this.#random = random;
    const healthy = this.#chance(0.3);
    const memory = this.#chance(0.3) ? this.#pick(["small", "tiny"] as const) : "full";
    this.#probes = this.#chance(0.75);
    const readEveryMs = this.#between(3, this.#probes ? 30 : 20) * 1_000;
    this.#headBase = healthy || this.#chance(0.5) ? this.#between(1, 200) : this.#delay();
    this.#cacheBase = this.#chance(0.4) ? this.#between(1, 300) : this.#delay();
    this.#restoredAt = !healthy && this.#chance(0.15) ? this.#between(60_000, 180_000) : Infinity;
    this.#outageMs = this.#between(100, 10_000);
    const slowest = healthy ? 100 : 3_000;
    this.#replicas = Array.from({ length: this.#between(1, 4) }, () => this.#between(0, 2) * this.#between(0, slowest));
    this.#wallSteps = Array.from({ length: this.#between(0, 3) }, () => ({
      at: this.#between(0, SPAN_MS),
      byMs: this.#between(-3_600_000, 3_600_000),
    }));
    this.#traits = {
      reads: this.#probes,
      filtered: this.#chance(0.2),
      healthy,
      memory,
      readEveryMs,
      maxReadMs: 100 + slowest,
    };
    this.#server = new SimulatedServer({
      random,
      from: EARLIEST_MS - 60_000,
      to: SPAN_MS,
      isFiltered: this.#traits.filtered,
      restoredAt: this.#restoredAt,
      outageMs: this.#outageMs,
    });
    this.#table = new HeadTable({ keepsReads: this.#probes, limit: LIMITS[memory] });
    this.#full = memory === "full" ? this.#table : new HeadTable({ keepsReads: this.#probes });
    this.#lag = this.#cacheLag();
  }

  run(): SimulationResult {
    this.#head();
    const versionAt = this.#cache();
    for (let i = 0; i < SCRAPES; i += 1) this.#scrape(5_000 + i * SLOT_MS, versionAt);
    this.#steps.sort((a, b) => a.at - b.at);
    for (const { at, run } of this.#steps) {
      this.#now = at;
      run();
    }
    return {
      traits: this.#traits,
      scrapes: this.#scrapes,
      unreliable: this.#isUnreliable,
      unnecessaryProbes: this.#unnecessaryProbes,
    };
  }

  #cacheLag(): CacheLag {
    const clock: Clock = {
      now: () => this.#now + this.#wallOffset(this.#now),
      monotonic: () => this.#now,
      setTimer: () => ({ cancel: () => {} }),
    };
    const head = {
      table: this.#table,
      cover: () => {},
      probe: () => void (this.#unnecessaryProbes += this.#restoredAt < SPAN_MS ? 0 : 1),
      makeUnreliable: () => this.#unreliableReason,
      get unreliableReason() {
        return this.makeUnreliable();
      },
    };
    const { filtered } = this.#traits;
    return new CacheLag({ head, lagBudgetMs: BUDGET_MS, scope: filtered ? "unknown" : "all", clock });
  }

  /** Schedules the watches and reads of the head watch, and its failures. */
  #head(): void {
    const { healthy, readEveryMs } = this.#traits;
    const longBookmarks = this.#chance(0.8);
    const breaks: { at: number; forgets: boolean }[] = [];
    if (this.#restoredAt < SPAN_MS) breaks.push({ at: this.#restoredAt, forgets: this.#chance(0.5) });
    else if (!healthy && this.#chance(0.3))
      breaks.push({ at: this.#between(20_000, 200_000), forgets: this.#chance(0.5) });
    const beginsAt = this.#chance(0.05) ? 0 : EARLIEST_MS;
    let from = beginsAt;
    for (const cut of [...breaks, undefined]) {
      const begin = from;
      const end = cut?.at ?? SPAN_MS;
      this.#readAt(begin, "list", () => {
        if (begin > beginsAt && breaks[0]?.forgets) this.#change((table) => table.skipTo(this.#lastVersion, this.#now));
        this.#unreliableReason = undefined;
        this.#session(this.#now + 10, end, healthy ? readEveryMs + 2_000 : longBookmarks ? 60_000 : Infinity);
      });
      const slowest = Math.max(...this.#replicas);
      const phase = healthy ? readEveryMs - 750 - slowest : this.#between(0, readEveryMs);
      const every = healthy ? readEveryMs + 2_000 : readEveryMs;
      if (this.#probes) for (let at = begin + 60 + phase; at < end; at += every) this.#readAt(at, "probe");
      if (cut) {
        this.#at(cut.at, () => void (this.#unreliableReason = "connection lost"));
        from = cut.at + this.#outageMs;
      }
    }
  }

  /** An API server responds to a consistent read once it has caught up with etcd. */
  #readAt(sentAt: number, source: ReadSource, then?: () => void): void {
    const isSlow = source === "probe" && !this.#traits.healthy && this.#chance(0.8);
    const servedAt = sentAt + this.#between(0, isSlow ? 3_000 : 25);
    const version = this.#server.versionAt(servedAt);
    this.#respond(
      { version, sentAt, respondedAt: servedAt + this.#between(0, 25) + this.#pick(this.#replicas) },
      source,
      then,
    );
  }

  #respond(
    { version, sentAt, respondedAt }: { version: number; sentAt: number; respondedAt: number },
    source: ReadSource,
    then?: () => void,
  ): void {
    let newestBefore = 0n;
    this.#at(sentAt, () => void (newestBefore = this.#table.newest));
    this.#at(respondedAt, () => {
      this.#lastVersion = String(version);
      const read = { version: this.#lastVersion, sentAt, respondedAt, source, newestBefore };
      this.#change((table) => table.read(read));
      if (!then) return;
      then();
      this.#steps.sort((a, b) => a.at - b.at);
    });
  }

  #session(begin: number, end: number, bookmarkIntervalMs: number): void {
    const lagMs = this.#pick(this.#replicas);
    let last = begin;
    const items = this.#server.watch(begin, Number(this.#table.position), bookmarkIntervalMs, lagMs);
    for (const { version, at, commit } of items) {
      const delay = this.#traits.healthy ? this.#between(1, 200) : this.#headBase + this.#jitter();
      const arrival = Math.max(last, at + delay);
      if (arrival >= end) return;
      last = arrival;
      this.#at(arrival, () => {
        this.#arrivals.push({ version, at: arrival, isBookmark: !commit });
        if (commit) commit.headArrival = Math.min(commit.headArrival, arrival);
        this.#change((table) => (commit ? table.event(String(version), arrival) : table.bookmark(String(version))));
      });
    }
  }

  /** Returns the version of the cache by time. It is delayed, and notices a restore after a while. */
  #cache(): (at: number) => number {
    const first = EARLIEST_MS - 30_000;
    const steps: { at: number; version: number }[] = [{ at: -Infinity, version: this.#server.versionAt(first) }];
    const back = this.#restoredAt + this.#between(0, 60_000);
    const follow = (begin: number, end: number, above: number): void => {
      let last = begin;
      const items = this.#server.watch(begin, above, this.#pick([60_000, Infinity]), this.#pick(this.#replicas));
      for (const { version, at, commit } of items) {
        if (commit && (!commit.selected || commit.at > end)) continue;
        const arrival = Math.max(last, at + this.#cacheBase + this.#jitter());
        if (arrival >= end) return;
        last = arrival;
        steps.push({ at: arrival, version });
      }
    };
    follow(first, this.#restoredAt, steps[0]?.version ?? 0);
    if (this.#restoredAt < SPAN_MS) {
      const relisted = this.#server.versionAt(back);
      steps.push({ at: back, version: relisted });
      follow(back, Infinity, relisted);
    }
    return (at) => steps.findLast((step) => step.at <= at)?.version ?? 0;
  }

  /** Schedules a scrape in its time slot, so that scrapes do not overlap. */
  #scrape(slotAt: number, versionAt: (at: number) => number): void {
    const maxDelayMs = this.#traits.healthy ? 200 : 2_000;
    const sentAt = slotAt + this.#between(0, SLOT_MS - 2 * maxDelayMs);
    const takenAt = sentAt + this.#between(0, maxDelayMs);
    const receivedAt = takenAt + this.#between(0, maxDelayMs);
    const laterByMs = this.#between(0, 30_000);
    this.#at(receivedAt, () => {
      const version = versionAt(takenAt);
      this.#lag.observe({ version: String(version), sentAt, receivedAt });
      const status = this.#lag.status();
      const view = this.#table.view();
      const full = this.#full.view();
      if (this.#unreliableReason !== undefined || !view || !full) {
        this.#isUnreliable += 1;
        return;
      }
      const missed = this.#server.firstAbove(version, takenAt, ({ selected }) => selected);
      const missedByAll = this.#server.firstAbove(version, takenAt, ({ isOfType }) => isOfType);
      const later = receivedAt + laterByMs;
      const count = this.#arrivals.length;
      const missedLater = this.#server.firstAbove(versionAt(later), later, ({ selected }) => selected);
      this.#scrapes.push({
        view: copy(view),
        full: copy(full),
        version,
        sentAt,
        takenAt,
        receivedAt,
        truth: missed ? takenAt - missed.at : 0,
        unfilteredTruth: missedByAll ? takenAt - missedByAll.at : 0,
        missed,
        status,
        arrivals: () => this.#arrivals.slice(0, count),
        laterByMs,
        truthLater: missedLater ? later - missedLater.at : 0,
        wallOffset: (at) => this.#wallOffset(at),
      });
    });
  }

  #wallOffset(at: number): number {
    return this.#wallSteps.filter((step) => step.at <= at).reduce((sum, { byMs }) => sum + byMs, 0);
  }

  #change(change: (table: HeadTable) => unknown): void {
    change(this.#table);
    if (this.#full !== this.#table) change(this.#full);
  }

  #at(at: number, run: () => void): void {
    this.#steps.push({ at, run });
  }

  /** Returns up to ten minutes, but short delays are more likely. */
  #delay(): number {
    return 600_000 * this.#random() ** 4;
  }

  #jitter(): number {
    return this.#chance(0.05) ? this.#between(0, 20_000) : this.#between(0, 100);
  }

  #chance(probability: number): boolean {
    return this.#random() < probability;
  }

  #between(low: number, high: number): number {
    return Math.floor(low + this.#random() * (high - low));
  }

  #pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.#random() * values.length)] as T;
  }
}

/** A view is valid only until the next change of the table. */
function copy(view: HeadView): HeadView {
  return { ...view, points: [...view.points], reads: [...view.reads] };
}
