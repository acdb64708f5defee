// The changes that simulation-contract.ts makes in each cluster.
import { container, jobSpecOf, WORKS } from "./node-namespace.ts";
import type { TypeName } from "./simulation-lines.ts";

/** The namespace of a case in one of the clusters. */
export interface Place {
  create(type: TypeName, object: object): Promise<unknown>;
  patch(type: TypeName, name: string, patch: object): Promise<unknown>;
  delete(type: TypeName, name: string, options?: object): Promise<unknown>;
  deleteNamespace(): Promise<unknown>;
}

interface Step {
  readonly change: (place: Place) => Promise<unknown>;
  /** Lines that the real node has once the change has had its effect. */
  readonly shows: readonly string[];
}

const STORAGE = { accessModes: ["ReadWriteOnce"], storageClassName: "contract" };
/** The node has no provisioner. */
export const VOLUME = {
  metadata: { name: "contract" },
  spec: { ...STORAGE, capacity: { storage: "1Gi" }, hostPath: { path: "/run/contract" } },
};

const POD = { containers: [container("main", WORKS)], terminationGracePeriodSeconds: 1 };
const GATES = { schedulingGates: [{ name: "example.com/quota" }] };
const UNGATE = { spec: { schedulingGates: null } };
const RELEASE = { metadata: { finalizers: null } };
const NEW_TEMPLATE = { template: { metadata: { labels: { version: "2" } } } };

function named(name: string, spec: object): object {
  return { metadata: { name }, spec };
}

function workload(name: string, spec: object = {}, pod: object = {}): object {
  const labels = { app: name };
  return named(name, {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { ...POD, ...pod } },
    ...spec,
  });
}

/** By the name of their namespace. */
export const CASES: Readonly<Record<string, readonly Step[]>> = {
  pods: [
    {
      async change({ create }) {
        const initContainers = [container("prepare", "true"), container("proxy", WORKS, { restartPolicy: "Always" })];
        await create("pods", named("gated", { ...POD, ...GATES, initContainers }));
        await create("pods", named("unrouted", { ...POD, readinessGates: [{ conditionType: "example.com/routed" }] }));
      },
      shows: ["pods/gated PodScheduled=False SchedulingGated", "pods/unrouted Ready=False ReadinessGatesNotReady"],
    },
    { change: ({ patch }) => patch("pods", "gated", UNGATE), shows: ["pods/gated Ready=True"] },
  ],
  jobs: [
    {
      async change({ create }) {
        await create("jobs", named("indexed", jobSpecOf({ spec: { completionMode: "Indexed", completions: 2 } })));
        await create("jobs", named("suspended", jobSpecOf({ spec: { suspend: true } })));
        await create("jobs", named("gated", jobSpecOf({ pod: GATES })));
        await create("jobs", named("expiring", jobSpecOf({ spec: { completions: 0, ttlSecondsAfterFinished: 0 } })));
      },
      shows: [
        "jobs/indexed status.completedIndexes=0,1",
        "jobs/suspended Suspended=True JobSuspended",
        "jobs/gated status.active=1",
      ],
    },
    {
      async change({ patch, delete: remove }) {
        await patch("jobs", "suspended", { spec: { suspend: false } });
        await remove("jobs", "indexed", { propagationPolicy: "Orphan" });
        await remove("jobs", "gated", { propagationPolicy: "Foreground" });
      },
      shows: ["jobs/suspended Complete=True CompletionsReached", "pods/indexed-0-* has no owner"],
    },
  ],
  statefulsets: [
    {
      async change({ create }) {
        const updateStrategy = { rollingUpdate: { partition: 1 } };
        await create(
          "statefulsets",
          workload("db", { replicas: 2, serviceName: "db", podManagementPolicy: "Parallel", updateStrategy }),
        );
      },
      shows: ["statefulsets/db status.readyReplicas=2", "pods/db-1 label apps.kubernetes.io/pod-index=1"],
    },
    {
      change: ({ patch }) => patch("statefulsets", "db", { spec: NEW_TEMPLATE }),
      shows: [
        "statefulsets/db status.updatedReplicas=1",
        "statefulsets/db status.readyReplicas=2",
        "pods/db-1 label version=2",
      ],
    },
  ],
  deployments: [
    {
      async change({ create }) {
        await create("deployments", workload("web"));
        await create("deployments", workload("paused", { paused: true }));
        await create("deployments", workload("gated", {}, GATES));
        await create("daemonsets", workload("agent"));
        await create("services", named("web", { selector: { app: "web" }, ports: [{ port: 80 }] }));
      },
      shows: [
        "deployments/web Available=True MinimumReplicasAvailable",
        "deployments/paused Progressing=Unknown DeploymentPaused",
        "deployments/gated status.unavailableReplicas=1",
        "daemonsets/agent status.numberReady=1",
        "endpointslices/web-*",
      ],
    },
    {
      change: ({ patch }) => patch("deployments", "web", { spec: { ...NEW_TEMPLATE, paused: true } }),
      shows: ["deployments/web status.observedGeneration=2"],
    },
  ],
  claims: [
    {
      async change({ create }) {
        const resources = { requests: { storage: "1Gi" } };
        await create("persistentvolumeclaims", named("data", { ...STORAGE, resources }));
        const volumeClaimTemplates = [named("files", { accessModes: STORAGE.accessModes, resources })];
        await create("statefulsets", workload("store", { volumeClaimTemplates }, GATES));
      },
      shows: ["persistentvolumeclaims/data status.capacity.storage=1Gi", "persistentvolumeclaims/files-store-0"],
    },
  ],
  deletion: [
    {
      async change({ create, deleteNamespace }) {
        await create("configmaps", { metadata: { name: "held", finalizers: ["example.com/a"] } });
        await create("configmaps", { metadata: { name: "free" } });
        await deleteNamespace();
      },
      shows: ["namespace Terminating", "configmaps/held is being deleted"],
    },
    { change: ({ patch }) => patch("configmaps", "held", RELEASE), shows: ["namespace is gone"] },
  ],
};
