import { pluralize } from "../../library/base/index.ts";
import { type DoctorResult, isFailedCheck, isNote, DELIVERY_CHECKS } from "./diagnosis.ts";

/** Returns one line that says what has failed, what was not checked, and whether an alert has a way to a receiver. */
export function summarize(diagnoses: readonly DoctorResult[]): string {
  const failed = diagnoses.filter(isFailedCheck);
  const skipped = diagnoses.filter((diagnosis) => diagnosis.skipped);
  const notes = diagnoses.filter(isNote);
  const parts = [
    failed.length > 0 ? `${pluralize(failed.length, "check")} failed ${checkNames(failed)}` : "No check failed",
  ];
  if (skipped.length > 0) parts.push(`${skipped.length} could not run ${checkNames(skipped)}`);
  if (notes.length > 0) parts.push(`${pluralize(notes.length, "note")} to read`);
  return `${parts.join(", ")}. ${describeDelivery(diagnoses)}`;
}

function checkNames(diagnoses: readonly DoctorResult[]): string {
  return `(${[...new Set(diagnoses.map(({ check }) => check))].join(", ")})`;
}

function describeDelivery(diagnoses: readonly DoctorResult[]): string {
  const links = diagnoses.filter(({ check }) => DELIVERY_CHECKS.has(check));
  if (links.some(isFailedCheck)) return "Alerts may not arrive.";
  const isConfirmed = links.every(({ ok }) => ok) && links.some(({ check }) => check === "receiver");
  return isConfirmed ? "Alerts are routed to a receiver." : "Cannot determine whether alerts arrive.";
}
