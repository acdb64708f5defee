/** Reads the sum or the count of a histogram in whichever form is stored. `read` gets the suffix of the metric. */
export function histogramPart(part: "sum" | "count", read: (suffix: string) => string): string {
  return `${read(`_${part}`)} or histogram_${part}(${read("")})`;
}

/** Removes the native form from each `histogramPart` in a query. */
export function withoutNative(query: string): string {
  const call = / or histogram_(?:sum|count)\(/.exec(query);
  if (!call) return query;
  let end = call.index + call[0].length;
  for (let depth = 1; depth > 0 && end < query.length; end++) {
    if (query[end] === "(") depth++;
    if (query[end] === ")") depth--;
  }
  return query.slice(0, call.index) + withoutNative(query.slice(end));
}
