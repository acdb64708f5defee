import type { TargetView } from "./views.ts";

type Replica = Pick<TargetView, "leader" | "leases">;

/** Whether `other` does the work of a standby. Without the names of leases, any leader may be that one. Also works in a browser. */
export function isLeaderOf(other: Replica, { leases = [] }: Replica): boolean {
  return other.leader === true && (leases.length === 0 || leases.some((lease) => other.leases?.includes(lease)));
}
