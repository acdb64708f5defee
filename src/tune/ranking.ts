// Advises on many controllers at once, and ranks them by headroom.
//
// Suppose that one operator runs an `orders` controller that needs a 30-minute sync period, and a `refunds` controller
// that could do with five. The period is a setting of the whole process, so even advice for `refunds` alone has to take
// its neighbors into account.
import {
  assess,
  describeMissing,
  type Inputs,
  type Measurement,
  type ProcessRecommendation,
  type Situation,
  withProcessPeriod,
} from "../library/tuning/index.ts";
import {
  exportedNames,
  findProcesses,
  findQueues,
  keyOf,
  missingQueues,
  type QueryOptions,
  quietQueues,
  type ScrapedQueue,
} from "./processes.ts";
import { measureTogether } from "./queries.ts";

export interface RankedController extends ProcessRecommendation {
  readonly labels: ScrapedQueue["labels"];
}

/** Output of `stalewatch tune --prometheus URL -o json`. */
export interface Ranking {
  /** The least headroom first. Those whose headroom today is not known are last. */
  readonly controllers: readonly RankedController[];
  /** Names of the internal queues. `stalewatch tune NAME` still describes them. */
  readonly leftOut: readonly string[];
  /** Why `controllers` is empty, if it is. */
  readonly missing: readonly string[];
}

/** Queues that reload certificates or renew leases, in any program that's built on Kubernetes's libraries. */
const INTERNAL =
  /^(DynamicClientCertificate|DynamicServingCertificateController|Dynamic(ConfigMap)?CABundle-.*|RequestHeaderAuthRequestController|leasecandidate)$/;
/** Identifies our sidecar, which is the only one to export this. Its queue names look like any other controller's. */
const SIDECAR_METRIC = "stalewatch_check_threshold_seconds";

/** Returns a recommendation for every controller that Prometheus knows, except internal queues. `given` inputs apply to all. */
export async function rankControllers(given: Inputs, options: QueryOptions): Promise<Ranking> {
  const found = await findQueues(options);
  const own = await findQueues(options, SIDECAR_METRIC);
  const isLeftOut = (queue: ScrapedQueue): boolean =>
    INTERNAL.test(queue.name) || own.some((other) => keyOf(other) === keyOf(queue));
  const queues = found.filter((queue) => !isLeftOut(queue));
  const leftOut = found
    .filter(isLeftOut)
    .map(({ name }) => name)
    .toSorted();
  if (queues.length === 0) {
    const only = `A controller's metrics. The only queues found are internal ones, such as ${leftOut[0]}. Have Prometheus scrape your controller's /metrics endpoint.`;
    return { controllers: [], leftOut, missing: [found.length > 0 ? only : describeMissing(missingQueues(options))] };
  }
  const members = await measureAll(queues, given, options);
  const processes = (await findProcesses(options)).map((process) => new Set(process.map(keyOf)));
  const withName = await exportedNames(options);
  const controllers = members.map((member) => {
    const keys = processes.find((process) => process.has(keyOf(member.queue)));
    const process = keys ? members.filter(({ queue }) => keys.has(keyOf(queue))) : [member];
    return { ...withProcessPeriod(member, process), labels: withName(member.queue.labels) };
  });
  return { controllers: controllers.toSorted(byHeadroom), leftOut, missing: [] };
}

/**
 * Advises on one measured controller, with the same period that the ranking would give its process. `shared` inputs
 * apply to its neighbors.
 */
export async function recommendInProcess(
  controller: string,
  measurement: Measurement,
  shared: Inputs,
  options: QueryOptions,
): Promise<ProcessRecommendation> {
  const member = assess(controller, measurement);
  const ranked = withProcessPeriod(member, [member]);
  if (ranked.decision === "not-enough-data" || ranked.syncPeriodSeconds === null) return ranked;
  const process = (await findProcesses(options)).find((queues) => queues.some(({ name }) => name === controller));
  const neighbors = process?.filter(({ name }) => name !== controller && !INTERNAL.test(name)) ?? [];
  if (!neighbors[0]) return ranked;
  const processOptions = { ...options, selector: neighbors[0].selector, callsQuery: undefined };
  const quiet = await quietQueues(processOptions);
  const measured = await measureAll(
    neighbors.filter(({ name }) => !quiet.has(name)),
    shared,
    processOptions,
  );
  // We needn't measure a quiet controller, because its upper limit follows from its name and the flags.
  const unmeasured = neighbors
    .filter(({ name }) => quiet.has(name))
    .map(({ name }) => assess(name, { inputs: shared, missing: [] }));
  return withProcessPeriod(member, [member, ...measured, ...unmeasured]);
}

interface MeasuredQueue extends Situation {
  readonly queue: ScrapedQueue;
}

async function measureAll(
  queues: readonly ScrapedQueue[],
  given: Inputs,
  options: QueryOptions,
): Promise<readonly MeasuredQueue[]> {
  const measurements = await measureTogether(queues, given, options);
  return [...measurements].map(([queue, measurement]) => ({ ...assess(queue.name, measurement), queue }));
}

function byHeadroom(a: RankedController, b: RankedController): number {
  const headroom = ({ load, state }: RankedController): number =>
    state === "not-working" ? Number.MIN_SAFE_INTEGER : load?.endedSecondsAgo === null ? load.headroom : 2;
  const rate = ({ load }: RankedController): number => load?.reconcilesPerSecond ?? 0;
  const name = ({ controller, labels }: RankedController): string => [controller, ...Object.values(labels)].join(" ");
  return headroom(a) - headroom(b) || rate(b) - rate(a) || name(a).localeCompare(name(b));
}
