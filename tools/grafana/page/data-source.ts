// Stands in for Grafana's data source for Prometheus, which is under the AGPL. It asks for no exemplars.
import { createDataFrame, type DataFrame, dateTime, FieldType, rangeUtil, type TimeRange } from "@grafana/data";
import type { Annotation, Panel, Series, Target, View } from "../dashboard.ts";
import { fillQuery } from "./variables.ts";

/** From draw.ts. */
declare function askPrometheus(api: string, form: Record<string, string>): Promise<readonly Series[]>;

/** A time in which an annotation's query has a result, in milliseconds. */
export interface Region {
  readonly from: number;
  readonly to: number;
  readonly color: string;
  readonly filter: Annotation["filter"];
}

export function timeRangeOf(view: View): TimeRange {
  const from = dateTime(view.from * 1_000);
  const to = dateTime(view.to * 1_000);
  return { from, to, raw: { from, to } };
}

/** The width of the panel decides on the step. */
export async function queryPanel(panel: Panel, width: number, view: View): Promise<DataFrame[]> {
  const { targets = [], maxDataPoints = width } = panel;
  const tables = targets.filter(({ format }) => format === "table").length;
  const answers = targets.map(async (target) => {
    const shortest = target.interval || panel.interval || `${view.scrapeSeconds}s`;
    const { intervalMs } = rangeUtil.calculateInterval(timeRangeOf(view), maxDataPoints, shortest);
    const answer = await ask(target, intervalMs / 1_000, view);
    const { refId } = target;
    if (target.format === "table") return [tableOf(answer, refId, tables > 1 ? `Value #${refId}` : "Value")];
    if (answer.length === 0) return [createDataFrame({ refId, fields: [] })];
    return answer.map((series) => frameOf(series, target, intervalMs));
  });
  return (await Promise.all(answers)).flat();
}

export async function queryAnnotation({ expr, step, iconColor, filter }: Annotation, view: View): Promise<Region[]> {
  const stepSeconds = rangeUtil.intervalToSeconds(step || "60s");
  const answer = await ask({ refId: "annotation", expr }, stepSeconds, view);
  return answer.flatMap((series) => {
    const times = pointsOf(series).flatMap(([time, value]) => (Number(value) === 0 ? [] : [time]));
    const starts = times.filter((time) => !times.includes(time - stepSeconds));
    const ends = times.filter((time) => !times.includes(time + stepSeconds));
    return starts.map((start, at) => ({
      from: start * 1_000,
      to: (ends[at] ?? start) * 1_000,
      color: iconColor,
      filter,
    }));
  });
}

function ask({ refId, expr, instant, range, interval }: Target, step: number, view: View): Promise<readonly Series[]> {
  if (instant && range) throw new Error(`the query ${refId} is both instant and a range: choose one`);
  const { from, to } = view;
  // The minimum step of a query replaces the setting of the data source.
  const scrapeSeconds = interval ? rangeUtil.intervalToSeconds(interval) : view.scrapeSeconds;
  const query = fillQuery(expr, view, {
    __interval: `${step}s`,
    __interval_ms: String(step * 1_000),
    __rate_interval: `${Math.max(step + scrapeSeconds, 4 * scrapeSeconds)}s`,
    __range: `${to - from}s`,
    __range_s: String(to - from),
    __range_ms: String((to - from) * 1_000),
  });
  if (instant) return askPrometheus("query", { query, time: String(to) });
  const aligned = (time: number): string => String(Math.floor(time / step) * step);
  return askPrometheus("query_range", { query, start: aligned(from), end: aligned(to), step: String(step) });
}

function tableOf(answer: readonly Series[], refId: string, valueName: string): DataFrame {
  if (answer.length === 0 && valueName === "Value") return createDataFrame({ refId, fields: [] });
  const labels = new Set(answer.flatMap(({ metric }) => Object.keys(metric).toSorted()));
  const rows = answer.flatMap((series) => pointsOf(series).map(([time, value]) => ({ ...series, time, value })));
  const columnOf = (name: string) => {
    const values = rows.map(({ metric }) => metric[name] ?? "");
    const column = { name, config: { filterable: true }, type: FieldType.string, values };
    return name === "le" ? { ...column, type: FieldType.number, values: values.map(numberOf) } : column;
  };
  const fields = [
    { name: "Time", type: FieldType.time, values: rows.map(({ time }) => time * 1_000) },
    ...Array.from(labels, columnOf),
    { name: valueName, type: FieldType.number, values: rows.map(({ value }) => numberOf(value)) },
  ];
  return createDataFrame({ refId, fields });
}

function frameOf(series: Series, target: Target, intervalMs: number): DataFrame {
  const points = pointsOf(series);
  const legend = legendOf(series, target);
  const times = { name: "Time", type: FieldType.time, config: { interval: intervalMs } };
  const values = {
    name: series.metric["__name__"] ?? "Value",
    type: FieldType.number,
    labels: series.metric,
    config: legend === "" ? {} : { displayNameFromDS: legend },
  };
  const fields = [
    { ...times, values: points.map(([time]) => time * 1_000) },
    { ...values, values: points.map(([, value]) => numberOf(value)) },
  ];
  return createDataFrame({ refId: target.refId, fields });
}

/** If it is empty, the library makes a name of the labels. */
function legendOf({ metric }: Series, { legendFormat, expr }: Target): string {
  if (legendFormat && legendFormat !== "__auto") {
    return legendFormat.replaceAll(/\{\{\s*(.+?)\s*\}\}/g, (_, label: string) => metric[label] ?? "");
  }
  if (Object.keys(metric).length === 0) return expr;
  if (legendFormat === "__auto") return "";
  const { __name__: name = "", ...labels } = metric;
  const pairs = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
  return pairs.length === 0 ? name : `${name}{${pairs.join(", ")}}`;
}

function pointsOf({ value, values = [] }: Series): readonly (readonly [number, string])[] {
  return value ? [value] : values;
}

function numberOf(text: string): number {
  return Number(text.replace("Inf", "Infinity"));
}
