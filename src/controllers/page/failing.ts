import {
  age,
  badge,
  command,
  type Content,
  html,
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
      })),
  unknowns: ({ controllers }) =>
    controllers.failing.filter(({ state, silencedUntil }) => state === "unknown" && !silencedUntil).map(summaryOf),
};

function summaryOf({ kind, count, reason, state, objects: [first] }: PageFailingGroup): Summary {
  const subject = count === 1 && first ? `${kind} ${nameOf(first)}` : pluralize(count, `${kind} object`);
  const verb = state === "unknown" ? "may be" : count === 1 ? "is" : "are";
  return {
    tone: state === "critical" ? state : "warning",
    headline: `${subject} ${verb} failing: ${reason}`,
    why: first?.message ?? "",
    next: first?.next[0],
    since: first?.since ?? null,
    more: () => html`<a href="?show=${ID}">All failing objects</a>`,
  };
}

function nameOf({ namespace, name }: PageFailingGroup["objects"][number]): string {
  return namespace ? `${namespace}/${name}` : name;
}

function renderFailing(page: FailingObjectsPage): Content {
  const rows = page.state.controllers.failing.flatMap((group) => {
    const { kind, resource, reason, state, count, silencedUntil, needsRepair } = group;
    const objects = group.objects.filter(failingMatcher(page, group));
    const [first] = objects;
    if (!first) return [];
    const tone = needsRepair ? (state === "critical" ? state : "warning") : "calm";
    const items = objects.map(
      (one) =>
        html`<li><b>${nameOf(one)}</b>, for ${age(one.since, page.now)}${one.message && `: ${one.message}`}</li>`,
    );
    const unlisted = count - group.objects.length;
    return html`<tr><td><b>${kind}</b> ${badge(tone, silencedUntil ? "silenced" : state)}<span class="under">${resource}</span></td>
      <td data-label="Reason">${reason}</td><td class="num" data-label="Objects">${count}</td></tr>
      <tr class="tell"><td colspan="3"><ul class="after">${items}</ul>
      ${unlisted > 0 && html`<p class="after">And ${unlisted} more. Use the filter to find one.</p>`}${command(page, first.next[0]?.command)}</td></tr>`;
  });
  return section(
    page,
    { id: ID, title: "Failing objects", note: "Custom objects whose status reports a failure", empty: "None." },
    rows.length > 0 &&
      html`<table class="table"><thead><tr><th scope="col">Type</th><th scope="col">Reason</th><th scope="col" class="num">Objects</th></tr></thead><tbody>${rows}</tbody></table>`,
  );
}
