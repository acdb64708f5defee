import type { SourceTask } from "../../sources/index.ts";
import type { Findings } from "../evaluation/open-findings.ts";
import type { SavedStates } from "../evaluation/saved-states.ts";
import type { JobFinder } from "../evaluation/workloads.ts";
import { AlertSeries, type AlertSeriesOptions } from "./alert-series.ts";
import { AlertDecider, type WorkloadAlert } from "./decide.ts";
import { Installation, type InstallationOptions } from "./installation.ts";

export interface PublishOptions extends Omit<InstallationOptions, "savedMs">, Omit<AlertSeriesOptions, "meter"> {
  readonly findings: Findings;
  readonly findJob: JobFinder;
  readonly savedStates: SavedStates | undefined;
}

export interface PublishedAlerts extends SourceTask {
  /** Returns the alerts as a scrape would have them now. */
  readonly current: () => readonly WorkloadAlert[];
}

/** Exports the alerts of all workloads at each scrape, and keeps their records in the state file. Run the returned task. */
export function publishAlerts(options: PublishOptions): PublishedAlerts {
  const { findings, findJob, savedStates, env } = options;
  const { workloads } = findings;
  const saved = savedStates?.earlierHistory;
  for (const record of saved?.workloads ?? []) workloads.set(record);
  const installation = new Installation({ ...options, savedMs: saved?.installedMs });
  savedStates?.followHistory(() => ({
    installedMs: installation.timeMs() ?? saved?.installedMs,
    workloads: workloads.all().filter(({ alerts, latest, inherited }) => alerts.length > 0 || latest || inherited),
  }));
  const decider = new AlertDecider({ workloads, findJob, sinceMsOf: (finding) => findings.sinceMsOf(finding) });
  const series = new AlertSeries({ ...options, meter: env.meter });
  const current = (): readonly WorkloadAlert[] => {
    const installedMs = installation.timeMs();
    const all = findings.filter(() => true, undefined);
    return installedMs === undefined ? [] : decider.decide(all, installedMs, env.clock.now());
  };
  env.meter.onCollect(() => series.publish(current()), "job_alerts");
  return { run: (context) => installation.run(context), current };
}
