import { captfOwners } from "../../src/monitor/objects/index.ts";
import {
  allChecks,
  cronJobOrder,
  jobOrder,
  leaseOrder,
  ownerOrder,
  podOrder,
  renderCheckInfo,
  type Stage,
  workloadOrder,
} from "../../src/monitor/checks/index.ts";

/** Generates docs/checks.md from the checks. */
export function checksDoc(): string {
  const [owner] = captfOwners;
  return `# Checks

Stalewatch finds stuck Jobs, CronJobs and owners of Jobs, and controllers that do not answer, with these checks. \`stalewatch explain image-pull\` prints the same description. This page
is generated from the code: run \`npm run generate\`.

| Check | Problem |
|---|---|
${allChecks.map(({ id, description }) => `| [\`${id}\`](#${id}) | ${description} |`).join("\n")}

## Severity

The age of a problem determines its severity. A finding that is younger than all thresholds is \`pending\`: \`stalewatch jobs --all\` lists it, and it
raises no alert.

Most ages count from a timestamp in the API. Some problems have none: the API does not say when a Job or pod was deleted, for example. Their ages
count from the first evaluation that finds the problem, and \`sinceSource\` is \`observed\`. The sidecar saves these times in the folder of
\`--state-dir\`, so that a restart neither resolves an alert nor raises it again. In \`deploy/stalewatch.yaml\`, the folder survives a restart of the
container, but not a new pod. Mount a PersistentVolumeClaim there if it should.

The thresholds are our proposals unless a source says otherwise. Change them with \`--thresholds\`.

## Order

An object has at most one finding. The checks run in the order below, and the first finding that is not pending is reported. Checks run only if the
object is in the state on the left. "Stop" means that no later check runs.

${orderOf("Job", jobOrder)}
${orderOf("Pod", podOrder)}
${orderOf("CronJob", cronJobOrder)}
${orderOf("Lease", leaseOrder)}
${owner ? orderOf("Owner", ownerOrder(owner)) : ""}
${orderOf("Kueue Workload", workloadOrder)}
${allChecks.map(renderCheckInfo).join("\n")}`;
}

function orderOf(
  subject: string,
  stages: readonly Pick<Stage<never>, "stage" | "checks" | "final" | "general">[],
): string {
  const rows: { stage: string; cells: string[] }[] = [];
  for (const { stage: state, checks: inStage, final, general } of stages) {
    const stage = general ? `${state}, even after a stop` : state;
    const cells = [...inStage.map(({ id }) => `\`${id}\``), ...(final && !general ? ["stop"] : [])];
    const last = rows.at(-1);
    if (last?.stage === stage) last.cells.push(...cells);
    else rows.push({ stage, cells });
  }
  const lines = rows.map(({ stage, cells }) => `| ${stage} | ${cells.join(", ")} |`);
  return `| ${subject} | Checks |\n|---|---|\n${lines.join("\n")}\n`;
}
