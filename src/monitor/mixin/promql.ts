/** Gives each series of an expression a label with a fixed value. */
export function withLabel(name: string, value: string, expr: string): string {
  return `label_replace(${expr}, "${name}", "${value}", "", "")`;
}
