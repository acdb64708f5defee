import { type Flag, type FlagTable, nameOf } from "./flags/definition.ts";
import type { CommandEntry } from "./commands/definition.ts";
import { UsageError } from "./errors.ts";

// kubectl reads a command line with pflag and Cobra. These functions rewrite it so that commander reads the same.

/** Moves the command to the front, as in `-n shop jobs`. The value of a flag may look like a command, as in `--context demo jobs`. */
export async function withCommandFirst(
  args: readonly string[],
  commands: readonly CommandEntry[],
): Promise<readonly string[]> {
  if (!args[0]?.startsWith("-")) return args;
  let moved = args;
  for (const [index, name] of args.entries()) {
    const entry = commands.find((command) => command.name === name);
    if (!entry) continue;
    const { flags } = (await entry.load()).command as { flags: FlagTable };
    const before = withLongFlags(args.slice(0, index), flags);
    const last = before.at(-1) ?? "";
    if (flagOf(last, flags)) continue; // it lacks its value
    moved = [name, ...before, ...args.slice(index + 1)];
    // After an unknown flag, the word may be its value, so a later command is the better guess.
    if (!/^-(\w|-[^=]+)$/.test(last)) break;
  }
  return moved;
}

/**
 * Spells out short flags: `-n=shop` is `--namespace=shop`, and `-Aw` is two switches. Gives each switch its value, so that it does not
 * take the next word, as in `jobs -A export`. Only `true` and `false` still belong to it.
 */
export function withLongFlags(args: readonly string[], flags: FlagTable): readonly string[] {
  const [left, words] = [args.toReversed(), [] as string[]];
  for (let word = left.pop(); word !== undefined; word = left.pop()) {
    if (word === "--") return [...words, word, ...left.toReversed()];
    const isShort = /^-[^-]/.test(word);
    const flag = flagOf(isShort ? word.slice(0, 2) : word, flags);
    words.push(flag ? `--${nameOf(flag)}${valueOf(flag, isShort ? word.slice(2) : "", left)}` : word);
  }
  return words;
}

/** Returns `=VALUE`, or nothing if it is missing. `attached` follows a short flag. `left` is the stack of the remaining words. */
function valueOf(flag: Flag<unknown>, attached: string, left: string[]): string {
  if (attached.startsWith("=")) return attached;
  if (takesValue(flag) || isBoolean(attached || left.at(-1))) {
    // After an empty variable, as in `-n $NAMESPACE --token=...`, a message about the value would quote the secret.
    if (!attached && isSecretFlag(left.at(-1) ?? "")) throw new UsageError(`--${nameOf(flag)} requires a value`);
    const value = attached || left.pop();
    return value === undefined ? "" : `=${value}`;
  }
  if (attached !== "") left.push(`-${attached}`);
  return "=true";
}

/** `word` is `-n` or `--namespace`. */
function flagOf(word: string, flags: FlagTable): Flag<unknown> | undefined {
  return Object.values(flags).find(
    (flag) => flag.only !== "file" && (word === `--${nameOf(flag)}` || flag.usage.startsWith(`${word}, `)),
  );
}

export function takesValue({ usage }: Flag<unknown>): boolean {
  return !/--[a-z-]+$/.test(usage);
}

/** Whether the value of this flag may be a credential. */
export function isSecretFlag(word: string): boolean {
  return /^--(?:token|prometheus-header)(?:=|$)/.test(word);
}

function isBoolean(word: string | undefined): boolean {
  return word === "true" || word === "false";
}
