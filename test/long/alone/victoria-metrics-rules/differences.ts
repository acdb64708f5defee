import type { FiredAlert } from "../../../alerting/evaluate.ts";
import { keyOf } from "./evaluate.ts";

/** Says how the alerts of VictoriaMetrics differ from those of Prometheus, in alphabetical order. */
export function differencesOf(
  fired: readonly FiredAlert[],
  inPrometheus: readonly FiredAlert[],
  toleratedMinutes: number,
): string[] {
  const unmatched = new Set(fired);
  const differences = inPrometheus.flatMap((expected) => {
    const same = [...unmatched].find((alert) => labelsOf(alert) === labelsOf(expected));
    if (!same) return [`lacks ${nameOf(expected)}`];
    unmatched.delete(same);
    return changesOf(same, expected, toleratedMinutes).map((change) => `${nameOf(same)} ${change}`);
  });
  const added = [...unmatched].map((alert) => `adds ${nameOf(alert)} for ${alert.until - alert.from} min`);
  return [...differences, ...added].toSorted();
}

function changesOf(alert: FiredAlert, expected: FiredAlert, toleratedMinutes: number): string[] {
  const shift = (verb: string, minutes: number): string[] =>
    Math.abs(minutes) > toleratedMinutes
      ? [`${verb} ${Math.abs(minutes)} min ${minutes > 0 ? "later" : "earlier"}`]
      : [];
  const interruption = alert.wasInterrupted ? "is interrupted" : "is not interrupted";
  return [
    ...shift("starts", alert.from - expected.from),
    ...shift("ends", alert.until - expected.until),
    ...(alert.wasInterrupted === expected.wasInterrupted ? [] : [interruption]),
  ];
}

function labelsOf({ labels }: FiredAlert): string {
  return keyOf({ ...labels, cluster: "", env: "" });
}

function nameOf({ labels }: FiredAlert): string {
  return `${labels["alertname"]} (${labels["severity"]})`;
}
