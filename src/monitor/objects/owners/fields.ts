// Compiles the paths of `OwnerRules`. A file of `--owners` may have any text as a path, so what is not understood is read as dotted keys.
import { getOrCreate } from "../../../runtime/base/index.ts";
import { type Interval, literalPath, parseInterval, parsePath, parseTest, type Path } from "../../language/index.ts";
import type { OwnerRules, OwnerSchedule } from "./rules.ts";

export interface CompiledSchedule {
  readonly every: Interval;
  readonly last: Path;
  readonly isOn: (json: unknown) => boolean;
  readonly paths: readonly Path[];
}

/** Their texts come from flags and from this program, never from a cluster. */
const paths = new Map<string, Path>();
const schedules = new WeakMap<OwnerSchedule, CompiledSchedule>();

export function ownerPath(text: string): Path {
  return getOrCreate(paths, text, () => understood(parsePath, text) ?? literalPath(text));
}

export function ownerSchedule(schedule: OwnerSchedule): CompiledSchedule {
  const compiled = schedules.get(schedule) ?? compile(schedule);
  schedules.set(schedule, compiled);
  return compiled;
}

/** All paths that the rules name. */
export function pathsOf({ phase, activeJob, schedules: all }: OwnerRules): readonly Path[] {
  const own = [phase, activeJob].filter((text) => text !== undefined).map(ownerPath);
  return [...own, ...all.flatMap((schedule) => ownerSchedule(schedule).paths)];
}

function compile(schedule: OwnerSchedule): CompiledSchedule {
  const every = understood(parseInterval, schedule.every) ?? ownerPath(schedule.every);
  const last = ownerPath(schedule.last);
  const { isOn, path } = switchOf(schedule.enabledBy);
  return { every, last, isOn, paths: [...("steps" in every ? [every] : []), last, ...(path ? [path] : [])] };
}

/** A path must be true. Any other test must pass. */
function switchOf(text: string | undefined): Pick<CompiledSchedule, "isOn"> & { readonly path?: Path } {
  if (text === undefined) return { isOn: () => true };
  const test = understood(parsePath, text) ? undefined : understood(parseTest, text);
  if (test) return { isOn: test, path: test.path };
  const path = ownerPath(text);
  return { isOn: (json) => path(json).some((value) => value === true || value === "true" || value === "True"), path };
}

function understood<T>(parse: (text: string) => T, text: string): T | undefined {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}
