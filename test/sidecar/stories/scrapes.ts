import { type Labels, parseLabels, type Series } from "../../alerting/evaluate.ts";

/** The metrics that the rules for Jobs read. One threshold is enough to show that the sidecar runs. */
const SAMPLE =
  /^(stalewatch_(?:stuck_since|finding_alert|installed|finding_undated|check_sidecar|check_threshold(?=.*"job-failed"))\w+)(.*) (\S+)$/gm;

/** Collects one scrape per minute for promtool, whose time starts at 0. */
export class Scrapes {
  readonly #startSeconds: number;
  readonly #series: Map<string, { metric: string; labels: Labels; values: number[] }> = new Map();

  constructor(startMs: number) {
    this.#startSeconds = startMs / 1_000;
  }

  add(body: string, target: Labels, minute: number): void {
    for (const [, metric = "", labels = "", value] of body.matchAll(SAMPLE)) {
      const { values } = this.#series.getOrInsertComputed(JSON.stringify([metric, labels, target]), () => {
        return { metric, labels: { ...parseLabels(labels), ...target }, values: [] as number[] };
      });
      values[minute] = Number(value) - (metric.endsWith("timestamp_seconds") ? this.#startSeconds : 0);
    }
  }

  series(): Series[] {
    return Array.from(this.#series.values(), ({ metric, labels, values }) => {
      const samples = Array.from(
        values,
        (value, minute) => value ?? (values[minute - 1] === undefined ? "_" : "stale"),
      );
      return { metric, labels, value: undefined, samples: `${samples.join(" ")} stale` };
    });
  }
}
