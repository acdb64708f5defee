import { KUEUE_CAUSE, ownerLabelName } from "../../cluster/findings/index.ts";
import { type Matcher, alertNamed, hasSeverity } from "./matchers.ts";

/** A route of Alertmanager. It inherits what it does not set, and the first child that matches takes the alert. */
export interface Route {
  readonly matchers?: readonly Matcher[];
  readonly receiver?: string;
  readonly groupBy?: readonly string[];
  readonly groupWait?: string;
  readonly groupInterval?: string;
  readonly repeatInterval?: string;
  readonly routes?: readonly Route[];
}

/** The labels that tell two causes apart. The Jobs of one namespace and team that have the same problem share a notification. */
const CAUSE = ["namespace", "alertname", "check", "cause", "program", "target", "job", "controller"];

export const RECEIVERS: readonly string[] = ["on-call", "platform", "nobody"];

/** Routes critical alerts to on-call, and warnings to platform. Each value of an owner label gets its own notification. */
export function rootRoute(clusterLabel: string, ownerLabels: readonly string[]): Route {
  const names = ownerLabels.map(ownerLabelName);
  const groupBy = [clusterLabel, ...CAUSE, ...names];
  // One program is one incident, so a symptom joins the notification about its cause.
  const programs: Route = { matchers: [["program_id", "=~", ".+"]], groupBy: [clusterLabel, "program_id", ...names] };
  // Kueue raises an alert in each namespace, but no team can fix it.
  const kueue: Route = {
    matchers: [alertNamed("JobsBlocked"), ["cause", "=", KUEUE_CAUSE]],
    groupBy: [clusterLabel, "alertname", "cause"],
  };
  return {
    receiver: "platform",
    groupBy,
    groupWait: "1m",
    groupInterval: "5m",
    repeatInterval: "24h",
    routes: [
      { matchers: [hasSeverity("info")], receiver: "nobody" },
      { matchers: [hasSeverity("critical")], receiver: "on-call", repeatInterval: "4h", routes: [kueue, programs] },
      kueue,
      programs,
    ],
  };
}
