// The parts of a dashboard's JSON that the tool reads, and what it passes to and from the page.

export interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly panels: readonly Panel[];
  readonly templating?: { readonly list: readonly Variable[] };
  readonly annotations?: { readonly list: readonly Annotation[] };
}

export interface Variable {
  readonly name: string;
  readonly type: string;
  readonly label?: string;
  /** The value of a constant. */
  readonly query?: unknown;
  readonly hide?: number;
  readonly multi?: boolean;
  readonly includeAll?: boolean;
  readonly allValue?: string;
  readonly current?: { readonly value?: string | readonly string[] };
}

export interface Annotation {
  readonly enable: boolean;
  readonly expr: string;
  readonly iconColor: string;
  readonly step?: string;
  /** The panels that show it. Defaults to all. */
  readonly filter?: { readonly ids: readonly number[] };
}

export interface GridPosition {
  readonly x: number;
  readonly y: number;
  readonly w: number;
  readonly h: number;
}

export interface Panel {
  readonly id?: number;
  readonly type: string;
  readonly title?: string;
  readonly description?: string;
  readonly transparent?: boolean;
  readonly gridPos: GridPosition;
  readonly collapsed?: boolean;
  /** Of a folded row. */
  readonly panels?: readonly Panel[];
  readonly interval?: string;
  readonly maxDataPoints?: number;
  readonly targets?: readonly Target[];
  readonly transformations?: readonly { readonly id: string; readonly options: object }[];
  readonly options?: object;
  readonly fieldConfig?: { readonly defaults: object; readonly overrides?: readonly Override[] };
}

export interface Override {
  readonly matcher: { readonly id: string; readonly options?: unknown };
  readonly properties: readonly { readonly id: string; readonly value?: unknown }[];
}

export interface Target {
  readonly refId: string;
  readonly expr: string;
  readonly instant?: boolean;
  readonly range?: boolean;
  readonly format?: string;
  readonly legendFormat?: string;
  readonly interval?: string;
}

/** What a user has chosen in the drop-down of each variable. */
export type Choices = Readonly<Record<string, readonly string[]>>;

/** One drawing. Times are in seconds since the epoch. */
export interface View {
  readonly dashboard: Dashboard;
  readonly choices: Choices;
  readonly from: number;
  readonly to: number;
  /** The setting "Scrape interval" of Grafana's data source. */
  readonly scrapeSeconds: number;
  readonly isUnfolded: boolean;
}

/** A series in an answer of Prometheus. */
export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly value?: readonly [number, string];
  readonly values?: readonly (readonly [number, string])[];
}

/** What a reader can and cannot see in a panel. */
export interface Reading {
  readonly title: string;
  readonly type: string;
  readonly text: string;
  /** No query has returned a value. */
  readonly isEmpty: boolean;
  /** How much of the first screen below the header it covers, from 0 to 1. */
  readonly shareOfScreen: number;
  /** Cells, headings and the title, if their ends are not visible. */
  readonly cutTexts: readonly string[];
  /** Beyond the edge of the table, or in a frame that it does not show. */
  readonly hiddenColumns: readonly string[];
  readonly legends: readonly string[];
  /** What fits of each entry of the legend. One that is cut ends in "…". */
  readonly visibleLegends: readonly string[];
  /** The rows of a table, or the entries of a legend. */
  readonly rows: number;
  readonly rowsInView: number;
  readonly links: readonly string[];
}
