// Whole stories in virtual time: the sidecar's series go through the shipped rules, inhibitions and routes. The stories of a trial share
// a cluster, each in its own namespace.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { rootRoute } from "../../../src/monitor/mixin/alertmanager/routes.ts";
import { ruleFile } from "../../../src/monitor/mixin/index.ts";
import { resources } from "../../../src/runtime/kube/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../../src/testing/index.ts";
import { trials } from "../../trials.ts";
import { firedAlerts, type Labels, type Series } from "../mixin/evaluate.ts";
import { notifiedAlerts } from "../mixin/notifications.ts";
import { promtoolMissing } from "../mixin/promtool.ts";
import { folderOf } from "../sources/files.ts";
import { startExporter } from "./stories/exporter.ts";
import { RandomWorkload, stories, type Story } from "./stories/random-workload.ts";
import { Scrapes } from "./stories/scrapes.ts";
import { MINUTE } from "./stories/workloads.ts";

const MINUTES = 200;
const STORIES_PER_TRIAL = 30;
/** `keep_firing_for`, and a scrape on either side. */
const RESOLVES_WITHIN = 12;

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

/** Returns the series of all minutes, and when each workload recovered. The sidecar restarts with its state directory. */
async function play(
  all: readonly Story[],
  restartAt: number,
): Promise<{ series: Series[]; workloads: RandomWorkload[] }> {
  await using cluster = await EmbeddedCluster.start();
  const startMs = cluster.clock.now();
  const scrapes = new Scrapes(startMs);
  const stateDir = folderOf({});
  let exporter = startExporter(cluster, [], stateDir);
  simulateJobs(cluster);
  collectUnscheduledPods(cluster);
  const workloads = all.map((story, index) => new RandomWorkload(cluster, `story-${index}`, story));
  for (let minute = 0; minute <= MINUTES; minute++) {
    await cluster.settle({ advance: startMs + minute * MINUTE - cluster.clock.now() });
    if (minute === restartAt) {
      await exporter.stop();
      exporter = startExporter(cluster, [], stateDir);
    } else scrapes.add(await exporter.scrape(), { instance: minute < restartAt ? "a" : "b" }, minute);
  }
  await exporter.stop();
  return { series: scrapes.series(), workloads };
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

describe.skipIf(promtoolMissing)("random stories of workloads", { timeout: 600_000 }, () => {
  const seeds = Array.from({ length: trials({ quick: 1, full: 12 }) }, (_, index) => index + 1);

  it.each(seeds)("notify and resolve once for a lasting fault, and never without one: seed %i", async (seed) => {
    const all = fc.sample(stories, { seed, numRuns: STORIES_PER_TRIAL, unbiased: true });
    const [restartAt = 0] = fc.sample(fc.integer({ min: 30, max: 140 }), { seed, numRuns: 1, unbiased: true });
    const { series, workloads } = await play(all, restartAt);
    const notified = notificationsIn(series);
    expect(notified.filter(({ labels }) => !labels["namespace"])).toEqual([]);
    for (const [index, story] of all.entries()) {
      const own = notified.filter(({ labels }) => labels["namespace"] === `story-${index}`);
      const { recoveredAt = Number.NaN } = workloads[index] ?? {};
      const told = own.map(({ from, until, wasInterrupted }) => ({
        firesDuringFault: from > story.faultAt && from < story.fixAt,
        resolvesAfterFix: until > story.fixAt && until <= recoveredAt + RESOLVES_WITHIN,
        wasInterrupted,
      }));
      const once = { firesDuringFault: true, resolvesAfterFix: true, wasInterrupted: false };
      const details = JSON.stringify({ story, restartAt, recoveredAt, own });
      expect.soft(told, details).toEqual(story.fault === "none" ? [] : [once]);
    }
  });
});
