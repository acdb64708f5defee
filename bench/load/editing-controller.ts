// The trials of bench/own-writes.ts in which a few objects are reconciled again and again.
import { setTimeout as sleep } from "node:timers/promises";
import { Controller, ControllerGroup, defineInterval } from "../../src/library/controller/index.ts";
import { KubeClient, loadCluster, resources } from "../../src/library/kube/index.ts";

export interface RepeatedTrial {
  /** Either every object is due once a second, or one of them is edited. */
  readonly pattern: "every-second" | "edits";
  readonly kubeconfig: string;
  readonly round: string;
}

export interface RepeatedResult {
  readonly msPerReconcile: number;
  /** From each edit until the child had it. */
  readonly editMs: readonly number[];
  readonly duplicates: number;
}

const OBJECTS = 20;
const MEASURED_MS = 10_000;
const EDITS = 10;
const Again = defineInterval({ name: "Again", type: "schedule", duration: "1s" });
const { configMaps, leases } = resources;

/** Runs a controller that gives each Lease a ConfigMap with a generated name, and keeps an annotation of that up to date. */
export async function playRepeated(namespace: string, trial: RepeatedTrial): Promise<RepeatedResult> {
  const { pattern, kubeconfig, round } = trial;
  await using cluster = await loadCluster({ kubeconfig });
  const client = new KubeClient({ transport: cluster.transport });
  const scope = { namespace, labelSelector: `round=${round}` };
  const owners = pattern === "edits" ? 1 : OBJECTS;
  for (let index = 0; index < owners; index += 1)
    await client.create(leases, { metadata: { namespace, name: `owner-${round}-${index}`, labels: { round } } });
  let awaited = { edit: "", ...Promise.withResolvers<void>() };
  let turns = 0;
  const controller = new Controller("repeated", {
    for: { resource: leases, scope },
    owns: [{ resource: configMaps, scope, predicate: () => false }],
    intervals: [Again],
    concurrency: 4,
    async reconcile({ object, cached, write, requeue, now }) {
      const edit = object.metadata.annotations?.["edit"] ?? "";
      const annotations = { edit, at: String(now()) };
      const [child] = cached(configMaps).ownedBy(object);
      if (child) await write.patch(configMaps, child.metadata, { type: "merge", body: { metadata: { annotations } } });
      else await write.create(configMaps, { metadata: { generateName: "child-", labels: { round }, annotations } });
      if (edit === awaited.edit) awaited.resolve();
      turns += 1;
      return pattern === "edits" ? undefined : requeue.after(Again);
    },
  });
  const featureGates = `StaleControllerConsistencyLease=${namespace !== "twin"}`;
  const stop = new AbortController();
  const running = new ControllerGroup({ controllers: [controller], featureGates }).run({ signal: stop.signal, client });
  await awaited.promise;
  const startedAt = performance.now();
  const editMs: number[] = [];
  if (pattern === "every-second") await sleep(MEASURED_MS);
  for (let index = 0; index < (pattern === "edits" ? EDITS : 0); index += 1) {
    // Half of the edits directly follow the previous write, when the gate is most likely to hold the object.
    await sleep((index % 2) * 1_000);
    awaited = { edit: String(index), ...Promise.withResolvers<void>() };
    const body = { metadata: { annotations: { edit: awaited.edit } } };
    await client.patch(leases, { namespace, name: `owner-${round}-0` }, { type: "merge", body });
    const editedAt = performance.now();
    await awaited.promise;
    editMs.push(performance.now() - editedAt);
  }
  const msPerReconcile = (performance.now() - startedAt) / turns;
  stop.abort();
  await running;
  const children = (await Array.fromAsync(client.list(configMaps, scope))).flatMap(({ items }) => items);
  return { msPerReconcile, editMs, duplicates: children.length - owners };
}
