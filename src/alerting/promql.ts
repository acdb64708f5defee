/** Gives each series of an expression a label with a fixed value. */
export function withLabel(name: string, value: string, expr: string): string {
  return `label_replace(${expr}, "${name}", "${value}", "", "")`;
}

/** A tag for PromQL of several lines. It indents each inserted part like the line on which that part begins. */
export function promql(texts: TemplateStringsArray, ...parts: readonly (string | number)[]): string {
  return texts.reduce((before, text, index) => {
    const [indent = ""] = /^ */.exec(before.slice(before.lastIndexOf("\n") + 1)) ?? [];
    return before + String(parts[index - 1]).replaceAll("\n", `\n${indent}`) + text;
  });
}

/** The arguments of `label_replace`: sets `label` to `value` where the label `from` matches the pattern. */
export type Relabeling = readonly [label: string, value: string, from: string, pattern: string];

/** Sets the label `to` to the value of `from`, in the series that have it. */
export function copyLabel(from: string, to: string): Relabeling {
  return [to, "$1", from, "(.+)"];
}

/** Applies `label_replace` for each step in turn. What does not fit one line gets a line for each step. */
export function relabel(expr: string, ...steps: readonly Relabeling[]): string {
  const calls = "label_replace(".repeat(steps.length);
  const rest = [expr, ...steps.map((step) => `"${step.join('", "')}")`)];
  const line = calls + rest.join(", ");
  return line.length <= 100 && !expr.includes("\n") ? line : promql`${calls}\n  ${rest.join(",\n")}`;
}

/** Returns the increase of a counter in a few minutes. With fewer than two scrapes in them, it scales that of 5 minutes. */
export function recentIncrease(counter: string, minutes: number): string {
  return `increase(${counter}[${minutes}m])\nor ${minutes * 60} * rate(${counter}[5m]) and ${counter}`;
}
