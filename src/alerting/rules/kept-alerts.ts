// Keeps an alert firing while nobody can tell whether its problem is over.
//
// Say a Job's alert is firing when the sidecar's node fails at 09:00. The sidecar's series disappear, which looks just like a repair.
// So from 09:03, the rule selects its own series in `ALERTS` instead, until a sidecar has loaded its state, or until 09:00 the next
// day. The same goes for an alert that a fault of the API server holds back. An alert that was only pending isn't kept.
//
// An inhibition can't do this, because Alertmanager never sends the resolution of an inhibited alert.
import { ownerLabelName } from "../../cluster/findings/index.ts";
import { promql } from "../promql.ts";
import { DAY_LONG_FAULT, firingAlerts } from "./api-server-faults.ts";
import type { AlertRule, Overrides, RuleGroup } from "./definition.ts";
import { recent } from "./lost-scrapes.ts";

export const WATCHED = "cluster:stalewatch_internal_watched:group";
const UNWATCHED = "cluster:stalewatch_internal_unwatched:group";

/** The value of a kept alert. It's below every real value, so `max` prefers what the rule can still measure. */
const KEPT = -2;

/** Returns a template with `text` for a measured alert, and `otherwise` for a kept one, whose `$value` means nothing. */
export function ifMeasured(text: string, otherwise: string = ""): string {
  return `{{ if ne $value ${KEPT}.0 }}${text}${otherwise && `{{ else }}${otherwise}`}{{ end }}`;
}

/** Returns the series of the clusters in which a firing alert is kept. There are none without a sidecar. */
export function keptDuring({ kept, heldBy = [] }: AlertRule, { controllerOnly }: Overrides): readonly string[] {
  if (!kept || controllerOnly) return [];
  return [...new Set(heldBy.flatMap(({ fault }) => fault ?? [])), ...(kept.needsSidecar ? [UNWATCHED] : [])];
}

/** Adds the kept alerts to the expression of a rule. */
export function withKept(expr: string, rule: AlertRule, overrides: Overrides): string {
  const during = keptDuring(rule, overrides);
  if (!rule.kept || during.length === 0) return expr;
  const { labels, hasOwnerLabels, only, isOnlyIfHeld, whileUnknown } = rule.kept;
  const owners = hasOwnerLabels ? (overrides.ownerLabels ?? []).map(ownerLabelName) : [];
  const series = during.length > 1 ? promql`(\n  ${during.join("\nor ")}\n)` : during.join("");
  const limit = series === UNWATCHED ? "" : `\nunless on (cluster) ${DAY_LONG_FAULT}`;
  const hold = (isOnlyIfHeld && rule.heldBy?.[0]) || { on: "cluster", series };
  const keptBy = (on: string, operand: string): string => promql`or ${KEPT} * ${firingAlerts(rule.name, only)}
  and on (${on}) ${operand}`;
  const kept = [keptBy(hold.on, hold.series + limit)];
  if (whileUnknown) kept.push(keptBy(whileUnknown.on, whileUnknown.series));
  return promql`max by (${[labels, ...owners].join(", ")}) (
  ${expr}
  ${kept.join("\n")}
)`;
}

export const sidecarStateRules: RuleGroup = {
  name: "stalewatch.sidecar",
  records: {
    [WATCHED]: `# The clusters with a sidecar that is being scraped, and isn't still loading its saved state.
group by (cluster) (
  ${recent("stalewatch_check_threshold_seconds")}
  unless on (cluster, job, instance) ${recent("stalewatch_state_loaded")} == 0
)`,
    [UNWATCHED]: `# The clusters that have been without such a sidecar for less than a day. Rules select their own alerts in ALERTS to keep them
# firing meanwhile, with a value of ${KEPT}. They do the same while a fault of the API server holds them back.
last_over_time(${WATCHED}[1d])
unless on (cluster) ${WATCHED}`,
  },
  alerts: [],
};
