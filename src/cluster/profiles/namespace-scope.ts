// Finds the flag or environment variable that limits a controller to certain namespaces.
//
// An operator with `WATCH_NAMESPACE=shop` ignores objects in other namespaces, which would otherwise look like a
// stopped controller. There's no standard for such settings, so we try the well-known names first (`findKnownLimits`).
// Failing that, any setting with a name like `--target-namespace` may be a limit, and the result is marked as
// ambiguous.
//
// Arguments and variables can hold secrets, so we keep only the setting's name and the namespaces.
import { type Json, recordsIn } from "../../library/base/index.ts";
import { scalarText, wordSet, splitWords } from "../expressions/index.ts";
import { mapIn } from "./conditions.ts";
import type { NamespaceScope } from "./digest.ts";

/** A flag or a variable. The value is undefined if the workload does not show it. */
interface FlagOrVariable {
  readonly name: string;
  readonly value: string | undefined;
}

const LIST_FLAG = /^--?(?:(?:watch(?:ed)?|managed)-?namespaces?|namespaces?-?to-?watch|namespaces)$/i;
const LIST_VARIABLE = /^(?:[A-Z\d]{1,30}_){0,4}(?:WATCH(?:ED)?_NAMESPACES?|NAMESPACES?_TO_WATCH)$|^STRIMZI_NAMESPACE$/;
const NEGATION = /(?:^|_)(?:NO|NOT|EXCLUDED?|IGNORED?|SKIP|DENY|DISABLED?)_/;
/** CloudWatch namespaces group metrics, and have nothing to do with Kubernetes. */
const CLOUD_WATCH = /cloud[_.-]?watch/i;
/** Programs use this flag both for a limit and for the namespace in which they run. */
const AMBIGUOUS_FLAG = /^--?namespace$/;
/** Any other setting whose name ends like this may be a limit, unless a word in it suggests another purpose. */
const ANY_SETTING = /namespaces?(?:[_.-]?(?:list|scope|names?))?$/i;
const OTHER_PURPOSE: ReadonlySet<string> =
  wordSet(`no not exclude excluded ignore ignored skip deny denylist blacklist blocklist
  protected disable disabled disallowed unmanaged unwatched pod leader election lease lock webhook service secret cert
  metrics label selector annotation`);
const SELECTION = wordSet(`watch watched watches watching watchlist scope scoped scopes target targeted targets managed
  allow allowed allowlist include included includes`);
const SWITCH_VALUE = /^(?:true|false|yes|no|on|off|all|\d+)$/;
const OWN_SWITCH = /^--?namespaced$/;
const ALL_SWITCH = /^--?(?:watch-)?all-namespaces$/;
const NAMESPACE = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/;
/** A setting that lists more namespaces than this is ignored. */
const MAX_NAMESPACES = 200;

/**
 * Returns the namespaces that a pod template is limited to. `own` is the namespace that it runs in. Undefined if
 * there's no limit, or if we can't tell its value.
 */
export function namespaceScopeIn(template: Json, own: string): NamespaceScope | undefined {
  const containers = recordsIn(mapIn(template, "spec")["containers"]).filter(mayHaveScope);
  const limits = containers.flatMap((container) => findKnownLimits(container, template, own));
  const [first] = limits;
  if (!first) return containers.map((container) => guessLimit(container, template, own)).find(Boolean);
  return buildScope(first.name, limits);
}

function buildScope(setting: string, limits: readonly FlagOrVariable[]): NamespaceScope | undefined {
  const namespaces = [...new Set(limits.flatMap(({ value = "" }) => value.trim().split(/\s*,\s*/)))];
  const isKnown = namespaces.every((name) => NAMESPACE.test(name) && name !== "all");
  // Clone the strings, because a substring would keep the whole argument in memory.
  return isKnown && namespaces.length <= MAX_NAMESPACES ? structuredClone({ setting, namespaces }) : undefined;
}

/** Whether the name of a setting says that it selects namespaces, and not only that it is about one. */
export function namesSelection(setting: string): boolean {
  const words = splitWords(setting.replace(/namespaces?/i, " "));
  return /^namespaces$/i.test(setting) || words.some((word) => SELECTION.has(word));
}

function guessLimit(container: Json, template: Json, own: string): NamespaceScope | undefined {
  const variables = variablesOf(container, template, own);
  const flags = flagsIn(argumentsOf(container).flatMap((text) => splitArgument(expand(text, variables))));
  // Most programs are given their own namespace in a variable.
  const others = Array.from(variables, ([name, value]) => ({ name, value })).filter(
    ({ name, value }) => value !== own || namesSelection(name),
  );
  const settings = [...flags, ...others].filter(
    ({ name, value = "" }) => ANY_SETTING.test(name) && !hasOtherPurpose(name) && !SWITCH_VALUE.test(value),
  );
  const setting = settings.find(({ name }) => namesSelection(name)) ?? settings[0];
  const scope = setting && buildScope(setting.name, [setting]);
  return scope && { ...scope, isAmbiguous: true };
}

function hasOtherPurpose(setting: string): boolean {
  return CLOUD_WATCH.test(setting) || splitWords(setting).some((word) => OTHER_PURPOSE.has(word));
}

/** A cheap test that saves parsing the settings of most workloads. */
function mayHaveScope(container: Json): boolean {
  return (
    argumentsOf(container).some((text) => /namespace|kopf/i.test(text)) ||
    recordsIn(container["env"]).some(({ name }) => ANY_SETTING.test(scalarText(name) ?? ""))
  );
}

/** Returns the settings that are known to be limits. The value of each is a list of namespaces. */
function findKnownLimits(container: Json, template: Json, own: string): readonly FlagOrVariable[] {
  const variables = variablesOf(container, template, own);
  const words = argumentsOf(container).flatMap((text) => splitArgument(expand(text, variables)));
  const flags = flagsIn(words);
  const isKopf = words.some((word) => /(?:^|\/)kopf$/.test(word));
  const switches = flags.flatMap((flag) => interpretSwitch(flag, own) ?? []);
  const isList = ({ name, value }: FlagOrVariable): boolean => {
    if (AMBIGUOUS_FLAG.test(name)) return isKopf || value !== own;
    return LIST_FLAG.test(name) || (isKopf && name === "-n");
  };
  const lists = [
    ...flags.filter(isList),
    ...[...variables].flatMap(([name, value]) =>
      LIST_VARIABLE.test(name) && !NEGATION.test(name) && !CLOUD_WATCH.test(name) ? { name, value } : [],
    ),
  ];
  // A list replaces the program's own namespace.
  return lists.length > 0 ? [...lists, ...switches.filter(({ value }) => value !== own)] : switches;
}

function interpretSwitch({ name, value = "" }: FlagOrVariable, own: string): FlagOrVariable | undefined {
  const isOff = /^(?:false|f|0)$/i.test(value);
  if (ALL_SWITCH.test(name)) return isOff ? { name: `${name}=false`, value: own } : { name, value: "*" };
  if (!OWN_SWITCH.test(name)) return undefined;
  return { name, value: isOff || value.includes("$") ? "*" : own };
}

function argumentsOf({ command, args }: Json): readonly string[] {
  return [command, args].flat().filter((text) => typeof text === "string");
}

/** Splits an argument into words, because it may be a whole shell script. */
function splitArgument(text: string): readonly string[] {
  const words = text.startsWith("-") ? [text] : text.trim().split(/(?<!,)\s+/);
  return words.map((word) => word.replaceAll(/["']/g, ""));
}

function flagsIn(words: readonly string[]): readonly FlagOrVariable[] {
  return words.flatMap((word, index) => {
    if (!word.startsWith("-")) return [];
    const equals = word.indexOf("=");
    if (equals >= 0) return { name: word.slice(0, equals), value: word.slice(equals + 1) };
    const next = words[index + 1];
    return { name: word, value: next?.startsWith("-") ? undefined : next };
  });
}

function variablesOf(container: Json, template: Json, own: string): ReadonlyMap<string, string | undefined> {
  const variables = new Map<string, string | undefined>();
  for (const variable of recordsIn(container["env"])) {
    const value =
      variable["valueFrom"] === undefined
        ? expand(scalarText(variable["value"]) ?? "", variables)
        : fieldValueOf(mapIn(variable, "valueFrom"), template, own);
    variables.set(scalarText(variable["name"]) ?? "", value);
  }
  return variables;
}

/** OLM passes the namespaces in an annotation of the pod. */
function fieldValueOf(source: Json, template: Json, own: string): string | undefined {
  const path = scalarText(mapIn(source, "fieldRef")["fieldPath"]) ?? "";
  if (path === "metadata.namespace") return own;
  const [, field, key = ""] = /^metadata\.(annotations|labels)\['(.+)'\]$/.exec(path) ?? [];
  return field === undefined ? undefined : scalarText(mapIn(mapIn(template, "metadata"), field)[key]);
}

/** Limits expansion. Variables can refer to each other, so their length could double with each one. */
const MAX_VALUE_LENGTH = 4_000;

/** Expands `$(NAME)`. Leaves an unknown reference as it is, like the kubelet. */
function expand(text: string, variables: ReadonlyMap<string, string | undefined>): string {
  if (text.length > MAX_VALUE_LENGTH) return text;
  return text.replaceAll(/\$\(([\w.-]+)\)/g, (reference, name: string) => {
    const value = variables.get(name) ?? reference;
    return value.length > MAX_VALUE_LENGTH ? reference : value;
  });
}
