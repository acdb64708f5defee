import type { MixinSettings } from "../settings.ts";
import { type AlertRule, lookUp } from "./definition.ts";

/** The addresses to which alerts link, without a final slash. A link is absent if its address is. */
export interface AlertLinks extends Pick<MixinSettings, "statusUrl"> {
  readonly grafanaUrl?: string;
  readonly runbookUrl?: string;
}

/** The labels that tell the alerts of one rule apart. Those that an alert lacks match as empty. */
const IDENTITY = "cluster namespace owner_kind owner_name check cause program target job controller".split(" ");

/** Turns the result of a query into a text such as 2030-01-31 09:05. */
const MINUTE = '{{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}';

/** Dates each text, because an alert that `keep_firing_for` holds keeps the texts from when its expression was last true. */
const NOW = '{{ with query "vector(time())" }}';

/** Returns the annotations of an alert as Prometheus templates: its texts, when it was seen, the command to run next, and links. */
export function annotationsOf(
  rule: AlertRule,
  { grafanaUrl, runbookUrl, statusUrl }: AlertLinks,
): Readonly<Record<string, string>> {
  const { name, summary, description, dashboard, next = `stalewatch explain ${name}` } = rule;
  const variables = ["cluster", dashboard === "jobs" ? "namespace" : "controller"].map((label) => {
    return `{{ with $labels.${label} }}&var-${label}={{ . | urlquery }}{{ end }}`;
  });
  const start = lookUp(
    `min(ALERTS_FOR_STATE{alertname="${name}", ${IDENTITY.map((label) => `${label}=%q`).join(", ")}})`,
  );
  const seen = `${NOW} {{ with ${start} }}First seen ${MINUTE}, last{{ else }}Last{{ end }} seen ${MINUTE} UTC.{{ end }}`;
  const status = statusUrl && rule.page && `${statusUrl}/?${rule.page}`;
  const runbook = runbookUrl && `${runbookUrl}/${name}.md`;
  // Many receivers show only the summary and the description.
  const links = (status ? `\nStatus: ${status}` : "") + (runbook ? `\nRunbook: ${runbook}` : "");
  return {
    summary: `{{ with $labels.cluster }}[{{ . }}] {{ end }}${summary}${NOW} (as of ${MINUTE} UTC){{ end }}`,
    description: `${description}${seen} Next: ${next}${links}`,
    ...(status && { status_url: status }),
    ...(runbook && { runbook_url: runbook }),
    ...(grafanaUrl && {
      dashboard_url: `${grafanaUrl}/d/stalewatch-${dashboard}?from=now-3h&to=now${variables.join("")}`,
    }),
  };
}
