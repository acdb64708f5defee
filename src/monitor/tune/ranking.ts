import { type Inputs, predictOrSimulate, recommend, type Recommendation } from "../../runtime/tuning/index.ts";
import { findQueues, measureWithPrometheus, missingQueues, type QueryOptions, type ScrapedQueue } from "./queries.ts";

export interface RankedController extends Recommendation {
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

/** Each query reads up to a week of one controller, from a server that others need too. */
const CONCURRENT_QUERIES = 4;

/** Queues that reload certificates or renew leases in every program that is built on Kubernetes' libraries. */
const INTERNAL =
  /^(DynamicServingCertificateController|Dynamic(ConfigMap)?CABundle-.*|RequestHeaderAuthRequestController|leasecandidate)$/;
/** Only the sidecar exports this. Its queues are named after resources, as those of other controllers are. */
const SIDECAR_METRIC = "stalewatch_check_threshold_seconds";

/** Returns a recommendation for every controller that Prometheus knows, except internal queues. `given` inputs apply to all. */
export async function rankControllers(given: Inputs, options: QueryOptions): Promise<Ranking> {
  const found = await findQueues(options);
  const own = await findQueues(options, SIDECAR_METRIC);
  const isLeftOut = ({ name, selector }: ScrapedQueue): boolean =>
    INTERNAL.test(name) || own.some((queue) => queue.name === name && queue.selector === selector);
  const queues = found.filter((queue) => !isLeftOut(queue));
  const leftOut = found
    .filter(isLeftOut)
    .map(({ name }) => name)
    .toSorted();
  if (queues.length === 0) {
    const only = `A controller: the only queues are internal ones, such as ${leftOut[0]}. Let Prometheus scrape /metrics of yours.`;
    return { controllers: [], leftOut, missing: [found.length > 0 ? only : missingQueues(options)] };
  }
  const controllers: RankedController[] = [];
  const work = async (): Promise<void> => {
    for (let queue = queues.pop(); queue; queue = queues.pop()) {
      const { name, labels, selector } = queue;
      const measurement = await measureWithPrometheus(name, given, { ...options, selector }).catch((error: unknown) => {
        queues.length = 0;
        throw error;
      });
      controllers.push({ ...recommend(name, measurement, predictOrSimulate), labels });
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_QUERIES }, work));
  return { controllers: controllers.toSorted(byHeadroom), leftOut, missing: [] };
}

function byHeadroom(a: RankedController, b: RankedController): number {
  const headroom = ({ load }: RankedController): number => (load?.endedSecondsAgo === null ? load.headroom : 2);
  const rate = ({ load }: RankedController): number => load?.reconcilesPerSecond ?? 0;
  const name = ({ controller, labels }: RankedController): string => [controller, ...Object.values(labels)].join(" ");
  return headroom(a) - headroom(b) || rate(b) - rate(a) || name(a).localeCompare(name(b));
}
