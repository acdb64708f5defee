// Reads from the status of any object how far it is, and whether it has failed.
import { type Json, recordsIn } from "../../../../library/base/index.ts";
import { masked } from "../../../../formats/mask/index.ts";
import { fieldsAt } from "../../cluster/api.ts";
import { wordsOf } from "./field-names.ts";

export interface ObjectState {
  /** Its phase and its conditions, such as `phase=Running` and `Ready=False`. Empty if it has neither. */
  readonly status: readonly string[];
  /** What the status says about a failure, or about what is still missing. Empty if it says nothing. */
  readonly message: string;
  readonly failed: boolean;
  /** Whether its status says that the work has not been done yet. */
  readonly unfinished: boolean;
}

export interface RecordedSample extends ObjectState {
  readonly resource: string;
  readonly name: string;
}

/** The last word of a field that says how far an object is, as in `phase`, `lifecycleState` or `PostgresClusterStatus`. */
const PHASE_NAME = /\b(?:phase|state|stage|status)$/;
const FAILURE = /(?<!\b(?:no|not|without) )\b(?:failed|failure|errors?|errored|invalid)\b/;
const UNFINISHED =
  /\b(?:pending|waiting|blocked|queued|unknown|initializing|creating|provisioning|progress(?:ing)?|reconciling|not ready)\b/;
/** The conditions that sum up an object. */
const SUMMARIES: ReadonlySet<unknown> = new Set(["Ready", "Available", "Succeeded", "Reconciled", "Synced"]);
const MESSAGE_FIELDS: readonly string[] = ["error", "message", "phaseReason", "reason"];

export function stateOf(object: Json): ObjectState {
  const status = fieldsAt(object, "status");
  const phases = phasesOf(object);
  const conditions = recordsIn(status["conditions"]);
  const failure = conditions.findLast(isFailure);
  const unmet = conditions.find((condition) => SUMMARIES.has(condition["type"]) && condition["status"] !== "True");
  const messages = [explanationOf(failure), ...MESSAGE_FIELDS.map((field) => status[field]), explanationOf(unmet)];
  return {
    status: [
      ...phases.map(([field, value]) => `${field}=${value}`),
      ...conditions.map((condition) => `${String(condition["type"])}=${String(condition["status"])}`),
    ],
    message: masked(messages.find(isText) ?? ""),
    failed: failure !== undefined || phases.some(([, value]) => namesFailure(value)),
    unfinished: unmet !== undefined || phases.some(([, value]) => UNFINISHED.test(wordsOf(value))),
  };
}

function phasesOf(object: Json): readonly (readonly [field: string, value: string])[] {
  const { status } = object;
  if (isText(status)) return [["status", status]];
  return Object.entries(fieldsAt(object, "status")).flatMap(([field, value]) =>
    isText(value) && PHASE_NAME.test(wordsOf(field)) ? [[field, value] as const] : [],
  );
}

/** `Succeeded=False` is final by convention. Any other summary is also false while the work is in progress. */
function isFailure({ type, status, reason }: Json): boolean {
  if (status === "True") return namesFailure(type);
  return status === "False" && (type === "Succeeded" || (SUMMARIES.has(type) && namesFailure(reason)));
}

function namesFailure(name: unknown): boolean {
  return isText(name) && FAILURE.test(wordsOf(name));
}

function explanationOf(condition: Json | undefined): string {
  return [condition?.["reason"], condition?.["message"]].filter(isText).join(": ");
}

function isText(value: unknown): value is string {
  return typeof value === "string" && value !== "";
}
