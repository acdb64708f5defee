import { oneLine, StalewatchError } from "../library/base/index.ts";
import { type ControllersReport, type ControllerView, forNamedControllers, splitType } from "../controllers/index.ts";
import { pluralOf } from "../cluster/sources/index.ts";
import { resources } from "../library/kube/index.ts";
import { didYouMean, UsageError } from "./errors.ts";
import { inNamespaces } from "./listing.ts";
import { looksLikeDump } from "./read-files.ts";

// Interprets the argument of `stalewatch controllers NAME`.
//
// The user may know a controller by any of several names, so we try them in order: a controller or program, an alias
// such as its Deployment, a resource type, and finally a namespace or API group.

/** Tells which `unread` entries are a type outside the core group, or an API version. */
const TYPE_OR_VERSION = /^\S+[./]\S+$/;

/** Throws a `UsageError`. */
export function controllerNameOf(argument: string): string {
  const typed = oneLine(argument);
  if (looksLikeDump(argument)) throw new UsageError(`${typed} looks like a file`, `use -f ${typed}`);
  if (argument.trim() === "") throw new UsageError("the name is empty", "name a controller, an operator or a type");
  return argument;
}

/** Keeps the matching controllers, and only the coverage and warnings that concern them. */
export function selectControllers(report: ControllersReport, name: string): ControllersReport {
  const { controllers, types } = lookUp(report, name);
  const groups = new Set([...types].map((type) => splitType(type).group));
  const known = new Set(typesOf(report));
  // Unread Leases concern every controller, because they show whether it has a leader.
  const concerns = (what: string): boolean =>
    types.has(what) ||
    what === pluralOf(resources.leases) ||
    (what.includes("/") && groups.has(what.slice(0, what.indexOf("/")))) ||
    !(known.has(what) || TYPE_OR_VERSION.test(what));
  const foreign = report.unread.filter(({ what }) => !concerns(what));
  return {
    ...report,
    controllers,
    failingObjects: report.failingObjects.filter(({ resource }) => types.has(resource)),
    failingGroups: report.failingGroups.filter(({ resource }) => types.has(resource)),
    checked: report.checked.filter((type) => types.has(type)),
    unchecked: report.unchecked.filter(({ type }) => types.has(type)),
    notes: report.notes.filter(
      (line) => !foreign.some(({ message, firstProblem = message }) => line.includes(firstProblem)),
    ),
    unread: report.unread.filter(({ what }) => concerns(what)).map((part) => forNamedControllers(part, controllers)),
  };
}

/** Throws `CONTROLLER_NOT_FOUND`, because a report without rows would look like a healthy controller. */
export function requireController(report: ControllersReport, name: string, namespaces: readonly string[]): void {
  const { controllers, types } = lookUp(report, name);
  if (controllers.length + types.size > 0) return;
  const names = [
    ...report.controllers.flatMap((controller) => [controller.name, controller.program, ...placesOf(controller)]),
    ...typesOf(report).map((type) => (name.includes(".") ? type : splitType(type).resource)),
  ];
  const inOtherGroup = typesOf(report).filter((type) => isNameOf(type, splitType(name).resource));
  const gap = report.outage ?? report.unread.find(({ required }) => required);
  const problem = `no controller, operator or type ${oneLine(name)} found${inNamespaces(namespaces)}`;
  const similar = [inOtherGroup, names, typesOf(report)]
    .map((some) => didYouMean(name, [...new Set(some)]))
    .find(Boolean);
  const remedy = similar ?? gap?.message ?? "stalewatch controllers -o wide lists them all";
  const caveat = gap ? ", but it may be among the objects that were not read" : "";
  throw new StalewatchError("CONTROLLER_NOT_FOUND", problem + caveat, oneLine(remedy));
}

function lookUp(
  report: ControllersReport,
  name: string,
): { readonly controllers: readonly ControllerView[]; readonly types: ReadonlySet<string> } {
  const byName = report.controllers.filter((controller) => [controller.name, controller.program].includes(name));
  const named = byName.length > 0 ? byName : report.controllers.filter(({ aliases }) => aliases.includes(name));
  if (named.length > 0) return { controllers: named, types: new Set(named.flatMap((one) => one.resources)) };
  const byType = typesOf(report).filter((type) => isNameOf(type, name));
  const isWide = byType.length === 0;
  const types = new Set(isWide ? typesOf(report).filter((type) => isInGroup(type, name)) : byType);
  const controllers = report.controllers.filter(
    (one) => one.resources.some((type) => types.has(type)) || (isWide && placesOf(one).includes(name)),
  );
  return { controllers, types: new Set([...types, ...controllers.flatMap((one) => one.resources)]) };
}

/** Returns the workload's namespace, and its NAMESPACE/NAME. */
function placesOf({ workload }: ControllerView): readonly string[] {
  return workload ? [workload.namespace, `${workload.namespace}/${workload.name}`] : [];
}

/** A domain such as `fluxcd.io` includes the groups below it. */
function isInGroup(type: string, name: string): boolean {
  const { group } = splitType(type);
  return group === name || (name.includes(".") && group.endsWith(`.${name}`));
}

function typesOf({ controllers, checked, unchecked, unread }: ControllersReport): readonly string[] {
  return [
    ...controllers.flatMap((controller) => controller.resources),
    ...checked,
    ...unchecked.map(({ type }) => type),
    ...unread.map(({ what }) => what).filter((what) => TYPE_OR_VERSION.test(what) && !what.includes("/")),
  ];
}

/**
 * Accepts `widgets` or `Widget`, optionally followed by the group or its beginning, as kubectl does. Reports don't
 * contain kinds, so we have to guess the plural.
 */
function isNameOf(type: string, name: string): boolean {
  const { resource, group } = splitType(type);
  const { resource: word, group: start } = splitType(name.toLowerCase());
  const plurals = [word, `${word}s`, `${word}es`, word.replace(/y$/, "ies")];
  return plurals.includes(resource) && (start === "" || `${group}.`.startsWith(`${start}.`));
}
