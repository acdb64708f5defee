// What keeps every dashboard readable on a laptop, and editable.
import { describe, expect, it } from "vitest";
import { alerts } from "../../src/alerting/index.ts";
import { dashboardFiles } from "../../src/dashboards/index.ts";
import { panelsOf, tidied } from "./dashboard-panels.ts";
import { filledIn, parseQuery } from "../alerting/promql.ts";

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly gridPos: { x: number; y: number; w: number; h: number };
  readonly targets: readonly { expr: string }[];
  readonly transformations?: readonly { id: string; options: Readonly<Record<string, unknown>> }[];
  readonly fieldConfig: {
    defaults: { noValue?: string; thresholds?: { steps: readonly { color: string }[] } };
    overrides: readonly { matcher: { options: string }; properties: readonly { id: string; value: unknown }[] }[];
  };
}

type Column = Readonly<Record<string, unknown>> & { readonly heading: string };

/** What a window of 1100×790 has room for. */
const GRID_ROWS = 17;
const PIXELS_PER_GRID_COLUMN = 44.8;

const TABLE = "Problems, worst first";

const STATUS_URL = "https://status.test";
const files = dashboardFiles({ statusUrl: STATUS_URL });

function dashboardIn(json = ""): { panels: Panel[]; templating: { list: { name: string }[] } } {
  return JSON.parse(json) as ReturnType<typeof dashboardIn>;
}

function optionsOf({ transformations = [] }: Panel, id: string): Readonly<Record<string, unknown>> {
  return transformations.find((one) => one.id === id)?.options ?? {};
}

function isSilent({ type, fieldConfig: { defaults } }: Panel): boolean {
  return !(type === "stat" ? /\w/ : /^[A-Z]\S* \S+ \S/).test(defaults.noValue ?? "");
}

function columnsOf(table: Panel): Column[] {
  const headings = new Set(Object.values(optionsOf(table, "organize")["renameByName"] as Record<string, string>));
  return Array.from(headings, (heading) => {
    const { properties = [] } = table.fieldConfig.overrides.find(({ matcher }) => matcher.options === heading) ?? {};
    return { ...Object.fromEntries(properties.map(({ id, value }) => [id, value])), heading };
  }).filter((column: Column) => !column["custom.hidden"]);
}

function isLong({ targets }: Panel): boolean {
  return targets.some(({ expr }) => expr.replaceAll(/\s+/g, " ").length > 1_000);
}

function readsAlerts({ expr }: { expr: string }): boolean {
  return parseQuery(filledIn(expr)).selectors.some(({ metric }) => metric === "ALERTS");
}

describe.each(Object.entries(files))("%s", (_file, json) => {
  const dashboard = dashboardIn(json);
  const panels = panelsOf(dashboard);
  const graphs = panels.filter(({ type }) => type === "timeseries");
  const titlesWhere = (test: (panel: Panel) => boolean): string[] => panels.filter(test).map(({ title }) => title);

  it("fills the first screen of a laptop, and folds all else", () => {
    const open = dashboard.panels.filter(({ type }) => type !== "row");
    expect(dashboard.panels.slice(0, open.length)).toEqual(open);
    expect(Math.max(...open.map(({ gridPos: { y, h } }) => y + h))).toBe(GRID_ROWS);
    expect(open.reduce((cells, { gridPos: { w, h } }) => cells + w * h, 0)).toBe(24 * GRID_ROWS);
    for (const row of dashboard.panels.slice(open.length)) expect(row).toMatchObject({ collapsed: true });
  });

  it("has no query of over 1,000 characters, and none that VictoriaMetrics rejects with ten long cluster names", () => {
    const clusters = Array.from({ length: 10 }, (_, index) => `production-europe-west-1-payments-blue-${index}`);
    const bytesOf = (expr: string): number => Buffer.byteLength(expr.replaceAll("$cluster", `(${clusters.join("|")})`));
    expect(titlesWhere(isLong)).toEqual([]);
    expect(titlesWhere(({ targets }) => targets.some(({ expr }) => bytesOf(expr) > 16_384))).toEqual([]);
  });

  it("has durations, counts per minute, bytes or percentages on the axes, with a soft maximum", () => {
    for (const { fieldConfig } of graphs) {
      const unit = expect.stringMatching(/^(s|suffix:min|suffix:\/min|short|percentunit|bytes)$/);
      expect(fieldConfig.defaults).toMatchObject({ unit, custom: { axisSoftMax: expect.any(Number) } });
    }
  });

  it("limits each query of a graph to ten lines", () => {
    const queries = graphs.flatMap(({ targets }) => targets.map(({ expr }) => expr));
    expect(queries.filter((expr) => !/(top|bottom)k\(10,/.test(expr))).toEqual([]);
  });

  it("reads alerts only to list and count problems and programs", () => {
    expect(titlesWhere(({ targets }) => targets.some(readsAlerts))).toEqual(
      titlesWhere(({ title }) =>
        [TABLE, "Programs with a problem", "Critical", "Programs seen", "Programs"].includes(title),
      ),
    );
  });

  it("has no row whose value is NaN, which VictoriaMetrics drops", () => {
    expect(titlesWhere(({ targets }) => targets.some(({ expr }) => expr.includes("NaN")))).toEqual([]);
  });

  it("says in a sentence what an empty table or graph means", () => {
    expect(titlesWhere(isSilent)).toEqual([]);
  });

  it("shows no stat without data in green", () => {
    expect(titlesWhere(({ fieldConfig }) => fieldConfig.defaults.thresholds?.steps[0]?.color === "green")).toEqual([]);
  });

  it("takes no quantile from the tenfold buckets of work queues", () => {
    expect(titlesWhere(({ targets }) => targets.some(({ expr }) => /workqueue_\w+_bucket/.test(expr)))).toEqual([]);
  });

  describe.each(panels.filter(({ type }) => type === "table"))("the table $title", (table) => {
    const columns = columnsOf(table);

    it("has room for all columns, including that of the cluster", () => {
      // Columns that grow get equal shares, and none gives way to the higher minimum of another.
      const share = Math.max(...columns.map((column) => Number(column["custom.minWidth"] ?? 0)));
      const widths = columns.map((column) => Number(column["custom.width"] ?? share));
      const total = widths.reduce((sum, width) => sum + width);
      expect(total).toBeLessThanOrEqual(table.gridPos.w * PIXELS_PER_GRID_COLUMN - 10);
    });

    it("has headings in words, units, wrapped texts and a color", () => {
      for (const column of columns) {
        expect(column).toMatchObject({
          heading: expect.stringMatching(/^(API|[A-Z])[a-z ]+$/),
          unit: expect.any(String),
        });
        if (column["unit"] === "string") expect(column).toMatchObject({ "custom.wrapText": true });
      }
      expect(JSON.stringify(columns)).toContain('"type":"color-text"');
    });

    it("encodes each cell in its links, which set only variables that exist", () => {
      for (const { url } of columns.flatMap((column) => (column["links"] ?? []) as { url: string }[])) {
        expect(url).not.toMatch(/\$\{__data[^:}]*\}/);
        if (url.startsWith(`${STATUS_URL}/`)) continue;
        const { list } = dashboardIn(files[`${/^\/d\/([\w-]+)\?/.exec(url)?.[1]}.json`]).templating;
        for (const [, name] of url.matchAll(/var-(\w+)=/g))
          expect(list).toContainEqual(expect.objectContaining({ name }));
      }
    });
  });
});

describe("the first screen of Controllers", () => {
  const { panels } = dashboardIn(files["stalewatch-controllers.json"]);

  it("sends at most 21 queries, including that of the annotation", () => {
    const queries = panels
      .filter(({ type }) => type !== "row")
      .flatMap(({ targets }) => targets.filter(({ expr }) => expr !== undefined));
    expect(queries.length + 1).toBeLessThanOrEqual(21);
  });

  it("has words for every alert about a program, and derives no name from a pod's", () => {
    const table = JSON.stringify(panels.find(({ title }) => title === TABLE));
    const others = /Job(Stuck|Failed|Owner)|OldFindings|SeriesDropped/;
    expect(
      alerts.map(({ name }) => name).filter((name) => !others.test(name) && !table.includes(`critical:${name}"`)),
    ).toEqual([]);
    expect(Object.values(files).join("")).not.toContain("aeiouy");
  });

  it.each([
    ["stale_sync_skips_total", "stale_sync_skips_total"],
    ["store_resource_version", "store_resource_version"],
    ["requeues_total", "requeues_total"],
    ["Corrected reads", "stalewatch_corrected_reads_total"],
    ["Cache lag", "stalewatch_cache_missing_write_seconds"],
  ])("has the panel %s, which reads %s", (title, metric) => {
    const [target] = panels.find((panel) => panel.title === title)?.targets ?? [];
    expect(parseQuery(filledIn(target?.expr ?? "")).selectors).toContainEqual(expect.objectContaining({ metric }));
  });

  it.each([
    ["//orders: orders, p99", "orders: p99"],
    ["eu//orders: Tick interval, orders", "eu/orders: Tick interval"],
    ["/orders/orders: jobs cache of orders", "orders/orders: jobs cache"],
    ["/shop/orders: orders queue, ", "shop/orders: queue"],
    ["/shop/orders: orders", "shop/orders"],
    ["//orders: order, jobs", "orders: order, jobs"],
    ["//job-runner: job, , jobs", "job-runner: job, jobs"],
    [": error", "error"],
    ["orders in //orders", "orders"],
    ["orders in /shop/orders", "orders in shop/orders"],
  ])("shows the legend %j as %j", (legend, shown) => {
    expect(tidied(panelsOf({ panels }).find(({ type }) => type === "timeseries") as Panel, legend)).toBe(shown);
  });
});

it("links to the status page only if its address is known", () => {
  expect(Object.values(files).join("")).toContain(`${STATUS_URL}/?finding=`);
  expect(Object.values(dashboardFiles()).join("")).not.toContain("finding=");
});

it.each([
  ['env="prod"', false],
  ['env=~"prod$"', false],
  ['env="$cluster"', true],
  ['env="${cluster}"', true],
])("puts the selector %s into each query only if it uses a variable", (selector, isInline) => {
  const json = dashboardFiles({ selector })["stalewatch-jobs.json"];
  const dashboard = dashboardIn(json);
  expect(panelsOf(dashboard)[0]?.targets[0]?.expr.includes(selector)).toBe(isInline);
  expect(dashboard.templating.list.some(({ name }) => name === "sidecars")).toBe(!isInline);
});
