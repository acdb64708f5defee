// A real Prometheus with an hour of modelled series, and with what the rules make of them.
import { RemoteWriter } from "../../../../bench/fleet/remote-write.ts";
import type { FleetSeries } from "../../../../bench/fleet/series.ts";
import type { RuleFile } from "../../../../src/alerting/index.ts";
import type { Series } from "../../../../tools/grafana/dashboard.ts";
import { Prometheus } from "../../../real/harness/prometheus.ts";
import { type ModelledProgram, seriesOfProgram } from "./modelled-programs.ts";

type Rule = RuleFile["groups"][number]["rules"][number];

const MINUTES = 70;
const OFFSETS = Array.from({ length: MINUTES + 1 }, (_, minute) => 60 * (minute - MINUTES));

/** Returns a Prometheus whose history ends at `end`, in seconds. */
export async function startHistory(
  programs: readonly ModelledProgram[],
  rules: RuleFile,
  end: number,
  others: readonly FleetSeries[] = [],
): Promise<Prometheus> {
  const args = ["--web.enable-remote-write-receiver", "--storage.tsdb.min-block-duration=24h"];
  const prometheus = await Prometheus.start({ args, config: { scrape_configs: [] } });
  const writer = new RemoteWriter(prometheus.url, end, OFFSETS);
  for (const program of programs) await writer.write(seriesOfProgram(program, end));
  await writer.write(others);
  for (const rule of rules.groups.flatMap((group) => group.rules)) {
    const body = new URLSearchParams({
      query: rule.expr,
      start: String(end - 60 * MINUTES),
      end: String(end),
      step: "60",
    });
    const response = await fetch(`${prometheus.url}/api/v1/query_range`, { method: "POST", body });
    const { data, error } = (await response.json()) as { data?: { result: Series[] }; error?: string };
    if (!data) throw new Error(`${rule.record ?? rule.alert}: ${error}`);
    await writer.write(data.result.flatMap((series) => resultsOf(rule, series, end)));
  }
  return prometheus;
}

/** Each rule is evaluated for the whole history at once, so it doesn't see its own results, and `keep_firing_for` has no effect. */
function resultsOf(rule: Rule, { metric, values = [] }: Series, end: number): FleetSeries[] {
  const byOffset = new Map(values.map(([time, value]) => [time - end, Number(value)]));
  if (rule.record) return [{ labels: { ...metric, __name__: rule.record }, at: (now) => byOffset.get(now) }];
  const waitSeconds = 60 * Number.parseInt(rule.for ?? "0", 10);
  const stateAt = (now: number): string | undefined => {
    if (!byOffset.has(now)) return undefined;
    const held = OFFSETS.filter((offset) => offset >= now - waitSeconds && offset <= now);
    return held.every((offset) => byOffset.has(offset)) ? "firing" : "pending";
  };
  return ["pending", "firing"].map((alertstate) => ({
    labels: { ...rule.labels, ...metric, __name__: "ALERTS", alertname: rule.alert ?? "", alertstate },
    at: (now) => (stateAt(now) === alertstate ? 1 : undefined),
  }));
}
