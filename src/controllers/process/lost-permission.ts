// Detects that a controller has lost its permission to write a status, using only RBAC and managedFields.
//
// Suppose that an upgrade drops `widgets/status` from an operator's ClusterRole. The operator can't report that in the
// status, so its objects just go quiet. We only draw the conclusion if it used to write that status, still needs the
// type, and hasn't written since the roles changed.
import type { RbacDenial, ServedApiType } from "../../cluster/profiles/index.ts";
import {
  lacksAllStatusRights,
  lacksLeaseRight,
  lacksStatusRight,
  linkKey,
  type RbacLinks,
} from "../../cluster/sources/index.ts";
import type { ControllerObjects } from "../row.ts";
import { hasPart, namedAfter, parseName, distinctWords } from "./names.ts";
import { instancesOf, type ControllerProcess } from "./processes.ts";
import { accountOf } from "./proof.ts";
import type { AppsWorkload } from "./workloads.ts";

/** What the roles say about an account that may not write the status of a type. */
interface RoleSigns {
  /** An earlier list of the roles still allowed it. */
  readonly isRevoked: boolean;
  readonly mayWatch: boolean;
  /** It may update the type's finalizers, which only the type's controller needs to do. */
  readonly mayFinalize: boolean;
  readonly lacksAll: boolean;
  /** No role names the status for another account. */
  readonly isAlone: boolean;
}

/** Returns the status update that RBAC no longer allows the program. Undefined unless that's certain. */
export function lostStatusRight(
  process: ControllerProcess,
  { waits }: ControllerObjects,
  links: RbacLinks,
): RbacDenial | undefined {
  const { workload, link, state } = process;
  const { type } = waits;
  const account = accountOf(workload);
  const resource = links.statusRights?.types[linkKey(type)]?.resource;
  if (!workload || account === undefined || link?.isGuess || state === "scaled-to-zero") return undefined;
  if (!instancesOf(process).every((one) => lacksStatusRight(accountOf(one) ?? "", type, links))) return undefined;
  if (hasOtherCredentials(process, account, links)) return undefined;
  const signs = readRoleSigns(account, type, links);
  if (!needsType(process, signs)) return undefined;
  const writtenAt = lastWriteOf(waits.objects(), (manager) => isManagerOf(workload, manager, signs));
  // A later write shows that the roles have changed again, or that something else authorizes the program.
  if (writtenAt === undefined || writtenAt > (links.statusRights?.since ?? Number.POSITIVE_INFINITY)) return undefined;
  return { cause: "forbidden", account, verb: "update", resource: `${resource}/status`, group: type.group };
}

/** A program that renews a Lease without the permission has other credentials, such as a mounted kubeconfig. */
function hasOtherCredentials({ state, lease }: ControllerProcess, account: string, links: RbacLinks): boolean {
  return state === "leading" && lacksLeaseRight(account, lease.metadata.namespace ?? "", links);
}

/**
 * Whether the controller still needs the type. A new version may have dropped it, and a workload without any role may
 * just have a similar name.
 */
function needsType({ lease }: ControllerProcess, { mayWatch, lacksAll, isRevoked }: RoleSigns): boolean {
  return mayWatch || (lacksAll && (isRevoked || lease !== undefined));
}

function readRoleSigns(account: string, type: ServedApiType, links: RbacLinks): RoleSigns {
  const { byName = [], byGroup = [], revoked = [] } = links.types[linkKey(type)] ?? {};
  const { watchers = [], finalizers = [] } = links.statusRights?.types[linkKey(type)] ?? {};
  return {
    isRevoked: revoked.includes(account),
    mayWatch: watchers.includes(account),
    mayFinalize: finalizers.includes(account),
    lacksAll: lacksAllStatusRights(account, links),
    isAlone: [...byName, ...byGroup].every((other) => revoked.includes(other)),
  };
}

/** Whether the field manager is this workload's. It is usually the name of a binary, which several workloads can share. */
function isManagerOf({ object }: AppsWorkload, manager: string, signs: RoleSigns): boolean {
  const { isAlone, isRevoked, mayFinalize, lacksAll } = signs;
  const name = parseName(object.metadata.name);
  if (namedAfter(manager).fits(name)) return isAlone || isRevoked || mayFinalize || lacksAll;
  if (!isAlone || manager.startsWith("kubectl")) return false;
  return isRevoked || hasPart(manager).fits(name) || (mayFinalize && distinctWords(manager).length === 0);
}

/** Returns when a field manager of the program last wrote through the status subresource. */
function lastWriteOf(
  objects: ReturnType<ControllerObjects["waits"]["objects"]>,
  isOwn: (manager: string) => boolean,
): number | undefined {
  const latest = new Map<string, number>();
  for (const { statusWrite, state } of objects) {
    if (!statusWrite?.isToStatus || state === "foreign") continue;
    latest.set(statusWrite.managers, Math.max(latest.get(statusWrite.managers) ?? 0, statusWrite.at ?? 0));
  }
  const times = [...latest].flatMap(([managers, at]) => (managers.split("\n").some(isOwn) ? at : []));
  return times.length > 0 ? times.reduce((a, b) => Math.max(a, b)) : undefined;
}
