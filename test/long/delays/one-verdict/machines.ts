// A controller of the library that runs one Job per generation of a Machine, and more on a schedule. The variable SCOPE is the JSON of the
// scope of its Machines. Its cache of Jobs has the same label selector, and no namespace.
import {
  addFinalizer,
  Controller,
  defineResource,
  Manager,
  type ObjectMeta,
  resources,
  type Scope,
  stopOnSignals,
} from "../../../../src/index.ts";
import { ActiveJobRequeue, DriftCheck, LagGuard, nextAction, RunSchedule } from "../../../../src/patterns.ts";

interface Machine {
  metadata: ObjectMeta;
  spec: { driftSeconds: number };
  status?: { activeJob?: string; applied?: number; lastRun?: string };
}

const BLOCK_MOVE = "clusterctl.cluster.x-k8s.io/block-move";
const FINALIZER = "example.com/machine";

const { SCOPE = "{}", METRICS = "0", STATUS = "0" } = process.env;
const scope = JSON.parse(SCOPE) as Scope;
const machines = defineResource<Machine>({
  group: "example.com",
  version: "v1",
  kind: "Machine",
  resource: "machines",
});
const drift = new RunSchedule({ interval: DriftCheck, op: "drift" });
const guard = new LagGuard({
  controller: "machine",
  resource: machines,
  conventions: {
    activeJob: ({ status }) => status?.activeJob,
    isMarked: ({ metadata }) => metadata.annotations?.[BLOCK_MOVE] !== undefined,
    ownerLabels: ({ metadata }) => ({ machine: metadata.name }),
  },
});

const controller = new Controller("machine", {
  for: { resource: machines, scope },
  owns: [{ resource: resources.jobs, scope: scope.labelSelector ? { labelSelector: scope.labelSelector } : {} }],
  intervals: [DriftCheck, ActiveJobRequeue],
  // The scene needs waits that are as long as the lag.
  waitForCache: true,
  async reconcile(context) {
    const { object, write, now, requeue } = context;
    const { metadata, spec, status } = object;
    if (!metadata.deletionTimestamp && (await addFinalizer(write, machines, object, FINALIZER))) return undefined;
    const lag = await guard.check(context);
    if (lag.requeue) return lag.requeue;
    if (status?.activeJob) {
      const done = await lag.cleanup.patchStatus({ activeJob: null, lastRun: new Date(now()).toISOString() });
      return done ?? (await lag.cleanup.removeAnnotations(BLOCK_MOVE));
    }
    if (metadata.deletionTimestamp) return lag.cleanup.removeFinalizer(FINALIZER);

    const last = status?.lastRun ? Date.parse(status.lastRun) : undefined;
    const due = drift.due({ uid: metadata.uid, last, everyMs: spec.driftSeconds * 1_000 }, now());
    const next = nextAction({ due: [due], startNow: status?.applied === metadata.generation ? [] : ["apply"] }, now());
    if (!next?.start) return next?.requeue;

    const marked = { metadata: { annotations: { [BLOCK_MOVE]: "true" } } };
    await write.patch(machines, metadata, { type: "merge", body: marked });
    const labels = { ...metadata.labels, machine: metadata.name };
    const job = await write.create(resources.jobs, {
      metadata: { generateName: `${metadata.name}-${next.start}-`, labels },
      spec: {
        template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "example.test/main" }] } },
      },
    });
    await write.patchStatus(object, { activeJob: job.metadata.name, applied: metadata.generation });
    return requeue.after(ActiveJobRequeue);
  },
});

const addresses = { metricsBindAddress: METRICS, statusBindAddress: STATUS, healthProbeBindAddress: "0" };
await new Manager({ controllers: [controller], syncPeriod: "2m", ...addresses }).run({ signal: stopOnSignals() });
