import { formatDuration, oneLine, pluralize } from "../../runtime/base/index.ts";
import { type ControllersAnswer, type ControllerView, hasProblem } from "../../monitor/controllers/index.ts";
import { inNamespaces, type Listing, type ListingView, noMatch } from "../listing.ts";
import { colored, renderTable } from "../output.ts";
import type { Style, Terminal } from "../terminal.ts";
import { mayHideFindings, notRead } from "../unread.ts";

type WaitingObject = ControllerView["waitingObjects"][number];

const HEADER = ["CONTROLLER", "STATUS", "WAITING", "OLDEST", "USUALLY", "WHY"];
const COLORS: Readonly<Record<string, Style>> = { critical: "red", warning: "yellow", unknown: "yellow" };
/** Of each list below the table. */
const SHOWN = 5;

/** Something that could not be read may hide a silent controller. */
export function mayHideProblems({ controllers, unread, outage }: ControllersAnswer): boolean {
  return outage !== undefined || mayHideFindings(unread) || controllers.some(({ status }) => status === "unknown");
}

/** Renders a row per controller, the details of each finding, and a summary. `namespaces` are those that the user selected. */
export function renderControllers(
  answer: ControllersAnswer,
  namespaces: readonly string[],
  terminal: Pick<Terminal, "color">,
): string {
  return controllersListing(answer, { namespaces, isWide: false }, terminal).page();
}

export function controllersListing(
  answer: ControllersAnswer,
  { namespaces, isWide }: ListingView,
  terminal: Pick<Terminal, "color">,
): Listing {
  const { controllers, outage } = answer;
  const header = isWide ? HEADER.toSpliced(-1, 0, "OBJECTS", "LAST ANSWER", "PROGRAM", "RESOURCES") : HEADER;
  const rows = controllers.map((controller) => ({
    key: controller.name,
    name: controller.name,
    cells: rowOf(controller).toSpliced(-1, 0, ...(isWide ? wideCellsOf(controller, Date.parse(answer.at)) : [])),
  }));
  const paint = colored(terminal, "STATUS", COLORS);
  const summary = renderSummary(answer, namespaces);
  const page = (): string => {
    // An outage makes all controllers unknown for the same reason, so the summary only counts them.
    const shown = rows.filter((_, index) => !outage || controllers[index]?.status !== "unknown");
    const table = renderTable(
      header,
      shown.map(({ cells }) => cells),
      paint,
    );
    const details = controllers.filter(({ finding, loops }) => finding !== null || loops.length > 0).map(renderDetails);
    return [...(shown.length > 0 ? [table] : []), ...details, summary].join("\n");
  };
  const unwatchedColumns = ["WAITING", "OLDEST", "USUALLY", "OBJECTS", "LAST ANSWER"];
  return { header, rows, paint, unwatchedColumns, gone: "gone", summary, page };
}

function wideCellsOf({ objects, lastAnswerAt, program, resources }: ControllerView, now: number): readonly string[] {
  const seconds = lastAnswerAt === null ? undefined : Math.max(0, Math.floor((now - Date.parse(lastAnswerAt)) / 1_000));
  return [String(objects.total), seconds === undefined ? "unknown" : duration(seconds), program, resources.join(",")];
}

function rowOf(controller: ControllerView): readonly string[] {
  const { name, status, waiting, waitingObjects, response, why } = controller;
  const ages = waitingObjects.flatMap(({ ageSeconds }) => ageSeconds ?? []);
  const oldest = ages.length > 0 ? duration(Math.max(...ages)) : "unknown";
  return [
    name,
    statusOf(controller),
    status === "unknown" && waiting === 0 ? "" : String(waiting),
    waiting > 0 ? oldest : "",
    response ? duration(response.usuallySeconds) : "",
    why,
  ];
}

function statusOf({ status, finding }: ControllerView): string {
  return finding?.silencedUntil === undefined ? status : "silenced";
}

function renderDetails({ name, program, waiting, waitingObjects, loops, finding }: ControllerView): string {
  const waits = waitingObjects
    .slice(0, SHOWN)
    .map((object) => [nameOf(object), object.reason, ageOf(object), sourceOf(object)]);
  const rewrites = loops.slice(0, SHOWN).map((loop) => {
    const { reason, ageSeconds, writesPerSecond, managers } = loop;
    return [
      nameOf(loop),
      reason,
      `>=${duration(ageSeconds)}`,
      String(writesPerSecond),
      managers.join(", ") || "unknown",
    ];
  });
  const { causedBy, silencedUntil, next = [] } = finding ?? {};
  const lines = [
    ...listOf(["WAITING", "REASON", "AGE", "AGE FROM"], waits, waiting),
    ...listOf(["REWRITTEN", "REASON", "AGE", "WRITES/S", "MANAGERS"], rewrites, loops.length),
    ...(causedBy ? [oneLine(`Caused by ${causedBy.check} of ${nameOf(causedBy)}.`)] : []),
    ...(silencedUntil === undefined ? [] : [oneLine(`Silenced until ${silencedUntil}.`)]),
    ...next.flatMap(({ text, command }) => [
      `Next: ${oneLine(text)}`,
      ...(command === undefined ? [] : [`  ${oneLine(command)}`]),
    ]),
  ];
  const title = oneLine(program === name ? name : `${name} (${program})`);
  return `${title}:\n${lines.map((line) => `  ${line}\n`).join("")}`;
}

function listOf(header: readonly string[], rows: readonly (readonly string[])[], total: number): readonly string[] {
  if (rows.length === 0) return [];
  const more = total > rows.length ? [`and ${total - rows.length} more: use -o json`] : [];
  return [...renderTable(header, rows).trimEnd().split("\n"), ...more];
}

function nameOf({ kind, namespace, name }: Pick<WaitingObject, "kind" | "namespace" | "name">): string {
  return `${kind} ${namespace ? `${namespace}/` : ""}${name}`;
}

function ageOf({ ageSeconds, ageUpperBoundSeconds }: WaitingObject): string {
  if (ageSeconds === null) return "unknown";
  if (ageUpperBoundSeconds === null) return `>=${duration(ageSeconds)}`;
  return [...new Set([ageSeconds, ageUpperBoundSeconds].map(duration))].join("-");
}

function sourceOf({ ageSeconds, sinceSource }: WaitingObject): string {
  return ageSeconds === null ? "" : sinceSource;
}

function duration(seconds: number): string {
  if (seconds >= 1) return formatDuration(seconds * 1_000);
  return seconds > 0 && seconds < 0.1 ? "<0.1s" : `${Number(seconds.toFixed(1))}s`;
}

function renderSummary(answer: ControllersAnswer, selected: readonly string[]): string {
  const { controllers, unread, selector } = answer;
  const namespaces = selected.length > 0 ? selected : (answer.namespaces ?? []);
  if (selector !== undefined && controllers.length === 0 && !mayHideProblems(answer))
    return `${noMatch("objects of a known controller", selector, namespaces)}.${notRead(unread)}\n`;
  const counts = Array.from(Map.groupBy(controllers, statusOf), ([status, { length }]) => `${length} ${status}`);
  const tally = counts.length > 0 ? `: ${oneLine(counts.join(", "))}` : "";
  return `${verdictOf(answer)}${inNamespaces(namespaces)}${tally}.${notRead(unread)}\n`;
}

function verdictOf(answer: ControllersAnswer): string {
  const { controllers } = answer;
  const { length: problems } = controllers.filter(hasProblem);
  if (problems > 0)
    return `${problems} of ${pluralize(controllers.length, "controller")} ${problems === 1 ? "needs" : "need"} attention`;
  if (mayHideProblems(answer)) return "Cannot determine whether all controllers answer";
  // A namespace may be misspelled.
  if (controllers.every(({ status, objects }) => status === "idle" && objects.total === 0))
    return "No objects of a known controller found";
  return "No controller needs attention";
}
