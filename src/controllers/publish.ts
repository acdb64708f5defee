// Exports each controller's status and finding as gauges.
//
// We keep the previous scrape's views and series until the next scrape. The series tell us which ones to remove, and
// the views stand in if an evaluation throws, so that a bug in Stalewatch doesn't resolve a firing alert.
import type { LabelValues, Meter, MetricDefinition } from "../library/base/index.ts";
import { causeLabel, messageLabel } from "../cluster/findings/index.ts";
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

type GaugeSample = readonly [metric: MetricDefinition, labels: LabelValues<string>, value: number];

/** Updates the controller gauges before each scrape. Returns a function that stops the updates. */
export function publishControllers(
  meter: Meter,
  read: () => readonly ControllerView[],
  readPrograms: () => ProgramStates,
  publishFailing: (views: readonly ControllerView[]) => void,
): () => void {
  let views: readonly ControllerView[] = [];
  let programs: ProgramStates = { leases: [], removed: [] };
  let published: ReadonlyMap<string, GaugeSample> = new Map();
  const publish = (): void => {
    const samples = new Map(
      [...views.flatMap(samplesOf), ...programSamples(programs)].map((sample) => [idOf(sample), sample]),
    );
    for (const [id, [metric, labels]] of published) if (!samples.has(id)) meter.gauge(metric).remove(labels);
    for (const [metric, labels, value] of samples.values()) meter.gauge(metric).labels(labels).set(value);
    published = samples;
  };
  return meter.onCollect(() => {
    try {
      views = read();
      programs = readPrograms();
      publishFailing(views);
    } catch (error) {
      // Keep the findings, because nothing shows that they ended. Nothing shows that the rest are healthy either.
      views = views.map((view) => (view.finding ? view : { ...view, status: "unknown" }));
      throw error;
    } finally {
      publish();
    }
  }, "controllers");
}

function idOf([metric, labels]: GaugeSample): string {
  return [metric.name, ...Object.values(labels)].join("\u0000");
}

function programSamples({ leases, removed }: ProgramStates): readonly GaugeSample[] {
  return [
    ...leases.map(({ namespace, name, id }): GaugeSample => [
      leaseInfo,
      { namespace, owner_name: name, program_id: id },
      1,
    ]),
    ...removed.map((id): GaugeSample => [removedInfo, { program_id: id }, 1]),
  ];
}

function samplesOf(view: ControllerView): readonly GaugeSample[] {
  const { finding } = view;
  const [oldest] = view.waitingObjects;
  const controller = causeLabel(view.name);
  const names = { controller, program: causeLabel(view.program), program_id: programIdOf(view) };
  const samples = CONTROLLER_STATUSES.map((status): GaugeSample => [
    controllerStatus,
    { ...names, status },
    Number(status === view.status),
  ]);
  samples.push([waitingObjects, { controller }, view.waiting]);
  if (oldest?.since) samples.push([oldestWait, { controller }, Date.parse(oldest.since) / 1_000]);
  if (!finding?.since || finding.silencedUntil !== undefined) return samples;
  const { check, severity, cause, causedBy, since } = finding;
  const labels = { ...names, check };
  return [
    ...samples,
    [
      findingSince,
      { ...labels, severity, cause: cause ?? "", caused_by: causedBy?.check ?? "" },
      Date.parse(since) / 1_000,
    ],
    [findingInfo, { ...labels, message: messageLabel(finding.messageWithoutLog ?? finding.message) }, 1],
  ];
}
