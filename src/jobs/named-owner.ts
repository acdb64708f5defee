import type { ObjectName } from "../cluster/findings/page/index.ts";

/** An object that controls Jobs or has a finding, such as a CronJob. */
export type OwnerName = ObjectName;

/** Returns a test for `NAME` or `KIND/NAME`. Like kubectl, it takes a kind in any case, in the plural and with its group. */
export function ownerMatcher(typed: string): (owner: Pick<OwnerName, "kind" | "name">) => boolean {
  const slash = typed.indexOf("/");
  const name = typed.slice(slash + 1);
  const [type = ""] = typed.slice(0, Math.max(0, slash)).toLowerCase().split(".");
  return (owner) => owner.name === name && (type === "" || spellingsOf(owner.kind.toLowerCase()).includes(type));
}

function spellingsOf(kind: string): readonly string[] {
  return [kind, `${kind}s`, `${kind}es`, kind.replace(/y$/, "ies"), ...(kind === "cronjob" ? ["cj"] : [])];
}
