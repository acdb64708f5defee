// Compiles the field paths of `OwnerRules`. A file of `--owners` may have any text as a path, so an invalid one is read as dotted keys.
import {
  type IntervalReader,
  literalPath,
  parseInterval,
  parsePath,
  parseTest,
  type Path,
} from "../../expressions/index.ts";
import type { OwnerRules, OwnerSchedule } from "./rules.ts";

export interface CompiledSchedule {
  readonly every: IntervalReader;
  readonly last: Path;
  readonly isOn: (json: unknown) => boolean;
  readonly paths: readonly Path[];
}

/** Compiled paths. The map stays small, because their texts come from flags and from this program, never from a cluster. */
const paths = new Map<string, Path>();
const schedules = new WeakMap<OwnerSchedule, CompiledSchedule>();

export function ownerPath(text: string): Path {
  return paths.getOrInsertComputed(text, () => tryParse(parsePath, text) ?? literalPath(text));
}

export function ownerSchedule(schedule: OwnerSchedule): CompiledSchedule {
  return schedules.getOrInsertComputed(schedule, () => compile(schedule));
}

/** All paths that the rules name. */
export function pathsOf({ phase, activeJob, schedules: all }: OwnerRules): readonly Path[] {
  const own = [phase, activeJob].filter((text) => text !== undefined).map(ownerPath);
  return [...own, ...all.flatMap((schedule) => ownerSchedule(schedule).paths)];
}

function compile(schedule: OwnerSchedule): CompiledSchedule {
  const every = tryParse(parseInterval, schedule.every) ?? ownerPath(schedule.every);
  const last = ownerPath(schedule.last);
  const { isOn, path } = compileSwitch(schedule.enabledBy);
  return { every, last, isOn, paths: [...("steps" in every ? [every] : []), last, ...(path ? [path] : [])] };
}

/** Compiles `enabledBy`: a path whose value must be true, or a test such as `spec.mode=auto`. */
function compileSwitch(text: string | undefined): Pick<CompiledSchedule, "isOn"> & { readonly path?: Path } {
  if (text === undefined) return { isOn: () => true };
  const test = tryParse(parsePath, text) ? undefined : tryParse(parseTest, text);
  if (test) return { isOn: test, path: test.path };
  const path = ownerPath(text);
  return { isOn: (json) => path(json).some((value) => value === true || value === "true" || value === "True"), path };
}

function tryParse<T>(parse: (text: string) => T, text: string): T | undefined {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}
