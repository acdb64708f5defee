import {
  age,
  type Summary,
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
  sentence,
  staleCaches,
  type Tone,
} from "../../../library/status/page/index.ts";
import { isMeasured, leaderOf } from "../coverage.ts";
import type { TargetView } from "../views.ts";

type PageTarget = Pick<TargetView, "name" | "up" | "message" | "remedy" | "lastSuccessAt" | "leader" | "leases">;

export interface TargetsState extends Pick<PageState, "otherQueues"> {
  readonly targets: readonly PageTarget[];
}

export function targetsState(targets: readonly TargetView[]): TargetsState {
  return {
    targets: targets.map(({ name, up, message, remedy, lastSuccessAt, leader, leases }) => {
      return { name, up, message, remedy, lastSuccessAt, leader, leases };
    }),
    otherQueues: targets.flatMap(({ name: target, queues }) =>
      queues.map(({ name: controller, depth, longestRunningSeconds: longestSeconds }) => {
        return { controller, target, depth, processing: null, waiting: null, longestSeconds };
      }),
    ),
  };
}

type TargetsPageState = PageState & TargetsState;

/** The status page's list of targets. It warns about each one that is down, or whose stale caches would go unnoticed. */
export const targetsSection: Section<TargetsPageState> = {
  place: "narrow",
  render: renderTargets,
  lists: (page) => ({ targets: () => renderTargets(page) }),
  // The cache section reports a stale cache.
  unknowns: (state) =>
    unmeasured(state)
      .filter(({ status }) => status !== "stale")
      .map(unmeasuredSummary),
  counters(state) {
    const down = state.targets.filter(({ up }) => up === false).length;
    const note = `of ${state.targets.length}${down > 0 ? `, ${down} down` : ""}`;
    return [["targets", "Targets not measured", unmeasured(state).length, "warning", note]];
  },
};

/** The color of each status, worst first. Only a target whose caches are all measured, and not stale, is ok. */
const TONES = {
  down: "warning",
  "not measured": "warning",
  stale: "warning",
  "partly measured": "warning",
  "not scraped yet": "warning",
  standby: "calm",
  up: "ok",
} as const satisfies Record<string, Tone>;

interface TargetRow {
  readonly target: PageTarget;
  readonly status: keyof typeof TONES;
  readonly text: string;
}

function targetRows({ targets, caches }: TargetsPageState): readonly TargetRow[] {
  const order = Object.keys(TONES);
  const cachesOf = ({ name }: PageTarget): PageState["caches"] =>
    caches.filter(({ target, own, isServer }) => target === name && !own && !isServer);
  return targets
    .map((target) => targetRow(target, cachesOf(target), targets))
    .toSorted((a, b) => order.indexOf(a.status) - order.indexOf(b.status));
}

function targetRow(target: PageTarget, caches: PageState["caches"], targets: readonly PageTarget[]): TargetRow {
  const { up, message, remedy, leader } = target;
  const problem = [message, remedy].flatMap((text) => (text ? sentence(text) : [])).join(" ");
  if (up === null) return { target, status: "not scraped yet", text: problem || "Its first scrape has not finished." };
  if (!up) return { target, status: "down", text: problem };
  if (leader === false && caches.every(({ state }) => state === "stopped")) return standbyRow(target, targets);
  if (caches.some(({ state }) => state !== "unknown")) return measuredRow(target, caches);
  const reason = caches.find((cache) => cache.message)?.message ?? "the lag is not known for any of its caches yet";
  return { target, status: "not measured", text: problem || sentence(reason) };
}

function standbyRow(target: PageTarget, targets: readonly PageTarget[]): TargetRow {
  const leader = leaderOf(target, targets);
  if (leader) return { target, status: "standby", text: `Its leader is ${leader.name}.` };
  const text = "It is a standby, and its leader is not a target. Add one target per replica.";
  return { target, status: "not measured", text };
}

function measuredRow(target: PageTarget, caches: PageState["caches"]): TargetRow {
  const stale = staleCaches(caches).length;
  const unknown = caches.filter(({ state, isUnmeasurable }) => state === "unknown" && !isUnmeasurable);
  const facts = [
    pluralize(caches.length, "cache"),
    stale > 0 && `${stale} stale`,
    unknown.length > 0 && `${unknown.length} unknown`,
    caches.some(({ isUnmeasurable }) => isUnmeasurable) && "no lag for Secrets",
    target.leader && "leader",
  ];
  const text = facts.filter(Boolean).join(", ");
  if (stale > 0) return { target, status: "stale", text };
  const [first] = unknown;
  if (!first) return { target, status: "up", text };
  const reason = sentence(`the lag of ${first.resource} is unknown${first.message ? `: ${first.message}` : ""}`);
  return { target, status: "partly measured", text: `${text}. ${reason}` };
}

function unmeasured(state: TargetsPageState): readonly TargetRow[] {
  const measurable = state.caches.filter(({ isUnmeasurable }) => !isUnmeasurable);
  return targetRows(state).filter(({ target }) => !isMeasured(target, state.targets, measurable));
}

function unmeasuredSummary({ target: { name }, status, text }: TargetRow): Summary {
  if (status === "down") {
    return { tone: "warning", headline: `Target ${name} is down`, why: text, next: runbook("StalewatchTargetDown") };
  }
  return {
    tone: "warning",
    headline: `Stalewatch cannot determine whether ${status === "partly measured" ? "some" : "the"} caches of ${name} are stale`,
    why: text,
  };
}

function renderTargets(page: Page<TargetsPageState>): Content {
  const items = targetRows(page.state)
    .filter(({ target, status, text }) => matches(page, target.name, status, text))
    .map(({ target: { name, lastSuccessAt }, status, text }) => {
      const tone = TONES[status];
      const duration = status === "down" && lastSuccessAt && html` for ${age(lastSuccessAt, page.now)}`;
      return html`<li>${icon(tone, tone)}<b>${name}</b><span class="nowrap ${tone === "ok" ? "soft" : tone}">${status}${duration}</span>
      <span class="under">${text}</span></li>`;
    });
  const empty = "There are no targets. Add a controller with --target to see its cache lag.";
  return section(
    page,
    { id: "targets", title: "Targets", note: "Other processes and their caches", empty },
    items.length > 0 && html`<ul class="notes">${items}</ul>`,
  );
}
