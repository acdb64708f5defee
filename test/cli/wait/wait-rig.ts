import { afterEach, beforeEach } from "vitest";
import { waitAround, type WrappedCommand } from "../../../src/cli/wait/command/around.ts";
import type { Child } from "../../../src/cli/wait/command/child.ts";
import type { WaitRequest } from "../../../src/cli/wait/request.ts";
// `wait` loads these on demand, which must not take any time on a virtual clock.
import "../../../src/cli/wait/diagnosis.ts";
import "../../../src/cli/wait/logs.ts";
import "../../../src/cli/wait/report.ts";
import "../../../src/cli/wait/triage.ts";
import { waitForJobs } from "../../../src/cli/wait/wait.ts";
import { type Clock, resolveEnv, seededRandom, type Transport } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addJob, addPod } from "../../jobs/rig.ts";
import { memoryTerminal } from "../memory-terminal.ts";

export const SECOND = 1_000;
export const MINUTE = 60_000;

export let cluster: EmbeddedCluster;

export function now(): string {
  return new Date(cluster.clock.now()).toISOString().replace(/\.\d+Z$/, "Z");
}

export function finish(name: string, type: "Complete" | "Failed"): void {
  const reason = type === "Failed" ? "BackoffLimitExceeded" : "CompletionsReached";
  const conditions = [{ type, status: "True", reason, lastTransitionTime: now() }];
  cluster.objects.patch(resources.jobs, `default/${name}`, { status: { conditions } });
}

export function remove(name: string): void {
  cluster.objects.delete(resources.jobs, `default/${name}`);
}

/** A Job whose only container has this state. */
export function jobWith(name: string, state: object, { phase = "Pending", spec = {}, metadata = {} } = {}): void {
  const { uid } = addJob(cluster, name, { metadata, spec, status: { startTime: now(), active: 1 } });
  const containerStatuses = [{ name: "main", image: "registry.example/a:1", state }];
  addPod(cluster, name, uid, { spec: { nodeName: "worker" }, status: { phase, startTime: now(), containerStatuses } });
}

export function runningJob(name: string, more: { spec?: object; metadata?: object } = {}): void {
  jobWith(name, { running: { startedAt: now() } }, { phase: "Running", ...more });
}

export function failPod(job: string): void {
  const containerStatuses = [
    { name: "main", state: { terminated: { exitCode: 3, reason: "Error", finishedAt: now() } } },
  ];
  cluster.objects.patch(resources.pods, `default/${job}-x`, { status: { phase: "Failed", containerStatuses } });
}

export const pull = (message: string) => () => jobWith("a", { waiting: { reason: "ErrImagePull", message } });

const stops: AbortController[] = [];

/** Gives each test of the suite a new cluster. */
export function useCluster(options: { http?: boolean } = {}): void {
  beforeEach(async () => {
    cluster = await EmbeddedCluster.start(options);
  });
  afterEach(async () => {
    const started = stops.splice(0);
    for (const stop of started) stop.abort();
    if (started.length > 0) await cluster.settle({ advance: SECOND });
    await cluster[Symbol.asyncDispose]();
  });
}

/** Resolves after the first look. */
export async function start(
  request: Partial<WaitRequest> = {},
  transport: Transport = cluster.transport(),
  child?: Child,
  command: Partial<WrappedCommand> = {},
  { seed = 1, aheadMs = 0 } = {},
) {
  const [terminal, stop] = [memoryTerminal(), new AbortController()];
  stops.push(stop);
  let result: number | string = "waiting";
  const defaults = {
    namespace: "default",
    names: ["a"],
    requestTimeoutMs: 30 * SECOND,
    failFast: false,
    logs: false,
  };
  const base = cluster.clock;
  const clock: Clock = {
    now: () => base.now() + aheadMs,
    monotonic: () => base.monotonic(),
    setTimer: (...timer) => base.setTimer(...timer),
  };
  const env = resolveEnv({ clock, random: seededRandom(seed) });
  const context = { cluster: { server: "embedded", transport }, terminal, signal: stop.signal, env };
  const waiting = child
    ? waitAround({ ...command, start: () => Promise.resolve(child) }, { ...defaults, names: [], ...request }, context)
    : waitForJobs({ ...defaults, ...request }, context);
  waiting.then(
    (code) => (result = code),
    (error: unknown) => (result = String(error)),
  );
  await cluster.settle({ advance: SECOND });
  return {
    out: () => terminal.stdout(),
    err: () => terminal.stderr(),
    steps: () => Array.from(terminal.stdout().matchAll(/^\d\S* +job\/(.*)$/gm), ([, step]) => step),
    /** The exit code, or "waiting". */
    async after(ms: number) {
      await cluster.settle({ advance: ms });
      return result;
    },
  };
}
