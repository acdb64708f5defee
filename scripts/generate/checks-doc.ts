import { captfOwners } from "../../src/monitor/objects/index.ts";
import {
  allChecks,
  cronJobOrder,
  jobOrder,
  leaseOrder,
  ownerOrder,
  podOrder,
  renderCheckInfo,
  type CheckStage,
  workloadOrder,
} from "../../src/monitor/checks/index.ts";

/** Generates docs/reference/checks.md from the checks. */
export function checksDoc(): string {
  const [owner] = captfOwners;
  return `# Checks

These checks find stuck Jobs, CronJobs and owners of Jobs, and controllers that do not answer. \`stalewatch explain image-pull\` prints the same description. This page
is generated from the code: run \`npm run generate\`.

| Check | Problem |
|---|---|
${allChecks.map(({ id, description }) => `| [\`${id}\`](#${id}) | ${description} |`).join("\n")}

## Severity

| Severity | Meaning |
|---|---|
| \`critical\` | The cluster or a controller is at fault. |
| \`warning\` | The team of the namespace needs to act. |
| \`info\` | The finding is listed, but raises no alert. |

Each check has thresholds for the age of a problem. By default, a warning never becomes critical with age. A finding that is younger than all thresholds is \`pending\`: \`stalewatch jobs --all\` lists it, and it
raises no alert.

Most ages count from a timestamp in the API. Some problems have none: the API does not say when a Job or pod was deleted, for example. Their ages
count from the first evaluation that finds the problem, and \`sinceSource\` is \`observed\`. The sidecar saves these times in the folder of
\`--state-dir\`, so that a restart neither resolves an alert nor raises it again. In \`deploy/stalewatch.yaml\`, the folder survives a restart of the
container, but not a new pod. To keep it longer, mount a PersistentVolumeClaim there.

The thresholds are our proposals unless a source says otherwise. Change them with [\`--thresholds\`](../jobs.md#thresholds).

## Root causes

A finding that follows from another one is listed with "caused by" (\`causedBy\` in JSON, \`caused_by\` in metrics). Only its cause raises an alert.
A cause may be pending or silenced. A finding of severity \`info\`, or of a check that is set to \`never\`, is not a cause, except a Kueue that is scaled to zero.

| Cause | What follows from it |
|---|---|
| a stuck run | \`run-blocked\` or \`too-many-jobs\` of its CronJob |
| a failed run, or a stuck one that is no longer pending | \`no-success\` of its CronJob |
| a run whose volume cannot be attached or mounted | \`SandboxNotReady\` of other runs of its CronJob, whose events have expired |
| kube-controller-manager has no leader | skipped runs, \`ForegroundDeletion\`, \`tracking-finalizer\`, and findings about the Job, CronJob or TTL controller |
| kube-scheduler has no leader | pods that it does not schedule |
| Kueue has no leader | queued Jobs, \`WorkloadMissing\`, \`WorkloadIgnored\`, \`kueue-suspended\` and \`kueue-quota-leak\` |
| a Lease has no leader | the rows of its [controllers](../controllers.md) |
| a controller of kube-controller-manager is critical, or a scheduler does not answer | findings about the Job, CronJob or TTL controller, or pods that it does not schedule |
| the controller \`kueue\` does not answer, or is scaled to zero | the same as if Kueue has no leader |
| the [API server is late](../lag.md#the-api-servers-own-cache) | findings about those controllers, schedulers and leases that are at most twice as old as its lag |

Only a sidecar knows that the API server is late. The last three causes do not change the metrics of a finding, and Alertmanager inhibits their alerts.

## Order

An object has at most one finding. The checks run in the order below, and the first finding that is not pending is reported. Its message also names [a second problem](jobs.md#two-problems). Checks run only if the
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
  stages: readonly Pick<CheckStage<never>, "stage" | "checks" | "final" | "general">[],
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
