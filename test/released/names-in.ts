// Finds names in what the product prints.

/** Returns the first group of each match. */
export function matchesIn(text: string, pattern: RegExp): readonly string[] {
  return Array.from(text.matchAll(pattern), ([, group = ""]) => group);
}

/** Returns the rest of the names that start with the prefix. */
export function namesAfter(prefix: string, names: readonly string[]): readonly string[] {
  return names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
}

/** Whether these have a value depends on timing. */
const UNSTEADY =
  /\.(?:history|processing|waiting|depthByPriority|lateRequeues|delays|missing|reasons|notes)\[\]|latenessSeconds[.:]/;
/** Other fields may be null in one run and have a value in the next. */
const STEADY_TYPE = /: array$|\.(?:check|reason|severity|name|kind|at|since|target|controller): string$/;

/** Returns for example `.findings[].check` and `.findings[].check: string`. */
export function fieldsIn(json: unknown): readonly string[] {
  return pathsIn(json, "").filter((path) => {
    return (
      path !== "" && !path.endsWith("[]") && !UNSTEADY.test(path) && (!path.includes(":") || STEADY_TYPE.test(path))
    );
  });
}

function pathsIn(value: unknown, path: string): readonly string[] {
  if (value === null) return [path];
  if (Array.isArray(value)) return [path, `${path}: array`, ...value.flatMap((item) => pathsIn(item, `${path}[]`))];
  if (typeof value !== "object") return [path, `${path}: ${typeof value}`];
  return [path, ...Object.entries(value).flatMap(([key, item]) => pathsIn(item, `${path}.${key}`))];
}

/** Has a series only if a scrape was too slow. */
const UNSTEADY_METRIC = "stalewatch_target_scrape_failures_total";

/** Returns for example `requeues_total counter` and `requeues_total{outcome}`, without the metrics of the process and of the user. */
export function metricsIn(page: string): readonly string[] {
  return [...page.matchAll(/^# TYPE (?!process_|nodejs_|own_)(\S+) (\w+)/gm)].flatMap(([, name, type]) => {
    if (name === UNSTEADY_METRIC) return [`${name} ${type}`];
    const series = page.match(new RegExp(`^${name}(?:_count)?\\{.*\\}`, "gm")) ?? [];
    return [`${name} ${type}`, ...matchesIn(series.join(), /[{,](\w+)="/g).map((label) => `${name}{${label}}`)];
  });
}
