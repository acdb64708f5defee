// The status page. These functions run on the server and in the browser.
import { age, clockText, command, type Content, html, type Html, icon, type Tone } from "./html.ts";
import { type Summary, chooseSummary, type Layout, MAY_BE_OUTDATED, outageSummary, type Section } from "./layout.ts";
import type { PageState } from "./state.ts";
import { linkTo, type Page, stateLine } from "./view.ts";

export function renderMain(layout: Layout, page: Page): Html {
  const lists = new Map(layout.sections.flatMap((section) => Object.entries(section.lists?.(page) ?? {})));
  const only = lists.get(page.view.show);
  const content =
    layout.findings?.detail(page) ||
    (only
      ? html`<div class="top" id="top">${only()}${counters(layout, page)}</div>${notes(layout, page)}`
      : everything(layout, { ...page, view: { ...page.view, show: "" } }));
  return html`<main class="page" id="app">${content}</main>`;
}

function everything(layout: Layout, page: Page): Html {
  const { findings, sections } = layout;
  const summary = page.view.q && findings ? undefined : chooseSummary(layout, page.state);
  const troubled = withProblems(sections, page.state);
  const render = (section: Section): Content => section.render?.(page, summary);
  const at = (place: Section["place"]): Content =>
    sections.filter((section) => section.place === place && !troubled.includes(section)).map(render);
  return html`<div class="top" id="top">${summary ? summarySection(page, summary) : findings?.matches(page)}${counters(layout, page)}</div>
    ${at("top")}${notes(layout, page)}
    <div class="lower" id="lower"><div>${troubled.map(render)}${at("wide")}</div>
    <div class="narrow">${at("narrow")}</div></div>`;
}

/** Returns the sections of the two columns that have a problem, in the order in which `chooseSummary` chooses. */
function withProblems(sections: readonly Section[], state: PageState): readonly Section[] {
  const tonesOf = (section: Section): readonly Tone[] => section.summaries?.(state).map(({ tone }) => tone) ?? [];
  const isCritical = (section: Section): boolean => tonesOf(section).includes("critical");
  return sections
    .filter((section) => section.place !== "top" && tonesOf(section).length > 0)
    .toSorted((a, b) => Number(isCritical(b)) - Number(isCritical(a)));
}

function summarySection(page: Page, { tone, headline, why, quote, next, since, more }: Summary): Html {
  return html`<section class="answer" id="answer-section" aria-labelledby="answer">${stateLine(page, tone, since)}
    <h1 id="answer" tabindex="-1">${headline}</h1><p class="why">${why}</p>${quote}
    ${next && html`<div class="next"><p>${next.text}</p>${command(next.command)}</div>`}
    ${more && html`<p class="more">${more(page.view)}</p>`}</section>`;
}

function counters({ sections }: Layout, { state, view }: Page): Html {
  const all = sections.flatMap((section) => section.counters?.(state) ?? []);
  const items = all.map(([id, name, count, tone, note]) => {
    return html`<li><a id="count-${id}" class="${count === 0 && "zero"}" href="${linkTo(view, { show: view.show === id ? "" : id, finding: "" })}" aria-current="${String(view.show === id)}">
      <b class="${count > 0 && tone}">${count < 1_000 ? count : `${Math.floor(count / 1_000)}k`}</b> <span class="name">${name}</span> <small>${note}</small></a></li>`;
  });
  return html`<nav class="counters" id="counters" aria-label="Counters, each linking to its own list"><ul>${items}</ul>
    ${view.show && html`<p class="all"><a href="${linkTo(view, { show: "" })}">Show everything</a> <kbd>Esc</kbd></p>`}</nav>`;
}

const NO_ALERTS =
  "This process can't raise alerts, because nothing has scraped /metrics for 3 minutes. If you use Prometheus, run stalewatch doctor.";

/** Reasons why the page or the alerts are incomplete. */
function notes({ sections }: Layout, { state }: Page): Content {
  const { process } = state;
  const scrapeNotes = state.outage ? [] : process.scrapeNotes;
  const lines = [...scrapeNotes, ...sections.flatMap((section) => section.notes?.(state) ?? [])];
  // Without a note about a monitor, the user may have chosen to do without Prometheus.
  const unscraped = !process.isScraped && note(scrapeNotes.length > 0 ? "warning" : "calm", NO_ALERTS);
  return (
    (unscraped || lines.length > 0) &&
    html`<ul class="notes gaps" id="notes">${unscraped}${lines.map((line) => note("warning", line))}</ul>`
  );
}

function note(tone: Tone, line: string): Html {
  return html`<li>${icon(tone, tone)}<span>${line}</span></li>`;
}

/** Appears above the summary if the page is out of date, or cannot show what its link names. */
export function renderBanner(layout: Layout, page: Page): Html {
  const [title, text] = bannerOf(layout, page) ?? [];
  return html`<div id="banner" role="status">${
    title &&
    html`<div class="banner"><div>${icon("warning")}<div><p><strong>${title}</strong></p>${text}</div>
    ${page.isOld === true && html`<button class="button" type="button" id="retry">Try again now</button>`}</div></div>`
  }</div>`;
}

function bannerOf(layout: Layout, page: Page): readonly [Content, Content] | undefined {
  const { state, view, now, isOld } = page;
  if (isOld) {
    return [
      html`This page is <span aria-live="off">${age(state.at, now)}</span> old`,
      html`<p>The last update arrived at ${clockText(state.at, now)} UTC. If you're using kubectl port-forward, it has probably exited. If your login has expired, reload the page.</p>
        ${command(layout.reconnect)}`,
    ];
  }
  if (state.outage) {
    const { headline, why } = outageSummary(state.outage);
    // Without a filter, a list or a finding, the summary says it.
    return view.q || view.show || view.finding ? [headline, html`<p aria-live="off">${why}</p>`] : undefined;
  }
  const problem = layout.ownProblem(state);
  if (problem)
    return [
      `${layout.name} itself is not up to date`,
      html`<p aria-live="off">${problem}</p><p>${MAY_BE_OUTDATED}</p>`,
    ];
  const { findings } = layout;
  if (!view.finding || !findings || findings.opened(page) !== undefined) return undefined;
  return ["The linked finding is not listed", html`<p>${findings.notListed(state)}</p>`];
}

export function renderTitle(layout: Layout, { state, isOld }: Page): string {
  const title = (state.outage ? undefined : layout.findings?.title(state)) ?? chooseSummary(layout, state).headline;
  return `${isOld ? "Old data: " : ""}${title} - Stalewatch`;
}
