import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { LeadershipLostError } from "../../../../src/library/controller/index.ts";
import { type Candidate, Election } from "./candidates.ts";
import type { Network } from "../simulated-process.ts";
import { trials } from "../../../trials.ts";

/** Something that happens to one of three processes, and the time until the next step. */
interface Step {
  /** Index of the process, or 3 for the leader. */
  readonly who: number;
  readonly what:
    | Network
    | "pause"
    | "suspend"
    | "resume"
    | "kill"
    | "stop"
    | "clock forward"
    | "clock back"
    | "server errors"
    | "lost responses"
    | "slow server"
    | "throttling";
  readonly thenMs: number;
}

const LEADER = 3;
const HOUR_MS = 3_600_000;
/** As a kubelet restarts a container. */
const RESTART_MS = 1_000;
/** Time until another candidate leads: the lease duration, two retries, and a request in progress. */
const TAKEOVER_MS = 24_000 + 5_000;

const shared: Step["what"][] = [
  ...(["ok", "drop requests", "drop responses", "slow", "refuse connections"] as const),
  ...(["resume", "kill", "stop", "server errors", "lost responses", "slow server", "throttling"] as const),
];

function histories(...more: Step["what"][]): fc.Arbitrary<{ steps: Step[]; seed: number }> {
  const step = fc.record({
    who: fc.oneof(fc.nat({ max: 2 }), fc.constant(LEADER)),
    what: fc.constantFrom(...shared, ...more),
    thenMs: fc.oneof(fc.nat({ max: 3_000 }), fc.nat({ max: 20_000 })),
  });
  return fc.record({ steps: fc.array(step, { minLength: 4, maxLength: 12 }), seed: fc.nat({ max: 1_000_000 }) });
}

interface Place {
  readonly candidate: Candidate;
  endedAt?: number;
}

/** Three processes. Each is restarted after it has ended. */
class Trio {
  readonly election: Election;
  readonly #places: Place[] = [];
  readonly #faults: { stop(): void }[] = [];
  #started = 0;

  constructor(election: Election) {
    this.election = election;
  }

  async start(place: number): Promise<void> {
    this.#started += 1;
    const candidate = await this.election.start(`${"abc"[place]}${this.#started}`, { writeEveryMs: 400 });
    this.#places[place] = { candidate };
  }

  async advance(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 500) {
      await this.election.advance(Math.min(left, 500));
      await this.#restart();
    }
  }

  do({ who, what }: Step): void {
    const { faults } = this.election.cluster;
    const place = who === LEADER ? this.#leader() : this.#places[who];
    if (!place) return undefined;
    const { candidate } = place;
    const { process } = candidate;
    const match = { resource: "leases" };
    switch (what) {
      case "pause":
        return process.pause();
      case "suspend":
        return process.suspend();
      case "resume":
        return process.resume();
      case "kill":
        process.pause();
        place.endedAt ??= this.election.clock.monotonic();
        return undefined;
      case "stop":
        return candidate.stop();
      case "clock forward":
        return process.shiftWall(HOUR_MS);
      case "clock back":
        return process.shiftWall(-HOUR_MS);
      case "server errors":
        return void this.#faults.push(faults.failRequests({ match, status: 500, times: 3 }));
      case "lost responses":
        return void this.#faults.push(faults.loseAnswers({ match, times: 2 }));
      case "slow server":
        return void this.#faults.push(faults.slowRequests({ ms: 4_000, times: 6 }));
      case "throttling":
        return void this.#faults.push(faults.failRequests({ status: 429, retryAfter: 7, times: 4 }));
      default:
        process.network = what;
        return undefined;
    }
  }

  /** Ends all faults. Killed processes stay paused. */
  heal(): void {
    for (const fault of this.#faults) fault.stop();
    for (const { candidate, endedAt } of this.#places) {
      candidate.process.network = "ok";
      if (endedAt === undefined) candidate.process.resume();
    }
  }

  #leader(): Place | undefined {
    return this.#places.find(({ candidate }) => candidate.elector.mayWrite());
  }

  async #restart(): Promise<void> {
    const now = this.election.clock.monotonic();
    for (const [index, place] of this.#places.entries()) {
      if (place.candidate.hasEnded) place.endedAt ??= now;
      if (place.endedAt !== undefined && now - place.endedAt >= RESTART_MS) await this.start(index);
    }
  }
}

async function play({ steps, seed }: { steps: Step[]; seed: number }): Promise<void> {
  await using election = await Election.create(seed);
  const trio = new Trio(election);
  for (const place of [0, 1, 2]) await trio.start(place);
  for (const step of steps) {
    trio.do(step);
    await trio.advance(step.thenMs);
  }
  trio.heal();
  await trio.advance(TAKEOVER_MS);
  expect(election.leaders()).toContain(election.holder);
  expect(election.violations).toEqual([]);
  expect(election.writes).toBeGreaterThan(0);
  for (const { hasEnded, ended } of election.candidates) {
    if (hasEnded)
      expect([undefined, "LeadershipLostError"]).toContain(((await ended) as LeadershipLostError | undefined)?.name);
  }
}

test("faults, pauses and clock changes never lead to two leaders, and there is one in the end", async () => {
  await fc.assert(fc.property(histories("pause", "pause", "clock forward", "clock back"), play), {
    numRuns: trials({ quick: 5, full: 200 }),
  });
});

/** Without "clock back": if the wall clock is set back during a suspend, both clocks of a holder are wrong. */
test("faults and suspended machines never lead to two leaders, and there is one in the end", async () => {
  await fc.assert(fc.property(histories("suspend", "suspend", "clock forward"), play), {
    numRuns: trials({ quick: 5, full: 200 }),
  });
});
