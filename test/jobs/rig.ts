import { vi } from "vitest";
import { type Log, noopLog, noopMeter, resolveEnv, type Transport } from "../../src/library/base/index.ts";
import type { Informer } from "../../src/library/cache/index.ts";
import { Controller, ControllerGroup, type ControllerGroupOptions } from "../../src/library/controller/index.ts";
import { EvaluationControllers } from "../../src/jobs/evaluation/reconcilers.ts";
import { FindingLog } from "../../src/jobs/evaluation/finding-log.ts";
import { Findings } from "../../src/jobs/evaluation/open-findings.ts";
import { LookupReader } from "../../src/jobs/evaluation/lookups.ts";
import { optionalTypes } from "../../src/cluster/sources/index.ts";
import { type Finding, needsAttention, OBSERVED, type ThresholdRules } from "../../src/cluster/findings/index.ts";
import type { OwnerRules } from "../../src/cluster/objects/index.ts";
import { Discovery, keyOf, KubeClient, type Resource, resources, whenServed } from "../../src/library/kube/index.ts";
import { type EmbeddedCluster, OUTCOME_ANNOTATION } from "../../src/testing/index.ts";

const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "registry.example/a:1" }] } };

export interface JobDraft {
  metadata?: object;
  spec?: object;
  status?: object;
  fate?: string;
}

export interface PodDraft {
  metadata?: object;
  spec?: object;
  status?: object;
}

export interface LiveEvaluationOptions extends Pick<ControllerGroupOptions, "syncPeriod"> {
  ownerRules?: readonly OwnerRules[];
  /** For caches and lookups. Defaults to a new one of the cluster. */
  transport?: Transport;
  holdsRoutine?: boolean;
  thresholds?: ThresholdRules;
}

/** A stuck object, its new finding, and when that was reported. No finding means that it is no longer stuck. */
export interface Alert {
  readonly at: number;
  readonly object: string;
  readonly finding: string | undefined;
  /** The age of the finding counts from an observation, not from a timestamp of the API. */
  readonly isObserved: boolean;
}

/** The live evaluator on an embedded cluster. Several can run at the same time. */
export class LiveEvaluation implements AsyncDisposable {
  readonly cluster: EmbeddedCluster;
  readonly findings: Findings = new Findings({ meter: noopMeter });
  readonly #lines: string[] = [];
  readonly alerts: Alert[] = [];
  readonly lookups: LookupReader;
  /** Paths of the requests that lookups sent. */
  readonly lookupPaths: string[] = [];
  readonly manager: ControllerGroup;
  readonly evaluation: EvaluationControllers;
  readonly #stop: AbortController = new AbortController();
  readonly #running: Promise<unknown>;
  readonly #log: FindingLog;

  private constructor(cluster: EmbeddedCluster, options: LiveEvaluationOptions) {
    const { syncPeriod = 0, ownerRules = [], transport = cluster.transport() } = options;
    this.cluster = cluster;
    const note =
      (level: string): Log["info"] =>
      (message, { severity, check, kind } = {}) => {
        this.#lines.push([level, message, kind, check, severity].filter(Boolean).join(" "));
      };
    const log = { ...noopLog, info: note("info"), warn: note("warn") };
    const env = { clock: cluster.clock, random: () => 0.5, log };
    const client = new KubeClient({ transport, env });
    const recording: typeof transport = {
      exchange: (request) => {
        this.lookupPaths.push(decodeURIComponent(request.path));
        return transport.exchange(request);
      },
      close: () => transport.close(),
    };
    this.lookups = new LookupReader({ client: new KubeClient({ transport: recording, env }), env: resolveEnv(env) });
    this.#log = new FindingLog(env);
    this.evaluation = new EvaluationControllers({
      findings: this.findings,
      lookups: this.lookups,
      informers: () => this.manager.informers(),
      ownerRules,
      thresholds: options.thresholds ?? [],
      onEvaluated: (before, after) => {
        this.#log.evaluated(before, after);
        this.#noteAlert(before, after);
      },
      env,
    });
    const { controllers } = this.evaluation;
    const discovery = new Discovery({ transport: cluster.transport(), env });
    const startWhen = whenServed(discovery, optionalTypes(ownerRules));
    const onCache = (informer: Informer): void => (options.holdsRoutine ? this.evaluation.hold(informer) : undefined);
    this.manager = new ControllerGroup({
      controllers,
      independent: true,
      supervisesCaches: false,
      startWhen,
      syncPeriod,
      onCache,
    });
    const { signal } = this.#stop;
    this.#running = Promise.all([
      discovery.run({ signal }),
      this.manager.run({ signal, client, env }),
      this.lookups.run({ signal }),
    ]);
  }

  /** Resolves after the first evaluations. */
  static async start(cluster: EmbeddedCluster, options: LiveEvaluationOptions = {}): Promise<LiveEvaluation> {
    const live = new LiveEvaluation(cluster, options);
    await cluster.settle();
    return live;
  }

  /** Does not wait for the end of a burst of findings. */
  get logged(): readonly string[] {
    this.#log.end();
    return this.#lines;
  }

  list(): readonly Finding[] {
    return this.findings.list(this.cluster.clock.now(), { all: true });
  }

  states(): readonly string[] {
    return this.list().map(({ object, check, state, severity }) => `${object.name} ${check} ${state} ${severity}`);
  }

  /** Keys with a timer: `jobs default/a NextThreshold 60000`. */
  waiting(): readonly string[] {
    const now = this.cluster.clock.monotonic();
    return this.manager
      .status()
      .controllers.flatMap(({ name, waiting }) =>
        [...waiting].map(({ key, dueAt, trigger }) => `${name} ${key} ${trigger.interval} ${dueAt - now}`),
      );
  }

  reconciles(controller: string): number {
    const status = this.manager.status().controllers.find(({ name }) => name === controller);
    return Object.values(status?.reconciles ?? {}).reduce((sum, count) => sum + count, 0);
  }

  /** Returns a function that counts the evaluations of a type from now on, with or without a reconcile. */
  countEvaluations(resource: Resource): () => number {
    const { mock } = vi.spyOn(this.findings.of(resource), "set");
    return () => mock.calls.length;
  }

  /** Reconciles every cached object, whether it has changed or not. */
  reconcileAll(): void {
    for (const controller of this.evaluation.controllers) {
      const cache = [...this.manager.informers()].find(({ resource }) => resource === controller.resource);
      for (const { metadata } of cache?.lister.list() ?? [])
        if (controller instanceof Controller) controller.enqueue(metadata);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.cluster.settle({ advance: 1_000 });
    await this.#running;
    this.#log.end();
  }

  #noteAlert(before: Finding | undefined, after: Finding | undefined): void {
    const [was, is] = [before, after].map((finding) => (finding && needsAttention(finding) ? finding : undefined));
    const object = (is ?? was)?.object;
    const [old, current] = [was, is].map((one) => one && [one.object.uid, one.check, one.reason, one.severity].join());
    if (!object || old === current) return;
    const finding = is && [is.check, is.reason, is.severity, is.since].join(" ");
    const isObserved = is?.sinceSource === OBSERVED;
    this.alerts.push({ at: this.cluster.clock.now(), object: `${object.kind} ${keyOf(object)}`, finding, isObserved });
  }
}

export function addJob(cluster: EmbeddedCluster, name: string, more: JobDraft = {}): { uid: string } {
  const annotations = more.fate === undefined ? {} : { [OUTCOME_ANNOTATION]: more.fate };
  const { metadata } = cluster.objects.create(resources.jobs, {
    metadata: { name, annotations, ...more.metadata },
    spec: { template, ...more.spec },
    status: more.status ?? {},
  });
  return { uid: metadata.uid };
}

/** Adds a pod of the Job with this name and UID. It runs by default. */
export function addPod(cluster: EmbeddedCluster, job: string, uid: string, more: PodDraft = {}): void {
  const owner = { apiVersion: "batch/v1", kind: "Job", name: job, uid, controller: true };
  const labels = { "batch.kubernetes.io/job-name": job };
  cluster.objects.create(resources.pods, {
    metadata: { name: `${job}-x`, labels, ownerReferences: [owner], ...more.metadata },
    spec: { ...template.spec, ...more.spec },
    status: { phase: "Running", ...more.status },
  });
}
