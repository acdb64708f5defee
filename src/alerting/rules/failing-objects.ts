// The sidecar decides which failing objects raise an alert (controllers/failing/). This rule selects them and waits.
import { relabel } from "../promql.ts";
import { AS_OF_VALUE } from "./annotations.ts";
import { lookUp, type Overrides, type RuleGroup } from "./definition.ts";
import { INSTALLED, OBJECTS_SINCE } from "./jobs.ts";
import { fromSidecar } from "./lost-scrapes.ts";
import { aggregated, inSidecar, withOwnerNames } from "./sidecar-alerts.ts";

const LABELS = "cluster, namespace, resource, object_kind, owners, severity, sidecar";

function exprWith({ ownerLabels }: Overrides): string {
  const scraped = relabel(fromSidecar(OBJECTS_SINCE), ["namespace", "$1", "object_namespace", "(.*)"]);
  const since = aggregated("max", LABELS, scraped, ownerLabels);
  return `time() - (\n${withOwnerNames(since, ownerLabels)}\n>= on (cluster) group_left () ${INSTALLED}\n)`;
}

const NAMES = lookUp("time() * stalewatch_object_alert_info{cluster=%q, object_namespace=~%q, resource=%q, owners=%q}");

export const failingObjectRules: RuleGroup = {
  name: "stalewatch.objects",
  alerts: [
    {
      name: "StalewatchObjectsFailing",
      expr: exprWith({}),
      exprWith,
      for: "2m",
      kept: { labels: LABELS, hasOwnerLabels: true, needsSidecar: true },
      when: "objects have been failing for an hour or are overdue, or the latest runs of a schedule have failed",
      why: "There is one alert per type, namespace and team. With evidence against their operator, StalewatchControllerNotAnswering fires instead.",
      summary:
        "{{ $labels.object_kind }} objects are failing{{ with $labels.namespace }} in {{ . }}{{ end }}" +
        `{{ with ${NAMES} }}{{ with first . }}: {{ .Labels.objects }}${AS_OF_VALUE}{{ end }}{{ end }}`,
      description: "The newest failure began {{ $value | humanizeDuration }} ago.",
      next: inSidecar("stalewatch controllers {{ $labels.resource }}{{ with $labels.namespace }} -n {{ . }}{{ end }}"),
      page: "show=objects{{ with $labels.namespace }}&namespace={{ . | urlquery }}{{ end }}",
    },
  ],
};
