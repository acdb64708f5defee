import { deprecatedFlagsOf } from "../deprecated.ts";
import { type Flag, type FlagTable, list, nameOf, text } from "./definition.ts";

/** A deprecated flag. It sets a current flag, or has no effect. */
export type Alias = { readonly flag: Flag<unknown> } & (
  | { readonly current: Flag<unknown> }
  | { readonly ignoredBecause: string }
);

/** Returns the deprecated flags of a command. A renamed flag has the values and the conflicts of the current one. */
export function aliasesOf(command: string, table: FlagTable): readonly Alias[] {
  const flags = Object.values(table);
  return deprecatedFlagsOf(command).map((deprecated): Alias => {
    const common = {
      usage: `--${deprecated.name}${deprecated.isSwitch ? "" : " VALUE"}`,
      hidden: true,
      withoutFlag: deprecated.withoutFlag?.includes(command) ?? false,
    };
    if ("ignoredBecause" in deprecated) {
      return { flag: { ...list(common.usage, "", text), ...common }, ignoredBecause: deprecated.ignoredBecause };
    }
    const current = flags.find((flag) => nameOf(flag) === deprecated.renamedTo);
    if (!current) throw new Error(`${command} has no flag --${deprecated.renamedTo}`);
    const { only: _, ...everywhere } = current;
    const conflicts = flags.filter((flag) => flag.conflicts?.includes(deprecated.renamedTo)).map(nameOf);
    return { flag: { ...everywhere, ...common, conflicts }, current };
  });
}
