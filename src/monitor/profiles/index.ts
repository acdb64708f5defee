// profiles/: how the objects of a type show that their controller has answered.
// Start with profile.ts, then digest.ts and rules/rule.ts.
export {
  type Denied,
  type FailedWebhook,
  type Forbidden,
  type NotServed,
  type Refusal,
  COLLECTION_NOT_FOUND,
  refusalIn,
} from "./refusal.ts";
export { namesSelection } from "./namespace-scope.ts";
export { rules } from "./rules/order.ts";
export { builtInProfiles, CONTROLLER_MANAGER, controlPlaneProfiles, frameworks, scheduler } from "./built-in.ts";
export { domainOf, isOfKubernetes, mapIn } from "./conventions.ts";
export { type Digest, type NamespaceScope, GARBAGE_COLLECTOR, type Run } from "./digest.ts";
export type { TypeOrigin } from "./policy.ts";
export type { Profile } from "./profile.ts";
export {
  allProfiles,
  checkProfile,
  digestResource,
  profiledType,
  type ProfiledType,
  profileFor,
  type ServedType,
  usualPluralOf,
} from "./profiled-type.ts";
export type { KeptLabels } from "./read-digest.ts";
export { mayWait, waitsAmong } from "./rules/apply.ts";
export { BURST_MS, countedFrom, type ErrorReport, MIN_GRACE_MS, type ObjectHistory, type Wait } from "./rules/rule.ts";
export {
  answeredChangeAt,
  covers,
  FIRST_SEEN,
  type Need,
  needOf,
  type Observation,
  PRECISION_MS,
  seenChangeAt,
  type Start,
  startOf,
} from "./starts.ts";
export { releasesIn, selectorText } from "./workload-facts.ts";
export { type LatestWrites, latestWrites, type Write } from "./writes.ts";
