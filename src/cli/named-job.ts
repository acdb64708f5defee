import { oneLine, StalewatchError } from "../library/base/index.ts";
import type { JobsReport, JobsQuery } from "../jobs/index.ts";
import { UsageError } from "./errors.ts";
import { inNamespaces } from "./listing.ts";
import { looksLikeDump } from "./read-files.ts";
import { formatAge } from "./output.ts";
import { mayHideFindings } from "./unread.ts";

// Interprets the argument of `stalewatch jobs NAME` and `stalewatch cronjobs NAME`.
//
// People paste names from kubectl and from alerts, so `backup`, `job.batch/backup`, `cronjob/backup` and
// `pod/backup-x7k2p` all work. A name that matches nothing is an error, because an empty report would look healthy.

/** The prefixes that kubectl accepts, and that `-o name` and our table print. */
const JOB_TYPE = /^jobs?(\.v1)?(\.batch)?\//i;
const CRONJOB_TYPE = /^(cronjobs?|cj)(\.v1)?(\.batch)?\//i;
const POD_TYPE = /^(pods?|po)(\.v1)?\//i;
/** Matches KIND/NAME, but not `v1/pods`, which is a resource type as `--watch` used to accept it. */
const OWNER = /^(?!v\d)[a-z][\w.-]*\/[^/]+$/i;

/** Returns the name in `NAME` or `job/NAME`. Throws a `UsageError`. */
function jobNameOf(argument: string): string {
  return nameIn(argument, "Job", JOB_TYPE);
}

/** Returns the name in `NAME` or `cronjob/NAME`. Throws a `UsageError`. */
export function cronJobNameOf(argument: string): string {
  return nameIn(argument, "CronJob", CRONJOB_TYPE);
}

function nameIn(argument: string, kind: string, prefix: RegExp): string {
  const name = argument.replace(prefix, "");
  const [typed, type] = [oneLine(argument), kind.toLowerCase()];
  if (name === argument && looksLikeDump(name)) {
    throw new UsageError(
      `${typed} looks like a file`,
      `use -f ${typed}, or ${type}/${typed} for a ${kind} with that name`,
    );
  }
  if (name === "" || name.includes("/")) {
    throw new UsageError(
      `"${typed}" is not the name of a ${kind}`,
      `use NAME or ${type}/NAME, and -n for the namespace`,
    );
  }
  return name;
}

/** Returns the queries to try, in order. A Job takes precedence over an owner with the same name. */
export function lookupsOf(argument: string): readonly Pick<JobsQuery, "name" | "owner" | "pod">[] {
  if (POD_TYPE.test(argument)) {
    const pod = nameIn(argument, "Pod", POD_TYPE);
    return [{ owner: `pod/${pod}`, pod }];
  }
  if (OWNER.test(argument) && !JOB_TYPE.test(argument)) return [{ owner: argument }];
  const name = jobNameOf(argument);
  // If a tool creates Jobs without an owner, alerts call them `Job/prefix-*`.
  return name === argument || name.endsWith("*") ? [{ name }, { owner: name }] : [{ name }];
}

export function isFound({ jobs = [], owners = [], pods = [], findings }: JobsReport): boolean {
  return jobs.length + owners.length + pods.length + findings.length > 0;
}

/** Throws `JOB_NOT_FOUND`, because a report without findings would look like a healthy Job. */
export function requireJob(report: JobsReport, argument: string, namespaces: readonly string[]): void {
  if (isFound(report)) return;
  if (report.lastEvents) throw onlyInEvents(report, argument.slice(argument.indexOf("/") + 1), namespaces);
  if (CRONJOB_TYPE.test(argument)) throw notFound("CronJob", cronJobNameOf(argument), namespaces, report.unread);
  if (POD_TYPE.test(argument)) throw podNotFound(report, nameIn(argument, "Pod", POD_TYPE), namespaces);
  // An unknown kind is more likely a namespace or a folder, for which `jobNameOf` throws.
  throw notFound("Job", jobNameOf(argument), namespaces, report.unread);
}

/**
 * Builds the error for an object of which only Events remain. It doesn't say "deleted", because a dump may just lack
 * it.
 */
function onlyInEvents(
  { at, lastEvents = [] }: JobsReport,
  name: string,
  namespaces: readonly string[],
): StalewatchError {
  const own = lastEvents.find(({ object }) => object.name === name)?.object;
  const sentences = lastEvents.map(({ object, at: eventAt, reason, message }) => {
    const age = eventAt === null ? "" : `, ${formatAge(Date.parse(at) - Date.parse(eventAt))} ago`;
    // The kubelet reports `Killing` only for a container that runs.
    const fate = reason === "Killing" ? " was stopped while running" : "";
    return `${object.name === name ? "" : `${object.kind} ${object.name}${fate}: `}${message} (${reason}${age})`;
  });
  const where = namespaces.length === 1 ? "" : ` in namespace ${own?.namespace}`;
  const problem = `${own?.kind} ${name} not found${inNamespaces(namespaces)}, but its Events remain${where}: ${sentences.join("; ")}`;
  const hasSucceeded = lastEvents.some(({ reason }) => reason === "Completed");
  const remedy = hasSucceeded
    ? "it succeeded, so there is nothing to do"
    : "logs are deleted with their pods; to keep a Job's log next time, run the sidecar with --keep-logs";
  return new StalewatchError("JOB_NOT_FOUND", oneLine(problem), remedy);
}

function podNotFound({ pods, unread }: JobsReport, name: string, namespaces: readonly string[]): StalewatchError {
  if (pods) return notFound("Pod", name, namespaces, unread);
  return new StalewatchError(
    "JOB_NOT_FOUND",
    `Pod ${oneLine(name)} has no separate finding`,
    "to see its timeline, read from the cluster or a dump: the sidecar, recordings and --watch only track Jobs",
  );
}

export function notFound(
  kind: "CronJob" | "Job" | "Pod",
  name: string,
  namespaces: readonly string[],
  unread: JobsReport["unread"],
): StalewatchError {
  const problem = `${kind} ${oneLine(name)} not found${inNamespaces(namespaces)}`;
  const type = kind === "CronJob" ? "cronjobs.batch" : "jobs.batch";
  const gap = unread.find((part) => mayHideFindings([part]) && ["files", type].includes(part.what));
  if (gap)
    return new StalewatchError(
      "JOB_NOT_FOUND",
      `${problem}, but it may be among the objects that were not read`,
      gap.message,
    );
  const remedy = namespaces.length > 0 ? "check the name, or use -A" : "check the name; to select a namespace, use -n";
  return new StalewatchError("JOB_NOT_FOUND", problem, remedy);
}
