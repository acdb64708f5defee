// One Go operator in several namespaces, without a sidecar, with the default intervals of Prometheus and Grafana. All but one get a fault,
// side by side and in real time. DRAWINGS names a folder for the first screens.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Dashboard } from "../../../tools/grafana/dashboard.ts";
import { type Drawing, type DrawOptions, Easel } from "../../../tools/grafana/draw.ts";
import { flawsOf } from "../../../tools/grafana/flaws.ts";
import { notifiedAlerts } from "../../alerting/notifications.ts";
import { headOf, type Notification, textOf } from "../../real/alerts/monitoring.ts";
import {
  describeReal,
  eventually,
  pause,
  type Prometheus,
  RealCluster,
  requireTool,
} from "../../real/harness/index.ts";
import { FAULTS } from "./ordinary-stack/faults.ts";
import { GROUP, Installation, PROGRAM } from "./ordinary-stack/installation.ts";
import { monitor, printed } from "./ordinary-stack/monitoring.ts";
import { installWidgets, MINUTE_MS } from "./watches/programs.ts";

const TABLE = "Problems, worst first";
const HEALTHY = "prod-asia";
const HEALTHY_MINUTES = 3;
/** A slow crash loop takes up to 7 minutes to show, 10 to fire and 1 to be sent. */
const BROKEN_MINUTES = 19;
const TOOLS = [
  "openssl",
  "etcd",
  "kube-apiserver",
  "prometheus-3",
  "prometheus-alertmanager",
  "widget-operator",
  "chromium",
  "grafana-data",
] as const;

type Phase = "healthy" | "broken";

/** Logs each notification with its delay, and returns those that have arrived at the end. */
async function observe(notifications: readonly Notification[]): Promise<Notification[]> {
  const seen: Notification[] = [];
  const startedAt = Date.now();
  while (Date.now() - startedAt < BROKEN_MINUTES * MINUTE_MS) {
    await pause(2_000);
    for (const notification of notifications.slice(seen.length)) {
      const minutes = ((Date.now() - startedAt) / MINUTE_MS).toFixed(1);
      console.log(`after ${minutes} minutes: ${headOf(notification)}\n${textOf(notification)}`);
      seen.push(notification);
    }
  }
  return seen;
}

function textIn({ readings }: Drawing, title: string): string | undefined {
  return readings.find((reading) => reading.title === title)?.text.replaceAll(/\s+/g, " ");
}

describeReal("an operator in an ordinary monitoring stack", TOOLS, () => {
  const stack = new AsyncDisposableStack();
  /** In seconds since the epoch. */
  const ends: Record<Phase, number> = { healthy: 0, broken: 0 };
  let prometheus: Prometheus;
  let notifications: readonly Notification[];
  let easel: Easel;

  function end(phase: Phase): void {
    ends[phase] = Math.floor(Date.now() / 1_000);
    console.log(`${phase} until ${ends[phase]}`);
  }

  async function draw(name: string, phase: Phase, more: Partial<DrawOptions> = {}): Promise<Drawing> {
    const minutes = HEALTHY_MINUTES + (phase === "broken" ? BROKEN_MINUTES : 0);
    const dashboard = await printed<Dashboard>("dashboards", name);
    return easel.draw(dashboard, { prometheus: prometheus.url, to: ends[phase], minutes, ...more });
  }

  // The operators end before the first drawing, so that Chromium cannot make them lose their leases.
  beforeAll(async () => {
    easel = stack.use(await Easel.open({ chromium: requireTool("chromium"), libraries: requireTool("grafana-data") }));
    await using running = new AsyncDisposableStack();
    const cluster = running.use(await RealCluster.start({ controllerManager: false }));
    await installWidgets(cluster, GROUP);
    const healthy = new Installation(HEALTHY, cluster);
    await healthy.start(running, false);
    const faults = new Map(FAULTS.map((fault) => [new Installation(fault.namespace, cluster), fault]));
    for (const [installation, { behindProxy = false }] of faults) await installation.start(running, behindProxy);
    const monitoring = await monitor(stack, cluster, [healthy, ...faults.keys()]);
    prometheus = monitoring.prometheus;
    // Until the rule that names programs has run, the graphs show every scrape job, so the drawings have to begin later.
    const named = "count_over_time(instance:stalewatch_internal_program:info[5m]) > 1";
    const wait = { timeoutMs: 5 * MINUTE_MS, everyMs: 2_000 };
    await eventually("the programs have names", async () => (await prometheus.query(named)).length > 0, wait);
    await pause(HEALTHY_MINUTES * MINUTE_MS);
    end("healthy");
    await Promise.all(Array.from(faults, ([installation, { cause }]) => cause(installation)));
    notifications = await observe(monitoring.notifications);
    end("broken");
  }, 40 * MINUTE_MS);
  afterAll(() => stack.disposeAsync());

  test("leaders and standbys export the name of the program, and the API server is scraped", async () => {
    const named = await prometheus.query(`stalewatch_program_info{program="${PROGRAM}"} @ ${ends.healthy}`);
    expect(named).toHaveLength(2 * (FAULTS.length + 1));
    expect(await prometheus.query(`workqueue_depth{job="apiserver"} @ ${ends.healthy}`)).not.toEqual([]);
  });

  test("no evaluation of a rule fails", async () => {
    const page = await (await fetch(`${prometheus.url}/metrics`)).text();
    expect(new Set(page.match(/(?<=^prometheus_rule_evaluation_failures_total\{.*\} ).+/gm))).toEqual(new Set(["0"]));
  });

  test.each(FAULTS)("$name opens one incident, which names its namespace", ({ namespace, alert, text }) => {
    const own = notifications.filter(({ alerts }) => alerts.some(({ labels }) => labels["namespace"] === namespace));
    expect(new Set(own.map(({ status, groupKey }) => `${status} ${groupKey}`)).size).toBe(1);
    const labels = { alertname: alert, program: PROGRAM };
    const annotations = { summary: expect.stringContaining(namespace) };
    expect(own.at(-1)?.alerts.filter((one) => one.labels["alertname"] === alert)).toMatchObject([
      { labels, annotations },
    ]);
    expect(own.map(textOf).join()).toMatch(text);
  });

  test.each(FAULTS)("$name has no second alert that could still open another", async (fault) => {
    const { namespace, laterWarning = "" } = fault;
    const active = await prometheus.query(
      `ALERTS{namespace="${namespace}", alertname!="${laterWarning}"} @ ${ends.broken}`,
    );
    const alerts = active.map(({ metric }) => ({ labels: metric, from: 0, until: 1, wasInterrupted: false }));
    const notified = notifiedAlerts(alerts).map(({ labels }) => labels);
    const groups = notified.map((labels) => `${labels["severity"]} ${labels["program_id"]}`);
    expect(new Set(groups).size, JSON.stringify(notified)).toBe(1);
  });

  test("no alert is ever pending elsewhere, although one healthy reconcile in six has a conflict", async () => {
    const total = (metric: string): string => `sum(${metric}{namespace="${HEALTHY}"} @ ${ends.broken})`;
    const share = `${total("stalewatch_reconcile_conflicts_total")} / ${total("controller_runtime_reconcile_total")}`;
    expect(Number((await prometheus.query(share))[0]?.value[1])).toBeCloseTo(1 / 6);
    const broken = FAULTS.map(({ namespace }) => namespace).join("|");
    expect(await prometheus.query(`count_over_time(ALERTS{namespace!~"${broken}"}[1h] @ ${ends.broken})`)).toEqual([]);
  });

  describe.each(["healthy", "broken"] as const)("when %s", (phase) => {
    test.each(["controllers", "sync-period"])("%s is readable and filled, without the API server", async (name) => {
      const { png, readings } = await draw(name, phase);
      const folder = process.env["DRAWINGS"];
      if (folder !== undefined) writeFileSync(join(folder, `operator-${phase}-${name}.png`), png);
      const visible = readings.filter(({ shareOfScreen }) => shareOfScreen > 0);
      const emptyGraphs = visible.filter(({ type, isEmpty }) => type === "timeseries" && isEmpty);
      expect.soft(emptyGraphs.map(({ title }) => title)).toEqual([]);
      expect.soft(visible.map(({ text }) => text).join("\n")).not.toContain("apiserver");
      expect(flawsOf((await draw(name, phase, { isUnfolded: true })).readings)).toEqual([]);
    });
  });

  test.each(FAULTS)("the table shows $name as the only row of its namespace", async ({ namespace }) => {
    const drawing = await draw("controllers", "broken", { choices: { namespace: [namespace] } });
    expect(drawing.readings.find(({ title }) => title === TABLE)?.rows).toBe(1);
    expect(textIn(drawing, TABLE)).toMatch(new RegExp(`${PROGRAM} ${namespace} \\S`));
  });

  test("the table has no problem before the faults, and none in the healthy namespace", async () => {
    const before = await draw("controllers", "healthy");
    expect(textIn(before, TABLE)).toContain("No problems");
    expect(textIn(before, "Programs seen")).toContain(String(FAULTS.length + 1));
    const after = await draw("controllers", "broken", { choices: { namespace: [HEALTHY] } });
    expect(textIn(after, TABLE)).not.toContain(PROGRAM);
  });
});
