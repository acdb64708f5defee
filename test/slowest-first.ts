import { BaseSequencer, type TestSpecification } from "vitest/node";

/**
 * The slowest first. In a fresh clone, Vitest goes by the size of a file, and one of these could start last and run alone.
 * Suites on a node mostly wait, so each runs next to suites that need the processor.
 */
const SLOWEST = [
  "real/node/installation",
  "real/released",
  "real/chart",
  "real/node/faults",
  "real/status-page",
  "real/race",
  "real/node/wait",
  "real/runbooks",
  "real/node/failed-jobs",
  "real/package",
  "real/node/sidecar",
  "real/inhibitions",
  "real/node/changes",
  "real/cronjob-example",
  "real/readme",
  "real/node/report-cronjob",
  "monitor/mixin/rules",
  "cli/sources/sources",
  "cli/planted-secrets",
  "docs/runtime-guide",
  "field/summaries",
  "field/field-cases",
  "monitor/sidecar/ordinary-cluster",
  "field/related-tests",
  "docs/errors",
  "monitor/jobs/replay-of-live",
  "runtime/tuning/model",
  "cli/run",
  "demo/demo",
  "field/reports",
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
