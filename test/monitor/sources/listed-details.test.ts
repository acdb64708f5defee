import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ListedDetails } from "../../../src/monitor/sources/details/listed-details.ts";
import { KubeClient, resources } from "../../../src/runtime/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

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
  it.each([
    { when: "after a minute", state: "running", afterMs: MINUTE, isRoutine: true, isDoubted: false, isNew: false },
    {
      when: "after ten minutes",
      state: "running",
      afterMs: 10 * MINUTE,
      isRoutine: true,
      isDoubted: false,
      isNew: true,
    },
    { when: "if its pod waits", state: "waiting", afterMs: MINUTE, isRoutine: true, isDoubted: false, isNew: true },
    { when: "for a problem", state: "running", afterMs: MINUTE, isRoutine: false, isDoubted: false, isNew: true },
    {
      when: "if its pod is in doubt",
      state: "running",
      afterMs: MINUTE,
      isRoutine: true,
      isDoubted: true,
      isNew: true,
    },
  ])("is repeated $when: $isNew", async ({ state, afterMs, isRoutine, isDoubted, isNew }) => {
    const status = { containerStatuses: [{ name: "main", state: { [state]: {} } }] };
    const spec = { containers: [{ name: "main", image: "a" }] };
    cluster.objects.create(resources.pods, { metadata: { ...POD, labels: { app: "a" } }, spec, status });
    details.pods("ops", "app=a", true);
    await refresh();
    cluster.objects.delete(resources.pods, POD);
    await cluster.settle({ advance: afterMs });
    if (isDoubted) details.doubtPod("ops", "a");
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
