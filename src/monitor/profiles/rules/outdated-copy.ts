import { isRecord, type Json } from "../../../runtime/base/index.ts";
import { mapIn, MAX_NAME_LENGTH } from "../conventions.ts";
import type { Copies } from "../digest.ts";
import { answerable, type Rule, startAt } from "./rule.ts";

const GRACE_MS = 15 * 60_000;
const MAX_FIELDS = 4;
const MAX_DEPTH = 3;

export const outdatedCopy: Rule = {
  name: "outdated-copy",
  evidence: "a field of the status repeats the spec in other objects, but differs in this one since a change",
  healthyCase: "the controller has written the status since the change, or the field is a count",
  deadline: "after 15 minutes",
  mayApply: ({ object }) => object.copies?.differing !== undefined && object.deletedAt === undefined,
  waitOf({ object }, context) {
    const { copies, specWrite, statusWrite, work } = object;
    const field = copies?.differing?.find((name) => context.stats.copiedFields.has(name));
    if (field === undefined || work || specWrite?.at === undefined) return undefined;
    if (specWrite.at <= (statusWrite?.at ?? Number.POSITIVE_INFINITY)) return undefined;
    const start = startAt(specWrite.at, 0, "metadata.managedFields");
    const wait = answerable(object, "ChangeNotAcknowledged", start, context);
    return { ...wait, graceMs: Math.max(GRACE_MS, wait.graceMs), detail: `status.${field}` };
  },
  describe: ({ detail }, objects, since) => `The ${detail} of ${objects} has differed from the spec since ${since}`,
};

/** Compares the fields that have the same name in the spec and in the status. Counts and switches differ for other reasons. */
export function copiesIn(json: Json): Copies | undefined {
  const spec = mapIn(json, "spec");
  const status = mapIn(json, "status");
  const isCopy = (key: string): boolean =>
    key.length <= MAX_NAME_LENGTH && [spec[key], status[key]].every((one) => isRecord(one) || typeof one === "string");
  const fields = Object.keys(status).filter(isCopy).slice(0, MAX_FIELDS);
  if (fields.length === 0) return undefined;
  const equal = fields.filter((key) => repeats(status[key], spec[key], MAX_DEPTH));
  const differing = fields.filter((key) => !equal.includes(key));
  return { ...(equal.length > 0 && { equal }), ...(differing.length > 0 && { differing }) };
}

/** A status may add fields, or make a version more exact. */
function repeats(copy: unknown, original: unknown, depth: number): boolean {
  if (typeof original === "string")
    return typeof copy === "string" && (copy === original || extendsText(copy, original));
  if (!isRecord(original) || depth === 0) return typeof original === "object" || copy === original;
  return isRecord(copy) && Object.entries(original).every(([key, value]) => repeats(copy[key], value, depth - 1));
}

function extendsText(copy: string, original: string): boolean {
  return [".", "-", "+", "@"].some((separator) => copy.startsWith(original + separator));
}
