// What the status page needs. Unlike the folder's own index, it also works in a browser.
export {
  type FindingsState,
  type ObjectName,
  openProblem,
  ownerIdOf,
  type PageFindings,
  type Problem,
  type ProblemList,
} from "./problems.ts";
