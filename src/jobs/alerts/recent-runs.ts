import type { Env } from "../../library/base/index.ts";
import { ReplacedSeries } from "../../cluster/findings/index.ts";
import { isFrequent, type RecordOfRuns } from "../../cluster/objects/index.ts";
import type { WorkloadRecords } from "../evaluation/workloads.ts";
import { recentRuns } from "../metrics.ts";
import { workloadLabels } from "./alert-series.ts";

/** A workload's series end this long after its last failure, which also cleans up after deleted workloads. */
const SHOWN_FOR_MS = 24 * 60 * 60_000;

/**
 * Exports how many of a frequent workload's recent runs failed. If a CronJob runs every minute and fails now and then,
 * it raises no alert, so the dashboard is where those failures show up.
 */
export function publishRecentRuns(workloads: WorkloadRecords, env: Pick<Env, "clock" | "meter">): void {
  const series = new ReplacedSeries(env.meter.gauge(recentRuns));
  env.meter.onCollect(() => {
    const fromMs = env.clock.now() - SHOWN_FOR_MS;
    const hasFailed = ({ recent }: RecordOfRuns): boolean => recent.some((run) => run.hasFailed && run.endMs >= fromMs);
    const shown = workloads.allRuns().filter((record) => hasFailed(record) && record.lastSuccess && isFrequent(record));
    series.replace(
      shown.flatMap(({ key, recent }) => {
        const failed = recent.filter((run) => run.hasFailed).length;
        return [
          [{ ...workloadLabels(key), result: "failed" }, failed],
          [{ ...workloadLabels(key), result: "succeeded" }, recent.length - failed],
        ] as const;
      }),
    );
  }, "job_runs");
}
