import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { ExchangeRequest } from "../../../../src/library/base/index.ts";
import {
  Controller,
  LeadershipLostError,
  ControllerGroup,
  type ControllerGroupOptions,
  type ReconcileContext,
} from "../../../../src/library/controller/index.ts";
import { KubeClient, resources } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../../src/testing/index.ts";
import { type Run, runs } from "../objects.ts";
import { RecordingMeter } from "../recording.ts";
import { SimulatedProcess } from "../simulated-process.ts";

const { events, leases } = resources;
const LEASE = { namespace: "default", name: "runner" };
/** A new leader relists caches without events after this time. */
const CATCH_UP_MS = 500;

let clock: VirtualClock;
let cluster: EmbeddedCluster;
let replicas: Replica[];
beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await EmbeddedCluster.start({ clock });
  cluster.register({ ...runs, subresources: ["status"] });
  replicas = [];
});
afterEach(async () => {
  for (const replica of replicas) replica.stop();
  await advance(60_000);
  await cluster[Symbol.asyncDispose]();
});

const advance = (ms: number): Promise<void> => cluster.settle({ advance: ms });
const holder = (): string | undefined => cluster.objects.get(leases, LEASE)?.spec.holderIdentity;

function createRun(name: string): void {
  cluster.objects.create(runs, { metadata: { name, namespace: "shop" }, spec: { approved: true } });
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => signal.addEventListener("abort", () => resolve()));
}

interface ReplicaOptions extends Partial<ControllerGroupOptions> {
  reconcile?: (context: ReconcileContext<Run>) => Promise<void>;
}

/** A Manager with one controller in its own simulated process. By default, its reconciles write its identity to the status. */
class Replica {
  readonly process: SimulatedProcess;
  readonly manager: ControllerGroup;
  readonly meter = new RecordingMeter();
  readonly requests: ExchangeRequest[] = [];
  readonly reconciles: string[] = [];
  readonly lines: { message: string; fields: object }[] = [];
  /** Resolves with the error of `Manager.run`, if any. */
  readonly ended: Promise<unknown>;
  hasEnded = false;
  readonly #stop = new AbortController();

  constructor(identity: string, { reconcile, ...options }: ReplicaOptions = {}) {
    this.process = new SimulatedProcess(clock, cluster.transport(), (request) => void this.requests.push(request));
    const note = (message: string, fields: object = {}): void => void this.lines.push({ message, fields });
    const log = { debug: note, info: note, warn: note, error: note };
    const env = { clock: this.process, random: () => 0.5, meter: this.meter, log };
    const controller = new Controller<Run>("runner", {
      for: runs,
      reconcile: async (context) => {
        this.reconciles.push(`${context.key} ${context.object.status?.phase ?? ""}`.trim());
        await (reconcile ?? (({ object, write }) => write.patchStatus(object, { phase: `by ${identity}` })))(context);
      },
    });
    this.manager = new ControllerGroup({
      controllers: [controller],
      leaderElection: { lease: LEASE, identity },
      syncPeriod: 0,
      ...options,
    });
    this.ended = this.manager
      .run({
        signal: this.#stop.signal,
        client: new KubeClient({ transport: this.process, env }),
        electionClient: new KubeClient({ transport: this.process, env, pool: "election" }),
        env,
      })
      .then(
        () => undefined,
        (error: unknown) => error,
      )
      .finally(() => {
        this.hasEnded = true;
      });
    replicas.push(this);
  }

  stop(): void {
    this.#stop.abort();
    this.process.resume();
    this.process.network = "ok";
  }

  get state(): string {
    return this.manager.status().state;
  }

  writes(): number {
    return this.requests.filter(({ method, path }) => method === "PATCH" && path.includes("/runs/")).length;
  }
}

describe("of two Managers with the same lease", () => {
  test("one reconciles, and the other one has synced caches, an empty queue, and takes over", async () => {
    for (const name of ["one", "two"]) createRun(name);
    const first = new Replica("a");
    await advance(0);
    const second = new Replica("b");
    await advance(30_000);
    expect([first.state, second.state]).toEqual(["running", "standby"]);
    expect(first.reconciles.length).toBeGreaterThanOrEqual(2);
    expect(second.reconciles).toEqual([]);
    expect(second.manager.status()).toMatchObject({
      caches: [{ objects: 2, synced: true }],
      controllers: [{ queue: { depth: {} } }],
    });
    expect(second.meter.total("workqueue_depth")).toBe(0);
    expect([first, second].map(({ meter }) => meter.total("leader_election_master_status"))).toEqual([1, 0]);
    first.stop();
    await advance(4_400);
    expect(await first.ended).toBeUndefined();
    expect(holder()).toBe("b");
    await advance(CATCH_UP_MS);
    expect(second.state).toBe("running");
    expect(second.reconciles.filter((line) => line.endsWith("by a"))).toEqual(["shop/one by a", "shop/two by a"]);
  });

  test.each([
    ["has stopped", (first: Replica) => first.stop(), 4_400],
    ["was killed", (first: Replica) => first.process.pause(), 24_000],
  ])("the second one starts when its caches contain the writes of the first one, which %s", async (_, end, ms) => {
    createRun("one");
    const first = new Replica("a");
    await advance(0);
    const second = new Replica("b");
    await advance(10_000);
    cluster.faults.delay(runs, ms + 3_600);
    cluster.objects.patch(runs, "shop/one", { status: { phase: "late" } });
    end(first);
    await advance(ms);
    expect(holder()).toBe("b");
    expect(second.state).toBe("catching-up");
    await advance(15_000);
    expect(second.reconciles[0]).toBe("shop/one late");
  });

  test("the second one does not run for election before its caches have synced", async () => {
    createRun("one");
    const first = new Replica("a");
    await advance(0);
    const allow = cluster.forbid({ resource: "runs" });
    const second = new Replica("b");
    first.stop();
    await advance(20_000);
    expect([second.state, holder()]).toEqual(["syncing", ""]);
    allow();
    await advance(60_000);
    expect([second.state, holder()]).toEqual(["running", "b"]);
  });

  test("the standby can stop without touching the lease", async () => {
    const first = new Replica("a");
    await advance(0);
    const second = new Replica("b");
    await advance(10_000);
    second.stop();
    await advance(0);
    expect(await second.ended).toBeUndefined();
    expect(holder()).toBe("a");
    expect(first.state).toBe("running");
  });

  test("the first one keeps the lease until its last reconcile has ended", async () => {
    createRun("one");
    const { promise: held, resolve: release } = Promise.withResolvers<void>();
    const reconcile = async ({ object, write }: ReconcileContext<Run>): Promise<void> => {
      await held;
      await write.patchStatus(object, { phase: "finished" });
    };
    const first = new Replica("a", { reconcile });
    await advance(CATCH_UP_MS);
    const second = new Replica("b");
    first.stop();
    await advance(25_000);
    expect([first.state, second.state, holder()]).toEqual(["draining", "standby", "a"]);
    release();
    await advance(4_400);
    expect(await first.ended).toBeUndefined();
    expect(holder()).toBe("b");
    await advance(CATCH_UP_MS);
    expect(second.reconciles[0]).toBe("shop/one finished");
  });

  test("each records Events about the lease, as client-go does", async () => {
    const first = new Replica("a");
    await advance(1_000);
    first.stop();
    await advance(0);
    const recorded = cluster.objects.list(events).filter(({ reason }) => reason === "LeaderElection");
    expect(recorded.map(({ message }) => message)).toEqual(["a became leader", "a stopped leading"]);
    expect(recorded[0]).toMatchObject({ type: "Normal", involvedObject: { kind: "Lease", ...LEASE } });
  });
});

describe("a Manager that loses its lease", () => {
  test("aborts reconciles, rejects their writes, and then rejects", async () => {
    createRun("one");
    const seen: unknown[] = [];
    const reconcile = async ({ object, write, signal }: ReconcileContext<Run>): Promise<void> => {
      await aborted(signal);
      seen.push(signal.reason);
      await write.patchStatus(object, { phase: "late" }).catch((error: unknown) => seen.push(error));
    };
    const first = new Replica("a", { reconcile });
    await advance(6_500); // The last renewal was 500 ms ago.
    first.process.network = "drop requests";
    await advance(9_499);
    expect(seen).toEqual([]);
    await advance(1);
    expect(seen).toEqual([expect.any(LeadershipLostError), expect.objectContaining({ code: "RECONCILE_ENDED" })]);
    expect(await first.ended).toBe(seen[0]);
    expect(first.state).toBe("stopped");
    expect(first.writes()).toBe(0);
  });

  test("does so during shutdown, too", async () => {
    createRun("one");
    const first = new Replica("a", { reconcile: ({ signal }) => aborted(signal) });
    await advance(CATCH_UP_MS);
    first.stop();
    first.process.network = "drop requests";
    await advance(10_000);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
  });

  test("does not wait for a reconcile that ignores its signal, and names it", async () => {
    createRun("one");
    const first = new Replica("a", { reconcile: () => new Promise(() => {}) });
    await advance(6_000);
    first.process.network = "refuse connections";
    await advance(10_000);
    expect(first.hasEnded).toBe(false);
    await advance(2_000);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
    expect(first.lines).toContainEqual({
      message: "Former leader failed",
      fields: {
        error: expect.stringContaining("still running 2s after the lease was lost: runner (shop/one)") as string,
      },
    });
  });

  test.each([
    ["after a suspend of 20 s", 20_000, "NOT_LEADER", 0],
    ["unless there was none", 0, undefined, 1],
  ])("sends no write %s", async (_what, ms, code, writes) => {
    createRun("one");
    const errors: unknown[] = [];
    const replica = new Replica("a", {
      reconcile: async ({ object, write }) => {
        replica.process.shiftWall(ms);
        await write.patchStatus(object, { phase: "now" }).catch((error: { code: string }) => errors.push(error.code));
      },
    });
    await advance(CATCH_UP_MS);
    expect(errors).toEqual(code === undefined ? [] : [code]);
    expect(replica.writes() > 0).toBe(writes > 0);
  });

  test("sends no write that had to wait too long", async () => {
    createRun("one");
    cluster.faults.failRequests({ match: { resource: "runs", verb: "patch" }, status: 429, retryAfter: 5 });
    const first = new Replica("a");
    await advance(0);
    expect(first.writes()).toBe(1);
    first.process.pause();
    await advance(20_000);
    first.process.resume();
    await advance(5_000);
    expect(first.writes()).toBe(1);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
    expect(cluster.objects.get(runs, "shop/one")?.status).toBeUndefined();
  });
});

test("invalid periods are rejected", async () => {
  const replica = new Replica("a", { leaderElection: { lease: LEASE, leaseDurationMs: 5_000 } });
  expect(await replica.ended).toMatchObject({ code: "BAD_ELECTION_PERIODS" });
});
