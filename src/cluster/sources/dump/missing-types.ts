// Says which types a dump lacks. A List of kubectl does not show whether a type was asked for, so its absence proves nothing.
import { controllerOf, type Resource, resources } from "../../../library/kube/index.ts";
import { countsPods, pluralOf } from "../unread.ts";
import type { Dump } from "./dump.ts";

/** Notes what the checks of Jobs lack. `name` refers to all files, and `pod` is the one that the user has named. */
export function noteMissingForJobs(dump: Dump, name: string, pod?: string): void {
  const { snapshot } = dump;
  if (!dump.covers(resources.jobs)) {
    const effect = snapshot.knows(resources.pods) ? "only pod problems are reported" : "none was checked";
    // A pod of a Job proves that Jobs were left out. They may have failed without leaving a pod.
    const hasJobs = snapshot
      .listDecodable(resources.pods)
      .some((one) => controllerOf(one)?.kind === resources.jobs.kind);
    // Jobs that cannot be decoded were not left out, and are reported already.
    const isReported = dump.unread.list().some(({ what }) => what === pluralOf(resources.jobs));
    const areLeftOut = hasJobs && !isReported && pod === undefined;
    noteAbsent(dump, name, resources.jobs, `there are no Jobs, so ${effect}`, areLeftOut);
  } else if (!dump.covers(resources.pods) && [...snapshot.list(resources.jobs)].length > 0) {
    const message = "there are no pods, so pod problems cannot be detected: add pods to the dump";
    // Jobs that have finished or wait need not have pods.
    if (snapshot.listDecodable(resources.jobs).some(countsPods)) noteAbsent(dump, name, resources.pods, message);
    else dump.note(name, undefined, message);
  }
}

/** Notes what the list of CronJobs and their runs lacks. */
export function noteMissingForCronJobs(dump: Dump, name: string): void {
  if (!dump.covers(resources.cronJobs)) {
    noteAbsent(dump, name, resources.cronJobs, "there are no CronJobs, so none was checked");
  }
  if (!dump.covers(resources.jobs)) {
    noteAbsent(dump, name, resources.jobs, "there are no Jobs, so the results of runs are not known");
  } else if (!dump.covers(resources.pods) && dump.snapshot.listDecodable(resources.jobs).some(countsPods)) {
    const message = "there are no pods, so a stuck run cannot be detected: add pods to the dump";
    dump.unread.addAbsent(resources.pods, `${name}: ${message}`, true);
  }
}

function noteAbsent(dump: Dump, name: string, type: Resource, message: string, required: boolean = false): void {
  dump.note(name, undefined, message);
  dump.unread.addAbsent(type, message, required);
}
