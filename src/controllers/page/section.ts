import {
  age,
  type Summary,
  badge,
  command,
  type Content,
  folded,
  html,
  type Html,
  matches,
  type Page,
  type PageState,
  pluralize,
  type Problem,
  type Section,
  section,
  spacedDuration,
  type Tone,
  UNKNOWN,
} from "../../library/status/page/index.ts";
import { logLines, WHY_NO_LOG } from "../../cluster/findings/page/index.ts";
import type { ControllersState, PageController } from "../page-state.ts";
import { controllerHeadline } from "./headline.ts";
import { matchesController, objectLabel } from "./search.ts";
import { quoteOfLog, ruledOutLines, isStopped, joinStopped } from "./stopped.ts";

type ControllersPage = Page<PageState & ControllersState>;
type PageWaitingObject = PageController["waitingObjects"][number];

const ID = "controllers";
const SHOWN_TYPES = 3;
/**
 * The most `ok` controllers to show unfolded, because more would push the other sections off the screen. While there is
 * a problem, they are all folded.
 */
const SHOWN_OK = 8;

/**
 * The status page's Controllers section: a headline for each problem, a counter, and a table in which the healthy
 * controllers are folded away.
 */
export const controllersSection: Section<ControllersPage["state"]> = {
  place: "wide",
  render: renderControllers,
  lists: (page) => ({ [ID]: () => renderControllers(page) }),
  problems: ({ controllers }) => problemsOf(controllers.listed.filter(({ hasProblem }) => hasProblem)),
  unknowns({ controllers: { gap } }) {
    if (!gap) return [];
    const more = gap.count > 1 ? `, and ${pluralize(gap.count - 1, "other part")} can't be checked either` : "";
    const why = `${gap.message.charAt(0).toUpperCase()}${gap.message.slice(1)}${more}.`;
    return [{ tone: "warning", headline: "Stalewatch cannot determine whether all controllers are working", why }];
  },
  counters({ controllers: { listed } }) {
    const stopped = listed.filter(({ hasProblem, finding }) => hasProblem && finding?.check !== "write-loop");
    const unknown = listed.filter(({ status }) => status === "unknown").length;
    const critical = stopped.filter(({ status }) => status === "critical").length;
    const looping = listed.filter(({ hasProblem }) => hasProblem).length - stopped.length;
    const counts = Object.entries({ critical, "in a write loop": looping, unknown }).filter(([, count]) => count > 0);
    const note = [`of ${listed.length}`, ...counts.map(([text, count]) => `${count} ${text}`)].join(", ");
    return [[ID, "Stopped controllers", stopped.length, critical > 0 ? "critical" : "warning", note]];
  },
  notes({ controllers: { listed, notes, isServerLate }, outage }) {
    const names = listed.filter(({ status }) => status === "unknown").map(({ name }) => name);
    const advice = isServerLate
      ? "The API server's watch cache is behind etcd, or has only just caught up."
      : "Run stalewatch doctor.";
    const unknown = `Stalewatch cannot check ${pluralize(names.length, "controller")}: ${names.join(", ")}. ${advice}`;
    return [...(names.length > 0 && !outage ? [unknown] : []), ...notes];
  },
};

/** A broken controller harms more than one Job, so its summary comes first, unless it only sums up the findings of Jobs. */
export const brokenControllersSection: Section<ControllersPage["state"]> = {
  problems: ({ controllers }) => problemsOf(controllers.listed.filter(isBroken)),
};

function isBroken({ hasProblem, finding }: PageController): boolean {
  return hasProblem && finding?.check === "no-answer" && (finding.causedBy?.kind ?? "Lease") === "Lease";
}

function chooseTone({ status, hasProblem }: PageController): Tone {
  if (status === "ok") return status;
  if (hasProblem && status === "critical") return status;
  return hasProblem || status === "unknown" ? "warning" : "calm";
}

/** A program that has stopped is one problem, however many controllers it runs. */
function problemsOf(controllers: readonly PageController[]): readonly Problem[] {
  const groups = Map.groupBy(controllers, (one) =>
    isStopped(one) ? `program/${one.program}` : `controller/${one.name}`,
  );
  return Array.from(groups, ([id, same]) => ({
    ...summaryOf(same[0] as PageController),
    id,
    list: ID,
    matches: (page) => same.some((controller) => matchesController(page, controller)),
  }));
}

function summaryOf(controller: PageController): Summary {
  const { name, why, finding, resources, waiting } = controller;
  const link = waiting > 0 || controller.loops.length > 0 ? "Objects and next steps" : "Evidence and next steps";
  return {
    tone: chooseTone(controller),
    headline: controllerHeadline(controller),
    why,
    quote: excerptOf(controller.log),
    next: finding?.next[0],
    since: finding?.since ?? null,
    more: () =>
      html`<a href="?show=${ID}">${link}</a><span class="soft">${typesOf(resources) || name}, check ${finding?.check}</span>`,
  };
}

/** Returns the log excerpt as a block. A single line doesn't need one, because it's already quoted in a sentence. */
function excerptOf(log: PageController["log"]): Content {
  return log?.excerpt !== undefined && log.excerpt.length > 1 && logLines(log.excerpt);
}

/** Shortens the list, because one program may reconcile a hundred types. */
function typesOf(resources: readonly string[]): string {
  const more = resources.length - SHOWN_TYPES;
  return more > 1 ? `${resources.slice(0, SHOWN_TYPES).join(", ")} and ${more} more` : resources.join(", ");
}

function renderControllers(page: ControllersPage, shown?: Summary): Content {
  const all = page.state.controllers.listed.filter((controller) => matchesController(page, controller));
  const foldable = page.view.show || page.view.q ? [] : all.filter(({ observations }) => !observations);
  const idle = foldable.filter(({ status }) => status === "idle");
  const working = foldable.filter(({ status }) => status === "ok");
  const ok = shown?.tone === "ok" && working.length <= SHOWN_OK ? [] : working;
  const others = joinStopped(all.filter((controller) => !idle.includes(controller) && !ok.includes(controller)));
  const summary = `${pluralize(idle.length, "idle controller")}, with nothing to do`;
  const coverage = renderCoverage(page);
  return section(
    page,
    {
      id: ID,
      title: "Controllers",
      note: "Whether they are responding to changes, worst first",
      empty: "None found yet.",
    },
    (all.length > 0 || coverage) && [
      others.length > 0 && controllerTable(page, others),
      ok.length > 0 &&
        folded("ok-controllers", `${pluralize(ok.length, "controller")} known to respond`, controllerTable(page, ok)),
      idle.length > 0 && folded("idle-controllers", summary, controllerTable(page, idle)),
      coverage,
    ],
  );
}

/** Renders the checked and unchecked types. A search unfolds those that match, to show why a type has no row. */
function renderCoverage(page: ControllersPage): Content {
  const { summary, lists } = page.state.controllers.coverage;
  const shown = lists.flatMap(({ title, meaning, entries }) => {
    const items = entries
      .filter(([name, text]) => matches(page, name, text, ...text.split(", ").map((one) => `${one}.${name}`)))
      .map(([name, text]) => html`<li><b>${name}</b>: ${text}</li>`);
    if (items.length === 0) return [];
    return html`<div class="next"><p>${title}${meaning && html` <span class="soft">(${meaning})</span>`}</p><ul class="after">${items}</ul></div>`;
  });
  return shown.length > 0 && (page.view.q ? shown : folded("checked-types", summary, shown));
}

function controllerTable(page: ControllersPage, controllers: readonly PageController[]): Html {
  const rows = controllers.map((controller) => {
    const { name, status, why, resources, waiting, waitingObjects, usuallySeconds: usual, finding } = controller;
    const [oldest] = waitingObjects;
    return html`<tr><td><b>${name}</b> ${badge(chooseTone(controller), finding?.silencedUntil ? "silenced" : status)}<span class="under">${typesOf(resources)}</span></td>
      <td class="num" data-label="Waiting">${status === "unknown" && waiting === 0 ? UNKNOWN : waiting}</td>
      <td class="num ${!oldest && "nil"}" data-label="Oldest">${oldest && age(oldest.since, page.now)}</td>
      <td class="num" data-label="Usual response">${usual === null ? UNKNOWN : spacedDuration(usual)}</td></tr>
      ${why && html`<tr class="tell"><td colspan="4">${why}${details(page, controller)}</td></tr>`}`;
  });
  const columns = ["Waiting", "Oldest", "Usual response"].map((name) => html`<th scope="col" class="num">${name}</th>`);
  return html`<table class="table"><thead><tr><th scope="col">Controller</th>${columns}</tr></thead><tbody>${rows}</tbody></table>`;
}

const REASONS: Readonly<Record<PageWaitingObject["reason"], string>> = {
  ChangeNotAcknowledged: "its change has been waiting",
  NeverReconciled: "its creation has been waiting",
  DeletionWaiting: "its deletion has been waiting",
  RunOverdue: "its run has been overdue",
  RequestNotHandled: "its request has been waiting",
  WorkOverdue: "it has made no progress",
  StatusOutdated: "its status has been outdated",
};

/**
 * Renders a controller's objects, next steps and evidence. Alerts link to the list of controllers, so a problem's
 * details start out unfolded there.
 */
function details(page: ControllersPage, controller: PageController): Content {
  const { now, view } = page;
  const { name, waiting, waitingObjects, loops, finding, evidence, hasProblem, log, noLog } = controller;
  const items = [
    ...waitingObjects.map(
      (object) =>
        html`<li>${objectLabel(object)}: ${REASONS[object.reason]} for ${age(object.since, now)} (${sinceSourceText(object)})${object.detail && `: ${object.detail}`}</li>`,
    ),
    ...loops.map(
      (loop) =>
        html`<li>${objectLabel(loop)}: rewritten by ${loop.managers.join(" and ") || UNKNOWN} for ${age(loop.since, now)}</li>`,
    ),
  ];
  if (items.length === 0 && !finding) return false;
  const unlisted = waiting - waitingObjects.length;
  const said = noLog ? `No log: ${WHY_NO_LOG[noLog]}.` : quoteOfLog(controller);
  const content = html`${said && html`<p class="after">${said}</p>`}${excerptOf(log)}${finding?.next.map((step) => html`<div class="next"><p>${step.text}</p>${command(page, step.command)}</div>`)}
    ${items.length > 0 && html`<ul class="after">${items}</ul>`}${unlisted > 0 && html`<p class="after">And ${unlisted} more. Run <code>stalewatch controllers -o json</code> to list them.</p>`}
    ${ruledOutLines(finding).map((line) => html`<p class="soft">${line}</p>`)}
    ${evidence.length > 0 && html`<div class="next"><p>Evidence</p><ul class="after">${evidence.map((line) => html`<li>${line}</li>`)}</ul></div>`}`;
  if ((view.show === ID && hasProblem) || view.q) return content;
  const id = `controller-${encodeURIComponent(name.toWellFormed())}`;
  const what = items.length > 0 ? "Objects" : "Evidence";
  return folded(id, finding ? `${what} and next steps` : what, content);
}

function sinceSourceText({ sinceSource }: PageWaitingObject): string {
  if (sinceSource === "watch") return "seen by Stalewatch";
  const isLowerBound = sinceSource === "first seen" || sinceSource === "observed";
  return isLowerBound ? "at least this long, counting from when Stalewatch first saw it" : `from ${sinceSource}`;
}
