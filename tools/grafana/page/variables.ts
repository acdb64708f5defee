// Stands in for Grafana's templating. A variable or a format that it does not know is an error.
import {
  formattedValueToString,
  getFieldDisplayName,
  getFieldDisplayValuesProxy,
  type InterpolateFunction,
  type ScopedVars,
} from "@grafana/data";
import type { Variable, View } from "../dashboard.ts";

const ALL = "$__all";
/** $1 in label_replace is not a variable. */
const REFERENCE = /\$([a-z_]\w*)|\$\{([a-z_][^:}]*)(?::([^}]+))?\}/gi;

export function variablesOf({ dashboard }: View): readonly Variable[] {
  return dashboard.templating?.list ?? [];
}

/** What the drop-down of the variable shows. */
export function textOf(variable: Variable, view: View): string {
  return valuesOf(variable, view).join(" + ").replace(ALL, "All");
}

/** Fills in a query as the data source does. `builtIn` has the variables that depend on the step. */
export function fillQuery(query: string, view: View, builtIn: Readonly<Record<string, string>>): string {
  return replace(query, (name, format) => {
    const variable = variablesOf(view).find((other) => other.name === name);
    if (!variable) return builtIn[name] ?? timeOf(name, format, view);
    const values = valuesOf(variable, view);
    if (values.includes(ALL)) return variable.allValue;
    if (format !== undefined) return format === "raw" ? values.join() : undefined;
    if (!variable.multi && !variable.includeAll) return values[0];
    const escaped = values.map((value) => value.replaceAll(/[$^*{}[\]+?.()|]/g, "\\\\$&"));
    return escaped.length === 1 ? escaped[0] : `(${escaped.join("|")})`;
  });
}

/** Returns the function that fills in titles, names of fields, and links. */
export function textFiller(view: View): InterpolateFunction {
  return (text, scope = {}, defaultFormat) =>
    replace(text, (name, format) => {
      const variable = variablesOf(view).find((other) => other.name === name);
      if (variable && format === "queryparam") return parametersOf(variable, view);
      if (name === "__all_variables")
        return variablesOf(view)
          .map((each) => parametersOf(each, view))
          .join("&");
      if (name === "__url_time_range") return `from=${view.from * 1_000}&to=${view.to * 1_000}`;
      const value = variable ? textOf(variable, view) : dataOf(name, scope);
      if (value === undefined) return timeOf(name, format, view);
      if (format === "percentencode") return encodeURIComponent(value);
      if (format === undefined) return defaultFormat === "uriencode" ? encodeURI(value) : value;
      return format === "raw" || format === "text" ? value : undefined;
    });
}

function replace(text: string, valueOf: (name: string, format?: string) => string | undefined): string {
  return text.replaceAll(REFERENCE, (reference, plain?: string, braced?: string, format?: string) => {
    const value = valueOf(plain ?? braced ?? "", format);
    if (value === undefined) throw new Error(`cannot fill in ${reference} in ${text}`);
    return value;
  });
}

function valuesOf(variable: Variable, { choices }: View): readonly string[] {
  if (variable.type === "constant") return [String(variable.query)];
  const value = choices[variable.name] ?? variable.current?.value ?? (variable.includeAll ? ALL : undefined);
  if (value === undefined) throw new Error(`the variable ${variable.name} has no default: choose a value`);
  return [value].flat();
}

function parametersOf(variable: Variable, view: View): string {
  return valuesOf(variable, view)
    .map((value) => `var-${variable.name}=${encodeURIComponent(value)}`)
    .join("&");
}

function timeOf(name: string, format: string | undefined, { from, to }: View): string | undefined {
  const seconds = { __from: from, __to: to }[name];
  if (seconds === undefined) return undefined;
  if (format === undefined) return String(seconds * 1_000);
  return format === "date:seconds" ? String(seconds) : undefined;
}

/** The variables that name a series, a field or a cell. A label or a column that does not exist is empty. */
function dataOf(name: string, { __dataContext: context }: ScopedVars): string | undefined {
  if (!context) return undefined;
  const { data, frame, field, rowIndex, calculatedValue } = context.value;
  const path = name.match(/(?<=\[["'])[^"']+|[^.[\]"']+/g) ?? [];
  const [kind, part, key = "", form] = path;
  if (kind === "__data" && part === "fields") {
    const display = getFieldDisplayValuesProxy({ frame, rowIndex: rowIndex ?? 0 })[key];
    if (!display) return "";
    return form === "numeric" ? String(display.numeric) : formattedValueToString(display);
  }
  if (kind === "__field" && part === "labels") return field.labels?.[key] ?? "";
  const raw: unknown = rowIndex === undefined ? calculatedValue?.numeric : field.values[rowIndex];
  const shown = calculatedValue ?? field.display?.(raw);
  return {
    "__series.name": frame.name ?? "",
    "__field.name": field.name,
    "__field.displayName": getFieldDisplayName(field, frame, data),
    "__value.raw": String(raw ?? ""),
    "__value.text": shown?.text ?? "",
  }[name];
}
