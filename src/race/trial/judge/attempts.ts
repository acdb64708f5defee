// Chooses which delays to try after the first round of late events.
//
// An operator that watches ten types has up to 20 attempts per scene, each at least a full run. So we rank them,
// starting with its main child, such as the Jobs that it creates, and the caller plays only the first few.
import type { SceneName } from "../result.ts";
import { LATENESSES, type Lateness } from "../delays.ts";
import type { RunRecord, Scene } from "../play/run-record.ts";
import { isSimulated } from "../simulation/index.ts";
import { hasProgramWritten, type TypeSelection } from "./type-selection.ts";

/** A kind of lateness for a type. */
export type Attempt = readonly [lateness: Lateness, resource: string];

/** Limits the attempts per scene, to keep a trial short. Late events in the first scene don't count toward it. */
export const MAX_FURTHER_ATTEMPTS = 6;

export const SCENE_TITLES: Readonly<Record<SceneName, string>> = {
  samples: "",
  competition: "a deleted child",
  "second-life": "an early update and recreated samples",
};

export function isSameScene(first: Scene, second: Scene): boolean {
  return first.name === second.name && first.raisesGeneration === second.raisesGeneration;
}

/**
 * Returns the type of the program's main child, among the types that it both creates and watches. Prefers children that
 * last, then generated names, then workloads, and finally goes by alphabet.
 */
export function chooseChild({ facts, watched }: RunRecord): string | undefined {
  const remaining = new Set(facts.filter(({ kind }) => kind === "remains").map(({ resource }) => resource));
  const children = facts.filter(
    ({ kind, resource = "", isExcused }) => kind === "created" && !isExcused && watched.has(resource),
  );
  const lasting = children.filter(({ resource }) => remaining.has(resource));
  const candidates = lasting.length > 0 ? lasting : children;
  const types = candidates.map(({ resource = "" }) => resource).toSorted();
  const isGenerated = (type: string): boolean =>
    candidates.some(({ resource, name }) => resource === type && name?.endsWith("*"));
  return types.find(isGenerated) ?? types.find(isSimulated) ?? types[0];
}

/**
 * Returns the attempts that can have an effect, most promising first: the main child, then samples that the program
 * writes, its other writes, and finally the types that it only reads.
 */
export function rankAttempts(
  baseline: readonly RunRecord[],
  { changed }: TypeSelection,
  latenesses: readonly Lateness[],
  child: string | undefined,
): readonly Attempt[] {
  const rank = (type: string): number => {
    if (type === child) return 0;
    if (!hasProgramWritten(baseline, type)) return isTypeOfSample(baseline, type) ? 3 : 4;
    return isTypeOfSample(baseline, type) ? 1 : 2;
  };
  return changed
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap((type) => LATENESSES.map((lateness): Attempt => [lateness, type]))
    .filter(([lateness]) => latenesses.includes(lateness))
    .filter(([lateness, type]) => lateness !== "answers" || hasProgramWritten(baseline, type));
}

export function isTypeOfSample(runs: readonly RunRecord[], type: string): boolean {
  return runs.some(({ writes }) => writes.some(({ resource, actor }) => resource === type && actor === "scenario"));
}

/**
 * Whether the program ignored the deletion of its child. That happens if its client can't decode the field that we
 * added to increment the generation.
 */
export function hasStalled({ writes }: RunRecord): boolean {
  const deletion = writes.findIndex(({ actor, verb }) => actor === "scenario" && verb === "deleted");
  return deletion >= 0 && !writes.slice(deletion).some(({ actor }) => actor === "program");
}
