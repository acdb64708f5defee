// A day on call: the series of the sidecar go through the shipped rules. The stories share a cluster, which saves time.
import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile } from "../../src/alerting/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../src/testing/index.ts";
import { firedAlerts, renderedAlerts, type Series } from "../alerting/evaluate.ts";
import { promtoolMissing } from "../alerting/promtool.ts";
import { startExporter } from "./stories/exporter.ts";
import { Scrapes } from "./stories/scrapes.ts";
import { createJob, MINUTE, startCronJob } from "./stories/workloads.ts";

/** In minutes. The runs from 1 to 10 o'clock fail, before noon and again after it. */
const DAY = 24 * 60;
const NOON = DAY / 2;
const FIX = 10 * 60 + 30;
/** After noon, a new pod without a state starts between two runs, during retries, and after the fix. */
const RESTARTS = new Set([3 * 60 + 30, 6 * 60 + 3, FIX + 10].map((minute) => NOON + minute));

const RULES = { groups: ruleFile().groups.filter(({ name }) => name === "stalewatch.jobs") };

function startWorkloads(cluster: EmbeddedCluster): void {
  const { clock } = cluster;
  const startMs = clock.now();
  simulateJobs(cluster, {
    outcome({ metadata: { name } }) {
      const minute = ((clock.now() - startMs) / MINUTE) % NOON;
      const isBroken =
        name === "late-database" ? minute < 4 : name.startsWith("lasting") || (minute >= 60 && minute < FIX);
      return { end: isBroken ? "fails" : "succeeds", afterMs: 2_000 };
    },
  });
  const ttl = { ttlSecondsAfterFinished: 60 };
  startCronJob(cluster, { name: "plain" });
  startCronJob(cluster, { name: "ttl" }, ttl);
  startCronJob(cluster, { name: "silenced", annotations: { "stalewatch.dev/silence": "job-failed=2026-01-10" } }, ttl);
  createJob(cluster, { name: "late-database" });
  clock.setTimer(() => createLastingFaults(cluster), NOON * MINUTE);
}

function createLastingFaults(cluster: EmbeddedCluster): void {
  const { clock, objects } = cluster;
  createJob(cluster, { name: "lasting-x7k2p", generateName: "lasting-" }, { backoffLimit: 12 });
  clock.setTimer(() => objects.delete(resources.jobs, "lasting-x7k2p"), FIX * MINUTE);
  // The API does not show since when the status of this CronJob is wrong.
  objects.create(resources.cronJobs, {
    metadata: { name: "undated" },
    spec: { schedule: "@yearly" },
    status: { active: [{ name: "undated-1", uid: "gone" }] },
  });
  clock.setTimer(() => objects.delete(resources.cronJobs, "undated"), FIX * MINUTE);
}

async function scrapeDay(): Promise<Series[]> {
  await using cluster = await EmbeddedCluster.start();
  const startMs = cluster.clock.now();
  const scrapes = new Scrapes(startMs);
  const thresholds = [{ check: "stale-active-jobs", ages: { warningMs: 30 * MINUTE, criticalMs: Infinity } }];
  let exporter = startExporter(cluster, thresholds);
  let instance = "first";
  startWorkloads(cluster);
  for (let minute = 0; minute <= DAY; minute++) {
    await cluster.settle({ advance: startMs + minute * MINUTE - cluster.clock.now() });
    if (RESTARTS.has(minute)) {
      await exporter.stop();
      exporter = startExporter(cluster, thresholds);
      instance = `since-${minute}`;
    } else scrapes.add(await exporter.scrape(), { instance }, minute);
  }
  await exporter.stop();
  return scrapes.series();
}

/** Returns when each alert fires and resolves within half of the day. */
function notificationsIn(series: readonly Series[], untilMinute: number): string[] {
  const lines = firedAlerts(RULES, series, untilMinute, NOON).map(({ labels, from, until, wasInterrupted }) => {
    const [fires, resolves] = [from, until].map((minute) => new Date(minute * MINUTE).toISOString().slice(11, 16));
    const times = `fires ${fires}, ${wasInterrupted ? "flaps, " : ""}resolves ${resolves}`;
    return `${labels["owner_name"] ?? labels["cause"]}: ${labels["alertname"]} ${times}`;
  });
  return lines.toSorted();
}

describe.skipIf(promtoolMissing)("a day on call", { timeout: 120_000 }, () => {
  let series: Series[];
  beforeAll(async () => {
    series = await scrapeDay();
  }, 300_000);

  it("has one notification for ten failed runs, and none for a silenced CronJob or a late database", () => {
    expect(notificationsIn(series, NOON)).toEqual([
      "plain: StalewatchJobFailed fires 01:13, resolves 11:11",
      "ttl: StalewatchJobFailed fires 01:13, resolves 11:11",
    ]);
  });

  it("resolves nothing before its fix if the sidecar restarts", () => {
    expect(notificationsIn(series, DAY)).toEqual([
      "CronJob controller: StalewatchJobsBlocked fires 12:32, resolves 22:40",
      "lasting-*: StalewatchJobFailed fires 12:13, resolves 22:40",
      "plain: StalewatchJobFailed fires 13:13, resolves 23:11",
      "ttl: StalewatchJobFailed fires 13:13, resolves 23:11",
    ]);
  });

  it.for([
    ["late-database", "crash-loop"],
    ["plain", "crash-loop"],
    ["ttl", "no-success"],
  ])("still exports that %s has a finding of %s", ([owner_name, check]) => {
    expect(series.map(({ labels }) => labels)).toContainEqual(expect.objectContaining({ owner_name, check }));
  });

  it("asks the sidecar that has raised the alert in the next step", () => {
    const [alert] = renderedAlerts(RULES, series, { StalewatchJobFailed: 90 });
    expect(alert?.["description"]?.split("Next: ")[1]).toBe(
      "kubectl -n ops exec deploy/watcher -c stalewatch -- stalewatch jobs -n default --logs --sidecar http://127.0.0.1:8083",
    );
  });
});
