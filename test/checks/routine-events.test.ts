// Which events wait. Each event that does not wait differs in one thing from one that does.
import { describe, expect, test } from "vitest";
import { type HoldingOptions, createHoldPolicy } from "../../src/jobs/evaluation/holding.ts";
import { Informer } from "../../src/library/cache/index.ts";
import { KubeClient, type Resource, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";

const { cronJobs, jobs, leases, pods } = resources;
/** When the clock of an embedded cluster starts. */
const NOW = "2026-01-01T00:00:00Z";
const DELETE = "delete";

function secondsAgo(seconds: number): string {
  return new Date(Date.parse(NOW) - seconds * 1_000).toISOString().replace(".000", "");
}

interface Draft {
  metadata?: object;
  spec?: object;
  status?: object;
}

/** `known` exists before the cache starts. `events` are merge patches, except that the first creates the object if none is known. */
interface History {
  known?: Draft;
  events: (Draft | typeof DELETE)[];
}

/** Returns whether the handler of a cache gets nothing of the last event for now. */
async function waits(resource: Resource, { known, events }: History, options: Partial<HoldingOptions> = {}) {
  await using cluster = await EmbeddedCluster.start();
  const { objects, clock } = cluster;
  const create = (draft: Draft) => objects.create(resource, { ...draft, metadata: { name: "a", ...draft.metadata } });
  if (known) create(known);
  const env = { clock };
  await using informer = new Informer({
    client: new KubeClient({ transport: cluster.transport(), env }),
    resource,
    env,
  });
  const defaults = { thresholds: [], affectsSuspect: () => false, jobs: () => undefined, clock };
  const policy = createHoldPolicy(resource, { ...defaults, ...options });
  if (policy) informer.hold(policy);
  let received = 0;
  informer.addHandler(() => void (received += 1));
  void informer.run({ signal: new AbortController().signal });
  await cluster.settle();
  for (const [index, event] of events.entries()) {
    received = 0;
    if (event === DELETE) objects.delete(resource, "a", { gracePeriodSeconds: 0 });
    else if (known || index > 0) objects.patch(resource, "a", event);
    else create(event);
    await cluster.settle({ advance: 100 });
  }
  const hasWaited = received === 0;
  await cluster.settle({ advance: 10_000 });
  expect(received).toBeGreaterThan(0);
  return hasWaited;
}

/** The garbage collector does not know this type, and so keeps the object. */
const OWNED = {
  ownerReferences: [{ apiVersion: "example.com/v1", kind: "Backup", name: "export", uid: "owner", controller: true }],
};

const time = (seconds: number) => secondsAgo(seconds).replace("Z", ".000000Z");
const condition = (type: string, status = "True") => ({ type, status });
const main = (state: object, more: object = {}) => [{ name: "main", state, ...more }];
const ends = (type: string, seconds = 0) => ({
  status: { active: 0, conditions: [{ type, status: "True", lastTransitionTime: secondsAgo(seconds) }] },
});

describe("an event of a Lease", () => {
  const spec = { holderIdentity: "one", leaseDurationSeconds: 15, acquireTime: time(600), renewTime: time(30) };
  const renewal = { spec: { renewTime: time(0) } };

  test.for<[string, boolean, History]>([
    ["a renewal", true, { known: { spec }, events: [renewal] }],
    ["a second renewal", true, { known: { spec }, events: [{ spec: { renewTime: time(2) } }, renewal] }],
    ["a new holder", false, { known: { spec }, events: [{ spec: { ...renewal.spec, holderIdentity: "two" } }] }],
    ["a renewal that is 15 s old", true, { known: { spec }, events: [{ spec: { renewTime: time(15) } }] }],
    ["a renewal that is 16 s old", false, { known: { spec }, events: [{ spec: { renewTime: time(16) } }] }],
    ["an update without a time", false, { known: { spec }, events: [{ spec: { renewTime: null } }] }],
    [
      "the renewal of a lock",
      false,
      { known: { spec, metadata: { labels: { "captf.io/lease": "a" } } }, events: [renewal] },
    ],
    ["a creation", false, { events: [{ spec: { ...spec, ...renewal.spec } }] }],
    ["a deletion", false, { known: { spec: { ...spec, ...renewal.spec } }, events: [DELETE] }],
  ])("%s waits: %s", async ([, expected, history]) => {
    expect(await waits(leases, history)).toBe(expected);
  });
});

describe("an event of a Job", () => {
  const metadata = { ...OWNED, generateName: "export-" };
  const known = { metadata, spec: {}, status: { active: 1 } };
  const ready = { status: { ready: 1 } };
  const withStatus = (status: object): History => ({ known, events: [{ status: { ready: 1, ...status } }] });
  const withSpec = (spec: object): History => ({ known: { ...known, spec }, events: [ready] });
  const withMetadata = (other: object): History => ({ known: { ...known, metadata: other }, events: [ready] });
  const label = { metadata: { labels: { team: "shop" } } };
  const counts = { active: 2, ready: 1, succeeded: 1, conditions: ends("SuccessCriteriaMet").status.conditions };

  test.for<[string, boolean, History]>([
    ["a creation", true, { events: [{ metadata, spec: {} }] }],
    ["the creation of one that runs", false, { events: [known] }],
    ["the creation of one with a fixed name", false, { events: [{ metadata: OWNED, spec: {} }] }],
    ["a ready pod", true, withStatus({})],
    ["a ready pod of one with a fixed name", true, withMetadata(OWNED)],
    ["a ready pod of one without an owner", false, withMetadata({ generateName: "export-" })],
    ["a ready pod of one with a finalizer", false, withMetadata({ ...metadata, finalizers: ["example.com/a"] })],
    ["a ready pod of a suspended one", false, withSpec({ suspend: true })],
    ["a ready pod of one with a manual selector", false, withSpec({ manualSelector: true })],
    ["a ready pod of one that another controller manages", false, withSpec({ managedBy: "example.com/a" })],
    ["a failed pod", false, withStatus({ failed: 1 })],
    ["a terminating pod", false, withStatus({ terminating: 1 })],
    ["the loss of all pods", false, withStatus({ active: 0, ready: 0 })],
    ["an uncounted success", true, withStatus({ active: 0, uncountedTerminatedPods: { succeeded: ["p"] } })],
    ["an uncounted failure", false, withStatus({ uncountedTerminatedPods: { failed: ["p"] } })],
    ["its completion", true, { known, events: [ends("Complete")] }],
    ["a completion that is 16 s old", false, { known, events: [ends("Complete", 16)] }],
    ["its failure", false, { known, events: [ends("Failed")] }],
    ["a label", false, { known: { ...known, status: counts }, events: [label] }],
    ["a label after a held event", false, { known, events: [{ status: counts }, label] }],
    ["a label after two held events", false, { known, events: [ready, { status: counts }, label] }],
    ["the deletion of a complete one", true, { known: { ...known, ...ends("Complete", 600) }, events: [DELETE] }],
    ["the deletion of one that runs", false, { known, events: [DELETE] }],
  ])("%s waits: %s", async ([, expected, history]) => {
    expect(await waits(jobs, history)).toBe(expected);
  });

  test.for<[string, boolean, Partial<HoldingOptions>]>([
    ["a threshold of 60 s", true, { thresholds: [{ check: "image-pull", ages: { warningMs: 60_000 } }] }],
    [
      "a shorter one among several",
      false,
      {
        thresholds: [
          { check: "image-pull", ages: { warningMs: 60_000 } },
          { check: "crash-loop", ages: { warningMs: 59_000, criticalMs: 600_000 } },
        ],
      },
    ],
    ["an affected object that looks wrong", false, { affectsSuspect: () => true }],
  ])("with %s, a ready pod waits: %s", async ([, expected, options]) => {
    expect(await waits(jobs, withStatus({}), options)).toBe(expected);
  });
});

describe("an event of a CronJob", () => {
  const spec = { schedule: "* * * * *" };
  const started = { status: { active: [{ name: "a-1" }], lastScheduleTime: NOW } };
  const ended = { status: { active: null, lastSuccessfulTime: NOW } };
  const old = { status: { ...started.status, lastScheduleTime: secondsAgo(60) } };

  test.for<[string, boolean, History]>([
    ["the start of a run", true, { known: { spec }, events: [started] }],
    ["the start of a run next to a schedule that is 60 s old", false, { known: { spec }, events: [old] }],
    ["the end of a run", true, { known: { spec, ...old }, events: [ended] }],
    ["a start with a deadline", false, { known: { spec: { ...spec, startingDeadlineSeconds: 9 } }, events: [started] }],
    ["a start while it is suspended", false, { known: { spec: { ...spec, suspend: true } }, events: [started] }],
    ["a new schedule", false, { known: { spec, ...started }, events: [{ spec: { schedule: "0 * * * *" } }] }],
    ["a creation", false, { events: [{ spec, ...started }] }],
    ["a deletion", false, { known: { spec, ...started }, events: [DELETE] }],
  ])("%s waits: %s", async ([, expected, history]) => {
    expect(await waits(cronJobs, history)).toBe(expected);
  });
});

describe("an event of a pod", () => {
  const metadata = { ...OWNED, finalizers: ["batch.kubernetes.io/job-tracking"] };
  const scheduled = condition("PodScheduled");
  const known = { metadata, spec: {}, status: { phase: "Pending" } };
  const running = {
    phase: "Running",
    conditions: [scheduled, condition("Ready")],
    containerStatuses: main({ running: {} }),
  };
  const exit = (exitCode: number, seconds = 0) => main({ terminated: { exitCode, finishedAt: secondsAgo(seconds) } });
  const unready = [scheduled, condition("Ready", "False")];
  const succeeded = { phase: "Succeeded", conditions: unready, containerStatuses: exit(0) };
  const to = (status: object): History => ({ known, events: [{ status }] });
  const starting = (waiting: object) => to({ conditions: unready, containerStatuses: main({ waiting }) });
  const deleted = (status: object): History => ({ known: { ...known, metadata: OWNED, status }, events: [DELETE] });

  test.for<[string, boolean, History]>([
    ["a creation", true, { events: [known] }],
    ["a creation without an owner", false, { events: [{ ...known, metadata: { finalizers: metadata.finalizers } }] }],
    ["a creation without the finalizer", false, { events: [{ ...known, metadata: OWNED }] }],
    [
      "a creation with a node",
      false,
      { events: [{ ...known, status: { phase: "Pending", conditions: [scheduled] } }] },
    ],
    ["getting a node", true, to({ conditions: [scheduled] })],
    ["getting no node", false, to({ conditions: [condition("PodScheduled", "False")] })],
    ["an unknown condition", false, to({ conditions: [scheduled, condition("DisruptionTarget")] })],
    ["a container that is being created", true, starting({ reason: "ContainerCreating" })],
    ["the same with a message", false, starting({ reason: "ContainerCreating", message: "no network" })],
    ["a missing image", false, starting({ reason: "ErrImagePull" })],
    ["its start", true, to(running)],
    ["a start with a reason", false, to({ ...running, reason: "Evicted" })],
    ["a start with a message", false, to({ ...running, message: "low on memory" })],
    ["a restart", false, to({ ...running, containerStatuses: main({ running: {} }, { restartCount: 1 }) })],
    ["an init container that succeeded long ago", true, to({ ...running, initContainerStatuses: exit(0, 600) })],
    ["an init container that failed", false, to({ ...running, initContainerStatuses: exit(1, 600) })],
    ["turning unready", false, to({ ...running, conditions: unready })],
    ["turning unready after an exit", true, to({ ...succeeded, phase: "Running" })],
    ["its success", true, to(succeeded)],
    ["a success that is 16 s old", false, to({ ...succeeded, containerStatuses: exit(0, 16) })],
    ["the success of two, one long ago", true, to({ ...succeeded, containerStatuses: [...exit(0), ...exit(0, 600)] })],
    ["a success without a time", false, to({ ...succeeded, containerStatuses: [] })],
    ["exit code 1", false, to({ ...succeeded, containerStatuses: exit(1) })],
    ["the phase Failed", false, to({ ...succeeded, phase: "Failed" })],
    ["the deletion of one that succeeded", true, deleted({ ...succeeded, containerStatuses: exit(0, 600) })],
    ["the deletion of one that runs", false, deleted(running)],
    ["a deletion that the finalizer delays", false, { known: { ...known, status: succeeded }, events: [DELETE] }],
  ])("%s waits: %s", async ([, expected, history]) => {
    expect(await waits(pods, history)).toBe(expected);
  });

  test.for([
    ["Suspended", [{ namespace: "default", name: "export" }]],
    ["Complete", []],
  ] as const)("its deletion releases its Job only if that has not finished: %s", async ([type, expected]) => {
    const released: unknown[] = [];
    const held = { peek: () => ends(type), release: (ref: unknown) => released.push(ref) };
    await waits(pods, deleted(succeeded), { jobs: () => ({ held }) as unknown as Informer });
    expect(released).toEqual(expected);
  });
});
