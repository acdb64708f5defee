import { setTimeout } from "node:timers/promises";
import { pause } from "./daemon.ts";
import type { ClusterAccess } from "./cluster-access.ts";
import type { Json } from "./raw-client.ts";

/** The next step of a pod with one container: report a state, including a crash with restart, report that no node fits, or wait. */
export type PodStep =
  | "running"
  | "succeeded"
  | "failed"
  | "crashed"
  | Waiting
  | { unplaced: string }
  | { seconds: number };

interface Waiting {
  waiting: string;
  message?: string;
}

export interface KubeletOptions {
  namespace: string;
  /** Returns the steps of a pod. Without any, the pod stays as it is, and gets a plan again when it changes. */
  plan: (pod: Json) => readonly PodStep[];
}

const nodeName = "test-node";

/**
 * Simulates the scheduler and the kubelet for one namespace: binds each pod, reports its steps, and confirms deletion. Continues after an
 * outage of the API server. `stop` waits for the steps in progress and rejects if the API server rejected one.
 *
 * Use it only for more pods than one node runs, or with a control plane that the test breaks. It writes no Events. A test of what pods do
 * belongs in test/real/node, and long/node/simulated-kubelet.test.ts compares these states with real ones.
 */
export class Kubelet implements AsyncDisposable {
  readonly #access: ClusterAccess;
  readonly #options: KubeletOptions;
  readonly #stopping = new AbortController();
  readonly #seen = new Set<string>();
  readonly #running: Promise<void>;
  #refusal: unknown;

  constructor(access: ClusterAccess, options: KubeletOptions) {
    this.#access = access;
    this.#options = options;
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
    if (this.#refusal !== undefined) throw this.#refusal;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    const working = new Set<Promise<void>>();
    // Without a resourceVersion, a watch begins with the existing pods.
    const path = `/api/v1/namespaces/${this.#options.namespace}/pods?watch=true`;
    while (!signal.aborted) {
      try {
        for await (const { type, object } of this.#access.raw.lines(path, signal)) {
          if (type !== "ADDED" && type !== "MODIFIED") continue;
          const work = this.#evaluate(object).finally(() => working.delete(work));
          working.add(work);
        }
      } catch {
        await pause(200); // the API server is unavailable or the test has ended: the loop condition decides
      }
    }
    await Promise.all(working);
  }

  async #evaluate(pod: Json): Promise<void> {
    const deleting = pod.metadata.deletionTimestamp !== undefined;
    const seen = `${pod.metadata.uid} ${deleting ? "deleting" : "plan"}`;
    if (this.#seen.has(seen)) return;
    const calls = deleting ? [...this.#termination(pod), this.#removal(pod)] : this.#calls(pod);
    if (calls.length > 0) this.#seen.add(seen);
    // A deletion ends the plan. The API server would refuse to start a container that has terminated.
    const isObsolete = (): boolean => !deleting && this.#seen.has(`${pod.metadata.uid} deleting`);
    for (const call of calls) {
      if (!(await this.#patiently(call, isObsolete))) return;
    }
  }

  #calls(pod: Json): Call[] {
    const { raw } = this.#access;
    const steps = this.#options.plan(pod);
    const path = podPath(pod);
    const binding = {
      apiVersion: "v1",
      kind: "Binding",
      metadata: { name: pod.metadata.name },
      target: { apiVersion: "v1", kind: "Node", name: nodeName },
    };
    const bind = (): Promise<unknown> => raw.post(`${path}/binding`, binding);
    const calls: Call[] = [];
    let startTime: string | undefined;
    let crashes = 0;
    let placed = pod["spec"].nodeName !== undefined;
    for (const step of steps) {
      if (typeof step === "object" && "seconds" in step) {
        calls.push(() => setTimeout(step.seconds * 1_000, undefined, { signal: this.#stopping.signal }));
        continue;
      }
      const unplaced = typeof step === "object" && "unplaced" in step;
      if (!placed && !unplaced) calls.push(bind);
      placed ||= !unplaced;
      if (step === "crashed") crashes += 1;
      const restartCount = crashes;
      calls.push(() => {
        if (unplaced) return raw.patch(`${path}/status`, { status: unplacedStatus(step.unplaced) });
        const status = podStatus(pod, step, { startTime: (startTime ??= timestamp()), restartCount });
        return raw.patch(`${path}/status`, { status });
      });
    }
    return calls;
  }

  /** A kubelet reports the end of a pod's container before it confirms the deletion. */
  #termination(pod: Json): Call[] {
    const { phase, containerStatuses } = pod["status"];
    const [container] = containerStatuses ?? [];
    if (!container || phase === "Succeeded" || phase === "Failed") return [];
    const now = timestamp();
    const end = container.state.running
      ? { exitCode: 143, reason: "Error", startedAt: container.state.running.startedAt, finishedAt: now }
      : { exitCode: 137, reason: "ContainerStatusUnknown" };
    const conditions = [{ type: "Ready", status: "False", lastTransitionTime: now }];
    const ended = { ...container, ready: false, state: { terminated: end } };
    const patch = { status: { phase: "Failed", conditions, containerStatuses: [ended] } };
    return [() => this.#access.raw.patch(`${podPath(pod)}/status`, patch, "strategic-merge")];
  }

  #removal(pod: Json): Call {
    const preconditions = { uid: pod.metadata.uid };
    return () => this.#access.raw.delete(podPath(pod), { gracePeriodSeconds: 0, preconditions });
  }

  /**
   * Retries until the API server is available. Returns false if nothing is left to do: the pod is gone, the request was rejected or is
   * obsolete, or the test has ended.
   */
  async #patiently(call: Call, isObsolete: () => boolean): Promise<boolean> {
    while (!isObsolete()) {
      try {
        await call();
        return true;
      } catch (thrown) {
        const refused = /: 4(?!29)\d\d /.exec(String(thrown))?.[0];
        if (refused === ": 409 ") return true; // already bound
        if (refused === ": 404 " || isObsolete()) return false;
        if (refused !== undefined) this.#refusal ??= thrown;
        if (refused !== undefined || this.#stopping.signal.aborted) return false;
        await pause(200);
      }
    }
    return false;
  }
}

function podPath({ metadata }: Json): string {
  return `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;
}

type Call = () => Promise<unknown>;

/** The previous state of the container. */
interface Past {
  readonly startTime: string;
  readonly restartCount: number;
}

function unplacedStatus(message: string): object {
  const condition = { type: "PodScheduled", status: "False", reason: "Unschedulable", message };
  return { conditions: [{ ...condition, lastTransitionTime: timestamp() }] };
}

type State = Exclude<PodStep, { unplaced: string } | { seconds: number }>;

function podStatus(pod: Json, step: State, { startTime, restartCount }: Past): object {
  const now = timestamp();
  const phases = { running: "Running", succeeded: "Succeeded", failed: "Failed", crashed: "Running" } as const;
  const container = pod["spec"].containers[0] as { name: string; image: string };
  const status = {
    name: container.name,
    image: container.image,
    imageID: "",
    restartCount,
    ready: step === "running",
    ...(restartCount > 0 ? { lastState: terminated(1, now) } : {}),
  };
  const conditions = [
    { type: "PodScheduled", status: "True", lastTransitionTime: now },
    { type: "Ready", status: step === "running" ? "True" : "False", lastTransitionTime: now },
  ];
  return {
    phase: typeof step === "string" ? phases[step] : "Pending",
    startTime,
    conditions,
    containerStatuses: [{ ...status, state: containerState(step, now) }],
  };
}

function containerState(step: State, now: string): object {
  if (step === "crashed") return { waiting: { reason: "CrashLoopBackOff", message: "back-off" } };
  if (typeof step !== "string") return { waiting: { reason: step.waiting, message: step.message ?? "" } };
  if (step === "running") return { running: { startedAt: now } };
  return terminated(step === "succeeded" ? 0 : 1, now);
}

function terminated(exitCode: number, now: string): object {
  const reason = exitCode === 0 ? "Completed" : "Error";
  return { terminated: { exitCode, reason, startedAt: now, finishedAt: now } };
}

function timestamp(): string {
  return new Date().toISOString().replace(/\.\d+Z$/, "Z");
}
