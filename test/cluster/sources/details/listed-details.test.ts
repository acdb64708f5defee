import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ListedDetails } from "../../../../src/cluster/sources/details/listed-details.ts";
import { KubeClient, resources } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";

const MINUTE = 60_000;
const POD = { namespace: "ops", name: "a" };

let cluster: EmbeddedCluster;
let details: ListedDetails;

beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  const env = { clock: cluster.clock };
  details = new ListedDetails({ client: new KubeClient({ transport: cluster.transport(), env }), namespaces: [], env });
});
afterEach(() => cluster[Symbol.asyncDispose]());

async function refresh(): Promise<void> {
  await Promise.all([details.refresh(new AbortController().signal), cluster.settle({ advance: 10_000 })]);
}

describe("the routine list of a workload's pods", () => {
  const USUAL = { state: "running", afterMs: MINUTE, isRoutine: true, isUncertain: false };

  it.each([
    { ...USUAL, when: "after a minute", isNew: false },
    { ...USUAL, when: "after ten minutes", afterMs: 10 * MINUTE, isNew: true },
    { ...USUAL, when: "if its pod waits", state: "waiting", isNew: true },
    { ...USUAL, when: "for a problem", isRoutine: false, isNew: true },
    { ...USUAL, when: "if its pod is uncertain", isUncertain: true, isNew: true },
  ])("is repeated $when: $isNew", async ({ state, afterMs, isRoutine, isUncertain, isNew }) => {
    const status = { containerStatuses: [{ name: "main", state: { [state]: {} } }] };
    const spec = { containers: [{ name: "main", image: "a" }] };
    cluster.objects.create(resources.pods, { metadata: { ...POD, labels: { app: "a" } }, spec, status });
    details.pods("ops", "app=a", true);
    await refresh();
    cluster.objects.delete(resources.pods, POD);
    await cluster.settle({ advance: afterMs });
    if (isUncertain) details.invalidatePod("ops", "a");
    expect(details.pods("ops", "app=a", isRoutine).items).toHaveLength(1);
    await refresh();
    expect(details.pods("ops", "app=a", isRoutine).items).toHaveLength(isNew ? 0 : 1);
  });

  it("takes no list from a problem", async () => {
    const routine = () => Array.from({ length: 70 }, (_, index) => details.pods("ops", `app=${index}`, true));
    routine();
    await refresh();
    details.pods("ops", "app=troubled");
    await refresh();
    expect(details.pods("ops", "app=troubled")).toEqual({ items: [] });
    expect(routine().filter(({ problem }) => problem === undefined)).toHaveLength(60);
  });
});

describe("a long list of Events", () => {
  it.each([
    { namespaces: ["a"], pageSize: 500, counts: [2_000] },
    { namespaces: ["a"], pageSize: 300, counts: [2_100] },
    { namespaces: ["a"], pageSize: 3_000, counts: [2_000] },
    { namespaces: ["a", "b", "c"], pageSize: 500, counts: [2_000, 500, 500] },
  ])("has $counts items from $namespaces with pages of $pageSize", async ({ namespaces, pageSize, counts }) => {
    async function* list(_: unknown, { namespace }: { namespace: string }): AsyncGenerator<object> {
      const event = { metadata: { namespace }, involvedObject: { apiVersion: "v1", kind: "Pod" } };
      for (let page = 0; page < 10; page += 1) yield { items: Array.from({ length: pageSize }, () => event) };
    }
    const client = { quiet: () => ({ list }) } as unknown as KubeClient;
    details = new ListedDetails({ client, namespaces, env: { clock: cluster.clock } });
    const subject = { group: "", kind: "Pod" };
    details.events(subject);
    await refresh();
    const byNamespace = Map.groupBy(details.events(subject).items, ({ metadata }) => metadata.namespace);
    expect(namespaces.map((namespace) => byNamespace.get(namespace)?.length)).toEqual(counts);
  });
});
