// The small language in which users describe a resource type, in the files that they pass to `--controllers` and
// `--owners`.
//
// A "path" such as `status.conditions[type=Ready].status` selects values, and its parts are "steps". A "test" is a
// condition on a path, a "pattern" is a name with `*`, and an "interval" is a duration or a path to one. `onWarning` is
// told about probable typos.
//
// Start with paths.ts.
export { MAX_DEPTH, checkDepth } from "./nesting.ts";
export { enclosingField, literalPath, parsePath, parseTest, type Path, type FieldTest } from "./paths.ts";
export { checkName, checkPattern, matcherOf, type OnWarning } from "./patterns.ts";
export {
  type IntervalReader,
  invalidInterval,
  JITTER,
  latestTimeAt,
  millisecondsOf,
  nextRun,
  parseInterval,
  timestampMs,
  timesAt,
} from "./schedules.ts";
export { scalarText } from "./steps.ts";
export { wordSet, splitWords } from "./words.ts";
