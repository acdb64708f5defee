// Measures what a reader sees in a drawn panel.
import { type DataFrame, FieldType, getFieldDisplayName } from "@grafana/data";
import type { Reading } from "../dashboard.ts";
import { type PlacedPanel, shareOfScreen } from "../layout.ts";

const TEXTS = "h2, [role=columnheader], [role=gridcell], [data-stat], [data-note]";
const TABLE_ROWS = "[role=row]:has([role=gridcell])";
const LEGEND_ROWS = "tbody tr, ul li";
/** Layout is in fractions of pixels. */
const TOLERANCE = 1;

export function readPanel(element: HTMLElement, { panel, box }: PlacedPanel, frames: DataFrame[]): Reading {
  const all = (selector: string): HTMLElement[] => Array.from(element.querySelectorAll<HTMLElement>(selector));
  const edges = element.getBoundingClientRect();
  const isTable = panel.type === "table";
  const rows = all(isTable ? TABLE_ROWS : LEGEND_ROWS);
  const beyondEdge = all("[role=columnheader]").filter(
    (heading) => heading.getBoundingClientRect().right > edges.right + TOLERANCE,
  );
  const otherFrames = isTable ? frames.slice(1).filter((frame) => frame.length > 0) : [];
  return {
    title: panel.title ?? "",
    type: panel.type,
    text: element.innerText,
    isEmpty: panel.type !== "text" && !frames.some(hasValue),
    shareOfScreen: shareOfScreen(box),
    cutTexts: [...new Set(all(TEXTS).filter(isCut).map(textOf))],
    hiddenColumns: [...beyondEdge.map(textOf), ...otherFrames.flatMap(namesOf)],
    legends: panel.type === "timeseries" ? frames.flatMap(namesOf) : [],
    visibleLegends: isTable ? [] : rows.map((row) => visibleNameOf(row, element)),
    rows: rows.length,
    rowsInView: rows.filter((row) => bottomOf(row) <= edges.bottom + TOLERANCE).length,
    links: [...new Set(all("a[href]").map((link) => link.getAttribute("href") ?? ""))],
  };
}

function hasValue({ fields }: DataFrame): boolean {
  const isValue = (value: unknown): boolean => value !== null && value !== undefined && !Number.isNaN(value);
  return fields.some(({ type, values }) => type !== FieldType.time && values.some(isValue));
}

function namesOf(frame: DataFrame): string[] {
  return frame.fields.filter(({ type }) => type !== FieldType.time).map((field) => getFieldDisplayName(field, frame));
}

/** The row of a table has no box of its own. */
function bottomOf(row: HTMLElement): number {
  return (row.firstElementChild ?? row).getBoundingClientRect().bottom;
}

function textOf(element: HTMLElement): string {
  return element.innerText.trim().replaceAll(/\s+/g, " ");
}

/** A legend in a table ends in an ellipsis, and one in a list runs past the edge of its panel. */
function visibleNameOf(entry: HTMLElement, panel: HTMLElement): string {
  const name = document.createTreeWalker(entry, NodeFilter.SHOW_TEXT).nextNode();
  if (!name) return "";
  let edge = panel.getBoundingClientRect().right;
  for (let box = name.parentElement; box && box !== panel; box = box.parentElement) {
    if (getComputedStyle(box).overflowX !== "visible") edge = Math.min(edge, box.getBoundingClientRect().right);
  }
  const range = document.createRange();
  range.selectNodeContents(name);
  const whole = range.toString();
  while (range.endOffset > 0 && range.getBoundingClientRect().right > edge + TOLERANCE) {
    range.setEnd(name, range.endOffset - 1);
  }
  const visible = range.toString().trim();
  return visible.replaceAll(/\s+/g, " ") + (visible === whole.trim() ? "" : "…");
}

/** Whether a text reaches beyond the element, or ends in an ellipsis. */
function isCut(element: HTMLElement): boolean {
  const edges = element.getBoundingClientRect();
  const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (texts.nextNode()) {
    range.selectNodeContents(texts.currentNode);
    const text = range.getBoundingClientRect();
    // The box of a font is higher than its letters.
    const slack = parseFloat(getComputedStyle(texts.currentNode.parentElement ?? element).fontSize) / 4;
    const isTooHigh = text.top < edges.top - slack || text.bottom > edges.bottom + slack;
    const isTooWide = text.left < edges.left - TOLERANCE || text.right > edges.right + TOLERANCE;
    if (text.width > 0 && (isTooHigh || isTooWide)) return true;
  }
  return hasEllipsis(element);
}

function hasEllipsis(element: HTMLElement): boolean {
  return [element, ...element.querySelectorAll("*")].some(
    (part) => part.scrollWidth > part.clientWidth && getComputedStyle(part).overflowX !== "visible",
  );
}
