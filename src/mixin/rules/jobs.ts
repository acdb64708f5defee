import { type CheckInfo, checks, jobOrder, podOrder } from "../../jobs/index.ts";
import type { AlertRule, RuleGroup } from "../alert-rule.ts";

type Severity = "warning" | "critical";

/** If this many owners are affected by one cause, a single alert replaces theirs. */
const SHARED_BY = 5;

/** A critical object is also in the warning alert, so that an Alertmanager inhibition can hide the warning without a gap. */
const AT_LEAST: Readonly<Record<Severity, string>> = {
  warning: 'severity=~"warning|critical"',
  critical: 'severity="critical"',
};

const jobChecks: ReadonlySet<string> = new Set(
  [...jobOrder, ...podOrder].flatMap((stage) => stage.checks).map(({ id }) => id),
);

interface Kind {
  readonly alert: AlertRule["name"];
  readonly resources: string;
  readonly checks: readonly CheckInfo[];
}

const jobs: Kind = {
  alert: "StalewatchJobStuck",
  resources: 'resource=~"jobs|pods"',
  checks: checks.filter(({ id }) => jobChecks.has(id) && id !== "job-failed"),
};
const owners: Kind = {
  alert: "StalewatchJobOwnerStuck",
  resources: 'resource!~"jobs|pods"',
  checks: checks.filter(({ id }) => !jobChecks.has(id)),
};

/** A template that prints the title of the alert's check, because Prometheus only knows its id. */
function titleOf(kind: Kind): string {
  const cases = kind.checks.map(({ id, title }) => `if eq $labels.check "${id}" }}${title}`);
  return `{{ ${cases.join("{{ else ")}{{ else }}{{ $labels.reason }}{{ end }}`;
}

/** The number of affected owners per cause. */
function sharedCauses(severity: Severity): string {
  return `count by (cluster, cause) (
  count by (cluster, cause, namespace, owner_kind, owner_name) (stalewatch_stuck_since_timestamp_seconds{cause!="", ${AT_LEAST[severity]}})
) >= ${SHARED_BY}`;
}

/**
 * Alerts per owner, not per object: a new run of a CronJob does not start another alert, and a successful one ends it. The exporter
 * decides the severity, because thresholds depend on the object.
 */
function stuck(kind: Kind, severity: Severity): AlertRule {
  return {
    name: kind.alert,
    severity,
    expr: `(
  time()
  -
  min by (cluster, namespace, check, reason, owner_kind, owner_name, cause) (stalewatch_stuck_since_timestamp_seconds{${kind.resources}, ${AT_LEAST[severity]}})
)
unless on (cluster, cause)
(${sharedCauses(severity)})`,
    for: "1m",
    keepFiringFor: "5m",
    summary: `{{ $labels.owner_kind }} {{ $labels.namespace }}/{{ $labels.owner_name }}: ${titleOf(kind)}`,
    description:
      "It has been stuck for {{ $value | humanizeDuration }} and does not recover without help ({{ $labels.reason }}).",
    next: "stalewatch jobs -n {{ $labels.namespace }}",
  };
}

function sharedCause(severity: Severity): AlertRule {
  return {
    name: "StalewatchSharedCause",
    severity,
    expr: sharedCauses(severity),
    for: "1m",
    keepFiringFor: "5m",
    summary: "Many Jobs are stuck: {{ $labels.cause }}",
    description:
      "{{ $value }} CronJobs or other owners have stuck Jobs because of {{ $labels.cause }}. They raise no alerts of their own.",
    next: "stalewatch jobs",
  };
}

/** Stuck Jobs and their owners. */
export const jobRules: RuleGroup = {
  name: "stalewatch.jobs",
  rules: [
    stuck(jobs, "warning"),
    stuck(jobs, "critical"),
    stuck(owners, "warning"),
    stuck(owners, "critical"),
    sharedCause("warning"),
    sharedCause("critical"),
  ],
};
