// Finds evidence in the Prometheus metrics of a controller's pods: a hung worker, a deep queue, and failing requests or reconciles.
import { oneLine } from "../../library/base/index.ts";
import { identifier, shell } from "../../cluster/findings/index.ts";
import { DEEP_QUEUE, HUNG_SECONDS } from "../process/target-metrics.ts";
import { restartStep, type AppsWorkload } from "../process/workloads.ts";
import { type CauseEvidence, type EvidenceKind, stateEvidence } from "./evidence.ts";
import type { CauseText } from "./cause-text.ts";
import { logStep, type ProgramPods, saveLogStep } from "./pods.ts";
import type { ProgramFacts } from "./program.ts";
import { missingMetrics, type ProgramMetrics, type MetricSample, WINDOW_MINUTES } from "./program-metrics.ts";

/** Even a healthy program has fewer failures than this now and then. */
const MIN_FAILURES = 3;
/**
 * When no object is waiting, a worker only counts as stuck after this long, because some reconciles take many minutes.
 */
const HUNG_WITHOUT_WAITS_SECONDS = 3_600;

interface MeasuredProgram {
  readonly metrics: ProgramMetrics;
  readonly workload: AppsWorkload;
  readonly pods: ProgramPods;
}

/** Returns what may explain waiting objects. `queue` is the probable name of their work queue. If no queue has it, all count. */
export function evidenceInMetrics(measured: MeasuredProgram, queue: string, now: number): readonly CauseEvidence[] {
  const hung = highest(samplesForQueue(measured.metrics.longestSeconds, queue));
  const found: readonly (readonly [EvidenceKind, CauseText | undefined])[] = [
    ["hung-worker", hung && hung.value >= HUNG_SECONDS ? hungWorker(hung, measured) : undefined],
    ["failing-requests", failingRequests(measured)],
    ["deep-queue", deepQueue(measured, queue)],
  ];
  return found.flatMap(([kind, explanation]) => (explanation ? stateEvidence(kind, explanation, now) : []));
}

/** Returns evidence that raises a finding by itself if a reconcile has run for an hour, which no healthy program does. */
export function longHungWorker(
  { metrics, process: { workload }, pods }: ProgramFacts,
  now: number,
): readonly CauseEvidence[] {
  const longest = metrics && highest(metrics.longestSeconds);
  if (!metrics || !workload || !longest || longest.value < HUNG_WITHOUT_WAITS_SECONDS) return [];
  const since = now - longest.value * 1_000;
  const alone = { reason: "WorkerHangs", message: "One reconcile has run for over an hour", since } as const;
  return [{ ...stateEvidence("hung-worker", hungWorker(longest, { metrics, workload, pods }), now), alone }];
}

function failingRequests({ metrics, workload, pods }: MeasuredProgram): CauseText | undefined {
  const next = [logStep(workload, pods, "Find out which requests are failing.")];
  const { forbidden, failed } = failedRequests(metrics);
  const text = "the API server rejects its requests with 403, so it may lack a permission";
  if (forbidden >= MIN_FAILURES) return { cause: "forbidden", text, next };
  return failed >= MIN_FAILURES
    ? { cause: "api-errors", text: "its requests to the API server fail", next }
    : undefined;
}

function deepQueue({ metrics }: MeasuredProgram, queue: string): CauseText | undefined {
  const deep = highest(samplesForQueue(metrics.depth, queue));
  if (!deep || deep.value < DEEP_QUEUE) return undefined;
  const command = shell`stalewatch tune ${identifier(deep.labels["name"] ?? "")} --prometheus URL`;
  const text = `its work queue ${queueName(deep)} ${isGrowing(deep, metrics) ? "is growing" : "is deep"}`;
  return { cause: "deep-queue", text, next: [{ text: "Find out what is limiting its workers.", command }] };
}

/**
 * Explains that most reconciles fail. The retries of a single bad object look the same, so this is only the cause if
 * the controller saw the waiting objects.
 */
export function failingReconciles({ metrics, workload, pods }: MeasuredProgram, queue: string): CauseText | undefined {
  const own = metrics.reconciles.filter(({ labels }) => labels["controller"] === queue);
  const errors = sumOf(own.filter(({ labels }) => labels["result"] === "error"));
  if (errors < MIN_FAILURES || errors <= sumOf(own) / 2) return undefined;
  return {
    cause: "reconcile-errors",
    text: "most of its reconciles fail",
    next: [logStep(workload, pods, "Read their errors.")],
  };
}

function hungWorker(sample: MetricSample, { workload, pods }: MeasuredProgram): CauseText {
  const restart = restartStep(workload, "If its work never takes that long");
  return {
    cause: "hung-worker",
    text: `a worker on its ${queueName(sample)} queue is stuck`,
    next: [saveLogStep(workload, pods), restart],
  };
}

/** Summarizes the metrics for the user, one line per fact. */
export function factsInMetrics(metrics: ProgramMetrics): readonly string[] {
  const longest = highest(metrics.longestSeconds);
  const deepest = highest(metrics.depth);
  const errors = sumOf(metrics.reconciles.filter(({ labels }) => labels["result"] === "error"));
  const { forbidden, failed } = failedRequests(metrics);
  const missing = missingMetrics(metrics);
  const recently = `In the last ${WINDOW_MINUTES} minutes`;
  return [
    longest &&
      (longest.value < 1
        ? "No reconcile has been running for a second or more"
        : `A worker on queue ${queueName(longest)} has been busy for ${Math.round(longest.value)}s`),
    deepest &&
      (deepest.value < 1
        ? "Its work queues are empty"
        : `Its deepest work queue is ${queueName(deepest)}, with a depth of ${deepest.value}${isGrowing(deepest, metrics) ? ", and is growing" : ""}`),
    metrics.reconciles.length > 0 && `${recently}, ${errors} of ${sumOf(metrics.reconciles)} reconciles failed`,
    metrics.requests.length > 0 &&
      `${recently}, ${forbidden} of ${sumOf(metrics.requests)} requests got a 403, and ${failed} got a 5xx or no response`,
    missing.length > 0 &&
      `Not checked: Prometheus has no ${missing.join(", ")} with namespace and pod labels that match its pods`,
  ].filter((line) => typeof line === "string");
}

function highest(samples: readonly MetricSample[]): MetricSample | undefined {
  return samples.toSorted((a, b) => b.value - a.value)[0];
}

function failedRequests({ requests }: ProgramMetrics): { readonly forbidden: number; readonly failed: number } {
  const count = (code: RegExp): number => sumOf(requests.filter(({ labels }) => code.test(labels["code"] ?? "")));
  return { forbidden: count(/^403$/), failed: count(/^(?:5\d\d|<error>)$/) };
}

function isGrowing({ labels: { pod, name }, value }: MetricSample, { earlierDepth }: ProgramMetrics): boolean {
  return earlierDepth.some(
    (earlier) => earlier.labels["pod"] === pod && earlier.labels["name"] === name && earlier.value < value,
  );
}

function samplesForQueue(samples: readonly MetricSample[], queue: string): readonly MetricSample[] {
  const own = samples.filter(({ labels }) => labels["name"] === queue);
  return own.length > 0 ? own : samples;
}

function sumOf(samples: readonly MetricSample[]): number {
  return Math.round(samples.reduce((sum, { value }) => sum + value, 0));
}

function queueName({ labels }: MetricSample): string {
  return oneLine(labels["name"] ?? "");
}
