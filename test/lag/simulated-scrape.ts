import type { HeadView, LagStatus } from "../../src/lag/index.ts";
import type { Commit } from "./simulated-server.ts";

/** A scrape with everything that Stalewatch knew at that time, and the true lag. */
export interface Scrape {
  readonly view: HeadView;
  /** The same without merged points and dropped reads. */
  readonly full: HeadView;
  readonly version: number;
  readonly sentAt: number;
  readonly takenAt: number;
  readonly receivedAt: number;
  readonly truth: number;
  /** True lag of an unfiltered cache at the same version. */
  readonly unfilteredTruth: number;
  /** The first change that the cache is missing. */
  readonly missed: Commit | undefined;
  readonly status: LagStatus;
  /** Arrivals of events and bookmarks at the head watch, for rules that use them wrongly. */
  readonly arrivals: () => readonly Arrival[];
  /** A later time and the true lag at that time, for rules that use it wrongly. */
  readonly laterByMs: number;
  readonly truthLater: number;
  /** Changes of the wall clock until a time, for rules that use it wrongly. */
  readonly wallOffset: (at: number) => number;
}

export interface Arrival {
  readonly version: number;
  readonly at: number;
  readonly isBookmark: boolean;
}

export interface SimulationResult {
  readonly traits: Traits;
  readonly scrapes: readonly Scrape[];
  /** Scrapes while the head watch was unreliable. */
  readonly unreliable: number;
  /** Probes because of a suspected restore, although there was none. */
  readonly unnecessaryProbes: number;
}

export interface Traits {
  /** Whether there are probes. */
  readonly reads: boolean;
  readonly filtered: boolean;
  /** The head watch is fast, has bookmarks, and never breaks. */
  readonly healthy: boolean;
  /** Size of the head table. "small": as after a day. "tiny": almost nothing is kept. */
  readonly memory: "full" | "small" | "tiny";
  readonly readEveryMs: number;
  /** Maximum duration of a read, including the lag of the slowest API server. */
  readonly maxReadMs: number;
}
