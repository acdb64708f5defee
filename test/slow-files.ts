/**
 * `npm test` leaves out these files, and `npm run test:slow` runs them with the type tests.
 * A file belongs here if it takes over a second, and quicker ones test the same part of the product.
 */
export const SLOW_FILES: readonly string[] = [
  // Static checks
  "docs/code-blocks",
  "docs/errors",
  "field/related-tests",
  "layers",
  "runtime-graph",

  // Many runs of promtool
  "cli/commands/rules-promtool",
  "jobs/alerts/many-failures",
  "alerting/rules/controller-only",
  "dashboards/controllers",
  "dashboards/stacks",
  "dashboards/program-table",
  "alerting/rules/kept-alerts",
  "alerting/rules/recurring-faults",
  "alerting/rules/repairs",
  "alerting/rules/rules",
  "alerting/rules/stacks",
  "sidecar/stories",
  "jobs/alerts/workload-stories",

  // Processes and real time
  "cli/hostile-text",
  "cli/kubectl-habits",
  "cli/planted-secrets",
  "cli/commands/run",
  "deploy/publish",
  "docs/runtime-guide",
  "race/local/install/pod-folders",
  "library/client-node/unrecorded-writes",
  "library/manager/traces",
  "library/server/limits",

  // Every combination of sources, commands or cases
  "cli/sources/sources",
  "cli/unread",
  "field/field-cases",
  "field/missing-fields",
  "field/recordings",
  "field/reports",
  "field/summaries",
  "jobs/evaluation/replay-of-live",
  "cluster/sources/dump/dump-times",
  "cluster/sources/dump/forms",
  "cluster/sources/discovered/found-types",
  "cluster/sources/dump/user-dumps",
  "library/kube/auth/file-forms",
  "library/patterns/lag-matrix",

  // Random trials
  "examples/random-stories",
  "jobs/cronjobs/lives",
  "jobs/cached-counts",
  "jobs/evaluation/direct-evaluation",
  "jobs/evaluation/holding",
  "jobs/evaluation/properties",
  "lag/cluster-truth",
  "lag/truth",
  "cluster/sources/dump/damage",
  "parsers/any-bytes",
  "sidecar/random-faults",
  "library/cache/random-histories",
  "library/controller/election/random-elections",
  "library/controller/random-histories",
  "library/controller/election/random-takeovers",
  "library/kube/wire/projection",
  "library/tuning/model",

  // Many objects, or long virtual times
  "cli/outage",
  "controllers/causes/shared-failure-alert",
  "controllers/followed/write-loops",
  "jobs/evaluation/many-pending-pods",
  "library/cache/idle-costs",
  "lag/cache-feed",
  "lag/head-table",
  "jobs/cronjobs/cronjobs",
  "jobs/alerts/repairs",
  "jobs/job-activity",
  "sidecar/late-api-server",
  "sidecar/logs",
  "sidecar/ordinary-cluster",
  "sidecar/owners",
  "sidecar/same-plural",
  "jobs/state/state-file",
  "sidecar/scrapes",
  "jobs/evaluation/unscheduled-pods",
  "lag/targets/whose-lag",
  "cluster/sources/recording/linear-cost",
  "cluster/sources/recording/recorded-digests",
  "lag/targets/stale-state",
].map(pathOf);

function pathOf(name: string): string {
  return `test/${name}.test.ts`;
}
