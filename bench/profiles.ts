import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { resources } from "../src/runtime/kube/index.ts";
import { EmbeddedCluster, type ObjectDraft } from "../src/testing/index.ts";
import { eventually } from "../test/real/harness/daemon.ts";
import { usageOf } from "../test/real/harness/process-usage.ts";
import { type Benchmark, limit, median } from "./benchmark.ts";
import { BuiltSidecar } from "./load/built-sidecar.ts";

const FEW = 1_000;
const MORE = 20_000;
const MOST_MIB = 30;
/** The maximum depends on when garbage is collected. */
const RUNS = 5;

/** In MiB. */
interface Memory {
  readonly heap: number;
  readonly resident: number;
}

/** Compares the memory of sidecars that start before and after Deployments were added. A threshold makes them keep a label. */
export const profiles: Benchmark = {
  name: "profiles",
  async run() {
    using folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-profiles-"));
    await using cluster = await EmbeddedCluster.start({ http: true });
    const [kubeconfig, thresholds] = [join(folder.path, "kubeconfig"), join(folder.path, "thresholds.yaml")];
    writeFileSync(kubeconfig, cluster.kubeconfig());
    writeFileSync(thresholds, "- { check: no-answer, labels: team=payments, warning: 5m }");
    let total = 0;
    const memoryWith = async (more: number): Promise<Memory> => {
      for (const end = total + more; total < end; total += 1)
        cluster.objects.create(resources.deployments, deployment(total));
      const runs: Memory[] = [];
      while (runs.length < RUNS) runs.push(await memoryOfSidecar(kubeconfig, thresholds, total));
      return { heap: median(runs.map(({ heap }) => heap)), resident: median(runs.map(({ resident }) => resident)) };
    };
    const [before, after] = [await memoryWith(FEW), await memoryWith(MORE)];
    return [
      limit(`heap for ${MORE} more Deployments`, "MiB", after.heap - before.heap, MOST_MIB),
      limit("maximum resident memory for them", "MiB", after.resident - before.resident, MOST_MIB),
    ];
  },
};

async function memoryOfSidecar(kubeconfig: string, thresholds: string, deployments: number): Promise<Memory> {
  const size = { cronJobs: 0, stuck: 0 };
  await using sidecar = await BuiltSidecar.start({ kubeconfig, size }, [`--thresholds=${thresholds}`]);
  const hasAll = async (): Promise<boolean> =>
    (await sidecar.controllers()).controllers.some(({ objects }) => objects.total === deployments);
  await eventually("the sidecar has all Deployments", hasAll, { timeoutMs: 120_000, everyMs: 1_000 });
  const resident = usageOf(sidecar.pid).maximumResidentBytes;
  return { heap: (await sidecar.used()).heapBytes / 2 ** 20, resident: resident / 2 ** 20 };
}

/** Returns the `fieldsV1` of a manager that owns all fields of the value. */
function fieldsOf(value: unknown): object {
  const entries = typeof value === "object" && value !== null ? Object.entries(value) : [];
  return Object.fromEntries(entries.map(([key, inner]) => [`f:${key}`, fieldsOf(inner)]));
}

/** An acknowledged Deployment with the usual labels of Helm, as `kubectl apply` leaves it. */
function deployment(index: number): ObjectDraft {
  const name = `checkout-service-worker-${index}`;
  const labels = {
    "app.kubernetes.io/name": name,
    "app.kubernetes.io/instance": `${name}-prod`,
    "app.kubernetes.io/version": `1.42.${index}`,
    "app.kubernetes.io/managed-by": "Helm",
    team: "payments",
  };
  const env = [1, 2, 3, 4].map((number) => ({ name: `SETTING_${number}`, value: `value-${number}` }));
  const containers = [{ name: "main", image: `example.test/app:1.42.${index}`, env }];
  const spec = {
    replicas: 3,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  };
  const status = { observedGeneration: 1, replicas: 3, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 3 };
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ spec }) };
  const write = { operation: "Update", apiVersion: "apps/v1", time: "2026-12-01T10:00:00Z", fieldsType: "FieldsV1" };
  const managedFields = [
    { ...write, manager: "kubectl-client-side-apply", fieldsV1: fieldsOf({ metadata: { labels, annotations }, spec }) },
    { ...write, manager: "kube-controller-manager", subresource: "status", fieldsV1: fieldsOf({ status }) },
  ];
  return { metadata: { name, namespace: "default", labels, annotations, managedFields }, spec, status };
}
