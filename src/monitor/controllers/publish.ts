import type { Gauge, Family, LabelValues, Meter, MetricDefinition } from "../../runtime/base/index.ts";
import { causeLabel, messageLabel } from "../findings/index.ts";
import { CONTROLLER_STATUSES, type ControllerView } from "./answer.ts";
import { controllerStatus, findingInfo, findingSince, oldestWait, waitingObjects } from "./metrics.ts";

/** Updates the gauges of the controllers before each scrape. Returns a function that ends this. */
export function publishControllers(meter: Meter, read: () => readonly ControllerView[]): () => void {
  let removals: (() => void)[] = [];
  const set = <L extends string>(metric: MetricDefinition<L>, labels: LabelValues<L>, value: number): void => {
    const family: Family<L, Gauge> = meter.gauge(metric);
    family.labels(labels).set(value);
    removals.push(() => family.remove(labels));
  };
  return meter.onCollect(() => {
    for (const remove of removals) remove();
    removals = [];
    for (const {
      name,
      program: programName,
      status,
      waiting,
      waitingObjects: [oldest],
      finding,
    } of read()) {
      const [controller, program] = [causeLabel(name), causeLabel(programName)];
      for (const one of CONTROLLER_STATUSES)
        set(controllerStatus, { controller, program, status: one }, Number(one === status));
      set(waitingObjects, { controller }, waiting);
      if (oldest?.since) set(oldestWait, { controller }, Date.parse(oldest.since) / 1_000);
      if (!finding?.since || finding.silencedUntil !== undefined) continue;
      const { check, severity, cause, causedBy, since } = finding;
      const labels = { controller, program, check };
      set(
        findingSince,
        { ...labels, severity, cause: cause ?? "", caused_by: causedBy?.check ?? "" },
        Date.parse(since) / 1_000,
      );
      set(findingInfo, { ...labels, message: messageLabel(finding.messageWithoutLog ?? finding.message) }, 1);
    }
  });
}
