// profiles/: how the objects of a type show that their controller has answered.
// Start with profile.ts, then digest.ts.
export { builtInProfiles, CONTROLLER_MANAGER, controlPlaneProfiles, frameworks, scheduler } from "./built-in.ts";
export { type Digest, type KeptLabels, latestWrites, type LatestWrites, type Run, type Write } from "./digest.ts";
export type { Profile } from "./profile.ts";
export {
  allProfiles,
  checkProfile,
  digestResource,
  profiledType,
  type ProfiledType,
  profileFor,
  type ServedType,
} from "./profiled-type.ts";
