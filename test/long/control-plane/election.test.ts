import { beforeAll, describe, expect, test } from "vitest";
import { Candidate, type Terms } from "./elections/candidate.ts";
import { ElectionWatcher } from "./elections/witness.ts";
import {
  TcpProxy,
  type ClusterAccess,
  clusterTools,
  describeReal,
  eventually,
  pause,
  sharedCluster,
} from "../../real/harness/index.ts";

const periods = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000 };
/** Lease duration and two retries with jitter, and a margin for a busy machine. */
const FOLLOWED_MS = 24_000 + 1_500;

/** Three candidates, each with its own connection to the API server. The first one leads. */
class Trial implements AsyncDisposable {
  readonly witness: ElectionWatcher;
  readonly candidates: readonly Candidate[];
  readonly #cables: readonly TcpProxy[];
  readonly #old: Candidate;
  readonly #started: AsyncDisposable;

  private constructor(
    witness: ElectionWatcher,
    candidates: readonly Candidate[],
    cables: readonly TcpProxy[],
    old: Candidate,
    started: AsyncDisposable,
  ) {
    this.witness = witness;
    this.candidates = candidates;
    this.#cables = cables;
    this.#old = old;
    this.#started = started;
  }

  static async start(access: ClusterAccess, name: string): Promise<Trial> {
    const terms: Terms = { ...periods, namespace: await access.namespace("election"), name };
    await using started = new AsyncDisposableStack();
    const witness = started.use(await ElectionWatcher.start(access, terms.namespace, name));
    const cables: TcpProxy[] = [];
    const candidates: Candidate[] = [];
    // One at a time: nine processes that load their modules together can keep a leader from renewing its lease.
    for (const nth of [0, 1, 2]) {
      const cable = started.use(await TcpProxy.start(access));
      const candidate = started.use(Candidate.ours(access, terms, `${name}-${nth}`, cable.server));
      await candidate.whenStarted();
      cables.push(cable);
      candidates.push(candidate);
    }
    const first = await witness.whenLeads((who) => who !== "", 30_000);
    const old = candidates.find(({ identity }) => identity === first);
    if (!old) throw new Error(`${first} became leader, but is not a candidate`);
    // The others must have read the lease: a candidate waits for a full lease duration after its first read.
    await pause(5_000);
    return new Trial(witness, candidates, cables, old, started.move());
  }

  get leader(): Candidate {
    return this.#old;
  }

  /** Pauses it between two writes. No elector can stop a write that has passed its check and only waits to be sent. */
  async pauseLeader(): Promise<void> {
    const { leader, witness } = this;
    const lastWriteHasArrived = (): boolean => {
      const sentAt = leader.reports("write").at(-1)?.at ?? 0;
      // A write contains the time at which it began, which is after the write before it was sent.
      const before = leader.reports("write").at(-2)?.at ?? 0;
      const began = Number(witness.versions("target").at(-1)?.object["data"]?.at);
      return began > before && began <= sentAt;
    };
    await eventually("the leader is paused between two writes", async () => {
      leader.signal("SIGSTOP");
      await pause(1_000);
      if (lastWriteHasArrived()) return true;
      leader.signal("SIGCONT");
      return false;
    });
  }

  cutOff(candidate: Candidate): void {
    this.#cables[this.candidates.indexOf(candidate)]?.disconnect();
  }

  /** Waits for the next leader and checks what must be true after every takeover. */
  async takeover(): Promise<{ tookOverAt: number }> {
    const { identity: old } = this.#old;
    const next = await this.witness.whenLeads((who) => who !== "" && who !== old, 60_000);
    const began = this.witness.term(next)?.began;
    const lastRenewal = this.witness.term(old)?.last;
    if (!began || !lastRenewal) throw new Error("no candidate took over");
    const silence = began.at - lastRenewal.at;
    expect(silence).toBeGreaterThan(periods.leaseDurationMs);
    expect(silence).toBeLessThan(FOLLOWED_MS);
    return { tookOverAt: began.at };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#started[Symbol.asyncDispose]();
  }
}

describeReal("three candidates on a real API server", clusterTools, () => {
  let access: ClusterAccess;
  beforeAll(() => {
    access = sharedCluster();
  });

  // Longer than all waits of a test together, because a test that times out does not stop its processes.
  describe.concurrent("if the holder", { timeout: 330_000 }, () => {
    test("is killed, another candidate takes over in time, and no other process writes in between", async () => {
      await using trial = await Trial.start(access, "killed");
      await trial.leader.kill();
      await trial.takeover();
      expect(trial.witness.holders()).toHaveLength(2);
      expect(trial.witness.strayWrites()).toEqual([]);
    });

    test("is paused for 20 s, it sends nothing after it resumes, and exits", async () => {
      await using trial = await Trial.start(access, "paused");
      const { leader } = trial;
      await trial.pauseLeader();
      const stoppedAt = Date.now();
      await pause(19_000);
      leader.signal("SIGCONT");
      const wokenAt = Date.now();
      await eventually("the old leader exits", () => !leader.running, { timeoutMs: 5_000, everyMs: 20 });
      expect(leader.exitCode).toBe(1);
      expect(leader.log).toContain("LEADERSHIP_LOST");
      expect(
        leader
          .reports()
          .filter(({ at }) => at > wokenAt)
          .map(({ what }) => what),
      ).not.toContain("write");
      expect(leader.reports("lost")).toHaveLength(1);
      expect(leader.reports("write").at(-1)?.at).toBeLessThanOrEqual(stoppedAt);
      await trial.takeover();
      expect(trial.witness.holders()).toHaveLength(2);
      expect(trial.witness.strayWrites()).toEqual([]);
    });

    test("loses its connection, it exits before another candidate takes over, and sends nothing afterwards", async () => {
      await using trial = await Trial.start(access, "severed");
      const { leader } = trial;
      trial.cutOff(leader);
      await eventually("the old leader exits", () => !leader.running, { timeoutMs: 15_000, everyMs: 20 });
      expect(leader.exitCode).toBe(1);
      expect(leader.log).toContain("LEADERSHIP_LOST");
      const { tookOverAt } = await trial.takeover();
      expect(leader.reports().at(-1)?.at).toBeLessThan(tookOverAt);
      expect(trial.witness.holders()).toHaveLength(2);
      expect(trial.witness.strayWrites()).toEqual([]);
    });
  });
});

describeReal("our elector and client-go's", [...clusterTools, "elector"], () => {
  const short = { leaseDurationMs: 6_000, renewDeadlineMs: 4_000, retryPeriodMs: 1_000 };
  /** Two retries with jitter, and a margin for a busy machine. */
  const RETRIES_MS = 2 * 2.2 * short.retryPeriodMs + 1_500;

  /** Stops each candidate while the other one waits. */
  const turns = [
    ["ours", "kill"],
    ["client-go", "stop"],
    ["ours", "stop"],
    ["client-go", "kill"],
  ] as const;

  test("alternate as holders of one lease and never write at the same time", async () => {
    const access = sharedCluster();
    const terms: Terms = { ...short, namespace: await access.namespace("interop"), name: "shared" };
    await using witness = await ElectionWatcher.start(access, terms.namespace, terms.name);
    await using started = new AsyncDisposableStack();
    const everybody: Candidate[] = [];
    const start = (kind: "ours" | "client-go"): Candidate => {
      const identity = `${kind}-${everybody.length}`;
      const made =
        kind === "ours" ? Candidate.ours(access, terms, identity) : Candidate.clientGo(access, terms, identity);
      everybody.push(made);
      return started.use(made);
    };
    let leader = start("ours");
    await witness.whenLeads((who) => who === leader.identity, 30_000);
    const expected = [leader.identity];
    for (const [kind, how] of turns) {
      expect(leader.identity).toMatch(new RegExp(`^${kind}-`));
      const next = start(kind === "ours" ? "client-go" : "ours");
      if (kind === "client-go") await next.whenStarted();
      await pause(3 * short.retryPeriodMs); // until it has read the lease
      await (how === "kill" ? leader.kill() : leader.stop());
      await witness.whenLeads((who) => who === next.identity, 30_000);
      expected.push(...(how === "stop" ? [""] : []), next.identity);
      const last = witness.term(leader.identity)?.last.at ?? 0;
      const silence = (witness.term(next.identity)?.began.at ?? 0) - last;
      if (how === "kill") expect(silence).toBeGreaterThan(short.leaseDurationMs);
      expect(silence).toBeLessThan(RETRIES_MS + (how === "kill" ? short.leaseDurationMs : short.retryPeriodMs));
      leader = next;
    }
    expect(witness.holders()).toEqual(expected);
    expect(witness.strayWrites()).toEqual([]);
    const transitions = witness.versions("lease").map(({ object }) => Number(object["spec"].leaseTransitions));
    expect([...new Set(transitions)]).toEqual([0, 1, 2, 3, 4]);
    for (const { identity } of everybody) expect(witness.writesOf(identity)).toBeGreaterThan(0);
  });
});
