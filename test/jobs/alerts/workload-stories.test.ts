// Whole stories in virtual time: the sidecar's series go through the shipped rules, inhibitions and routes. The stories of a trial share
// a cluster, each in its own namespace.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { rootRoute } from "../../../src/alerting/alertmanager/routes.ts";
import { ruleFile } from "../../../src/alerting/index.ts";
import { isUrgent } from "../../../src/cluster/findings/page/index.ts";
import { rowKey } from "../../../src/jobs/page/lists.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../../src/testing/index.ts";
import { trials } from "../../trials.ts";
import { type FiredAlert, firedAlerts, type Labels, type Series } from "../../alerting/evaluate.ts";
import { notifiedAlerts } from "../../alerting/notifications.ts";
import { promtoolMissing } from "../../alerting/promtool.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { startExporter } from "../../sidecar/stories/exporter.ts";
import { RandomWorkload, SECOND_FAULT_AT, stories, type Story } from "../../sidecar/stories/random-workload.ts";
import { Scrapes } from "../../sidecar/stories/scrapes.ts";
import { MINUTE } from "../../sidecar/stories/workloads.ts";

const MINUTES = 350;
const STORIES_PER_TRIAL = 16;
/** `keep_firing_for`, and a scrape on either side. */
const RESOLVES_WITHIN = 12;
/** The promised 35 minutes, less Alertmanager's `group_wait`. */
const FIRES_WITHIN = 34;

/** What is true about a workload in one minute, and what the sidecar shows. */
interface Moment {
  readonly minute: number;
  readonly healthySince: number | undefined;
  /** For each of the page's rows under "Stuck" or "Failed", whether it says that it raises an alert. */
  readonly rows: readonly boolean[];
  /** Whether it is in the row of a cause that it shares with other stories, such as the missing image. */
  readonly isInSharedRow: boolean;
  readonly exportsAlert: boolean;
}

/** A deleted pod without a node has no kubelet that could end it, so Kubernetes' pod garbage collector marks it as failed. */
function collectUnscheduledPods({ objects, clock }: EmbeddedCluster): void {
  objects.onChange(resources.pods, ({ object: { metadata, spec, status } }) => {
    if (!metadata.deletionTimestamp || spec.nodeName || status.phase === "Failed") return;
    clock.setTimer(() => {
      if (objects.get(resources.pods, metadata))
        objects.patch(resources.pods, metadata, { status: { phase: "Failed" } });
    }, 20_000);
  });
}

/** Returns the series of all minutes, and the moments of each story. The sidecar restarts with its state directory. */
async function play(
  all: readonly Story[],
  restartAt: number,
): Promise<{ series: Series[]; workloads: RandomWorkload[]; moments: Moment[][] }> {
  await using cluster = await EmbeddedCluster.start();
  const startMs = cluster.clock.now();
  const scrapes = new Scrapes(startMs);
  const stateDir = folderOf({});
  let exporter = startExporter(cluster, [], stateDir);
  simulateJobs(cluster);
  collectUnscheduledPods(cluster);
  const workloads = all.map((story, index) => new RandomWorkload(cluster, `story-${index}`, story));
  const moments = all.map((): Moment[] => []);
  for (let minute = 0; minute <= MINUTES; minute++) {
    await cluster.settle({ advance: startMs + minute * MINUTE - cluster.clock.now() });
    if (minute === restartAt) {
      await exporter.stop();
      exporter = startExporter(cluster, [], stateDir);
      continue;
    }
    const body = await exporter.scrape();
    scrapes.add(body, { instance: minute < restartAt ? "a" : "b" }, minute);
    const alerts = body.match(/^stalewatch_finding_alert_since.*/gm) ?? [];
    // Like the CLI, the page keeps a failure whose later success may have been other work. It must not alert.
    const urgent = exporter
      .problems()
      .filter((one) => isUrgent(one) && (one.finding.laterSuccess === undefined || one.raisesAlert));
    for (const [index, { healthySince }] of workloads.entries()) {
      const isOwn = ({ namespace }: { namespace: string }): boolean => namespace === `story-${index}`;
      const own = urgent.filter(({ finding }) => isOwn(finding.object) && finding.cause === undefined);
      moments[index]?.push({
        minute,
        healthySince,
        rows: Array.from(Map.groupBy(own, rowKey).values(), (row) => row.some(({ raisesAlert }) => raisesAlert)),
        isInSharedRow: urgent.some(({ finding, members }) => finding.cause !== undefined && members.some(isOwn)),
        exportsAlert: alerts.some((line) => line.includes(`"story-${index}"`)),
      });
    }
  }
  await exporter.stop();
  return { series: scrapes.series(), workloads, moments };
}

/** Whether the shipped routes send an alert to a person. */
function isDelivered(labels: Labels): boolean {
  const { routes = [], receiver } = rootRoute("cluster", []);
  const route = routes.find(({ matchers = [] }) =>
    matchers.every(([name, , value]) => new RegExp(`^(?:${value})$`).test(labels[name] ?? "")),
  );
  return (route?.receiver ?? receiver) !== "nobody";
}

function notificationsIn(series: readonly Series[]): ReturnType<typeof notifiedAlerts> {
  const groups = ruleFile().groups.filter(({ name }) => name === "stalewatch.jobs");
  return notifiedAlerts(firedAlerts({ groups }, series, MINUTES)).filter(({ labels }) => isDelivered(labels));
}

function brokenOnPage({ minute, healthySince, rows, isInSharedRow, exportsAlert }: Moment): Record<string, boolean> {
  return {
    "a workload has one row": rows.length > 1,
    "the page says which row raises an alert": !isInSharedRow && exportsAlert !== rows.includes(true),
    "the page is right after a success":
      healthySince !== undefined && minute > healthySince && (rows.length > 0 || isInSharedRow),
  };
}

/** Returns the promises that are broken in one minute. */
function untruthsAt(moment: Moment, story: Story, { onsets }: RandomWorkload, alerts: readonly FiredAlert[]): string[] {
  const { minute, healthySince } = moment;
  const firing = alerts
    .filter(({ from, until }) => from <= minute && minute < until)
    .map(({ labels }) => labels["check"]);
  const [first] = onsets.values();
  const isDue = minute >= (first?.minute ?? Infinity) + FIRES_WITHIN && minute < story.fixAt;
  // The first fault's alert may end before the second one shows.
  const second = story.secondFault === story.fault ? undefined : onsets.get(story.secondFault);
  const isChanging = second !== undefined && minute >= SECOND_FAULT_AT && minute < second.minute + FIRES_WITHIN;
  const broken = {
    ...brokenOnPage(moment),
    "an alert ends after a success": minute >= (healthySince ?? Infinity) + RESOLVES_WITHIN && firing.length > 0,
    "a single failure raises no alert": firing.length > 0 && minute < (first ? story.faultAt : Infinity),
    "a lasting fault notifies": isDue && !isChanging && firing.length === 0,
    "a workload has one alert": !isChanging && firing.length > 1,
  };
  return Object.entries(broken).flatMap(([promise, isBroken]) => (isBroken ? promise : []));
}

describe.skipIf(promtoolMissing)("random stories of workloads", { timeout: 900_000 }, () => {
  const seeds = Array.from({ length: trials({ quick: 1, full: 12 }) }, (_, index) => index + 1);

  it.each(seeds)("the alerts and the page are true in every minute: seed %i", async (seed) => {
    const all = await fc.sample(stories, { seed, numRuns: STORIES_PER_TRIAL, unbiased: true });
    const [restartAt = 0] = await fc.sample(fc.integer({ min: 30, max: 280 }), { seed, numRuns: 1, unbiased: true });
    const { series, workloads, moments } = await play(all, restartAt);
    const notified = notificationsIn(series);
    expect(notified.filter(({ labels }) => !labels["namespace"])).toEqual([]);
    for (const [index, workload] of workloads.entries()) {
      const story = all[index] as Story;
      const own = notified.filter(({ labels }) => labels["namespace"] === `story-${index}`);
      const untruths = (moments[index] ?? []).flatMap((moment) => {
        return untruthsAt(moment, story, workload, own).map((promise) => ({ promise, minute: moment.minute }));
      });
      const firstOfEach = Array.from(Map.groupBy(untruths, ({ promise }) => promise).values(), ([first]) => first);
      const details = JSON.stringify({ story, restartAt, onsets: [...workload.onsets], own });
      expect.soft(firstOfEach, details).toEqual([]);
      expect.soft(own.length, details).toBeLessThanOrEqual(workload.onsets.size);
      // Only a change of the fault may pause an alert.
      if (workload.onsets.size < 2)
        expect
          .soft(
            own.filter(({ wasInterrupted }) => wasInterrupted),
            details,
          )
          .toEqual([]);
    }
  });
});
