import { formatDuration } from "../../../base/index.ts";
import { type Recommendation, shownPeriods } from "../../../tuning/index.ts";
import { type Content, html, type Html } from "../html.ts";
import type { Section } from "../layout.ts";
import { command, isFiltered, matches, type Page, section } from "../view.ts";

/** Shows the advice for the selected controllers of this process. */
export function syncPeriodSection(isShown: (advice: Recommendation) => boolean): Section {
  return { place: "narrow", render: (page) => renderAdvice(page, page.state.syncPeriods.filter(isShown)) };
}

function renderAdvice(page: Page, syncPeriods: readonly Recommendation[]): Content {
  const shown = syncPeriods.filter(({ controller, reasons, missing, apply }) =>
    matches(page, controller, apply, ...reasons, ...missing),
  );
  const other = html`<p class="soft">To advise on other controllers, Stalewatch needs their history in Prometheus.</p>
    <div class="after">${command(page, "stalewatch tune CONTROLLER --prometheus URL")}</div>`;
  return section(
    page,
    { id: "sync-period", title: "Sync period", note: "", empty: "" },
    shown.length > 0 ? shown.map((report) => advice(page, report)) : !isFiltered(page.view) && other,
  );
}

function periodText(seconds: number | null): string {
  return seconds === null ? "unknown" : seconds === 0 ? "off" : formatDuration(seconds * 1_000);
}

function advice(page: Page, report: Recommendation): Html {
  const today = periodText(report.syncPeriodSeconds);
  const headline = {
    change: html`<span class="soft">${today}</span> <span class="soft" aria-hidden="true">&rarr;</span><span class="vh">should be</span> <b>${periodText(report.recommendedSeconds)}</b>`,
    keep: html`Keep <b>${today}</b>`,
    "add-workers":
      report.limit === "rate-limiter"
        ? html`Raise the <b>rate limit</b>`
        : html`Use <b>${report.workers ?? "more"} workers</b>`,
    "go-back": html`Go back to the <b>earlier settings</b>`,
    "lengthen-interval": html`Requeue <b>less often</b>`,
    "change-code": html`Remove <b>useless work</b>`,
    "not-enough-data":
      report.reasons.length > 0 ? html`More workers <b>do not help</b>` : html`<span class="soft">No advice yet</span>`,
  }[report.decision];
  const lines = report.reasons.length > 0 ? report.reasons : report.missing.map((text) => `Missing: ${text}`);
  const guesses = report.guesses.map(({ text }) => text);
  return html`<div class="advice"><h3>${report.controller}</h3><p class="pair">${headline}</p>${periodScale(report)}
    <ul>${[...lines, ...guesses].map((text) => html`<li>${text}</li>`)}</ul>${command(page, report.apply, "line")}</div>`;
}

function periodScale(report: Recommendation): Content {
  const { syncPeriodSeconds: today, recommendedSeconds: recommended } = report;
  const periods = shownPeriods(report);
  if (!periods || !today || !recommended) return false;
  const { fromSeconds: from, toSeconds: to } = periods;
  const [min, max] = [Math.min(from, today) / 2, Math.max(to, today) * 2];
  const x = (seconds: number): string => `${Math.round((100 * Math.log(seconds / min)) / Math.log(max / min))}%`;
  return html`<p class="soft">Recommended: ${periods.range}</p>
    <svg class="scale" aria-hidden="true"><line class="track" x2="100%" y1="12" y2="12"/><line class="band" x1="${x(from)}" x2="${x(to)}" y1="12" y2="12"/>
    <circle class="now" cx="${x(today)}" cy="12" r="5"/><circle class="pick" cx="${x(recommended)}" cy="12" r="6"/><text x="${x(today)}" y="36" text-anchor="middle">now</text></svg>`;
}
