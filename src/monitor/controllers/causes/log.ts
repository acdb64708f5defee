// Picks the error in a log that explains why its program does not work.
import { changes, type LogLine } from "../../findings/index.ts";
import type { ClientError, ProgramLog } from "../../logs/index.ts";
import type { Process } from "../process/processes.ts";
import { typeOf } from "../process/workloads.ts";
import type { Explanation } from "./explanation.ts";
import { isOfCache, isOfElection } from "./grant.ts";
import { logStep, type ProgramPods } from "./pods.ts";
import { explainReports } from "./refusal-text.ts";
import { isOwn, LONGEST_RETRY_MS } from "./refusals.ts";
import type { Report } from "./report.ts";

/** Clients try a watch or a Lease again at least once a minute. */
const RECENT_MS = 3 * 60_000;
/** A program ends within this time after the error that stops it. */
const FATAL_MS = 60_000;
/** The times of objects have whole seconds, and clocks differ. */
const SLACK_MS = 2_000;

export interface LoggedCause extends Explanation {
  readonly line: LogLine;
  /** Empty unless a refusal is the cause. */
  readonly reports: readonly Report[];
}

export interface Trouble {
  /** When it began. An error that has ended before cannot be its cause. */
  readonly since: number;
  /** That of the object that has waited longest. */
  readonly namespace?: string | undefined;
}

export function causeInLog(
  read: ProgramLog,
  process: Process,
  pods: ProgramPods,
  { since, namespace }: Trouble,
  now: number,
): LoggedCause | undefined {
  const fitting = pods.failure ? fatalErrors(read) : currentErrors(read, since, now);
  const errors = fitting
    .filter(({ refusal }) => !refusal || isOwn(refusal, process))
    .toSorted((a, b) => rankOf(a) - rankOf(b) || b.at - a.at);
  const [first] = errors;
  if (!first || !process.workload) return undefined;
  const line = { text: first.text, isCause: true };
  // A program that ends at a refusal has usually not begun to reconcile.
  const about = pods.failure ? process.workload.object.metadata.namespace : namespace;
  const reports = errors.flatMap((error) => reportOf(error, about) ?? []);
  if (first.refusal) return { ...explainReports(reports as [Report], process), line, reports };
  // One failure is normal when an API server restarts.
  const isRepeated = first.isLasting || errors.filter(({ activity }) => activity === first.activity).length > 1;
  if (!isRepeated && !pods.failure) return undefined;
  const next = [
    logStep(
      process.workload,
      pods,
      "Read why its requests fail. If the API server does not answer, check the network policies of its namespace.",
    ),
    changes.restartWorkload(
      process.workload.object,
      typeOf(process.workload),
      "If it does not recover after the repair",
    ),
  ];
  return first.activity === "lease"
    ? { cause: "lease-failed", text: "it cannot get or renew its Lease", next, line, reports }
    : { cause: "watch-failed", text: "it cannot list or watch its objects", next, line, reports };
}

function reportOf({ refusal, activity, text }: ClientError, namespace: string | undefined): Report | undefined {
  if (refusal?.cause !== "forbidden") return refusal && { refusal, source: "log", namespace };
  const fitsActivity = (activity === "watch" && isOfCache(refusal)) || (activity === "lease" && isOfElection(refusal));
  // The error of a reconcile can quote a spec, and that can imitate the words of a client.
  return { refusal, source: "log", namespace, isOfClient: fitsActivity && !/reconcil/i.test(text) };
}

/** A cache that does not fill stops everything, and a refusal says more than a timeout. */
function rankOf({ activity, refusal }: ClientError): number {
  if (!refusal) return 2;
  return activity === "request" ? 1 : 0;
}

function fatalErrors({ log, errors, endsAt }: ProgramLog): readonly ClientError[] {
  // Something else has killed it, but a probe fails while its cache does not fill.
  const candidates = errors.filter(
    ({ activity, text }) => activity !== "request" || (!log.isUnfinished && log.line?.text.includes(text.slice(-60))),
  );
  return candidates.filter(({ at, isLasting }) => isLasting || at >= endsAt - FATAL_MS);
}

function currentErrors({ errors }: ProgramLog, since: number, now: number): readonly ClientError[] {
  return errors.filter(({ activity, refusal, at, isLasting }) => {
    // An object may name a type that does not exist.
    if (activity === "request" && refusal?.cause === "type-not-served") return false;
    return isLasting || at >= Math.max(since - SLACK_MS, now - (activity === "request" ? LONGEST_RETRY_MS : RECENT_MS));
  });
}
