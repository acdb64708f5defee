import {
  age,
  clockText,
  command,
  type Content,
  folded,
  foldedUnlessFiltered,
  html,
  type Html,
  icon,
  linkTo,
  pluralize,
  section,
  spacedDuration,
  stateLine,
  typed,
  type View,
} from "../../library/status/page/index.ts";
import {
  isUrgent,
  logLines,
  type PageProblem,
  parseWorkloadKey,
  type ProblemList,
  workloadKeyOf,
  WHY_NO_LOG,
  withLogLine,
  errorFirst,
} from "../../cluster/findings/page/index.ts";
import { matchesProblem, wantedMembers } from "./search.ts";
import type { JobsPage as Page, JobsState } from "./state.ts";
import { alertText, isShared, namespacesText, problemHeadline, rowTitle, toneOf, whereOf } from "./texts.ts";

/** Returns the problems of a list that match the filter. */
function problemsIn(page: Page, ...lists: readonly ProblemList[]): readonly PageProblem[] {
  return page.state.findings.problems.filter((one) => lists.includes(one.list) && matchesProblem(page, one));
}

/** The problems of one workload share a row. */
export function rowKey(problem: PageProblem): string {
  return isShared(problem) || !isUrgent(problem) ? problem.id : workloadKeyOf(problem.finding);
}

/** The problems of each row. An entry ends with its state. */
const rowsOfStates: WeakMap<readonly PageProblem[], ReadonlyMap<string, readonly PageProblem[]>> = new WeakMap();

/** Names the other problems of the same workload, each with a link. */
export function alsoLinks({ findings: { problems } }: JobsState, view: View, problem: PageProblem): readonly Html[] {
  const byRow = rowsOfStates.get(problems) ?? Map.groupBy(problems, rowKey);
  rowsOfStates.set(problems, byRow);
  return (byRow.get(rowKey(problem)) ?? [])
    .filter(({ id }) => id !== problem.id)
    .map(
      (other) =>
        html`<span>Also: <a href="${linkTo(view, { finding: other.id })}">${problemHeadline(other)}</a> <span class="soft">(${other.finding.check})</span></span>`,
    );
}

/** Renders a link to the details of a problem. Its id lets the focus return to it. */
export function openLink(view: View, { id }: PageProblem, text: string, classes = ""): Html {
  return html`<a class="open ${classes}" id="open-${encodeURIComponent(id.toWellFormed())}" href="${linkTo(view, { finding: id })}">${text}</a>`;
}

export function problemRow(page: Page, problem: PageProblem): Html {
  const { check, severity, since, next } = problem.finding;
  const first = next[0]?.command && typed(page, next[0].command);
  return html`<li class="row" id="row-${encodeURIComponent(problem.id.toWellFormed())}">${icon(toneOf(problem), toneOf(problem))}
    <div class="main"><p class="title"><span class="vh">${severity}: </span>${openLink(page.view, problem, rowTitle(problem))}
      <span class="where">${whereOf(problem)}, ${alertText(problem)}</span>${page.added?.has(problem.id) === true && html` <span class="new">new</span>`}</p>
      <p class="what">${errorFirst(problem.finding)}</p>${alsoLines(page, problem)}${first && html`<div class="command"><code>${first}</code></div>`}</div>
    <a class="check" href="${linkTo(page.view, { q: check })}" title="Only ${check}">${check}</a><span class="age">${age(since, page.now)}</span>
    ${first && html`<button class="button quiet only-icon copy needs-js" type="button" data-copy="${first}" aria-label="Copy the next command for ${rowTitle(problem)}">${icon("copy")}</button>`}</li>`;
}

function alsoLines({ state, view }: Page, problem: PageProblem): Content {
  return alsoLinks(state, view, problem).map((link) => html`<p class="also-has">${link}</p>`);
}

function rows(page: Page, problems: readonly PageProblem[]): Content {
  const firsts = Array.from(Map.groupBy(problems, rowKey).values(), ([first]) => first as PageProblem);
  return problems.length > 0 && html`<ol class="rows">${firsts.map((problem) => problemRow(page, problem))}</ol>`;
}

export function stuckList(page: Page): Content {
  const problems = problemsIn(page, "stuck");
  const note = `${pluralize(problems.length, "problem")}, worst and newest first`;
  return section(page, { id: "stuck", title: "Stuck", note, empty: "Nothing is stuck." }, rows(page, problems));
}

export function queuedList(page: Page): Content {
  const note = "These objects are supposed to wait, and will start on their own";
  return section(
    page,
    { id: "queued", title: "Queued", note, empty: "Nothing is waiting in a queue." },
    rows(page, problemsIn(page, "queued")),
  );
}

export function foldedProblems(page: Page): Content {
  return Object.entries({ queued: "queued by design", muted: "silenced or not urgent" }).map(([list, text]) => {
    const problems = problemsIn(page, list as ProblemList);
    const count = problems.reduce((sum, { size }) => sum + size, 0);
    return (
      count > 0 &&
      foldedUnlessFiltered(page, `${list}-list`, `${pluralize(count, "object")} ${text}`, rows(page, problems))
    );
  });
}

export function failedList(page: Page): Content {
  const problems = problemsIn(page, "failed");
  const note = `${pluralize(problems.length, "failure")} that no later run has made up for`;
  return section(
    page,
    { id: "failed", title: "Failed", note, empty: "No failure needs attention." },
    rows(page, problems),
  );
}

/** A streak is as old as its first failure. */
function failedSince({ finding: { since, failedInARow, keepsFailing } }: PageProblem, now: Page["now"]): Html {
  return failedInARow || keepsFailing ? html`failing for ${age(since, now)}` : html`failed ${age(since, now)} ago`;
}

/** Renders the details of one problem, next to the others of its list. */
export function detail(page: Page, problem: PageProblem): Html {
  const { view, now } = page;
  const filtered = isUrgent(problem) ? problemsIn(page, "stuck", "failed") : problemsIn(page, problem.list);
  const others = filtered.includes(problem) ? filtered : [problem];
  const index = others.indexOf(problem);
  const go = (id: string | undefined, text: string, key: string): Content =>
    id !== undefined &&
    html`<a class="button quiet needs-js" id="go-${key}" href="${linkTo(view, { finding: id })}">${text} <kbd>${key}</kbd></a>`;
  const items = others.slice(Math.max(0, index - 20), index + 20).map(
    (
      other,
    ) => html`<li><a href="${linkTo(view, { finding: other.id })}" aria-current="${String(other === problem)}">${icon(toneOf(other), toneOf(other))}
      <b>${rowTitle(other)}</b><span class="soft nowrap">${age(other.finding.since, now)}</span><small>${whereOf(other)}, ${other.finding.check}<span class="vh">, ${other.finding.severity}</span></small></a></li>`,
  );
  return html`<div class="split" id="detail"><nav class="list" aria-label="Findings"><h2>Jobs and related objects, worst first</h2><ol>${items}</ol></nav>
    <article class="detail"><p class="nav">${go("", "Back", "Esc")}${go(others[index - 1]?.id, "Previous", "k")}${go(others[index + 1]?.id, "Next", "j")}<span>${index + 1} of ${others.length}</span></p>
    ${stateLine(page, toneOf(problem), problem.finding.since)}<h1 tabindex="-1">${problemHeadline(problem)}</h1>${explanation(page, problem)}</article></div>`;
}

function explanation(page: Page, problem: PageProblem): Html {
  const { check, owner, message, terminationMessage, log, next, evidence, silencedUntil } = problem.finding;
  const info = page.state.findings.checks[check];
  const facts = {
    Namespace: namespacesText(problem),
    Owner: `${owner.kind} ${owner.name}`,
    Work: !isShared(problem) && parseWorkloadKey(workloadKeyOf(problem.finding)).work,
    Check: check,
    Alert: alertText(problem),
    "Silenced until": silencedUntil,
  };
  const isWanted = wantedMembers(page, problem);
  const sorted = problem.members.toSorted((a, b) => Number(isWanted(b)) - Number(isWanted(a)));
  const members = sorted.map(({ kind, namespace, name, since, problem: other }) => {
    return html`<li><span>${name} <span class="soft">${kind} in ${namespace}</span>${other && `: ${other}`}</span><span class="nowrap">${age(since, page.now)}</span></li>`;
  });
  const unlisted = problem.size - members.length;
  const parts = {
    "Next steps": html`<ol class="steps">${next.map((step) => html`<li><div><p>${step.text}</p>${command(page, step.command)}</div></li>`)}</ol>`,
    "Termination message": terminationMessage && html`<code>${terminationMessage}</code>`,
    Log: logSection(problem),
    Timeline: timeline(page, problem),
    [isShared(problem) ? "Objects with this cause" : "Affected objects"]:
      members.length > 0 &&
      html`<ul class="members">${members}</ul>${unlisted > 0 && html`<p class="after">And ${unlisted} more.</p>`}`,
    Evidence:
      evidence.length > 0 &&
      html`<ul class="quotes">${evidence.map((line) => html`<li><code>${line}</code></li>`)}</ul>`,
    "Why it happens": html`<p>${withCode(info?.explanation)}</p><p class="after">Healthy case: ${withCode(info?.healthyCase)}</p>
      <div class="next"><p>Read how to fix it.</p>${command(page, `stalewatch explain ${check}`)}</div>`,
  };
  return html`<p class="why">${withLogLine(message, log?.line)}</p>${alsoLines(page, problem)}
    <dl class="facts">${Object.entries(facts).map(([name, value]) => value && html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
    ${Object.entries(parts).map(([title, content]) => content && html`<section><h2>${title}</h2>${content}</section>`)}`;
}

function logSection({ finding: { log, noLog } }: PageProblem): Content {
  if (noLog) return html`<p>No log: ${WHY_NO_LOG[noLog]}.</p>`;
  if (!log?.lines) return false;
  return html`<p>From container ${log.container} in pod ${log.pod}:</p>${logLines(log.excerpt ?? ["<empty>"])}
    ${log.excerpt && folded("log-end", "The end of the log", logLines(log.lines))}`;
}

function withCode(markdown = ""): Content {
  return markdown.split("`").map((part, index) => (index % 2 === 0 ? part : html`<code>${part}</code>`));
}

const STEPS = { created: "Created", started: "Started", pods: "First pod", finished: "Finished" };

function timeline({ now }: Page, problem: PageProblem): Html {
  const { timeline: steps, state, since } = problem.finding;
  const items = steps.map(({ step, at }, index) => {
    const next = steps[index + 1];
    const label = html`<b>${STEPS[step]}</b><span>${clockText(at, now)}</span>`;
    if (next)
      return html`<li><span class="dot done"></span><span class="took">${spacedDuration((Date.parse(next.at) - Date.parse(at)) / 1_000)}</span>${label}</li>`;
    const took = state === "failed" ? failedSince(problem, now) : html`${state} for ${age(since, now)}`;
    return html`<li class="stuck">${icon(toneOf(problem), toneOf(problem))}<span class="took">${took}</span>${label}</li>`;
  });
  return html`<ol class="time">${items}<li><span class="dot"></span><b>Now</b></li></ol>`;
}
