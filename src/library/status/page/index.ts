// What the page's sections need. Unlike the parent folder's index, this one also works in a browser.
export { pluralize, spacedDuration } from "../../base/index.ts";
export {
  age,
  badge,
  clockText,
  command,
  type Content,
  folded,
  html,
  type Html,
  icon,
  type Tone,
  UNKNOWN,
} from "./html.ts";
export { type Summary, type FindingList, type Layout, runbook, type Section } from "./layout.ts";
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
export { linkTo, matches, type Page, section, stateLine, type View } from "./view.ts";
