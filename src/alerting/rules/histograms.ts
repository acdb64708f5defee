/**
 * Returns PromQL that falls back to `native` in a Prometheus that stores only native histograms. `native` begins with `histogram_quantile`,
 * or a `max by` of it, and must not call `histogram_count` or `histogram_sum`: an engine that lacks them rejects the whole file.
 */
export function orNative(classic: string, native: string): string {
  return `${classic}\nor (${native})`;
}

const NATIVE = /\n *or \((?=(?:max by \([^)]*\) \(\s*)?histogram_quantile\()/;

/** Removes the second part of each `orNative` in a query. */
export function withoutNative(query: string): string {
  const found = NATIVE.exec(query);
  if (!found) return query;
  let end = found.index + found[0].length;
  for (let depth = 1; depth > 0 && end < query.length; end++) {
    if (query[end] === "(") depth++;
    if (query[end] === ")") depth--;
  }
  return query.slice(0, found.index) + withoutNative(query.slice(end));
}
