// Generates command lines and dumps that no test or page has.
import { hash } from "node:crypto";
import type { Help } from "./help.ts";
import type { DumpedObject, Input } from "./inputs.ts";
import { JOBS, PROGRAMS, type Stage } from "./stage.ts";
import { COMPUTED, type Words } from "./written-lines.ts";

const SEED = "1";
/** The kinds that most checks read get more dumps than the others. */
const CENTRAL_KINDS: ReadonlySet<string> = new Set(["Job", "Pod", "CronJob"]);
/** Large dumps take longer, and show no more. */
const MAX_OBJECTS = 40;
const SHORT_NAMES: Readonly<Record<string, string>> = { Pod: "po", CronJob: "cj", Deployment: "deploy" };

/** Reads each input with each command that can, and with its settings. */
export function linesOfInputs(inputs: readonly Input[], help: Help): readonly Words[] {
  return inputs.flatMap(({ path, isRecording, settings }) => {
    const lines = ["jobs", "cronjobs", "controllers"].map((command) => [command, "-f", path]);
    if (isRecording) lines.push(["replay", path]);
    return lines.map((words) => {
      const flags = help.get(words[0] ?? "")?.flags;
      return [...words, ...Object.entries(settings).flatMap((entry) => (flags?.has(entry[0]) ? entry : []))];
    });
  });
}

/** Names objects of each kind in kubectl's spellings: as they are, and as the owner of the Jobs in their dump. */
export function namedObjects(inputs: readonly Input[], stage: Stage): readonly Words[] {
  return samplesOfKinds(inputs).flatMap(({ input, object }) => {
    const { kind } = object;
    const names = pick(spellingsOf(object), CENTRAL_KINDS.has(kind) ? 4 : 1, input.path);
    const lines = ["jobs", "cronjobs", "controllers"].flatMap((command) => {
      return (command === "jobs" ? names : names.slice(0, 1)).map((name) => [command, name, "-f", input.path]);
    });
    if (kind === "Job" || !input.objects.some((each) => each.kind === "Job")) return lines;
    const path = writeVariant(stage, input, `jobs-owned-by-${kind}`, withJobsOwnedBy(object, input.objects));
    return [...lines, ...names.map((name) => ["jobs", name, "-f", path])];
  });
}

/** People cut a dump before they share it. Removes each top-level field from each kind, and some fields below. */
export function cutDumps(inputs: readonly Input[], stage: Stage): readonly Words[] {
  return samplesOfKinds(inputs).flatMap(({ input, object }) => {
    const { kind } = object;
    const parts = Object.entries(object).filter(([, value]) => typeof value === "object" && value !== null);
    const top = parts.map(([part]) => [part]).filter(([part]) => part !== "metadata");
    const below = parts.flatMap(([part, value]) => Object.keys(value as object).map((field) => [part, field]));
    return [...top, ...pick(below, CENTRAL_KINDS.has(kind) ? 4 : 1, input.path)].flatMap((field) => {
      const objects = input.objects.map((each) => (each.kind === kind ? without(each, field) : each));
      const path = writeVariant(stage, input, `${kind}-without-${field.join(".")}`, objects);
      return ["jobs", kind === "CronJob" ? "cronjobs" : "controllers"].map((command) => [command, "-f", path]);
    });
  });
}

/** Each flag of each command: after the command, before it, and with `=`. The values are left to `Lines`. */
export function flagForms(help: Help): readonly Words[] {
  return [...help].flatMap(([command, { flags }]) => {
    const start = { wait: ["wait", "seed"], replay: ["replay", COMPUTED] }[command] ?? [command];
    return [...flags].flatMap(([flag, placeholder]) => {
      const separate = placeholder === "" ? [flag] : [flag, COMPUTED];
      const joined = `${flag}=${placeholder === "" ? "false" : COMPUTED}`;
      const forms = [
        [...start, joined],
        [...separate, ...start],
        [command, ...separate, "--", ...start.slice(1)],
      ];
      return [[...start, ...separate], ...pick(forms, 1, flag)];
    });
  });
}

/** Names each Job and program of the stage, and one that is neither, with and without `--`. */
export function waitForms(): readonly Words[] {
  const names = new Set([...Object.keys(JOBS), ...Object.keys(PROGRAMS), "missing"]);
  return [...names].flatMap((name) => {
    const spellings = spellingsOf({ apiVersion: "batch/v1", kind: "Job", metadata: { name } });
    const operands = [[name], ["job", name], [name, "migrate"], ...pick(spellings, 2, name).map((each) => [each])];
    const forms = operands.flatMap((words) => [words, ["--", ...words]]);
    forms.push(["migrate", "--", name], [name, "--"]);
    const withFlags = [["--fail-fast"], ["--logs"], ["-n", "shop"]].flatMap((flags) => {
      return pick(forms, 1, flags.join()).map((words) => [...flags, ...words]);
    });
    return [...forms, ...withFlags].map((words) => ["wait", ...words]);
  });
}

/** For each kind, some small dumps with one of their objects. Dumps with Jobs come first. */
function samplesOfKinds(inputs: readonly Input[]): readonly { input: Input; object: DumpedObject }[] {
  const dumps = inputs.filter(({ objects }) => objects.length <= MAX_OBJECTS);
  const kinds = new Set(dumps.flatMap(({ objects }) => objects.map(({ kind }) => kind)));
  return [...kinds].flatMap((kind) => {
    const withKind = dumps.filter((input) => hasKind(input, kind));
    const withJobs = withKind.filter((input) => hasKind(input, "Job"));
    const count = CENTRAL_KINDS.has(kind) ? 8 : 1;
    return pick(withJobs.length > 0 ? withJobs : withKind, count, kind, ({ path }) => path).flatMap((input) => {
      const objects = input.objects.filter((object) => object.kind === kind);
      return pick(objects, 1, kind, ({ metadata }) => metadata.name).map((object) => ({ input, object }));
    });
  });
}

function hasKind({ objects }: Input, kind: string): boolean {
  return objects.some((object) => object.kind === kind);
}

function spellingsOf({ apiVersion, kind, metadata: { name } }: DumpedObject): readonly string[] {
  const singular = kind.toLowerCase();
  const qualifiers = apiVersion.split("/").toReversed();
  const group = qualifiers.slice(1);
  const types = [[kind], [singular], [`${singular}s`], [singular, ...group], [`${singular}s`, ...qualifiers]];
  const typeNames = new Set([...types.map((parts) => parts.join(".")), SHORT_NAMES[kind] ?? singular]);
  return [name, ...[...typeNames].map((type) => `${type}/${name}`)];
}

function withJobsOwnedBy(owner: DumpedObject, objects: readonly DumpedObject[]): readonly object[] {
  const { apiVersion, kind, metadata } = owner;
  const ownerReferences = [{ apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true }];
  return objects.map((object) => {
    if (object.kind === "Job") return { ...object, metadata: { ...object.metadata, ownerReferences } };
    // The owner may belong to one of the Jobs.
    return object === owner ? without(without(owner, ["metadata", "ownerReferences"]), ["metadata", "labels"]) : object;
  });
}

function without(object: object, [key = "", ...rest]: readonly string[]): object {
  const { [key]: value, ...others } = object as Readonly<Record<string, unknown>>;
  const hasRest = rest.length > 0 && typeof value === "object" && value !== null;
  return hasRest ? { ...others, [key]: without(value, rest) } : others;
}

/** The path says how the dump was changed. */
function writeVariant(stage: Stage, { path }: Input, change: string, items: readonly object[]): string {
  return stage.write(`${change}/${path}.json`, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
}

/** A seeded choice by hash, so that a new dump or flag leaves the other choices as they are. */
function pick<T>(items: readonly T[], count: number, salt: string, keyOf: (item: T) => string = String): readonly T[] {
  return items
    .map((item) => ({ item, rank: hash("sha256", `${SEED} ${salt} ${keyOf(item)}`) }))
    .toSorted((a, b) => a.rank.localeCompare(b.rank))
    .slice(0, count)
    .map(({ item }) => item);
}
