// controllers/: which controllers have stopped answering, and how long the others take (docs/controllers.md).
// Start with profiles/profile.ts, then waits/waits.ts and assess.ts. controllers.ts joins them, and watched-controllers.ts feeds it.
export { type ControllersAnswer, type ControllerView, hasProblem } from "./answer.ts";
export { bySeverity } from "./assess.ts";
export { controllersInCluster } from "../answers/cluster.ts";
export { Controllers } from "./shares.ts";
export { type DelayAnswer, Delays } from "./delays/delays.ts";
export { explainedCauses } from "./explained-causes.ts";
export { JobActivity, type JobSources } from "./job-controllers.ts";
export { JobPods } from "../sources/watched/job-pods.ts";
export { controllerMetrics } from "./metrics.ts";
export { builtInProfiles, frameworks } from "../profiles/built-in.ts";
export type { Digest } from "../profiles/digest.ts";
export type { Profile } from "../profiles/profile.ts";
export { allProfiles, checkProfile, profiledType, type ProfiledType, profileFor } from "../profiles/profiled-type.ts";
export type { Surroundings } from "./program.ts";
export { publishControllers } from "./publish.ts";
export { WatchedControllers } from "../sources/watched/watched-digests.ts";
export type { Coverage } from "./controller-view.ts";
export { findProfiledTypes, type FoundTypes, mayHideProfiledTypes } from "../sources/profiled-types.ts";
export { digestResource, scopesOf } from "../sources/watched/type-cache.ts";
