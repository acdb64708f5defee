// profiles/: decides which objects wait for their controller. A controller answers an object when it reacts to it, such as with a new
// `observedGeneration`, and until then the object waits. A profile (profile.ts) names the fields that show an answer for one type.
// Without one, the conventions apply: the fields that most operators use. Each object is reduced to a digest (digest.ts), and each rule
// in rules/ finds one kind of wait in digests (start with rules/rule.ts). A wait becomes a finding after its grace period and a threshold.
// A workload is a Deployment, StatefulSet or DaemonSet. A program is the process that runs controllers. A run is work that a controller
// repeats without a change, such as a refresh. Work is what a status reports as in progress.
export {
  type AdmissionDenial,
  type FailedWebhook,
  type RbacDenial,
  type UnservedType,
  type ApiRefusal,
  COLLECTION_NOT_FOUND,
  refusalIn,
} from "./refusal.ts";
export { namesSelection } from "./namespace-scope.ts";
export { rules } from "./rules/order.ts";
export { builtInProfiles, CONTROLLER_MANAGER, controlPlaneProfiles, frameworks, scheduler } from "./built-in.ts";
export { domainOf, mapIn } from "./conventions.ts";
export { failAlike, type FailureMessage, failureMessage } from "./failure-message.ts";
export { type Digest, type NamespaceScope, GARBAGE_COLLECTOR, type ScheduledRun } from "./digest.ts";
export type { TypeOrigin } from "./policy.ts";
export type { Profile } from "./profile.ts";
export {
  allProfiles,
  checkProfile,
  digestResource,
  profiledType,
  type ProfiledType,
  profileFor,
  type ServedApiType,
  usualPluralOf,
} from "./profiled-type.ts";
export type { KeptLabels } from "./read-digest.ts";
export { mayWait, waitsAmong } from "./rules/apply.ts";
export { BURST_MS, countedFrom, type ErrorReport, MIN_GRACE_MS, type ObjectHistory, type Wait } from "./rules/rule.ts";
export {
  reconciledChangeAt,
  isAcknowledged,
  FIRST_SEEN,
  type AwaitedReconcile,
  awaitedReconcile,
  type ObjectArrival,
  PRECISION_MS,
  seenChangeAt,
  type WaitStart,
  waitStartOf,
} from "./starts.ts";
export { releasesIn, selectorText } from "./workload-facts.ts";
export { type LatestWrites, latestWrites, type ManagerWrite } from "./writes.ts";
