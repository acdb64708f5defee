// Operators in an embedded cluster, and a kubelet that serves their logs.
import type { Clock } from "../../../src/library/base/index.ts";
import { defineResource, resources } from "../../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../../src/testing/index.ts";

const RBAC = "rbac.authorization.k8s.io";
const roles = { group: RBAC, resource: "clusterroles" };
const bindings = { group: RBAC, resource: "clusterrolebindings" };

export function registerRoles(cluster: EmbeddedCluster): void {
  for (const kind of ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"]) {
    const namespaced = !kind.startsWith("Cluster");
    cluster.register({ group: RBAC, version: "v1", kind, resource: `${kind.toLowerCase()}s`, namespaced });
  }
}

export interface Operator {
  readonly pod: string;
  /** Changes the spec of its object, which it never reconciles. */
  change(): Promise<unknown>;
  /** Restarts its container. */
  restart(): void;
  /** Lets its container fail, and wait for the next attempt. */
  crash(): void;
}

/** Adds a healthy operator in the namespace `ops`, with a type of its own and the object `shop/first`. */
export function addOperator(cluster: EmbeddedCluster, name: string): Operator {
  const { objects, clock } = cluster;
  const group = `${name}.example.com`;
  const type = defineResource({ group, version: "v1", kind: "Widget", resource: "widgets" });
  cluster.register({ ...type, subresources: ["status"] });
  const rules = [{ apiGroups: [group], resources: ["widgets/status"], verbs: ["patch"] }];
  objects.create(roles, { metadata: { name }, rules });
  const subjects = [{ kind: "ServiceAccount", namespace: "ops", name }];
  objects.create(bindings, { metadata: { name }, roleRef: { kind: "ClusterRole", name }, subjects });

  const labels = { app: name };
  const spec = { serviceAccountName: name, containers: [{ name: "manager", image: "registry.example/operator:1" }] };
  const workload = { namespace: "ops", name };
  const now = (): string => `${new Date(clock.now()).toISOString().slice(0, 19)}Z`;
  const conditions = [{ type: "Available", status: "True", lastTransitionTime: now() }];
  objects.create(resources.deployments, {
    metadata: workload,
    spec: { replicas: 1, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    status: { observedGeneration: 1, readyReplicas: 1, conditions },
  });

  const pod = { namespace: "ops", name: `${name}-6f8d9c7b5-x2x4z` };
  objects.create(resources.pods, { metadata: { ...pod, labels }, spec: { ...spec, nodeName: "node-1" } });
  const restart = (): void => {
    const containerStatuses = [{ name: "manager", ready: true, state: { running: { startedAt: now() } } }];
    objects.patch(resources.pods, pod, { status: { phase: "Running", containerStatuses } });
  };
  restart();
  const crash = (): void => {
    const state = { waiting: { reason: "CrashLoopBackOff" } };
    const lastState = { terminated: { exitCode: 3, reason: "Error", startedAt: now(), finishedAt: now() } };
    const containerStatuses = [{ name: "manager", ready: false, restartCount: 5, state, lastState }];
    objects.patch(resources.pods, pod, { status: { containerStatuses: null } });
    objects.patch(resources.pods, pod, { status: { containerStatuses } });
    const unavailable = [{ type: "Available", status: "False", lastTransitionTime: now() }];
    objects.patch(resources.deployments, workload, { status: { readyReplicas: 0, conditions: unavailable } });
  };

  const object = { namespace: "shop", name: "first" };
  objects.create(type, { metadata: object, spec: { size: 1 }, status: { observedGeneration: 1 } });
  // A write of `objects` would count as one of the controller.
  const change = (): Promise<unknown> =>
    cluster.transport().exchange({
      method: "PATCH",
      path: `/apis/${group}/v1/namespaces/shop/widgets/first?fieldManager=kubectl`,
      headers: { "content-type": "application/merge-patch+json" },
      body: JSON.stringify({ spec: { size: 2 } }),
      pool: "requests",
      signal: new AbortController().signal,
    });
  return { pod: pod.name, restart, crash, change };
}

/** A container that has written lines at a fixed rate. */
export interface Writer {
  /** Wall time of the first line in the kubelet's file. */
  readonly from: number;
  readonly everyMs: number;
  readonly textAt: (at: number) => string;
}

/** Responds as a kubelet does: `tailLines` selects first, then `sinceTime`, and `limitBytes` cuts off the end. */
export function logAt({ from, everyMs, textAt }: Writer, path: string, clock: Pick<Clock, "now">): string {
  const query = new URLSearchParams(path.split("?")[1]);
  const count = Math.floor((clock.now() - from) / everyMs) + 1;
  const since = Date.parse(query.get("sinceTime") ?? "") || from;
  const first = Math.max(0, count - Number(query.get("tailLines") ?? count), Math.ceil((since - from) / everyMs));
  const lines: string[] = [];
  for (let index = first; index < count; index += 1) {
    const at = from + index * everyMs;
    lines.push(`${new Date(at).toISOString().replace("Z", "000000Z")} ${textAt(at)}\n`);
  }
  return lines.join("").slice(0, Number(query.get("limitBytes") ?? Number.POSITIVE_INFINITY));
}

/** A line of controller-runtime with about 250 bytes. */
export function ordinaryLine(at: number): string {
  const object = `{"name":"widget-${at % 997}","namespace":"shop"}`;
  return `{"level":"info","ts":${at / 1_000},"msg":"Reconciled the object","controller":"widget","controllerGroup":"example.com","controllerKind":"Widget","Widget":${object},"reconcileID":"0b6c1f0e-52f1-4c3a-9d57-3e1f6a7b8c9d"}`;
}

export function refusedLine(account: string, more: string = ""): string {
  const user = `User "system:serviceaccount:ops:${account}"`;
  return `Failed to watch *v1.ConfigMap${more}: configmaps is forbidden: ${user} cannot list resource "configmaps" in API group "" at the cluster scope`;
}
