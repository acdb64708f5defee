// Connects the Job alerts to the metrics and the saved state.
//
// If the sidecar restarts while a CronJob is failing, the alert should carry on instead of resolving and firing again.
// So we restore the workload records first, along with the time at which the sidecar was first installed. After that,
// every scrape decides the alerts afresh (see decide.ts).
import type { Env } from "../../library/base/index.ts";
import type { Findings } from "../evaluation/open-findings.ts";
import type { SavedStates } from "../state/saved-states.ts";
import { savedRuns } from "../state/saved-workloads.ts";
import type { JobFinder } from "../evaluation/workloads.ts";
import { installed } from "../metrics.ts";
import { AlertSeries, type AlertSeriesOptions } from "./alert-series.ts";
import { AlertDecider } from "./decide.ts";
import type { WorkloadAlert } from "./workload-alert.ts";
import { publishRecentRuns } from "./recent-runs.ts";

export interface PublishOptions extends Omit<AlertSeriesOptions, "meter"> {
  readonly findings: Findings;
  readonly findJob: JobFinder;
  readonly savedStates: SavedStates | undefined;
  readonly env: Pick<Env, "clock" | "meter">;
}

/**
 * Exports the alerts of all workloads at each scrape, and keeps their records in the saved state. Returns a function that lists the alerts
 * as a scrape would have them now.
 */
export function publishAlerts(options: PublishOptions): () => readonly WorkloadAlert[] {
  const { findings, findJob, savedStates, env } = options;
  const { workloads } = findings;
  let installedMs = Number.POSITIVE_INFINITY;
  // A clock that was ahead leaves a time in the future, and every problem until then would count as old. We round down,
  // because API timestamps have whole seconds.
  const installedAt = (): number => (installedMs = Math.min(installedMs, Math.floor(env.clock.now() / 1_000) * 1_000));
  const gauge = env.meter.gauge(installed).labels({});
  gauge.set(installedAt() / 1_000);
  savedStates?.add({
    current: () => ({
      installedMs: installedAt(),
      workloads: workloads.all().filter(({ alerts, latest, inherited }) => alerts.length > 0 || latest || inherited),
      runs: savedRuns(workloads.allRuns()),
    }),
    adopt(saved) {
      installedMs = Math.min(installedMs, saved.installedMs ?? installedMs);
      workloads.adopt(saved.workloads, saved.runs);
    },
  });
  const sinceMsOf = findings.sinceMsOf.bind(findings);
  const decider = new AlertDecider({ workloads, findJob, sinceMsOf, installedAt });
  const series = new AlertSeries({ ...options, meter: env.meter });
  const current = (): readonly WorkloadAlert[] =>
    decider.decide(
      findings.filter(() => true, undefined),
      env.clock.now(),
    );
  env.meter.onCollect(() => {
    gauge.set(installedAt() / 1_000);
    series.publish(current());
  }, "job_alerts");
  publishRecentRuns(workloads, env);
  return current;
}
