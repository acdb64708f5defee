// Draws the dashboards of the installed package for six setups, with tools/grafana. SCREENSHOTS names a folder for the pictures of the
// docs, and DRAWINGS one for the first screens of all setups.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import type { Dashboard, Panel } from "../../../tools/grafana/dashboard.ts";
import { type Drawing, type DrawOptions, Easel } from "../../../tools/grafana/draw.ts";
import { emptyShareOf, flawsOf } from "../../../tools/grafana/flaws.ts";
import {
  clusterTools,
  describeReal,
  eventually,
  packedProduct,
  pause,
  Prometheus,
  requireTool,
} from "../../real/harness/index.ts";
import { startCrowd, STUCK_JOBS } from "./dashboards/crowd.ts";
import { startControlPlane, startFaults, startHealthy } from "./dashboards/setups.ts";
import { schemaErrorsOf, typeErrorsOfPage } from "./dashboards/types.ts";

const DASHBOARDS = ["controllers", "jobs", "sync-period"] as const;
type Name = (typeof DASHBOARDS)[number];

/** The dashboards that apply to each setup. Only the sidecar knows Jobs. */
const SETUPS = {
  faults: DASHBOARDS,
  healthy: DASHBOARDS,
  crowd: DASHBOARDS,
  go: ["controllers", "sync-period"],
  typescript: ["controllers", "sync-period"],
  "kube-controller-manager": ["controllers", "sync-period"],
} as const satisfies Record<string, readonly Name[]>;
type Setup = keyof typeof SETUPS;

/** A graph has one point per minute, and a rate needs four of them to settle. */
const MINUTES = 8;
const SCRAPE_SECONDS = 15;
const MOSTLY = 0.5;
const PATIENCE = { timeoutMs: 600_000, everyMs: 5_000 };

function installed(path: string): string {
  return readFileSync(join(packedProduct().project, "node_modules/stalewatch", path), "utf8");
}

function dashboardOf(name: Name): Dashboard {
  return JSON.parse(installed(`dashboards/stalewatch-${name}.json`)) as Dashboard;
}

function keep(variable: string, file: string, { png }: Drawing): void {
  const folder = process.env[variable];
  if (folder !== undefined) writeFileSync(join(folder, file), png);
}

/** A dashboard with one panel, whose query returns one series with these labels. */
function sample(type: string, labels: Readonly<Record<string, string>>, more: Partial<Panel> = {}): Dashboard {
  const expr = Object.entries(labels).reduce(
    (inner, [label, value]) => `label_replace(${inner}, "${label}", "${value}", "", "")`,
    "vector(1)",
  );
  const target = type === "table" ? { instant: true, format: "table" } : { legendFormat: "{{a}} {{b}}" };
  const options = type === "table" ? {} : { legend: { showLegend: true, displayMode: "list", calcs: [] } };
  const gridPos = { x: 0, y: 0, w: 12, h: 8 };
  const panel = { type, title: "Sample", gridPos, options, targets: [{ refId: "A", expr, ...target }], ...more };
  return { uid: "sample", title: "Sample", panels: [panel] };
}

function twoLines(legendOf: (name: string) => string): Dashboard {
  const targets = ["A", "B"].map((refId) => ({ refId, expr: "vector(1)", legendFormat: legendOf(refId) }));
  return sample("timeseries", {}, { targets });
}

function tableOfWidth(width: number): Dashboard {
  return sample("table", { a: "x" }, { fieldConfig: { defaults: { custom: { width } } } });
}

function pagedTable(enablePagination: boolean): Dashboard {
  return sample("table", {}, { options: { enablePagination } });
}

/** A graph that fills the first screen. */
function graphOf(expr: string): Dashboard {
  return sample("timeseries", {}, { gridPos: { x: 0, y: 0, w: 24, h: 17 }, targets: [{ refId: "A", expr }] });
}

describeReal("the types of Grafana", ["grafana-data"], () => {
  test("fit the page that draws the dashboards", () => {
    expect(typeErrorsOfPage()).toBe("");
  });

  test("accept the dashboards", () => {
    expect(schemaErrorsOf(DASHBOARDS.map(dashboardOf))).toBe("");
  });

  test("refuse a wrong value and an unknown option", () => {
    const fieldConfig = { defaults: { custom: { drawStyle: "curve" }, colour: "red" }, overrides: [] };
    const errors = schemaErrorsOf([sample("timeseries", {}, { fieldConfig })]);
    expect(errors).toContain('"curve"');
    expect(errors).toContain('"colour"');
  });
});

describeReal("drawn dashboards", [...clusterTools, "prometheus", "fleet-operator", "chromium", "grafana-data"], () => {
  const stack = new AsyncDisposableStack();
  const servers = new Map<Setup, Prometheus>();
  let easel: Easel;
  let to: number;

  async function watch(setup: Setup, rulesFile: string, jobs: readonly object[]): Promise<void> {
    const every = `${SCRAPE_SECONDS}s`;
    const global = { scrape_interval: every, scrape_timeout: every, evaluation_interval: "30s" };
    const rules = parse(installed(`alerts/${rulesFile}.rules.yaml`)) as object;
    servers.set(setup, stack.use(await Prometheus.start({ rules, config: { global, scrape_configs: jobs } })));
  }

  function draw(dashboard: Dashboard, setup: Setup, more: Partial<DrawOptions> = {}): Promise<Drawing> {
    const prometheus = servers.get(setup)?.url ?? "";
    return easel.draw(dashboard, { prometheus, to, minutes: MINUTES, ...more });
  }

  async function endOfCleanMinute(): Promise<number | undefined> {
    const end = Math.floor(Date.now() / 1_000) - SCRAPE_SECONDS;
    const failed = `min_over_time(up[1m] @ ${end}) == 0`;
    const answers = await Promise.all(Array.from(servers.values(), (server) => server.query(failed)));
    return answers.flat().length === 0 ? end : undefined;
  }

  async function sumInCrowd(selector: string): Promise<number> {
    const answer = await servers.get("crowd")?.query(`sum(${selector} @ ${to})`);
    return Number(answer?.[0]?.value[1]);
  }

  async function jobsOfCrowd(namespace: string): Promise<string> {
    const { readings } = await draw(dashboardOf("jobs"), "crowd", { choices: { namespace: [namespace] } });
    return readings.map(({ text }) => text).join("\n");
  }

  async function flawsIn(dashboard: Dashboard): Promise<string[]> {
    return flawsOf((await draw(dashboard, "healthy")).readings);
  }

  // The setups end before the first drawing, so that Chromium cannot make their caches lag.
  beforeAll(async () => {
    easel = stack.use(await Easel.open({ chromium: requireTool("chromium"), libraries: requireTool("grafana-data") }));
    await using running = new AsyncDisposableStack();
    // It has its own control plane, because the suites of this folder share none.
    const { go, manager } = await startControlPlane(running);
    const crowd = await startCrowd(running);
    const { sidecar, programs } = await startHealthy(running);
    const faults = await startFaults(running);
    await Promise.all([
      watch("faults", "stalewatch", faults),
      watch("healthy", "stalewatch", [...sidecar, ...programs]),
      watch("crowd", "stalewatch", crowd),
      watch("go", "controller", go),
      watch("typescript", "controller", programs),
      watch("kube-controller-manager", "controller", manager),
    ]);
    await pause((MINUTES * 60 + 2 * SCRAPE_SECONDS) * 1_000);
    // A busy machine makes scrapes time out, and the dashboards would show that instead of the setups.
    to = await eventually("all scrapes of a minute have succeeded", endOfCleanMinute, PATIENCE);
  }, 1_800_000);
  afterAll(() => stack.disposeAsync());

  describe.each(Object.keys(SETUPS) as Setup[])("%s", (setup) => {
    test.each(DASHBOARDS)("%s is readable, and filled if it applies", async (name) => {
      const firstScreen = await draw(dashboardOf(name), setup);
      keep("DRAWINGS", `${setup}-${name}.png`, firstScreen);
      const { readings } = await draw(dashboardOf(name), setup, { isUnfolded: true });
      // These names fit no narrow graph next to their values. The legends must still differ in what is visible.
      const hasLongNames = setup === "crowd" || setup === "kube-controller-manager";
      const flaws = flawsOf(readings).filter((flaw) => !hasLongNames || !flaw.includes("cuts the legend"));
      expect.soft(flaws).toEqual([]);
      const applies = SETUPS[setup].some((other) => other === name);
      if (name === "controllers") expect(emptyShareOf(firstScreen.readings)).toBeLessThanOrEqual(1 / 3);
      expect(emptyShareOf(firstScreen.readings) > MOSTLY, "the first screen is mostly empty").toBe(!applies);
    });
  });

  test.each(SETUPS.go)("%s names the program, and neither its scrape job nor the API server", async (name) => {
    const { readings } = await draw(dashboardOf(name), "go");
    const shown = readings.flatMap(({ text, legends }) => [text, ...legends]).join("\n");
    expect(shown).toContain("fleet");
    expect(shown).not.toMatch(/apiserver|metrics-service/);
  });

  test("the crowd has its size", async () => {
    expect(await sumInCrowd("stalewatch_stuck_objects")).toBe(STUCK_JOBS);
    expect(await sumInCrowd('stalewatch_sync_period_seconds{job!="stalewatch"}')).toBe(30 * 60);
  });

  test("a variable selects what a dashboard shows", async () => {
    expect(await jobsOfCrowd("ml-platform")).toContain("ml-platform");
    expect(await jobsOfCrowd("billing")).not.toContain("ml-platform");
  });

  test.each(DASHBOARDS)("%s shows the faults of the demo, as in the screenshots", async (name) => {
    const drawing = await draw(dashboardOf(name), "faults");
    const named = { controllers: "billing", jobs: "export", "sync-period": "orders" }[name];
    expect(drawing.readings.find(({ type }) => type === "table")?.text).toContain(named);
    if (name === "jobs") keep("SCREENSHOTS", "dashboard-jobs.png", drawing);
  });

  describe("the checks notice", () => {
    const SENTENCE = "This reason is much longer than its column";

    test("a cut cell", async () => {
      const wrapped = { fieldConfig: { defaults: { custom: { wrapText: true } } } };
      expect(await flawsIn(sample("table", { a: SENTENCE }))).toEqual([`Sample: cuts "${SENTENCE}"`]);
      expect(await flawsIn(sample("table", { a: SENTENCE }, wrapped))).toEqual([]);
    });

    test("a hidden column", async () => {
      expect(await flawsIn(tableOfWidth(200))).toEqual(['Sample: hides the column "Value"']);
      // Digits differ in width, and this fits any time.
      expect(await flawsIn(tableOfWidth(170))).toEqual([]);
    });

    test("a legend that repeats a word", async () => {
      const repeats = ['Sample: repeats a word in "orders orders"'];
      expect(await flawsIn(sample("timeseries", { a: "orders", b: "orders" }))).toEqual(repeats);
      expect(await flawsIn(sample("timeseries", { a: "orders", b: "orders-eu" }))).toEqual([]);
    });

    test.each(["list", "table"])("a cut legend in a %s", async (displayMode) => {
      const options = { legend: { showLegend: true, displayMode, calcs: [] } };
      const cut = [expect.stringMatching(/^Sample: cuts the legend "jobs x+…"$/)];
      expect(await flawsIn(sample("timeseries", { a: "jobs", b: "x".repeat(150) }, { options }))).toEqual(cut);
      expect(await flawsIn(sample("timeseries", { a: "jobs", b: "x".repeat(40) }, { options }))).toEqual([]);
    });

    test("legends that differ only in what is cut", async () => {
      const alike = expect.stringContaining("several legends that read");
      expect(await flawsIn(twoLines((name) => "x".repeat(150) + name))).toContainEqual(alike);
      expect(await flawsIn(twoLines((name) => name + "x".repeat(150)))).not.toContainEqual(alike);
    });

    test("an empty first screen", async () => {
      expect(emptyShareOf((await draw(graphOf("vector(1) > 1"), "healthy")).readings)).toBe(1);
      expect(emptyShareOf((await draw(graphOf("vector(1) > 0"), "healthy")).readings)).toBeCloseTo(0);
    });

    test("an option that is not drawn", async () => {
      await expect(flawsIn(pagedTable(true))).rejects.toThrow("Sample: options.enablePagination=true");
      expect(await flawsIn(pagedTable(false))).toEqual([]);
    });
  });
});
