// What the page's sections need. Unlike the parent folder's index, this one also works in a browser.
export { pluralize, spacedDuration } from "../../base/index.ts";
export { age, badge, clockText, type Content, folded, html, type Html, icon, type Tone, UNKNOWN } from "./html.ts";
export { type FindingList, type Layout, type Problem, runbook, type Section, type Summary } from "./layout.ts";
export {
  apiServerSection,
  cachesSection,
  isHealthyCache,
  ownCacheProblem,
  sentence,
  staleCaches,
} from "./sections/caches.ts";
export { queuesSection } from "./sections/queues.ts";
export { syncPeriodSection } from "./sections/sync-period.ts";
export type { PageState } from "./state.ts";
export {
  command,
  firstAndWanted,
  foldedUnlessFiltered,
  isFiltered,
  isInNamespace,
  linkTo,
  matches,
  type Page,
  searchOf,
  section,
  stateLine,
  typed,
  type View,
} from "./view.ts";
