// Evaluates rules on the week, and compares the notifications with what really happened.
import type { RuleFile } from "../../../../src/alerting/index.ts";
import type { Json } from "../../../../src/library/base/index.ts";
import { type FiringMinutes, firingMinutes, type Labels } from "../../../alerting/evaluate.ts";
import { withLabels } from "../../../alerting/scenarios.ts";
import { notificationsOf } from "./alertmanager.ts";
import { seriesOfDay } from "./series.ts";
import { DAY, type Happening, PROGRAMS, type Week } from "./story.ts";

export interface Score {
  /** The faults about which nobody was told while they lasted. */
  readonly missed: readonly string[];
  /** The alerts that notified although nothing was wrong with their subject. */
  readonly wrong: readonly string[];
  /** The faults whose alerts all resolved, although they went on. */
  readonly interrupted: readonly string[];
  /** The most minutes from a repair until its last alert resolved. */
  readonly slowestResolution: number;
  readonly notificationsPerFault: number;
}

/**
 * Returns the alerts of each day. The days run side by side as the clusters of one Prometheus, which is much faster than one after the other.
 * promtool can't restart, so every rule returns nothing for that time, which resets its `for`.
 */
export function alertsOfWeek({ days, restart }: Week, { groups }: RuleFile): FiringMinutes[][] {
  const whileDown = `vector(time()) >= ${restart.from * 60} < ${restart.until * 60}`;
  const restarted = groups.map(({ name, rules }) => {
    return { name, rules: rules.map((rule) => ({ ...rule, expr: `(${rule.expr}) unless on () (${whileDown})` })) };
  });
  const series = days.flatMap((day, index) => withLabels(seriesOfDay(day, restart), { cluster: `${index}` }));
  const fired = firingMinutes({ groups: restarted }, series, DAY);
  return days.map((_, index) => fired.filter(({ labels }) => (labels["cluster"] ?? `${index}`) === `${index}`));
}

function isAbout(labels: Labels, program: string): boolean {
  const names = new Set(["controller", "owner_name", "target", "program"].map((name) => labels[name]));
  const named = PROGRAMS.find(({ name }) => names.has(name));
  if (named) return named.name === program;
  const { namespace, jobs } = PROGRAMS.find(({ name }) => name === program) ?? {};
  return labels["namespace"] === namespace && jobs?.includes(labels["job"] ?? "") === true;
}

/** Returns the fault behind an alert that begins at that minute. A fault of the program comes before one that affects all programs. */
function faultBehind(labels: Labels, minute: number, faults: readonly Happening[]): Happening | undefined {
  const current = faults.filter(({ from, until }) => from <= minute && minute <= until);
  const isOfApiServer = labels["alertname"]?.includes("ApiServer");
  return (
    current.find(({ program }) => program !== undefined && isAbout(labels, program)) ??
    current.find(({ kind, program }) => program === undefined && (isOfApiServer || kind !== "sidecar cut off"))
  );
}

/** Splits each alert into the periods in which it fires without a break. */
function episodesOf(alerts: readonly FiringMinutes[]): { labels: Labels; from: number; until: number }[] {
  return alerts.flatMap(({ labels, minutes }) => {
    const starts = [...minutes].filter((minute) => !minutes.has(minute - 1));
    const ends = [...minutes].filter((minute) => !minutes.has(minute + 1));
    return starts.map((from, index) => ({ labels, from, until: (ends[index] ?? from) + 1 }));
  });
}

export function scoreWeek({ days }: Week, fired: readonly FiringMinutes[][], config: Json): Score {
  const missed: string[] = [];
  const wrong: string[] = [];
  const interrupted: string[] = [];
  const resolutions: number[] = [];
  let total = 0;
  for (const [day, { faults }] of days.entries()) {
    const alerts = fired[day] ?? [];
    const notifications = notificationsOf(alerts, config, DAY);
    const told = notifications.flatMap(({ minute, news }) => {
      return news.map((labels) => ({ labels, minute, fault: faultBehind(labels, minute, faults) }));
    });
    total += notifications.length;
    for (const { labels, minute, fault } of told) {
      if (!fault) wrong.push(`day ${day}, minute ${minute}: ${labels["alertname"]} ${labels["program_id"] ?? ""}`);
    }
    for (const fault of faults) {
      const name = `day ${day}: ${fault.kind} ${fault.program ?? ""}`.trim();
      if (!told.some((one) => one.fault === fault)) missed.push(name);
      const own = episodesOf(alerts).filter(({ labels, from }) => faultBehind(labels, from, faults) === fault);
      resolutions.push(...own.map(({ until }) => until - fault.until));
      const isCovered = (minute: number): boolean => own.some(({ from, until }) => from <= minute && minute < until);
      if (own.some(({ until }) => until < fault.until && !isCovered(until))) interrupted.push(name);
    }
  }
  const faultCount = days.flatMap(({ faults }) => faults).length;
  const notificationsPerFault = Math.round((100 * total) / faultCount) / 100;
  return { missed, wrong, interrupted, slowestResolution: Math.max(...resolutions), notificationsPerFault };
}
