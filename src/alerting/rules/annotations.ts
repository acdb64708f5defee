import type { MixinSettings } from "../settings.ts";
import type { AlertRule } from "./definition.ts";

/** The addresses to which alerts link, without a final slash. A link is absent if its address is. */
export interface AlertLinks extends Pick<MixinSettings, "statusUrl"> {
  readonly grafanaUrl?: string;
  readonly runbookUrl?: string;
}

/** Prints the value of a sample as the time of a summary. */
export const AS_OF_VALUE = ' (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC)';
/** Dates each text, because an alert that `keep_firing_for` holds keeps the texts from when its expression was last true. */
export const AS_OF: string = `{{ range query "vector(time())" }}${AS_OF_VALUE}{{ end }}`;

/** Returns the annotations of an alert as Prometheus templates: its texts, when it was seen, the command to run next, and links. */
export function annotationsOf(
  rule: AlertRule,
  { grafanaUrl, runbookUrl, statusUrl }: AlertLinks,
): Readonly<Record<string, string>> {
  const { name, summary, description, dashboard = "controllers", next = `stalewatch explain ${name}` } = rule;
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
    summary: `{{ with $labels.cluster }}[{{ . }}] {{ end }}${summary}${summary.includes(AS_OF_VALUE) ? "" : AS_OF}`,
    description: `${description} Next: ${next}${links}`,
    ...(status && { status_url: status }),
    ...(runbook && { runbook_url: runbook }),
    ...(grafanaUrl && {
      dashboard_url: `${grafanaUrl}/d/stalewatch-${dashboard}?from=now-3h&to=now${variables.join("")}`,
    }),
  };
}
