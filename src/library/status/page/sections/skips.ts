import { pluralize, spacedDuration } from "../../../base/index.ts";
import { type Content, html, type Html } from "../html.ts";
import type { Section } from "../layout.ts";
import type { ManagerState, OwnController } from "../state.ts";
import { matches, type Page, section } from "../view.ts";

/** A skipped reconcile is harmless. A long wait is a problem, and the section of the caches reports it. */
export const skipsSection: Section<ManagerState> = {
  place: "wide",
  render: renderSkips,
  lists: (page) => ({ skips: () => renderSkips(page) }),
  counters({ ownControllers }) {
    const skipped = ownControllers.reduce((sum, controller) => sum + controller.skipped, 0);
    const reconciles = ownControllers.reduce((sum, controller) => sum + controller.reconciles, 0);
    return [["skips", "Skipped reconciles", skipped, "calm", `of ${reconciles} since startup`]];
  },
};

/** Names the controllers whose feature gate is off. Empty if there is none. */
function uncheckedText(controllers: readonly OwnController[]): string {
  const names = controllers.filter(({ waitsForOwnWrites }) => !waitsForOwnWrites).map(({ name }) => name);
  return names.length > 0 ? `A feature gate disables skipping for ${names.join(", ")}.` : "";
}

function renderSkips(page: Page<ManagerState>): Content {
  const { ownControllers } = page.state;
  const rows = ownControllers
    .flatMap((controller) => controller.skips.map((skip) => ({ controller, skip })))
    .filter(({ controller, skip }) => matches(page, controller.name, skip.resource))
    .toSorted((a, b) => b.skip.waitSeconds - a.skip.waitSeconds || b.skip.count - a.skip.count)
    .map(({ controller, skip }) => row(controller, skip));
  const unchecked = uncheckedText(ownControllers);
  const note = "A reconcile waits for its own last writes to reach the caches";
  return section(
    page,
    { id: "skips", title: "Skipped reconciles", note, empty: `None since startup. ${unchecked}` },
    rows.length > 0 &&
      html`<table class="table"><thead><tr><th scope="col">Cache</th><th scope="col" class="num">Skipped</th><th scope="col" class="num">Of all reconciles</th>
        <th scope="col" class="num">Longest wait now</th></tr></thead><tbody>${rows}</tbody></table>
        ${unchecked && html`<p class="after">${unchecked}</p>`}`,
  );
}

function row({ name, reconciles, waitingForCache }: OwnController, skip: OwnController["skips"][number]): Html {
  const { resource, count, waitSeconds } = skip;
  const waiting = waitSeconds > 0 && `, with ${pluralize(waitingForCache, "waiting object")}`;
  return html`<tr><td><b>${resource}</b><span class="under">in ${name}${waiting}</span></td>
    <td class="num" data-label="Skipped">${count}</td><td class="num" data-label="Of all reconciles">${shareText(count, reconciles)}</td>
    <td class="num" data-label="Longest wait now">${waitSeconds > 0 ? html`<b>${spacedDuration(waitSeconds)}</b>` : html`<span class="soft">none</span>`}</td></tr>`;
}

function shareText(count: number, total: number): string {
  // A skip is counted before its reconcile has ended.
  const percent = (100 * count) / Math.max(count, total);
  return `${percent < 1 ? "under 1" : Math.round(percent)}%`;
}
