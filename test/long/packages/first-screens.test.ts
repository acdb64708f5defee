// Draws the first screen of the Controllers dashboard for modelled setups. DRAWINGS names a folder for the pictures, and
// SCREENSHOTS one for those of the docs.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RemoteWriter } from "../../../bench/fleet/remote-write.ts";
import { ruleFile } from "../../../src/alerting/index.ts";
import { readySeconds } from "../../../src/controllers/metrics.ts";
import { dashboardFiles } from "../../../src/dashboards/index.ts";
import type { Dashboard, Reading } from "../../../tools/grafana/dashboard.ts";
import { Easel } from "../../../tools/grafana/draw.ts";
import { emptyShareOf, flawsOf } from "../../../tools/grafana/flaws.ts";
import { describeReal, requireTool } from "../../real/harness/index.ts";
import { startHistory } from "./dashboards/modelled-history.ts";
import type { Fault, ModelledProgram } from "./dashboards/modelled-programs.ts";
import { PROBLEMS, sidecarSeries, twentyPrograms } from "./dashboards/twenty-programs.ts";

const TABLE = "Problems, worst first";
const ALL_CLEAR = /^No problems All programs seen No alerts/;

const SYNC_PERIOD = JSON.parse(dashboardFiles()["stalewatch-sync-period.json"] ?? "") as Dashboard;
const DASHBOARD = JSON.parse(dashboardFiles()["stalewatch-controllers.json"] ?? "") as Dashboard;

const PLAIN: ModelledProgram = {
  name: "postgres-operator",
  namespace: "databases",
  kind: "controller-runtime",
  controllers: ["cluster", "backup"],
};
const LIBRARY: ModelledProgram = { name: "orders", namespace: "shop", kind: "library", controllers: ["order"] };

const FLUX = ["source", "kustomize", "helm", "notification", "image-reflector", "image-automation"].map(
  (part): ModelledProgram => ({
    ...PLAIN,
    name: `${part}-controller`,
    namespace: "flux-system",
    job: "monitoring/flux-system",
    controllers: [part],
  }),
);

const MANAGER: ModelledProgram = {
  name: "kube-controller-manager",
  namespace: "kube-system",
  job: "kube-controller-manager",
  kind: "client-go",
  controllers: ["deployment", "replicaset", "job", "garbage_collector_attempt_to_delete"],
};

const FAULTS: readonly Fault[] = ["down", "crashing", "no leader", "stalled", "failing", "hung", "backlog", "lagging"];
const KINDS = [
  "database",
  "certificate",
  "bucket",
  "tenant",
  "network",
  "gateway",
  "snapshot",
  "queue",
  "dns",
  "model",
];

const FLEET = Array.from({ length: 200 }, (_, index): ModelledProgram => {
  const kind = KINDS[index % KINDS.length] ?? "";
  return {
    name: `${kind}-operator`,
    namespace: `${kind}-system`,
    cluster: `prod-${Math.floor(index / KINDS.length)}`,
    kind: index % 2 === 1 ? "library" : "controller-runtime",
    controllers: [kind],
    fault: index % 23 === 0 ? FAULTS[index / 23] : undefined,
  };
});

interface Setup {
  readonly name: string;
  readonly programs: readonly ModelledProgram[];
  readonly firstRow: RegExp;
  readonly hasRules?: false;
}

const SETUPS: readonly Setup[] = [
  { name: "plain-healthy", programs: [PLAIN], firstRow: ALL_CLEAR },
  {
    name: "plain-failing",
    programs: [{ ...PLAIN, fault: "failing" }],
    firstRow: /^Failing postgres-operator databases Controller cluster /,
  },
  {
    name: "library-healthy",
    programs: [LIBRARY, PLAIN, ...FLUX.slice(0, 3)],
    firstRow: ALL_CLEAR,
  },
  { name: "flux", programs: FLUX, firstRow: ALL_CLEAR },
  {
    name: "flux-one-dead",
    programs: FLUX.map((program, index) => (index === 0 ? { ...program, fault: "down" } : program)),
    firstRow: /^Down source-controller flux-system Every replica/,
  },
  { name: "client-go", programs: [MANAGER], firstRow: ALL_CLEAR },
  { name: "fleet", programs: FLEET, firstRow: /^prod-0 Down database\S+ database-system/ },
  {
    name: "one-cluster-with-faults",
    programs: FAULTS.map((fault, index) => ({ ...LIBRARY, name: `${KINDS[index]}-operator`, fault })),
    firstRow: /^Down bucket-operator shop/,
  },
  {
    name: "no-rules",
    programs: [PLAIN, { ...LIBRARY, fault: "stalled" }],
    hasRules: false,
    firstRow: /^No rules Stalewatch Load /,
  },
];

/** Grafana leaves out a column for which no query has returned anything. */
const HEADINGS = /^(?:(?:Cluster|Status|Name|Namespace|Cause) )+/;

function textOf(readings: readonly Reading[], title: string): string {
  const text = readings.find((reading) => reading.title === title)?.text ?? "";
  return text.replace(title, "").replaceAll(/\s+/g, " ").trim();
}

describeReal("the first screen of Controllers", ["prometheus", "chromium", "grafana-data"], () => {
  const to = 60 * Math.floor(Date.now() / 60_000);
  let easel: Easel;

  beforeAll(async () => {
    easel = await Easel.open({ chromium: requireTool("chromium"), libraries: requireTool("grafana-data") });
  }, 300_000);
  afterAll(() => easel[Symbol.asyncDispose]());

  async function draw(
    name: string,
    programs: readonly ModelledProgram[],
    hasRules = true,
    dashboard: Dashboard = DASHBOARD,
  ): Promise<readonly Reading[]> {
    const rules = hasRules ? ruleFile({ controllerOnly: true }) : { groups: [] };
    await using prometheus = await startHistory(programs, rules, to);
    const { png, readings } = await easel.draw(dashboard, { prometheus: prometheus.url, to, minutes: 60 });
    const folder = process.env["DRAWINGS"];
    if (folder !== undefined) writeFileSync(join(folder, `${name}.png`), png);
    return readings;
  }

  test.each(SETUPS)("$name", { timeout: 300_000 }, async ({ name, programs, hasRules, firstRow }) => {
    const readings = await draw(name, programs, hasRules);
    // With a cluster's name, a legend is too long for a narrow graph. The legends must still differ in what is visible.
    expect.soft(flawsOf(readings).filter((flaw) => name !== "fleet" || !flaw.includes("cuts the legend"))).toEqual([]);
    // Without a library or the sidecar, the panels about caches have no data.
    expect.soft(emptyShareOf(readings)).toBeLessThanOrEqual(1 / 3);
    expect.soft(textOf(readings, TABLE).replace(HEADINGS, "")).toMatch(firstRow);
  });

  test.each([false, true])(
    "twenty programs, broken: %s, as in the screenshots",
    { timeout: 600_000 },
    async (isBroken) => {
      await using prometheus = await startHistory(
        twentyPrograms(isBroken),
        ruleFile(),
        to,
        sidecarSeries(isBroken, to),
      );
      const view = { prometheus: prometheus.url, to, minutes: 60 };
      const { DRAWINGS: drawings, SCREENSHOTS: screenshots } = process.env;
      const shown: Reading[] = [];
      for (const name of ["controllers", "sync-period", "jobs"]) {
        const dashboard = JSON.parse(dashboardFiles()[`stalewatch-${name}.json`] ?? "") as Dashboard;
        const { png, readings } = await easel.draw(dashboard, view);
        if (drawings) writeFileSync(join(drawings, `twenty-${isBroken ? "broken" : "healthy"}-${name}.png`), png);
        if (screenshots && isBroken && name !== "jobs") writeFileSync(join(screenshots, `dashboard-${name}.png`), png);
        shown.push(...readings);
      }
      expect.soft(flawsOf(shown).filter((flaw) => !flaw.includes("cuts the legend"))).toEqual([]);
      const rows = isBroken ? PROBLEMS : [["All programs seen", "No alerts"]];
      expect(shown.find(({ title }) => title === TABLE)).toMatchObject({ rows: rows.length, rowsInView: rows.length });
      const cells = textOf(shown, TABLE).split(/ (?=Down|Not working|Cache stalled|Queue backlog|Failing)/);
      for (const texts of rows)
        expect
          .soft(
            cells.some((row) => texts.every((text) => row.includes(text))),
            texts[0],
          )
          .toBe(true);
      const counts = ["Programs with a problem", "Critical", "Objects failing", "Programs seen"];
      expect(counts.map((title) => textOf(shown, title))).toEqual(
        isBroken ? ["5", "2", "2", "20"] : ["0", "0", "0", "20"],
      );
    },
  );

  test("links each row to its program, also in a shared scrape job", { timeout: 300_000 }, async () => {
    const programs = FLUX.map((program): ModelledProgram => ({ ...program, fault: "failing" }));
    const links = (await draw("flux-failing", programs)).flatMap((reading) => reading.links);
    const filters = "&var-cluster=&var-namespace=flux-system&var-job=monitoring/flux-system&var-pod=helm-controller-.*";
    expect(links).toContainEqual(expect.stringContaining(filters));
  });

  test("ranks operators without a library on Sync period", { timeout: 300_000 }, async () => {
    const readings = await draw("plain-sync-period", [PLAIN, MANAGER], true, SYNC_PERIOD);
    expect.soft(flawsOf(readings).filter((flaw) => !flaw.includes("cuts the legend"))).toEqual([]);
    expect(textOf(readings, "Controllers")).toMatch(
      /^Program Namespace Controller Busy Wait Reconciles API calls \D+ \d+% /,
    );
  });

  test("lists failing objects, newest first, without runs that have ended", { timeout: 300_000 }, async () => {
    const objects = [
      ["warning", "KubeadmControlPlane", "workload-eu", "RollingUpdateInProgress", 90_000],
      ["critical", "Kustomization", "infrastructure", "ReconciliationFailed", 5_400],
      ["finished", "PipelineRun", "build-x7k2p", "Failed", 400],
    ] as const;
    const common = { cluster: "prod-eu", namespace: "flux-system", controller: "kustomize-controller" };
    await using prometheus = await startHistory([], { groups: [] }, to);
    await new RemoteWriter(prometheus.url, to, [0]).write(
      objects.map(([state, object_kind, name, reason, seconds]) => ({
        labels: {
          __name__: "stalewatch_object_failing_since_timestamp_seconds",
          ...common,
          state,
          object_kind,
          name,
          reason,
        },
        at: () => to - seconds,
      })),
    );
    const { readings } = await easel.draw(DASHBOARD, { prometheus: prometheus.url, to, minutes: 60, isUnfolded: true });
    expect(flawsOf(readings).filter((flaw) => flaw.startsWith("Failing objects"))).toEqual([]);
    expect(textOf(readings, "Failing objects")).toMatch(
      /Controller prod-eu critical .* 1 hour .* warning .* 1 day \S+$/,
    );
  });

  test("shows the time until Ready of each type, beside the programs", { timeout: 300_000 }, async () => {
    const bounds = { Certificate: 60, HelmRelease: 300, Kustomization: 15 };
    const histograms = Object.entries(bounds).flatMap(([object_kind, bound]) =>
      [...readySeconds.buckets, Infinity].map((le) => ({
        labels: {
          __name__: `${readySeconds.name}_bucket`,
          resource: `${object_kind.toLowerCase()}s`,
          object_kind,
          le: le === Infinity ? "+Inf" : `${le}`,
        },
        at: (seconds) => (le >= bound ? 100 + Math.floor(seconds / 300) : 0),
      })),
    );
    await using prometheus = await startHistory([PLAIN, LIBRARY], ruleFile({ controllerOnly: true }), to, histograms);
    const view = { prometheus: prometheus.url, to, minutes: 60, isUnfolded: true };
    const { png, readings } = await easel.draw(DASHBOARD, view);
    if (process.env["DRAWINGS"]) writeFileSync(join(process.env["DRAWINGS"], "time-until-ready.png"), png);
    expect(flawsOf(readings).filter((flaw) => flaw.startsWith("Time until Ready"))).toEqual([]);
    expect(textOf(readings, "Time until Ready")).toMatch(/HelmRelease 3.50* mins Certificate 45 s Kustomization 10 s$/);
  });

  test("claims nothing if nothing is scraped", { timeout: 300_000 }, async () => {
    const readings = await draw("nothing-scraped", []);
    expect(readings.filter(({ isEmpty }) => !isEmpty)).toEqual([]);
  });
});
