import type { IntervalView, RequeuesView } from "./reports.ts";

/** The deprecated path below `/api/v1/` that `requeues` replaces. */
export const DEPRECATED_REQUEUES_PATH = "intervals";

/** Returns the requeues of a controller with the field names of the deprecated path. */
export function deprecatedRequeuesView(view: RequeuesView): object {
  const { controller, intervals, recoveredTriggers: rescues, totals, waiting } = view;
  return { controller, intervals: intervals.map(deprecatedIntervalView), rescues, totals, waiting };
}

function deprecatedIntervalView({ name, type, seconds, source, requeues, latenessSeconds }: IntervalView): object {
  const { requested: asked, fired, superseded, dropped, waiting, recoveredTriggers: rescues } = requeues;
  return {
    name,
    sort: type,
    seconds,
    source,
    requeues: { asked, fired, superseded, dropped, waiting, rescues },
    lateSeconds: latenessSeconds,
  };
}
