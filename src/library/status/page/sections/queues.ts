import { pluralize, spacedDuration } from "../../../base/index.ts";
import type { LateRequeuesView } from "../../reports.ts";
import { badge, type Content, html, type Html, UNKNOWN } from "../html.ts";
import { runbook, type Section } from "../layout.ts";
import type { PageQueue } from "../state.ts";
import { foldedUnlessFiltered, matches, type Page, section } from "../view.ts";

export const queuesSection: Section = {
  place: "wide",
  render: renderQueues,
  lists: (page) => ({ requeues: () => renderQueues(page) }),
  counters({ lateRequeues }) {
    const late = lateRequeues.reduce((sum, { count }) => sum + count, 0);
    const note = lateRequeues[0] ? `by up to ${spacedDuration(lateRequeues[0].lateSeconds)}` : "in this process";
    return [["requeues", "Late requeues", late, "warning", note]];
  },
  problems: ({ lateRequeues }) =>
    lateRequeues.map((late) => ({
      id: `requeues/${late.controller}`,
      list: "requeues",
      matches: (page) => matches(page, ...lateTexts(late)),
      tone: "warning",
      headline: lateHeadline(late),
      why: lateText(late),
      next: runbook("StalewatchQueueNotDraining"),
    })),
};

function renderQueues(page: Page): Content {
  const { queues: own, otherQueues = [], lateRequeues } = page.state;
  const queues = [...own, ...otherQueues].filter(({ controller, target }) => {
    const late = lateRequeues.filter((one) => target === null && one.controller === controller);
    return matches(page, controller, target ?? "this process", ...late.flatMap(lateTexts));
  });
  const idle = queues.filter(({ depth, longestSeconds }) => depth === 0 && longestSeconds < 1);
  const busy = queues.filter((queue) => !idle.includes(queue)).toSorted((a, b) => b.depth - a.depth);
  const content = [
    busy.length > 0 && queueTable(page, busy),
    idle.length > 0 &&
      foldedUnlessFiltered(page, "idle-queues", pluralize(idle.length, "empty queue"), queueTable(page, idle)),
  ];
  const note = "Whether controllers keep up with their work";
  return section(
    page,
    { id: "requeues", title: "Queues and requeues", note, empty: "No controller is running." },
    queues.length > 0 && content,
  );
}

function lateHeadline({ controller }: LateRequeuesView): string {
  return `Requeues of controller ${controller} are late`;
}

function lateTexts(late: LateRequeuesView): readonly string[] {
  return [lateHeadline(late), lateText(late)];
}

function lateText({ interval, key, lateSeconds }: LateRequeuesView): string {
  return `${interval} of ${key} was due ${spacedDuration(lateSeconds)} ago, and is still waiting for a worker.`;
}

function queueTable({ state }: Page, queues: readonly PageQueue[]): Html {
  const rows = queues.map(({ controller, target, depth, processing, waiting, longestSeconds }) => {
    const late = state.lateRequeues.find((other) => target === null && other.controller === controller);
    const requeues = late ? badge("warning", `${late.count} late`) : badge("ok", "on time");
    return html`<tr><td><b>${controller}</b><span class="under">in ${target ?? "this process"}</span></td><td class="num" data-label="Queued">${depth}</td>
      <td class="num" data-label="Running">${processing ?? UNKNOWN}<span class="under">${longestSeconds >= 1 && `for ${spacedDuration(longestSeconds)}`}</span></td>
      <td class="num" data-label="Delayed">${waiting ?? UNKNOWN}</td><td class="num" data-label="Requeues">${target === null ? requeues : UNKNOWN}</td></tr>
      ${late && html`<tr class="tell"><td colspan="5" class="wide">${lateText(late)}</td></tr>`}`;
  });
  const columns = ["Queued", "Running", "Delayed", "Requeues"].map(
    (name) => html`<th scope="col" class="num">${name}</th>`,
  );
  return html`<table class="table four"><thead><tr><th scope="col">Controller</th>${columns}</tr></thead><tbody>${rows}</tbody></table>`;
}
