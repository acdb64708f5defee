// Prints the list of `stalewatch controllers`: a table, the details of each finding, and a one-line summary.
//
// In a cluster with 60 controllers, two broken ones would get lost, so a long table leaves out the healthy rows unless
// the user asks for -o wide. The summary never says that all is well if something unreadable may hide a problem.
import { duration, nextLines } from "./controller-texts.ts";
import { renderFailingObjects, summarizeFailing } from "./failing-objects.ts";
import { aligned } from "./job.ts";
import { excerptLines, renderLog } from "./log.ts";
import { oneLine, pluralize, conclusionOf } from "../../library/base/index.ts";
import {
  type ControllersReport,
  type ControllerView,
  quoteOfLog,
  ruledOutLines,
  hasProblem,
  type TypeCoverage,
  typeCoverage,
  withShownName,
} from "../../controllers/index.ts";
import { controllersEvidence } from "../../reports/index.ts";
import { inNamespaces, type Listing, type ListingView, noMatch } from "../listing.ts";
import { colored, indented, type Paint, renderTable } from "../output.ts";
import type { Style, Terminal } from "../terminal.ts";
import { mayHideFindings, notRead } from "../unread.ts";

type WaitingObject = ControllerView["waitingObjects"][number];

const HEADER = ["CONTROLLER", "STATUS", "WAITING", "OLDEST", "USUALLY", "WHY"];
const COLORS: Readonly<Record<string, Style>> = { critical: "red", warning: "yellow", unknown: "yellow" };
/** How many waiting objects, and how many write loops, are listed for each controller. */
const SHOWN = 5;
/** A longer table leaves out the idle controllers, and then those that are ok. */
const SHORT_TABLE = 15;
/** The width at which a list of type names wraps. */
const NAMES_WIDTH = 80;
/** Comes before an all-clear, which would otherwise seem to cover every operator. */
const UNLISTED = "Operators without a custom type or a profile aren't listed.\n";

/** The page has a row per controller, the details of each finding, and a summary. */
export function controllersListing(
  report: ControllersReport,
  { namespaces, isWide, isForScripts }: ListingView,
  terminal: Pick<Terminal, "color">,
): Listing {
  const { outage } = report;
  const controllers = isForScripts ? report.controllers : report.controllers.map(withShownName);
  const header = isWide ? HEADER.toSpliced(-1, 0, "OBJECTS", "LAST ANSWER", "PROGRAM", "RESOURCES") : HEADER;
  const cellsOf = (controller: ControllerView): readonly string[] =>
    rowOf(controller, isForScripts).toSpliced(-1, 0, ...(isWide ? wideCellsOf(controller, Date.parse(report.at)) : []));
  const rows = controllers.map((one) => ({ key: one.name, name: one.name, cells: cellsOf(one) }));
  const paint = paintStatus(terminal);
  const summary = renderSummary(report, namespaces, isWide);
  const page = (): string => {
    // An outage makes all controllers unknown for the same reason, so the summary only counts them.
    const known = controllers.filter(({ status }) => !outage || status !== "unknown");
    const shown = isWide ? known : shortened(known);
    const cells = shown.map(cellsOf);
    const omitted = known.filter((controller) => !shown.includes(controller));
    const statuses = [...new Set(omitted.map(statusOf))].join(" or ");
    const more = `and ${omitted.length} more that ${omitted.length === 1 ? "is" : "are"} ${statuses}: use -o wide\n`;
    const isCalm = known.length > 0 && !controllers.some(hasProblem) && !summarizeFailing(report);
    return [
      ...(cells.length > 0 ? [renderTable(header, cells, paint) + (omitted.length > 0 ? more : "")] : []),
      ...renderDetails(controllers.filter((one) => !isAboutListedObjects(one, report))),
      ...renderFailingObjects(report, SHOWN),
      ...(isWide ? typeCoverage(report).lists.map(renderTypes) : []),
      isCalm ? UNLISTED + summary : summary,
    ].join("\n");
  };
  const unwatchedColumns = ["WAITING", "OLDEST", "USUALLY", "OBJECTS", "LAST ANSWER"];
  return { header, rows, paint, unwatchedColumns, gone: "gone", summary, page };
}

export function paintStatus(terminal: Pick<Terminal, "color">): Paint {
  return colored(terminal, "STATUS", COLORS);
}

/** Drops idle rows, and then ok rows, while the table is too long. A row with observations always stays. */
function shortened(controllers: readonly ControllerView[]): readonly ControllerView[] {
  return ["idle", "ok"].reduce(
    (rest, calm) =>
      rest.length > SHORT_TABLE ? rest.filter(({ status, observations }) => status !== calm || observations) : rest,
    controllers,
  );
}

function wideCellsOf({ objects, lastAnswerAt, program, resources }: ControllerView, now: number): readonly string[] {
  const seconds = lastAnswerAt === null ? undefined : Math.max(0, Math.floor((now - Date.parse(lastAnswerAt)) / 1_000));
  return [
    String(objects.total),
    seconds === undefined ? "unknown" : duration(seconds),
    program,
    resources.join(",") || "none",
  ];
}

function rowOf(controller: ControllerView, isForScripts: boolean = false): readonly string[] {
  const { name, status, waiting, waitingObjects, response, readiness: [slowest] = [], why } = controller;
  const ready = slowest && !isForScripts && `ready in ${duration(slowest.usuallySeconds)}`;
  const ages = waitingObjects.flatMap(({ ageSeconds }) => ageSeconds ?? []);
  const oldest = ages.length > 0 ? duration(Math.max(...ages)) : "unknown";
  return [
    name,
    statusOf(controller),
    status === "unknown" && waiting === 0 ? "" : String(waiting),
    waiting > 0 ? oldest : "",
    [response && duration(response.usuallySeconds), ready].filter(Boolean).join(", "),
    why,
  ];
}

export function statusOf({ status, finding }: ControllerView): string {
  return finding?.silencedUntil === undefined ? status : "silenced";
}

/** Whether a row only has a remark about objects that have a paragraph of their own. */
function isAboutListedObjects({ name, finding }: ControllerView, { failingObjects }: ControllersReport): boolean {
  return finding?.severity === "info" && !finding.cause && failingObjects.some(({ controller }) => controller === name);
}

/** Controllers of one program share their details if these are the same, as when it has stopped. */
function renderDetails(controllers: readonly ControllerView[]): readonly string[] {
  const bodies = controllers.flatMap((controller) => {
    const { name, program, finding, loops } = controller;
    if (finding === null && loops.length === 0) return [];
    const lines = [...objectLines(controller, SHOWN), ...remarksOf(controller), ...nextLines(finding?.next ?? [])];
    return lines.length > 0 ? { name, program, body: indented(lines, "  ") + logOf(controller) } : [];
  });
  return [...Map.groupBy(bodies, ({ program }) => program)].flatMap(([program, own]) =>
    Array.from(
      Map.groupBy(own, ({ body }) => body),
      ([body, same]) => {
        const names = same.map(({ name }) => name).join(", ");
        return `${oneLine(program === names ? names : `${names} (${program})`)}:\n${body}`;
      },
    ),
  );
}

export function logOf({ workload, log }: ControllerView): string {
  return workload && log ? renderLog({ object: workload, log }) : "";
}

export function remarksOf(controller: ControllerView): readonly string[] {
  const { finding, log } = controller;
  const quote = quoteOfLog(controller);
  const { causedBy, silencedUntil } = finding ?? {};
  return [
    ...(quote === undefined ? [] : [quote]),
    ...(log?.lines || (log?.excerpt?.length ?? 0) <= 1 ? [] : excerptLines(log)),
    ...ruledOutLines(finding),
    ...(causedBy ? [`Caused by ${causedBy.check} of ${nameOf(causedBy)}.`] : []),
    ...(silencedUntil === undefined ? [] : [`Silenced until ${silencedUntil}.`]),
  ];
}

/** The tables of the objects that wait, and of those that are rewritten. */
export function objectLines({ waiting, waitingObjects, loops }: ControllerView, limit: number): readonly string[] {
  const shown = waitingObjects.slice(0, limit);
  const waits = shown.map((object) => [
    nameOf(object),
    object.reason,
    ageOf(object),
    sourceOf(object),
    object.detail ?? "",
  ]);
  const detail = shown.some((object) => object.detail) ? "DETAIL" : "";
  const rewrites = loops.slice(0, limit).map((loop) => {
    const { reason, ageSeconds, writesPerSecond, managers } = loop;
    return [
      nameOf(loop),
      reason,
      `>=${duration(ageSeconds)}`,
      String(writesPerSecond),
      managers.join(", ") || "unknown",
    ];
  });
  return [
    ...listOf(["WAITING", "REASON", "AGE", "AGE FROM", detail], waits, waiting),
    ...listOf(["REWRITTEN", "REASON", "AGE", "WRITES/S", "MANAGERS"], rewrites, loops.length),
  ];
}

function listOf(header: readonly string[], rows: readonly (readonly string[])[], total: number): readonly string[] {
  if (rows.length === 0) return [];
  const more = total > rows.length ? [`and ${total - rows.length} more: use -o json`] : [];
  return [...renderTable(header, rows).trimEnd().split("\n"), ...more];
}

function nameOf({ kind, namespace, name }: Pick<WaitingObject, "kind" | "namespace" | "name">): string {
  return `${kind} ${namespace ? `${namespace}/` : ""}${name}`;
}

/** Formats an age that may only be known as a range or a lower bound, such as "5m-7m" or ">=5m". */
function ageOf({ ageSeconds, ageUpperBoundSeconds }: WaitingObject): string {
  if (ageSeconds === null) return "unknown";
  if (ageUpperBoundSeconds === null) return `>=${duration(ageSeconds)}`;
  return [...new Set([ageSeconds, ageUpperBoundSeconds].map(duration))].join("-");
}

function sourceOf({ ageSeconds, sinceSource }: WaitingObject): string {
  return ageSeconds === null ? "" : sinceSource;
}

function renderTypes({ title, meaning, entries }: TypeCoverage["lists"][number]): string {
  const rows = entries.flatMap(([name, text]) => wrapped(text).map((line, index) => [index === 0 ? name : "", line]));
  const lines = aligned(rows, "  ");
  return `${oneLine(meaning ? `${title} (${meaning})` : title)}:\n${lines}`;
}

/** Breaks a text after commas. */
function wrapped(text: string): readonly string[] {
  const lines: string[] = [];
  for (const part of text.split(/(?<=,) /)) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + part.length < NAMES_WIDTH) lines[lines.length - 1] = `${last} ${part}`;
    else lines.push(part);
  }
  return lines;
}

function renderSummary(report: ControllersReport, selected: readonly string[], isWide: boolean): string {
  const { controllers, unread, selector } = report;
  const namespaces = selected.length > 0 ? selected : (report.namespaces ?? []);
  const hint = !isWide && report.unchecked?.length ? " (see -o wide)" : "";
  const covered = ` ${oneLine(typeCoverage(report).summary)}${hint}.${notRead(unread)}\n`;
  if (selector !== undefined && controllers.length === 0 && !report.outage && !mayHideFindings(unread))
    return `${noMatch("objects of a known controller", selector, namespaces)}.${covered}`;
  const counts = Array.from(Map.groupBy(controllers, statusOf), ([status, { length }]) => `${length} ${status}`);
  const tally = counts.length > 0 ? `: ${oneLine(counts.join(", "))}` : "";
  const { caveat } = typeCoverage(report);
  const first = caveat === undefined ? "" : `${caveat} (stalewatch doctor prints the rules to add). `;
  return `${first}${chooseVerdict(report)}${inNamespaces(namespaces)}${tally}.${covered}`;
}

function chooseVerdict(report: ControllersReport): string {
  const { controllers } = report;
  const conclusion = conclusionOf(controllersEvidence(report));
  const { length: problems } = controllers.filter(hasProblem);
  const failing = summarizeFailing(report);
  if (problems > 0) {
    const troubled = `${problems} of ${pluralize(controllers.length, "controller")} ${problems === 1 ? "needs" : "need"} attention`;
    return failing ? `${failing}, and ${troubled}` : troubled;
  }
  if (failing) return `${failing}. Controllers`;
  if (conclusion === "unknown") return "Cannot determine whether all controllers are responding";
  // A namespace may be misspelled.
  if (controllers.every(({ status, objects }) => status === "idle" && objects.total === 0))
    return "No objects of a known controller found";
  return "No controller needs attention";
}
