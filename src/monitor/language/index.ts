// language/: the small language in which users describe a resource type in the files of `--controllers` (a "profile") and `--owners`. A
// "path" selects values, as `status.conditions[type=Ready].status` does; its parts are "steps". A "test" is a condition on a path, a
// "pattern" a name with `*`, and an "interval" a duration or the path of one. `onDoubt` receives warnings about probable typos.
// Start with paths.ts.
export { MAX_DEPTH, shallow } from "./nesting.ts";
export { fieldOf, literalPath, parsePath, parseTest, type Path, type Test } from "./paths.ts";
export { checkName, checkPattern, matcherOf, type OnDoubt } from "./patterns.ts";
export {
  type Interval,
  invalidInterval,
  JITTER,
  latestTimeAt,
  millisecondsOf,
  nextRun,
  parseInterval,
  timeIn,
  timesAt,
} from "./schedules.ts";
export { textOf } from "./steps.ts";
export { wordSet, wordsIn } from "./words.ts";
