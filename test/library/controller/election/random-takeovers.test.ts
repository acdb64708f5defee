import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Controller, ControllerGroup } from "../../../../src/library/controller/index.ts";
import { KubeClient, resources, subresourceOf } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../../src/testing/index.ts";
import { trials } from "../../../trials.ts";
import { jobFor, type Run, runs } from "../objects.ts";
import { SimulatedProcess } from "../simulated-process.ts";

const { jobs, leases, pods } = resources;
const LEASE = { namespace: "default", name: "runner" };
const API_SERVERS = 3;

/** Something that happens to the leader, its lease or the API servers, and the time until the next step. */
interface Step {
  readonly what:
    | "stop"
    | "kill"
    | "kill and delete lease"
    | "delay Jobs"
    | "delay API server"
    | "lose responses"
    | "nothing";
  readonly ms: number;
  readonly thenMs: number;
}

const histories = fc.array(
  fc.record<Step>({
    what: fc.constantFrom(
      "stop",
      "kill",
      "kill and delete lease",
      "delay Jobs",
      "delay API server",
      "lose responses",
      "nothing",
    ),
    ms: fc.nat({ max: 9_000 }),
    thenMs: fc.oneof(fc.nat({ max: 300 }), fc.nat({ max: 12_000 })),
  }),
  { minLength: 5, maxLength: 15 },
);

/** Two replicas start when there is no lease. The one that creates it is killed before the other one has read it. */
const lostRace: Step[] = [
  { what: "delay Jobs", ms: 9_000, thenMs: 0 },
  { what: "kill and delete lease", ms: 0, thenMs: 0 },
  { what: "nothing", ms: 0, thenMs: 3_500 },
];

/** One of two Managers, whose controller creates one Job for each Run, and removes its pod. Each uses one of the API servers. */
class Replica {
  readonly #process: SimulatedProcess;
  readonly #stop = new AbortController();
  readonly #group: ControllerGroup;
  readonly ended: Promise<void>;
  isAlive = true;

  constructor(cluster: EmbeddedCluster, clock: VirtualClock, nth: number, repeated: string[]) {
    this.#process = new SimulatedProcess(clock, cluster.transport({ replica: nth % API_SERVERS }), () => {});
    const controller = new Controller<Run>("runner", {
      for: runs,
      owns: [jobs, pods],
      async reconcile({ object: run, cached, write }) {
        if (cached(jobs).ownedBy(run).length === 0) await write.create(jobs, jobFor(run));
        const { name, namespace } = run.metadata;
        if (!cached(pods).get(run.metadata)) return;
        if (!cluster.objects.get(pods, run.metadata)) repeated.push(name);
        if (name.endsWith("0") || name.endsWith("5"))
          await write.deleteCollection(pods, { namespace, fieldSelector: `metadata.name=${name}` });
        else await write.create(subresourceOf(pods, "eviction"), { metadata: { name } });
      },
    });
    this.#group = new ControllerGroup({
      controllers: [controller],
      leaderElection: { lease: LEASE, identity: `replica-${nth}` },
    });
    const env = { clock: this.#process, random: () => 0.5 };
    const client = new KubeClient({ transport: this.#process, env });
    this.ended = this.#group.run({ signal: this.#stop.signal, client, env }).catch(() => {}); // a lost lease
  }

  get isLeader(): boolean {
    return this.isAlive && this.#group.status().state === "running";
  }

  /** Finishes its reconciles and releases the lease. */
  stop(): void {
    this.isAlive = false;
    this.#process.resume();
    this.#stop.abort();
  }

  kill(): void {
    this.isAlive = false;
    this.#process.network = "refuse connections";
    this.#process.pause();
  }
}

function disturb(cluster: EmbeddedCluster, replicas: readonly Replica[], { what, ms }: Step, nth: number): void {
  const leader = replicas.find(({ isLeader }) => isLeader);
  if (what === "stop") leader?.stop();
  else if (what.startsWith("kill")) {
    leader?.kill();
    if (leader && what === "kill and delete lease") cluster.objects.delete(leases, LEASE);
  } else if (what === "delay Jobs") for (const type of [jobs, pods]) cluster.faults.delay(type, ms);
  else if (what === "delay API server") for (const server of cluster.replicas) server.lagMs = (ms * nth) % 2_500;
  else if (what === "lose responses")
    cluster.faults.loseAnswers({
      match: { verb: ["create", "deletecollection"], resource: ms % 2 ? "jobs" : "pods" },
      times: 1,
    });
}

/** Returns the number of Jobs of each Run. */
async function play(steps: readonly Step[]): Promise<number[]> {
  const clock = new VirtualClock();
  await using cluster = await EmbeddedCluster.start({ clock, replicas: API_SERVERS });
  cluster.register({ ...runs, subresources: ["status"] });
  const replicas: Replica[] = [];
  const created: Run[] = [];
  /** The Runs whose pod was removed a second time. */
  const repeated: string[] = [];
  for (const [nth, step] of steps.entries()) {
    while (replicas.filter(({ isAlive }) => isAlive).length < 2) {
      replicas.push(new Replica(cluster, clock, replicas.length, repeated));
    }
    const metadata = { name: `run-${nth}`, namespace: "shop" };
    cluster.objects.create(pods, { metadata, spec: { containers: [{ name: "main", image: "main" }] } });
    created.push(cluster.objects.create(runs, { metadata, spec: { approved: true } }));
    await cluster.settle({ advance: step.thenMs });
    disturb(cluster, replicas, step, nth);
  }
  for (const type of [jobs, pods]) cluster.faults.delay(type, 0);
  for (const server of cluster.replicas) server.lagMs = 0;
  await cluster.settle({ advance: 120_000 });
  const owners = cluster.objects.list(jobs).map(({ metadata }) => metadata.ownerReferences?.[0]?.uid);
  for (const replica of replicas) replica.stop();
  await cluster.settle({ advance: 60_000 });
  await Promise.all(replicas.map(({ ended }) => ended));
  expect(repeated).toEqual([]);
  return created.map(({ metadata }) => owners.filter((uid) => uid === metadata.uid).length);
}

test("whatever happens during a takeover, the new leader does not repeat the writes of the previous one", async () => {
  const runs = fc.property(histories, async (steps) => {
    expect(await play(steps)).toEqual(steps.map(() => 1));
  });
  await fc.assert(runs, { numRuns: trials({ quick: 10, full: 300 }), examples: [[lostRace]] });
}, 120_000);
