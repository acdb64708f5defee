import { omitUndefined, oneLine, parseDuration } from "../../library/base/index.ts";
import { CHECK_IDS, type ThresholdRule, type ThresholdRules } from "../../cluster/findings/index.ts";
import { parseLabelSelector } from "../../library/kube/index.ts";
import { unknownName, UsageError } from "../errors.ts";
import type { Flag, ParseContext } from "./definition.ts";
import { thresholdsMigration } from "./migrations.ts";
import { warnAboutNamespaces } from "./names.ts";
import { type Entry, readEntries } from "./yaml.ts";

export const thresholdsFlag: Flag<ThresholdRules> = {
  usage: "--thresholds FILE",
  help: "YAML file that sets how long a problem must last before it becomes a warning or critical",
  group: "Checks",
  default: [],
  defaultHelp: "the thresholds in docs/reference/checks.md",
  parse: (paths, context) => readThresholds(paths.at(-1) ?? "", context),
  format: () => "",
};

const AGES = { info: "infoMs", warning: "warningMs", critical: "criticalMs" } as const;
const KEYS = ["check", "namespace", "name", "labels", ...Object.keys(AGES)];

/**
 * Reads a YAML list. Each entry sets `info`, `warning` or `critical` of one `check` to a duration or "never", optionally for each
 * `namespace` in a list or for objects with a `name` or `labels`. Later entries override earlier ones.
 */
function readThresholds(path: string, { flag, note, warn }: ParseContext): ThresholdRules {
  const entries = readEntries(path, flag, KEYS, thresholdsMigration(oneLine(path), note));
  return entries.flatMap((entry) => {
    const rule = ruleOf(entry);
    const namespaces = namespacesOf(entry, warn);
    return namespaces?.map((namespace) => ({ ...rule, namespace })) ?? rule;
  });
}

/** Returns undefined for all namespaces. */
function namespacesOf(entry: Entry, warn: ParseContext["warn"]): readonly string[] | undefined {
  const text = Array.isArray(entry.get("namespace")) ? entry.texts("namespace")?.join(",") : entry.text("namespace");
  const names = text?.match(/[^\s,]+|^[\s,]*$/g);
  if (!names || names.includes("*")) return undefined;
  warnAboutNamespaces(names, { where: entry.where, warn });
  return names;
}

function ruleOf(entry: Entry): ThresholdRule {
  const labels = entry.parse("labels", parseLabelSelector);
  const ages = Object.entries(AGES).flatMap(([key, property]) => {
    const age = entry.parse(key, parseAge);
    return age === undefined ? [] : [[property, age]];
  });
  if (ages.length === 0)
    throw new UsageError(`${entry.where} does not set a threshold`, "add one, such as warning: 5m");
  return {
    check: checkOf(entry),
    ...omitUndefined({ name: entry.parse("name", parseName), labels }),
    ages: Object.fromEntries(ages) as ThresholdRule["ages"],
  };
}

function checkOf(entry: Entry): string {
  const id = entry.required("check");
  const ids: readonly string[] = CHECK_IDS;
  if (ids.includes(id)) return id;
  throw unknownName(`${entry.where}: unknown check`, id, ids, "run stalewatch explain to list all checks");
}

function parseName(text: string): string {
  if (/^[^\s/,*]+$/.test(text)) return text;
  throw new Error("use a single name, without a kind or namespace, such as nightly-export");
}

function parseAge(text: string): number {
  if (text.toLowerCase() === "never") return Number.POSITIVE_INFINITY;
  const ms = parseDuration(text);
  if (ms < 0) throw new Error("use an age of 0 or more");
  return ms;
}
