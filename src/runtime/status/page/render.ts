// The status page. These functions run on the server and in the browser. `npm run generate` bundles them into assets.json.
import { pluralize } from "../../base/index.ts";
import { type Answer, answerOf, ownProblem } from "./answer.ts";
import { cachesSection, staleCaches, targetsSection } from "./caches.ts";
import { cronJobsSection } from "./cronjobs.ts";
import {
  detail,
  failedSection,
  foldedProblems,
  openLink,
  queuedSection,
  stateLine,
  stuckSection,
  whereOf,
} from "./findings.ts";
import { age, clockText, command, type Content, durationText, html, type Html, icon, type Tone } from "./html.ts";
import { queuesSection, syncPeriodSection } from "./queues.ts";
import type { PageState } from "./state.ts";
import { linkTo, openProblem, type Page } from "./view.ts";

const LISTS: ReadonlyMap<string, (page: Page) => Content> = new Map(
  Object.entries({
    stuck: stuckSection,
    failed: failedSection,
    queued: queuedSection,
    caches: cachesSection,
    requeues: queuesSection,
    targets: targetsSection,
  }),
);

const MANAGER_LISTS: ReadonlySet<string> = new Set(["caches", "requeues"]);

export function renderMain(page: Page): Html {
  const open = openProblem(page);
  const only = page.state.findings || MANAGER_LISTS.has(page.view.show) ? LISTS.get(page.view.show) : undefined;
  const content = open
    ? detail(page, open)
    : only
      ? html`<div class="top" id="top">${only(page)}${counters(page)}</div>${notes(page)}`
      : everything({ ...page, view: { ...page.view, show: "" } });
  return html`<main class="page" id="app">${content}</main>`;
}

function everything(page: Page): Html {
  const { state, view } = page;
  const answer = view.q && state.findings ? undefined : answerOf(state);
  const lists = [cachesSection(page), queuesSection(page)]; // A Manager measures no lag, so its queues come first.
  return html`<div class="top" id="top">${answer ? answerSection(page, answer) : stuckSection(page)}${counters(page)}</div>
    ${answer && state.findings && stuckSection(page, answer.problem)}${foldedProblems(page)}${notes(page)}
    <div class="lower" id="lower"><div>${state.findings ? lists : lists.toReversed()}${state.cronJobs && cronJobsSection(page)}</div>
    <div class="narrow">${state.findings && failedSection(page, answer?.problem)}${state.targets && targetsSection(page)}${syncPeriodSection(page)}</div></div>`;
}

function answerSection(page: Page, { tone, headline, why, next, problem }: Answer): Html {
  return html`<section class="answer" id="answer-section" aria-labelledby="answer">${stateLine(page, tone, problem?.finding.since)}
    <h1 id="answer" tabindex="-1">${headline}</h1><p class="why">${why}</p>
    ${next && html`<div class="next"><p>${next.text}</p>${command(next.command)}</div>`}
    ${problem && html`<p class="more">${openLink(page, problem, "Evidence and next steps", "needs-js")}<span class="soft">${whereOf(problem)}, check ${problem.finding.check}</span></p>`}</section>`;
}

type Counter = readonly [id: string, name: string, count: number, tone: Tone, note: string];

function* countersOf(state: PageState): Generator<Counter> {
  const { findings, caches, lateRequeues, targets } = state;
  if (findings) {
    const { stuck, critical, queued } = findings.totals;
    yield [
      "stuck",
      "Stuck",
      stuck,
      critical > 0 ? "critical" : "warning",
      `${critical} critical, ${pluralize(stuck - critical, "warning")}`,
    ];
    yield ["queued", "Queued", queued, "calm", "by design"];
    const stale = staleCaches(state);
    const unknown = caches.filter((cache) => cache.state !== "fresh").length - stale.length;
    yield [
      "caches",
      "Stale caches",
      stale.length,
      stale[0]?.tone ?? "ok",
      `of ${caches.length}${unknown > 0 ? `, ${unknown} unknown` : ""}`,
    ];
  }
  const late = lateRequeues.reduce((sum, { count }) => sum + count, 0);
  yield [
    "requeues",
    "Late requeues",
    late,
    "warning",
    lateRequeues[0] ? `by up to ${durationText(lateRequeues[0].lateSeconds)}` : "in this process",
  ];
  if (targets)
    yield [
      "targets",
      "Targets down",
      targets.filter(({ up }) => up === false).length,
      "warning",
      `of ${targets.length}`,
    ];
}

function counters({ state, view }: Page): Html {
  const items = Array.from(countersOf(state), ([id, name, count, tone, note]) => {
    return html`<li><a id="count-${id}" class="${count === 0 && "zero"}" href="${linkTo(view, { show: view.show === id ? "" : id, finding: "" })}" aria-current="${String(view.show === id)}">
      <b class="${count > 0 && tone}">${count < 1_000 ? count : `${Math.floor(count / 1_000)}k`}</b> <span class="name">${name}</span> <small>${note}</small></a></li>`;
  });
  return html`<nav class="counters" id="counters" aria-label="Counters, each shows its own list"><ul>${items}</ul>
    ${view.show && html`<p class="all"><a href="${linkTo(view, { show: "" })}">Show everything</a> <kbd>Esc</kbd></p>`}</nav>`;
}

/** Reasons why the page or the alerts are incomplete. */
function notes({ state: { process, jobs, findings } }: Page): Content {
  const lines = [
    ...(process.isScraped
      ? []
      : [
          "Prometheus does not scrape this process, so it raises no alerts. Nothing has read /metrics for 3 minutes. Run stalewatch doctor.",
        ]),
    ...process.scrapeNotes,
    ...(findings?.omitted
      ? [`This page omits ${pluralize(findings.omitted, "cause")}. Run stalewatch jobs to list all.`]
      : []),
    ...(jobs?.notes ?? []),
  ];
  return (
    lines.length > 0 &&
    html`<ul class="notes gaps" id="notes">${lines.map((line) => html`<li>${icon("warning", "warning")}<span>${line}</span></li>`)}</ul>`
  );
}

/** Appears above the answer if the page is out of date, or cannot show what its link names. */
export function renderBanner(page: Page): Html {
  const [title, text] = bannerOf(page) ?? [];
  return html`<div id="banner" role="status">${
    title &&
    html`<div class="banner"><div>${icon("warning")}<div><p><strong>${title}</strong></p>${text}</div>
    ${page.isOld === true && html`<button class="button" type="button" id="retry">Try again now</button>`}</div></div>`
  }</div>`;
}

function bannerOf(page: Page): readonly [Content, Content] | undefined {
  const { state, view, now, isOld } = page;
  if (isOld) {
    return [
      html`This page is <span aria-live="off">${age(state.at, now)}</span> old`,
      html`<p>The last update arrived at ${clockText(state.at, now)} UTC. If you use kubectl port-forward, it has probably ended. After a login has expired, reload the page.</p>
        ${state.jobs && command("kubectl -n stalewatch port-forward deploy/stalewatch 8083")}`,
    ];
  }
  const problem = ownProblem(state);
  if (problem)
    return [
      `${state.jobs ? "Stalewatch" : "This process"} itself is not up to date`,
      html`<p aria-live="off">${problem}</p><p>New problems may be missing here, and fixed ones may still be listed.</p>`,
    ];
  if (!view.finding || openProblem(page)) return undefined;
  const isCut = state.findings?.problems.some(({ size, members }) => size > Math.max(1, members.length));
  const why =
    state.findings?.omitted || isCut
      ? "It has ended, or does not fit on this page. Run stalewatch jobs to list all."
      : "It has probably ended. Alerts end some minutes later.";
  return ["The finding of this link is not listed", html`<p>${why}</p>`];
}

export function renderTitle({ state, isOld }: Page): string {
  const stuck = state.findings?.totals.stuck;
  return `${isOld ? "Old data: " : ""}${stuck ? `${stuck} stuck` : answerOf(state).headline} - Stalewatch`;
}
