// Says which types a dump lacks. A List of kubectl does not show whether a type was asked for, so its absence proves nothing.
import { type Resource, resources } from "../../../runtime/kube/index.ts";
import { countsPods } from "../unread.ts";
import type { Dump } from "./dump.ts";

/** Notes what the checks of Jobs lack. `name` refers to all files. */
export function noteMissingForJobs(dump: Dump, name: string): void {
  const { snapshot } = dump;
  if (!dump.covers(resources.jobs)) {
    const effect = snapshot.knows(resources.pods) ? "only problems of pods are reported" : "none was checked";
    noteAbsent(dump, name, resources.jobs, `there are no Jobs, so ${effect}`);
  } else if (!dump.covers(resources.pods) && [...snapshot.list(resources.jobs)].length > 0) {
    const message = "there are no pods, so problems of pods are not found: add pods to the dump";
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
  }
}

function noteAbsent(dump: Dump, name: string, type: Resource, message: string): void {
  dump.note(name, undefined, message);
  dump.unread.addAbsent(type, message);
}
