// promtool evaluates the rules in virtual time, and a real Alertmanager gets the alerts in the order in which they fire.
import { describe, expect, test } from "vitest";
import {
  type AlertmanagerFile,
  alertmanagerFile,
  alerts,
  operatorAlertmanagerConfig,
  ruleFile,
  type RuleSettings,
} from "../../src/alerting/index.ts";
import { stuck } from "../alerting/cases/jobs.ts";
import { withDecisions } from "../alerting/decided.ts";
import { firedAlerts, type Labels, type Series } from "../alerting/evaluate.ts";
import { notifiedAlerts } from "../alerting/notifications.ts";
import { series, sidecar } from "../alerting/rule-case.ts";
import { withLabels } from "../alerting/scenarios.ts";
import { shortened } from "./alerts/monitoring.ts";
import { type Receivers, startReceivers } from "./alerts/receivers.ts";
import { describeReal, eventually, type Json } from "./harness/index.ts";

const SETTINGS: RuleSettings = { clusterLabel: "site", ownerLabels: ["team"] };
const SPEED = 300;

/** As in the values of kube-prometheus-stack. */
const STACK_DEFAULTS = [
  {
    source_matchers: ["severity = critical"],
    target_matchers: ["severity =~ warning|info"],
    equal: ["namespace", "alertname"],
  },
  { source_matchers: ["severity = warning"], target_matchers: ["severity = info"], equal: ["namespace", "alertname"] },
  { source_matchers: ["alertname = InfoInhibitor"], target_matchers: ["severity = info"], equal: ["namespace"] },
  { target_matchers: ["alertname = InfoInhibitor"] },
];

function withStackDefaults(config: AlertmanagerFile): AlertmanagerFile {
  return { ...config, inhibit_rules: [...config.inhibit_rules, ...STACK_DEFAULTS] };
}

function texts(matchers: Json[]): string[] {
  return matchers.map((matcher) => `${matcher["name"]}${matcher["matchType"]}"${matcher["value"]}"`);
}

/** Merges the AlertmanagerConfig into an empty configuration, as the operator does when it adds no matcher for the namespace. */
function merged(settings: RuleSettings): AlertmanagerFile {
  const { spec } = operatorAlertmanagerConfig(settings) as Json;
  const routeOf = (route: Json): object => ({
    matchers: texts(route["matchers"]),
    receiver: route["receiver"],
    group_by: route["groupBy"],
    group_wait: route["groupWait"],
    group_interval: route["groupInterval"],
    repeat_interval: route["repeatInterval"],
    routes: (route["routes"] as Json[] | undefined)?.map(routeOf),
  });
  return {
    route: { receiver: "nobody", routes: [{ ...routeOf(spec.route), continue: true }] },
    inhibit_rules: (spec.inhibitRules as Json[]).map((rule) => ({
      source_matchers: texts(rule["sourceMatch"]),
      target_matchers: texts(rule["targetMatch"]),
      equal: rule["equal"],
    })),
    receivers: spec.receivers,
  };
}

/** Keeps `repeat_interval`, so that a slow machine sees no repetitions. */
function start(config: AlertmanagerFile): Promise<Receivers> {
  const text = JSON.stringify(config).replaceAll(/"group_\w+":"\w+"/g, (setting) => shortened(setting, SPEED));
  return startReceivers(JSON.parse(text) as AlertmanagerFile);
}

async function send(
  { alertmanager }: Receivers,
  all: readonly Labels[],
  endsAt: Date = new Date(Date.now() + 3_600_000),
): Promise<void> {
  const response = await fetch(`${alertmanager.url}/api/v2/alerts`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(all.map((labels) => ({ labels, endsAt }))),
  });
  expect(response.status).toBe(200);
}

/** Waits until exactly these alerts are not inhibited. */
async function expectActive({ alertmanager }: Receivers, names: string, expected: readonly string[]): Promise<void> {
  await eventually("only independent alerts remain", async () => {
    const response = await fetch(`${alertmanager.url}/api/v2/alerts?inhibited=false`);
    const active = (await response.json()) as { labels: Labels }[];
    expect(active.map(({ labels }) => valuesOf(labels, names)).toSorted()).toEqual(expected);
    return true;
  });
}

function valuesOf(labels: Labels, names: string): string {
  return names
    .split(" ")
    .flatMap((name) => labels[name] ?? [])
    .join(" ");
}

/** Returns the labels of the alerts for these series of each cluster, by the minute in which they begin to fire. */
function fired(bySite: Readonly<Record<string, readonly Series[]>>): Map<number, Labels[]> {
  const all = Object.entries(bySite).flatMap(([site, own]) => withLabels([sidecar, ...own], { site }));
  const inOrder = firedAlerts(ruleFile(SETTINGS), withDecisions(all), 15).toSorted((a, b) => a.from - b.from);
  const byMinute = Map.groupBy(inOrder, ({ from }) => from);
  return new Map(Array.from(byMinute, ([minute, group]) => [minute, group.map(({ labels }) => labels)]));
}

/** Sends the alerts of each minute after all earlier ones have been delivered. Returns each notification with its alerts. */
async function deliver(config: AlertmanagerFile, byMinute: Map<number, Labels[]>, names: string): Promise<string[]> {
  await using receivers = await start(config);
  const { notifications } = receivers;
  for (const batch of byMinute.values()) {
    await send(receivers, batch);
    await eventually("all alerts are delivered", () => {
      const delivered = notifications.flatMap((sent) => sent.alerts.map(({ labels }) => labels));
      expect(delivered).toEqual(expect.arrayContaining(batch));
      return true;
    });
  }
  return notifications
    .map((sent) => `${sent.receiver}: ${sent.alerts.map(({ labels }) => valuesOf(labels, names)).join(", ")}`)
    .toSorted();
}

function silent(program: string, from: number, severity: string = "critical"): Series {
  const labels = { controller: program, program, check: "no-answer", severity };
  return { ...series("stalewatch_controller_finding_since_timestamp_seconds", labels, from * 60), from };
}

function leaderless(program: string, from: number): Series {
  const lease = { namespace: "kube-system", owner_kind: "Lease", owner_name: program, name: program };
  return { ...stuck({ ...lease, check: "stale-lock", reason: "LeaseNotRenewed", severity: "critical" }), from };
}

function stuckJobOf(team: string): Series[] {
  return [stuck({ namespace: "batch", owner_name: `${team}-export`, name: `${team}-export-1`, label_team: team })];
}

function waiting(namespace: string, job: string): Series[] {
  return ["job", "replicaset"].flatMap((name) => [
    series(`${name}_controller_stale_sync_skips_total`, { namespace, job, resource: "pods" }, 69, 0),
    series("workqueue_adds_total", { namespace, job, name }, 100, 100),
  ]);
}

describeReal("the generated configuration of Alertmanager", ["prometheus-alertmanager", "promtool"], () => {
  describe.each([
    ["as a file", alertmanagerFile(SETTINGS)],
    ["as an AlertmanagerConfig", merged(SETTINGS)],
  ])("%s", (_, config) => {
    test.each([
      ["stop answering", silent, "site program"],
      ["lose their leader", leaderless, "site owner_name"],
    ])("two controllers that %s five minutes apart are two pages in each cluster", async (_how, fault, names) => {
      const both = [fault("kube-controller-manager", 5), fault("kube-scheduler", 10)];
      const byMinute = fired({ dev: both, prod: both });
      const [first = 0, second] = byMinute.keys();
      expect(second).toBe(first + 5);
      expect(await deliver(withStackDefaults(config), byMinute, names)).toEqual([
        "on-call: dev kube-controller-manager",
        "on-call: dev kube-scheduler",
        "on-call: prod kube-controller-manager",
        "on-call: prod kube-scheduler",
      ]);
    });

    test("two teams in one namespace each get only their own Job", async () => {
      const jobs = ["shop", "data", "mail", "search"].flatMap(stuckJobOf);
      const byMinute = fired({ dev: stuckJobOf("shop"), prod: jobs });
      expect(await deliver(withStackDefaults(config), byMinute, "site owner_name")).toEqual([
        // Teams share a receiver, but not a notification.
        "platform: dev shop-export",
        "platform: prod data-export",
        "platform: prod mail-export",
        "platform: prod search-export",
        "platform: prod shop-export",
      ]);
    });

    test("Kueue raises an alert in each namespace, and one notification in each cluster", async () => {
      const ignored = ["shop", "data"].map((team) =>
        stuck({ namespace: team, cause: "manager Kueue", label_team: team }),
      );
      const byMinute = fired({ dev: ignored, prod: ignored });
      expect(await deliver(config, byMinute, "site namespace")).toEqual([
        "platform: dev data, dev shop",
        "platform: prod data, prod shop",
      ]);
    });

    test("two controllers that wait for a cache of their process share a notification", async () => {
      const byMinute = fired({ prod: [...waiting("ops", "a"), ...waiting("ops", "b")] });
      expect(await deliver(config, byMinute, "job controller")).toEqual([
        "platform: a job, a replicaset",
        "platform: b job, b replicaset",
      ]);
    });

    test("two pages about one program are one incident, which closes when both resolve", async () => {
      await using receivers = await start(config);
      const { notifications } = receivers;
      const page = { severity: "critical", site: "prod", program_id: "shop/orders" };
      const symptom = { ...page, alertname: "StalewatchControllerDown", namespace: "shop" };
      const cause = { ...page, alertname: "StalewatchControllerNotAnswering" };
      await send(receivers, [symptom]);
      await eventually("the symptom has paged", () => notifications.length === 1);
      await send(receivers, [cause]);
      await eventually("the cause has joined it", () => notifications.length === 2);
      await send(receivers, [symptom, cause], new Date());
      await eventually("the incident is resolved", () => notifications.at(-1)?.status === "resolved");
      expect(new Set(notifications.map(({ groupKey }) => groupKey)).size).toBe(1);
    });

    test("a page inhibits the warnings of its program, in its own cluster only", async () => {
      await using receivers = await start(config);
      const program = { namespace: "shop", program: "orders", program_id: "shop/orders" };
      const page = { ...program, alertname: "StalewatchWatchStalled", severity: "critical" };
      const warning = { ...program, alertname: "StalewatchStaleSkips", severity: "warning" };
      await send(receivers, [
        { ...page, site: "dev" },
        { ...warning, site: "dev" },
        { ...warning, site: "prod" },
      ]);
      await expectActive(receivers, "site alertname", ["dev StalewatchWatchStalled", "prod StalewatchStaleSkips"]);
    });
  });

  test("a critical alert hides no warning of another cause, unlike with the defaults that it replaces", async () => {
    const critical = stuck({ owner_name: "backup", name: "backup-1", severity: "critical" });
    const own = fired({
      dev: [silent("cert-manager", 5, "warning")],
      prod: [silent("kueue", 5), silent("cert-manager", 5, "warning"), critical, stuck({ owner_name: "report" })],
    });
    const foreign = ["critical", "warning"].map((severity) => ({ alertname: "DiskFull", severity, site: "prod" }));
    const names = "site severity program owner_name";
    const criticals = ["prod critical", "prod critical backup", "prod critical kueue"];
    const all = ["dev warning cert-manager", ...criticals, "prod warning cert-manager", "prod warning report"];
    const config = alertmanagerFile(SETTINGS);
    for (const [one, expected] of [
      [config, all],
      [withStackDefaults(config), criticals],
    ] as const) {
      await using receivers = await start(one);
      await send(receivers, [...foreign, ...[...own.values()].flat()]);
      await expectActive(receivers, names, expected);
    }
  });

  test("inhibits exactly what the model in the tests of the rules does", async () => {
    const config = alertmanagerFile();
    await using receivers = await start(config);
    const kinds = alerts.flatMap(({ name: alertname }) => {
      return ["critical", "warning"].map((severity): Labels => ({ alertname, severity }));
    });
    const program = { namespace: "shop", program: "orders", program_id: "shop/orders" };
    const about = (controller: string): Labels => ({ ...program, ...(controller && { controller }) });
    // Each cluster has one pair of alerts.
    const relevant = kinds.filter(
      ({ alertname = "" }) => !/Job(?:Stuck|Failed|Owner)|Old|Series|Write|Target|Collector/.test(alertname),
    );
    const pairs = relevant.flatMap((cause) => relevant.map((symptom) => [cause, symptom]));
    const sent = pairs.map(([cause, symptom], index): Labels[] => {
      const cluster = `${index}`;
      const controller = index % 3 === 0 ? "order" : "";
      return [
        { ...cause, ...about(controller), cluster, role: "cause" },
        { ...symptom, ...about(index % 2 === 0 ? "order" : "refund"), cluster, role: "symptom" },
      ];
    });
    const expected = sent.flatMap((pair) => {
      const fired = pair.map((labels) => ({ labels, from: 0, until: 1, wasInterrupted: false }));
      return notifiedAlerts(fired).map(({ labels }) => valuesOf(labels, "cluster role"));
    });
    await send(receivers, sent.flat());
    await expectActive(receivers, "cluster role", expected.toSorted());
    expect(expected.length).toBeLessThan(sent.flat().length - 50);
  });
});
