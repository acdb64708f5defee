// language/: the small language in which users describe a resource type in the files of `--controllers` (a "profile") and `--owners`. A
// "path" selects values, as `status.conditions[type=Ready].status` does; its parts are "steps". A "test" is a condition on a path, a
// "pattern" a name with `*`, and an "interval" a duration or the path of one. `onWarning` receives warnings about probable typos.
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
