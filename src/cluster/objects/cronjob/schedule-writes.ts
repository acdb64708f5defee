import { isRecord, recordsIn } from "../../../library/base/index.ts";
import { type CronJob, type DeepReadonly, type KubeClient, resources } from "../../../library/kube/index.ts";
import { timestampMs } from "../../expressions/index.ts";

/** Decoded objects lack `managedFields`, so the one time that the checks need from them is kept next to each CronJob. */
const writes: WeakMap<object, number> = new WeakMap();

/** Call this with the `managedFields` of a CronJob that was just decoded. */
export function noteScheduleWrite(cronJob: object, managedFields: unknown): void {
  const times = recordsIn(managedFields)
    .filter(({ fieldsV1 }) => ownsSchedule(fieldsV1))
    .flatMap(({ time }) => timestampMs(time) ?? []);
  if (times.length > 0) writes.set(cronJob, Math.max(...times));
}

/** Calls `noteScheduleWrite` for each CronJob that this client lists or watches. */
export function followScheduleWrites(client: KubeClient): void {
  client.observeDecoded(resources.cronJobs, (cronJob, managedFields) => {
    if (wasEdited(cronJob)) noteScheduleWrite(cronJob, managedFields());
  });
}

/**
 * Returns when a manager of `schedule` or `timeZone` last wrote the CronJob, wall time in milliseconds. That write may have changed only
 * the image, so this is the latest time at which the schedule can have changed. Undefined without `managedFields`.
 */
export function scheduleWrittenMs(cronJob: DeepReadonly<CronJob>): number | undefined {
  return writes.get(cronJob);
}

/** Whether any part of the spec is known to have changed since the CronJob was created. */
export function wasEdited({ metadata: { generation = 1 } }: DeepReadonly<CronJob>): boolean {
  return generation > 1;
}

function ownsSchedule(fields: unknown): boolean {
  const spec = isRecord(fields) ? fields["f:spec"] : undefined;
  return isRecord(spec) && ("f:schedule" in spec || "f:timeZone" in spec);
}
