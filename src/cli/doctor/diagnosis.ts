/** Result of one check of `stalewatch doctor`. */
export interface DoctorResult {
  readonly check:
    | "tracing"
    | "metrics"
    | "collectors"
    | "cluster"
    | "credentials"
    | "version"
    | "clock"
    | "access"
    | "resource"
    | "profiles"
    | "coverage"
    | "lag"
    | "api"
    | "scrape"
    | "rules"
    | "labels"
    | "operators"
    | "alerting"
    | "route"
    | "receiver"
    | "delivery"
    | "inhibitions"
    | "target";
  /** False if the check has failed, or if it was skipped and is one of `DELIVERY_CHECKS`. */
  readonly ok: boolean;
  /** The check could not run. That does not change the exit code. */
  readonly skipped?: true;
  /** The check has passed, but the message has advice. A result with `values` counts as a note too. */
  readonly note?: true;
  readonly message: string;
  /** How to fix the problem. Present if the check failed. */
  readonly remedy?: string;
  /** YAML to paste: Helm values, or a PodMonitor. */
  readonly values?: string;
}

/** The checks that must all pass for an alert to reach a receiver. */
export const DELIVERY_CHECKS: ReadonlySet<DoctorResult["check"]> = new Set([
  "scrape",
  "rules",
  "alerting",
  "route",
  "receiver",
]);

export function skipped(check: DoctorResult["check"], message: string): DoctorResult {
  return { check, ok: !DELIVERY_CHECKS.has(check), skipped: true, message };
}

export function isFailedCheck({ ok, skipped: isSkipped }: DoctorResult): boolean {
  return !ok && !isSkipped;
}

export function isNote({ note, values }: DoctorResult): boolean {
  return note ?? values !== undefined;
}
