// Finds the error on something that an object owns. A Certificate only says that it's being issued, while the reason is
// on a Challenge three owners below.
import type { Digest } from "../../cluster/profiles/index.ts";
import { objectText } from "../followed/object-text.ts";
import type { ControllerObjects } from "../row.ts";
import { hasEnded } from "./object-failures.ts";

/** Owners can form a cycle, and one may have thousands of descendants. */
const MAX_DESCENDANTS = 100;

/** Returns a function that quotes an object's deepest failing descendant, or else the deepest one with a message. */
export function ownedErrorFinder(all: readonly ControllerObjects[]): (owner: Digest) => string | undefined {
  let byOwner: ReadonlyMap<string | undefined, readonly (readonly [string, Digest])[]> | undefined;
  return ({ metadata }) => {
    const children = (byOwner ??= Map.groupBy(all.flatMap(unfinishedChildren), ([, { parent }]) => parent?.uid));
    const found = children.get(metadata.uid)?.slice(0, MAX_DESCENDANTS) ?? [];
    for (const [, object] of found)
      found.push(...(children.get(object.metadata.uid)?.slice(0, MAX_DESCENDANTS - found.length) ?? []));
    const quoted = found.findLast(([, { failure }]) => failure) ?? found.findLast(([, { message }]) => message);
    return quoted && `${objectText(...quoted)}, which it owns, says: ${quoted[1].failure ?? quoted[1].message}`;
  };
}

function unfinishedChildren({ waits }: ControllerObjects): readonly (readonly [kind: string, Digest])[] {
  const children = [...waits.objects()].filter((one) => one.parent?.uid && !hasEnded(one, waits));
  return children.map((object) => [waits.type.kind, object]);
}
