import { afterAll, describe, expect, it } from "vitest";
import {
  type CacheObservation,
  type HeadPoint,
  type HeadRead,
  type HeadView,
  lagBounds,
  type LagBounds,
} from "../../src/lag/index.ts";
import { trials } from "../trials.ts";
import type { Scrape, SimulationResult } from "./simulated-scrape.ts";
import { BUDGET_MS, simulate } from "./simulation.ts";

const TRIALS = trials({ quick: 250, full: 20_000 });
/** Enough that several trials find each wrong rule. */
const TRIALS_PER_MUTATION = 1_500;

const ROUNDING_MS = 1e-6;
const MAX_HEALTHY_DELAY_MS = 200;

/** Returns the bounds for a scrape, and the true lag that they must contain. */
type Rule = (scrape: Scrape, observation: CacheObservation) => { bounds: LagBounds; truth: number };

const actualRule: Rule = (scrape, observation) => ({
  bounds: lagBounds(scrape.view, observation),
  truth: scrape.truth,
});

/** The actual rule with a wrong head table. */
const over =
  (misread: (scrape: Scrape) => HeadView): Rule =>
  (scrape, observation) => ({ bounds: lagBounds(misread(scrape), observation), truth: scrape.truth });

const overPoints = (misread: (point: HeadPoint) => HeadPoint): Rule =>
  over(({ view }) => ({ ...view, points: view.points.map(misread) }));

const overReads = (misread: (read: HeadRead) => HeadRead): Rule =>
  over(({ view }) => ({ ...view, reads: view.reads.map(misread) }));

/** Treats arrivals as consistent reads. */
function withArrivals(scrape: Scrape, isBookmark: boolean): HeadView {
  const { view } = scrape;
  if (view.reads.length === 0) return view;
  const arrivals: HeadRead[] = scrape
    .arrivals()
    .filter((arrival) => arrival.isBookmark === isBookmark && arrival.at >= view.beganAt)
    .map(({ version, at }) => ({ version: BigInt(version), sentAt: at, respondedAt: Infinity, source: "probe" }));
  const reads = [...view.reads, ...arrivals].sort((a, b) => Number(a.version - b.version) || a.sentAt - b.sentAt);
  return { ...view, reads };
}

/** Returns the head table with times of the wall clock. */
function inWallTime({ view, wallOffset }: Scrape): HeadView {
  const wall = (at: number): number => at + wallOffset(at);
  return {
    ...view,
    beganAt: wall(view.beganAt),
    reads: view.reads.map((read) => ({ ...read, sentAt: wall(read.sentAt), respondedAt: wall(read.respondedAt) })),
    points: view.points.map((point) => ({
      ...point,
      notBefore: wall(point.notBefore),
      firstArrival: wall(point.firstArrival),
      lastArrival: wall(point.lastArrival),
    })),
  };
}

const mutations: Readonly<Record<string, Rule>> = {
  "the arrival of a bookmark is treated as a read": over((scrape) => withArrivals(scrape, true)),
  "the arrival of an event is treated as a read": over((scrape) => withArrivals(scrape, false)),
  "a merged point counts as its last event": overPoints((point) => ({
    ...point,
    first: point.last,
    notBefore: -Infinity,
  })),
  "a merged point has arrived with its first event": overPoints((point) => ({
    ...point,
    lastArrival: point.firstArrival,
  })),
  "a read counts from its response": overReads((read) => ({ ...read, sentAt: read.respondedAt })),
  "a read returns when it is sent": overReads((read) => ({ ...read, respondedAt: read.sentAt })),
  "a read counts before the watch has passed it": over(({ view }) => ({
    ...view,
    position: view.reads.at(-1)?.version ?? view.position,
  })),
  "a filtered cache needs every event": (scrape, observation) => ({
    bounds: lagBounds(scrape.view, { ...observation, scope: "all" }),
    truth: scrape.truth,
  }),
  "a gap contains no events": over(({ view }) => ({
    ...view,
    points: view.points.filter(({ events }) => events > 0),
  })),
  "a gap contains an event": overPoints((point) => ({ ...point, events: Math.max(1, point.events) })),
  "the table contains the whole history": over(({ view }) => ({ ...view, start: 0n, beganAt: -Infinity })),
  "the bounds describe the current time": (scrape, observation) => {
    const now = scrape.receivedAt + scrape.laterByMs;
    const bounds = lagBounds(scrape.view, { ...observation, sentAt: now, receivedAt: now });
    return { bounds, truth: scrape.truthLater };
  },
  "a scrape is true when it returns": (scrape, observation) => ({
    bounds: lagBounds(scrape.view, { ...observation, sentAt: observation.receivedAt }),
    truth: scrape.truth,
  }),
  "a scrape is true when it is sent": (scrape, observation) => ({
    bounds: lagBounds(scrape.view, { ...observation, receivedAt: observation.sentAt }),
    truth: scrape.truth,
  }),
  "times come from the wall clock": (scrape, observation) => {
    const sentAt = observation.sentAt + scrape.wallOffset(observation.sentAt);
    const receivedAt = observation.receivedAt + scrape.wallOffset(observation.receivedAt);
    return { bounds: lagBounds(inWallTime(scrape), { ...observation, sentAt, receivedAt }), truth: scrape.truth };
  },
};

function observationOf(result: SimulationResult, { version, sentAt, receivedAt }: Scrape): CacheObservation {
  return { version: BigInt(version), sentAt, receivedAt, scope: result.traits.filtered ? "unknown" : "all" };
}

function holds(result: SimulationResult, scrape: Scrape, rule: Rule): boolean {
  const { bounds, truth } = rule(scrape, observationOf(result, scrape));
  return bounds.lowerBoundMs <= truth && truth <= (bounds.upperBoundMs ?? Infinity);
}

/** Delay of Stalewatch itself: from the commit to the arrival at the head watch, and the duration of the scrape. */
function ownDelay({ missed, sentAt, takenAt, receivedAt }: Scrape): number {
  if (!missed) return 0;
  return Math.min(missed.headArrival, receivedAt) - missed.at + (takenAt - sentAt);
}

/** Maximum inaccuracy because of merged points: 1/16 of the age of the missed change, and a second for the small table. */
function inaccuracy({ memory }: SimulationResult["traits"], { missed, receivedAt }: Scrape): number {
  if (memory !== "small") return memory === "full" ? 0 : Infinity;
  const since = missed ? Math.min(missed.headArrival, receivedAt) : receivedAt;
  return (receivedAt - since) / 16 + 1_000;
}

/** If the scope is known, the lower bound may only be too low by the delay of Stalewatch itself and the inaccuracy of merged points. */
function isTooLow(result: SimulationResult, scrape: Scrape, { lowerBoundMs }: LagBounds): boolean {
  const { view, version, sentAt, truth } = scrape;
  if (result.traits.filtered || BigInt(version) < view.start || sentAt < view.beganAt) return false;
  return lowerBoundMs < truth - ownDelay(scrape) - inaccuracy(result.traits, scrape) - ROUNDING_MS;
}

/** In a healthy cluster, the bounds are at most a probe interval, three seconds and the round trips apart. */
function isTooWide({ traits }: SimulationResult, scrape: Scrape, { lowerBoundMs, upperBoundMs }: LagBounds): boolean {
  if (!traits.healthy || upperBoundMs === undefined) return false;
  const { sentAt, receivedAt, unfilteredTruth } = scrape;
  const roundTripsMs = traits.maxReadMs + MAX_HEALTHY_DELAY_MS + (receivedAt - sentAt);
  const widest = traits.readEveryMs + 3_000 + roundTripsMs + inaccuracy(traits, scrape);
  return upperBoundMs - (traits.filtered ? unfilteredTruth : lowerBoundMs) > widest;
}

/** Returns the violated guarantees. */
function violationsOf(result: SimulationResult, scrape: Scrape): string[] {
  const { reads, filtered } = result.traits;
  const observation = observationOf(result, scrape);
  const bounds = lagBounds(scrape.view, observation);
  const exact = lagBounds(scrape.full, observation);
  const { lowerBoundMs, upperBoundMs = Infinity, eventsBehind = 0 } = bounds;
  const checks: Readonly<Record<string, boolean>> = {
    "true lag outside the bounds": !holds(result, scrape, actualRule),
    "invalid number": !(lowerBoundMs >= 0 && upperBoundMs >= lowerBoundMs && eventsBehind >= 0),
    "upper bound without reads": !reads && bounds.upperBoundMs !== undefined,
    "lower bound in an unknown scope": filtered && (lowerBoundMs !== 0 || bounds.eventsBehind !== undefined),
    "too low": isTooLow(result, scrape, bounds),
    "too wide": isTooWide(result, scrape, bounds),
    "tighter than with full memory":
      lowerBoundMs > exact.lowerBoundMs || upperBoundMs < (exact.upperBoundMs ?? Infinity),
    ...violationsOfStatus(scrape),
  };
  return Object.keys(checks).filter((violation) => checks[violation]);
}

/** Checks the status that users see, while the wall clock changes. */
function violationsOfStatus({ status, receivedAt, truth, wallOffset }: Scrape): Readonly<Record<string, boolean>> {
  const { state, lowerBoundMs = 0, upperBoundMs = Infinity, observedAt } = status;
  return {
    "true lag outside the reported bounds": lowerBoundMs > truth || truth > upperBoundMs,
    "wrong state": (state === "fresh" && truth > BUDGET_MS) || (state === "lagging" && truth <= BUDGET_MS),
    "stale without a change": (state === "lagging" || state === "stalled") && truth === 0,
    "wrong time": observedAt !== receivedAt + wallOffset(receivedAt),
    "unexplained state": (state === "unknown") !== (status.message !== undefined),
  };
}

describe("the bounds of the lag", () => {
  it(`contain the true lag in ${TRIALS} random histories`, () => {
    const wrong: object[] = [];
    let [evaluated, unreliable, withReads, bounded] = [0, 0, 0, 0];
    for (let seed = 1; seed <= TRIALS; seed += 1) {
      const result = simulate(seed);
      unreliable += result.unreliable;
      evaluated += result.scrapes.length;
      if (result.unnecessaryProbes > 0) wrong.push({ seed, violations: ["unnecessary probe"] });
      for (const scrape of result.scrapes) {
        const violations = violationsOf(result, scrape);
        if (violations.length > 0) wrong.push({ seed, violations });
        if (!result.traits.reads) continue;
        withReads += 1;
        if (lagBounds(scrape.view, observationOf(result, scrape)).upperBoundMs !== undefined) bounded += 1;
      }
    }
    expect(wrong.slice(0, 3)).toEqual([]);
    expect(evaluated).toBeGreaterThan(TRIALS * 6);
    expect(unreliable).toBeGreaterThan(0);
    expect(unreliable / (evaluated + unreliable)).toBeLessThan(0.01);
    expect(bounded / withReads).toBeGreaterThanOrEqual(0.95);
  });

  /** By seed. The rules only read a history, so all get the same ones. */
  const histories = new Map<number, SimulationResult>();
  afterAll(() => histories.clear());

  it.each(Object.entries(mutations))("would be wrong if %s", (_name, rule) => {
    let broken = 0;
    for (let seed = 1; seed <= TRIALS_PER_MUTATION && broken < 10; seed += 1) {
      const result = histories.get(seed) ?? simulate(seed);
      histories.set(seed, result);
      for (const scrape of result.scrapes) if (!holds(result, scrape, rule)) broken += 1;
    }
    expect(broken).toBeGreaterThanOrEqual(10);
  });
});
