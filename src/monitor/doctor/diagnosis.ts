/** Result of one check of `stalewatch doctor`. */
export interface Diagnosis {
  readonly check:
    | "tracing"
    | "metrics"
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
    | "alerting"
    | "route"
    | "receiver"
    | "inhibitions"
    | "target";
  readonly ok: boolean;
  /** The check could not run. It is not ok, and has not failed. */
  readonly skipped?: true;
  readonly message: string;
  /** Present if the check failed. */
  readonly remedy?: string;
  /** Helm values, as YAML, that would improve it. */
  readonly values?: string;
}

export function skipped(check: Diagnosis["check"], message: string): Diagnosis {
  return { check, ok: false, skipped: true, message };
}

export function hasFailed({ ok, skipped: isSkipped }: Diagnosis): boolean {
  return !ok && !isSkipped;
}
