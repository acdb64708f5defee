/** Alertmanager anchors a regular expression at both ends. */
export type Matcher = readonly [label: string, operator: "=" | "=~" | "!~", value: string];

/** `pattern` continues the prefix that all alerts of Stalewatch have. */
export function named(pattern: string): Matcher {
  return ["alertname", /^\w+$/.test(pattern) ? "=" : "=~", `Stalewatch${pattern}`];
}

export function withSeverity(severity: string): Matcher {
  return ["severity", "=", severity];
}
