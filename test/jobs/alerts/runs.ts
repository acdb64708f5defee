// Plays the finished runs of some work to an exporter that keeps its state in a folder.
import { afterEach, beforeEach } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { type ObjectMeta, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { type Exporter, startExporter } from "../../sidecar/stories/exporter.ts";
import { MINUTE } from "../../sidecar/stories/workloads.ts";

export let cluster: EmbeddedCluster;
export let exporter: Exporter;
export let stateDir: string;

/** Gives each test of the file its own cluster and exporter. */
export function useExporter(): void {
  beforeEach(async () => {
    cluster = await EmbeddedCluster.start();
    stateDir = folderOf({});
    exporter = startExporter(cluster, [], stateDir);
    await wait(1);
  });
  afterEach(async () => {
    await exporter.stop();
    await cluster[Symbol.asyncDispose]();
  });
}

export async function wait(minutes: number): Promise<void> {
  await cluster.settle({ advance: minutes * MINUTE });
}

export async function restart(whileStopped?: () => void): Promise<void> {
  await exporter.stop();
  whileStopped?.();
  exporter = startExporter(cluster, [], stateDir);
  await wait(0.1);
}

export interface Run {
  readonly fails: boolean;
  readonly site?: string;
  /** The argument of an init container. */
  readonly init?: string;
  readonly metadata?: Partial<ObjectMeta>;
  /** Minutes from its end to its deletion, and to the next run. */
  readonly deletedAfter?: number;
  readonly pause?: number;
}

/** Adds a Job that has just finished, and returns whether there's an alert when the next one is due. */
export async function run({
  fails,
  site,
  init,
  metadata = { generateName: "sync-" },
  deletedAfter,
  pause = 5,
}: Run): Promise<boolean> {
  const containers = [{ name: "main", image: "work", env: site ? [{ name: "SITE", value: site }] : [] }];
  const initContainers = init ? [{ name: "first", image: "work", args: [init] }] : [];
  const lastTransitionTime = rfc3339(cluster.clock.now());
  const job = cluster.objects.create(resources.jobs, {
    metadata,
    spec: { template: { spec: { restartPolicy: "Never", containers, initContainers } } },
    status: { conditions: [{ type: fails ? "Failed" : "Complete", status: "True", lastTransitionTime }] },
  });
  await wait(deletedAfter ?? 0);
  if (deletedAfter !== undefined) cluster.objects.delete(resources.jobs, job.metadata.name);
  await wait(pause - (deletedAfter ?? 0));
  return hasAlert();
}

export async function hasAlert(): Promise<boolean> {
  return /^stalewatch_finding_alert_since/m.test(await exporter.scrape());
}

/** Plays `x` as a failure, `.` as a success and `|` as a restart. Returns `!` for each run that an alert follows, or else `-`. */
export async function play(results: string, settings: (index: number) => Partial<Run> = () => ({})): Promise<string> {
  let alerts = "";
  let index = 0;
  for (const result of results) {
    if (result === "|") await restart();
    else alerts += (await run({ fails: result === "x", ...settings(index++) })) ? "!" : "-";
  }
  return alerts;
}

/** Three sites take turns. */
export const inTurn = (index: number): Partial<Run> => ({ site: `site-${index % 3}`, pause: 10 });
