// Reads from `metadata.managedFields` who last wrote an object's spec and status, and when.
//
// If kubectl wrote the spec at 09:00 and the operator last wrote the status at 08:00, a single read shows that the
// change has been waiting since 09:00. The evidence is coarse, though: each entry has one timestamp for all its fields,
// in whole seconds, and some entries have none.
import { isRecord, type Json, recordsIn } from "../../library/base/index.ts";
import { scalarText, timestampMs } from "../expressions/index.ts";

export interface ManagerWrite {
  /** The field managers that wrote in this second, separated by newlines. */
  readonly managers: string;
  /** Wall time in milliseconds, exact to a second. Undefined if a manager has no time, as after `kubectl scale`. */
  readonly at: number | undefined;
  /** The write went to the subresource `status`. */
  readonly isToStatus?: true;
}

export interface LatestWrites {
  /** The latest write to the spec, to anything else, and to the status. Undefined without managedFields. */
  readonly specWrite: ManagerWrite | undefined;
  readonly otherWrite: ManagerWrite | undefined;
  readonly statusWrite?: ManagerWrite | undefined;
}

/** Returns the latest writes in an object's `metadata.managedFields`. */
export function latestWrites(managedFields: unknown): LatestWrites {
  const entries = withoutAdmission(recordsIn(managedFields));
  const otherWrite = latestWrite(entries.filter((entry) => !ownsSpec(entry)));
  const lastStatus = latestWrite(entries.filter(ownsStatus));
  const isSame = lastStatus?.at === otherWrite?.at && lastStatus?.managers === otherWrite?.managers;
  const specEntries = entries.filter(ownsSpec);
  // Without a status subresource, a controller that fills in defaults has one entry for both spec and status. Prefer
  // the other entries, which are the users'.
  const userEntries = specEntries.filter((entry) => !ownsStatus(entry));
  const specWrite = chooseSpecWrite(userEntries.length > 0 ? userEntries : specEntries, otherWrite);
  return { specWrite, otherWrite, statusWrite: isSame ? otherWrite : lastStatus };
}

/**
 * Drops the API server's own status writes, if someone else writes the status too. Admission updates a ResourceQuota's
 * usage even while its controller is down, which would make the controller look alive.
 */
function withoutAdmission(entries: readonly Json[]): readonly Json[] {
  const isOfServer = (entry: Json): boolean => entry["manager"] === "kube-apiserver" && ownsStatus(entry);
  if (!entries.some(isOfServer)) return entries;
  const others = entries.filter((entry) => !isOfServer(entry));
  return others.some(ownsStatus) ? others : entries;
}

/** An entry without a time may be the unreconciled change, unless a dated one is newer than the controller's last write. */
function chooseSpecWrite(entries: readonly Json[], otherWrite: ManagerWrite | undefined): ManagerWrite | undefined {
  const latest = latestWrite(entries);
  if (latest?.at !== undefined) return latest;
  const dated = latestWrite(entries.filter(({ time }) => timestampMs(time) !== undefined));
  return (dated?.at ?? 0) > (otherWrite?.at ?? 0) ? dated : latest;
}

/**
 * Returns the latest write by a manager that doesn't write the status. Any request, such as an annotation, was made by
 * then.
 */
export function latestRequestAt(managedFields: unknown): number | undefined {
  const entries = recordsIn(managedFields);
  const controllers = new Set(entries.filter(ownsStatus).map(({ manager }) => manager));
  return latestWrite(entries.filter(({ manager }) => !controllers.has(manager)))?.at;
}

function ownsSpec({ fieldsV1 }: Json): boolean {
  return isRecord(fieldsV1) && "f:spec" in fieldsV1;
}

/**
 * Whether an entry shows a real status write. If the type has no status subresource, the client that creates an object
 * may send an empty status and end up owning the schema's defaults, which doesn't count.
 */
function ownsStatus({ subresource, fieldsV1, manager }: Json): boolean {
  const fields = isRecord(fieldsV1) ? fieldsV1["f:status"] : undefined;
  if (subresource === "status" || fields === undefined) return subresource === "status";
  if (!ownsSpec({ fieldsV1 })) return true;
  return (
    !/^(?:kubectl|helm$)/.test(scalarText(manager) ?? "") &&
    isRecord(fields) &&
    Object.keys(fields).some((key) => key !== ".")
  );
}

function latestWrite(entries: readonly Json[]): ManagerWrite | undefined {
  if (entries.length === 0) return undefined;
  const times = entries.map(({ time }) => timestampMs(time) ?? Number.POSITIVE_INFINITY);
  const at = Math.max(...times);
  const latest = entries.filter((_, index) => times[index] === at);
  const managers = [...new Set(latest.map(({ manager }) => scalarText(manager) ?? ""))].join("\n");
  const known = Number.isFinite(at) ? at : undefined;
  const isToStatus = latest.some(({ subresource }) => subresource === "status");
  return isToStatus ? { managers, at: known, isToStatus } : { managers, at: known };
}
