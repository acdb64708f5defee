import type { Labels, Series } from "./evaluate.ts";

/** A problem that begins at minute 5 and raises exactly one alert. scenarios.ts derives restarts, gaps and replicas from it. */
export interface RuleCase {
  readonly alert: string;
  /** By a name for variants. Each case also has a series named `sidecar`. */
  readonly series: Readonly<Record<string, Series>>;
  /** When the alert fires, the problem ends, and the alert resolves. */
  readonly minutes: readonly [fires: number, ends: number, resolves: number];
  /** The longest gap in all scrapes that the alert outlasts. Defaults to 8, after which StalewatchDown fires. */
  readonly gapMinutes?: number;
  /** The alert is about one process, so it ends if a new pod replaces that. */
  readonly endsWithPod?: true;
  /** All labels of the alert, and its texts when it begins to fire. */
  readonly labels: Labels;
  readonly summary: string;
  readonly description: string;
  /** Variants that raise no alert, by name. */
  readonly silent: Readonly<Record<string, Changes>>;
  /** Variants that raise this alert only. */
  readonly firing?: Readonly<Record<string, Changes>>;
  /** Variants with all alerts that they raise. */
  readonly others?: Readonly<Record<string, readonly [Changes, ...alerts: string[]]>>;
  /** Variants in which a part of the rule only moves the alert by a minute or two. Other engines may differ by as much. */
  readonly timed?: Readonly<Record<string, readonly [Changes, fires: number, resolves: number]>>;
}

/** Changes or adds series by name. Labels are merged. */
export type Changes = Readonly<Record<string, Partial<Series>>>;

export function series(metric: string, labels: Labels, value: number | undefined, healthy?: number): Series {
  return { metric, labels, value, healthy };
}

/** Shows that the sidecar is scraped. */
export const sidecar: Series = series("stalewatch_check_threshold_seconds", { check: "image-pull" }, 300, 300);

/** The labels of the scrape target of a controller. */
export const OPERATOR: Labels = { namespace: "ops", job: "operator" };
