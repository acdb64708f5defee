import * as fc from "fast-check";
import { expect, test } from "vitest";
import { seededRandom } from "../../src/library/base/index.ts";
import { resources } from "stalewatch";
import { isFinishedJob } from "stalewatch/patterns";
import type { RequestMatch } from "stalewatch/testing";
import { BLOCK_MOVE, type TerraformRun, terraformRuns } from "../../examples/job-runner/terraform-run.ts";
import { trials } from "../trials.ts";
import { type ProcessOptions, RunnerProcess } from "./runner-process.ts";
import { NAMESPACE, Infrastructure } from "./infrastructure.ts";

const { jobs } = resources;
const CACHED = { runs: terraformRuns, jobs };

/** Requests that can fail. */
const CALLS = {
  "create Job": { verb: "create", resource: "jobs" },
  "annotate run": { verb: "patch", resource: "terraformruns" },
  "write status": { verb: "patch", resource: "terraformruns", subresource: "status" },
  "acquire lease": { verb: ["create", "patch"], resource: "leases", namespace: NAMESPACE },
  read: { verb: ["get", "list"] },
  anything: {},
} as const satisfies Record<string, RequestMatch>;

type CallName = keyof typeof CALLS;

/** One step of a story. Kills, stops and pauses happen after `afterWrites` more writes of the reconciling process. */
type Step =
  | { readonly do: "wait"; readonly ms: number }
  | { readonly do: "change" | "touch" | "pause" | "resume" | "approve" | "delete" | "dropJob"; readonly run: number }
  | { readonly do: "delay"; readonly resource: keyof typeof CACHED; readonly ms: number }
  | { readonly do: "kill" | "stop"; readonly afterWrites: number }
  | { readonly do: "pauseProcess"; readonly afterWrites: number; readonly ms: number }
  | { readonly do: "refuse"; readonly call: CallName; readonly status: number; readonly times: number }
  | { readonly do: "lose" | "slow"; readonly call: CallName; readonly times: number };

interface RunOptions {
  readonly spec: Partial<TerraformRun["spec"]>;
  readonly owned: boolean;
}

interface Story {
  readonly runs: readonly RunOptions[];
  readonly steps: readonly Step[];
  /** Runs two processes with leader election instead of one. */
  readonly leaderElection: boolean;
  readonly gateOff: boolean;
  readonly seed: number;
}

const runOptions: fc.Arbitrary<RunOptions> = fc.record({
  spec: fc.record(
    {
      cluster: fc.constant("shared"),
      approval: fc.constantFrom("Automatic", "Manual"),
      health: fc.constant({ intervalSeconds: 120 }),
    },
    { requiredKeys: [] },
  ),
  owned: fc.constantFrom(true, true, true, false),
});

const LONGEST_PAUSE_MS = 100_000;
const afterWrites = fc.nat(6);
const call = fc.constantFrom(...(Object.keys(CALLS) as CallName[]));
const times = fc.integer({ min: 1, max: 3 });

const userActions = fc.constantFrom("change", "touch", "pause", "resume", "approve", "delete", "dropJob");
const steps: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: record("wait", { ms: fc.constantFrom(0, 60, 700, 2_500, 8_000, 45_000) }) },
  { weight: 6, arbitrary: userActions.chain((what) => record(what, { run: fc.nat(2) })) },
  {
    weight: 4,
    arbitrary: record("delay", {
      resource: fc.constantFrom("runs", "jobs", "jobs"),
      ms: fc.constantFrom(0, 300, 4_000, 30_000),
    }),
  },
  { weight: 4, arbitrary: fc.constantFrom("kill", "stop").chain((what) => record(what, { afterWrites })) },
  {
    weight: 2,
    arbitrary: record("pauseProcess", { afterWrites, ms: fc.constantFrom(5_000, 25_000, LONGEST_PAUSE_MS) }),
  },
  { weight: 3, arbitrary: record("refuse", { call, status: fc.constantFrom(409, 429, 500, 503), times }) },
  { weight: 3, arbitrary: record("lose", { call, times }) },
  { weight: 1, arbitrary: record("slow", { call, times }) },
) as fc.Arbitrary<Step>;

function record<D extends string, F>(
  what: D,
  fields: { [K in keyof F]: fc.Arbitrary<F[K]> },
): fc.Arbitrary<F & { do: D }> {
  return fc.record({ do: fc.constant(what), ...fields }) as unknown as fc.Arbitrary<F & { do: D }>;
}

const stories: fc.Arbitrary<Story> = fc.record({
  runs: fc.array(runOptions, { minLength: 1, maxLength: 3 }),
  steps: fc.array(steps, { minLength: 1, maxLength: 14 }),
  leaderElection: fc.boolean(),
  gateOff: fc.boolean(),
  seed: fc.nat(),
});

/** Restarts processes, as a Deployment does. */
class Deployment {
  readonly #infra: Infrastructure;
  readonly #options: ProcessOptions;
  readonly #replicas: RunnerProcess[] = [];
  #seed: number;
  #isScaledDown = false;

  constructor(infra: Infrastructure, { leaderElection, gateOff, seed }: Story) {
    this.#infra = infra;
    this.#seed = seed;
    this.#options = { ...(leaderElection && { leaderElection }), ...(gateOff && { gateOff }) };
    for (let nth = 0; nth < (leaderElection ? 2 : 1); nth += 1) this.#start(nth);
  }

  /** The process that reconciles, or else the first one. */
  get active(): RunnerProcess | undefined {
    return this.#replicas.find(({ isReconciling }) => isReconciling) ?? this.#replicas[0];
  }

  async scaleDown(): Promise<void> {
    this.#isScaledDown = true;
    let isEnded = false;
    const ended = Promise.all(this.#replicas.map((replica) => replica.stop())).finally(() => (isEnded = true));
    // This may take long, because the last write may pause a process.
    await until(this.#infra, () => isEnded);
    await ended;
  }

  #start(nth: number): void {
    if (this.#isScaledDown) return;
    const seed = (this.#seed += 1);
    const process = new RunnerProcess(this.#infra, { ...this.#options, seed });
    this.#replicas[nth] = process;
    void process.ended.then(() => {
      this.#infra.clock.setTimer(() => this.#start(nth), 1_000);
    });
  }
}

/** Plays one story, then deletes all runs and waits until nothing is left. */
async function follow(story: Story): Promise<void> {
  const infra = await Infrastructure.start();
  const { clock, cluster } = infra;
  const random = seededRandom(story.seed);
  infra.outcome = () => ({
    end: random() < 0.25 ? "fails" : "succeeds",
    afterMs: [400, 2_000, 9_000][Math.floor(random() * 3)] ?? 0,
  });
  story.runs.forEach(({ spec, owned }, nth) => infra.create(`r${nth}`, spec, { owned }));
  const deployment = new Deployment(infra, story);
  const faults: { stop(): void }[] = [];
  for (const step of story.steps) {
    await play(step, { infra, deployment, faults });
    expect(infra.violations).toEqual([]);
  }

  for (const fault of faults) fault.stop();
  for (const resource of Object.values(CACHED)) cluster.faults.delay(resource, 0);
  infra.outcome = () => ({ end: "succeeds", afterMs: 2_000 });
  const names = story.runs.map((_, nth) => `r${nth}`);
  for (const name of names) {
    infra.change(name, { spec: { paused: false } });
    if (!infra.run(name)?.metadata.ownerReferences?.length) infra.adopt(name);
    infra.approve(name);
  }
  await until(infra, () =>
    infra.runs().every((run) => run.metadata.deletionTimestamp === undefined && isIdle(infra, run)),
  );
  for (const name of names) infra.delete(name);
  await until(infra, () => infra.runs().length === 0);
  expect(infra.violations).toEqual([]);
  expect(infra.jobs().filter((job) => !isFinishedJob(job))).toEqual([]);
  expect(names.filter((name) => infra.hasState(name))).toEqual([]);
  await until(infra, () => Object.keys(infra.holders()).length === 0);
  await deployment.scaleDown();
  await infra.advance(LONGEST_PAUSE_MS);
  await infra[Symbol.asyncDispose]();
  expect(clock.waitingTimers, "no timers are left").toBe(0);
}

/** Whether a run is up to date and has no marks of a running Job. */
function isIdle(infra: Infrastructure, { metadata, status }: TerraformRun): boolean {
  const isMarked = metadata.annotations?.[BLOCK_MOVE] !== undefined;
  return !isMarked && !status?.activeJob && infra.reason(metadata.name) === "UpToDate";
}

/** Advances the time until `done` returns true. */
async function until(infra: Infrastructure, done: () => boolean): Promise<void> {
  for (let waitedMs = 0; !done(); waitedMs += 5_000) {
    if (waitedMs > 3_600_000) throw new Error(`timed out after one hour:\n${infra.describe()}`);
    await infra.advance(5_000);
  }
}

interface Stage {
  readonly infra: Infrastructure;
  readonly deployment: Deployment;
  readonly faults: { stop(): void }[];
}

async function play(step: Step, { infra, deployment, faults }: Stage): Promise<void> {
  const { cluster, clock } = infra;
  const process = deployment.active;
  switch (step.do) {
    case "wait":
      return infra.advance(step.ms);
    case "delay":
      return cluster.faults.delay(CACHED[step.resource], step.ms);
    case "kill":
      return afterWritesOf(process, step.afterWrites, (process) => void process.kill());
    case "stop":
      return afterWritesOf(process, step.afterWrites, (process) => void process.stop());
    case "pauseProcess":
      return afterWritesOf(process, step.afterWrites, ({ transport }) => {
        transport.pause();
        clock.setTimer(() => transport.resume(), step.ms);
      });
    case "refuse": {
      const { status, times } = step;
      return void faults.push(cluster.faults.failRequests({ match: CALLS[step.call], status, times }));
    }
    case "lose":
      return void faults.push(cluster.faults.loseAnswers({ match: CALLS[step.call], times: step.times }));
    case "slow":
      return void faults.push(cluster.faults.slowRequests({ match: CALLS[step.call], ms: 3_000, times: step.times }));
    default:
      return changeRun(infra, step.do, `r${step.run}`, clock.monotonic());
  }
}

/** Calls `action` immediately, or between two writes of the process. */
function afterWritesOf(
  process: RunnerProcess | undefined,
  afterWrites: number,
  action: (process: RunnerProcess) => void,
): void {
  if (!process) return;
  if (afterWrites === 0) action(process);
  else process.transport.afterWrites(afterWrites, () => action(process));
}

/** Changes a run as a user does. */
function changeRun(infra: Infrastructure, what: string, name: string, now: number): void {
  const { objects } = infra.cluster;
  if (what === "delete") return infra.delete(name);
  if (what === "approve") return infra.approve(name);
  if (what === "touch") return infra.change(name, { metadata: { labels: { touched: `at-${now}` } } });
  if (what === "change") return infra.change(name, { spec: { variables: { size: String(now) } } });
  if (what === "dropJob") return infra.active(name).forEach(({ metadata }) => objects.delete(jobs, metadata));
  return infra.change(name, { spec: { paused: what === "pause" } });
}

test("random crashes, faults and stale caches never lead to concurrent Jobs, and everything is destroyed in the end", async () => {
  await fc.assert(fc.property(stories, follow), {
    numRuns: trials({ quick: 10, full: 500 }),
  });
});
