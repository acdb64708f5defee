// Proves from roles and managedFields that a program may no longer write a status that it has written.
import type { RbacDenial, ServedApiType } from "../../cluster/profiles/index.ts";
import { lacksAllStatusRights, lacksStatusRight, linkKey, type RbacLinks } from "../../cluster/sources/index.ts";
import type { ControllerObjects } from "../row.ts";
import { hasPart, namedAfter, parseName, distinctWords } from "./names.ts";
import { instancesOf, type ControllerProcess } from "./processes.ts";
import { accountOf } from "./proof.ts";
import type { AppsWorkload } from "./workloads.ts";

/** What the roles say about an account that may not write the status of a type. */
interface RoleSigns {
  /** An earlier list of the roles has allowed it. */
  readonly isRevoked: boolean;
  readonly mayWatch: boolean;
  /** Only the controller of a type needs that permission. */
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
  const signs = signsOf(account, type, links);
  if (!needsType(process, signs)) return undefined;
  const writtenAt = lastWriteOf(waits.objects(), (manager) => isManagerOf(workload, manager, signs));
  // A later write shows that the roles have changed again, or that something else authorizes the program.
  if (writtenAt === undefined || writtenAt > (links.statusRights?.since ?? Number.POSITIVE_INFINITY)) return undefined;
  return { cause: "forbidden", account, verb: "update", resource: `${resource}/status`, group: type.group };
}

/** Whether the program still needs the type. A new version may have dropped it, and a workload without a role may only be named alike. */
function needsType({ lease }: ControllerProcess, { mayWatch, lacksAll, isRevoked }: RoleSigns): boolean {
  return mayWatch || (lacksAll && (isRevoked || lease !== undefined));
}

function signsOf(account: string, type: ServedApiType, links: RbacLinks): RoleSigns {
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
