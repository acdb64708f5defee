// A model of Prometheus and Alertmanager, in whole minutes. promtool would take hours for a month, and doesn't group notifications.
import { rootRoute } from "../../src/alerting/alertmanager/routes.ts";
import { parseDuration } from "../../src/library/base/index.ts";
import { MINUTE } from "./scenario.ts";

/** The minutes from `from` up to, but not including, `until`. */
interface Span {
  readonly from: number;
  until: number;
}

/** An alert's expression, and when it holds. */
export interface Condition {
  readonly namespace: string;
  /** The labels by which Alertmanager groups it. */
  readonly group: string;
  /** The works whose Jobs it was about. */
  readonly works: Set<string>;
  /** In order. */
  readonly spans: Span[];
  /** The rule's `for` and `keep_firing_for`, in minutes. */
  readonly wait: number;
  readonly keep: number;
}

export interface Firing extends Span {
  readonly condition: Condition;
}

export interface Notification {
  readonly namespace: string;
  readonly minute: number;
  readonly kind: "new" | "repeat" | "resolved";
  /** The alerts that it reports as firing. */
  readonly firing: ReadonlySet<Condition>;
}

export function minutesIn(duration: string | undefined): number {
  return duration === undefined ? 0 : parseDuration(duration) / MINUTE;
}

/** Returns when the alert fires, up to the minute `end`. */
export function firingsOf(condition: Condition, end: number): readonly Firing[] {
  const { spans, wait, keep } = condition;
  const firings: Firing[] = [];
  for (const { from, until } of spans) {
    const last = firings.at(-1);
    if (last && last.until >= from) last.until = Math.min(until + keep, end);
    else if (until - from > wait) firings.push({ condition, from: from + wait, until: Math.min(until + keep, end) });
  }
  return firings;
}

/** Returns what Alertmanager sends with the timings of the shipped routes. */
export function notify(firings: readonly Firing[], end: number): readonly Notification[] {
  return [...Map.groupBy(firings, ({ condition }) => condition.group).values()].flatMap((own) => notifyGroup(own, end));
}

function notifyGroup(firings: readonly Firing[], end: number): readonly Notification[] {
  const { groupWait, groupInterval, repeatInterval } = rootRoute("cluster", []);
  const namespace = firings[0]?.condition.namespace ?? "";
  const starts = new Set(firings.map(({ from }) => from));
  const sent: Notification[] = [];
  let flushAt: number | undefined;
  let last = new Set<Condition>();
  for (let minute = 0; minute < end; minute++) {
    if (flushAt === undefined && starts.has(minute)) flushAt = minute + minutesIn(groupWait);
    if (minute !== flushAt) continue;
    const active = firings.filter(({ from, until }) => from <= minute && minute < until);
    const firing = new Set(active.map(({ condition }) => condition));
    const isDue = firing.size > 0 && minute - (sent.at(-1)?.minute ?? minute) >= minutesIn(repeatInterval);
    if ([...firing].some((one) => !last.has(one))) sent.push({ namespace, minute, kind: "new", firing });
    else if (firing.size < last.size) sent.push({ namespace, minute, kind: "resolved", firing });
    else if (isDue) sent.push({ namespace, minute, kind: "repeat", firing });
    last = firing;
    flushAt = firing.size > 0 ? minute + minutesIn(groupInterval) : undefined;
  }
  return sent;
}
