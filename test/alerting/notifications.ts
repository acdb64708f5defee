// A model of Alertmanager's inhibitions. test/real/inhibitions.test.ts compares it with a real Alertmanager.
import { isInhibited } from "../../src/cli/doctor/monitoring/routing.ts";
import { alertmanagerFile } from "../../src/alerting/index.ts";
import type { FiredAlert } from "./evaluate.ts";

export interface NotifiedAlert extends FiredAlert {
  /** It was inhibited at first, and notified once its cause had ended. */
  readonly isLate: boolean;
}

const SHIPPED = { ...alertmanagerFile() };

/** Returns the warnings and critical alerts that fire for at least a minute in which no other alert inhibits them. */
export function notifiedAlerts(
  fired: readonly FiredAlert[],
  config: Record<string, unknown> = SHIPPED,
): NotifiedAlert[] {
  return fired.flatMap((alert) => {
    if (alert.labels["severity"] === "info") return [];
    const causes = fired.filter((other) => other !== alert && isInhibited(config, other.labels, alert.labels));
    const minutes = Array.from({ length: alert.until - alert.from }, (_, index) => alert.from + index);
    const first = minutes.find((minute) => !causes.some(({ from, until }) => from <= minute && minute < until));
    return first === undefined ? [] : [{ ...alert, isLate: first > alert.from }];
  });
}
