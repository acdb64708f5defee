import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ControllersAnswer } from "../src/monitor/controllers/index.ts";
import { eventually, RealCluster } from "../test/real/harness/index.ts";
import { missingLine, missingTools, requireTool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, limit, NO_GOAL } from "./benchmark.ts";
import { medianOf, medians, node, runInTurn } from "./commands.ts";
import { buildCommand } from "./load/built-sidecar.ts";
import { inParallel } from "./load/in-parallel.ts";

const TYPES = 300;
const GROUPS = 30;
const OBJECTS = 50_000;
/** Half of the objects are of these types, so that their lists have many pages. */
const LARGE_TYPES = 5;
const RUNS = 3;
const MOST_RESIDENT_MIB = 512;
const CREATED_AT = "2026-01-01T00:00:00Z";

interface Type {
  readonly group: string;
  readonly kind: string;
  readonly plural: string;
}

/** Compares `stalewatch controllers` with the tables of `kubectl get`, on a real API server with types that have no profile. */
export const types: Benchmark = {
  name: "types",
  missing() {
    const missing = missingTools(["openssl", "etcd", "kube-apiserver", "kubectl"]);
    return missing.length > 0 ? missingLine(missing) : undefined;
  },
  async run() {
    using folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-bench-"));
    const command = buildCommand(folder.path);
    await using cluster = await RealCluster.start({ controllerManager: false });
    await fill(cluster);
    const access = `--kubeconfig=${cluster.kubeconfig()}`;
    const names = Array.from({ length: TYPES }, (_, index) => nameOf(typeAt(index)));
    const controllers = [command, "controllers", "-A", access];
    const get = [requireTool("kubectl"), "get", names.join(), "-A", access, `--cache-dir=${folder.path}`] as const;
    const [ours = [], kubectl = []] = runInTurn([node(...controllers), get], RUNS);
    requireAll(
      execFileSync(process.execPath, [...controllers, "-o", "json"], { encoding: "utf8", maxBuffer: 2 ** 28 }),
    );
    const what = `controllers with ${TYPES} types and ${OBJECTS} objects`;
    return [
      compare({ name: what, unit: "ms", peer: "kubectl", goal: 3, ...medians("ms", ours, kubectl) }),
      compare({ name: `${what}: CPU`, unit: "ms", peer: "kubectl", goal: NO_GOAL, ...medians("cpuMs", ours, kubectl) }),
      limit(`${what}: resident memory`, "MiB", medianOf("mib", ours), MOST_RESIDENT_MIB),
    ];
  },
};

/** A fast answer is worthless if it leaves types out. */
function requireAll(json: string): void {
  const { checked, controllers } = JSON.parse(json) as ControllersAnswer;
  const own = controllers.filter(({ resources }) => resources.some(isOwn));
  const [count, objects] = [checked.filter(isOwn).length, own.reduce((sum, row) => sum + row.objects.total, 0)];
  if (count !== TYPES || objects !== OBJECTS) throw new Error(`checked only ${count} types and ${objects} objects`);
}

function isOwn(name: string): boolean {
  return name.endsWith(".example.com");
}

function typeAt(index: number): Type {
  return { group: `operator${index % GROUPS}.example.com`, kind: `Kind${index}Thing`, plural: `kind${index}things` };
}

function nameOf({ plural, group }: Type): string {
  return `${plural}.${group}`;
}

/** Writes the objects to etcd before their types exist, which is much faster than two requests for each. */
async function fill(cluster: RealCluster): Promise<void> {
  await inParallel(OBJECTS, async (index) => {
    const type = typeAt(Math.floor(index / 2) % (index % 2 === 0 ? LARGE_TYPES : TYPES));
    const name = `object-${index}`;
    await cluster.writeToEtcd(`${type.group}/${type.plural}/default/${name}`, objectOf(type, name));
  });
  await inParallel(TYPES, async (index) => {
    await cluster.raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definitionOf(typeAt(index)));
  });
  // The API server fills its cache of a type at the first request. In a real cluster, a controller has sent that long ago.
  await inParallel(TYPES, async (index) => {
    const { group, plural } = typeAt(index);
    const path = `/apis/${group}/v1/${plural}?resourceVersion=0&fieldSelector=metadata.name%3Dnone`;
    const isServed = async (): Promise<boolean> => (await cluster.raw.exchange("GET", path)).status === 200;
    await eventually(`${plural} are served`, isServed, { timeoutMs: 600_000, everyMs: 500 });
  });
}

function definitionOf(type: Type): object {
  const { group, kind, plural } = type;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1", served: true, storage: true, schema, subresources: { status: {} } }];
  return { metadata: { name: nameOf(type) }, spec: { group, scope: "Namespaced", names: { kind, plural }, versions } };
}

/** An object that its controller has answered. */
function objectOf({ group, kind }: Type, name: string): object {
  const apiVersion = `${group}/v1`;
  const labels = { "app.kubernetes.io/name": name, "app.kubernetes.io/managed-by": "Helm", team: "payments" };
  const spec = { size: 3, region: "eu-west-1", source: { url: `https://example.test/${name}.git`, branch: "main" } };
  const ready = { type: "Ready", status: "True", reason: "Succeeded", message: "the object is up to date" };
  const status = {
    observedGeneration: 1,
    conditions: [{ ...ready, observedGeneration: 1, lastTransitionTime: CREATED_AT }],
  };
  const write = { operation: "Update", apiVersion, time: CREATED_AT, fieldsType: "FieldsV1" };
  const managedFields = [
    { ...write, manager: "helm", fieldsV1: { "f:spec": { "f:size": {}, "f:region": {}, "f:source": {} } } },
    {
      ...write,
      manager: group,
      subresource: "status",
      fieldsV1: { "f:status": { "f:conditions": {}, "f:observedGeneration": {} } },
    },
  ];
  const identity = { name, namespace: "default", uid: randomUUID(), generation: 1, creationTimestamp: CREATED_AT };
  return { apiVersion, kind, metadata: { ...identity, labels, managedFields }, spec, status };
}
