// A name that cannot match would hide findings. These only warn, because files with such names must keep opening.
import { messageOf } from "../../library/base/index.ts";
import type { OnWarning } from "../../cluster/expressions/index.ts";
import { type Flag, list, type ParseContext, text } from "./definition.ts";
import type { Entry } from "./yaml.ts";

/** The keys that name a resource type, the names that types have, and what to use instead. */
const NAMES = [
  ["group", /^[-.a-z\d]*$/, "the part of apiVersion before the slash, such as example.com"],
  ["version", /^[a-z][-a-z\d]*$/, "the part of apiVersion after the slash, such as v1"],
  ["kind", /^[A-Z][-A-Za-z\d]*$/, "the kind as it is spelled in the objects, such as Run"],
  ["resource", /^[a-z][-a-z\d]*$/, "a single lowercase plural name, without the API group, such as runs"],
] as const;

/** Warns about each name that differs from those of resource types. With `hasPatterns`, the group may be a pattern, and the resource may be `*`. */
export function warnAboutType(
  entry: Entry,
  warn: ParseContext["warn"],
  { hasPatterns }: { hasPatterns: boolean },
): void {
  for (const [key, valid, remedy] of NAMES) {
    const name = entry.text(key);
    const isPattern = hasPatterns && (key === "group" || (key === "resource" && name === "*"));
    // A profile finds its kind in any case.
    if (hasPatterns && key === "kind" && /^[a-z][-a-z\d]*$/i.test(name ?? "")) continue;
    if (name === undefined || valid.test(isPattern ? name.replaceAll("*", "a") : name)) continue;
    warn(`${entry.where}: ${key} "${name}" probably matches nothing: use ${remedy}`);
  }
}

/** Warns about each path, test or pattern that its parser finds suspicious or rejects. Call it after the keys were read, and thus validated. */
export function warnAboutFields(
  entry: Entry,
  warn: ParseContext["warn"],
  parsers: Readonly<Record<string, (text: string, onWarning: OnWarning) => unknown>>,
): void {
  for (const [key, parse] of Object.entries(parsers)) {
    for (const value of Array.isArray(entry.get(key)) ? (entry.texts(key) ?? []) : [entry.text(key)]) {
      if (value === undefined) continue;
      try {
        parse(value, (advice) => warn(`${entry.where}: ${key} "${value}" probably matches nothing: ${advice}`));
      } catch (error) {
        warn(`${entry.where}: ${key} probably matches nothing: ${messageOf(error)}`);
      }
    }
  }
}

export function warnAboutNamespaces(
  names: readonly string[],
  { where, warn }: Pick<ParseContext, "where" | "warn">,
): void {
  for (const name of names.filter((each) => !/^[a-z\d](?:[-a-z\d]{0,61}[a-z\d])?$/.test(each))) {
    warn(`${where}: "${name}" is not a valid namespace name: use full, lowercase names, such as shop,batch`);
  }
}

export function namespacesFlag(help: string, spelling: string = "-n, --namespace"): Flag<readonly string[]> {
  return {
    ...list(`${spelling} NAMESPACE`, help, text, { defaultHelp: "all namespaces" }),
    parse(names, context) {
      warnAboutNamespaces(names, context);
      return names;
    },
  };
}
