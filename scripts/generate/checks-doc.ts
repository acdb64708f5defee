import { captfOwners } from "../../src/cluster/objects/index.ts";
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
} from "../../src/checks/index.ts";

/** Generates docs/reference/checks.md from the checks. */
export function checksDoc(): string {
  const [owner] = captfOwners;
  return `# Checks

These checks find stuck Jobs, CronJobs and owners of Jobs, and controllers that aren't responding. \`stalewatch explain CHECK\` prints the section of one check.
This page is generated from the code: run \`npm run generate\`.

A **healthy case** is a state that looks like the problem, but is normal. The checks of owners apply only to custom resources. The [glossary](../glossary.md) defines the other terms.

| Check | Problem |
|---|---|
${allChecks.map(({ id, title }) => `| [\`${id}\`](#${id}) | ${title} |`).join("\n")}

## Severity

| Severity | Meaning |
|---|---|
| \`critical\` | The cluster or a controller is at fault. |
| \`warning\` | The team that owns the namespace needs to act. |
| \`info\` | The finding is listed, but raises no alert. |

Each check has thresholds for the age of a problem. By default, a warning never becomes critical with age. A finding that is still below all its thresholds is \`pending\`: \`stalewatch jobs --all\` lists it, and it
raises no alert.

Most ages count from a timestamp in the API. Some problems have none: the API does not say when a Job or pod was deleted, for example. The age of such a problem
counts from the time at which Stalewatch first saw it, and the finding's \`sinceSource\` is \`observed\` in JSON. The sidecar [saves these times](chart.md#saved-state),
so that a restart neither resolves an alert nor raises it again.

The default thresholds are this project's proposals, unless one of a check's sources gives the value. Change them with [\`--thresholds\`](../jobs.md#thresholds).

## Root causes

A finding that follows from another one is listed with "caused by" (\`causedBy\` in JSON, \`caused_by\` in metrics). Only its cause raises an alert.
A finding that is pending or silenced can still be a cause. A finding cannot be a cause if its severity is \`info\`, or if the threshold of its check is \`never\`.
The exception is Kueue: a Kueue that is scaled to zero is a cause, although its finding is \`info\`.

| Cause | What follows from it |
|---|---|
| a stuck run | \`run-blocked\` or \`too-many-jobs\` of its CronJob |
| a failed run, or a stuck run whose finding is no longer pending | \`no-success\` of its CronJob |
| a run whose volume cannot be attached or mounted | \`SandboxNotReady\` of other runs of the same CronJob, if the events of those runs have expired |
| kube-controller-manager has no leader | skipped runs, \`ForegroundDeletion\`, \`tracking-finalizer\`, and findings about the Job, CronJob or TTL controller |
| kube-scheduler has no leader | pods that it does not schedule |
| Kueue has no leader | queued Jobs, \`WorkloadMissing\`, \`WorkloadIgnored\`, \`kueue-suspended\` and \`kueue-quota-leak\` |
| a Lease has no leader | the findings of the [controllers](../controllers.md) that use this Lease |
| a controller of kube-controller-manager is critical, or a scheduler isn't responding | findings about the Job, CronJob or TTL controller, or about pods that this scheduler does not schedule |
| the controller \`kueue\` isn't responding, or is scaled to zero | the same as if Kueue has no leader |
| the [API server's own cache lags](../lag.md#the-api-servers-own-cache) | findings about the controllers, schedulers and leases above, if the age of the finding is at most twice the lag |

Only a sidecar measures the lag of the API server's cache. The last three causes in the table do not change the metrics of the findings that follow from them.
Instead, the alert rules [group or hold back](alerts.md#one-alert-per-cause) the alerts of those findings.

## Order

An object has at most one finding. The checks run in the order below, and the first finding that is not pending is reported. If the pods of a Job have two different problems, the message names both.

The checks in a row run only if the object is in the state in the left column. "Stop" means that the later rows are skipped for an object in that state,
except for rows marked "even after a stop".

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
    const cells = [...new Set(inStage.map(({ id }) => `\`${id}\``)), ...(final && !general ? ["stop"] : [])];
    const last = rows.at(-1);
    if (last?.stage === stage) last.cells.push(...cells);
    else rows.push({ stage, cells });
  }
  const lines = rows.map(({ stage, cells }) => `| ${stage} | ${cells.join(", ")} |`);
  return `| ${subject} | Checks |\n|---|---|\n${lines.join("\n")}\n`;
}
