// One side of bench/own-writes.ts. For each trial on standard input, it fills its caches, waits for another line, and
// prints a `Result`. The trials of editing-controller.ts start at once.
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Controller, ControllerGroup, type ReconcileContext } from "../../src/library/controller/index.ts";
import { defineResource, KubeClient, loadCluster, type ObjectMeta, resources } from "../../src/library/kube/index.ts";
import { RecordingMeter } from "../../test/library/controller/recording.ts";
import { playRepeated, type RepeatedTrial } from "./editing-controller.ts";

export type Pattern = "by-owner" | "refetch" | "list-all" | "own-children" | "shared-parent";

export interface Trial {
  readonly pattern: Pattern;
  readonly workers: number;
  readonly delayMs: number;
  readonly objects: number;
  /** Separates this trial's children and statuses from earlier ones. */
  readonly round: string;
}

export interface Result {
  /** Until every object has its child. */
  readonly msPerObject: number;
  readonly staleReads: number;
  readonly skips: number;
  readonly skippedShare: number;
}

interface Claim {
  metadata: ObjectMeta;
  status?: { round?: string; children?: number };
}

/** Events that are later than this come after the trial. */
const MAX_AWAITED_DELAY_MS = 1_500;

const [namespace = "", group = "", kubeconfig = ""] = process.argv.slice(2);
const { configMaps } = resources;
const claims = defineResource<Claim>({ group, version: "v1", kind: "Claim", resource: "claims" });
const { transport } = await loadCluster({ kubeconfig });
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

async function play({ pattern, workers, delayMs, objects, round }: Trial): Promise<Result> {
  const [synced, started, served] = [
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
  ];
  const withChild = new Set<string>();
  const parent = { namespace, name: `parent-${round}` };
  const client = new KubeClient({ transport });
  await client.create(configMaps, { metadata: { ...parent, labels: { round } } });
  let staleReads = 0;
  let inParent = 0;
  const check = (isFresh: boolean): void => void (staleReads += isFresh ? 0 : 1);

  function readOthers(cached: ReconcileContext["cached"]): void {
    if (pattern === "list-all") check(cached(configMaps).list().length > withChild.size);
    if (pattern === "shared-parent")
      check(Object.keys(cached(configMaps).get(parent)?.metadata.annotations ?? {}).length >= inParent);
  }

  async function reconcile({ object, key, cached, write }: ReconcileContext<Claim>): Promise<void> {
    synced.resolve();
    await started.promise;
    if (pattern === "refetch" && object.status?.round !== round) {
      await write.patchStatus(object, { round });
      check(cached(claims).get(key)?.status?.round === round);
    }
    readOthers(cached);
    const children = cached(configMaps).ownedBy(object).length;
    if (pattern === "by-owner") await write.patchStatus(object, { round, children });
    if (children > 0) return;
    check(!withChild.has(key));
    if (pattern === "shared-parent" && !withChild.has(key)) {
      await write.patch(configMaps, parent, {
        type: "merge",
        body: { metadata: { annotations: { [object.metadata.name]: "" } } },
      });
      inParent += 1;
    }
    await write.create(configMaps, { metadata: { generateName: "child-", labels: { round } } });
    if (pattern === "own-children") check(cached(configMaps).ownedBy(object).length > 0);
    if (withChild.add(key).size === objects) served.resolve();
  }

  const controller = new Controller("bench", {
    for: { resource: claims, scope: { namespace } },
    owns: [{ resource: configMaps, scope: { namespace, labelSelector: `round=${round}` } }],
    concurrency: workers,
    reconcile,
  });
  const featureGates = `StaleControllerConsistencyClaim=${namespace !== "twin"}`;
  const manager = new ControllerGroup({ controllers: [controller], featureGates });
  const meter = new RecordingMeter();
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal, client, env: { meter } });
  await synced.promise;
  console.log("null");
  await lines.next();
  const startedAt = performance.now();
  started.resolve();
  await served.promise;
  const msPerObject = (performance.now() - startedAt) / objects;
  if (delayMs <= MAX_AWAITED_DELAY_MS) await sleep(delayMs);
  stop.abort();
  await running;
  const { load, reconciles } = manager.status().controllers[0] ?? process.exit(1);
  const allMs = load.firstList.ms + load.resyncs.ms + load.changes.ms;
  const skippedShare =
    reconciles.skipped === 0 ? 0 : 1 - (1_000 * meter.total("stalewatch_work_seconds_total")) / allMs;
  return { msPerObject, staleReads, skips: reconciles.skipped, skippedShare };
}

for (let line = await lines.next(); !line.done; line = await lines.next()) {
  const trial = JSON.parse(line.value) as Trial | RepeatedTrial;
  console.log(JSON.stringify(await ("kubeconfig" in trial ? playRepeated(namespace, trial) : play(trial))));
}
