import type { MixinSettings } from "../settings.ts";
import type { AlertRule, Overrides } from "./definition.ts";
import { ifMeasured, keptDuring } from "./kept-alerts.ts";

/** The addresses to which alerts link, without a final slash. A link is absent if its address is. */
export interface AlertLinks extends Pick<MixinSettings, "statusUrl"> {
  readonly grafanaUrl?: string;
  readonly runbookUrl?: string;
}

/** Dates a text from a lookup, whose value is the time. An alert that lingers after a repair keeps the text from when it was last true. */
export const AS_OF_VALUE = ' (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC)';

const NOT_CHECKED = "This can't be checked right now, so the alert stays open.";

function textsOf(rule: AlertRule, overrides: Overrides): Pick<AlertRule, "summary" | "description"> {
  const { summary, cause = "", description } = rule;
  return {
    summary: overrides.controllerOnly ? summary : summary + cause,
    description: keptDuring(rule, overrides).length > 0 ? ifMeasured(description, NOT_CHECKED) : description,
  };
}

/** Returns the annotations of an alert as Prometheus templates: its texts, the command to run next, and links. */
export function annotationsOf(
  rule: AlertRule,
  { grafanaUrl, runbookUrl, statusUrl }: AlertLinks,
  overrides: Overrides,
): Readonly<Record<string, string>> {
  const { name, dashboard = "controllers", next = `stalewatch explain ${name}` } = rule;
  const { summary, description } = textsOf(rule, overrides);
  const variables = ["cluster", dashboard === "jobs" ? "namespace" : "controller"].map((label) => {
    return `{{ with $labels.${label} }}&var-${label}={{ . | urlquery }}{{ end }}`;
  });
  // The namespace of an alert without a job is that of a lease.
  if (dashboard !== "jobs")
    variables.push("{{ with and $labels.job $labels.namespace }}&var-namespace={{ . | urlquery }}{{ end }}");
  const status = statusUrl && rule.page && `${statusUrl}/?${rule.page}`;
  const runbook = runbookUrl && `${runbookUrl}/${name}.md`;
  // Many receivers show only the summary and the description.
  const links = (status ? `\nStatus: ${status}` : "") + (runbook ? `\nRunbook: ${runbook}` : "");
  return {
    summary: `{{ with $labels.cluster }}[{{ . }}] {{ end }}${summary}`,
    description: `${description} Next: ${next}${links}`,
    ...(status && { status_url: status }),
    ...(runbook && { runbook_url: runbook }),
    ...(grafanaUrl && {
      dashboard_url: `${grafanaUrl}/d/stalewatch-${dashboard}?from=now-3h&to=now${variables.join("")}`,
    }),
  };
}
