import {
  age,
  badge,
  type Content,
  firstAndWanted,
  foldedUnlessFiltered,
  html,
  type Html,
  isInNamespace,
  matches,
  type Page,
  type PageState,
  pluralize,
  type Section,
  section,
  spacedDuration,
  UNKNOWN,
  type View,
} from "../../../library/status/page/index.ts";
import type { CronJobSummary } from "../cronjob-summary.ts";

const MAX_CRONJOBS = 100;
const FIRST_ROWS = 5;

export interface CronJobsState {
  readonly cronJobs: { readonly total: number; readonly listed: readonly CronJobSummary[] };
}

type CronJobsPage = Page<PageState & CronJobsState>;

export function cronJobsState(cronJobs: readonly CronJobSummary[]): CronJobsState {
  return { cronJobs: { total: cronJobs.length, listed: cronJobs } };
}

/** Limits the list. Returns the same object if everything fits. */
export function cutCronJobs(cronJobs: CronJobsState["cronJobs"], view: View): CronJobsState["cronJobs"] {
  if (cronJobs.total <= MAX_CRONJOBS) return cronJobs;
  // The headline is about the undecided ones, so they must survive the cut.
  const sorted = [...new Set([...cronJobs.listed.filter(({ undecided }) => undecided), ...cronJobs.listed])];
  return { ...cronJobs, listed: firstAndWanted(sorted, MAX_CRONJOBS, (one) => matchesCronJob({ view }, one)) };
}

function matchesCronJob(
  page: Pick<Page, "view">,
  { namespace, name, schedule, state, stuckRuns }: CronJobSummary,
): boolean {
  return (
    isInNamespace(page, namespace) && matches(page, `CronJob ${namespace}/${name}`, schedule, state, stuckRuns?.check)
  );
}

/** The table of CronJobs on the status page. Those with a problem come first, and all but the first rows are folded. */
export const cronJobsSection: Section<CronJobsPage["state"]> = {
  place: "wide",
  render: renderCronJobs,
  unknowns: ({ cronJobs }) =>
    cronJobs.listed
      .filter(({ undecided }) => undecided)
      .map(({ namespace, name }) => ({
        tone: "warning",
        headline: `Stalewatch cannot determine whether CronJob ${namespace}/${name} has missed a run`,
        why: "A run is late, but an edit of the schedule or the controller's time zone may explain that.",
      })),
};

function renderCronJobs(page: CronJobsPage): Content {
  const { total, listed } = page.state.cronJobs;
  const all = listed.filter((cronJob) => matchesCronJob(page, cronJob));
  const bad = all.filter((cronJob) => problemBadge(cronJob) ?? cronJob.stuckRuns);
  const sorted = [...new Set([...bad, ...all])];
  const rest = sorted.splice(Math.max(FIRST_ROWS, bad.length));
  const content = [
    cronJobTable(page, sorted),
    rest.length > 0 &&
      foldedUnlessFiltered(page, "other-cronjobs", pluralize(rest.length, "other CronJob"), cronJobTable(page, rest)),
    total > listed.length && html`<p class="after">Run <code>stalewatch cronjobs</code> to list all ${total}.</p>`,
  ];
  return section(
    page,
    { id: "cronjobs", title: "CronJobs", note: "Worst first", empty: "There are no CronJobs." },
    all.length > 0 && content,
  );
}

function problemBadge({ state }: CronJobSummary): string | undefined {
  return state === "invalid" || state === "missed" || state === "failed" || state === "stuck" ? state : undefined;
}

function cronJobTable(page: CronJobsPage, cronJobs: readonly CronJobSummary[]): Html {
  const rows = cronJobs.map((cronJob) => {
    const {
      namespace,
      name,
      state,
      schedule,
      lastSuccessAt,
      usualDurationSeconds: usual,
      missedRuns,
      failedInARow,
      nextRunAt,
      stuckRuns,
    } = cronJob;
    const problem = problemBadge(cronJob);
    return html`<tr><td><b>${name}</b> ${problem && badge("warning", problem)}<span class="under">in ${namespace}, ${schedule}</span>${(failedInARow ?? 0) > 1 && html`<span class="under">${failedInARow} failed runs in a row</span>`}${stuckRuns && html`<span class="under">${pluralize(stuckRuns.count, "stuck run")}: ${stuckRuns.check}</span>`}</td>
      <td data-label="Last 10 runs">${runChart(cronJob)}</td>
      <td class="num" data-label="Last success">${lastSuccessAt ? html`${age(lastSuccessAt, page.now)} ago` : "none"}</td>
      <td class="num" data-label="Usual duration">${usual === null ? UNKNOWN : spacedDuration(usual)}</td>
      <td class="num line ${missedRuns === 0 && "nil soft"}" data-label="Missed">${missedRuns}</td>
      <td class="num line" data-label="Next run">${nextRunAt ? html`in ${age(nextRunAt, page.now)}` : state}</td></tr>`;
  });
  const columns = ["Last success", "Usual duration", "Missed", "Next run"].map(
    (name) => html`<th scope="col" class="num">${name}</th>`,
  );
  return html`<table class="table"><thead><tr><th scope="col">CronJob</th><th scope="col">Last 10 runs</th>${columns}</tr></thead><tbody>${rows}</tbody></table>`;
}

/** Draws the runs as bars, whose height is the duration. A full bar has succeeded, a hollow one has not finished, a cross has failed. */
function runChart({ runs }: CronJobSummary): Html {
  if (runs.length === 0) return html`<span class="soft">none</span>`;
  const longest = Math.max(1, ...runs.map(({ durationSeconds }) => durationSeconds ?? 0));
  const marks = runs.toReversed().map(({ result, durationSeconds }, index) => {
    if (result === "failed") return html`<path class="bad" d="M${index * 10 + 1} 12l6 6m0-6l-6 6"/>`;
    const height = result === "succeeded" ? Math.round(4 + (12 * (durationSeconds ?? 0)) / longest) : 16;
    return html`<rect class="${result === "succeeded" ? "good" : "busy"}" x="${index * 10}" y="${20 - height}" width="7" height="${height}" rx="1.5"/>`;
  });
  return html`<span class="runs"><svg role="img" aria-label="Newest run first: ${runs.map(({ result }) => result).join(", ")}">${marks}</svg></span>`;
}
