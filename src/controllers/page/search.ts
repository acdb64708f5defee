// Finds the controllers that a view is looking for, also by an object that the page has no room to list.
import { firstAndWanted, isInNamespace, matches, type Page, type View } from "../../library/status/page/index.ts";
import type { ControllersState, PageController, PageFailingGroup } from "../page-state.ts";
import { controllerHeadline } from "./headline.ts";
import { isStopped, ruledOutLines } from "./stopped.ts";

/** The length of each list of objects. */
const MAX_OBJECTS = 10;
const MAX_GROUPS = 50;
/** The groups of failing objects share this room, but each has at least `MAX_OBJECTS`. */
const MAX_FAILING = 100;

type ObjectOnPage = PageController["waitingObjects" | "loops"][number];

export function matchesController(page: Pick<Page, "view">, controller: PageController): boolean {
  const objects = [...controller.waitingObjects, ...controller.loops];
  // Objects tie a controller to their namespaces, unless its whole process has stopped.
  const isEverywhere = objects.length === 0 || isStopped(controller);
  return (isEverywhere && matches(page, textOf(controller))) || objects.some(objectMatcher(page, controller));
}

export function objectLabel({ kind, namespace, name }: ObjectOnPage): string {
  return `${kind} ${namespace && `${namespace}/`}${name}`;
}

export function failingMatcher(
  page: Pick<Page, "view">,
  { kind, resource, reason, state }: PageFailingGroup,
): (object: PageFailingGroup["objects"][number]) => boolean {
  return ({ namespace, name, message }) =>
    isInNamespace(page, namespace) && matches(page, `${kind} ${namespace}/${name}`, resource, reason, state, message);
}

/** Whether a controller has objects in several namespaces, so that its row depends on the selected one. */
function spansNamespaces({ waitingObjects, loops }: PageController): boolean {
  return new Set([...waitingObjects, ...loops].map(({ namespace }) => namespace)).size > 1;
}

/**
 * Limits each controller's objects and each group of failing ones, and makes a row describe only the objects in the
 * selected namespace. Returns the same object if the view makes no difference.
 */
export function cutControllers(all: ControllersState["controllers"], view: View): ControllersState["controllers"] {
  const room = Math.max(MAX_OBJECTS, Math.floor(MAX_FAILING / all.failing.length));
  const hasSpanning = all.listed.some(spansNamespaces);
  const lists = all.listed.flatMap(({ waitingObjects, loops }) => [waitingObjects, loops]);
  const fits =
    lists.every(({ length }) => length <= MAX_OBJECTS) &&
    all.failing.length <= MAX_GROUPS &&
    all.failing.every(({ objects }) => objects.length <= room);
  if (fits && !hasSpanning) return all;
  const failing = firstAndWanted(all.failing, MAX_GROUPS, (group) =>
    group.objects.some(failingMatcher({ view }, group)),
  ).map((group) => {
    const isWanted = failingMatcher({ view }, group);
    const objects = firstAndWanted(group.objects, room, isWanted);
    return {
      ...group,
      objects,
      omittedMatches: group.objects.filter(isWanted).length - objects.filter(isWanted).length,
    };
  });
  const narrowed = hasSpanning && view.namespace !== "" ? all.inNamespace?.(view.namespace) : undefined;
  const listed = all.listed.map((whole) => {
    const own = spansNamespaces(whole) ? narrowed?.find(({ name }) => name === whole.name) : undefined;
    const controller = own && own.waiting + own.loops.length > 0 ? own : whole;
    const isWanted = objectMatcher({ view }, controller);
    return {
      ...controller,
      waitingObjects: firstAndWanted(controller.waitingObjects, MAX_OBJECTS, isWanted),
      loops: firstAndWanted(controller.loops, MAX_OBJECTS, isWanted),
    };
  });
  return { ...all, listed, failing };
}

function objectMatcher(page: Pick<Page, "view">, controller: PageController): (object: ObjectOnPage) => boolean {
  const text = textOf(controller);
  return (object) =>
    isInNamespace(page, object.namespace) &&
    matches(page, text, objectLabel(object), "managers" in object ? object.managers.join(" ") : object.detail);
}

function textOf(controller: PageController): string {
  const { name, program, status, why, resources, finding, evidence, log } = controller;
  return [
    [name, program, status, why, ...resources, ...evidence],
    finding ? [controllerHeadline(controller), finding.check, finding.silencedUntil && "silenced"] : [],
    finding?.next.map(({ command }) => command) ?? [],
    ruledOutLines(finding),
    log?.excerpt ?? [],
  ]
    .flat()
    .join(" ");
}
