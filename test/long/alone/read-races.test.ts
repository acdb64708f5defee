// Compares plain controller-runtime, its read-your-writes option and the Go package, and measures their throughput.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DelayingProxy, describeReal, RealCluster, requireTool } from "../../real/harness/index.ts";

type Outcomes = Record<string, { stale: number; blocked: number }>;
interface Pace {
  readonly perSecond: number;
  readonly stale: number;
}
interface Editing {
  readonly milliseconds: readonly number[];
  readonly children: number;
}

const FROZEN = 3_600_000;
const PATTERNS = ["list-by-owner", "refetch", "list-all", "own-children", "shared-parent", "every-second"];
const SLOW = { timeout: 900_000 };

describeReal("cached reads after a write", ["openssl", "etcd", "kube-apiserver", "read-peer"], () => {
  let cluster: RealCluster;
  let runs = 0;
  beforeAll(async () => {
    cluster = await RealCluster.start({ controllerManager: false });
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  async function run<T>(fault: number | "forbidden", ...flags: string[]): Promise<T> {
    runs += 1;
    const namespace = `run-${runs}`;
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: namespace } });
    const delayMs = fault === "forbidden" ? 0 : fault;
    await using proxy = await DelayingProxy.start(cluster, { resource: "configmaps", delayMs });
    proxy.forbidsWatches = fault === "forbidden";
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

  test("with watches that are 4 s late, the package still wins every race", SLOW, async () => {
    const [builtin, ours] = await Promise.all(
      ["builtin", "package"].map((mode) => run<Outcomes>(4_000, `--mode=${mode}`)),
    );
    console.log(JSON.stringify({ builtin, package: ours }));
    for (const [race, outcome] of Object.entries(ours ?? {}))
      expect.soft(outcome, race).toEqual({ stale: 0, blocked: 0 });
  });

  test.for([0, 300, 1_500, 30_000, FROZEN, "forbidden"] as const)(
    "an edit is at most half a second later than the twin's, and makes no duplicate, if the child's watch is %s",
    SLOW,
    async (fault) => {
      const editsOf = (mode: string): Promise<Editing> => run<Editing>(fault, "--trial=edits", `--mode=${mode}`);
      const [plain, ours] = await Promise.all([editsOf("plain"), editsOf("package")]);
      console.log(JSON.stringify({ fault, plain, package: ours }));
      const extraMs = ours.milliseconds.map((ms, index) => ms - (plain.milliseconds[index] ?? 0));
      expect(Math.max(...extraMs)).toBeLessThanOrEqual(500);
      expect(ours.children).toBe(1);
    },
  );

  /** All three run at once, so that whatever else the machine does affects them alike. */
  async function compare(pattern: string, workers: number, delayMs: number): Promise<{ ratio: number; stale: number }> {
    const flags = ["--trial=throughput", `--pattern=${pattern}`, `--workers=${workers}`];
    const paceOf = (mode: string): Promise<Pace> => run<Pace>(delayMs, `--mode=${mode}`, ...flags);
    const [plain, builtin, ours] = await Promise.all([paceOf("plain"), paceOf("builtin"), paceOf("package")]);
    const cellOf = ({ perSecond, stale }: Pace): string =>
      `${(perSecond / plain.perSecond).toFixed(2)} (${stale} stale)`;
    const cells = [`plain ${plain.perSecond.toFixed(1)}/s (${plain.stale} stale)`, `builtin ${cellOf(builtin)}`];
    console.log([pattern, `${workers} workers`, `${delayMs} ms`, ...cells, `package ${cellOf(ours)}`].join(" | "));
    return { ratio: ours.perSecond / plain.perSecond, stale: ours.stale };
  }

  describe.each([0, 300, 1_500, 30_000])("with watches that are %d ms late", (delayMs) => {
    test.for([1, 4])("%d workers keep 0.9 of their throughput, and no read is stale", SLOW, async (workers) => {
      // More programs at once would only measure the API server.
      const batches = workers === 1 ? [PATTERNS] : PATTERNS.map((pattern) => [pattern]);
      for (const batch of batches) {
        const checks = batch.map(async (pattern) => {
          const { ratio, stale } = await compare(pattern, workers, delayMs);
          expect.soft(ratio, pattern).toBeGreaterThanOrEqual(0.9);
          expect.soft(stale, pattern).toBe(0);
        });
        await Promise.all(checks);
      }
    });

    // A late watch holds each object for a quarter of a second after its write, so this throughput is only reported.
    test("no read is stale if the same objects are always due", SLOW, async () => {
      const results = await Promise.all([1, 4].map((workers) => compare("same-objects", workers, delayMs)));
      expect(results.map(({ stale }) => stale)).toEqual([0, 0]);
    });
  });
});
