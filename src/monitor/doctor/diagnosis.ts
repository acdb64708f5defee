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
  /** False if it has failed, or if it was skipped and is a link on the way to a notification. */
  readonly ok: boolean;
  /** The check could not run. That does not change the exit code. */
  readonly skipped?: true;
  readonly message: string;
  /** Present if the check failed. */
  readonly remedy?: string;
  /** Helm values, as YAML, that would improve it. */
  readonly values?: string;
}

/** The checks on the way to a notification. */
export const LINKS: ReadonlySet<Diagnosis["check"]> = new Set(["scrape", "rules", "alerting", "route", "receiver"]);

export function skipped(check: Diagnosis["check"], message: string): Diagnosis {
  return { check, ok: !LINKS.has(check), skipped: true, message };
}

export function hasFailed({ ok, skipped: isSkipped }: Diagnosis): boolean {
  return !ok && !isSkipped;
}
