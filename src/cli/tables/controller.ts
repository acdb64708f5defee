// Prints `stalewatch controllers NAME`. A name can select several controllers, such as all of one operator's. They then
// get a table first, and those that are ok or idle are only described if they have observations.
import { oneLine } from "../../library/base/index.ts";
import { type ControllersReport, type ControllerView, withShownName } from "../../controllers/index.ts";
import { joinStopped } from "../../controllers/page/index.ts";
import { inNamespaces, type Listing, type ListingView } from "../listing.ts";
import { formatAgo, indented, renderRows, renderTable, titled, widthsOf } from "../output.ts";
import type { Terminal } from "../terminal.ts";
import { notRead } from "../unread.ts";
import { controllersListing, logOf, objectLines, paintStatus, remarksOf, statusOf } from "./controllers.ts";
import { duration } from "./controller-texts.ts";
import { renderFailingObjects, summarizeFailing } from "./failing-objects.ts";
import { stepLines } from "./job.ts";

/** How many waiting objects, and how many write loops, are listed for each controller. */
const SHOWN = 20;

/** Describes the controllers that a name has selected, like `kubectl describe`, and the selected types that have none. */
export function controllerListing(
  report: ControllersReport,
  name: string,
  view: ListingView,
  terminal: Pick<Terminal, "color">,
): Listing {
  const { checked, unchecked, unread } = report;
  const controllers = report.controllers.map(withShownName);
  const where = inNamespaces(view.namespaces);
  const withRow = new Set(controllers.flatMap(({ resources }) => resources));
  const gaps = [
    ...checked.filter((type) => !withRow.has(type)).map((type) => `No ${type} found${where} that need a controller.`),
    ...unchecked.map(
      ({ type, reason, message }) => `Not ${reason === "no-convention" ? "fully " : ""}checked: ${type}: ${message}.`,
    ),
    ...(unread.length > 0 ? [notRead(unread).trimStart()] : []),
  ].map(oneLine);
  const states = controllers.map((one) => oneLine(`Controller ${one.name}: ${statusOf(one)}.`));
  const failing = summarizeFailing(report);
  const summary = `${[...states, ...(failing ? [`${failing}.`] : []), ...gaps].join(" ") || `${oneLine(name)} not found${where}.`}\n`;
  const listing = controllersListing(report, view, terminal);
  const page = (): string => {
    // The table says enough about the controllers that are fine.
    const isOne = controllers.length <= 1;
    const table = isOne
      ? []
      : [
          renderTable(
            listing.header,
            listing.rows.map(({ cells }) => cells),
            listing.paint,
          ),
        ];
    const notable = controllers.filter(
      ({ status, observations }) => isOne || observations || (status !== "ok" && status !== "idle"),
    );
    const described = joinStopped(notable).map((one) =>
      describe(one, controllers.includes(one), Date.parse(report.at), terminal),
    );
    return (
      [
        ...table,
        ...described,
        ...renderFailingObjects(report, SHOWN),
        ...(gaps.length > 0 ? [`${gaps.join("\n")}\n`] : []),
      ].join("\n") || summary
    );
  };
  const version = JSON.stringify([
    gaps,
    report.failingGroups,
    controllers.map(({ evidence, waiting }) => [evidence, waiting]),
  ]);
  return { ...listing, summary, version, page };
}

/**
 * Describes one controller. `isSingle` is false for an entry that `joinStopped` made from several. Its counts and times
 * are only those of the first, so they're left out.
 */
function describe(
  controller: ControllerView,
  isSingle: boolean,
  now: number,
  terminal: Pick<Terminal, "color">,
): string {
  const {
    name,
    program,
    why,
    resources,
    objects,
    waiting,
    lastAnswerAt,
    response,
    finding,
    evidence,
    observations = [],
  } = controller;
  const ago = (time: string): string => `${time} (${formatAgo(time, now)})`;
  const counts = `${objects.total} total, ${waiting} waiting, ${objects.failing} failing, ${objects.paused} paused`;
  const isCounted = resources.length > 0 && (controller.status !== "unknown" || objects.total > 0);
  const fields = Object.entries({
    "Name:": name,
    "Program:": program,
    "Status:": statusOf(controller),
    "Why:": why,
    "Check:": finding && `${finding.check} (${finding.reason})`,
    "Cause:": finding?.cause,
    "Since:": finding?.since && ago(finding.since),
    "Types:": resources.join(", "),
    ...(isSingle && {
      "Objects:": isCounted && counts,
      "Last answer:": lastAnswerAt && ago(lastAnswerAt),
      "Usually:": response && `responds in ${duration(response.usuallySeconds)}`,
      "Ready in:": controller.readiness?.map((one) => `${duration(one.usuallySeconds)} (${one.kind})`).join(", "),
    }),
  }).flatMap(([label, value]) => (value ? [[label, value]] : []));
  const header = ["", "STATUS"];
  const widths = widthsOf(fields);
  const blocks = [
    fields
      .map((row) =>
        renderRows([row], { widths, ...(row[0] === "Status:" && { header, paint: paintStatus(terminal) }) }),
      )
      .join(""),
    titled("Evidence", [...observations.filter((one) => !why.endsWith(one)), ...evidence, ...remarksOf(controller)]),
    indented(objectLines(controller, SHOWN), ""),
    titled("Next", stepLines(finding?.next ?? [])),
  ];
  return blocks.filter(Boolean).join("\n") + logOf(controller);
}
