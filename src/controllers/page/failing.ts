import {
  age,
  badge,
  clockText,
  command,
  type Content,
  html,
  isFiltered,
  type Page,
  type PageState,
  pluralize,
  type Section,
  section,
  type Summary,
} from "../../library/status/page/index.ts";
import type { ControllersState, PageFailingGroup } from "../page-state.ts";
import { failingMatcher } from "./search.ts";

type FailingObjectsPage = Page<PageState & ControllersState>;

const ID = "objects";
/** How many objects of a group the overview lists. */
const FIRST_OBJECTS = 10;

/** The status page's list of failing objects. It only takes room while there are any. */
export const failingObjectsSection: Section<FailingObjectsPage["state"]> = {
  place: "wide",
  render: (page) => page.state.controllers.failing.length > 0 && renderFailing(page),
  lists: (page) => ({ [ID]: () => renderFailing(page) }),
  // An operator's problem is counted once, under its controller.
  problems: ({ controllers }) =>
    controllers.failing
      .filter(({ needsRepair, isOperatorProblem }) => needsRepair && !isOperatorProblem)
      .map((group) => ({
        ...summaryOf(group),
        id: `${ID}/${group.id}`,
        list: ID,
        matches: (page) => group.objects.some(failingMatcher(page, group)),
        filtered: (page) => summaryOf(matchingPart(page, group)),
      })),
  counters({ controllers }) {
    const groups = controllers.failing.filter(({ needsRepair }) => needsRepair);
    const count = groups.reduce((sum, group) => sum + group.count, 0);
    const tone = groups.some(({ state }) => state === "critical") ? "critical" : "warning";
    const types = new Set(groups.map(({ resource }) => resource)).size;
    return count > 0 ? [[ID, "Failing objects", count, tone, `of ${pluralize(types, "type")}`]] : [];
  },
  unknowns: ({ controllers }) =>
    controllers.failing.filter(({ state, silencedUntil }) => state === "unknown" && !silencedUntil).map(summaryOf),
};

/** Returns the group as it would be with only the objects that match the view. */
function matchingPart(page: Pick<Page, "view">, group: PageFailingGroup): PageFailingGroup {
  if (!isFiltered(page.view)) return group;
  const objects = group.objects.filter(failingMatcher(page, group));
  return { ...group, objects, count: objects.length + (group.omittedMatches ?? 0) };
}

const UNSEEN = "It can't be checked right now, and nothing has shown a repair.";

function summaryOf({ kind, count, reason, state, objects: [first] }: PageFailingGroup): Summary {
  const subject = count === 1 && first ? `${kind} ${nameOf(first)}` : pluralize(count, `${kind} object`);
  const verb = state === "unknown" ? "may be" : count === 1 ? "is" : "are";
  return {
    tone: state === "critical" ? state : "warning",
    headline: `${subject} ${verb} failing: ${reason}`,
    why: first?.lastSeenAt ? UNSEEN : (first?.message ?? ""),
    next: first?.next[0],
    since: first?.since ?? null,
    more: () => html`<a href="?show=${ID}">All failing objects</a>`,
  };
}

function nameOf({ namespace, name }: PageFailingGroup["objects"][number]): string {
  return namespace ? `${namespace}/${name}` : name;
}

function renderFailing(page: FailingObjectsPage): Content {
  const isMain = page.view.show === ID || isFiltered(page.view);
  const rows = page.state.controllers.failing.flatMap((whole) => {
    const { kind, resource, reason, state, count, silencedUntil, needsRepair, objects } = matchingPart(page, whole);
    if (objects.length === 0) return [];
    const tone = needsRepair ? (state === "critical" ? state : "warning") : "calm";
    const items = objects.slice(0, isMain ? undefined : FIRST_OBJECTS).map((one, index) => {
      const seen = one.lastSeenAt && html`, last seen at ${clockText(one.lastSeenAt, page.now)} UTC`;
      return html`<li><b>${nameOf(one)}</b>, for ${age(one.since, page.now)}${seen}${one.message && `: ${one.message}`}${(isMain || index === 0) && command(page, one.next[0]?.command)}</li>`;
    });
    const unlisted = count - items.length;
    const advice = isMain
      ? "Use the filter to find one."
      : html`<a href="?show=${ID}">Show more, with their commands</a>.`;
    return html`<tr><td><b>${kind}</b> ${badge(tone, silencedUntil ? "silenced" : state)}<span class="under">${resource}</span></td>
      <td data-label="Reason">${reason}</td><td class="num" data-label="Objects">${count}</td></tr>
      <tr class="tell"><td colspan="3"><ul class="after">${items}</ul>
      ${unlisted > 0 && html`<p class="after">And ${unlisted} more. ${advice}</p>`}</td></tr>`;
  });
  return section(
    page,
    { id: ID, title: "Failing objects", note: "Objects and schedules that aren't succeeding", empty: "None." },
    rows.length > 0 &&
      html`<table class="table"><thead><tr><th scope="col">Type</th><th scope="col">Reason</th><th scope="col" class="num">Objects</th></tr></thead><tbody>${rows}</tbody></table>`,
  );
}
