import { bareValue, isRecord } from "../../library/base/index.ts";
import { attributeOf, type Flag, type Flags, type FlagTable, nameOf, parseFlag, type Remarks } from "./definition.ts";

export interface Sources {
  /** Values that commander has read from the command line. */
  readonly options: Readonly<Record<string, unknown>>;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Flags that the configuration file may set. Defaults to those of the command; commands share the file of `run`. */
  readonly fileFlags?: FlagTable | undefined;
  /** Receives the notes and warnings about the settings. */
  readonly remarks?: Remarks;
}

const NO_REMARKS: Remarks = { note: () => {}, warn: () => {} };

/**
 * Reads each setting from the first place that has it: its flag, its STALEWATCH_ variable, the `--config` file, or its
 * default. Rejects with a `UsageError` that names the setting.
 */
export async function readSettings<S>(flags: Flags<S>, sources: Sources): Promise<S> {
  const table = flags as FlagTable;
  const { remarks = NO_REMARKS } = sources;
  const path = table["config"] && userValue(table["config"], sources)?.texts.at(-1);
  const file = path === undefined ? undefined : await readConfigFile(path, sources.fileFlags ?? table, remarks);
  const settings = Object.entries(table).flatMap(([property, flag]) => {
    const given = userValue(flag, sources) ?? file?.get(nameOf(flag));
    const value = given ? parseFlag(flag, splitLists(flag, given), given.where, remarks) : flag.default;
    return value === undefined ? [] : [[property, value]];
  });
  return Object.fromEntries(settings) as S;
}

/** The text of a setting, and how the user set it. */
interface UserValue {
  readonly texts: readonly string[];
  readonly where: string;
  /** The texts are the entries of a map in the file, so none of them is a list. */
  readonly isMap?: boolean;
}

function userValue(flag: Flag<unknown>, { options, env }: Sources): UserValue | undefined {
  if (flag.only === "file") return undefined;
  const name = nameOf(flag);
  const option = options[attributeOf(name)];
  if (option !== undefined) return { texts: [option].flat().map(String), where: `--${name}` };
  const variable = variableOf(flag);
  const text = variable === undefined ? undefined : env[variable];
  return text === undefined || text === "" ? undefined : { texts: [text], where: variable ?? "" };
}

/** `--sync-period` is STALEWATCH_SYNC_PERIOD. */
export function variableOf(flag: Flag<unknown>): string | undefined {
  return flag.only === undefined ? `STALEWATCH_${nameOf(flag).toUpperCase().replaceAll("-", "_")}` : undefined;
}

function splitLists({ repeatable, only, split }: Flag<unknown>, { texts, isMap }: UserValue): readonly string[] {
  if (!repeatable || only === "file" || isMap) return texts;
  return texts.flatMap((text) => split?.(text) ?? text.split(",").map(bareValue)).filter(Boolean);
}

async function readConfigFile(
  path: string,
  flags: FlagTable,
  remarks: Remarks,
): Promise<ReadonlyMap<string, UserValue>> {
  // Only users of the file need a YAML parser.
  const { readMap } = await import("./yaml.ts");
  const { settingsMigration } = await import("./migrations.ts");
  const all = Object.values(flags);
  const { entry, spelled } = readMap(path, "--config", all.map(nameOf), settingsMigration(remarks));
  const given = all.filter((flag) => entry.keys().includes(nameOf(flag)));
  return new Map(
    given.map((flag) => {
      const name = nameOf(flag);
      const isMap = flag.repeatable === true && flag.only !== "file" && isRecord(entry.get(name));
      const texts = isMap ? pairsOf(spelled.get(name)) : textsOf(entry.get(name), flag);
      if (!texts) throw entry.invalid(name, isMap ? "use a single value for each name" : "use a single value");
      return [name, { texts, isMap, where: `${name} in ${entry.where}` }];
    }),
  );
}

/** Converts a value of the file to the texts of the same flag. */
function textsOf(value: unknown, flag: Flag<unknown>): readonly string[] | undefined {
  if (flag.only === "file") return [value].flat().map((each) => JSON.stringify(each));
  if (isScalar(value)) return [String(value)];
  return flag.repeatable && Array.isArray(value) && value.every(isScalar) ? value.map(String) : undefined;
}

/** Converts a map, such as of labels or targets, to texts of the form NAME=VALUE. */
function pairsOf(map: unknown): readonly string[] | undefined {
  const pairs = Object.entries(isRecord(map) ? map : {}).map(([name, value]) => {
    const texts = [value ?? ""].flat();
    return texts.every(isScalar) ? `${name}=${texts.join(",")}` : undefined;
  });
  return pairs.every((pair) => pair !== undefined) ? pairs : undefined;
}

function isScalar(value: unknown): value is string | number | boolean {
  return ["string", "number", "boolean"].includes(typeof value);
}
