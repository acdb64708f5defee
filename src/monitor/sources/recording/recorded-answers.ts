import { type Resource, resources } from "../../../runtime/kube/index.ts";
import { type CronJobList, cronJobsIn, selectCronJobs } from "../../cronjobs/index.ts";
import {
  type AnswerOptions,
  type CheckOptions,
  type EvaluationAnswer,
  lacksPods,
  pluralOf,
  type Unread,
  unreadIn,
  unreadOfCronJobs,
} from "../../jobs/index.ts";
import type { Replayed } from "../../answers/replay.ts";

interface Coverage {
  readonly at: string;
  readonly unread: readonly Unread[];
  /** Those that were recorded, unless that is all of them or the query has its own. */
  readonly namespaces?: readonly string[];
}

/** The Jobs at the end of a replay. `omitted` counts the pending findings that only `all` lists. */
export function jobsInRecording(
  replayed: Replayed,
  { all = false, ...selection }: Omit<AnswerOptions, "now" | "isUnread">,
): EvaluationAnswer & Coverage & { readonly omitted: number } {
  const { now, snapshot, evaluation, unread } = replayed.state;
  const answer = evaluation.answer({
    ...selection,
    now,
    all: true,
    isUnread: (job) =>
      unread.hides(job, () => snapshot.podsOf(job.metadata.uid).length) ||
      (!snapshot.knows(resources.pods) && lacksPods(job, 0)),
  });
  const findings = answer.findings.filter(({ state }) => all || state !== "pending");
  const coverage = coverageOf(replayed, [resources.jobs, resources.pods], selection.namespaces ?? []);
  return { ...coverage, ...answer, findings, omitted: answer.findings.length - findings.length };
}

/** The CronJobs at the end of a replay. */
export function cronJobsInRecording(
  replayed: Replayed,
  {
    cronTimeZone,
    selector,
    namespaces = [],
  }: Pick<CheckOptions, "cronTimeZone"> & Pick<AnswerOptions, "selector" | "namespaces">,
): CronJobList & Coverage {
  const { now, snapshot } = replayed.state;
  const list = selectCronJobs(
    cronJobsIn(snapshot, now, cronTimeZone),
    snapshot.listDecodable(resources.cronJobs),
    selector,
  );
  const coverage = coverageOf(replayed, [resources.cronJobs, resources.jobs], namespaces);
  return { ...coverage, ...list, unread: unreadOfCronJobs(coverage.unread) };
}

/** `types` are those that the answer needs. Empty `namespaces` means all. */
function coverageOf({ answer, state }: Replayed, types: readonly Resource[], namespaces: readonly string[]): Coverage {
  const { now, snapshot } = state;
  const { namespaces: recorded } = answer.controllers.final;
  const at = new Date(now).toISOString();
  const unlisted = types
    .filter((type) => !snapshot.knows(type))
    .map(pluralOf)
    .filter((what) => !answer.unread.some((part) => part.what === what))
    .map((what) => ({ what, namespace: null, required: true, message: `the recording has no ${what} until ${at}` }));
  const unrecorded = namespaces
    .filter((namespace) => recorded?.includes(namespace) === false)
    .map((namespace) => {
      return { what: "files", namespace, required: true, message: `the recording lacks namespace ${namespace}` };
    });
  const unread = unreadIn([...answer.unread, ...unlisted, ...unrecorded], namespaces);
  return { at, unread, ...(recorded && namespaces.length === 0 && { namespaces: recorded }) };
}
