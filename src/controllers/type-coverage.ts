// Describes which resource types were checked and why the others weren't, for both the CLI and the status page.
//
// If a role can read only 2 of a cluster's 40 custom types, "no problems" alone would mislead. So when more than half
// of them are forbidden, a caveat comes before the all-clear.
import { compareText, oneLine, pluralize } from "../library/base/index.ts";
import { isOfKubernetes } from "../library/kube/index.ts";
import type { Unchecked } from "../cluster/sources/index.ts";
import type { ControllersReport, ControllerView } from "./report.ts";

/** The report's coverage, as text that is ready to print. */
export interface TypeCoverage {
  /** Such as `41 types checked, 3 forbidden, 12 without a convention`. */
  readonly summary: string;
  /** A sentence without a full stop, if most custom types are forbidden. It comes before an all-clear. */
  readonly caveat?: string;
  /** For an all-clear: how many types were checked, and what to do about any others. Without a full stop. */
  readonly brief: string;
  /** The checked types, then the others by their reason. None is empty. */
  readonly lists: readonly TypeList[];
}

interface TypeList {
  /** Such as `3 types forbidden`. */
  readonly title: string;
  /** What that means, and what to do. May be empty. */
  readonly meaning: string;
  /** An API group and its resources, or a type and its own message. */
  readonly entries: readonly (readonly [name: string, text: string])[];
}

interface ReasonWording {
  readonly words: string;
  /** Shown once for all types with this reason. If it's missing, each type shows its own message. */
  readonly meaning?: string;
}

const REASONS: Readonly<Record<Unchecked["reason"] | "forbidden-built-in", ReasonWording>> = {
  forbidden: { words: "forbidden", meaning: "stalewatch doctor prints the rules to add" },
  "forbidden-built-in": {
    words: "built-in and left out",
    meaning:
      "no action needed: the role leaves them out on purpose, because other types are enough to show whether the control plane is working",
  },
  unreadable: { words: "unreadable" },
  "too-many-objects": { words: "with too many objects" },
  limit: { words: "over the limit" },
  "no-convention": {
    words: "without a convention",
    meaning: "Stalewatch can't detect missed changes until you add a profile",
  },
  "no-times": { words: "without times", meaning: "the objects do not show how long they have waited" },
  "no-status": { words: "without a status", meaning: "a controller has nowhere to report progress" },
  skipped: { words: "skipped" },
};

/** Reasons that even the brief all-clear must mention. Missing permissions are mentioned separately. */
const FAILURES: ReadonlySet<Unchecked["reason"]> = new Set(["unreadable", "too-many-objects", "limit"]);

const SHOWN_PROGRAMS = 5;

type CoveredTypes = Pick<ControllersReport, "checked" | "unchecked"> & {
  readonly controllers?: readonly Pick<ControllerView, "name" | "uncheckedTypes">[];
};

export function typeCoverage({ checked, unchecked, controllers = [] }: CoveredTypes): TypeCoverage {
  const byReason = Map.groupBy(unchecked, ({ type, reason }): string => {
    return reason === "forbidden" && !isCustomType(type) ? "forbidden-built-in" : reason;
  });
  const wordings = new Map(Object.entries(REASONS));
  // A newer sidecar may send reasons that this version doesn't know.
  const others = [...new Set([...wordings.keys(), ...byReason.keys()])].flatMap((reason) => {
    const types = byReason.get(reason);
    return types ? { types, ...(wordings.get(reason) ?? { words: reason }) } : [];
  });
  const title = `${pluralize(checked.length, "type")} checked`;
  const lists = others.flatMap(({ types, ...wording }) => groupByMessage(types, wording));
  const counts = [title, ...others.map(({ types, words }) => `${types.length} ${words}`)].join(", ");
  const names = controllers.filter(({ uncheckedTypes }) => uncheckedTypes).map(({ name }) => oneLine(name));
  const more = names.length > SHOWN_PROGRAMS ? ` and ${names.length - SHOWN_PROGRAMS} more` : "";
  const forbidden = byReason.get("forbidden") ?? [];
  const programs = `. No object is checked for ${names.slice(0, SHOWN_PROGRAMS).join(", ")}${more}`;
  const failed = unchecked.filter(({ reason }) => FAILURES.has(reason)).length;
  const result = failed > 0 ? `${title}, and ${failed} could not be read` : title;
  return {
    summary: names.length > 0 ? `${counts}${programs}` : counts,
    brief: forbidden.length > 0 ? `${result}. To check ${forbidden.length} more, run stalewatch doctor` : result,
    ...chooseCaveat(checked, forbidden),
    lists: [...(checked.length > 0 ? [{ title, meaning: "", entries: byGroup(checked) }] : []), ...lists],
  };
}

function chooseCaveat(checked: readonly string[], forbidden: readonly Unchecked[]): Pick<TypeCoverage, "caveat"> {
  const missing = forbidden.length;
  const all = missing + checked.filter(isCustomType).length;
  if (missing <= all / 2) return {};
  return {
    caveat: `Operators are not checked: ${missing} of ${pluralize(all, "custom type")} cannot be read with these permissions`,
  };
}

export function isCustomType(type: string): boolean {
  return !isOfKubernetes(splitType(type).group);
}

/** Types that share a message get a list of their own. */
function groupByMessage(types: readonly Unchecked[], { words, meaning }: ReasonWording): readonly TypeList[] {
  const titleOf = ({ length }: readonly Unchecked[]): string => `${pluralize(length, "type")} ${words}`;
  const lists: TypeList[] = [];
  const single: Unchecked[] = [];
  for (const [text, same] of Map.groupBy(types, ({ message }) => meaning ?? message)) {
    if (meaning === undefined && same.length === 1) single.push(...same);
    else lists.push({ title: titleOf(same), meaning: text, entries: byGroup(same.map(({ type }) => type)) });
  }
  const entries = single.map(({ type, message }) => [type, message] as const);
  return single.length > 0 ? [...lists, { title: titleOf(single), meaning: "", entries }] : lists;
}

/** Splits `deployments.apps`. The core group is "". */
export function splitType(type: string): { readonly resource: string; readonly group: string } {
  const [resource = "", ...group] = type.split(".");
  return { resource, group: group.join(".") };
}

function byGroup(types: readonly string[]): TypeList["entries"] {
  return [...Map.groupBy(types.map(splitType), ({ group }) => group)]
    .toSorted(([a], [b]) => compareText(a, b))
    .map(([group, members]) => [group || "core", members.map(({ resource }) => resource).join(", ")]);
}
