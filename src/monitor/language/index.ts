// language/: the paths, tests, patterns and intervals in which profiles and owners describe a type.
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
