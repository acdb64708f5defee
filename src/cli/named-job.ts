import { oneLine, StalewatchError } from "../runtime/base/index.ts";
import type { JobsAnswer } from "../monitor/jobs/index.ts";
import { UsageError } from "./errors.ts";
import { inNamespaces } from "./listing.ts";
import { looksLikeDump } from "./read-files.ts";
import { mayHideFindings } from "./unread.ts";

// The argument of `stalewatch jobs NAME`.

/** The spellings of kubectl, of `-o name` and of the table. */
const JOB_TYPE = /^jobs?(\.v1)?(\.batch)?\//i;

/** Returns the name in `NAME` or `job/NAME`. Throws a `UsageError`. */
export function jobNameOf(argument: string): string {
  const name = argument.replace(JOB_TYPE, "");
  const typed = oneLine(argument);
  if (name === argument && looksLikeDump(name)) {
    throw new UsageError(`${typed} looks like a file`, `use -f ${typed}, or job/${typed} for a Job with that name`);
  }
  if (name === "" || name.includes("/")) {
    throw new UsageError(`"${typed}" is not the name of a Job`, "use NAME or job/NAME, and -n for the namespace");
  }
  return name;
}

/** Throws `JOB_NOT_FOUND`, because an answer without findings would look like a healthy Job. */
export function requireJob(
  { jobs = [], findings, unread }: JobsAnswer,
  name: string,
  namespaces: readonly string[],
): void {
  if (jobs.length + findings.length > 0) return;
  const problem = `Job ${oneLine(name)} not found${inNamespaces(namespaces)}`;
  const gap = unread.find((part) => mayHideFindings([part]) && ["files", "jobs.batch"].includes(part.what));
  if (gap) throw new StalewatchError("JOB_NOT_FOUND", `${problem}, but it may be in what was not read`, gap.message);
  const remedy = namespaces.length > 0 ? "check the name, or use -A" : "check the name; a namespace needs -n";
  throw new StalewatchError("JOB_NOT_FOUND", problem, remedy);
}
