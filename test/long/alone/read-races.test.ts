// Compares plain controller-runtime, its read-your-writes option and the Go package, and measures what waiting for writes costs.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { DelayingProxy, describeReal, RealCluster, requireTool } from "../../real/harness/index.ts";

type Outcomes = Record<string, { stale: number; blocked: number }>;

const SLOW = { timeout: 900_000 };

describeReal("cached reads after a write", ["openssl", "etcd", "kube-apiserver", "read-peer"], () => {
  let cluster: RealCluster;
  let runs = 0;
  beforeAll(async () => {
    cluster = await RealCluster.start({ controllerManager: false });
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  async function run<T>(delayMs: number, ...flags: string[]): Promise<T> {
    runs += 1;
    const namespace = `run-${runs}`;
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: namespace } });
    await using proxy = await DelayingProxy.start(cluster, { resource: "configmaps", delayMs });
    // A streamed list would be late too, which only delays the start.
    const env = { KUBECONFIG: cluster.kubeconfig({ server: proxy.server }), KUBE_FEATURE_WatchListClient: "false" };
    const { stdout } = await promisify(execFile)(requireTool("read-peer"), [...flags, `--namespace=${namespace}`], {
      env,
    });
    return JSON.parse(stdout);
  }

  test("with watches that are 0.3 s late, only the package wins every race", SLOW, async () => {
    const [plain, builtin, ours] = await Promise.all(
      ["plain", "builtin", "package"].map((mode) => run<Outcomes>(300, `--mode=${mode}`)),
    );
    console.log(JSON.stringify({ plain, builtin, package: ours }));
    for (const [race, outcome] of Object.entries(ours ?? {})) {
      expect.soft(outcome, race).toEqual({ stale: 0, blocked: 0 });
      if (race !== "unselected") expect.soft(plain?.[race]?.stale, `${race} is a race`).toBeGreaterThan(5);
    }
    expect(Object.keys(ours ?? {})).toHaveLength(10);
  });

  test("with watches that are 4 s late, the package's reads give up, but its gate holds", SLOW, async () => {
    const [builtin, ours] = await Promise.all(
      ["builtin", "package"].map((mode) => run<Outcomes>(4_000, `--mode=${mode}`)),
    );
    console.log(JSON.stringify({ builtin, package: ours }));
    expect(ours).toMatchObject({ "next-reconcile": { stale: 0 }, "outside-reconcile": { stale: 10, blocked: 0 } });
  });

  test.for([
    { delayMs: 0, atLeast: 0.95 },
    { delayMs: 300, atLeast: 0.9 },
    { delayMs: 1_500, atLeast: 0.9 },
    { delayMs: 30_000, atLeast: 0.95 },
  ])(
    "the wait keeps $atLeast of the throughput with watches that are $delayMs ms late",
    SLOW,
    async ({ delayMs, atLeast }) => {
      // Both run at once, so that whatever else the machine does affects them alike.
      const ratioOf = async (...flags: string[]): Promise<number> => {
        const modes = ["package", "no-wait"].map((mode) =>
          run<number>(delayMs, "--trial=throughput", `--mode=${mode}`, ...flags),
        );
        const [waiting = 0, without = 0] = await Promise.all(modes);
        return waiting / without;
      };
      const ratios = [await ratioOf(), await ratioOf(), await ratioOf()].toSorted((a, b) => a - b);
      console.log(JSON.stringify({ delayMs, ratios, readingAllWrites: await ratioOf("--reads-all") }));
      expect(ratios[1]).toBeGreaterThanOrEqual(atLeast);
    },
  );
});
