// Measures a controller's calls to the API server, and to a cloud API if some metric counts them.
//
// Suppose that an ACK controller makes four AWS calls per reconcile. Its sync period then matters for the AWS rate
// limit, even if its workers are mostly idle. We recognize the counters of a few popular frameworks, and --calls-query
// covers the rest.
import { messageOf, oneLine, StalewatchError } from "../library/base/index.ts";
import type { CallCounter, MeasuredCalls, Pressure, Program } from "../library/tuning/index.ts";
import type { PromSeries } from "../lag/targets/index.ts";
import { around, type SeriesReader } from "./reader.ts";
import { START_TIME } from "./series.ts";
import {
  HOUR,
  intervalOf,
  lastHour,
  presentSteps,
  type ProcessCounter,
  type QueueScrape,
  type QueueStep,
  stepsOf,
  total,
} from "./steps.ts";

interface CloudCounter {
  readonly metric: string;
  /** The labels whose series add up. Prometheus renames `service` if the target has that label too. */
  readonly parts: string;
  /** For programs whose queues are named after kinds that any operator could have. */
  readonly program?: Program;
}

const CLOUD_COUNTERS: readonly CloudCounter[] = [
  { metric: "ack_outbound_api_requests_total", parts: "service, exported_service, op_type, op_id", program: "ack" },
  // Despite its name, this counts every request that got a response, including a 429.
  { metric: "azure_successful_requests_total", parts: "requestType, responseCode", program: "azure-service-operator" },
  { metric: "aws_api_calls_total", parts: "service, exported_service, operation, status_code, error_code" },
  { metric: "upjet_resource_external_api_calls_total", parts: "service, exported_service" },
  { metric: "externalsecret_provider_api_calls_count", parts: "provider, call, status" },
];

export interface CloudCalls {
  /** The metric or the user's expression. */
  readonly source: string;
  /** A counter for each replica. */
  readonly series: readonly PromSeries[];
  /** Whether it counts the calls of the process's other controllers too. */
  readonly isOfProcess: boolean;
  readonly program: Program | undefined;
}

/**
 * Evaluates the user's `expression`, or else looks for a well-known counter. Rejects with `PROMETHEUS_RESPONSE` if the
 * expression is unusable.
 */
export async function readCloudCalls(
  reader: SeriesReader,
  points: number,
  expression: string | undefined,
): Promise<CloudCalls | undefined> {
  const known = await findCounter(reader);
  if (expression !== undefined) {
    const samples = await readExpression(reader, points, expression);
    const series = reader.replicas.map(({ labels }) => ({ labels, samples }));
    return { source: oneLine(expression), series, isOfProcess: false, program: known?.program };
  }
  if (!known) return undefined;
  const series = await reader.history({ ...reader.processMetric(known.metric), parts: known.parts }, points);
  return { source: known.metric, series, isOfProcess: true, program: known.program };
}

async function findCounter(reader: SeriesReader): Promise<CloudCounter | undefined> {
  const count = (promql: string): string => `count by (${reader.identity.join(", ")}) (${promql})`;
  for (const counter of CLOUD_COUNTERS)
    if ((await reader.instant(around(reader.processMetric(counter.metric), count))).length > 0) return counter;
  return undefined;
}

/**
 * Sums an expression's series into one counter. We treat them as counters that may reset, unless the expression
 * contains `rate` or `irate`.
 */
async function readExpression(
  reader: SeriesReader,
  points: number,
  expression: string,
): Promise<PromSeries["samples"]> {
  const failure = (problem: string, cause?: unknown): Error =>
    new StalewatchError(
      "PROMETHEUS_RESPONSE",
      `--calls-query '${oneLine(expression)}' ${problem}`,
      `use an expression that returns counters, such as 'cloud_requests_total{job="orders"}'`,
      { cause },
    );
  const series = await reader.foreign(`(${expression})${reader.window(points)}`).catch((error: unknown) => {
    const reason = /rejected a query: (.*): check /.exec(messageOf(error))?.[1];
    throw reason === undefined ? error : failure(`is invalid (${reason})`, error);
  });
  if (series.every(({ samples }) => samples.length === 0)) throw failure("returns nothing");
  const isRate = /\bi?rate\s*\(/i.test(expression);
  const increases = new Map<number, number>();
  for (const { samples } of series) {
    for (const [at, [atSeconds, value]] of samples.entries()) {
      const before = samples[at - 1]?.[1] ?? value;
      const increase = isRate ? value * reader.interval : value - (value < before ? 0 : before);
      increases.set(atSeconds, (increases.get(atSeconds) ?? 0) + increase);
    }
  }
  let sum = 0;
  return [...increases].toSorted(([a], [b]) => a - b).map(([atSeconds, increase]) => [atSeconds, (sum += increase)]);
}

/**
 * Whether the process was already working an hour ago. Its life can't show that after a missed scrape, or with a short
 * --history.
 */
export async function hasWorkedForAnHour(reader: SeriesReader, instance: string | undefined): Promise<boolean> {
  const hourAgo = (reader.now ?? 0) - HOUR;
  if (((await reader.gauge(reader.processMetric(START_TIME), instance)) ?? Infinity) > hourAgo) return false;
  // It may have been a standby then.
  const adds = await reader.instant(reader.queueMetric("workqueue_adds_total"), hourAgo);
  return adds.some(({ labels, samples }) => labels["instance"] === instance && (samples[0]?.[1] ?? 0) > 0);
}

/**
 * Measures the calls over the process's last hour, or only during its overload if it has one. The first list doesn't
 * count, so this returns undefined until three minutes after it.
 */
export function measureCalls(
  life: readonly QueueScrape[],
  pressure: Pressure | undefined,
  cloud: CloudCalls | undefined,
  isEstablished: boolean,
): MeasuredCalls | undefined {
  const hour = lastHour(stepsOf(life));
  const stepSeconds = intervalOf(hour);
  const steps = pressure?.isOverloaded ? hour.slice(-Math.round(pressure.seconds / stepSeconds)) : hour;
  if (steps.length < presentSteps(stepSeconds)) return undefined;
  const counts = (name: keyof QueueStep): readonly number[] => steps.flatMap((step) => step[name] ?? []);
  const counter = (name: ProcessCounter, source: string, isOfProcess: boolean): CallCounter | undefined => {
    const counted = steps.filter((step) => step[name] !== undefined);
    if (counted.length === 0) return undefined;
    const reconciles = Math.max(total(counted, "reconciles"), isOfProcess ? total(counted, "processReconciles") : 0);
    return {
      source,
      counts: counts(name),
      perReconcile: reconciles > 0 ? total(counted, name) / reconciles : undefined,
    };
  };
  const { reconciles: all = 0, requestedRequeues: requested = 0 } = life.at(-1) ?? {};
  const isYoung = !isEstablished && life.length * stepSeconds < HOUR;
  return {
    stepSeconds,
    awaitsRequeues: isYoung && requested >= all / 2 && total(hour, "requestedRequeues") < requested / 4,
    reconciles: counts("reconciles"),
    processReconciles: counts("processReconciles"),
    apiServer: counter("requests", "rest_client_requests_total", true),
    cloud: cloud && counter("cloudCalls", cloud.source, cloud.isOfProcess),
  };
}
