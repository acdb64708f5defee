// The rules about Jobs read their own results, so the replay of vmalert, which finishes one rule before the next, cannot run them.
// This asks VictoriaMetrics minute by minute instead.
import type { PrometheusRule, RuleFile } from "../../../../src/alerting/index.ts";
import { parseDuration } from "../../../../src/library/base/index.ts";
import { type FiredAlert, type Labels, type Series, valuesOf } from "../../../alerting/evaluate.ts";
import type { Point, VictoriaMetrics } from "../../../real/harness/index.ts";

/** Minute 0 is noon of yesterday. The server drops old samples, and a query at midnight misses the samples of that moment. */
const EPOCH = (Math.floor(Date.now() / 86_400_000) - 0.5) * 86_400;

export function secondsAt(minute: number): number {
  return EPOCH + minute * 60;
}

/** When a rule sees the results of the rules before it: at once in Prometheus, and in the next evaluation in vmalert. */
export type Order = "Prometheus" | "vmalert";

/** Stores the series and the results of the rules, and returns all alerts that fire in the first minutes. */
export async function firedAlerts(
  server: VictoriaMetrics,
  file: RuleFile,
  series: readonly Series[],
  minutes: number,
  order: Order,
): Promise<FiredAlert[]> {
  const firing = new Map<string, number[]>();
  const store = async (points: readonly Point[]): Promise<void> => {
    if (points.length > 0) await server.write(points);
    for (const { labels, atSeconds, value } of points) {
      if (labels["__name__"] !== "ALERTS") continue;
      if (labels["alertstate"] !== "firing" || value !== 1 || !labels["alertname"]?.startsWith("Stalewatch")) continue;
      const key = keyOf({ ...labels, __name__: "", alertstate: "" });
      firing.set(key, [...(firing.get(key) ?? []), (atSeconds - EPOCH) / 60]);
    }
  };
  await store(series.flatMap((one) => pointsOf(one, minutes)));
  const rules = file.groups.flatMap((group) => group.rules);
  const stages = (order === "vmalert" ? [rules] : stagesOf(rules)).map((stage) =>
    stage.map((rule) => evaluatorOf(server, rule)),
  );
  for (let minute = 0; minute <= minutes; minute++) {
    for (const stage of stages) await store((await Promise.all(stage.map((run) => run(secondsAt(minute))))).flat());
  }
  return Array.from(firing, ([key, all]) => {
    const [from, until] = [Math.min(...all), Math.max(...all) + 1];
    return { labels: JSON.parse(key) as Labels, from, until, wasInterrupted: all.length !== until - from };
  });
}

/** Splits the rules wherever one reads a result of those before it. */
function stagesOf(rules: readonly PrometheusRule[]): PrometheusRule[][] {
  const stages: PrometheusRule[][] = [];
  for (const rule of rules) {
    const last = stages.at(-1);
    if (last?.every(({ record, alert = "" }) => !rule.expr.includes(record ?? alert))) last.push(rule);
    else stages.push([rule]);
  }
  return stages;
}

/** Returns a function that evaluates the rule, and returns what vmalert would write. */
function evaluatorOf(server: VictoriaMetrics, rule: PrometheusRule): (atSeconds: number) => Promise<Point[]> {
  let written: readonly Point[] = [];
  let activeSince = new Map<string, number>();
  return async (atSeconds) => {
    const results = await server.query(rule.expr, atSeconds);
    const active = new Map<string, number>();
    const points = results.map(({ metric, value }): Point => {
      if (rule.record)
        return { labels: { ...metric, ...rule.labels, __name__: rule.record }, atSeconds, value: Number(value[1]) };
      const labels = { ...metric, ...labelsOf(rule, metric), __name__: "ALERTS" };
      const since = activeSince.get(keyOf(labels)) ?? atSeconds;
      active.set(keyOf(labels), since);
      const isFiring = (atSeconds - since) * 1_000 >= parseDuration(rule.for ?? "0s");
      return { labels: { ...labels, alertstate: isFiring ? "firing" : "pending" }, atSeconds, value: 1 };
    });
    const keys = new Set(points.map(({ labels }) => keyOf(labels)));
    if (keys.size < points.length) throw new Error(`vmalert rejects the duplicates of ${rule.record ?? rule.alert}`);
    const ended = written.filter(({ labels }) => !keys.has(keyOf(labels)));
    [written, activeSince] = [points, active];
    return [...points, ...ended.map(({ labels }): Point => ({ labels, atSeconds, value: "stale" }))];
  };
}

function labelsOf({ alert = "", labels = {} }: PrometheusRule, metric: Labels): Labels {
  const filled = Object.entries(labels).map(([name, template]) => {
    const text = template
      .replaceAll(/\{\{ with \$labels\.(\w+) \}\}\{\{ \. \}\}(.*?)\{\{ end \}\}/g, (_, label: string, rest: string) => {
        return metric[label] ? metric[label] + rest : "";
      })
      .replaceAll(/\{\{ \$labels\.(\w+) \}\}/g, (_, label: string) => metric[label] ?? "");
    return [name, text] as const;
  });
  return { ...Object.fromEntries(filled), alertname: alert };
}

export function keyOf(labels: Labels): string {
  const present = Object.entries(labels).filter(([, value]) => value !== "");
  return JSON.stringify(Object.fromEntries(present.toSorted(([a], [b]) => a.localeCompare(b))));
}

function pointsOf(series: Series, minutes: number): Point[] {
  const labels = { __name__: series.metric, ...series.labels };
  const offset = /_(?:timestamp|start_time)_seconds$/.test(series.metric) ? EPOCH : 0;
  return valuesOf(series, minutes)
    .split(" ")
    .flatMap((text, minute): Point | [] => {
      if (text === "_") return [];
      return { labels, atSeconds: secondsAt(minute), value: text === "stale" ? text : Number(text) + offset };
    });
}
