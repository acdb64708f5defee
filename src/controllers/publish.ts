// Exports each controller's status and finding as gauges.
import { collectGauges, type Meter, type SetGauge } from "../library/base/index.ts";
import { causeLabel, messageLabel } from "../cluster/findings/index.ts";
import type { JudgedControllers } from "./controllers.ts";
import { type FailingSeriesOptions, publishFailing, publishSuccesses } from "./failing/series.ts";
import { programIdOf, type ProgramStates } from "./process/program-ids.ts";
import { CONTROLLER_STATUSES, type ControllerView } from "./report.ts";
import {
  controllerStatus,
  findingInfo,
  findingSince,
  leaseInfo,
  oldestWait,
  removedInfo,
  waitingObjects,
} from "./metrics.ts";

/** Exports the controllers and the failing objects at each scrape. Returns a function that ends that. */
export function publishControllers(
  meter: Meter,
  read: () => JudgedControllers & { readonly programs: ProgramStates },
  options: FailingSeriesOptions,
): () => void {
  let last: ReturnType<typeof read> = {
    controllers: [],
    failing: [],
    successes: [],
    programs: { leases: [], removed: [] },
  };
  const stopReading = meter.onCollect(() => {
    // If the read throws, nothing shows that the findings have ended, or that the other controllers are healthy.
    const controllers = last.controllers.map((view): ControllerView =>
      view.finding ? view : { ...view, status: "unknown" },
    );
    last = { ...last, controllers };
    last = read();
  }, "controllers");
  const stop = collectGauges(meter, "controllers", (set) => {
    const { controllers, failing, successes, programs } = last;
    for (const view of controllers) publishView(set, view);
    for (const { namespace, name, id } of programs.leases)
      set(leaseInfo, { namespace, owner_name: name, program_id: id }, 1);
    for (const id of programs.removed) set(removedInfo, { program_id: id }, 1);
    publishFailing(set, failing, options);
    publishSuccesses(set, successes);
  });
  return () => {
    stopReading();
    stop();
  };
}

function publishView(set: SetGauge, view: ControllerView): void {
  const { finding } = view;
  const controller = causeLabel(view.name);
  const names = { controller, program: causeLabel(view.program), program_id: programIdOf(view) };
  for (const status of CONTROLLER_STATUSES) set(controllerStatus, { ...names, status }, Number(status === view.status));
  set(waitingObjects, { controller }, view.waiting);
  set(oldestWait, { controller }, Date.parse(view.waitingObjects[0]?.since ?? "") / 1_000);
  if (!finding?.since || finding.silencedUntil !== undefined) return;
  const { check, severity, cause, causedBy, since } = finding;
  const causes = { cause: cause ?? "", caused_by: causedBy?.check ?? "" };
  set(findingSince, { ...names, check, severity, ...causes }, Date.parse(since) / 1_000);
  set(findingInfo, { ...names, check, message: messageLabel(finding.messageWithoutLog ?? finding.message) }, 1);
}
