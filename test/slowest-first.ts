import { BaseSequencer, type TestSpecification } from "vitest/node";

/**
 * The slowest first. In a fresh clone, Vitest goes by the size of a file, and one of these could start last and run alone.
 * Suites on a node mostly wait, so each runs next to suites that need the processor.
 */
const SLOWEST = [
  "real/released",
  "real/node/faults",
  "real/node/installation",
  "real/chart",
  "real/race",
  "real/race-tests",
  "real/chart-setups",
  "real/node/wait",
  "real/status-page",
  "real/runbooks",
  "real/node/failed-jobs",
  "real/node/sidecar",
  "real/inhibitions",
  "real/node/changes",
  "real/cronjob-example",
  "real/readme",
  "real/node/report-cronjob",
  "long/control-plane/client-node-example",
  "long/control-plane/image-installation",
  "long/control-plane/stuck-jobs",
  "long/control-plane/first-alert",
  "long/control-plane/target-sources",
  "long/control-plane/other-prometheus",
  "long/node/notification",
  "long/node/failing-cronjob",
  "long/node/operators",
  "long/node/slow-faults",
  "long/node/wait-faults",
  "long/node/chart-lifecycle",
  "long/node/support-bundle",
  "long/healthy/ordinary-cluster",
  "long/faults/alerts",
  "long/faults/reliability",
  "long/faults/silent-controllers",
  "long/delays/one-verdict",
  "long/delays/lag-proof-go",
  "long/delays/late-api-server",
  "long/delays/race",
  "long/delays/race-library",
  "long/delays/tune-limits",
  "long/delays/tune-loop",
  "long/packages/demo",
  "long/packages/release-rehearsal",
  "long/packages/release-files",
  "long/packages/side-by-side",
  "long/packages/status-page-states",
  "long/packages/package-sources",
  "alerting/rules/rules",
  "jobs/alerts/lasting-failures",
  "testing/find-races",
  "tune/closed-loop",
  "alerting/rules/identity",
  "cli/sources/sources",
  "cli/planted-secrets",
  "docs/runtime-guide",
  "field/summaries",
  "field/field-cases",
  "sidecar/ordinary-cluster",
  "field/related-tests",
  "docs/errors",
  "jobs/evaluation/replay-of-live",
  "library/tuning/model",
  "cli/commands/run",
  "demo/demo",
  "field/reports",
  "jobs/alerts/failure-patterns",
  "controllers/judge",
  "alerting/rules/api-server-faults",
  "jobs/state/state-config-map",
  "alerting/rules/programs",
];

function rankOf({ moduleId }: TestSpecification): number {
  const index = SLOWEST.findIndex((name) => moduleId.endsWith(`/test/${name}.test.ts`));
  return index < 0 ? SLOWEST.length : index;
}

export class SlowestFirst extends BaseSequencer {
  /** Keeps the files of a project together if they share workers. */
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const byProject = Map.groupBy(await super.sort(files), ({ project }) => project.config.isolate || project);
    return [...byProject.values()].flatMap((own) => own.toSorted((a, b) => rankOf(a) - rankOf(b)));
  }
}
