import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { parse } from "yaml";
import type { RuleFile } from "../../src/alerting/index.ts";
import type { Labels, Series } from "../alerting/evaluate.ts";
import { type NotifiedAlert, notifiedAlerts } from "../alerting/notifications.ts";
import { firedIn } from "../alerting/scenarios.ts";

export interface NamedSeries {
  readonly name: string;
  readonly series: readonly Series[];
}

/** What one version of Stalewatch prints for Prometheus and for Alertmanager. */
export interface Monitoring {
  readonly rules: RuleFile;
  readonly alertmanager: Record<string, unknown>;
}

export type DifferenceKind =
  | "no notification"
  | "a notification for a quiet scenario"
  | "a lower severity"
  | "a lost label"
  | "another alert instead"
  | "one more notification"
  | "one notification fewer"
  | "a later start"
  | "an interruption";

/** An alert may fire a few minutes later than in the last release. */
const TOLERATED_MINUTES = 3;

const exec = promisify(execFile);

async function printed(folder: string, flags: readonly string[]): Promise<unknown> {
  const { stdout } = await exec(process.execPath, [join(folder, "bin/stalewatch.js"), "rules", ...flags]);
  return parse(stdout);
}

/** Returns what `stalewatch rules` prints in a checkout or a release. */
export async function monitoringIn(folder: string, flags: readonly string[]): Promise<Monitoring> {
  const rules = (await printed(folder, flags)) as RuleFile;
  const alertmanager = (await printed(folder, [...flags, "--alertmanager"])) as Record<string, unknown>;
  return { rules, alertmanager };
}

/** Returns the alerts of each scenario that notify. */
export function notificationsOf(
  { rules, alertmanager }: Monitoring,
  scenarios: readonly NamedSeries[],
  minutes: number,
  clusterLabel?: string,
): NotifiedAlert[][] {
  return firedIn(scenarios, rules, minutes, clusterLabel).map((fired) => notifiedAlerts(fired, alertmanager));
}

/** Says how the notifications of one scenario have changed. An alert may gain a label, and may resolve at another time. */
export function differencesOf(before: readonly NotifiedAlert[], after: readonly NotifiedAlert[]): DifferenceKind[] {
  if (before.length === 0) return after.length === 0 ? [] : ["a notification for a quiet scenario"];
  if (after.length === 0) return ["no notification"];
  const kinds = new Set<DifferenceKind>();
  if (pages(before) && !pages(after)) kinds.add("a lower severity");
  if (after.length > before.length) kinds.add("one more notification");
  if (after.length < before.length) kinds.add("one notification fewer");
  if (firstMinute(after) > firstMinute(before) + TOLERATED_MINUTES) kinds.add("a later start");
  for (const alert of before) {
    const kind = changeOf(alert, after);
    // If there are fewer notifications, that already accounts for an alert that is gone.
    if (kind && (kind !== "another alert instead" || after.length >= before.length)) kinds.add(kind);
  }
  return [...kinds];
}

/** Says what has become of one alert. */
function changeOf(
  { labels, wasInterrupted }: NotifiedAlert,
  after: readonly NotifiedAlert[],
): DifferenceKind | undefined {
  const named = after.filter((other) => other.labels["alertname"] === labels["alertname"]);
  if (named.length === 0) return "another alert instead";
  const same = named.find((other) => hasAll(other.labels, labels));
  if (!same) return "a lost label";
  return same.wasInterrupted && !wasInterrupted ? "an interruption" : undefined;
}

function pages(alerts: readonly NotifiedAlert[]): boolean {
  return alerts.some(({ labels }) => labels["severity"] === "critical");
}

function firstMinute(alerts: readonly NotifiedAlert[]): number {
  return Math.min(...alerts.map(({ from }) => from));
}

/** The value of `program_id` may change in any release. */
function hasAll(labels: Labels, wanted: Labels): boolean {
  return Object.entries(wanted).every(([name, value]) =>
    name === "program_id" ? name in labels : labels[name] === value,
  );
}
