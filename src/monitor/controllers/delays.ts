import { type Env, type MetricDefinition, type SpanContext } from "../../runtime/base/index.ts";
import type { HandlerRegistration, Informer } from "../../runtime/cache/index.ts";
import {
  type DeepReadonly,
  type ObjectMeta,
  type Pod,
  type Resource,
  resourceName,
  resources,
} from "../../runtime/kube/index.ts";
import type { HeadSet } from "../lag/index.ts";
import { asCacheOf, handleEvents, skipUndecodable } from "../evaluation/index.ts";
import { DelayAccount, type DelayPercentiles } from "./delay-account.ts";
import { GenerationDelays, type ObservedObject } from "./generation-delays.ts";
import { type JobDelay, JobDelays } from "./job-delays.ts";
import {
  cronJobScheduleDelaySeconds,
  jobCompletionDelaySeconds,
  jobStartDelaySeconds,
  observedGenerationDelaySeconds,
} from "./metrics.ts";

/** Field that a cache must keep to measure the delay of observedGeneration. */
export const OBSERVED_GENERATION: string = "status.observedGeneration";

export interface DelaysOptions {
  /** The caller runs it. */
  readonly heads: HeadSet;
  /** Caches to measure by. No object may be in two of them. More may appear later. */
  readonly informers: () => Iterable<Informer>;
  /** Ignore delays of Jobs that ended before this wall time in milliseconds. */
  readonly since: number;
  readonly env: Env;
}

export interface DelayAnswer extends DelayPercentiles {
  readonly delay: JobDelay | "observed_generation";
  /** Type of the objects that wait. */
  readonly resource: Pick<Resource, "group" | "version" | "resource">;
}

/**
 * Measures how long the controllers of a cluster take, without their help: for Jobs by API timestamps, for other types by
 * `status.observedGeneration`. Neither is exact, so each delay has a lower and an upper bound.
 */
export class Delays {
  readonly #options: DelaysOptions;
  readonly #jobDelays: JobDelays;
  readonly #jobs: Readonly<Record<JobDelay, DelayAccount>>;
  readonly #generations: Map<string, { readonly resource: Resource; readonly account: DelayAccount }> = new Map();
  readonly #podCaches: Informer<Pod>[] = [];

  constructor(options: DelaysOptions) {
    this.#options = options;
    const { meter } = options.env;
    const accountFor = (metric: MetricDefinition<never>): DelayAccount =>
      new DelayAccount(meter.histogram(metric).labels({}));
    this.#jobs = {
      cronjob_schedule: accountFor(cronJobScheduleDelaySeconds),
      job_start: accountFor(jobStartDelaySeconds),
      job_completion: accountFor(jobCompletionDelaySeconds),
    };
    this.#jobDelays = new JobDelays({
      since: Math.floor(options.since / 1_000) * 1_000,
      podsOf: (uid) => this.#podCaches.flatMap(({ lister }) => lister.ownedBy(uid)),
      onDelay: (delay, { metadata }, measured) => {
        this.#jobs[delay].add(measured, this.#trace(delay, metadata, measured.startedAt, measured.endedAt));
      },
    });
  }

  /** Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const { informers, env } = this.#options;
    await handleEvents({ informers, register: (informer) => this.#register(informer), clock: env.clock, signal });
  }

  /** Omits delays without a value. */
  answers(): readonly DelayAnswer[] {
    const jobs = Object.entries(this.#jobs).map(([delay, account]) => {
      return { delay: delay as JobDelay, resource: resources.jobs, account };
    });
    const generations = [...this.#generations.values()].map((type) => {
      return { delay: "observed_generation" as const, ...type };
    });
    return [...jobs, ...generations].flatMap(({ delay, resource, account }) => {
      const percentiles = account.percentiles();
      return percentiles ? [{ delay, resource, ...percentiles }] : [];
    });
  }

  #register(informer: Informer): HandlerRegistration | undefined {
    const jobs = asCacheOf(informer, resources.jobs);
    if (jobs) return jobs.addHandler(skipUndecodable((event) => this.#jobDelays.onJob(event)));
    const pods = asCacheOf(informer, resources.pods);
    if (pods) {
      this.#podCaches.push(pods);
      return pods.addHandler(skipUndecodable((event) => this.#jobDelays.onPod(event)));
    }
    return keepsObservedGeneration(informer.resource) ? this.#registerGenerations(informer) : undefined;
  }

  #registerGenerations(informer: Informer): HandlerRegistration {
    const { heads, env } = this.#options;
    const { resource, scope } = informer;
    const account = this.#accountOf(resource);
    const delays = new GenerationDelays({
      head: heads.get(resource, scope),
      now: () => env.clock.monotonic(),
      onDelay: ({ metadata }, measured) => {
        const endedAt = env.clock.now();
        const span = this.#trace("observed_generation", metadata, endedAt - measured.upperBoundMs, endedAt);
        account.add(measured, span);
      },
    });
    // The cache keeps status.observedGeneration.
    return (informer as Informer<ObservedObject>).addHandler((event) => delays.onEvent(event));
  }

  /** The caches of all namespaces share one account. */
  #accountOf(resource: Resource): DelayAccount {
    const name = resourceName(resource);
    const known = this.#generations.get(name)?.account;
    if (known) return known;
    const { group, version, resource: plural } = resource;
    const family = this.#options.env.meter.histogram(observedGenerationDelaySeconds);
    const account = new DelayAccount(family.labels({ group, version, resource: plural }));
    this.#generations.set(name, { resource, account });
    return account;
  }

  /** Records a span with the duration of the delay and the name of the object, for the exemplar of the histogram. */
  #trace(
    delay: string,
    { namespace, name }: DeepReadonly<ObjectMeta>,
    startTime: number,
    endTime: number,
  ): SpanContext | undefined {
    const { tracer } = this.#options.env;
    if (!tracer.enabled) return undefined;
    const attributes = { "k8s.namespace.name": namespace, "stalewatch.object.name": name };
    const span = tracer.startSpan(`delay ${delay}`, { startTime, attributes });
    span.end(endTime);
    return span.context;
  }
}

function keepsObservedGeneration({ metadataOnly, shape, keep }: Resource): boolean {
  if (metadataOnly) return false;
  if (!shape) return !keep || keep.includes("status") || keep.includes(OBSERVED_GENERATION);
  const status = shape.fields.find(({ name }) => name === "status");
  return status?.shape?.fields.some(({ name }) => name === "observedGeneration") ?? false;
}
