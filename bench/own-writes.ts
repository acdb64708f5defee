// Measures what it costs to read one's own writes: a Manager runs beside its twin, which has the feature gate off and so
// reads only its caches. Each has its own process and namespace on one real API server, and gives 200 objects a child.
// Both run at once, so that whatever else the machine does affects them alike. The goal is 0.9 of the twin's throughput.
// Then only the child's watch is at fault, while a few objects are due every second, or one is edited. No edit may take
// half a second longer than the twin's.
import { DelayingProxy } from "../test/real/harness/proxies.ts";
import { RealCluster } from "../test/real/harness/real-cluster.ts";
import { persistently } from "../test/real/harness/raw-client.ts";
import { missingLine, missingTools, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit, NO_GOAL } from "./benchmark.ts";
import { Child } from "./child.ts";
import type { RepeatedResult, RepeatedTrial } from "./load/editing-controller.ts";
import type { Pattern, Result, Trial } from "./load/reading-controller.ts";

const TOOLS: readonly Tool[] = ["openssl", "etcd", "kube-apiserver"];
const OBJECTS = 200;
const PATTERNS: readonly Pattern[] = ["by-owner", "refetch", "list-all", "own-children", "shared-parent"];
const DELAYS_MS = [0, 300, 1_500, 30_000];
const CHILD_FAULTS = {
  "on time": 0,
  "0.3 s late": 300,
  "1.5 s late": 1_500,
  "30 s late": 30_000,
  frozen: 3_600_000,
  forbidden: 0,
};
const SIDES = ["stalewatch", "twin"] as const;
const GROUP = "bench.example.com";

export const ownWrites: Benchmark = {
  name: "own-writes",
  missing: () => (missingTools(TOOLS).length > 0 ? missingLine(TOOLS) : undefined),
  async run() {
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await RealCluster.start({ controllerManager: false }));
    await install(cluster);
    const proxy = stack.use(await DelayingProxy.start(cluster, { resource: ["claims", "configmaps"], delayMs: 0 }));
    const kubeconfig = cluster.kubeconfig({ server: proxy.server });
    const children = SIDES.map((side) =>
      stack.use(Child.script("load/reading-controller.ts", side, GROUP, kubeconfig)),
    );
    const tell = <T>(command: string): Promise<T[]> =>
      Promise.all(children.map((child) => (child.send(command), child.next<T>())));
    let round = 0;
    const play = async (trial: Omit<Trial, "round" | "objects">): Promise<Result[]> => {
      round += 1;
      proxy.delayMs = 0;
      await tell(JSON.stringify({ ...trial, round: String(round), objects: OBJECTS } satisfies Trial));
      proxy.delayMs = trial.delayMs;
      return tell<Result>("start");
    };
    await play({ pattern: "refetch", workers: 4, delayMs: 0 }); // warms up
    const figures: Comparison[] = [];
    for (const pattern of PATTERNS) {
      for (const workers of [1, 4]) {
        for (const delayMs of DELAYS_MS) {
          const [ours, twin] = (await play({ pattern, workers, delayMs })) as [Result, Result];
          figures.push(...figuresOf(`${pattern}, ${workers} at once, ${delayMs / 1_000} s late`, ours, twin));
        }
      }
    }
    for (const [fault, delayMs] of Object.entries(CHILD_FAULTS)) {
      await using childProxy = await DelayingProxy.start(cluster, { resource: "configmaps", delayMs });
      childProxy.forbidsWatches = fault === "forbidden";
      for (const pattern of ["every-second", "edits"] as const) {
        round += 1;
        const trial: RepeatedTrial = {
          pattern,
          round: String(round),
          kubeconfig: cluster.kubeconfig({ server: childProxy.server }),
        };
        const [ours, twin] = (await tell(JSON.stringify(trial))) as [RepeatedResult, RepeatedResult];
        figures.push(...repeatedFiguresOf(`${pattern}, the child's watch ${fault}`, ours, twin));
      }
    }
    return figures;
  },
};

function figuresOf(name: string, ours: Result, twin: Result): Comparison[] {
  if (ours.staleReads > 0) throw new Error(`${name}: ${ours.staleReads} reads missed a write`);
  const beside = (what: string, unit: string, field: keyof Result, goal: number): Comparison =>
    compare({ name: `${name}: ${what}`, unit, ours: ours[field], peer: "twin", peerValue: twin[field], goal });
  return [
    beside("time per object", "ms", "msPerObject", 1 / 0.9),
    beside("stale reads", "reads", "staleReads", NO_GOAL),
    beside("skips", "skips", "skips", NO_GOAL),
    limit(`${name}: worker time in skips`, "%", 100 * ours.skippedShare, 5),
  ];
}

function repeatedFiguresOf(name: string, ours: RepeatedResult, twin: RepeatedResult): Comparison[] {
  if (ours.duplicates > 0) throw new Error(`${name}: ${ours.duplicates} duplicates`);
  const extraMs = ours.editMs.map((ms, index) => ms - (twin.editMs[index] ?? 0));
  if (extraMs.length > 0) return [limit(`${name}: longest delay beyond the twin's`, "ms", Math.max(...extraMs), 500)];
  const [mine, peerValue] = [ours.msPerReconcile, twin.msPerReconcile];
  return [
    compare({ name: `${name}: time per reconcile`, unit: "ms", ours: mine, peer: "twin", peerValue, goal: 1 / 0.9 }),
  ];
}

async function install({ raw }: RealCluster): Promise<void> {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1", served: true, storage: true, schema, subresources: { status: {} } }];
  const spec = { group: GROUP, names: { kind: "Claim", plural: "claims" }, scope: "Namespaced", versions };
  await raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: `claims.${GROUP}` },
    spec,
  });
  for (const namespace of SIDES) {
    await raw.post("/api/v1/namespaces", { metadata: { name: namespace } });
    for (let index = 0; index < OBJECTS; index += 1) {
      const claim = { apiVersion: `${GROUP}/v1`, kind: "Claim", metadata: { name: `claim-${index}` } };
      await persistently(() => raw.post(`/apis/${GROUP}/v1/namespaces/${namespace}/claims`, claim));
    }
  }
}
