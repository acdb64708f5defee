// Tells the table which schedules are failing. As for Jobs, that lasts from the first failed run until one succeeds or the
// last failure expires, and frequent work gets a grace period. Pausing or deleting the schedule ends it too.
import { objectFailing } from "../../checks/index.ts";
import { warningAfter } from "../../cluster/findings/index.ts";
import { graceOfRuns } from "../../cluster/objects/index.ts";
import { type Digest, domainOf, type Parent, type ProfiledType } from "../../cluster/profiles/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import { thresholdsOf } from "../followed/assess.ts";
import type { ControllerObjects } from "../row.ts";
import { describeObject, type JudgeContext } from "./describe.ts";
import { expiryOf, type Schedule } from "./schedules.ts";

export interface LastSuccess {
  readonly type: ProfiledType;
  readonly namespace: string;
  readonly name: string;
  /** Wall time in milliseconds. */
  readonly atMs: number;
}

/** Returns the IDs of the failing schedules, and when each schedule last succeeded. */
export function judgeSchedules(
  all: readonly ControllerObjects[],
  context: JudgeContext,
): { readonly failing: ReadonlySet<string>; readonly successes: readonly LastSuccess[] } {
  const { problems, now } = context;
  const find = parentFinder(all, context);
  const failing = new Set<string>();
  const successes = all.flatMap((objects) =>
    objects.schedules.at(now).flatMap((schedule): LastSuccess | [] => {
      const { parent, record, latest } = schedule;
      const { key, lastSuccess, recent } = record;
      const { namespace = "" } = latest.metadata;
      if (lastSuccess && lastSuccess.createdMs >= (problems.get(key)?.sinceMs ?? Infinity)) problems.gone(key);
      const found = find(parent, namespace);
      // A single run is no schedule, unless we've lost the others in a restart.
      if (found === "none" || (recent.length < 2 && !problems.get(key))) return [];
      if (found?.state !== "paused" && reportFailure(objects, schedule, found, context)) failing.add(key);
      return lastSuccess ? { type: objects.waits.type, namespace, name: parent.name, atMs: lastSuccess.endMs } : [];
    }),
  );
  // After a restart, the failed runs may have been deleted.
  for (const problem of problems.all()) {
    const { schedule, resource } = problem.detail ?? {};
    if (!schedule || failing.has(problem.id) || now >= schedule.untilMs) continue;
    const found = find(schedule.parent, problem.namespace);
    if (found !== "none" && found?.state !== "paused" && all.some(({ waits }) => pluralOf(waits.type) === resource))
      failing.add(problems.failing(problem, problem.sinceMs, now).id);
  }
  return { failing, successes };
}

function reportFailure(
  objects: ControllerObjects,
  { parent, record, failed }: Schedule,
  own: Digest | undefined,
  context: JudgeContext,
): boolean {
  const [last, untilMs] = [record.failures.at(-1), expiryOf(record)];
  if (!last || !failed || context.now >= untilMs) return false;
  const { name: run, labels, annotations } = (objects.waits.get(failed.metadata.uid) ?? failed).metadata;
  // Teams, thresholds and silences can be set on the schedule or on its runs.
  const marks = {
    labels: { ...own?.metadata.labels, ...labels },
    annotations: own?.metadata.annotations ?? annotations,
  };
  const subject = {
    ...failed,
    metadata: { ...failed.metadata, ...marks, name: parent.name, uid: record.key },
  } as Digest;
  const { count, isLonger } = record.streakUntil(last);
  const streak = count === 1 ? "The last run" : `${isLonger ? "More than the" : "The"} last ${count} runs`;
  const detail = {
    ...describeObject(objects, subject, failed, context),
    message: `${streak} failed. ${run} says: ${failed.failure ?? "nothing"}`,
    schedule: { parent, run, endMs: last.endMs, untilMs },
  };
  const check = { ...objectFailing, thresholds: warningAfter(graceOfRuns(record) ?? 0) };
  const rating = { thresholds: thresholdsOf(subject, check, context.thresholds), detail };
  context.problems.failing(objects.failures.subjectOf(subject), record.failingSinceMs(last), context.now, rating);
  return true;
}

/**
 * Returns a function that looks up a schedule. It says `none` if that has been deleted, or if the parent is a run itself,
 * whose children are its steps. It returns undefined if we don't read that type.
 */
function parentFinder(
  all: readonly ControllerObjects[],
  { coverageOf }: JudgeContext,
): (parent: Parent, namespace: string) => Digest | "none" | undefined {
  const byKind = Map.groupBy(all, ({ waits: { type } }) => `${type.kind.toLowerCase()}.${domainOf(type.group)}`);
  const byName = new Map<string, ReadonlyMap<string, Digest>>();
  return ({ kind, domain, name }, namespace) => {
    const types = byKind.get(`${kind}.${domain}`)?.map(({ waits }) => waits);
    if (!types) return undefined;
    if (types.some(({ runsOnce }) => runsOnce)) return "none";
    const objects = byName.getOrInsertComputed(`${kind}.${domain}`, () => {
      const own = types.flatMap((waits) => [...waits.objects()]);
      return new Map(own.map((one) => [`${one.metadata.namespace ?? ""}/${one.metadata.name}`, one]));
    });
    const found = objects.get(`${namespace}/${name}`) ?? objects.get(`/${name}`);
    if (found) return found.deletedAt === undefined ? found : "none";
    return types.every(({ type }) => coverageOf(type).problem === undefined) ? "none" : undefined;
  };
}
