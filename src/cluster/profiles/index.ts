// Decides which objects are waiting for their controller. An object waits from a change until the controller shows that
// it has reconciled it, for example with a new `observedGeneration`. A "profile" (profile.ts) names the fields that
// show this for one type. Types without a profile are judged by the "conventions", which are the fields that most
// operators use.
//
// Each object is reduced to a "digest" (digest.ts), and each rule in rules/ finds one kind of wait in digests. Start
// with rules/rule.ts. A wait becomes a finding after its grace period and a threshold.
//
// Here, a "workload" is a Deployment, StatefulSet or DaemonSet. A "run" is something that a controller repeats without
// a change, such as a refresh, and "work" is whatever a status reports as in progress.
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
export { mapIn } from "./conditions.ts";
export { domainOf } from "./conventions.ts";
export { failAlike, quotable } from "./failure-message.ts";
export { type Digest, type NamespaceScope, GARBAGE_COLLECTOR, type Parent, type ScheduledRun } from "./digest.ts";
export type { TypeOrigin } from "./policy.ts";
export type { Profile } from "./profile.ts";
export * from "./profiled-type.ts";
export type { KeptLabels } from "./read-digest.ts";
export { mayWait, waitsAmong } from "./rules/apply.ts";
export { holdsWorker } from "./rules/busy.ts";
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
