import { isRecord, omitUndefined } from "../../library/base/index.ts";
import {
  captfOwners,
  genericOwner,
  type OwnerOptions,
  type OwnerRules,
  type OwnerSchedule,
} from "../../cluster/objects/index.ts";
import { checkName, checkPattern, parseInterval, parsePath, parseTest } from "../../cluster/expressions/index.ts";
import { isSecret, NEVER_READS_SECRETS } from "../../library/kube/index.ts";
import type { Flag, ParseContext } from "./definition.ts";
import { splitPaths } from "./lists.ts";
import { warnAboutFields, warnAboutType } from "./names.ts";
import { type Entry, readEntries } from "./yaml.ts";

export const ownersFlag: Flag<OwnerOptions> = {
  usage: "--owners captf|generic|FILE",
  help:
    "also check custom resources that own Jobs. 'captf' selects the Cluster API " +
    "Terraform provider's types, 'generic' selects every type that owns a Job, and FILE is a YAML file that lists types",
  group: "Checks",
  default: { ownerRules: [], discoverOwners: false },
  defaultHelp: "",
  repeatable: true,
  split: splitPaths,
  parse: readOwners,
  format: () => "",
};

const KEYS = [
  "group",
  "version",
  "kind",
  "resource",
  "namespaced",
  "ready",
  "agreeing",
  "working",
  "phase",
  "activeJob",
];
const SCHEDULE_KEYS = ["name", "every", "enabledBy", "last", "ops"];

function readOwners(sources: readonly string[], context: ParseContext): OwnerOptions {
  const rules = sources.filter((source) => source !== "generic");
  return {
    ownerRules: rules.flatMap((source) => (source === "captf" ? captfOwners : readRules(source, context))),
    discoverOwners: rules.length < sources.length,
  };
}

/**
 * Reads a YAML list. Each entry names a resource type, and how it differs from `genericOwner`: a type that owns its Jobs and has the
 * condition Ready or Available.
 */
function readRules(path: string, { flag, warn }: ParseContext): readonly OwnerRules[] {
  return readEntries(path, flag, [...KEYS, "finalizers", "jobs", "waits", "schedules"]).map((entry) => {
    warnAboutType(entry, warn, { hasPatterns: false });
    if (entry.get("group") === undefined)
      warn(`${entry.where} matches no custom resource: add its group, such as example.com`);
    if (!["true", "false"].includes(entry.text("namespaced") ?? "true")) {
      warn(`${entry.where}: namespaced is treated as true: use true or false`);
    }
    const rules = rulesOf(entry);
    warnAboutFields(entry, warn, { phase: parsePath, activeJob: parsePath, finalizers: checkPattern });
    warnAboutFields(entry, warn, { ready: checkName, agreeing: checkName, working: checkName });
    for (const schedule of entry.entries("schedules", SCHEDULE_KEYS)) {
      warnAboutFields(schedule, warn, { every: parseInterval, last: parsePath, enabledBy: parseTest });
    }
    return rules;
  });
}

function rulesOf(entry: Entry): OwnerRules {
  const usual = genericOwner({
    group: entry.text("group") ?? "",
    version: entry.required("version"),
    kind: entry.required("kind"),
    resource: entry.required("resource"),
    namespaced: entry.text("namespaced") !== "false",
  });
  if (isSecret(usual.resource)) throw entry.invalid("resource", NEVER_READS_SECRETS);
  const jobs = entry.entry("jobs", ["kindLabel", "nameLabel", "opLabel", "readyOps", "destroyOps"]);
  return {
    ...usual,
    ...omitUndefined({
      ready: entry.texts("ready"),
      agreeing: entry.texts("agreeing"),
      working: entry.texts("working"),
      phase: entry.text("phase"),
      activeJob: entry.text("activeJob"),
      finalizers: entry.texts("finalizers"),
      waits: waitsOf(entry),
    }),
    jobs: {
      ...usual.jobs,
      ...omitUndefined({
        kindLabel: jobs.text("kindLabel"),
        nameLabel: jobs.text("nameLabel"),
        opLabel: jobs.text("opLabel"),
        readyOps: jobs.texts("readyOps"),
        destroyOps: jobs.texts("destroyOps"),
      }),
    },
    schedules: entry.entries("schedules", SCHEDULE_KEYS).map(scheduleOf),
  };
}

function waitsOf(entry: Entry): OwnerRules["waits"] | undefined {
  const waits = entry.get("waits");
  if (waits === undefined) return undefined;
  if (isRecord(waits) && Object.values(waits).every((interval) => typeof interval === "string")) {
    return waits as OwnerRules["waits"];
  }
  throw entry.invalid("waits", "use a map such as {WaitingForLock: LockRequeue}");
}

function scheduleOf(entry: Entry): OwnerSchedule {
  return {
    name: entry.required("name"),
    every: entry.required("every"),
    last: entry.required("last"),
    ops: entry.texts("ops") ?? [],
    ...omitUndefined({ enabledBy: entry.text("enabledBy") }),
  };
}
