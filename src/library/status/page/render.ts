// The status page. These functions run on the server and in the browser.
import { pluralize } from "../../base/index.ts";
import { age, clockText, type Content, html, type Html, icon, type Tone } from "./html.ts";
import { assess, type Assessment, type Layout, MAY_BE_OUTDATED, outageSummary, type Section } from "./layout.ts";
import { matchingProblems, otherProblems, PROBLEMS } from "./problem-list.ts";
import type { PageState } from "./state.ts";
import { command, filterText, isFiltered, isSearching, linkTo, type Page, stateLine } from "./view.ts";

export function renderMain(layout: Layout, page: Page): Html {
  const assessment = assess(layout, page.state);
  const lists = new Map(layout.sections.flatMap((section) => Object.entries(section.lists?.(page) ?? {})));
  if (layout.findings) lists.set(PROBLEMS, () => matchingProblems(layout, page, assessment));
  const only = lists.get(page.view.show);
  const content =
    layout.findings?.detail(page) ||
    (only
      ? html`<div class="top" id="top">${only()}${counters(layout, page, assessment)}</div>${notes(layout, page)}`
      : everything(layout, { ...page, view: { ...page.view, show: "" } }, assessment));
  return html`<main class="page" id="app" data-conclusion="${assessment.conclusion}">${content}</main>`;
}

function everything(layout: Layout, page: Page, assessment: Assessment): Html {
  const { findings, sections } = layout;
  const summary = findings && isFiltered(page.view) ? undefined : assessment.summary;
  const troubled = troubledSections(sections, page.state);
  const render = (section: Section): Content => section.render?.(page, summary);
  const at = (place: Section["place"]): Content =>
    sections.filter((section) => section.place === place && !troubled.includes(section)).map(render);
  const top = summary ? summarySection(page, assessment) : matchingProblems(layout, page, assessment);
  const [wide, narrow] = [[...troubled.map(render), at("wide")], at("narrow")];
  // A page with findings says it in its list of problems.
  const hasNoMatch = !findings && isFiltered(page.view) && html`${wide}${narrow}`.text === "";
  return html`<div class="top" id="top">${top}${counters(layout, page, assessment)}</div>
    ${hasNoMatch && html`<p class="empty" id="no-match">Nothing matches ${filterText(page.view)}.</p>`}
    ${findings && summary && otherProblems(page, assessment)}${at("top")}${notes(layout, page)}
    <div class="lower" id="lower"><div>${wide}</div>
    <div class="narrow">${narrow}</div></div>`;
}

/** Returns the sections of the two columns that have a problem or an unknown, the critical ones first. */
function troubledSections(sections: readonly Section[], state: PageState): readonly Section[] {
  const tonesOf = (section: Section): readonly Tone[] =>
    [...(section.problems?.(state) ?? []), ...(section.unknowns?.(state) ?? [])].map(({ tone }) => tone);
  const isCritical = (section: Section): boolean => tonesOf(section).includes("critical");
  return sections
    .filter((section) => section.place !== "top" && tonesOf(section).length > 0)
    .toSorted((a, b) => Number(isCritical(b)) - Number(isCritical(a)));
}

function summarySection(page: Page, { summary, isUnknown }: Assessment): Html {
  const { tone, headline, why, quote, next, since, more } = summary;
  return html`<section class="answer" id="answer-section" aria-labelledby="answer">${stateLine(page, tone, since, isUnknown ? "Unknown" : undefined)}
    <h1 id="answer" tabindex="-1">${headline}</h1><p class="why">${why}</p>${quote}
    ${next && html`<div class="next"><p>${next.text}</p>${command(page, next.command)}</div>`}
    ${more && html`<p class="more">${more(page.view)}</p>`}</section>`;
}

function counters(
  { sections, findings }: Layout,
  { state, view }: Page,
  { problems: [worst], total }: Assessment,
): Html {
  const all = sections.flatMap((section) => section.counters?.(state) ?? []);
  if (findings && worst) all.unshift([PROBLEMS, total === 1 ? "Problem" : "Problems", total, worst.tone, "in total"]);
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
  const notices = [freshnessNotice(layout, page), linkNotice(layout, page)];
  return html`<div id="banner" role="status">${notices.map((one, index) => one && banner(one, index === 0 && page.isOld === true))}</div>`;
}

type Notice = readonly [title: Content, text: Content];

export function banner([title, text]: Notice, offersRetry: boolean): Html {
  return html`<div class="banner"><div>${icon("warning")}<div><p><strong>${title}</strong></p>${text}</div>
    ${offersRetry && html`<button class="button" type="button" id="retry">Try again now</button>`}</div></div>`;
}

function freshnessNotice(layout: Layout, page: Page): Notice | undefined {
  const { state, view, now, isOld } = page;
  if (isOld) {
    return [
      html`This page is <span aria-live="off">${age(state.at, now)}</span> old`,
      html`<p>The last update arrived at ${clockText(state.at, now)} UTC. If you're using kubectl port-forward, it has probably exited. If your login has expired, reload the page.</p>
        ${command(page, layout.reconnect)}`,
    ];
  }
  if (state.outage) {
    const { headline, why } = outageSummary(state.outage);
    // Without a filter, a list or a finding, the summary says it.
    return isFiltered(view) || view.show || view.finding ? [headline, html`<p aria-live="off">${why}</p>`] : undefined;
  }
  const problem = layout.ownProblem(state);
  if (problem === undefined) return undefined;
  return [`${layout.name} itself is not up to date`, html`<p aria-live="off">${problem}</p><p>${MAY_BE_OUTDATED}</p>`];
}

function linkNotice({ findings }: Layout, page: Page): Notice | undefined {
  if (!page.view.finding || !findings || isSearching(page)) return undefined;
  const opened = findings.opened(page);
  if (opened?.isExact) return undefined;
  const instead = opened && " The same workload has the problem below.";
  return [
    "The linked finding is not listed",
    html`<p>It has probably resolved. Alerts take a few more minutes to clear.${instead}</p>`,
  ];
}

export function renderTitle(layout: Layout, { state, isOld }: Page): string {
  const { conclusion, total, summary } = assess(layout, state);
  const isCounted = conclusion === "problem" && layout.findings && !state.outage;
  return `${isOld ? "Old data: " : ""}${isCounted ? pluralize(total, "problem") : summary.headline} - Stalewatch`;
}

/** Says which namespaces the process watches, and lets the user select one. */
export function renderScope({ findings }: Layout, { state, view }: Page): Html {
  const { scope } = state.process;
  if (!findings) return html`<span class="scope" id="scope">${scope}</span>`;
  // The first option, which stands for all, needs `selected` too, or a redraw would leave the control blank.
  const names = [...new Set(["", ...findings.namespaces(state), view.namespace])].toSorted();
  const options = names.map(
    (name) => html`<option${name === view.namespace && html` selected`} value="${name}">${name || scope}</option>`,
  );
  return html`<span class="scope" id="scope"><select id="namespace" class="needs-js" aria-label="Namespace">${options}</select><span class="without-js">${view.namespace || scope}</span></span>`;
}
