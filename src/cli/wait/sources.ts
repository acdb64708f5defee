import { pause, Supervisor } from "../../library/base/index.ts";
import type { InformerEvent } from "../../library/cache/index.ts";
import { type DeepReadonly, type Job, outageOf, type Pod, resources } from "../../library/kube/index.ts";
import type { Finding, ThresholdRules } from "../../cluster/findings/index.ts";
import { KeptLogs } from "../../cluster/logs/index.ts";
import type { Triage } from "../../jobs/index.ts";
import { listOne } from "../own-namespace.ts";
import { type AwaitedJobs, haveSucceeded, isScheduledRun } from "./awaited-jobs.ts";
import type { Diagnosis } from "./diagnosis.ts";
import type { WaitContext, WaitRequest } from "./request.ts";
import { needsDiagnosis, NO_EARLY_WARNING } from "./problems.ts";
import { isFilterable, SelectedWatch } from "./selected-watch.ts";

const FIRST_LIST_POLL_MS = 10;
/** A watch that has listed within this time shows that we have access, which saves a request and its connection. */
const PROMPT_LIST_MS = 1_000;
const HAND_OVER_POLL_MS = 100;
/** Two working watches agree within this time. After it, we trust the one whose health is measured. */
const AGREE_MS = 5_000;

/**
 * Decides how much of the cluster `wait` reads, and feeds `AwaitedJobs` and the kept logs from it. It only ever widens:
 *
 * 1. A `SelectedWatch` follows the selected Jobs. If they have succeeded already, that's all.
 * 2. It also follows their pods, and a `Triage` runs the checks on them. A healthy Job stays here until it succeeds.
 * 3. As soon as there's something to explain, a `Diagnosis` watches the whole namespace, and replaces the first watch.
 *
 * A selection that the API server can't filter for starts at the third step.
 */
export class WaitSources {
  readonly logs: KeptLogs | undefined;
  readonly #awaited: AwaitedJobs;
  readonly #request: WaitRequest & { readonly thresholds: ThresholdRules };
  readonly #context: WaitContext;
  readonly #stop: AbortController = new AbortController();
  readonly #tasks: Supervisor = new Supervisor(this.#stop.signal);
  /** Undefined after it has handed over. */
  #selected: SelectedWatch | undefined;
  #triage: Triage | undefined;
  #diagnosis: Diagnosis | undefined;
  /** Resolves when the diagnosis has evaluated its first lists, or has run out of time. */
  #widening: Promise<void> | undefined;
  #isWide = false;
  /** Monotonic time. */
  readonly startedAt: number;

  constructor(awaited: AwaitedJobs, request: WaitRequest, context: WaitContext) {
    this.#awaited = awaited;
    this.#request = { ...request, thresholds: [...(request.thresholds ?? []), NO_EARLY_WARNING] };
    this.#context = context;
    this.startedAt = context.env.clock.monotonic();
    this.logs = request.logs ? new KeptLogs(context.cluster.transport, context.env.clock) : undefined;
  }

  /** Set as soon as it has started, when it already knows about outages. */
  get diagnosis(): Diagnosis | undefined {
    return this.#diagnosis;
  }

  /** Whether the diagnosis has had its time to list and evaluate everything. */
  get isWide(): boolean {
    return this.#isWide;
  }

  get hasHandedOver(): boolean {
    return this.#selected === undefined;
  }

  /** Starts `task` after the first lists, and watches until it has finished. */
  async runDuring<T>(task: () => Promise<T>): Promise<T> {
    const { failed } = this.#tasks;
    const failure = new Promise<never>((_, reject) => failed.addEventListener("abort", () => reject(failed.reason)));
    try {
      return await Promise.race([this.#start().then(task), failure]);
    } finally {
      this.#stop.abort();
      await this.#tasks.ended().catch(() => {}); // thrown by the race
    }
  }

  async #start(): Promise<void> {
    const { logs } = this;
    const { cluster, env, signal } = this.#context;
    if (logs) this.#tasks.start((stop) => logs.run({ signal: stop }));
    const { namespace, requestTimeoutMs: timeoutMs } = this.#request;
    const options = { ...this.#request, onJob: this.#onJob, onPod: this.#onPod, cluster, env };
    if (isFilterable(options, this.#awaited.isBeforeCommand)) this.#selected = new SelectedWatch(options);
    const selected = this.#selected;
    if (selected) this.#tasks.start((stop) => selected.run({ signal: stop }));
    // A cache would retry a wrong address or a missing permission forever.
    if (!(await this.#hasListed(PROMPT_LIST_MS)))
      await listOne(resources.jobs, namespace, { cluster, timeoutMs, signal });
    if ((await this.#hasListed(timeoutMs)) && haveSucceeded(this.#awaited.list())) return;
    if (selected) await this.#startTriage(selected);
    const isCovered = (await this.#hasListed(timeoutMs)) && !this.#awaited.hasUnfinishedOlder();
    await this.widenIf(isCovered ? needsDiagnosis : "always");
    signal.throwIfAborted();
  }

  async #startTriage(selected: SelectedWatch): Promise<void> {
    const { Triage } = await import("./triage.ts");
    this.#triage = new Triage((uid) => selected.podsOf(uid), this.#request.thresholds);
    for (const { job } of this.#awaited.list()) if (job) this.#triage.observeJob(job, this.#context.env.clock.now());
    this.#watchPods();
  }

  /** Waits for the first filtered lists. Returns false if there are none, if one fails, or at this time since the start. */
  async #hasListed(limitMs: number): Promise<boolean> {
    const { signal, env } = this.#context;
    const [selected, untilMs] = [this.#selected, this.startedAt + limitMs];
    if (!selected) return false;
    while (!selected.isSettled && !selected.isInadequate && env.clock.monotonic() < untilMs)
      if (!(await pause(env.clock, FIRST_LIST_POLL_MS, signal))) signal.throwIfAborted();
    return selected.isSettled;
  }

  readonly #onJob = (event: InformerEvent<Job>): void => {
    this.#awaited.observe(event);
    if (!this.#selected || !this.#triage) return;
    this.#triage.observeJob(event.object, this.#context.env.clock.now());
    if (!this.#isWide) this.#watchPods();
  };

  readonly #onPod = ({ type, object }: InformerEvent<Pod>): void => {
    if (this.#selected) this.#triage?.observePod(object);
    if (type !== "delete" && this.#awaited.owns(object)) this.logs?.observe(object);
  };

  #watchPods(): void {
    const open = this.#awaited.list().filter(({ outcome }) => outcome !== "succeeded");
    const later = this.#request.names.filter((name) => !this.#awaited.list().some((state) => state.name === name));
    this.#selected?.watchPods([...open.map(({ name }) => name), ...later]);
  }

  /**
   * Starts the diagnosis if it's needed, or if a Job has a provisional finding that `matters`. Resolves when it has
   * evaluated its first lists, or at once if it isn't running. Never rejects.
   */
  widenIf(matters: ((finding: Finding) => boolean) | "always"): Promise<void> {
    if (!this.#widening && (matters === "always" || this.#hasMoreToExplain(matters))) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#widening = promise;
      this.#tasks.start((stop) => this.#widen(AbortSignal.any([stop, this.#context.signal]), resolve).finally(resolve));
    }
    return this.#widening ?? Promise.resolve();
  }

  #hasMoreToExplain(matters: (finding: Finding) => boolean): boolean {
    const [selected, triage] = [this.#selected, this.#triage];
    const hasProblem = this.#awaited.list().some(({ name, job, outcome }) => {
      if (!job || outcome) return outcome === "failed";
      // Only its CronJob shows whether a scheduled run is blocking the next one.
      if (!triage || isScheduledRun(job)) return true;
      const finding = selected?.knowsPodsOf(name) && triage.assess(job, this.#context.env.clock.now());
      return finding ? matters(finding) : false;
    });
    return hasProblem || triage?.needsCluster === true || selected?.isInadequate === true;
  }

  async #widen(signal: AbortSignal, onSettled: () => void): Promise<void> {
    const [{ cluster }, { clock }] = [this.#context, this.#context.env];
    const { Diagnosis } = await import("./diagnosis.ts");
    const diagnosis = (this.#diagnosis = new Diagnosis(this.#request, this.#context, this.#triage));
    diagnosis.source.follow(resources.jobs, (event) => (this.#selected ? undefined : this.#onJob(event)));
    if (this.logs) diagnosis.source.follow(resources.pods, this.#onPod);
    this.#tasks.start((stop) => diagnosis.monitor.run({ signal: stop }));
    await diagnosis.monitor.whenSettled(this.#request.requestTimeoutMs, signal);
    this.#isWide = true;
    onSettled();
    // After an outage, only a watch that resumes can tell us about the Jobs and pods that were deleted in the meantime.
    const mayResume = (): boolean => this.#selected?.isFailing === true && outageOf(cluster, clock) !== undefined;
    const isReady = (): boolean => diagnosis.hasListed() && !mayResume();
    for (let waitedMs = 0; this.#selected; waitedMs = isReady() ? waitedMs + HAND_OVER_POLL_MS : 0) {
      const jobs = diagnosis.jobs();
      if (isReady() && (waitedMs >= AGREE_MS || this.#selected.agreesWith(jobs))) {
        this.#selected.handOver(jobs);
        this.#selected = undefined;
      } else if (!(await pause(clock, HAND_OVER_POLL_MS, signal))) return;
    }
  }

  /** Whether the first list of Jobs is complete. A partial one might contain only the Jobs that succeeded. */
  hasListed(): boolean {
    return (this.#selected ?? this.#diagnosis)?.hasListed() === true;
  }

  podsOf({ metadata: { uid, namespace } }: DeepReadonly<Job>): readonly DeepReadonly<Pod>[] {
    return (this.#selected ?? this.#diagnosis?.source)?.podsOf(uid, namespace) ?? [];
  }

  /** Returns everything that a look depends on. Undefined if something may change without showing here, such as a log that is being read. */
  inputs(): readonly unknown[] | undefined {
    const ofDiagnosis = this.#diagnosis ? this.#diagnosis.inputs() : [];
    if (!ofDiagnosis || this.logs?.isIdle === false) return undefined;
    return [this.#selected?.events, this.hasListed(), this.#isWide, ...this.#awaited.list(), ...ofDiagnosis];
  }
}
