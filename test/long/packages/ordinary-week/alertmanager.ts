// A model of when Alertmanager sends a notification about alerts that are new to its receiver. Reminders don't count.
import { isInhibited } from "../../../../src/cli/doctor/monitoring/routing.ts";
import { type Json, parseDuration, recordsIn } from "../../../../src/library/base/index.ts";
import type { FiringMinutes, Labels } from "../../../alerting/evaluate.ts";

export interface Notification {
  readonly minute: number;
  /** The firing alerts that the group's last notification didn't have. */
  readonly news: readonly Labels[];
}

/** As in the values of kube-prometheus-stack. */
export const STACK_DEFAULTS: Json = {
  route: { receiver: "default", group_by: ["namespace"], group_wait: "30s", group_interval: "5m" },
  inhibit_rules: [
    {
      source_matchers: ["severity = critical"],
      target_matchers: ["severity =~ warning|info"],
      equal: ["namespace", "alertname"],
    },
    {
      source_matchers: ["severity = warning"],
      target_matchers: ["severity = info"],
      equal: ["namespace", "alertname"],
    },
  ],
};

/** Returns the last route that takes the alert, with the settings that it inherits, and its position as `path`. */
function routeFor(route: Json, labels: Labels, path: string = ""): Json {
  const { routes, ...settings } = route;
  const children = recordsIn(routes);
  const index = children.findIndex(({ matchers }) => {
    return isInhibited({ inhibit_rules: [{ target_matchers: matchers }] }, {}, labels);
  });
  if (index < 0) return { ...settings, path };
  return routeFor({ ...settings, ...children[index] }, labels, `${path}/${index}`);
}

export function notificationsOf(alerts: readonly FiringMinutes[], config: Json, minutes: number): Notification[] {
  const root = config["route"] as Json;
  const minutesOf = (setting: string): number => Math.floor(parseDuration(String(root[setting])) / 60_000);
  const groups = Map.groupBy(alerts, ({ labels }) => {
    const route = routeFor(root, labels);
    return JSON.stringify([route["path"], (route["group_by"] as string[]).map((name) => labels[name])]);
  });
  const isMuted = (alert: FiringMinutes, minute: number): boolean =>
    alerts.some(
      (other) => other !== alert && other.minutes.has(minute) && isInhibited(config, other.labels, alert.labels),
    );
  const notifications: Notification[] = [];
  for (const members of groups.values()) {
    let nextFlush: number | undefined;
    let sent: readonly FiringMinutes[] = [];
    for (let minute = 0; minute <= minutes; minute++) {
      const firing = members.filter((alert) => alert.minutes.has(minute));
      if (firing.length > 0) nextFlush ??= minute + minutesOf("group_wait");
      if (minute !== nextFlush) continue;
      const news = firing.filter((alert) => !sent.includes(alert) && !isMuted(alert, minute));
      if (news.length > 0) notifications.push({ minute, news: news.map(({ labels }) => labels) });
      sent = firing.filter((alert) => sent.includes(alert) || news.includes(alert));
      nextFlush = firing.length > 0 ? minute + minutesOf("group_interval") : undefined;
    }
  }
  return notifications;
}
