import {
  age,
  type Answer,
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
  type Section,
  section,
  spacedDuration,
  type Tone,
  UNKNOWN,
} from "../../../runtime/status/page/index.ts";
import type { ControllersState, PageController } from "../page-state.ts";

type ControllersPage = Page<PageState & ControllersState>;
type WaitingObject = PageController["waitingObjects"][number];

const ID = "controllers";

export const controllersSection: Section<ControllersPage["state"]> = {
  place: "wide",
  render: renderControllers,
  lists: (page) => ({ [ID]: () => renderControllers(page) }),
  answers: ({ controllers }) => controllers.listed.filter(({ hasProblem }) => hasProblem).map(answerFor),
  notes({ controllers: { listed, notes }, caches, outage }) {
    const names = listed.filter(({ status }) => status === "unknown").map(({ name }) => name);
    const isServerBehind = caches.some(({ isServer, state }) => isServer && state !== "fresh");
    const advice = isServerBehind ? "The API server's watch cache is behind etcd." : "Run stalewatch doctor.";
    const unknown = `Stalewatch cannot check ${pluralize(names.length, "controller")}: ${names.join(", ")}. ${advice}`;
    return [...(names.length > 0 && !outage ? [unknown] : []), ...notes];
  },
};

function toneOf({ status, hasProblem }: PageController): Tone {
  if (status === "ok") return status;
  if (hasProblem && status === "critical") return status;
  return hasProblem || status === "unknown" ? "warning" : "calm";
}

function answerFor(controller: PageController): Answer {
  const { name, why, finding, resources } = controller;
  const isLoop = finding?.check === "write-loop";
  return {
    tone: toneOf(controller),
    headline: isLoop
      ? `Objects of controller ${name} are rewritten in a loop`
      : `Controller ${name} leaves objects waiting`,
    why,
    next: finding?.next[0],
    since: finding?.since ?? null,
    more: () =>
      html`<a href="?show=${ID}">Objects and next steps</a><span class="soft">${resources.join(", ")}, check ${finding?.check}</span>`,
  };
}

function renderControllers(page: ControllersPage): Content {
  const all = page.state.controllers.listed.filter(({ name, program, status, why, resources, ...lists }) => {
    const objects = [...lists.waitingObjects, ...lists.loops].map(nameOf);
    return matches(page, name, program, status, why, ...resources, ...objects);
  });
  const idle = page.view.show || page.view.q ? [] : all.filter(({ status }) => status === "idle");
  const others = all.filter((controller) => !idle.includes(controller));
  const summary = `${pluralize(idle.length, "idle controller")}, with nothing to answer`;
  return section(
    page,
    { id: ID, title: "Controllers", note: "Whether they answer changes, worst first", empty: "None is known yet." },
    all.length > 0 && [
      others.length > 0 && table(page, others),
      idle.length > 0 && folded("idle-controllers", summary, table(page, idle)),
    ],
  );
}

function table(page: ControllersPage, controllers: readonly PageController[]): Html {
  const rows = controllers.map((controller) => {
    const { name, status, why, resources, waiting, waitingObjects, usuallySeconds: usual, finding } = controller;
    const [oldest] = waitingObjects;
    return html`<tr><td><b>${name}</b> ${badge(toneOf(controller), finding?.silencedUntil ? "silenced" : status)}<span class="under">${resources.join(", ")}</span></td>
      <td class="num" data-label="Waiting">${status === "unknown" && waiting === 0 ? UNKNOWN : waiting}</td>
      <td class="num ${!oldest && "nil"}" data-label="Oldest">${oldest && age(oldest.since, page.now)}</td>
      <td class="num" data-label="Usual response">${usual === null ? UNKNOWN : spacedDuration(usual)}</td></tr>
      ${why && html`<tr class="tell"><td colspan="4">${why}${details(page, controller)}</td></tr>`}`;
  });
  const columns = ["Waiting", "Oldest", "Usual response"].map((name) => html`<th scope="col" class="num">${name}</th>`);
  return html`<table class="table"><thead><tr><th scope="col">Controller</th>${columns}</tr></thead><tbody>${rows}</tbody></table>`;
}

const REASONS: Readonly<Record<WaitingObject["reason"], string>> = {
  ChangeNotAcknowledged: "its change has waited",
  NeverReconciled: "its creation has waited",
  DeletionWaiting: "its deletion has waited",
  RunOverdue: "its run has been overdue",
  RequestNotHandled: "its request has waited",
  WorkOverdue: "it has made no progress",
};

/** The link of an alert leads to the list of controllers, so problems are not folded there. */
function details({ now, view }: ControllersPage, controller: PageController): Content {
  const { name, waiting, waitingObjects, loops, finding, hasProblem } = controller;
  const items = [
    ...waitingObjects.map(
      (object) =>
        html`<li>${nameOf(object)}: ${REASONS[object.reason]} for ${age(object.since, now)} (${sourceOf(object)})</li>`,
    ),
    ...loops.map(
      (loop) =>
        html`<li>${nameOf(loop)}: rewritten by ${loop.managers.join(" and ") || UNKNOWN} for ${age(loop.since, now)}</li>`,
    ),
  ];
  if (items.length === 0 && !finding) return false;
  const unlisted = waiting - waitingObjects.length;
  const content = html`${finding?.next.map((step) => html`<div class="next"><p>${step.text}</p>${command(step.command)}</div>`)}
    <ul class="after">${items}</ul>${unlisted > 0 && html`<p class="after">And ${unlisted} more. Run <code>stalewatch controllers -o json</code> to list them.</p>`}`;
  if (view.show === ID && hasProblem) return content;
  const id = `controller-${encodeURIComponent(name.toWellFormed())}`;
  return folded(id, finding ? "Objects and next steps" : "Objects", content);
}

function nameOf({ kind, namespace, name }: Pick<WaitingObject, "kind" | "namespace" | "name">): string {
  return `${kind} ${namespace && `${namespace}/`}${name}`;
}

function sourceOf({ sinceSource }: WaitingObject): string {
  if (sinceSource === "watch") return "seen by Stalewatch";
  const isLowerBound = sinceSource === "first seen" || sinceSource === "observed";
  return isLowerBound ? "at least: since Stalewatch first saw it" : `from ${sinceSource}`;
}
