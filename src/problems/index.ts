// The table of problems: the one memory of what is wrong and since when, for any kind of subject.
//
// Start with problems.ts, which has the rules. coverage.ts says what can be seen, table.ts joins the problems of all
// kinds, and saved.ts is their form in the saved state.
export { Coverage, type CoverageGap } from "./coverage.ts";
export { atOnce, isOpen, type ProblemEntry, Problems, type ProblemSubject } from "./problems.ts";
export { byPriority, isSavedProblem, type SavedDetail, type SavedProblem } from "./saved.ts";
export { ProblemTable } from "./table.ts";
