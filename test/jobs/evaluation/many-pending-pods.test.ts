import { describe, expect, it } from "vitest";
import { resolveEnv } from "../../../src/library/base/index.ts";
import { LookupReader } from "../../../src/jobs/evaluation/lookups.ts";
import {
  type DeepReadonly,
  intercepted,
  type KubeObject,
  type Resource,
  resources,
  type Scope,
} from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { addJob, addPod, LiveEvaluation } from "../rig.ts";
import { jobsInCluster } from "../../reports/reports.ts";

const MINUTE = 60_000;
const PAGE = 500;
const PODS = 5_000;

interface Crowd {
  readonly namespaces: number;
  readonly eventsPerPod: number;
  /** How many pods begin to wait in each second. */
  readonly perSecond: number;
  /** Requests in a minute once all pods wait. */
  readonly requests: number;
}

/** Responds to lists of events as the API server would, and calls `onRequest` for each page. */
function eventServer(
  { namespaces, eventsPerPod }: Crowd,
  onRequest: () => void,
): ConstructorParameters<typeof LookupReader>[0]["client"] {
  const events = Array.from({ length: PODS * eventsPerPod }, (_, index) => ({
    metadata: { namespace: `n-${(index % PODS) % namespaces}`, name: "e", uid: `${index}`, resourceVersion: "1" },
    involvedObject: { uid: `pod-${index % PODS}` },
  }));
  const byNamespace = Map.groupBy(events, ({ metadata }) => metadata.namespace);
  const bySelector = Map.groupBy(events, ({ involvedObject }) => `involvedObject.uid=${involvedObject.uid}`);
  return {
    async *list<T extends KubeObject>(_: Resource<T>, { namespace, fieldSelector }: Scope = {}) {
      const ofNamespace = namespace === undefined ? events : byNamespace.get(namespace);
      const items = (fieldSelector === undefined ? ofNamespace : bySelector.get(fieldSelector)) ?? [];
      for (let at = 0; at < items.length; at += PAGE) {
        onRequest();
        const page = items.slice(at, at + PAGE) as readonly KubeObject[] as readonly DeepReadonly<T>[];
        yield { items: page, resourceVersion: "1", last: at + PAGE >= items.length };
      }
    },
  };
}

describe("lookups for 5,000 pending pods", () => {
  it.each<Crowd>([
    { namespaces: 1, eventsPerPod: 3, perSecond: PODS, requests: 30 },
    { namespaces: 1, eventsPerPod: 6, perSecond: 25, requests: 60 },
    { namespaces: 20, eventsPerPod: 3, perSecond: PODS, requests: 40 },
    { namespaces: 1_000, eventsPerPod: 3, perSecond: 25, requests: 30 },
    { namespaces: PODS, eventsPerPod: 3, perSecond: PODS, requests: 30 },
  ])("in $namespaces namespaces, $perSecond more each second, need $requests requests a minute", async (crowd) => {
    const clock = new VirtualClock();
    const minutes: number[] = [];
    const client = eventServer(crowd, () => minutes.push(Math.floor(clock.monotonic() / MINUTE)));
    const reader = new LookupReader({ client, env: resolveEnv({ clock }) });
    const askedAt = new Map<string, number>();
    const delays: number[] = [];
    reader.addUser({
      hasSuspect: () => true,
      changed: (about) => delays.push(clock.now() - (askedAt.get(about.split(" ").at(-1) ?? "") ?? 0)),
    });
    const read = (pod: number): readonly object[] | undefined => {
      const namespace = `n-${pod % crowd.namespaces}`;
      return reader.read({ resource: resources.events, namespace, by: "about", value: `pod-${pod}` }, []);
    };
    const stop = new AbortController();
    const running = reader.run({ signal: stop.signal });
    for (let pod = 0; pod < PODS; pod += 1) {
      askedAt.set(`pod-${pod}`, clock.now());
      read(pod);
      if ((pod + 1) % crowd.perSecond === 0) await clock.advance(1_000);
    }
    await clock.advance(3 * MINUTE);
    stop.abort();
    await running;

    const perMinute = [...Map.groupBy(minutes, (minute) => minute).values()].map(({ length }) => length);
    expect(Math.max(...perMinute)).toBeLessThanOrEqual(300 + (PODS * crowd.eventsPerPod) / PAGE);
    expect(perMinute.at(-2)).toBe(crowd.requests);
    expect(delays).toHaveLength(PODS);
    expect(Math.max(...delays)).toBeLessThanOrEqual(30_000);
    const sizes = new Set(Array.from({ length: PODS }, (_, pod) => read(pod)?.length));
    expect(sizes).toEqual(new Set([crowd.eventsPerPod]));
  });
});

/** Evaluates the cluster an hour later, within `--request-timeout`. */
async function evaluateOnce(cluster: EmbeddedCluster): Promise<object> {
  await cluster.settle({ advance: 60 * MINUTE });
  const direct = cluster.connect();
  let requests = 0;
  const counted = intercepted(direct, (request) => {
    if (request.path.includes("/events")) requests += 1;
    return direct.transport.exchange(request);
  });
  const { clock } = cluster;
  const startedAt = clock.now();
  const options = { userAgent: "test", namespaces: [], ownerRules: [], discoverOwners: false, thresholds: [] };
  const evaluation = jobsInCluster({
    ...options,
    cluster: counted,
    all: false,
    timeoutMs: 30_000,
    env: { clock },
  }).then(({ findings, unread }) => ({
    ms: clock.now() - startedAt,
    requests,
    findings: findings.length,
    checks: [...new Set(findings.map(({ check }) => check))],
    unread: [...new Set(unread.map(({ what, required }) => `${what} ${required}`))],
  }));
  await cluster.settle({ advance: 30_000 });
  return await evaluation;
}

describe("pods that cannot mount a volume, each in its own namespace", () => {
  const JOBS = 120;
  const startTime = "2026-01-01T00:00:00Z";

  async function crowdedCluster(): Promise<EmbeddedCluster> {
    const cluster = await EmbeddedCluster.start();
    for (let index = 0; index < JOBS; index += 1) {
      const metadata = { namespace: `n-${index}` };
      const { uid } = addJob(cluster, "a", { metadata, status: { startTime, active: 1 } });
      addPod(cluster, "a", uid, { metadata, spec: { nodeName: "worker-1" }, status: { phase: "Pending", startTime } });
      cluster.objects.create(resources.events, {
        metadata: { ...metadata, name: "mount" },
        involvedObject: { uid: cluster.objects.get(resources.pods, { ...metadata, name: "a-x" })?.metadata.uid ?? "" },
        type: "Warning",
        reason: "FailedMount",
        message: 'configmap "settings" not found',
        firstTimestamp: startTime,
      });
    }
    return cluster;
  }

  it("are all reported at the threshold by a sidecar", async () => {
    await using cluster = await crowdedCluster();
    await using live = await LiveEvaluation.start(cluster);
    await cluster.settle({ advance: 15 * MINUTE });
    expect(live.states()).toEqual(Array.from({ length: JOBS }, () => "a volume-mount stuck warning"));
    expect(live.lookupPaths.length).toBeLessThan(30);
  });

  it("cost one evaluation a single request", async () => {
    await using cluster = await crowdedCluster();
    expect(await evaluateOnce(cluster)).toEqual({
      ms: 0,
      requests: 1,
      findings: JOBS,
      checks: ["volume-mount"],
      unread: [],
    });
  });

  it.each([
    [
      "slow",
      24_000,
      (cluster: EmbeddedCluster) => cluster.faults.slowRequests({ match: { resource: "events" }, ms: MINUTE }),
    ],
    ["forbidden", 0, (cluster: EmbeddedCluster) => cluster.forbid({ resource: "events" })],
  ])("are reported without details if events are %s", async (_, ms, fail) => {
    await using cluster = await crowdedCluster();
    fail(cluster);
    expect(await evaluateOnce(cluster)).toEqual({
      ms,
      requests: 1,
      findings: JOBS,
      checks: ["no-progress"],
      unread: ["events false"],
    });
  });
});
