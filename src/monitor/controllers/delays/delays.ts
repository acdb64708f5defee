import { type Env, type MetricDefinition, type SpanContext } from "../../../runtime/base/index.ts";
import type { HandlerRegistration, Informer, InformerEvent } from "../../../runtime/cache/index.ts";
import {
  type DeepReadonly,
  type Job,
  type KubeObject,
  type ObjectMeta,
  type Pod,
  type Resource,
  resourceName,
  resources,
} from "../../../runtime/kube/index.ts";
import { asCacheOf, handleEvents, skipUndecodable } from "../../jobs/index.ts";
import { DelayAccount, type DelayBounds, type DelayPercentiles } from "./delay-account.ts";
import { JobActivity } from "../job-controllers.ts";
import { type JobDelay, JobDelays } from "./job-delays.ts";
import {
  cronJobScheduleDelaySeconds,
  jobCompletionDelaySeconds,
  jobStartDelaySeconds,
  observedGenerationDelaySeconds,
} from "../metrics.ts";

export interface DelaysOptions {
  /** Caches to measure by. No object may be in two of them. More may appear later. */
  readonly informers: () => Iterable<Informer>;
  /** Ignore delays of Jobs that ended before this wall time in milliseconds. */
  readonly since: number;
  readonly env: Env;
}

type Type = Pick<Resource, "group" | "version" | "resource">;

export interface DelayAnswer extends DelayPercentiles {
  readonly delay: JobDelay | "observed_generation";
  /** Type of the objects that wait. */
  readonly resource: Type;
}

/**
 * The delays of a cluster by resource type. Measures those of Jobs by API timestamps, and receives those of other types from
 * `ResponseTimes`. Neither is exact, so each delay has a lower and an upper bound.
 */
export class Delays {
  readonly activity: JobActivity = new JobActivity();
  readonly accounts: Readonly<Record<JobDelay, DelayAccount>>;
  readonly #options: DelaysOptions;
  readonly #jobDelays: JobDelays;
  readonly #generations: Map<string, { readonly resource: Type; readonly account: DelayAccount }> = new Map();
  readonly #podCaches: Informer<Pod>[] = [];

  constructor(options: DelaysOptions) {
    this.#options = options;
    const { meter } = options.env;
    const accountFor = (metric: MetricDefinition<never>): DelayAccount =>
      new DelayAccount(meter.histogram(metric).labels({}));
    this.accounts = {
      cronjob_schedule: accountFor(cronJobScheduleDelaySeconds),
      job_start: accountFor(jobStartDelaySeconds),
      job_completion: accountFor(jobCompletionDelaySeconds),
    };
    this.#jobDelays = new JobDelays({
      since: Math.floor(options.since / 1_000) * 1_000,
      podsOf: (uid) => this.#podCaches.flatMap(({ lister }) => lister.ownedBy(uid)),
      onDelay: (delay, { metadata }, measured) => {
        this.accounts[delay].add(measured, this.#trace(delay, metadata, measured.startedAt, measured.endedAt));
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
    const jobs = Object.entries(this.accounts).map(([delay, account]) => {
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
    if (jobs) return jobs.addHandler(skipUndecodable((event) => this.onJob(event)));
    const pods = asCacheOf(informer, resources.pods);
    if (pods) this.#podCaches.push(pods);
    return pods?.addHandler(skipUndecodable((event) => this.#jobDelays.onPod(event)));
  }

  /** For a caller that does not call `run`. */
  onJob(event: InformerEvent<Job>): void {
    if (event.type !== "delete") this.activity.observe(event.object);
    this.#jobDelays.onJob(event);
  }

  /** Records how long a controller took to acknowledge a generation. Returns the exemplar. */
  addGeneration(type: Type, { metadata }: KubeObject, measured: DelayBounds): SpanContext | undefined {
    const endedAt = this.#options.env.clock.now();
    const span = this.#trace("observed_generation", metadata, endedAt - measured.upperBoundMs, endedAt);
    this.#accountOf(type).add(measured, span);
    return span;
  }

  /** The caches of all namespaces share one account. */
  #accountOf(resource: Type): DelayAccount {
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
