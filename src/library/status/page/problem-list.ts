// The one list of all problems, whether they're about a Job, a controller or a cache.
import { pluralize } from "../../base/index.ts";
import { age, type Content, html, type Html, icon } from "./html.ts";
import type { Assessment, Layout, Problem } from "./layout.ts";
import { filterText, isFiltered, isSearching, linkTo, type Page, queryOf, section } from "./view.ts";

/** The value of `?show=` that lists them all. */
export const PROBLEMS = "problems";
/** Rows on the first page. A link leads to the rest. */
const FIRST_ROWS = 25;

/** Renders the problems below the summary, which already shows the worst one. */
export function otherProblems(page: Page, { problems, total, summary }: Assessment): Content {
  const others = problems.filter((problem) => problem !== summary);
  if (others.length === 0) return false;
  const count = total - (problems.length - others.length);
  const heading = {
    id: PROBLEMS,
    title: count < total ? "Other problems" : "Problems",
    note: count < total ? `${count} more, worst first` : "Worst first",
    empty: "",
  };
  // The link is a query, which also works without the script.
  return section(page, heading, [
    rows(page, others.slice(0, FIRST_ROWS)),
    count > FIRST_ROWS &&
      html`<p class="after">And ${count - FIRST_ROWS} more. <a href="?${queryOf({ show: PROBLEMS })}">Show all problems</a>.</p>`,
  ]);
}

/** Renders every problem that matches the filter, as the page's main list. */
export function matchingProblems(layout: Layout, page: Page, { problems, total }: Assessment): Html {
  const { view, state } = page;
  const found = problems.filter((problem) => problem.matches(page));
  const count = found.length + (layout.findings?.omitted(state).matching ?? 0);
  const all = pluralize(total, "problem");
  const note = isFiltered(view) ? `${count} of ${all}, worst first` : `${all}, worst first`;
  const empty = isFiltered(view)
    ? `No problem matches ${filterText(view)}.${view.show ? "" : " Anything else that does is listed below."}`
    : "No problem is known.";
  return html`<section id="${PROBLEMS}-section" aria-labelledby="${PROBLEMS}"><div class="head"><h1 id="${PROBLEMS}" tabindex="-1">Problems</h1>
    <span class="soft">${isSearching(page) ? "Still searching" : note}</span></div>
    ${found.length > 0 ? rows(page, found) : !isSearching(page) && html`<p class="empty">${empty}</p>`}</section>`;
}

function rows(page: Page, problems: readonly Problem[]): Html {
  const firsts = Array.from(
    Map.groupBy(problems, ({ id, row }) => row?.key ?? id).values(),
    ([first]) => first as Problem,
  );
  return html`<ol class="rows">${firsts.map((problem) => problem.row?.render(page) ?? plainRow(page, { ...problem, ...problem.filtered?.(page) }))}</ol>`;
}

function plainRow({ view, now, added }: Page, { id, tone, headline, why, since, list }: Problem): Html {
  const key = encodeURIComponent(id.toWellFormed());
  return html`<li class="row" id="row-${key}">${icon(tone, tone)}
    <div class="main"><p class="title"><span class="vh">${tone}: </span><a class="open" id="open-${key}" href="${linkTo(view, { show: list })}">${headline}</a>${added?.has(id) === true && html` <span class="new">new</span>`}</p>
      <p class="what">${why}</p></div>
    <span class="check">${list}</span><span class="age">${since && age(since, now)}</span></li>`;
}
