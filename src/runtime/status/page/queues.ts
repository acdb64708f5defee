import { formatDuration, pluralize } from "../../base/index.ts";
import type { Recommendation } from "../../tuning/index.ts";
import type { LateRequeuesView } from "../answers.ts";
import { badge, command, type Content, durationText, folded, html, type Html, UNKNOWN } from "./html.ts";
import type { PageQueue } from "./state.ts";
import { matches, type Page, section } from "./view.ts";

export function queuesSection(page: Page): Content {
  const queues = page.state.queues.filter(({ controller, target }) => matches(page, controller, target));
  const idle = queues.filter(({ depth, longestSeconds }) => depth === 0 && longestSeconds < 1);
  const busy = queues.filter((queue) => !idle.includes(queue)).toSorted((a, b) => b.depth - a.depth);
  const content = [
    busy.length > 0 && queueTable(page, busy),
    idle.length > 0 && folded("idle-queues", pluralize(idle.length, "empty queue"), queueTable(page, idle)),
  ];
  const note = "Whether controllers keep up with their work";
  return section(
    page,
    { id: "requeues", title: "Queues and requeues", note, empty: "No controller is running." },
    queues.length > 0 && content,
  );
}

export function lateText({ interval, key, lateSeconds }: LateRequeuesView): string {
  return `${interval} of ${key} was due ${durationText(lateSeconds)} ago, and still waits for a worker.`;
}

function queueTable({ state }: Page, queues: readonly PageQueue[]): Html {
  const rows = queues.map(({ controller, target, depth, processing, waiting, longestSeconds }) => {
    const late = state.lateRequeues.find((other) => target === null && other.controller === controller);
    const requeues = late ? badge("warning", `${late.count} late`) : badge("ok", "on time");
    return html`<tr><td><b>${controller}</b><span class="under">in ${target ?? "this process"}</span></td><td class="num" data-label="Queued">${depth}</td>
      <td class="num" data-label="Running">${processing ?? UNKNOWN}<span class="under">${longestSeconds >= 1 && `for ${durationText(longestSeconds)}`}</span></td>
      <td class="num" data-label="Delayed">${waiting ?? UNKNOWN}</td><td class="num" data-label="Requeues">${target === null ? requeues : UNKNOWN}</td></tr>
      ${late && html`<tr class="tell"><td colspan="5" class="wide">${lateText(late)}</td></tr>`}`;
  });
  const columns = ["Queued", "Running", "Delayed", "Requeues"].map(
    (name) => html`<th scope="col" class="num">${name}</th>`,
  );
  return html`<table class="table four"><thead><tr><th scope="col">Controller</th>${columns}</tr></thead><tbody>${rows}</tbody></table>`;
}

/** The sidecar's own controllers rarely matter, so it shows them only if they need a change. */
export function syncPeriodSection(page: Page): Content {
  const { syncPeriods, findings } = page.state;
  const shown = syncPeriods.filter(({ controller, decision }) => {
    return matches(page, controller) && (!findings || decision === "change" || decision === "add-workers");
  });
  const other = html`<p class="soft">Advice for another controller needs its history in Prometheus.</p>
    <div class="after">${command("stalewatch tune CONTROLLER --prometheus URL")}</div>`;
  return section(
    page,
    { id: "sync-period", title: "Sync period", note: "", empty: "" },
    shown.length > 0 ? shown.map(advice) : !page.view.q && other,
  );
}

function periodText(seconds: number | null): string {
  return seconds === null ? "unknown" : seconds === 0 ? "off" : formatDuration(seconds * 1_000);
}

function advice(answer: Recommendation): Html {
  const today = periodText(answer.syncPeriodSeconds);
  const headline = {
    change: html`<span class="soft">${today}</span> <span class="soft" aria-hidden="true">&rarr;</span><span class="vh">should be</span> <b>${periodText(answer.recommendedSeconds)}</b>`,
    keep: html`Keep <b>${today}</b>`,
    "add-workers": html`Use <b>${answer.workers ?? "more"} workers</b>`,
    "not-enough-data": html`<span class="soft">No advice yet</span>`,
  }[answer.decision];
  const lines = [...answer.reasons, ...answer.missing.map((text) => `Missing: ${text}`)];
  return html`<div class="advice"><h3>${answer.controller}</h3><p class="pair">${headline}</p>${periodScale(answer)}
    <ul>${lines.map((text) => html`<li>${text}</li>`)}</ul>${command(answer.apply, "line")}</div>`;
}

function periodScale({
  rangeSeconds,
  syncPeriodSeconds: today,
  recommendedSeconds: recommended,
}: Recommendation): Content {
  if (!rangeSeconds || !today || !recommended) return false;
  const [from, to] = rangeSeconds;
  const [min, max] = [Math.min(from, today) / 2, Math.max(to, today) * 2];
  const x = (seconds: number): string => `${Math.round((100 * Math.log(seconds / min)) / Math.log(max / min))}%`;
  return html`<p class="soft">Recommended: ${periodText(from)} to ${periodText(to)}</p>
    <svg class="scale" aria-hidden="true"><line class="track" x2="100%" y1="12" y2="12"/><line class="band" x1="${x(from)}" x2="${x(to)}" y1="12" y2="12"/>
    <circle class="now" cx="${x(today)}" cy="12" r="5"/><circle class="pick" cx="${x(recommended)}" cy="12" r="6"/><text x="${x(today)}" y="36" text-anchor="middle">now</text></svg>`;
}
