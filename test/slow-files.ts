/**
 * `npm test` leaves out these files, and `npm run test:slow` runs them with the type tests.
 * A file belongs here if it takes over a second, and quicker ones test the same part of the product.
 */
export const SLOW_FILES: readonly string[] = [
  // Static checks
  "deprecated/library-exports",
  "docs/code-blocks",
  "docs/errors",
  "field/related-tests",
  "layers",
  "runtime-graph",

  // Many runs of promtool
  "cli/rules-promtool",
  "monitor/jobs/many-failures",
  "monitor/mixin/controller-only",
  "monitor/mixin/controllers-dashboard",
  "monitor/mixin/dashboard-stacks",
  "monitor/mixin/program-table",
  "monitor/mixin/recurring-faults",
  "monitor/mixin/repairs",
  "monitor/mixin/rules",
  "monitor/mixin/stacks",
  "monitor/sidecar/stories",
  "monitor/sidecar/workload-stories",

  // Processes and real time
  "cli/hostile-text",
  "cli/kubectl-habits",
  "cli/planted-secrets",
  "cli/run",
  "deploy/publish",
  "deprecated/job-runner",
  "docs/runtime-guide",
  "race/pod-folders",
  "runtime/client-node/unrecorded-writes",
  "runtime/manager/traces",
  "runtime/server/limits",

  // Every combination of sources, commands or cases
  "cli/sources/sources",
  "cli/unread",
  "field/field-cases",
  "field/missing-fields",
  "field/recordings",
  "field/reports",
  "field/summaries",
  "monitor/jobs/replay-of-live",
  "monitor/sources/dump-times",
  "monitor/sources/forms",
  "monitor/sources/found-types",
  "monitor/sources/user-dumps",
  "runtime/kube/file-forms",
  "runtime/patterns/lag-matrix",

  // Random trials
  "examples/random-stories",
  "monitor/cronjobs/lives",
  "monitor/jobs/cached-counts",
  "monitor/jobs/direct-evaluation",
  "monitor/jobs/holding",
  "monitor/jobs/properties",
  "monitor/lag/cluster-truth",
  "monitor/lag/truth",
  "monitor/sources/damaged-dumps",
  "parsers/any-bytes",
  "runtime/cache/random-histories",
  "runtime/controller/random-elections",
  "runtime/controller/random-histories",
  "runtime/controller/random-takeovers",
  "runtime/kube/projection",
  "runtime/tuning/model",

  // Many objects, or long virtual times
  "cli/outage",
  "monitor/controllers/shared-failure-alert",
  "monitor/controllers/watched-writes",
  "monitor/jobs/many-pending-pods",
  "monitor/lag/cache-feed",
  "monitor/lag/head-table",
  "monitor/sidecar/cronjobs",
  "monitor/sidecar/job-activity",
  "monitor/sidecar/late-api-server",
  "monitor/sidecar/logs",
  "monitor/sidecar/ordinary-cluster",
  "monitor/sidecar/owners",
  "monitor/sidecar/same-plural",
  "monitor/sidecar/saved-ages",
  "monitor/sidecar/scrapes",
  "monitor/sidecar/unscheduled-pods",
  "monitor/sidecar/whose-lag",
  "monitor/sources/linear-cost",
  "monitor/sources/recorded-controllers",
  "monitor/targets/stale-state",
].map(pathOf);

function pathOf(name: string): string {
  return `test/${name}.test.ts`;
}
