// profiles/: how the objects of a type show that their controller has answered.
// Start with profile.ts, then digest.ts.
export { builtInProfiles, CONTROLLER_MANAGER, controlPlaneProfiles, frameworks, scheduler } from "./built-in.ts";
export { domainOf, isOfKubernetes } from "./conventions.ts";
export { type Digest, GARBAGE_COLLECTOR, type Run } from "./digest.ts";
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
export { type LatestWrites, latestWrites, type Write } from "./writes.ts";
