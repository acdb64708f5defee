import {
  age,
  type Content,
  html,
  icon,
  matches,
  type Page,
  type PageState,
  pluralize,
  runbook,
  type Section,
  section,
} from "../../../runtime/status/page/index.ts";
import type { TargetView } from "../views.ts";

type PageTarget = Pick<TargetView, "name" | "up" | "message" | "remedy" | "lastSuccessAt" | "leader" | "caches">;

export interface TargetsState extends Pick<PageState, "otherQueues"> {
  readonly targets: readonly PageTarget[];
}

export function targetsState(targets: readonly TargetView[]): TargetsState {
  return {
    targets: targets.map(({ name, up, message, remedy, lastSuccessAt, leader, caches }) => {
      return { name, up, message, remedy, lastSuccessAt, leader, caches };
    }),
    otherQueues: targets.flatMap(({ name: target, queues }) =>
      queues.map(({ name: controller, depth, longestRunningSeconds: longestSeconds }) => {
        return { controller, target, depth, processing: null, waiting: null, longestSeconds };
      }),
    ),
  };
}

export const targetsSection: Section<PageState & TargetsState> = {
  place: "narrow",
  render: renderTargets,
  lists: (page) => ({ targets: () => renderTargets(page) }),
  answers: ({ targets }) =>
    targets.filter(isDown).map((target) => ({
      tone: "warning",
      headline: `Target ${target.name} is down`,
      why: targetProblem(target),
      next: runbook("StalewatchTargetDown"),
    })),
  counters: ({ targets }) => [
    ["targets", "Targets down", targets.filter(isDown).length, "warning", `of ${targets.length}`],
  ],
};

function isDown({ up }: PageTarget): boolean {
  return up === false;
}

function targetProblem({ message, remedy }: PageTarget): string {
  return [message, remedy].filter(Boolean).join(": ");
}

function renderTargets(page: Page<PageState & TargetsState>): Content {
  const targets = page.state.targets.filter(({ name, message }) => matches(page, name, message));
  const items = targets
    .toSorted((a, b) => Number(a.up) - Number(b.up))
    .map((target) => {
      const { name, up, lastSuccessAt, caches, leader } = target;
      const tone = up === null ? "calm" : up ? "ok" : "warning";
      const text = {
        calm: "not scraped yet",
        ok: "up",
        warning: html`down${lastSuccessAt && html` for ${age(lastSuccessAt, page.now)}`}`,
      }[tone];
      return html`<li>${icon(tone, tone)}<b>${name}</b><span class="nowrap ${up ? "soft" : tone}">${text}</span>
      <span class="under">${targetProblem(target) || `${pluralize(caches, "cache")}${leader ? ", leader" : ""}`}</span></li>`;
    });
  const empty = "There is no target. Add a controller with --target to see the lag of its caches.";
  return section(
    page,
    { id: "targets", title: "Targets", note: "Processes whose caches are measured", empty },
    items.length > 0 && html`<ul class="notes">${items}</ul>`,
  );
}
