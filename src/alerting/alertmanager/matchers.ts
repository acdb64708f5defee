/** A label matcher of a route or an inhibition. Alertmanager anchors a regular expression at both ends. */
export type Matcher = readonly [label: string, operator: "=" | "=~" | "!~", value: string];

/** Matches the alerts whose name is "Stalewatch" and `pattern`, which is a word or a regular expression. */
export function alertNamed(pattern: string): Matcher {
  return ["alertname", /^\w+$/.test(pattern) ? "=" : "=~", `Stalewatch${pattern}`];
}

export function hasSeverity(severity: string): Matcher {
  return ["severity", "=", severity];
}
