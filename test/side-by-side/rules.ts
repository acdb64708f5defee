import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { parse } from "yaml";
import type { RuleFile } from "../../src/monitor/mixin/index.ts";
import { type FiredAlert, firedAlerts, type Series } from "../monitor/mixin/evaluate.ts";
import { withLabels } from "../monitor/mixin/scenarios.ts";

export interface NamedSeries {
  readonly name: string;
  readonly series: readonly Series[];
}

/** promtool loads at most 10,000 samples per query. */
const BATCH = 60;

const exec = promisify(execFile);

/** Returns what `stalewatch rules` prints in a checkout or a release. */
export async function rulesIn(folder: string, flags: readonly string[]): Promise<RuleFile> {
  const { stdout } = await exec(process.execPath, [join(folder, "bin/stalewatch.js"), "rules", ...flags]);
  return parse(stdout) as RuleFile;
}

/** Evaluates the scenarios as clusters of one Prometheus. Returns a line per alert, with its scenario, minutes and labels. */
export function alertLines(
  file: RuleFile,
  scenarios: readonly NamedSeries[],
  minutes: number,
  clusterLabel: string = "cluster",
): string[] {
  const batches = Map.groupBy(scenarios, (_, index) => Math.floor(index / BATCH));
  return [...batches.values()].flatMap((batch) => {
    const all = batch.flatMap(({ series }, index) => withLabels(series, { [clusterLabel]: `${index}` }));
    return firedAlerts(file, all, minutes).map((alert) => {
      return `${batch[Number(alert.labels[clusterLabel])]?.name ?? "no cluster"}: ${lineOf(alert)}`;
    });
  });
}

/** Returns the lines that only one side has. */
export function changedLines(before: readonly string[], after: readonly string[]): string[] {
  return [
    ...before.filter((line) => !after.includes(line)).map((line) => `lost ${line}`),
    ...after.filter((line) => !before.includes(line)).map((line) => `new ${line}`),
  ];
}

/** Replaces the labels in a line by the name of the alert. */
export function withoutLabels(line: string): string {
  return line.replace(/\{"alertname":"(\w+)".*/, "$1");
}

function lineOf({ labels, from, until, wasInterrupted }: FiredAlert): string {
  // An alert may gain a label. No scenario exports a name, so the program must be the scrape job.
  const { program, ...others } = labels;
  const compared = program === labels["job"] ? others : labels;
  return `from ${from} until ${until}${wasInterrupted ? " with an interruption" : ""} ${JSON.stringify(compared)}`;
}
