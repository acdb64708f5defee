import { oneLine, StalewatchError } from "../runtime/base/index.ts";
import { type ControllersAnswer, type ControllerView, splitType } from "../monitor/controllers/index.ts";
import { pluralOf } from "../monitor/sources/index.ts";
import { resources } from "../runtime/kube/index.ts";
import { didYouMean, UsageError } from "./errors.ts";
import { inNamespaces } from "./listing.ts";
import { looksLikeDump } from "./read-files.ts";

// The argument of `stalewatch controllers NAME`. The command selects from a whole answer, so it works with every sidecar.

type Lacking<T, K extends keyof T> = Omit<T, K> & Partial<Pick<T, K>>;

/** A sidecar of an earlier release sends no evidence, and does not say which types it has checked. */
export type ShownController = Lacking<ControllerView, "evidence" | "aliases" | "workload">;
export type ShownAnswer = Omit<Lacking<ControllersAnswer, "checked" | "unchecked">, "controllers"> & {
  readonly controllers: readonly ShownController[];
};

/** Of the things that can be unread, a type outside the core group, or an API version. */
const TYPE_OR_VERSION = /^\S+[./]\S+$/;

/** Throws a `UsageError`. */
export function controllerNameOf(argument: string): string {
  const typed = oneLine(argument);
  if (looksLikeDump(argument)) throw new UsageError(`${typed} looks like a file`, `use -f ${typed}`);
  if (argument.trim() === "") throw new UsageError("the name is empty", "name a controller, an operator or a type");
  return argument;
}

/** Keeps what concerns the controllers and programs with this name, or else the types, or else the namespace or API group. */
export function selectControllers(answer: ShownAnswer, name: string): ShownAnswer {
  const { controllers, types } = lookUp(answer, name);
  const groups = new Set([...types].map((type) => splitType(type).group));
  const known = new Set(typesOf(answer));
  // Leases show whether any controller has a leader.
  const concerns = (what: string): boolean =>
    types.has(what) ||
    what === pluralOf(resources.leases) ||
    (what.includes("/") && groups.has(what.slice(0, what.indexOf("/")))) ||
    !(known.has(what) || TYPE_OR_VERSION.test(what));
  const foreign = answer.unread.filter(({ what }) => !concerns(what));
  return {
    ...answer,
    controllers,
    ...(answer.checked && { checked: answer.checked.filter((type) => types.has(type)) }),
    ...(answer.unchecked && { unchecked: answer.unchecked.filter(({ type }) => types.has(type)) }),
    notes: answer.notes.filter(
      (line) => !foreign.some(({ message, firstProblem = message }) => line.includes(firstProblem)),
    ),
    unread: answer.unread.filter(({ what }) => concerns(what)),
  };
}

/** Throws `CONTROLLER_NOT_FOUND`, because an answer without rows would look like a healthy controller. */
export function requireController(answer: ShownAnswer, name: string, namespaces: readonly string[]): void {
  const { controllers, types } = lookUp(answer, name);
  if (controllers.length + types.size > 0) return;
  const names = [
    ...answer.controllers.flatMap((controller) => [controller.name, controller.program, ...placesOf(controller)]),
    ...typesOf(answer).map((type) => (name.includes(".") ? type : splitType(type).resource)),
  ];
  const inOtherGroup = typesOf(answer).filter((type) => isNameOf(type, splitType(name).resource));
  const gap = answer.outage ?? answer.unread.find(({ required }) => required);
  const problem = `no controller, operator or type ${oneLine(name)} found${inNamespaces(namespaces)}`;
  const similar = [inOtherGroup, names, typesOf(answer)]
    .map((some) => didYouMean(name, [...new Set(some)]))
    .find(Boolean);
  const remedy = similar ?? gap?.message ?? "stalewatch controllers -o wide lists them all";
  const doubt = gap ? ", but it may be among the objects that were not read" : "";
  throw new StalewatchError("CONTROLLER_NOT_FOUND", problem + doubt, oneLine(remedy));
}

function lookUp(
  answer: ShownAnswer,
  name: string,
): { readonly controllers: readonly ShownController[]; readonly types: ReadonlySet<string> } {
  const byName = answer.controllers.filter((controller) => [controller.name, controller.program].includes(name));
  const named = byName.length > 0 ? byName : answer.controllers.filter(({ aliases }) => aliases?.includes(name));
  if (named.length > 0) return { controllers: named, types: new Set(named.flatMap((one) => one.resources)) };
  const byType = typesOf(answer).filter((type) => isNameOf(type, name));
  const isWide = byType.length === 0;
  const types = new Set(isWide ? typesOf(answer).filter((type) => isInGroup(type, name)) : byType);
  const controllers = answer.controllers.filter(
    (one) => one.resources.some((type) => types.has(type)) || (isWide && placesOf(one).includes(name)),
  );
  return { controllers, types: new Set([...types, ...controllers.flatMap((one) => one.resources)]) };
}

/** The namespace of its workload, alone and with the name. */
function placesOf({ workload }: ShownController): readonly string[] {
  return workload ? [workload.namespace, `${workload.namespace}/${workload.name}`] : [];
}

/** A domain such as `fluxcd.io` includes the groups below it. */
function isInGroup(type: string, name: string): boolean {
  const { group } = splitType(type);
  return group === name || (name.includes(".") && group.endsWith(`.${name}`));
}

function typesOf({ controllers, checked = [], unchecked = [], unread }: ShownAnswer): readonly string[] {
  return [
    ...controllers.flatMap((controller) => controller.resources),
    ...checked,
    ...unchecked.map(({ type }) => type),
    ...unread.map(({ what }) => what).filter((what) => TYPE_OR_VERSION.test(what) && !what.includes("/")),
  ];
}

/** Accepts `widgets` and `Widget`, each also with its group or the start of it, like kubectl. An answer has no kinds, so it guesses the plural. */
function isNameOf(type: string, name: string): boolean {
  const { resource, group } = splitType(type);
  const { resource: word, group: start } = splitType(name.toLowerCase());
  const plurals = [word, `${word}s`, `${word}es`, word.replace(/y$/, "ies")];
  return plurals.includes(resource) && (start === "" || `${group}.`.startsWith(`${start}.`));
}
