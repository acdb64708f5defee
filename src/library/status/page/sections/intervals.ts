import { pluralize, spacedDuration } from "../../../base/index.ts";
import type { IntervalView } from "../../reports.ts";
import { type Content, html, type Html } from "../html.ts";
import type { Section } from "../layout.ts";
import type { ManagerState } from "../state.ts";
import { foldedUnlessFiltered, matches, type Page, section } from "../view.ts";

type Row = IntervalView & { readonly controller: string };

export const intervalsSection: Section<ManagerState> = { place: "wide", render: renderIntervals };

function renderIntervals(page: Page<ManagerState>): Content {
  const all = page.state.ownControllers
    .flatMap(({ name: controller, intervals }) => intervals.map((interval) => ({ ...interval, controller })))
    .filter(({ controller, name }) => matches(page, controller, name))
    .toSorted((a, b) => b.requeues.requested - a.requeues.requested);
  const used = all.filter(({ requeues }) => requeues.requested > 0);
  const unused = all.filter(({ requeues }) => requeues.requested === 0);
  const note = "Since startup. An earlier event supersedes a requeue";
  return section(
    page,
    { id: "intervals", title: "Requeues by interval", note, empty: "No controller is running." },
    all.length > 0 && [
      used.length > 0 && table(used),
      unused.length > 0 &&
        foldedUnlessFiltered(page, "unused-intervals", pluralize(unused.length, "unused interval"), table(unused)),
    ],
  );
}

function table(intervals: readonly Row[]): Html {
  const rows = intervals.map(({ controller, name, type, seconds, requeues, latenessSeconds: late }) => {
    const { requested, fired, superseded, dropped, waiting } = requeues;
    return html`<tr><td><b>${name}</b> <span class="soft nowrap">${spacedDuration(seconds)}${type !== "wait" && " by default"}</span><span class="under">in ${controller}</span></td>
      <td class="num" data-label="Requested">${requested}<span class="under">${dropped > 0 && `${dropped} dropped`}</span></td>
      <td class="num" data-label="Fired">${fired}<span class="under">${late && late.max >= 1 && `up to ${spacedDuration(late.max)} late`}</span></td>
      <td class="num" data-label="Superseded">${superseded}</td><td class="num" data-label="Delayed">${waiting}</td></tr>`;
  });
  const columns = ["Requested", "Fired", "Superseded", "Delayed"].map(
    (name) => html`<th scope="col" class="num">${name}</th>`,
  );
  return html`<table class="table four"><thead><tr><th scope="col">Interval</th>${columns}</tr></thead><tbody>${rows}</tbody></table>`;
}
