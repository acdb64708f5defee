import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { builtInProfiles, type Profile } from "../../../src/cluster/profiles/index.ts";
import type { ControllersReport, ControllerView } from "../../../src/controllers/index.ts";
import type { SidecarOptions } from "../../../src/sidecar/index.ts";
import type { Transport } from "../../../src/library/base/index.ts";
import { JOB_NAME_LABEL, KubeClient, parseLabelSelector, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";

const MINUTE = 60_000;
const OF_JOB = { [JOB_NAME_LABEL]: "export" };
/** Equals the built-in profile, but gets a watch of all pods without a node. */
const ownProfile = { ...builtInProfiles.find(({ resource }) => resource === "pods") } as Profile;

let cluster: EmbeddedCluster;
let client: KubeClient;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
  for (const name of ["shop", "bank"]) cluster.objects.create(resources.namespaces, { metadata: { name } });
});
afterEach(() => cluster[Symbol.asyncDispose]());

async function addPod(
  name: string,
  labels: Record<string, string> = OF_JOB,
  spec: object = {},
  namespace = "shop",
): Promise<void> {
  const pod = {
    metadata: { name, namespace, labels },
    spec: { containers: [{ name: "main", image: "main" }], ...spec },
  };
  await client.create(resources.pods, pod, { fieldManager: "creator" });
}

function patchPod(name: string, patch: object): void {
  cluster.objects.patch(resources.pods, `shop/${name}`, patch);
}

async function writePod(name: string, body: object, fieldManager: string): Promise<void> {
  await client.patch(resources.pods, { namespace: "shop", name }, { type: "merge", body }, { fieldManager });
}

/** Without any sign of a scheduler, a finding is only a remark. */
async function showScheduler(): Promise<void> {
  await addPod("early");
  patchPod("early", { spec: { nodeName: "node-1" } });
  await cluster.settle({ advance: 1_000 });
}

async function schedulers(sidecar: Rig): Promise<readonly ControllerView[]> {
  const { controllers } = await sidecar.json<ControllersReport>("/api/v1/controllers");
  return controllers.filter(({ resources: types }) => types.includes("pods"));
}

/** `after` returns the rows of the schedulers, if both ways to watch give the same. */
async function startBoth(options: Partial<SidecarOptions> = {}) {
  const [shared, alone] = [
    await startSidecar(cluster, options),
    await startSidecar(cluster, { ...options, profiles: [ownProfile] }),
  ];
  const after = async (ms: number): Promise<readonly ControllerView[]> => {
    await cluster.settle({ advance: ms });
    const rows = await schedulers(shared);
    expect(rows).toEqual(await schedulers(alone));
    return rows;
  };
  return { after, [Symbol.asyncDispose]: () => shared.stop().then(() => alone.stop()) };
}

/** Records the requests of a sidecar for pods, and what its watches of whole pods receive. */
function recorded(): {
  readonly options: Partial<SidecarOptions>;
  readonly paths: string[];
  readonly chunks: string[];
} {
  const inner = cluster.transport();
  const [paths, chunks]: [string[], string[]] = [[], []];
  async function* copied(body: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    for await (const chunk of body) {
      chunks.push(Buffer.from(chunk).toString());
      yield chunk;
    }
  }
  const transport: Transport = {
    host: inner.host,
    close: () => inner.close(),
    async exchange(request) {
      const response = await inner.exchange(request);
      if (!request.path.includes("/pods?")) return response;
      paths.push(decodeURIComponent(request.path));
      return request.headers["accept"]?.includes(";as=") ? response : { ...response, body: copied(response.body) };
    },
  };
  return { options: { cluster: { server: "embedded", transport } }, paths, chunks };
}

describe("a pod without a node", () => {
  it.each([
    { labels: OF_JOB, profiles: [], times: 1 },
    { labels: {}, profiles: [], times: 1 },
    { labels: OF_JOB, profiles: [ownProfile], times: 2 },
  ])(
    "with the labels $labels and $profiles.length own profiles arrives $times times",
    async ({ labels, profiles, times }) => {
      const { options, chunks } = recorded();
      await using sidecar = await startSidecar(cluster, { ...options, profiles });
      await addPod("lonely", labels);
      await cluster.settle({ advance: 1_000 });
      expect(chunks.filter((chunk) => chunk.includes("lonely"))).toHaveLength(times);
      expect(await schedulers(sidecar)).toMatchObject([{ waiting: 1 }]);
    },
  );

  it("is never searched with a consistent read of all pods, which scans etcd", async () => {
    const { options, paths } = recorded();
    await using _ = await startSidecar(cluster, options);
    expect(paths.filter((path) => path.includes("spec.nodeName=") && !path.includes("watch=true"))).toEqual([
      "/api/v1/pods?limit=1&fieldSelector=metadata.name=stalewatch-test,spec.nodeName=&resourceVersion=0",
    ]);
  });

  it("makes the scheduler unknown if a profile has a selector that the API server rejects", async () => {
    await using sidecar = await startSidecar(cluster, { profiles: [{ ...ownProfile, fieldSelector: "spec.node=" }] });
    expect(await schedulers(sidecar)).toMatchObject([
      { status: "unknown", why: expect.stringContaining("annot list pods.v1") },
    ]);
  });
});

describe("the pods of Jobs say the same about the scheduler as in a watch of their own", () => {
  it.each([{ namespaces: [] }, { namespaces: ["shop", "bank"] }])(
    "while they wait and get a reaction, in $namespaces",
    async (options) => {
      await addPod("running", OF_JOB, { nodeName: "node-1" });
      await using both = await startBoth(options);
      await showScheduler();
      await addPod("first");
      await addPod("watched", OF_JOB, {}, "bank");
      await both.after(1_000);
      await addPod("of-no-job", {});
      await addPod("gated", OF_JOB, { schedulingGates: [{ name: "quota" }] });
      await addPod("of-another", OF_JOB, { schedulerName: "volcano" });
      expect(await both.after(11 * MINUTE)).toMatchObject([
        { name: "default-scheduler", status: "critical", waiting: 3, objects: { total: 4, paused: 1 } },
        { name: "volcano", status: "info", waiting: 1 },
      ]);
      cluster.objects.delete(resources.pods, "bank/watched");
      await writePod("gated", { spec: { schedulingGates: null } }, "kueue");
      expect((await both.after(5_000))[0]).toMatchObject({ status: "critical", waiting: 3 });
      patchPod("first", {
        status: { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] },
      });
      for (const name of ["gated", "of-no-job", "of-another"]) patchPod(name, { spec: { nodeName: "node-1" } });
      expect(await both.after(5_000)).toMatchObject([
        { status: "ok", waiting: 0, objects: { total: 1 } },
        { status: "ok", waiting: 0, objects: { total: 0 } },
      ]);
    },
  );

  it("with a threshold for a label", async () => {
    const thresholds = [{ check: "no-answer", labels: parseLabelSelector("tier=fast"), ages: { warningMs: 20_000 } }];
    await using both = await startBoth({ thresholds });
    await showScheduler();
    await addPod("fast", { ...OF_JOB, tier: "fast" });
    await addPod("other", { ...OF_JOB, tier: "slow" });
    expect(await both.after(15_000)).toMatchObject([{ status: "pending", waiting: 2 }]);
    const [scheduler] = await both.after(15_000);
    expect(scheduler).toMatchObject({ status: "warning", why: expect.stringMatching(/Pod shop\/fast since/) });
  });

  it("if they were listed", async () => {
    for (const name of ["waiting", "answered"]) await addPod(name);
    await cluster.settle({ advance: MINUTE });
    const status = { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] };
    const options = { fieldManager: "kube-scheduler", subresource: "status" } as const;
    await client.patch(
      resources.pods,
      { namespace: "shop", name: "answered" },
      { type: "merge", body: { status } },
      options,
    );
    await using both = await startBoth();
    const waitingObjects = [{ name: "waiting", sinceSource: "metadata.creationTimestamp" }];
    expect(await both.after(3 * MINUTE)).toMatchObject([{ status: "warning", waitingObjects }]);
  });

  it("after a relist", async () => {
    await using both = await startBoth();
    for (const name of ["bound", "deleted", "recreated"]) await addPod(name);
    await both.after(5_000);
    cluster.faults.halfOpen(resources.pods);
    patchPod("bound", { spec: { nodeName: "node-1" } });
    for (const name of ["deleted", "recreated"]) cluster.objects.delete(resources.pods, `shop/${name}`);
    await addPod("recreated");
    // The relists come at random times, which must not be within the second of the timestamp.
    await cluster.settle({ advance: 2_000 });
    cluster.faults.breakWatches(resources.pods);
    cluster.faults.expire(resources.pods);
    expect(await both.after(30_000)).toMatchObject([{ waitingObjects: [{ name: "recreated" }], lastAnswerAt: null }]);
  });

  it("if two managers fight over one", async () => {
    await using both = await startBoth();
    await addPod("contested");
    for (let write = 0; write < 30; write += 1) {
      await writePod("contested", { metadata: { annotations: { count: String(write) } } }, write % 2 ? "a" : "b");
      await cluster.settle({ advance: 500 });
    }
    expect(await both.after(0)).toMatchObject([{ loops: [{ reason: "WriterFight", managers: ["a", "b"] }] }]);
  });
});

describe("the cached pods of Jobs", () => {
  it.each([
    { isBound: true, finding: null, waiting: 0 },
    { isBound: false, finding: { severity: "warning" }, waiting: 1 },
  ])("do not blame the scheduler for a reaction that their watch has missed: $isBound", async ({ isBound, ...row }) => {
    await using sidecar = await startSidecar(cluster, { probeIntervalMs: 0 });
    await showScheduler();
    await addPod("a");
    await cluster.settle({ advance: 1_000 });
    cluster.faults.dropNext(resources.pods, 1);
    if (isBound) patchPod("a", { spec: { nodeName: "node-1" } });
    await cluster.settle({ advance: 3 * MINUTE });
    expect(await schedulers(sidecar)).toMatchObject([row]);
  });

  it.each([
    { from: OF_JOB, value: null },
    { from: {}, value: "export" },
  ])("and the other pods count a pod once whose label of a Job becomes $value", async ({ from, value }) => {
    await using sidecar = await startSidecar(cluster);
    await addPod("a", from);
    await cluster.settle({ advance: 1_000 });
    patchPod("a", { metadata: { labels: { [JOB_NAME_LABEL]: value } } });
    await cluster.settle({ advance: 1_000 });
    expect(await schedulers(sidecar)).toMatchObject([{ waiting: 1, objects: { total: 1 }, lastAnswerAt: null }]);
    cluster.objects.delete(resources.pods, "shop/a");
    await cluster.settle({ advance: 1_000 });
    expect(await schedulers(sidecar)).toMatchObject([{ waiting: 0, objects: { total: 0 } }]);
  });
});
