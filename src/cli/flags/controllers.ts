import { messageOf, omitUndefined, StalewatchError } from "../../library/base/index.ts";
import { checkProfile, frameworks, type Profile } from "../../cluster/profiles/index.ts";
import { checkPattern, type OnWarning, parseInterval, parsePath, parseTest } from "../../cluster/expressions/index.ts";
import { UsageError } from "../errors.ts";
import type { Flag } from "./definition.ts";
import { splitPaths } from "./lists.ts";
import { warnAboutFields, warnAboutType } from "./names.ts";
import { type Entry, readEntries } from "./yaml.ts";

export const controllersFlag: Flag<readonly Profile[]> = {
  usage: "--controllers FILE",
  help:
    "YAML file with profiles of additional controllers to check. A profile tells Stalewatch which fields show " +
    "that a controller has reacted to an object (docs/reference/profiles.md)",
  group: "Checks",
  default: [],
  defaultHelp: "the built-in profiles",
  repeatable: true,
  split: splitPaths,
  parse(paths, { flag, warn }) {
    const entries = paths.flatMap((path) => readEntries(path, flag, KEYS));
    for (const entry of entries) warnAboutType(entry, warn, { hasPatterns: true });
    const profiles = entries.map(profileOf);
    for (const entry of entries) {
      warnAboutFields(entry, warn, FIELDS);
      warnAboutFields(entry.entry("schedule", SCHEDULE_KEYS), warn, SCHEDULE_FIELDS);
    }
    return profiles;
  },
  format: () => "",
};

const TEXTS = [
  "controller",
  "program",
  "version",
  "kind",
  "fieldSelector",
  "controllerFrom",
  "handledSpec",
  "deletionTakes",
  "retryAt",
  "replicas",
  "lease",
  "workload",
  "queue",
] as const;
const LISTS = [
  "acknowledges",
  "reconciled",
  "finalizers",
  "paused",
  "failing",
  "foreign",
  "progress",
  "requested",
  "working",
  "timeout",
] as const;
const SWITCHES = ["releasesByFinalizer", "tested"] as const;
/** `namespaced` lets the lines that name a type be the same as for `--owners`. The API server knows it anyway. */
const KEYS = ["group", "resource", "namespaced", "like", ...TEXTS, ...LISTS, ...SWITCHES, "schedule"];
const SCHEDULE_KEYS = ["name", "every", "last", "due", "unless", "provesWatch"];

const FIELDS = {
  fieldSelector: checkFieldSelector,
  controllerFrom: parsePath,
  acknowledges: parsePath,
  handledSpec: parsePath,
  retryAt: parsePath,
  progress: parsePath,
  replicas: parsePath,
  reconciled: parseTest,
  paused: parseTest,
  failing: parseTest,
  foreign: parseTest,
  requested: parseTest,
  working: parseTest,
  timeout: parseInterval,
  finalizers: checkPattern,
  lease: checkPattern,
  workload: checkPattern,
};
const SCHEDULE_FIELDS = { every: parseInterval, last: parsePath, due: parsePath, unless: parseTest };

function checkFieldSelector(selector: string, onWarning: OnWarning): void {
  if (/["'“”‘’]/.test(selector)) onWarning("remove the quotes around its values");
}

function profileOf(entry: Entry): Profile {
  const own = Object.fromEntries([
    ...TEXTS.map((key) => [key, entry.text(key)]),
    ...LISTS.map((key) => [key, listOf(entry, key)]),
    ...SWITCHES.map((key) => [key, switchOf(entry, key)]),
    ["schedule", scheduleOf(entry)],
  ]) as Partial<Profile>;
  const profile = {
    ...entry.parse("like", frameworkOf),
    ...omitUndefined(own),
    group: entry.text("group") ?? "",
    resource: entry.required("resource"),
  };
  try {
    checkProfile(profile);
  } catch (error) {
    throw error instanceof StalewatchError ? new UsageError(`${entry.where}: ${messageOf(error)}`) : error;
  }
  return profile;
}

function frameworkOf(name: string): Partial<Profile> {
  if (name === "kopf" || name === "crossplane") return frameworks[name];
  throw new Error(`use ${Object.keys(frameworks).join(" or ")}`);
}

function scheduleOf(parent: Entry): Profile["schedule"] {
  if (parent.get("schedule") === undefined) return undefined;
  const entry = parent.entry("schedule", SCHEDULE_KEYS);
  const [every, last, due] = [
    entry.text("every"),
    typeof entry.get("last") === "string" ? entry.text("last") : entry.texts("last"),
    entry.text("due"),
  ];
  const others = { every, last, due, unless: listOf(entry, "unless"), provesWatch: switchOf(entry, "provesWatch") };
  return { name: entry.text("name") ?? "run", ...omitUndefined(others) };
}

/** A single value needs no brackets. */
function listOf(entry: Entry, key: string): readonly string[] | undefined {
  const value = entry.get(key);
  return typeof value === "string" ? [value] : entry.texts(key);
}

function switchOf(entry: Entry, key: string): boolean | undefined {
  return entry.parse(key, (text) => {
    if (text === "true" || text === "false") return text === "true";
    throw new Error("use true or false");
  });
}
