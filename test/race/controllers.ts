// Controllers with a race each. With the gate, each is correct.
import {
  Controller,
  defineInterval,
  defineResource,
  type KubeObject,
  Manager,
  type ManagerOptions,
  type ReconcileContext,
  resources,
} from "stalewatch";

interface Task extends KubeObject {
  status?: { phase?: string };
}

export const TASKS = {
  group: "example.com",
  version: "v1",
  kind: "Task",
  resource: "tasks",
  subresources: ["status"],
} as const;
export const TASK = { apiVersion: "example.com/v1", kind: "Task", metadata: { name: "a" }, spec: {} };

/** Returns the CustomResourceDefinition of a kind in the group of Tasks. */
export function definitionOf(
  kind: string,
  scope: "Namespaced" | "Cluster" = "Namespaced",
  openAPIV3Schema: object = { type: "object", "x-kubernetes-preserve-unknown-fields": true },
): object {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema };
  const version = { name: "v1", served: true, storage: true, schema, subresources: { status: {} } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.example.com` },
    spec: { group: "example.com", scope, names: { kind, plural }, versions: [version] },
  };
}

export const tasks = defineResource<Task>(TASKS);
export const JOB_SPEC = {
  template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] } },
};
export const EVERY_SECOND = defineInterval({ name: "Poll", duration: "1s", type: "wait" });
const FINALIZER = "example.com/job";

export type Reconcile = (
  context: ReconcileContext<Task>,
) => Promise<ReturnType<ReconcileContext["requeue"]["after"]> | void>;

export const RACES = {
  /** Its cache of Jobs lacks the first one. */
  async duplicate({ object, cached, write }) {
    if (cached(resources.jobs).ownedBy(object).length > 0) return;
    await write.create(resources.jobs, { metadata: { generateName: `${object.metadata.name}-` }, spec: JOB_SPEC });
  },

  /** It keeps a deleted Task until its Job has ended, but may not see that Job. */
  async finalizer({ object, cached, write }) {
    const { name, deletionTimestamp, finalizers } = object.metadata;
    const jobs = cached(resources.jobs).ownedBy(object);
    if (deletionTimestamp) {
      if (jobs.every(({ status }) => status.succeeded))
        await write.patch(tasks, object.metadata, { type: "merge", body: { metadata: { finalizers: null } } });
    } else if (!finalizers) {
      await write.patch(tasks, object.metadata, { type: "merge", body: { metadata: { finalizers: [FINALIZER] } } });
    } else if (jobs.length === 0) {
      await write.create(resources.jobs, { metadata: { name }, spec: JOB_SPEC });
    }
  },

  /** It notes the end and deletes the Job. If it sees the deletion before its note, it does the work again. */
  async twice({ object, cached, write }) {
    if (object.status?.phase === "Done") return;
    const [job] = cached(resources.jobs).ownedBy(object);
    if (!job) {
      await write.create(resources.jobs, { metadata: { name: object.metadata.name }, spec: JOB_SPEC });
    } else if (job.status.succeeded) {
      await write.patchStatus(object, { phase: "Done" });
      await write.delete(resources.jobs, job.metadata, { propagationPolicy: "Background" });
    }
  },
} satisfies Record<string, Reconcile>;

export function managerOf(reconcile: Reconcile, hasGate: boolean, options: Partial<ManagerOptions>): Manager {
  const controller = new Controller("runner", {
    for: tasks,
    owns: [resources.jobs],
    intervals: [EVERY_SECOND],
    reconcile,
  });
  return new Manager({
    controllers: [controller],
    featureGates: `StaleControllerConsistencyTask=${hasGate}`,
    ...options,
  });
}
