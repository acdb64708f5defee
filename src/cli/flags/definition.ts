import type { Command } from "commander";
import {
  formatDuration,
  messageOf,
  oneLine,
  parseDuration,
  parseTime,
  StalewatchError,
} from "../../library/base/index.ts";
import { UsageError } from "../errors.ts";

/** The headings of flags in the help and in the docs, in their order. */
export const FLAG_GROUPS = ["Checks", "Targets", "Prometheus", "Endpoints", "Logging", "Connection"] as const;

type FlagGroup = (typeof FLAG_GROUPS)[number];

/**
 * One setting. Users set it with the flag, with a STALEWATCH_ variable or in the configuration file. Flags are written as in the help:
 * "-n, --namespace NAMESPACE", or "--all" for a switch.
 */
export interface Flag<T> {
  readonly usage: string;
  /** A fragment without a full stop. */
  readonly help: string;
  /** Flags without a group come first in the help. */
  readonly group?: FlagGroup;
  readonly default?: T;
  /** Describes what happens without the flag, if `default` does not. */
  readonly defaultHelp?: string;
  /** All valid values, for completion. */
  readonly choices?: readonly string[] | undefined;
  /** Users can set it several times, as a comma-separated list, or as a list in the file. */
  readonly repeatable?: boolean;
  /** Splits a list whose values may contain commas. Defaults to splitting at every comma. */
  readonly split?: (text: string) => readonly string[];
  /** Where users can set it, if not everywhere. */
  readonly only?: "flag" | "file";
  /** Names of flags that users cannot combine with this one. */
  readonly conflicts?: readonly string[];
  /** Throws an error that says what to use instead. */
  parse(texts: readonly string[], context: ParseContext): T;
  format(value: T): string;
}

export interface ParseContext {
  /** The flag under the name that the user chose, such as `--owners`. */
  readonly flag: string;
  /** How the user set it, such as `STALEWATCH_OWNERS` or `owners in config.yaml`. */
  readonly where: string;
  /** Tells the user about an old name in a file. */
  readonly note: (message: string) => void;
  /** Tells the user about a part of the value that has no effect, or may not mean what they think. */
  readonly warn: (message: string) => void;
}

export type Remarks = Pick<ParseContext, "note" | "warn">;

/** The flags that set the properties of S. A property without a default must be optional in S. */
export type Flags<S> = { readonly [K in keyof S]-?: Flag<Exclude<S[K], undefined>> };

/** Flags by the name of their property. */
export type FlagTable = Readonly<Record<string, Flag<unknown>>>;

/** Returns some flags of another command, in the order of `keys`. */
export function pickFlags<F, K extends keyof F>(flags: F, keys: readonly K[]): Pick<F, K> {
  return Object.fromEntries(keys.map((key) => [key, flags[key]])) as Pick<F, K>;
}

export function inGroup<S>(group: FlagGroup, flags: Flags<S>): Flags<S> {
  const entries = Object.entries(flags as FlagTable);
  return Object.fromEntries(entries.map(([key, flag]) => [key, { ...flag, group }])) as Flags<S>;
}

/** Converts between a value and its text. */
export interface ValueType<T> {
  readonly parse: (text: string, context?: ParseContext) => T;
  readonly format?: (value: T) => string;
  readonly choices?: readonly string[];
}

type FlagOptions<T> = Pick<Flag<T>, "group" | "default" | "defaultHelp" | "only" | "conflicts" | "split">;

export function flag<T>(usage: string, help: string, type: ValueType<T>, options: FlagOptions<T> = {}): Flag<T> {
  return {
    usage,
    help,
    ...options,
    choices: type.choices,
    parse: (texts, context) => type.parse(texts.at(-1) ?? "", context),
    format: (value) => type.format?.(value) ?? String(value),
  };
}

export function list<T>(
  usage: string,
  help: string,
  type: ValueType<T>,
  options: FlagOptions<readonly T[]> = {},
): Flag<readonly T[]> {
  return {
    default: [],
    usage,
    help,
    ...options,
    repeatable: true,
    parse: (texts, context) => texts.map((text) => type.parse(text, context)),
    format: (values) => values.map((value) => type.format?.(value) ?? String(value)).join(","),
  };
}

/** A flag without a value. `--name=false` overrides a variable or the file. Defaults to false, unless `defaultHelp` is set. */
export function toggle(usage: string, help: string, options: FlagOptions<boolean> = {}): Flag<boolean> {
  return flag(usage, help, boolean, options.defaultHelp === undefined ? { default: false, ...options } : options);
}

export const boolean: ValueType<boolean> = { parse: (value) => oneOf("true", "false").parse(value) === "true" };

export const text: ValueType<string> = {
  parse: (value) => (value === "" ? fail("use a non-empty value") : value),
};

/** Milliseconds. */
export const duration: ValueType<number> = {
  parse(value) {
    const ms = parseDuration(value);
    return ms > 0 ? ms : fail("use a duration above 0");
  },
  format: formatDuration,
};

/** Milliseconds, or 0. */
export const durationOrZero: ValueType<number> = {
  parse: (value) => (/^0\s*[a-z\u00b5\u03bc]*$/i.test(value) ? 0 : duration.parse(value)),
  format: (ms) => (ms === 0 ? "0" : formatDuration(ms)),
};

export function number(min: number, max: number): ValueType<number> {
  return range(min, max, "a number", Number.isFinite);
}

export function integer(min: number, max: number): ValueType<number> {
  return range(min, max, "an integer", Number.isInteger);
}

/** Such as 1.000 or 12.500. A fraction would not need the last zero. */
const GROUPED_THOUSANDS = /^\s*\+?[1-9]\d{0,2}\.\d\d0\s*$/;

function range(min: number, max: number, what: string, isValid: (value: number) => boolean): ValueType<number> {
  return {
    parse(value, context) {
      const parsed = value.trim() === "" ? Number.NaN : Number(value);
      if (!isValid(parsed) || parsed < min || parsed > max) return fail(`use ${what} from ${min} to ${max}`);
      const thousands = Math.round(parsed * 1_000);
      if (GROUPED_THOUSANDS.test(value) && thousands <= max) {
        context?.warn(
          `${context.where} "${value.trim()}" is read as ${parsed}; if you mean ${thousands}, omit the dot`,
        );
      }
      return parsed;
    },
  };
}

export function oneOf<const V extends readonly string[]>(...values: V): ValueType<V[number]> {
  return {
    choices: values,
    parse: (value) =>
      values.find((other) => other.toLowerCase() === value.toLowerCase()) ??
      fail(`use ${values.slice(0, -1).join(", ")} or ${values.at(-1)}`),
  };
}

/** Wall time in milliseconds. */
export const time: ValueType<number> = {
  parse(value) {
    const parsed = parseTime(value);
    if (parsed === "impossible") return fail("use a valid date and time");
    return parsed && !parsed.lacks ? parsed.ms : fail("use a time with a time zone, such as 2026-01-02T03:04:05Z");
  },
  format: (ms) => new Date(ms).toISOString(),
};

function fail(message: string): never {
  throw new Error(message);
}

export function nameOf({ usage }: Pick<Flag<unknown>, "usage">): string {
  return /--([a-z-]+)/.exec(usage)?.[1] ?? "";
}

/** Parses the texts of a setting. `where` is how the user set it, such as `--sync-period` or `STALEWATCH_SYNC_PERIOD`. */
export function parseFlag<T>(flag: Flag<T>, texts: readonly string[], where: string, remarks: Remarks): T {
  try {
    return flag.parse(texts, { flag: `--${nameOf(flag)}`, where, ...remarks });
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const remedy = error instanceof StalewatchError && error.remedy !== "" ? error.remedy : messageOf(error);
    throw new UsageError(`invalid ${where} "${oneLine(texts.join(","))}"`, remedy);
  }
}

export function declareFlags(command: Command, flags: FlagTable): void {
  // Commander prints the groups in the order of their first flags.
  for (const flag of Object.values(flags).toSorted((a, b) => positionOf(a) - positionOf(b))) {
    if (flag.only === "file") continue;
    // Commander marks the value of a flag with brackets.
    const usage = / [A-Z]/.test(flag.usage) ? flag.usage.replace(/ ([A-Z].*)$/, " <$1>") : `${flag.usage} [true|false]`;
    const option = command.createOption(usage, helpOf(flag)).conflicts((flag.conflicts ?? []).map(attributeOf));
    option.negate = false; // --no-headers is a flag of its own
    if (flag.repeatable) option.argParser((text: string, before: string[] | undefined) => [...(before ?? []), text]);
    if (flag.group) option.helpGroup(`${flag.group}:`);
    command.addOption(option);
  }
}

function positionOf({ group }: Flag<unknown>): number {
  return group === undefined ? -1 : FLAG_GROUPS.indexOf(group);
}

/** Name under which commander returns the value of a flag. */
export function attributeOf(name: string): string {
  return name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

function helpOf(flag: Flag<unknown>): string {
  const value = defaultOf(flag);
  return value === "" ? flag.help : `${flag.help} (defaults to ${value})`;
}

export function defaultOf(flag: Flag<unknown>): string {
  const { default: value, defaultHelp } = flag;
  return defaultHelp ?? (value === undefined || value === false ? "" : flag.format(value));
}
