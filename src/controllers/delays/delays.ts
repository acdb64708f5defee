import { type Env, type MetricDefinition, type SpanContext } from "../../library/base/index.ts";
import {
  type DeepReadonly,
  type KubeObject,
  type ObjectMeta,
  type Resource,
  resourceName,
  resources,
} from "../../library/kube/index.ts";
import type { DelayView } from "../../library/status/index.ts";
import type { ObjectSource } from "../../cluster/sources/index.ts";
import { JobActivity } from "../job-controllers.ts";
import {
  cronJobScheduleDelaySeconds,
  jobCompletionDelaySeconds,
  jobStartDelaySeconds,
  observedGenerationDelaySeconds,
} from "../metrics.ts";
import { DelayAccount, type DelayBounds } from "./delay-account.ts";
import { type JobDelay, JobDelays } from "./job-delays.ts";

export interface DelaysOptions {
  /** Ignore delays of Jobs that ended before this wall time in milliseconds. */
  readonly since: number;
  readonly env: Env;
}

type DelayResource = Pick<Resource, "group" | "version" | "resource">;

/**
 * Tracks how long controllers take to react, such as the time from a Job's creation to its start.
 *
 * Job delays are measured from API timestamps, and those of other types come from `ResponseTimes`. Neither is exact, so
 * each delay has a lower and an upper bound. A type's account lasts as long as this instance.
 */
export class Delays {
  readonly activity: JobActivity = new JobActivity();
  readonly accounts: Readonly<Record<JobDelay, DelayAccount>>;
  readonly #options: DelaysOptions;
  readonly #generations: Map<string, { readonly resource: DelayResource; readonly account: DelayAccount }> = new Map();

  constructor(source: ObjectSource, options: DelaysOptions) {
    this.#options = options;
    const { meter } = options.env;
    const accountFor = (metric: MetricDefinition<never>): DelayAccount =>
      new DelayAccount(meter.histogram(metric).labels({}));
    this.accounts = {
      cronjob_schedule: accountFor(cronJobScheduleDelaySeconds),
      job_start: accountFor(jobStartDelaySeconds),
      job_completion: accountFor(jobCompletionDelaySeconds),
    };
    const delays = new JobDelays({
      since: Math.floor(options.since / 1_000) * 1_000,
      podsOf: (uid) => source.podsOf(uid),
      onDelay: (delay, { metadata }, measured) => {
        this.accounts[delay].add(measured, this.#trace(delay, metadata, measured.startedAt, measured.endedAt));
      },
    });
    source.follow(resources.jobs, (event) => {
      if (event.type !== "delete") this.activity.observe(event.object);
      if (!source.isOnce) delays.onJob(event);
    });
    if (!source.isOnce) source.follow(resources.pods, (event) => delays.onPod(event));
  }

  /** Returns the percentiles of each delay that has been measured. */
  views(): readonly DelayView[] {
    const jobs = Object.entries(this.accounts).map(([delay, account]) => {
      return { delay: delay as JobDelay, resource: resources.jobs, account };
    });
    const generations = [...this.#generations.values()].map((type) => {
      return { delay: "observed_generation" as const, ...type };
    });
    return [...jobs, ...generations].flatMap(({ delay, resource: { group, version, resource }, account }) => {
      const durations = account.view();
      return durations ? [{ delay, group, version, resource, ...durations }] : [];
    });
  }

  /** Records how long a controller took to acknowledge a generation. Returns the exemplar. */
  addGeneration(type: DelayResource, { metadata }: KubeObject, measured: DelayBounds): SpanContext | undefined {
    const endedAt = this.#options.env.clock.now();
    const span = this.#trace("observed_generation", metadata, endedAt - measured.upperBoundMs, endedAt);
    this.#accountOf(type).add(measured, span);
    return span;
  }

  /** The caches of all namespaces share one account. */
  #accountOf(resource: DelayResource): DelayAccount {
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
