import type { Outage } from "../../runtime/kube/index.ts";
import type { CronJobList } from "../cronjobs/index.ts";
import type { JobView, Unread } from "./index.ts";
import type { Finding, FindingGroup, JobCounts } from "../findings/index.ts";
import type { TargetMetrics } from "../targets/index.ts";

// The JSON of the monitor's routes. Times are RFC 3339 in UTC, unknown values are null, and `at` is the time of the answer.

/** `/api/v1/targets`. */
export interface TargetsAnswer {
  readonly at: string;
  readonly targets: readonly TargetView[];
}

/** Another process whose caches Stalewatch evaluates. */
export interface TargetView {
  readonly name: string;
  /** Without credentials and query. */
  readonly address: string;
  /** Whether the last scrape succeeded. Null before the first. */
  readonly up: boolean | null;
  /** The problem with the scrape or with the caches. */
  readonly message: string | null;
  readonly remedy: string | null;
  readonly lastScrapeAt: string | null;
  readonly lastSuccessAt: string | null;
  readonly scrapeSeconds: number | null;
  /** Null if the process does not use leader election. */
  readonly leader: boolean | null;
  readonly processStartedAt: string | null;
  /** Number of times that another process responded than before. */
  readonly restarts: number;
  readonly caches: number;
  /** Totals, including those from before a restart of the target. */
  readonly staleSyncSkips: TargetMetrics["skips"];
  /** Like `reconciles`, since the start of the target. */
  readonly queues: TargetMetrics["queues"];
  readonly reconciles: TargetMetrics["reconciles"];
  /** Problems with single metrics of the target. */
  readonly notes: readonly string[];
}

/** `/api/v1/jobs` and `stalewatch jobs -o json`. */
export interface JobsAnswer extends JobCounts {
  /** As of when the objects were evaluated. */
  readonly at: string;
  /** What `at` comes from. Only for dumps. */
  readonly atSource?: string;
  /** As of when objects in the oldest file were evaluated. Only for dumps. */
  readonly oldestAt?: string;
  /** Number of evaluated objects by resource. */
  readonly objects: Readonly<Record<string, number>>;
  /** By severity, then by age. Includes pending findings with `?all`. */
  readonly findings: readonly Finding[];
  /** Causes that several findings share, the most frequent first. */
  readonly groups: readonly FindingGroup[];
  /** What Stalewatch could not read, and how to fix it. */
  readonly notes: readonly string[];
  /** The parts of the input that this answer lacks. */
  readonly unread: readonly Unread[];
  /** Only during an outage of the API server, which explains what is unread. */
  readonly outage?: Outage | undefined;
  /** Only from a sidecar that does not watch all namespaces, and from a command that may read only its own. */
  readonly namespaces?: readonly string[];
  /** The label selector, if the request had one. */
  readonly selector?: string;
  /** The Jobs with the name in the request, if it had one. */
  readonly jobs?: readonly JobView[];
}

/** `/api/v1/cronjobs` and `stalewatch cronjobs -o json`. */
export interface CronJobsAnswer
  extends CronJobList, Pick<JobsAnswer, "atSource" | "oldestAt" | "unread" | "outage" | "namespaces" | "selector"> {
  readonly at: string;
  /** What Stalewatch could not read, and how to fix it. */
  readonly notes: readonly string[];
}
