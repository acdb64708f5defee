import { readFileSync } from "node:fs";
import { join } from "node:path";
import { matchesIn } from "./matches-in.ts";
import { controllerResults, type ControllersAnswer, type Finding, findingResults } from "./results.ts";
import { OWNERS, PROFILES, THRESHOLDS, type Workspace } from "./workspace.ts";

/** The objects of `Scene` and `ProfiledObjects`. A dump is in Kubernetes' format, so one serves all releases. */
const DUMP = join(import.meta.dirname, "dump.json");
/** The dump is read this long after its newest object was created, so that its findings pass their thresholds. */
const LATER_MS = 2 * 3_600_000;

/** What the commands find in the dump with the thresholds, owners and profiles of the release. */
export async function evaluation(workspace: Workspace): Promise<readonly string[]> {
  const created = matchesIn(readFileSync(DUMP, "utf8"), /"creationTimestamp": "([^"]+)"/g).map(Date.parse);
  const flags = [
    "-f",
    DUMP,
    "--at",
    new Date(Math.max(...created) + LATER_MS).toISOString(),
    ...THRESHOLDS,
    "--output=json",
  ];
  const jobs = JSON.parse(await workspace.stalewatchOutput("jobs", ...flags, ...OWNERS)) as { findings: Finding[] };
  const controllers = await workspace.stalewatchOutput("controllers", ...flags, ...PROFILES);
  return [...findingResults(jobs.findings), ...controllerResults(JSON.parse(controllers) as ControllersAnswer)];
}
