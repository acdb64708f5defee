// What the alerts have in common that the sidecar decides on: their teams' labels, and a next step that asks it.
import { exportedLabelName, ownerLabelName } from "../../cluster/findings/index.ts";
import { promql, relabel, type Relabeling } from "../promql.ts";

/** Returns a command that runs in the sidecar that has raised the alert, or else the plain command, which reads the cluster. */
export function inSidecar(command: string): string {
  const exec = 'kubectl -n {{ reReplaceAll "/(.+):.+" " exec deploy/$1" . }} -c stalewatch -- ';
  const address = ' --sidecar http://127.0.0.1:{{ reReplaceAll ".+:" "" . }}';
  return `{{ with $labels.sidecar }}${exec}{{ end }}${command}{{ with $labels.sidecar }}${address}{{ end }}`;
}

/** Aggregates by these labels and by the owner labels, under the names that the sidecar exports. */
export function aggregated(operator: string, labels: string, selector: string, keys: readonly string[] = []): string {
  return promql`${operator} by (${[labels, ...keys.map(exportedLabelName)].join(", ")}) (\n  ${selector}\n)`;
}

/** The owner labels get their names in an alert's last step, so that no key can clash with a label of the series. */
export function withOwnerNames(expr: string, keys: readonly string[] = []): string {
  if (keys.length === 0) return expr;
  const renames = keys.map((key): Relabeling => [ownerLabelName(key), "$1", exportedLabelName(key), "(.+)"]);
  return `max without (${keys.map(exportedLabelName).join(", ")}) (${relabel(expr, ...renames)})`;
}
